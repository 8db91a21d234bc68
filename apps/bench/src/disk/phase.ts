/** Some seconds of scattered requests: what the clients saw, and what the requests cost the servers and their disks. */
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "@rookery/testkit/process";
import { set } from "../load/bulk.ts";
import { Connection, pipeline } from "../load/connection.ts";
import { xorshift } from "../load/generator.ts";
import { Lane } from "../load/lane.ts";
import { type LargeTree, scatteredRequests } from "../load/large-tree.ts";
import { Pauses } from "../measure/pauses.ts";
import { Tally } from "../measure/tally.ts";
import { cpuSeconds } from "../system/processes.ts";
import type { DiskCounters } from "../system/slow-disk.ts";
import type { Machine } from "./site.ts";

export interface Phase {
  readonly kind: "read" | "write";
  /** Requests that are due in a second. 0 is full speed. */
  readonly rate: number;
  readonly seconds: number;
  readonly connections: number;
  /** Unanswered requests of a connection at full speed. */
  readonly depth: number;
  /** Chooses the znodes. */
  readonly seed: number;
}

export interface Incidents {
  readonly elections: number;
  readonly disconnects: number;
  /** Error replies, and requests that were never answered. */
  readonly errors: number;
}

/** The costs are those of one request, over all servers. */
export interface PhaseResult extends Incidents {
  readonly perSecond: number;
  readonly pauseMs: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly diskReads: number;
  readonly diskWrites: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
  readonly cpuUs: number;
}

const SESSION_TIMEOUT_MS = 30_000;
/** For a session, and for the replies that are due at the end. */
const PATIENCE_MS = 60_000;
const WRITE_TIMEOUT_MS = 300_000;
/** A paced connection keeps sending during a pause, up to so many unanswered requests. */
const PACED_DEPTH = 160;
const IDLE_TICK_MS = 10;

/**
 * @param excused - Its clients add to the load and the throughput, but their latency and incidents do not count.
 * @throws If a server has ended.
 */
export async function runPhase(
  machines: readonly Machine[],
  tree: LargeTree,
  phase: Phase,
  excused?: Machine,
): Promise<PhaseResult> {
  const witness = machines.find((machine) => machine !== excused) as Machine;
  const epoch = await untilWritten(witness);
  const homes = Array.from({ length: phase.connections }, (_, at) => machines[at % machines.length] as Machine);
  const connections = await Promise.all(homes.map(open));
  const before = totalsOf(machines);
  const began = performance.now();
  const [watched, others] = [new Clients(began), new Clients(began)];
  for (const [at, connection] of connections.entries()) {
    (homes[at] === excused ? others : watched).add(connection, tree, phase, at);
  }
  const ends = began + phase.seconds * 1000;
  while (performance.now() < ends) {
    for (const clients of [watched, others]) clients.send();
    await sleep(phase.rate > 0 ? 1 : IDLE_TICK_MS);
  }
  for (const clients of [watched, others]) clients.stop();
  while (watched.unanswered > 0 && performance.now() < ends + PATIENCE_MS) await sleep(1);

  const now = performance.now();
  for (const { process } of machines.map(({ server }) => server)) {
    if (process.status !== undefined) throw process.error(`ended with ${process.status}`);
  }
  const after = totalsOf(machines);
  const count = watched.tally.latency[phase.kind].count + others.tally.latency[phase.kind].count;
  const each = (what: keyof typeof after) => (after[what] - before[what]) / count;
  const result = {
    perSecond: (count * 1000) / (now - began),
    pauseMs: watched.pauses.longest(now),
    p50Ms: watched.tally.latency[phase.kind].percentileUs(0.5) / 1000,
    p99Ms: watched.tally.latency[phase.kind].percentileUs(0.99) / 1000,
    diskReads: each("reads"),
    diskWrites: each("writes"),
    readBytes: each("readBytes"),
    writtenBytes: each("writtenBytes"),
    cpuUs: each("cpuUs"),
    disconnects: watched.disconnects,
    errors: watched.tally.report().errors + watched.unanswered,
  };
  await Promise.all(connections.map((connection) => connection.close()));
  return { ...result, elections: (await untilWritten(witness)) - epoch };
}

/** Resolves to the epoch of a new write, when this server has applied it, and so all writes before it. */
export async function untilWritten({ server }: Machine): Promise<number> {
  let epoch = 0;
  const isWritten = async () => {
    const connection = new Connection(server.address, SESSION_TIMEOUT_MS);
    try {
      await connection.open({ waitMs: PATIENCE_MS });
      const errors = await pipeline(connection, { count: 1, depth: 1 }, (out) =>
        set(out, "/segments", Buffer.alloc(0)),
      );
      epoch = connection.epoch;
      return errors.size === 0;
    } catch {
      return false; // It has no leader yet.
    } finally {
      void connection.close();
    }
  };
  await until("a write", [server.process], isWritten, { timeoutMs: WRITE_TIMEOUT_MS });
  return epoch;
}

/** Connections that are counted together. One that is lost stays lost. */
class Clients {
  readonly tally = new Tally([]);
  readonly pauses: Pauses;
  disconnects = 0;
  readonly #began: number;
  readonly #lanes = new Set<Lane>();

  constructor(began: number) {
    this.#began = began;
    this.pauses = new Pauses(began);
    this.tally.begin();
  }

  get unanswered(): number {
    return [...this.#lanes].reduce((sum, lane) => sum + lane.unanswered, 0);
  }

  /** @param at - The connection's place among all of the phase. */
  add(connection: Connection, tree: LargeTree, { kind, rate, connections, depth, seed }: Phase, at: number): void {
    const requests = scatteredRequests(tree, kind, xorshift(seed * connections + at));
    const schedule = { startsAt: this.#began + (at * 1000) / rate, every: (connections * 1000) / rate };
    const pace = rate > 0 ? { depth: PACED_DEPTH, schedule } : { depth };
    const lane = new Lane(connection, requests, { ...pace, tally: this.tally });
    this.#lanes.add(lane);
    connection.onChunkEnd = () => {
      this.pauses.mark(connection.receivedAt);
      lane.send();
    };
    connection.onLost = () => {
      this.disconnects++;
      this.#lanes.delete(lane);
    };
  }

  send(): void {
    for (const lane of this.#lanes) lane.send();
  }

  stop(): void {
    for (const lane of this.#lanes) lane.stop();
  }
}

function open({ server }: Machine): Promise<Connection> {
  return new Connection(server.address, SESSION_TIMEOUT_MS).open({ waitMs: PATIENCE_MS });
}

function totalsOf(machines: readonly Machine[]): Record<keyof DiskCounters | "cpuUs", number> {
  const counters = machines.map(({ disk }) => disk.counters());
  const sum = (what: keyof DiskCounters) => counters.reduce((total, one) => total + one[what], 0);
  return {
    reads: sum("reads"),
    writes: sum("writes"),
    readBytes: sum("readBytes"),
    writtenBytes: sum("writtenBytes"),
    cpuUs: (cpuSeconds(machines.map(({ server }) => server.process)) ?? Number.NaN) * 1e6,
  };
}
