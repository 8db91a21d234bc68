/** Trees in which one session, one parent or one moment has all znodes, and what users and operators do with them. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect, type TransactionCreateOptions } from "@rookery/client";
import { inSlots } from "@rookery/testkit/fault-injection";
import { fourLetterWord } from "@rookery/testkit/server";
import { demand } from "../size/report.ts";
import { TIMEOUT_MS } from "../size/site.ts";
import { BATCH, DATA_BYTES, withClient } from "../size/tree.ts";
import { happens } from "../waits.ts";
import type { Stage } from "./stage.ts";

const TOP = "/shape";
const DATA = Buffer.alloc(DATA_BYTES, "v");
const BATCHES_IN_FLIGHT = 2;
const SESSION_MS = 40_000;
/** By default, the client refuses a reply with a million names. */
const REPLY_BYTES_MAX = 1 << 30;
/** The default of `znode.container.maxPerMinute`. */
const COLLECTED_PER_MINUTE = 10_000;
const COLLECTION_MS_MAX = 180_000;
/** How long a step goes on, so that it includes the state commit of its work. */
const SETTLING_MS = 15_000;

export interface Size {
  readonly znodes: number;
  /** How many parents share the ephemerals. */
  readonly parents: number;
  /** The order of the names is not that of their creation. */
  readonly scattered: boolean;
}

export const SHAPES = { ephemerals, children, expired };

async function ephemerals(stage: Stage, { znodes, parents, scattered }: Size): Promise<void> {
  const { address, port } = stage.server;
  let owner = await connect(address, { sessionTimeoutMs: SESSION_MS });
  const parentOf = (znode: number) => `${TOP}/service-${znode % parents}`;
  const pathOf = (znode: number) => `${parentOf(znode)}/${nameOf(znode, scattered)}`;
  await owner.create(TOP);
  await stage.step("create", async () => {
    await fill(owner, parents, parentOf);
    await fill(owner, znodes, pathOf, { mode: "ephemeral" });
  });
  await owner.create(`${parentOf(0)}/stays`);
  // A client that waits longer than its timeout for a server gives its session up.
  const session = owner.detach();
  await stage.restart();
  owner = await connect(address, { sessionTimeoutMs: SESSION_MS, session, replyBytesMax: REPLY_BYTES_MAX });
  await stage.step("getEphemerals", async () => expectCount((await owner.getEphemerals()).length, znodes));
  await stage.step("dump", async () => expectNames(await fourLetterWord(port, "dump", TIMEOUT_MS), znodes));
  await stage.step("admin dump", async () => expectNames(await stage.get("/commands/dump"), znodes));
  await stage.step("admin sessions", async () => expectNames(await stage.get("/commands/sessions"), znodes));
  await stage.step("console", () => stage.get("/console/api/sessions"));
  const expectClosed = async (other: Client) => {
    expectCount(await other.getAllChildrenNumber(TOP), parents + 1);
    expectCount((await other.getChildren(parentOf(0))).children.length, 1);
    expectCount(await countInPages(other, parentOf(0)), 1);
  };
  await withClient(address, async (other) => {
    await stage.step("close", async () => {
      void owner.close();
      for (let left = 2; left > 0; await sleep(10)) {
        const reads = other
          .reads()
          .get(pathOf(0))
          .get(pathOf(znodes - 1));
        left = (await reads.commit()).filter((result) => !(result instanceof Error)).length;
        demand(left !== 1, "a client has seen half of the close");
      }
    });
    await stage.step("after the close", () => Promise.all([expectClosed(other), sleep(SETTLING_MS)]));
  });
  await stage.restart();
  await withClient(address, expectClosed);
}

function children(stage: Stage, { znodes, scattered }: Size): Promise<void> {
  return withClient(stage.server.address, async (client) => {
    await client.create(TOP);
    await stage.step("create", () => fill(client, znodes, (znode) => `${TOP}/${nameOf(znode, scattered)}`));
    await stage.step("stat", async () => expectCount((await client.exists(TOP))?.numChildren, znodes));
    await stage.step("getChildren", async () => {
      await using reader = await connect(stage.server.address, { replyBytesMax: REPLY_BYTES_MAX });
      expectCount((await reader.getChildren(TOP)).children.length, znodes);
    });
    await stage.step("pages", async () => expectCount(await countInPages(client, TOP), znodes));
    await stage.step("console", async () => {
      for (const route of ["znode", "children", "jobs"]) await stage.get(`/console/api/${route}?path=${TOP}`);
    });
    await stage.step("ls", async () => expectNames(await stage.shell("ls", TOP), znodes));
    await stage.step("deleteall", () => stage.shell("deleteall", TOP));
    demand((await client.exists(TOP)) === undefined, `deleteall has left ${TOP}`);
  });
}

/** Half are TTL znodes, and half are containers that have lost their child. */
function expired(stage: Stage, { znodes }: Size): Promise<void> {
  return withClient(stage.server.address, async (client) => {
    await client.create(TOP);
    await stage.step("create", async () => {
      await fill(client, znodes / 2, (znode) => `${TOP}/ttl-${znode}`, { mode: "ttl", ttlMs: 1 });
      await inBatches(client, znodes / 2, (all, znode) => {
        const path = `${TOP}/container-${znode}`;
        all.create(path, "", { mode: "container" }).create(`${path}/child`, "").delete(`${path}/child`);
      });
    });
    const count = async () => (await client.exists(TOP))?.numChildren ?? 0;
    const goal = Math.max(0, (await count()) - COLLECTED_PER_MINUTE);
    await stage.step("a minute's collection", async () => {
      demand(await happens(COLLECTION_MS_MAX, async () => (await count()) <= goal), "too few znodes are collected");
    });
  });
}

function fill(client: Client, count: number, pathOf: (znode: number) => string, options?: TransactionCreateOptions) {
  return inBatches(client, count, (all, znode) => all.create(pathOf(znode), DATA, options));
}

function inBatches(
  client: Client,
  count: number,
  add: (all: ReturnType<Client["transaction"]>, znode: number) => void,
) {
  const firsts = Array.from({ length: Math.ceil(count / BATCH) }, (_, batch) => batch * BATCH);
  return inSlots(firsts, BATCHES_IN_FLIGHT, (first) => {
    const all = client.transaction();
    for (let znode = first; znode < Math.min(count, first + BATCH); znode++) add(all, znode);
    return all.commit();
  });
}

async function countInPages(client: Client, path: string): Promise<number> {
  let count = 0;
  for await (const page of client.childPages(path)) count += page.children.length;
  return count;
}

function nameOf(znode: number, isScattered: boolean): string {
  const number = isScattered ? Math.imul(znode, 0x9e3779b1) >>> 0 : znode;
  return `instance-${`${number}`.padStart(10, "0")}`;
}

function expectNames(text: string, expected: number): void {
  expectCount(text.split("instance-").length - 1, expected);
}

function expectCount(actual: number | undefined, expected: number): void {
  demand(actual === expected, `${actual} znodes, where ${expected} were expected`);
}
