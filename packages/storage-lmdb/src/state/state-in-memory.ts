/** A stored state whose changes stay in memory, for a directory that may only be read. */
import type { LogPosition, StateChange } from "@rookery/storage";
import { Overlay } from "@rookery/storage/internal";
import { allInPlace } from "../runs/placement.ts";
import { MANIFEST_KEY } from "../runs/run-set.ts";
import { withoutChecksum } from "./checksums.ts";
import type { Plan } from "./committer.ts";
import { APPLIED_KEY, decodePosition, hasDataFile, readEnvironment } from "./environment.ts";
import { notedParts } from "./large-commits.ts";
import { LmdbState, type StateOptions } from "./state.ts";
import { NO_ROWS } from "./tables.ts";

export class StateInMemory extends LmdbState {
  readonly #isEmpty: boolean;

  /** @param isNew - The state begins empty, whatever the directory holds. */
  constructor(options: StateOptions, isNew: boolean) {
    const isEmpty = isNew || !hasDataFile(options.path);
    super(options, readEnvironment(isEmpty ? undefined : options.path, options.tables));
    this.#isEmpty = isEmpty;
  }

  override async recover(): Promise<void> {
    if (this.#isEmpty) return;
    const { tables } = this;
    let manifest = tables.environment.control.get(MANIFEST_KEY);
    for (const part of notedParts(tables)) {
      for (const { table, key, value: stored } of part) {
        if (table < tables.count) {
          const value = stored && tables.checksums.has(table, key) ? withoutChecksum(key, stored) : stored;
          this.#change([{ table, key, value }], this.applied);
        } else if (key.equals(APPLIED_KEY)) this.#change([], decodePosition(stored));
        else if (key.equals(MANIFEST_KEY)) manifest = stored;
      }
    }
    await this.runSet.load(manifest);
  }

  override async plan(changes: readonly StateChange[]): Promise<Plan> {
    return {
      placed: { ...allInPlace(changes), run: undefined },
      commit: async (applied) => this.#change(changes, applied),
    };
  }

  override allowRuns(): void {}

  #change(changes: readonly StateChange[], applied: LogPosition): void {
    const rows = this.overlay?.rows ?? Overlay.over(NO_ROWS, this.tables.count);
    rows.change(changes);
    this.overlay = { rows, applied };
    this.applied = applied;
  }
}
