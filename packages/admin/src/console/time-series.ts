/**
 * Recent measurements for charts: a quarter of an hour in steps of a second, and a day in steps of half a minute. Both
 * are ring buffers of fixed size. A second without a sample, for example because the process was paused, is a gap.
 */
import type { MemberSample } from "@rookery/server";
import type { LoadAnswer, Measured } from "./api.ts";

/** Measurements of the process, beside those of the member. */
export interface ProcessSample {
  readonly memoryBytes: number;
  /** The longest pause of the event loop since the last sample, in milliseconds. */
  readonly turnMs: number;
}

const SERIES = [
  "reads",
  "writes",
  "latency",
  "latencyP50",
  "latencyP99",
  "flush",
  "flushes",
  "memory",
  "turn",
  "connections",
] as const satisfies readonly Measured[];

type Row = Record<Measured, number>;

const FINE_MS = 1000;
const FINE_ROWS = 15 * 60;
const COARSE_MS = 30_000;
const COARSE_ROWS = (24 * 60 * 60 * 1000) / COARSE_MS;

export class Samples {
  private readonly fine = new Ring(FINE_MS, FINE_ROWS);
  private readonly coarse = new Ring(COARSE_MS, COARSE_ROWS);
  private last: MemberSample | undefined;
  private lastCoarse: { readonly sample: MemberSample; memoryBytes: number; turnMs: number } | undefined;

  record(sample: MemberSample, { memoryBytes, turnMs }: ProcessSample): void {
    const { last, lastCoarse } = this;
    this.last = sample;
    if (last !== undefined) this.fine.put(sample.atMs, rowOf(last, sample, memoryBytes, turnMs));
    if (lastCoarse === undefined) {
      this.lastCoarse = { sample, memoryBytes, turnMs };
      return;
    }
    lastCoarse.memoryBytes = Math.max(lastCoarse.memoryBytes, memoryBytes);
    lastCoarse.turnMs = Math.max(lastCoarse.turnMs, turnMs);
    if (sample.atMs - lastCoarse.sample.atMs < COARSE_MS) return;
    this.coarse.put(sample.atMs, rowOf(lastCoarse.sample, sample, lastCoarse.memoryBytes, lastCoarse.turnMs));
    this.lastCoarse = { sample, memoryBytes: 0, turnMs: 0 };
  }

  /** Answers in steps of a second if those reach back far enough. */
  answer(now: number, from: number, to: number): LoadAnswer {
    const ring = now - from <= FINE_MS * FINE_ROWS ? this.fine : this.coarse;
    return { now, stepMs: ring.stepMs, ...ring.read(from, to) };
  }
}

function rowOf(last: MemberSample, sample: MemberSample, memoryBytes: number, turnMs: number): Row {
  const seconds = Math.max(0.001, (sample.atMs - last.atMs) / 1000);
  // A counter that somebody has reset begins again at 0.
  const since = (before: number, now: number) => (now < before ? now : now - before);
  const average = (before: MemberSample["latency"], now: MemberSample["latency"]) => {
    const count = since(before.count, now.count);
    return count === 0 ? Number.NaN : (now.count < before.count ? now.sum : now.sum - before.sum) / count;
  };
  return {
    reads: since(last.reads, sample.reads) / seconds,
    writes: since(last.writes, sample.writes) / seconds,
    latency: average(last.latency, sample.latency),
    latencyP50: sample.latencies.since(last.latencies, 0.5),
    latencyP99: sample.latencies.since(last.latencies, 0.99),
    flush: average(last.flushes, sample.flushes),
    flushes: since(last.flushes.count, sample.flushes.count) / seconds,
    memory: memoryBytes,
    turn: turnMs,
    connections: sample.connections,
  };
}

/**
 * A ring of rows. Each row belongs to a slot of time. A row that was never written, or belongs to an earlier round, is
 * a gap.
 */
class Ring {
  readonly stepMs: number;
  private readonly rows: number;
  private readonly slots: Float64Array;
  private last = 0;
  private lastMs = 0;
  private readonly columns: Readonly<Record<Measured, Float64Array>>;

  constructor(stepMs: number, rows: number) {
    this.stepMs = stepMs;
    this.rows = rows;
    this.slots = new Float64Array(rows).fill(-1);
    const columns = SERIES.map((name) => [name, new Float64Array(rows)] as const);
    this.columns = Object.fromEntries(columns) as Record<Measured, Float64Array>;
  }

  put(atMs: number, row: Row): void {
    const slot = Math.floor(atMs / this.stepMs);
    // Timers are always a little late, so now and then a slot is skipped. Fill it, since that is no gap.
    if (this.last === slot - 2 && atMs - this.lastMs < 1.5 * this.stepMs) this.write(slot - 1, row);
    this.write(slot, row);
    this.last = slot;
    this.lastMs = atMs;
  }

  private write(slot: number, row: Row): void {
    const at = slot % this.rows;
    this.slots[at] = slot;
    for (const name of SERIES) this.columns[name][at] = row[name];
  }

  read(from: number, to: number): Pick<LoadAnswer, "at" | "series"> {
    const last = Math.floor(to / this.stepMs);
    const first = Math.max(Math.floor(from / this.stepMs), last - this.rows + 1);
    const at: number[] = [];
    const series = Object.fromEntries(SERIES.map((name) => [name, [] as (number | null)[]]));
    for (let slot = first; slot <= last; slot++) {
      const place = slot % this.rows;
      const isThere = this.slots[place] === slot;
      at.push(slot * this.stepMs);
      for (const name of SERIES) {
        const value = this.columns[name][place] as number;
        series[name]?.push(isThere && !Number.isNaN(value) ? rounded(value) : null);
      }
    }
    return { at, series: series as unknown as LoadAnswer["series"] };
  }
}

/** Rounds to four digits, which is more than a chart shows. */
function rounded(value: number): number {
  return Number(value.toPrecision(4));
}
