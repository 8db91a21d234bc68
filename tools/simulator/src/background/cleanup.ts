/** The leader deletes empty containers and expired TTL znodes, while clients use them and leaders change. */

import type { Entry } from "@rookery/consensus";
import { ENTRY } from "@rookery/consensus/internal";
import { CreateFlag, OpCode } from "@rookery/protocol/client";
import { createTTLRequest, deleteRequest, setDataRequest } from "@rookery/protocol/internal";
import type { Stream } from "@rookery/stage";
import { decodeTransaction, sessionIdOf } from "@rookery/tree/internal";
import type { Story, World } from "../ensembles/world.ts";
import { OPEN } from "../members/model.ts";
import { Violation } from "../violation.ts";
import { Connection, create, type Request } from "./connection.ts";
import { allServe, isolate, SERVERS, SETTLE_MS, started } from "./ensemble.ts";

/** The TTL of each path in milliseconds, and 0 for a container. */
const TTLS: ReadonlyMap<string, number> = new Map([
  ["/container-a", 0],
  ["/container-b", 0],
  ["/container-c", 0],
  ["/ttl-short", 50],
  ["/ttl-long", 600],
]);
const PATHS = [...TTLS.keys()];
const CHECK_INTERVAL_MS = 60;
const NEVER_USED_MS = 400;
const LOAD_STEPS = 120;
/** Longer than every TTL and several checks. */
const EXPIRY_MS = 1500;

export function* cleanup(world: World): Story {
  const containerNeverUsedMs = world.chance.one([0, NEVER_USED_MS]);
  const model = new Model(containerNeverUsedMs);
  world.onApply = (entry) => model.apply(entry);
  yield* started(world, { options: { containerCheckIntervalMs: CHECK_INTERVAL_MS, containerNeverUsedMs } });
  yield* load(world);
  world.links.heal();
  for (const host of SERVERS) world.process(host).start();
  yield* world.write(1, "/settled");
  yield* allServe(world);
  // The servers' wall clocks differ, so a new leader may see an expiry later than its predecessor.
  yield* world.until("cleanup", "every znode that is due is deleted", SETTLE_MS, () => model.expiring.length === 0);
  yield* world.wait(EXPIRY_MS);
  for (const host of SERVERS) {
    const wrong = PATHS.find((path) => model.has(path) !== (world.member(host)?.base.tree.find(path) !== undefined));
    world.check("cleanup", wrong !== undefined && `host ${host} and the log disagree on whether ${wrong} exists`);
  }
  world.counts.deleted = model.deleted;
}

/** Each server has a client that sends random requests, while servers restart and are cut off. */
function* load(world: World): Story {
  const { chance } = world;
  const connections = new Map<number, Connection>();
  for (let step = 0; step < LOAD_STEPS; step++) {
    for (const host of SERVERS) {
      const connection = connections.get(host);
      if (connection === undefined || connection.state === "closed") connections.set(host, new Connection(world, host));
      else if (connection.state === "open") world.after(chance.below(25_000), () => connection.send(requestOf(chance)));
    }
    if (chance.happens(0.015)) world.start(chance.one(SERVERS));
    if (chance.happens(0.005)) isolate(world, chance.one(SERVERS));
    if (chance.happens(0.02)) world.links.heal();
    yield;
  }
  yield;
  for (const connection of connections.values()) connection.close();
}

function requestOf(chance: Stream): Request {
  const path = chance.one(PATHS);
  const child = `${path}/child`;
  const ttl = BigInt(TTLS.get(path) as number);
  switch (chance.one(["create", "createChild", "deleteChild", "deleteChild", "setData"] as const)) {
    case "create": {
      if (ttl === 0n) return create(path, CreateFlag.CONTAINER, OpCode.createContainer);
      const request = { path, data: null, acl: OPEN, flags: CreateFlag.PERSISTENT_WITH_TTL, ttl };
      return { opcode: OpCode.createTTL, encode: (out) => createTTLRequest.encode(out, request) };
    }
    case "createChild":
      return create(child);
    case "deleteChild":
      return { opcode: OpCode.delete, encode: (out) => deleteRequest.encode(out, { path: child, version: -1 }) };
    case "setData":
      return { opcode: OpCode.setData, encode: (out) => setDataRequest.encode(out, { path, data: null, version: -1 }) };
  }
}

interface Node {
  mtimeMs: number;
  hasChild: boolean;
  hadChild: boolean;
}

/** Follows the committed log, and checks each deletion that no client asked for. It shares no code with the tree. */
class Model {
  deleted = 0;
  private index = 0;
  private readonly nodes = new Map<string, Node>();

  constructor(private readonly neverUsedMs: number) {}

  has(path: string): boolean {
    return this.nodes.has(path);
  }

  /** The znodes that must be deleted if no client touches them again. */
  get expiring(): string[] {
    return PATHS.filter((path) => this.isDue(path, Number.POSITIVE_INFINITY));
  }

  apply({ index, kind, payload }: Entry): void {
    if (index <= this.index) return;
    this.index = index;
    if (kind !== ENTRY.transaction) return;
    const transaction = decodeTransaction(payload);
    const { change, timeMs } = transaction;
    if (change.type !== "create" && change.type !== "delete" && change.type !== "setData") return;
    const path = change.path.replace(/\/child$/, "");
    const node = this.nodes.get(path);
    if (change.type === "delete" && sessionIdOf(transaction) === 0n) this.collect(change.path, timeMs);
    else if (!TTLS.has(path)) return;
    else if (path === change.path && change.type === "create")
      this.nodes.set(path, { mtimeMs: timeMs, hasChild: false, hadChild: false });
    else if (node === undefined) throw new Violation("cleanup", `entry ${index} uses ${path}, which was deleted`);
    else if (change.type === "setData") node.mtimeMs = timeMs;
    else Object.assign(node, { hasChild: change.type === "create", hadChild: true });
  }

  private collect(path: string, timeMs: number): void {
    if (!this.isDue(path, timeMs))
      throw new Violation("cleanup", `${path} is deleted at ${timeMs}, and is ${JSON.stringify(this.nodes.get(path))}`);
    this.nodes.delete(path);
    this.deleted++;
  }

  private isDue(path: string, timeMs: number): boolean {
    const node = this.nodes.get(path);
    const ttlMs = TTLS.get(path);
    if (node === undefined || ttlMs === undefined || node.hasChild) return false;
    if (ttlMs > 0) return timeMs - node.mtimeMs > ttlMs;
    return node.hadChild || (this.neverUsedMs > 0 && timeMs - node.mtimeMs > this.neverUsedMs);
  }
}
