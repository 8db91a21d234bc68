/** Three replicas on a virtual clock, with seeded power losses and cut links. */
import { setImmediate as settled } from "node:timers/promises";
import { Clock } from "@rookery/stage";
import { type Stream, stream } from "@rookery/stage/chance";
import { chainOf, type MemoryEngine, openMemoryEngine } from "@rookery/storage";
import { expect, it } from "vitest";
import { REPLICA_TABLES, Replica, ReplicaError, type Rows, timeoutsOf } from "../index.ts";

const SIDS = [1, 2, 3];
const COUNT = Uint8Array.of(0xff);
const numberOf = (bytes: Uint8Array | undefined) => Number(Buffer.from(bytes ?? []).toString());

/**
 * Counts the commands, and files each under its own bytes with its number. Some rows are so large that a snapshot has
 * several parts.
 */
function apply(command: Uint8Array, rows: Rows): number {
  const count = numberOf(rows.get(COUNT)) + 1;
  rows.put(COUNT, Buffer.from(String(count)));
  rows.put(command, Buffer.from(String(count).padEnd(count % 40 === 1 ? 300_000 : 0)));
  return count;
}

class World {
  readonly replicas = new Map<number, Replica<number>>();
  readonly failures: unknown[] = [];
  snapshots = 0;
  private readonly chance: Stream;
  private readonly clock = new Clock();
  private readonly engines = new Map<number, MemoryEngine>();
  /** Each connection is an object of its own, so that messages of an earlier one are dropped. */
  private readonly links = new Map<string, object>();

  constructor(chance: Stream) {
    this.chance = chance;
  }

  async start(sid: number): Promise<void> {
    const { clock, chance, links } = this;
    // Flushes take time, so that a crash meets some of them.
    const storage =
      this.engines.get(sid) ??
      openMemoryEngine({
        tables: REPLICA_TABLES,
        sid,
        schedule: (flush) => clock.after(chance.below(10), () => flush.complete()),
      });
    this.engines.set(sid, storage);
    const replica = await Replica.open({
      sid,
      members: SIDS,
      storage,
      chainOf,
      apply,
      retainedEntries: 4,
      timeouts: timeoutsOf(100, 10, 5),
      send: (to, message) => {
        const link = links.get(linkName(sid, to));
        clock.after(
          2,
          () => link && links.get(linkName(sid, to)) === link && this.replicas.get(to)?.receive(sid, message),
        );
      },
      clock: {
        nowMs: () => clock.now,
        random: () => chance.unit(),
        after(ms, act) {
          let isOn = true;
          clock.after(ms, () => isOn && act());
          return () => {
            isOn = false;
          };
        },
      },
      onSnapshot: () => this.snapshots++,
    });
    replica.stopped.catch((error: unknown) => this.failures.push(error));
    this.replicas.set(sid, replica);
  }

  crash(sid: number): void {
    void this.replicas.get(sid)?.stop();
    this.cut(sid);
    this.replicas.delete(sid);
    this.engines.set(sid, (this.engines.get(sid) as MemoryEngine).crash());
  }

  cut(sid: number): void {
    for (const other of SIDS) {
      if (!this.links.delete(linkName(sid, other))) continue;
      this.replicas.get(sid)?.linkDown(other);
      this.replicas.get(other)?.linkDown(sid);
    }
  }

  async heal(): Promise<void> {
    for (const sid of SIDS) {
      if (!this.replicas.has(sid)) await this.start(sid);
    }
    for (const [a, one] of this.replicas) {
      for (const [b, other] of this.replicas) {
        if (a >= b || this.links.has(linkName(a, b))) continue;
        this.links.set(linkName(a, b), {});
        one.linkUp(b);
        other.linkUp(a);
      }
    }
  }

  async run(ms: number): Promise<void> {
    const untilMs = this.clock.now + ms;
    await settled();
    while (this.clock.nextAt <= untilMs) {
      const at = this.clock.nextAt;
      while (this.clock.nextAt === at) this.clock.next()?.();
      await settled();
    }
    this.clock.now = untilMs;
  }
}

function linkName(a: number, b: number): string {
  return `${Math.min(a, b)}-${Math.max(a, b)}`;
}

const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.REPLICA_SEEDS ?? 2) }, (_, at) => FIRST_SEED + at);

it.each(SEEDS)("replicas keep every acknowledged command once, and no read is stale (seed %i)", async (seed) => {
  const chance = stream(seed);
  const world = new World(chance);
  const acknowledged = new Map<string, number>();
  const refused: string[] = [];
  const expectable = (error: unknown) => error instanceof ReplicaError || world.failures.push(error);
  const use = (replica: Replica<number>, name: string) => {
    replica.propose(Buffer.from(name)).then(
      (count) => {
        acknowledged.set(name, count);
        for (const each of world.replicas.values())
          each
            .read(COUNT)
            .then((bytes) => numberOf(bytes) >= count || world.failures.push(`stale after ${name}`), expectable);
      },
      (error: ReplicaError) => expectable(error) && error.code !== "UNKNOWN" && refused.push(name),
    );
  };
  await world.heal();
  await world.run(1000);
  for (let step = 0; step < 300; step++) {
    for (const [sid, replica] of world.replicas) use(replica, `${step}/${sid}`);
    const sid = chance.one(SIDS);
    if (chance.happens(0.04) && world.replicas.has(sid)) world.crash(sid);
    else if (chance.happens(0.03)) world.cut(sid);
    else if (chance.happens(0.12)) await world.heal();
    await world.run(chance.below(40));
  }
  await world.heal();
  await world.run(5000);
  const names = [...acknowledged.keys(), ...refused];
  const reads = [...world.replicas.values()].map((replica) =>
    Promise.all(names.map((name) => replica.read(Buffer.from(name)))),
  );
  await world.run(100);
  expect(world.failures).toEqual([]);
  for (const values of await Promise.all(reads))
    expect(values.map(numberOf)).toEqual(names.map((name) => acknowledged.get(name) ?? 0));
  expect(acknowledged.size).toBeGreaterThan(50);
  expect(world.snapshots).toBeGreaterThan(0);
});
