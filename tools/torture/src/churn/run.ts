/** One churn. It never compacts, because a new file would have a new free list. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Stream, stream } from "@rookery/stage/chance";
import { chainOf, type StateSnapshot, type StorageEngine, TRANSACTION } from "@rookery/storage";
import { EPOCH_START } from "@rookery/storage/internal";
import { openLmdbEngine } from "@rookery/storage-lmdb";
import { auditPages } from "./page-audit.ts";
import { applyTo, type Commit, type Rows, verify, WORKLOADS } from "./rows.ts";

export interface ChurnOptions {
  readonly directory: string;
  readonly seed: number;
  readonly minutes: number;
  /** The share of one core that the run may use, 0 to 1. */
  readonly cpuShare: number;
}

interface Reader {
  readonly snapshot: StateSnapshot;
  readonly rows: Rows;
  readonly beganMs: number;
  readonly lastsMs: number;
  readonly writtenBytes: number;
}

/** Each round has a long reader in its first half, short readers throughout, and ends with a restart. */
const ROUNDS = 3;
/** While a reader is open, no page is reused. Writes are paced so that it pins about this much at its end. */
const PINNED_BYTES_MAX = 2 ** 31;
const PAGE_BYTES = 4096;

export async function churn(options: ChurnOptions): Promise<void> {
  const run = new Churn(options);
  for (let round = 1; round <= ROUNDS; round++) await run.round((round * options.minutes * 60_000) / ROUNDS);
  await using engine = await run.open();
  run.check(engine, "after the last restart");
}

class Churn {
  readonly #options: ChurnOptions;
  readonly #chance: Stream;
  readonly #commits: Generator<Commit, never>;
  readonly #rows: Rows = new Map();
  readonly #totals = { commits: 0, changes: 0, writtenBytes: 0, readers: 0, longestReaderMs: 0 };
  #readers: Reader[] = [];

  constructor(options: ChurnOptions) {
    this.#options = options;
    this.#chance = stream(options.seed, "readers");
    this.#commits = commitsOf(stream(options.seed, "commits"));
  }

  async open(): Promise<StorageEngine> {
    const sizes = { segmentBytes: 2 ** 20, logBytesMax: 2 ** 22, spaceIntervalMs: 0 };
    const engine = await openLmdbEngine({ folder: this.#options.directory, tables: ["t"], ...sizes });
    engine.log.onSurplus = () => void engine.log.trim(engine.log.surplus ?? 0);
    return engine;
  }

  async round(untilMs: number): Promise<void> {
    await using engine = await this.open();
    const roundMs = untilMs - performance.now();
    let hasHadLongReader = false;
    let checkMs = performance.now() + roundMs / 4;
    while (performance.now() < untilMs) {
      await this.#commit(engine);
      if (!hasHadLongReader && this.#rows.size > 0 && untilMs - performance.now() < 0.95 * roundMs) {
        hasHadLongReader = true;
        this.#openReader(engine, 0.45 * roundMs);
      }
      if (this.#readers.length < 3 && this.#chance.happens(1 / 2000))
        this.#openReader(engine, this.#chance.uniform(0, roundMs / 40));
      this.#closeReaders(performance.now());
      if (performance.now() > checkMs) {
        checkMs += roundMs / 4;
        this.check(engine, "running");
      }
      await this.#pace();
    }
    this.#closeReaders(Number.POSITIVE_INFINITY);
  }

  check(engine: StorageEngine, when: string): void {
    const sha256 = verify(engine.state, this.#rows, "the state");
    const audit = auditPages(join(this.#options.directory, "state", "data.mdb"));
    const minute = Number((performance.now() / 60_000).toFixed(1));
    const cpuSeconds = Math.round(cpuMs() / 1000);
    console.log(JSON.stringify({ minute, when, cpuSeconds, ...this.#totals, rows: this.#rows.size, ...audit, sha256 }));
    if (audit.conflicting > 0) throw new Error(`${audit.conflicting} pages are used twice, or are both used and free`);
  }

  async #commit({ log, state }: StorageEngine): Promise<void> {
    const { index, counter, chain } = log.last;
    const kind = index === 0 ? EPOCH_START : TRANSACTION;
    const unchained = { index: index + 1, epoch: 1, counter: index && counter + 1, kind, payload: Buffer.alloc(8) };
    const entry = { ...unchained, chain: chainOf(chain, unchained) };
    const changes = applyTo(this.#rows, this.#commits.next().value, entry.index);
    await log.append([entry], index);
    await state.commit(changes, entry);
    this.#totals.commits++;
    this.#totals.changes += changes.length;
    // Scattered rows take a page each. Those of a large commit are neighbours.
    this.#totals.writtenBytes += (4 + Math.min(changes.length, 1000)) * PAGE_BYTES;
    for (const { value } of changes) this.#totals.writtenBytes += value?.length ?? 0;
  }

  #openReader({ state }: StorageEngine, lastsMs: number): void {
    const { writtenBytes } = this.#totals;
    const rows = new Map(this.#rows);
    this.#readers.push({ snapshot: state.snapshot(), rows, beganMs: performance.now(), lastsMs, writtenBytes });
  }

  #closeReaders(nowMs: number): void {
    const ended = this.#readers.filter(({ beganMs, lastsMs }) => beganMs + lastsMs <= nowMs);
    this.#readers = this.#readers.filter((reader) => !ended.includes(reader));
    for (const { snapshot, rows, beganMs } of ended) {
      verify(snapshot, rows, `the snapshot of commit ${snapshot.applied.index}`);
      snapshot.close();
      this.#totals.readers++;
      this.#totals.longestReaderMs = Math.max(this.#totals.longestReaderMs, Math.round(performance.now() - beganMs));
    }
  }

  /** Bursts of commits alternate with pauses, so that the share of the processor does not thin out the load. */
  async #pace(): Promise<void> {
    let resumeMs = cpuMs() / this.#options.cpuShare;
    for (const { beganMs, lastsMs, writtenBytes } of this.#readers) {
      const pinned = Math.min(1, (this.#totals.writtenBytes - writtenBytes) / PINNED_BYTES_MAX);
      resumeMs = Math.max(resumeMs, beganMs + pinned * lastsMs);
    }
    if (resumeMs - performance.now() > 2000) await sleep(resumeMs - performance.now());
  }
}

function* commitsOf(chance: Stream): Generator<Commit, never> {
  for (;;) yield* chance.one(Object.values(WORKLOADS))(chance);
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
