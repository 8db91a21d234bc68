/**
 * A stored state whose changes stay in memory. It stands in for {@link LmdbState} where a directory may only be read.
 */
import { GENESIS, type LogPosition, type MediumReader, type MediumSnapshot, type StateChange } from "@rookery/storage";
import { Overlay } from "@rookery/storage/internal";
import type { LogOffset } from "../log/recovery.ts";
import { NO_RUNS } from "../runs/run-set.ts";
import { PAGE_BYTES } from "../space/commit-space.ts";
import { readEnvironment } from "./environment.ts";
import { LmdbState, type StateOptions } from "./state.ts";
import { NO_PAGES } from "./tables.ts";

/** What the engine needs of a state. */
export type State = Pick<
  LmdbState,
  | "addChecksums"
  | "applied"
  | "allowRuns"
  | "checking"
  | "claimedBytes"
  | "close"
  | "closeSnapshots"
  | "commit"
  | "inPlaceRowsMax"
  | "layout"
  | "readAhead"
  | "recover"
  | "runs"
  | "runStatus"
  | "stopWriting"
  | "sweep"
  | "get"
  | "isCold"
  | "pages"
  | "prefetch"
  | "prefetchCheck"
  | "logOffset"
  | "plan"
  | "retire"
  | "scan"
  | "snapshot"
>;

const NOTHING: MediumReader = { get: () => undefined, scan: () => {} };

export class StateInMemory implements State {
  readonly pages = NO_PAGES;
  readonly claimedBytes = 0;
  readonly isCold = false;
  readonly runs = NO_RUNS;
  readonly runStatus = undefined;
  readonly layout = { pageBytes: PAGE_BYTES, rows: 0 };
  readonly inPlaceRowsMax = undefined;
  readonly #stored: LmdbState | undefined;
  readonly #rows: Overlay;
  #applied: LogPosition;

  /** @param isNew - The state begins empty, whatever the directory holds. */
  constructor(options: StateOptions, isNew: boolean) {
    const environment = isNew ? undefined : readEnvironment(options.path, options.tables);
    this.#stored = environment && new LmdbState(options, environment);
    this.#rows = Overlay.over(this.#stored ?? NOTHING, options.tables.length);
    this.#applied = this.#stored?.applied ?? GENESIS;
  }

  async recover(): Promise<void> {
    const begun = await this.#stored?.recoverInMemory();
    if (begun === undefined) return;
    this.#rows.change(begun.changes);
    this.#applied = begun.applied;
  }

  get applied(): LogPosition {
    return this.#applied;
  }

  get logOffset(): LogOffset | undefined {
    return this.#stored?.logOffset;
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return this.#rows.get(table, key);
  }

  scan(...asked: Parameters<MediumReader["scan"]>): void {
    this.#rows.scan(...asked);
  }

  snapshot(): MediumSnapshot {
    return Object.assign(this.#rows.snapshot(), { applied: this.#applied, close: () => {} });
  }

  *checking(): Generator<void, void> {
    if (this.#stored !== undefined) yield* this.#stored.checking();
  }

  async prefetch(): Promise<undefined> {}

  async prefetchCheck(): Promise<void> {}

  async plan(): Promise<number> {
    return 0;
  }

  allowRuns(): void {}

  async stopWriting(): Promise<void> {}

  async sweep(): Promise<void> {}

  async readAhead(): Promise<void> {}

  async commit(changes: readonly StateChange[], applied: LogPosition): Promise<void> {
    this.#rows.change(changes);
    this.#applied = applied;
  }

  async addChecksums(): Promise<boolean> {
    return false;
  }

  closeSnapshots(): void {}

  async retire(): Promise<void> {
    await this.close();
  }

  async close(): Promise<void> {
    await this.#stored?.close();
  }
}
