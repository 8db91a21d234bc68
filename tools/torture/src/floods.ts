/**
 * Load that is a fault in itself: more and larger writes than disks and links can take at once, and sessions that own
 * many znodes.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { CreateFlag, ErrorCode, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import type { Stream } from "@rookery/stage/chance";
import { type Endpoint, SessionClient } from "./session-client.ts";
import { must } from "./walk.ts";

const ROOT = "/flood";
const SESSION_TIMEOUT_MS = 8000;
/** After this time, in milliseconds, a request without an answer counts as lost. */
const REQUEST_TIMEOUT_MS = 8000;
const CREATES_PER_MULTI = 1000;
const LOCK_MS_MAX = 60_000;
const PERSISTENT = { data: null, acl: OPEN_ACL, flags: CreateFlag.PERSISTENT } as const;
const EPHEMERAL = { data: null, acl: OPEN_ACL, flags: CreateFlag.EPHEMERAL } as const;

export interface Flood {
  readonly clients: number;
  /** How many writes each client has under way. */
  readonly ahead: number;
  readonly bytes: number;
  /** How many writes each client makes at most. */
  readonly writes: number;
}

/** Resolves when every client has sent its writes, or after `lastsMs`. Refused and lost writes are not repeated. */
export async function flood(endpoints: readonly Endpoint[], chance: Stream, flood: Flood, lastsMs: number) {
  const until = performance.now() + lastsMs;
  const value = Buffer.alloc(flood.bytes, "x");
  await connected(endpoints, chance, makeRoot);
  const writer = async (client: SessionClient, path: string, writes: { left: number }) => {
    while (writes.left > 0 && performance.now() < until) {
      await client.ready();
      if (client.server === undefined) continue;
      writes.left -= 1;
      const answer = await client.request(OpCode.setData, { path, data: value, version: -1 }, () => undefined);
      if (answer === "lost" || answer.err !== ErrorCode.NONODE || client.server === undefined) continue;
      await client.request(OpCode.create, { path, ...PERSISTENT, data: value }, () => undefined);
    }
  };
  const writeAll = (_: unknown, i: number) =>
    connected(
      endpoints,
      chance,
      async (client) => {
        const writes = { left: flood.writes };
        await Promise.all(Array.from({ length: flood.ahead }, () => writer(client, `${ROOT}/${i}`, writes)));
      },
      lastsMs + REQUEST_TIMEOUT_MS,
    );
  await Promise.all(Array.from({ length: flood.clients }, writeAll));
}

/**
 * Each client writes a znode of its own, one write at a time, and checks that its version counts each write once.
 * @returns What was wrong.
 */
export async function countedWrites(
  endpoints: readonly Endpoint[],
  chance: Stream,
  { clients, bytes, writes }: Omit<Flood, "ahead">,
  lastsMs: number,
): Promise<string[]> {
  const beganMs = performance.now();
  const data = Buffer.alloc(bytes, "x");
  const writer = async (client: SessionClient): Promise<string[]> => {
    await makeRoot(client);
    const path = `${ROOT}/counted-${client.session?.id}`;
    await client.request(OpCode.create, { path, ...EPHEMERAL }, () => undefined);
    let version = 0;
    let unknown = 0;
    for (let sent = 0; sent < writes && performance.now() < beganMs + lastsMs; sent++) {
      // The clients write in step, so that their writes last for the whole fault and still come in bursts.
      await sleep(Math.max(0, beganMs + (sent * lastsMs) / writes - performance.now()));
      await client.ready();
      const answer = await client.request(OpCode.setData, { path, data, version: -1 }, ({ stat }) => stat.version);
      if (answer === "lost") unknown++;
      if (answer === "lost" || answer.value === undefined) continue;
      if (answer.value <= version || answer.value > version + 1 + unknown)
        return [`${path} went from version ${version} to ${answer.value} by one write and ${unknown} without a reply`];
      version = answer.value;
      unknown = 0;
    }
    return [];
  };
  const all = Array.from({ length: clients }, () => connected(endpoints, chance, writer, lastsMs + REQUEST_TIMEOUT_MS));
  return (await Promise.all(all)).flat();
}

/** Makes a client with this many ephemerals, and closes its session. A single transaction then removes all of them. */
export async function dyingCrowd(endpoints: readonly Endpoint[], chance: Stream, ephemerals: number): Promise<void> {
  await connected(
    endpoints,
    chance,
    async (client) => {
      await makeRoot(client);
      for (let from = 0; from < ephemerals && client.server !== undefined; from += CREATES_PER_MULTI) {
        const operations = Array.from({ length: CREATES_PER_MULTI }, (_, i) => ({
          type: OpCode.create,
          request: { path: `${ROOT}/crowd-${client.session?.id}-${from + i}`, ...EPHEMERAL },
        }));
        await client.request(OpCode.multi, { operations }, () => undefined);
      }
    },
    4 * REQUEST_TIMEOUT_MS,
  );
}

/**
 * Creates an ephemeral whose client leaves without closing its session.
 *
 * @returns The path of the ephemeral.
 * @throws If no server has acknowledged one after a minute.
 */
export async function abandonedLock(
  endpoints: readonly Endpoint[],
  chance: Stream,
  timeoutMs: number,
): Promise<string> {
  const until = performance.now() + LOCK_MS_MAX;
  const take = async (client: SessionClient) => {
    await makeRoot(client);
    const path = `${ROOT}/lock-${client.session?.id}`;
    const answer = await client.request(OpCode.create, { path, ...EPHEMERAL }, () => undefined);
    client.abandon();
    return answer !== "lost" && answer.err === 0 ? path : undefined;
  };
  while (performance.now() < until) {
    const path = await connected(endpoints, chance, take, REQUEST_TIMEOUT_MS, timeoutMs);
    if (path !== undefined) return path;
  }
  throw new Error("nobody could take a lock for a minute");
}

/** Whether a znode exists, as seen after a sync. @throws a `Lost` if nobody answers. */
export function isThere(endpoints: readonly Endpoint[], chance: Stream, path: string): Promise<boolean> {
  return connected(endpoints, chance, async (client) => {
    must(await client.request(OpCode.sync, { path }, () => undefined));
    const answer = await client.request(OpCode.exists, { path, watch: false }, () => undefined);
    if (answer !== "lost" && answer.err === ErrorCode.NONODE) return false;
    must(answer);
    return true;
  });
}

async function makeRoot(client: SessionClient): Promise<void> {
  await client.request(OpCode.create, { path: ROOT, ...PERSISTENT }, () => undefined);
}

/**
 * Opens a session for as long as `use` takes. After `limitMs`, every request that still waits for a reply counts as
 * lost.
 */
async function connected<T>(
  endpoints: readonly Endpoint[],
  chance: Stream,
  use: (client: SessionClient) => Promise<T>,
  limitMs = REQUEST_TIMEOUT_MS,
  timeoutMs = SESSION_TIMEOUT_MS,
): Promise<T> {
  const client = new SessionClient({ endpoints, timeoutMs, chance });
  const timer = setTimeout(() => client.abandon(), limitMs);
  client.start();
  try {
    await client.ready();
    const result = await use(client);
    await client.close();
    return result;
  } finally {
    clearTimeout(timer);
    client.abandon();
  }
}
