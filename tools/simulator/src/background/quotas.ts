/** The leader counts the subtrees of new quotas, while clients write in them, sessions move and leaders change. */

import type { Entry } from "@rookery/consensus";
import { ENTRY } from "@rookery/consensus/internal";
import { OpCode, requestCodec } from "@rookery/protocol/client";
import type { Stream } from "@rookery/stage";
import type { Transaction } from "@rookery/tree";
import { decodeTransaction } from "@rookery/tree/internal";
import type { Story, World } from "../ensembles/world.ts";
import { OPEN } from "../members/model.ts";
import { Violation } from "../violation.ts";
import { Connection, type Request } from "./connection.ts";
import { allServe, isolate, SERVERS, SETTLE_MS, started } from "./ensemble.ts";

/** With one znode for each step, a count lasts for several writes. */
export const QUOTAS_PLAN = { bounds: { step: 1 } };

const RULE = "quota";
/** More subtrees than a tree keeps tallies, so that they are counted again and again. */
const SUBTREES = Array.from({ length: 12 }, (_, at) => `/limited-${at}`);
const CHILDREN = 60;
const LOAD_STEPS = 60;
/** How many requests a client sends at each step, and within how many microseconds. */
const BURST = { requests: 4, us: 1500 };
const ANSWER_MS = 3000;

const quotaOf = (subtree: string) => `/zookeeper/quota${subtree}`;
const usageOf = (subtree: string) => `${quotaOf(subtree)}/zookeeper_stats`;

export function* quotas(world: World): Story {
  const model = new Model();
  world.onApply = (entry) => model.apply(entry);
  yield* started(world, {});
  const filler = yield* Connection.open(world, 1);
  for (const subtree of SUBTREES) {
    const children = Array.from({ length: CHILDREN }, (_, at) => `${subtree}/${at}`);
    const paths = [subtree, ...children, quotaOf(subtree)].map((path) => creation(path, 1));
    yield* filler.ask(multi([...paths, creation(`${quotaOf(subtree)}/zookeeper_limits`, 0)]));
  }
  filler.close();
  yield* load(world);
  world.links.heal();
  for (const host of SERVERS) world.process(host).start();
  yield* world.write(1, "/settled");
  yield* allServe(world);
  // No other write wakes the leader now. The first request replaces every usage at once.
  const last = yield* Connection.open(world, world.chance.one(SERVERS));
  const existing = SUBTREES.map(usageOf).filter((path) => model.has(path));
  last.send(multi([...existing.map(deletion), ...SUBTREES.map((subtree) => creation(usageOf(subtree), 0))]));
  const before = model.counted;
  yield* world.until(RULE, "an idle leader has counted", ANSWER_MS, () => model.counted > before);
  yield* world.write(1, "/counted");
  yield* world.until(RULE, "all have applied", SETTLE_MS, () => SERVERS.every((host) => world.has(host, ["/counted"])));
  checkUsage(world, model);
  world.counts.counted = model.counted;
}

function checkUsage(world: World, model: Model): void {
  for (const host of SERVERS) {
    for (const subtree of SUBTREES) {
      const { count, bytes } = model.below(subtree);
      const shown = world.member(host)?.base.tree.find(usageOf(subtree))?.data()?.toString();
      const expected = `count=${count + 1},bytes=${bytes + 1}`;
      world.check(RULE, shown !== expected && `host ${host} shows ${shown} for ${subtree}, which has ${expected}`);
    }
  }
}

/** Each server has a client that changes one subtree and its usage at each step, while servers fail. */
function* load(world: World): Story {
  const { chance } = world;
  const connections = new Map<number, Connection>();
  for (let step = 0; step < LOAD_STEPS; step++) {
    const subtree = chance.one(SUBTREES);
    for (const host of SERVERS) {
      const connection = connections.get(host);
      if (connection?.state === "open") {
        for (let left = BURST.requests; left > 0; left--)
          world.after(chance.below(BURST.us), () => connection.send(requestOf(chance, subtree)));
        if (chance.happens(0.05)) world.after(chance.below(BURST.us), () => connection.close());
      } else if (connection?.state !== "connecting") {
        const session = connection?.state === "closed" ? connection.session : 0n;
        connections.set(host, new Connection(world, host, { session }));
      }
    }
    if (chance.happens(0.02)) world.after(chance.below(BURST.us), () => world.start(chance.one(SERVERS)));
    if (chance.happens(0.005)) isolate(world, chance.one(SERVERS));
    if (chance.happens(0.05)) world.links.heal();
    yield;
  }
  yield;
  for (const connection of connections.values()) connection.close();
}

function requestOf(chance: Stream, subtree: string): Request {
  const usage = usageOf(subtree);
  const path = `${subtree}/${chance.below(4)}/${chance.below(3)}`;
  const write = chance.one([creation(path, chance.below(9)), deletion(path), update(`${subtree}/9`, chance.below(9))]);
  if (chance.happens(0.7)) return single(write);
  return chance.one([
    single(creation(usage, 0)),
    single(deletion(usage)),
    multi([deletion(usage), write, creation(usage, 0)]),
  ]);
}

const creation = (path: string, bytes: number) =>
  ({ type: OpCode.create, request: { path, data: Buffer.alloc(bytes), acl: OPEN, flags: 0 } }) as const;
const deletion = (path: string) => ({ type: OpCode.delete, request: { path, version: -1 } }) as const;
const update = (path: string, bytes: number) =>
  ({ type: OpCode.setData, request: { path, data: Buffer.alloc(bytes), version: -1 } }) as const;
type Write = ReturnType<typeof creation | typeof deletion | typeof update>;

function single({ type, request }: Write): Request {
  return { opcode: type, encode: (out) => requestCodec(type)?.encode(out, request) };
}

function multi(operations: Write[]): Request {
  return { opcode: OpCode.multi, encode: (out) => requestCodec(OpCode.multi)?.encode(out, { operations }) };
}

/**
 * Follows the committed log, and counts as a member of release 1.8 does. Each transaction that creates a usage must
 * carry that count. It shares no code with the tree.
 */
class Model {
  counted = 0;
  private index = 0;
  /** The bytes of each znode's data. */
  private readonly sizes = new Map<string, number>();

  has(path: string): boolean {
    return this.sizes.has(path);
  }

  below(subtree: string): { count: number; bytes: number } {
    const sizes = [...this.sizes].filter(([path]) => path.startsWith(`${subtree}/`));
    return { count: sizes.length, bytes: sizes.reduce((sum, [, bytes]) => sum + bytes, 0) };
  }

  apply({ index, kind, payload }: Entry): void {
    if (index <= this.index) return;
    this.index = index;
    if (kind !== ENTRY.transaction) return;
    const { change, tallies } = decodeTransaction(payload);
    const operations = change.type === "multi" ? change.operations : [change];
    for (const subtree of SUBTREES) {
      if (operations.some((one) => one.type === "create" && one.path === usageOf(subtree)))
        this.check(subtree, tallies);
    }
    for (const one of operations) {
      if (one.type === "delete") this.sizes.delete(one.path);
      else if (one.type === "create" || one.type === "setData") this.sizes.set(one.path, one.data?.length ?? 0);
    }
  }

  private check(subtree: string, tallies: Transaction["tallies"]): void {
    const carried = JSON.stringify(tallies?.find(({ path }) => path === subtree));
    const expected = JSON.stringify({ path: subtree, ...this.below(subtree) });
    if (carried !== expected) throw new Violation(RULE, `entry ${this.index} carries ${carried}, and not ${expected}`);
    this.counted++;
  }
}
