/**
 * Checks that a lock makes progress across clients, in virtual time. Each call makes a new object, as programs with a
 * lock for each key do. Every check also counts the holders, so that no grant is bought with safety.
 */
import { type Client, isCoordinationError } from "@rookery/client";
import { expect } from "vitest";
import type { Lease, Lock } from "../src/index.ts";
import type { VirtualWorld } from "./virtual-world.ts";

export interface Kind {
  /** `caller` numbers the calls, for a kind that mixes locks. */
  lock(client: Client, path: string, caller: number): Lock;
  /** How many may hold it at a time. */
  readonly holdersMax: number;
  /** The znodes of an unused lock, children first, relative to its path. */
  readonly znodes: readonly string[];
}

export interface Load {
  /** With Infinity, each call has a new client. */
  readonly clients: number;
  /** Calls per second. */
  readonly rate: number;
  /** Without it, the callers use `tryAcquire`. */
  readonly timeoutMs?: () => number;
  /** For how long the grants are counted. By default, a second. */
  readonly measuredMs?: number;
}

const ROUND_TRIP_MS = 10;
const WARM_UP_MS = 900;
const MEASURED_MS = 1000;

export function times<T>(count: number, act: (at: number) => T): T[] {
  return Array.from({ length: count }, (_, at) => act(at));
}

/** Of nine tries for a new key, whose holders keep their leases, at least one wins. */
export async function checkWinners({ client, chance, sleep }: VirtualWorld, kind: Kind, keys: number): Promise<void> {
  const clients = await Promise.all(times(3, () => client(ROUND_TRIP_MS)));
  await clients[0]?.create("/keys");
  for (let key = 0; key < keys; key++) {
    const attempt = async (caller: number) => {
      await sleep(chance.uniform(0, 4 * ROUND_TRIP_MS));
      return kind.lock(clients[caller % clients.length] as Client, `/keys/${key}`, caller).tryAcquire();
    };
    const leases = (await Promise.all(times(9, attempt))).filter((lease) => lease !== undefined);
    expect(leases.length, `the winners of key ${key}`).toBeGreaterThanOrEqual(1);
    expect(leases.length, `the winners of key ${key}`).toBeLessThanOrEqual(kind.holdersMax);
    await Promise.all(leases.map((lease) => lease.release()));
  }
}

/** A distant client gets the lock while another one keeps deleting its empty znodes. */
export async function checkTidying({ client, chance, sleep }: VirtualWorld, kind: Kind): Promise<void> {
  const [distant, tidy] = await Promise.all([client(2 * ROUND_TRIP_MS), client(1)]);
  let deletions = 0;
  let isOver = false;
  const tidying = async () => {
    for (; !isOver; await sleep(chance.uniform(0, 12 * ROUND_TRIP_MS))) {
      for (const znode of kind.znodes)
        await tidy.delete(`/key${znode}`).then(
          () => deletions++,
          () => {},
        );
    }
  };
  const tidied = tidying();
  for (let caller = 0; caller < 40; caller++) await (await kind.lock(distant, "/key", caller).acquire()).release();
  isOver = true;
  await tidied;
  expect(deletions).toBeGreaterThan(10);
}

/** The grants per second when a few callers wait without a timeout, and each is followed by another. */
export async function bestRate({ client }: VirtualWorld, kind: Kind, clientCount: number): Promise<number> {
  const clients = await Promise.all(times(Math.min(clientCount, 6), () => client(ROUND_TRIP_MS)));
  const meter = new Meter(kind);
  const caller = async (at: number) => {
    while (!meter.isOver)
      await meter.hold(await kind.lock(clients[at % clients.length] as Client, "/best", at).acquire());
  };
  await Promise.all(times(6, caller));
  return meter.rate;
}

/** Callers arrive at random, whether or not earlier ones have ended. None is granted or kept after its timeout. */
export async function offer({ client, chance, sleep }: VirtualWorld, kind: Kind, load: Load) {
  const { rate } = load;
  const clients = await Promise.all(
    times(Number.isFinite(load.clients) ? load.clients : 0, () => client(ROUND_TRIP_MS)),
  );
  const path = `/load-${chance.below(1e6)}-key`;
  const meter = new Meter(kind, load.measuredMs);
  const call = async (caller: number) => {
    const lock = kind.lock(clients.length > 0 ? chance.one(clients) : await client(ROUND_TRIP_MS), path, caller);
    const timeoutMs = load.timeoutMs?.();
    const startMs = performance.now();
    const lease = await (timeoutMs === undefined ? lock.tryAcquire() : lock.acquire({ timeoutMs })).catch((error) => {
      if (!isCoordinationError(error, "TIMEOUT")) throw error;
    });
    // The sums of fractional times are rounded.
    if (timeoutMs !== undefined) expect(performance.now() - startMs, "the wait").toBeLessThan(timeoutMs + 0.001);
    if (lease !== undefined) await meter.hold(lease);
  };
  const calls: Promise<void>[] = [];
  for (; !meter.isOver; await sleep(chance.uniform(0, 2000 / rate))) calls.push(call(calls.length));
  await Promise.all(calls);
  return meter.rate;
}

/** Counts the grants after a warm-up, in which the queue fills. */
class Meter {
  private readonly fromMs = performance.now() + WARM_UP_MS;
  private readonly kind: Kind;
  private readonly measuredMs: number;
  private grants = 0;
  private holders = 0;

  constructor(kind: Kind, measuredMs = MEASURED_MS) {
    this.kind = kind;
    this.measuredMs = measuredMs;
  }

  get isOver(): boolean {
    return performance.now() >= this.fromMs + this.measuredMs;
  }

  get rate(): number {
    return (this.grants * 1000) / this.measuredMs;
  }

  async hold(lease: Lease): Promise<void> {
    if (performance.now() >= this.fromMs && !this.isOver) this.grants++;
    expect(++this.holders, "the holders").toBeLessThanOrEqual(this.kind.holdersMax);
    await new Promise((resolve) => setTimeout(resolve, 2));
    this.holders--;
    await lease.release();
  }
}
