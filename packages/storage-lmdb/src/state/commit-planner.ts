/**
 * Chooses a way to make a commit that fits on the disk. It must ask first, since a transaction that meets a full disk
 * ends the engine.
 */
import type { StateChange } from "@rookery/storage";
import { LMDB_OVERHEAD_BYTES, type Need, needOf, type TreeShape } from "../space/commit-space.ts";
import { bufferOf } from "./environment.ts";
import { needInParts, needInSmallParts, SMALL_PARTS, WHOLE_ROWS_MAX } from "./parts.ts";
import { END, type Tables } from "./tables.ts";

/** With large pages, LMDB's bookkeeping takes more than `LMDB_OVERHEAD_BYTES`. */
const OVERHEAD_PAGES = 64;

export type Plan =
  | { readonly way: "at once" | "in parts" }
  | { readonly way: "in small parts"; readonly rows: number }
  /** `lackBytes` of disk space are missing for the cheapest way. */
  | { readonly way: "none"; readonly lackBytes: number };

export interface PlannerOptions {
  /** Free bytes of the state's disk now. */
  readonly freeBytes: () => Promise<number>;
  /** Whether overwriting a page takes new space. If so, free pages within the file do not count as space. */
  readonly copiesOnWrite: boolean;
  /**
   * Whether records may have checksums. A directory of an early format has none, so that early programs can read it.
   */
  readonly hasChecksums: () => boolean;
}

/** What the planner needs from the state. */
export interface Planned {
  readonly tables: Tables;
  hasSnapshots(): boolean;
  /** Commits a transaction that changes no row. */
  commitNothing(): Promise<void>;
}

export class CommitPlanner {
  /** Disk space that the planned commit may still take. The log leaves it alone. */
  claimedBytes = 0;
  readonly #options: PlannerOptions;
  readonly #state: Planned;

  constructor(options: PlannerOptions, state: Planned) {
    this.#options = options;
    this.#state = state;
  }

  /** @param runBytes - The size of the run that the commit writes first. */
  async plan(changes: readonly StateChange[], shapes: readonly TreeShape[], runBytes: number): Promise<Plan> {
    const { pageBytes } = this.#state.tables;
    const claim = ({ scattered, together }: Need) =>
      this.claim({ scattered, together: together + Math.ceil(runBytes / pageBytes) });
    // Programs that know no checksums know no commit in parts either.
    const knowsParts = this.#options.hasChecksums();
    if (changes.length > WHOLE_ROWS_MAX && knowsParts && (await this.#claimForParts(changes, shapes, runBytes)))
      return { way: "in parts" };
    let lackBytes = await claim(needOf(changes, shapes, pageBytes));
    let plan: Plan = { way: "at once" };
    for (const parts of SMALL_PARTS) {
      // mutation: commit-in-small-parts
      if (lackBytes > 0 && changes.length > parts.rows && knowsParts && !this.#state.hasSnapshots()) {
        const need = await needInSmallParts(changes, shapes, pageBytes, (change) => this.#gapOf(change), parts);
        lackBytes = Math.min(lackBytes, await claim(need));
        plan = { way: "in small parts", rows: parts.rows };
      }
    }
    return lackBytes > 0 ? { way: "none", lackBytes } : plan;
  }

  /**
   * The disk space that is missing for a transaction.
   * @param keptBytes - Free space into which the file must not grow.
   */
  async lackOf(need: Need, keptBytes = 0): Promise<number> {
    const usable = await this.#usableBytes();
    const free = Math.min(usable, Math.max(0, usable - keptBytes));
    if ((need.scattered + need.together) * this.#state.tables.pageBytes <= free) return 0;
    const lack = () => this.#newBytes(need) - free;
    if (lack() > 0) return lack();
    // Pages that a commit frees can be used by the second commit after it. So make two small commits.
    for (let pass = 0; pass < 2; pass++) await this.#state.commitNothing();
    // A snapshot may have been opened meanwhile.
    return Math.max(0, lack());
  }

  /** Like {@link lackOf}. If nothing is missing, the space stays claimed. */
  async claim(need: Need, keptBytes = 0): Promise<number> {
    this.claimedBytes = this.#newBytes(need);
    const lack = await this.lackOf(need, keptBytes);
    if (lack > 0) this.claimedBytes = 0;
    return lack;
  }

  async #usableBytes(): Promise<number> {
    const overheadBytes = Math.max(LMDB_OVERHEAD_BYTES, OVERHEAD_PAGES * this.#state.tables.pageBytes);
    return (await this.#options.freeBytes()) - overheadBytes;
  }

  /** Asks for twice the space that the commit takes, so that the log has space beside it. */
  async #claimForParts(
    changes: readonly StateChange[],
    shapes: readonly TreeShape[],
    runBytes: number,
  ): Promise<boolean> {
    const need = runBytes + (await needInParts(changes, shapes, this.#state.tables.pageBytes));
    if (2 * need > (await this.#usableBytes())) return false;
    this.claimedBytes = need;
    return true;
  }

  /** What free pages do not cover. Snapshots hold on to free pages, and LMDB does not report how many. */
  #newBytes({ scattered, together }: Need): number {
    const state = this.#state;
    const { pageBytes } = state.tables;
    const reusableBytes = state.hasSnapshots() || this.#options.copiesOnWrite ? 0 : state.tables.pages.freeBytes;
    return together * pageBytes + Math.max(0, scattered * pageBytes - reusableBytes);
  }

  /** The table and the first stored key at or behind a change that adds bytes. Undefined for other changes. */
  #gapOf({ table, key, value }: StateChange): string | undefined {
    const { tables } = this.#state;
    if (value === undefined || value.length <= (tables.get(table, key)?.length ?? -1)) return undefined;
    let gap = `${table}`;
    tables.scan(table, { from: key, to: END, limit: 1 }, false, (next) => {
      gap += ` ${bufferOf(next).toString("latin1")}`;
    });
    return gap;
  }
}
