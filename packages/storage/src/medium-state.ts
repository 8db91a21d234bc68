/** The state of an engine on a medium. An installation replaces this object by another. */
import type { EngineHost } from "./engine-host.ts";
import { checkCommit, invariant } from "./invariant.ts";
import type { Expiry, LogPosition } from "./log.ts";
import type { MediumReader } from "./medium.ts";
import {
  type KeyRange,
  type PrefetchOptions,
  SNAPSHOTS_MAX,
  type StateChange,
  type StateReader,
  type StateSnapshot,
  type StateStore,
} from "./state.ts";

type Visit = (key: Uint8Array, value: Uint8Array) => boolean | void;

class Reader implements StateReader {
  readonly #medium: MediumReader;
  readonly #assertReadable: () => void;

  constructor(medium: MediumReader, assertReadable: () => void) {
    this.#medium = medium;
    this.#assertReadable = assertReadable;
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    this.#assertReadable();
    return this.#medium.get(table, key);
  }

  scan(table: number, range: KeyRange, visit: Visit): void {
    this.#assertReadable();
    this.#medium.scan(table, range, true, visit);
  }

  scanKeys(table: number, range: KeyRange, visit: (key: Uint8Array) => boolean | void): void {
    this.#assertReadable();
    this.#medium.scan(table, range, false, visit);
  }
}

export class StateOn extends Reader implements StateStore {
  readonly #engine: EngineHost;
  readonly #tables: number;
  readonly #life: { retired: boolean };
  #applied: LogPosition;
  #committing: Promise<void> | undefined;
  #snapshots = 0;

  constructor(engine: EngineHost, tables: number, applied: LogPosition) {
    const life = { retired: false };
    super(engine.medium, () => {
      engine.assertReadable();
      invariant(!life.retired, () => "use of a state that an installation has replaced");
    });
    this.#life = life;
    this.#engine = engine;
    this.#tables = tables;
    this.#applied = applied;
  }

  get applied(): LogPosition {
    return this.#applied;
  }

  get isCold(): boolean {
    return this.#engine.medium.isCold === true;
  }

  async prefetch(table: number, range: KeyRange, options: PrefetchOptions): Promise<Uint8Array | undefined> {
    return this.#engine.medium.prefetch?.(table, range, options);
  }

  commit(changes: readonly StateChange[], applied: LogPosition): Promise<void> {
    const engine = this.#engine;
    engine.assertWritable();
    this.#assertActive();
    invariant(this.#committing === undefined, () => "two commits at once");
    checkCommit(changes, this.#tables, this.#applied, applied, engine.log.last);
    const committing = this.#commit(changes, applied).finally(() => {
      this.#committing = undefined;
    });
    this.#committing = committing;
    return committing;
  }

  snapshot(expiry?: Expiry): StateSnapshot {
    this.#engine.assertReadable();
    this.#assertActive();
    invariant(this.#snapshots < SNAPSHOTS_MAX, () => `more than ${SNAPSHOTS_MAX} snapshots at once`);
    this.#snapshots++;
    const snapshot = this.#engine.medium.snapshot(expiry);
    let closed = false;
    const close = (): void => {
      if (closed) return;
      closed = true;
      this.#snapshots--;
      snapshot.close();
    };
    const reader = new Reader(snapshot, () => invariant(!closed, () => "use of a snapshot that is closed"));
    return Object.assign(reader, { applied: snapshot.applied, readAhead: async () => snapshot.readAhead?.(), close });
  }

  /** Called when an installation has activated another state. Snapshots of this state stay readable. */
  retire(): void {
    this.#life.retired = true;
  }

  #assertActive(): void {
    invariant(!this.#life.retired, () => "use of a state that an installation has replaced");
  }

  async idle(): Promise<void> {
    await this.#committing?.catch(() => {});
  }

  async #commit(changes: readonly StateChange[], { index, epoch, counter, chain }: LogPosition): Promise<void> {
    const write = { type: "commit", changes, applied: { index, epoch, counter, chain } } as const;
    const verdict = this.#engine.failure ?? this.#engine.refusal(write);
    const refusal = verdict instanceof Promise ? await verdict : verdict;
    if (refusal) throw refusal;
    // Wait until the log is written up to `applied`, so that the state never holds an entry that the log could still
    // lose.
    await this.#engine.log.written(index);
    await this.#engine.write(write);
    this.#applied = write.applied;
  }
}
