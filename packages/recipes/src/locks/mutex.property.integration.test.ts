/** Random faults in any order, checked against what a mutex guarantees. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, isCoordinationError, type Zxid } from "@rookery/client";
import fc from "fast-check";
import { expect, it } from "vitest";
import { OPCODE, type RecipeServer, startWorld } from "../../test/world.ts";
import type { Lease } from "../support/lease.ts";
import { Mutex } from "./mutex.ts";

const PATH = "/locks/contended";
const CLIENTS = 3;
const TURNS = 6;
/** After this many milliseconds, a mutex that nobody gets any more counts as stuck. */
const STUCK_MS = 60_000;

interface Fault {
  readonly type: "drop" | "drop all" | "expire" | "lose create" | "lose delete" | "lose read" | "pause";
  readonly client: number;
  /** How long to wait before the next fault. */
  readonly afterMs: number;
}

const fault: fc.Arbitrary<Fault> = fc.record({
  type: fc.constantFrom("drop", "drop all", "expire", "lose create", "lose delete", "lose read", "pause"),
  client: fc.nat(CLIENTS - 1),
  afterMs: fc.nat(25),
});
/** How long each client waits for each turn, in milliseconds; 0 waits for ever. */
const clientTimeouts = fc.array(fc.constantFrom(0, 0, 0, 5, 40), { minLength: TURNS, maxLength: TURNS });
const allTimeouts = fc.array(clientTimeouts, { minLength: CLIENTS, maxLength: CLIENTS });

/** What the lock protects. It refuses a token that is older than the newest one it has seen. */
class Resource {
  private newest = 0n as Zxid;
  readonly holders = new Map<Zxid, Lease>();

  write({ token }: Lease): boolean {
    if (token < this.newest) return false;
    this.newest = token;
    return true;
  }
}

it("a mutex never has two holders for long under random faults, and leaves nothing behind", async () => {
  const property = fc.asyncProperty(fc.array(fault, { maxLength: 12 }), allTimeouts, async (faults, waits) => {
    await using world = await startWorld();
    const { server } = world;
    const clients = await Promise.all(Array.from({ length: CLIENTS }, () => world.client()));
    const resource = new Resource();
    const stuck = AbortSignal.timeout(STUCK_MS);
    const working = Promise.all(clients.map((client, at) => work(client, resource, waits[at] ?? [], stuck)));
    // An error is thrown below.
    working.catch(() => {});
    for (const each of faults) {
      await inject(server, each, clients[each.client] as Client);
      await sleep(each.afterMs);
      server.resume();
    }
    server.heal();
    await working;
    expect(stuck.aborted).toBe(false);
    await world.expectNothingLeft(PATH);
  });
  await fc.assert(property, { seed: 7, numRuns: 15, endOnFailure: true });
}, 300_000);

async function work(client: Client, resource: Resource, waits: readonly number[], stuck: AbortSignal): Promise<void> {
  const mutex = new Mutex(client, PATH);
  for (const timeoutMs of waits)
    try {
      await mutex.withLock((lease) => write(resource, lease), {
        signal: stuck,
        timeoutMs: timeoutMs === 0 ? undefined : timeoutMs,
      });
    } catch (error) {
      if (!isCoordinationError(error, "TIMEOUT")) throw error;
    }
}

/** Uses the resource for a while. */
async function write(resource: Resource, lease: Lease): Promise<void> {
  const { holders } = resource;
  expect(holders.has(lease.token)).toBe(false);
  holders.set(lease.token, lease);
  for (let count = 0; count < 3 && !lease.signal.aborted; count++) {
    // A holder whose write is refused has lost its lease, and will be notified.
    if (!resource.write(lease)) await untilLost(lease);
    await sleep(1);
    // If two clients believe that they hold the lock, the one with the older token is about to learn of its loss. It
    // does not release.
    const [newest] = [...holders.keys()].sort((a, b) => Number(b - a));
    if (newest !== lease.token) await untilLost(lease);
  }
  holders.delete(lease.token);
}

async function untilLost({ signal }: Lease): Promise<void> {
  await expect.poll(() => signal.aborted, { interval: 2 }).toBe(true);
}

async function inject(server: RecipeServer, { type }: Fault, { sessionId }: Client): Promise<void> {
  const session = sessionId === 0n ? undefined : sessionId;
  const lose = (opcode: number) => {
    // A reply loss that has not happened by the end is cancelled.
    server.loseNextReply({ opcode, ...(session === undefined ? {} : { session }) }).catch(() => {});
  };
  switch (type) {
    case "drop":
      if (session !== undefined) await server.dropConnections({ session });
      return;
    case "drop all":
      await server.dropConnections();
      return;
    case "expire":
      // The session may have expired already.
      if (session !== undefined) await server.expireSession(session).catch(() => {});
      return;
    case "lose create":
      return lose(OPCODE.create);
    case "lose delete":
      return lose(OPCODE.delete);
    case "lose read":
      return lose(OPCODE.getChildren);
    case "pause":
      return server.pause();
  }
}
