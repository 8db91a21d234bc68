/** A znode's version turns negative after 2³¹ changes, and goes from −2 to 0 after as many more. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { AtomicValue, Config, Counter, Log, SharedValue, setting, textCodec } from "@rookery/recipes";
import { freePort } from "@rookery/testkit/ports";
import { outputOf } from "@rookery/testkit/process";
import { rookeryCommand, Server } from "@rookery/testkit/server";
import { afterAll, describe, expect, it } from "vitest";
import { importOldData, type OldZnode } from "./old-data.ts";

/** Each has the versions of a znode, from the imported one on. */
const WRAPS = [
  { root: "/negative", versions: [2 ** 31 - 2, 2 ** 31 - 1, -(2 ** 31), 1 - 2 ** 31] },
  { root: "/zero", versions: [-3, -2, 0, 1] },
] as const;
const HEAD = JSON.stringify({ next: 0, first: 0, fence: "0", segments: "segments-1", segmentEntries: 100 });

const znodes: Record<string, OldZnode> = {
  "/container": { isContainer: true, creates: 2 ** 31 + 5 },
  "/queue": { creates: 2 ** 30 + 5 },
  "/minus-one": { creates: 2 ** 31 + 5 },
  "/minus-one/counter": { data: "0", version: -1 },
  "/minus-one/size": { data: "0", version: -1 },
  "/shell": { version: -7 },
};
for (const { root, versions } of WRAPS) {
  const [version] = versions;
  for (const path of ["", "/config", "/log", "/log/segments-1"]) znodes[`${root}${path}`] = {};
  for (const name of ["counter", "atomic", "shared", "set", "config/size"])
    znodes[`${root}/${name}`] = { data: "0", version };
  znodes[`${root}/log/head`] = { data: HEAD, version };
}
const server = new Server(await freePort(), { settings: { "znode.container.checkIntervalMs": 100 } });
await importOldData(server, znodes);
await server.start().serving();
const zk = await connect(server.address);
const limits = { timeoutMs: 30_000 };
const shell = (...words: string[]) => outputOf(rookeryCommand(["shell", "-server", server.address, ...words]));

afterAll(async () => {
  await zk.close();
  await server.discard();
});

describe.each(WRAPS)("through the versions $versions", ({ root, versions }) => {
  const steps = versions.slice(1).map((after, at) => ({ at, before: versions[at] as number, after }));

  it("a counter counts on", async () => {
    const counter = new Counter(zk, `${root}/counter`);
    for (const { at } of steps) expect(Number(await counter.increment(limits))).toBe(at + 1);
  });

  it("an atomic value is set once for each version, and returns the next", async () => {
    const value = new AtomicValue(zk, `${root}/atomic`, { codec: textCodec });
    for (const { before, after } of steps) {
      expect(await value.trySet("won", before, limits)).toEqual({ value: "won", version: after });
      expect(await value.trySet("lost", before, limits)).toBeUndefined();
    }
  });

  it("a shared value is set and followed", async () => {
    await using value = new SharedValue(zk, `${root}/shared`, { codec: textCodec, initial: "" });
    await value.start();
    for (const { after } of steps) expect([await value.trySet("x"), value.current.version]).toEqual([true, after]);
  });

  it("a configuration is set by its version", async () => {
    await using config = new Config(zk, `${root}/config`, { schema: { size: setting.number() } });
    await config.ready();
    for (const { at, before, after } of steps) {
      await config.set("size", at + 1, { version: before, ...limits });
      expect(config.versions.size).toBe(after);
    }
  });

  it("a log is appended to", async () => {
    const log = new Log(zk, `${root}/log`, { codec: textCodec });
    for (const { at } of steps) expect(await log.append("entry", limits)).toBe(at);
  });

  it("an idempotent set recognises its own write", async () => {
    for (const { before, after } of steps) {
      await zk.set(`${root}/set`, "x", { version: before });
      expect((await zk.set(`${root}/set`, "x", { version: before, idempotent: true })).version).toBe(after);
    }
  });
});

it("no update is lost at the version −1 of older servers, below a parent without sequence numbers", async () => {
  const clients = await Promise.all([1, 2, 3, 4].map(() => connect(server.address)));
  const configs = clients.map((client) => new Config(client, "/minus-one", { schema: { size: setting.number() } }));
  await Promise.all(configs.map((config) => config.ready()));
  const sizes = await Promise.all(configs.map((config) => config.update("size", (size) => (size ?? 0) + 1, limits)));
  const counts = await Promise.all(
    clients.map((client) => new Counter(client, "/minus-one/counter").increment(limits)),
  );
  await Promise.all(configs.map((config) => config.close()));
  await Promise.all(clients.map((client) => client.close()));
  expect(sizes.sort()).toEqual([1, 2, 3, 4]);
  expect(counts.map(Number).sort()).toEqual([1, 2, 3, 4]);
});

it("an empty container is deleted after more than 2³¹ children", async () => {
  await expect.poll(() => zk.exists("/container")).toBeUndefined();
});

it("the shell sets a znode by a negative version", async () => {
  await shell("set", "-v", "-7", "/shell", "x");
  expect((await zk.exists("/shell"))?.version).toBe(-6);
});

it("the shell exports the next sequence number of a znode whose cversion is negative", async () => {
  await zk.create("/queue/item-", "", { sequential: true });
  const file = join(server.directory, "queue.json");
  await shell("cp", "/queue", file);
  expect(readFileSync(file, "utf8")).toContain(`"sequence":${2 ** 30 + 6}`);
});
