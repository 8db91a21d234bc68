/** Followers lack the disk space for their leader's entries. They replace it only if that lets writes go on. */
import { type LogEntry, StorageError } from "@rookery/storage";
import type { Story, World } from "../ensembles/world.ts";
import { Connection, create } from "./connection.ts";
import { allServe, othersThan, SERVERS, SETTLE_MS, started } from "./ensemble.ts";

const RULE = "full-logs";
const LOG_BYTES = 20_000;
/** What a log needs for an entry besides its payload. */
const OVERHEAD_BYTES = 64;
/** How long followers wait for a commit before they leave their leader, in milliseconds. */
const STALLED_MS = 10_000;
/** Longer than a follower waits, and then ignores the leader that it has left. */
const STEADY_MS = 30_000;
const TOO_LONG = "/".padEnd(2 * LOG_BYTES, "x");

interface Scene {
  readonly leader: number;
  readonly followers: readonly [number, number];
  readonly client: Connection;
}

export function* fullLogs(world: World): Story {
  yield* started(world, {});
  const leader = leaderOf(world) as number;
  const [one, other] = othersThan(leader) as [number, number];
  const followers = world.chance.happens(0.5) ? ([one, other] as const) : ([other, one] as const);
  for (const host of SERVERS) yield* world.write(host, `/before-${host}`);
  const client = yield* Connection.open(world, leader);
  const variant = world.chance.one([longEntry, longTail, oneFullLog, noOtherQuorum, noSpaceAtAll]);
  world.say(0, () => `variant: ${variant.name}`);
  yield* variant(world, { leader, followers, client });
}

/** The leader stays in office with one entry that fits neither follower. */
function* longEntry(world: World, scene: Scene): Story {
  for (const host of scene.followers) limitLog(world, host, LOG_BYTES);
  scene.client.send(create(TOO_LONG));
  yield* keepsLeader(world, scene.leader, STALLED_MS - 100);
  // The restarted follower begins to wait again, so the two leave at different times.
  if (world.chance.happens(0.5)) restartLimited(world, scene.followers[0]);
  yield* recovers(world, scene);
  const host = SERVERS.find((one) => has(world, one, TOO_LONG));
  world.check(RULE, host !== undefined && `host ${host} has applied an entry that no quorum had`);
}

/** All restart after a burst that only the leader has written. Its longer log may win the election again. */
function* longTail(world: World, scene: Scene): Story {
  const { chance } = world;
  for (const host of scene.followers) world.process(host).crash("is killed");
  for (let at = chance.between(40, 100); at > 0; at--) scene.client.send(create(`/${at}-`.padEnd(1000, "x")));
  yield* world.wait(100);
  world.start(scene.leader);
  for (const host of scene.followers) {
    yield* world.wait(chance.below(1500));
    restartLimited(world, host);
  }
  yield* recovers(world, scene);
}

function* oneFullLog(world: World, { leader, followers, client }: Scene): Story {
  limitLog(world, followers[0], LOG_BYTES);
  client.send(create(TOO_LONG));
  yield* keepsLeader(world, leader, STEADY_MS);
  yield* world.write(followers[1], "/after");
  world.check(RULE, !has(world, leader, TOO_LONG) && "an entry that a quorum had space for is lost");
}

function* noOtherQuorum(world: World, { leader, followers, client }: Scene): Story {
  world.process(followers[1]).crash("is killed");
  // A follower that was sent the entry may have committed it, and the leader must then give way (§6.3).
  const isMissed = () => world.member(leader)?.replication.core.missing.includes(followers[1]) === true;
  yield* world.until(RULE, "the leader misses a follower", SETTLE_MS, isMissed);
  limitLog(world, followers[0], LOG_BYTES);
  client.send(create(TOO_LONG));
  yield* keepsLeader(world, leader, STEADY_MS);
  // The returning server has space, and reaches the other follower before the leader.
  world.links.cut([leader], [followers[1]], true);
  world.links.cut([followers[1]], [leader], true);
  world.start(followers[1]);
  yield* keepsLeader(world, leader, world.chance.between(1500, 4000));
  world.links.heal();
  yield* keepsLeader(world, leader, STEADY_MS);
  yield* world.write(leader, "/after");
}

/**
 * Other programs have filled the followers' disks. No leader could commit anything, and this one at least serves reads.
 */
function* noSpaceAtAll(world: World, { leader, followers, client }: Scene): Story {
  const bytes = world.chance.one([0, 2000]);
  const logs = followers.map((host) => limitLog(world, host, bytes));
  client.send(create("/waiting"));
  yield* keepsLeader(world, leader, STEADY_MS);
  for (const log of logs) log.bytesMax = LOG_BYTES;
  yield* world.write(leader, "/after");
}

function* recovers(world: World, { followers }: Scene): Story {
  yield* world.until(RULE, "a follower leads", STALLED_MS + SETTLE_MS, () =>
    followers.some((one) => leads(world, one)),
  );
  yield* allServe(world);
  for (const host of SERVERS) yield* world.write(host, `/after-${host}`);
  yield* keepsLeader(world, leaderOf(world) as number, STEADY_MS);
  for (const path of SERVERS.flatMap((host) => [`/before-${host}`, `/after-${host}`])) {
    const host = SERVERS.find((one) => !has(world, one, path));
    world.check(RULE, host !== undefined && `host ${host} lacks ${path}`);
  }
}

function* keepsLeader(world: World, leader: number, ms: number): Story {
  world.invariants.set(RULE, () => {
    if (!leads(world, leader)) return `host ${leader} has lost the lead without need`;
    const host = SERVERS.find((one) => world.member(one)?.replication.logSpace.ignores(leader));
    return host !== undefined && `host ${host} has left its leader without need`;
  });
  yield* world.wait(ms);
  world.invariants.delete(RULE);
}

function leads(world: World, host: number): boolean {
  return world.serves(host) && world.member(host)?.role.mode === "leader";
}

function leaderOf(world: World): number | undefined {
  return SERVERS.find((host) => leads(world, host));
}

function has(world: World, host: number, path: string): boolean {
  return world.member(host)?.base.tree.find(path) !== undefined;
}

function restartLimited(world: World, host: number): void {
  world.process(host).crash("is killed");
  limitLog(world, host, LOG_BYTES);
  world.process(host).start();
}

/**
 * Until its next crash, the host's log holds so many bytes of further entries. Trimming and truncation free their
 * space.
 */
function limitLog(world: World, host: number, bytesMax: number): { bytesMax: number } {
  const log = world.process(host).engine?.log;
  if (log === undefined) throw new Error(`host ${host} has no log`);
  world.process(host).hasSmallLog = true;
  const limit = { bytesMax };
  const sizes = new Map<number, number>();
  const sizeOf = ({ payload }: LogEntry) => payload.length + OVERHEAD_BYTES;
  const freeBytes = () => {
    let left = limit.bytesMax;
    for (const [index, size] of sizes) {
      if (index >= log.firstIndex && index <= log.last.index) left -= size;
    }
    return left;
  };
  const append = log.append.bind(log);
  log.append = (entries, commit) => {
    if (entries.reduce((sum, entry) => sum + sizeOf(entry), 0) > freeBytes())
      return Promise.reject(new StorageError("FULL", "no disk space for the log"));
    for (const entry of entries) sizes.set(entry.index, sizeOf(entry));
    return append(entries, commit);
  };
  Object.defineProperty(log, "appendableBytes", { get: freeBytes });
  return limit;
}
