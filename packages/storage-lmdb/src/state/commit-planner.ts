/**
 * Finds out whether a transaction fits on the disk, and into which parts a commit must be split. It must ask first,
 * since a transaction that meets a full disk ends the engine.
 */
import type { StateChange } from "@rookery/storage";
import type { Prefetcher } from "../prefetch/prefetcher.ts";
import type { Placement } from "../runs/placement.ts";
import { sizesOf } from "../runs/run.ts";
import type { RunSet } from "../runs/run-set.ts";
import { LMDB_OVERHEAD_BYTES, type Need, needOf } from "../space/commit-space.ts";
import { ALL_CHECKSUMS } from "./checksums.ts";
import { bufferOf, CHECKSUMS_KEY } from "./environment.ts";
import { needInSmallParts, PART_PAGES, PART_ROWS, SMALL_PARTS, TRANSACTION_ROWS_MAX } from "./large-commits.ts";
import { END, type Tables } from "./tables.ts";

/** With large pages, LMDB's bookkeeping takes more than `LMDB_OVERHEAD_BYTES`. */
const OVERHEAD_PAGES = 64;

export interface Fit {
  /** How many changes one transaction takes. Undefined if it takes all of them. */
  readonly partRows: number | undefined;
  /** The disk space that is missing even for the smallest parts. */
  readonly lackBytes: number;
}

export interface PlannerOptions {
  /** Free bytes of the state's disk now. */
  readonly freeBytes: () => Promise<number>;
  /** Whether overwriting a page takes new space. If so, free pages within the file do not count as space. */
  readonly copiesOnWrite: boolean;
  /** Called while snapshots are open, before at most `bytes` of pages are written. */
  readonly beforeWrite?: (bytes: number) => Promise<void> | undefined;
}

/** What commits and the sweep write to. */
export interface WrittenState {
  readonly tables: Tables;
  readonly runSet: RunSet;
  readonly prefetcher: Prefetcher;
  readonly hasSnapshots: boolean;
}

export class CommitPlanner {
  /** Disk space that the planned transaction may still take. The log leaves it alone. */
  claimedBytes = 0;
  readonly #options: PlannerOptions;
  readonly #state: WrittenState;

  constructor(options: PlannerOptions, state: WrittenState) {
    this.#options = options;
    this.#state = state;
  }

  /** Chooses the parts of a commit. If no space is missing, it stays claimed. */
  async fit({ inPlace, inRun, leaves }: Placement): Promise<Fit> {
    const { tables } = this.#state;
    const { pageBytes } = tables;
    const whole = await this.announce(inPlace, leaves);
    const runPages = inRun.length === 0 ? 0 : Math.ceil(sizesOf(inRun).fileBytes / pageBytes);
    const claim = ({ scattered, together }: Need) => this.claim({ scattered, together: together + runPages });
    if (inPlace.length > TRANSACTION_ROWS_MAX) {
      // No part can reuse the pages that another frees, since reads go to the state before the commit. The notes take
      // less than a run of the same changes.
      const pages = whole.scattered + whole.together + runPages + PART_PAGES * Math.ceil(inPlace.length / PART_ROWS);
      const bytes = pages * pageBytes + sizesOf(inPlace).fileBytes;
      // Twice that must be free, so that the log has space beside the commit.
      if (2 * bytes <= (await this.#usableBytes())) {
        this.claimedBytes = bytes;
        return { partRows: PART_ROWS, lackBytes: 0 };
      }
    }
    let fit: Fit = { partRows: undefined, lackBytes: await claim(whole) };
    for (const parts of SMALL_PARTS) {
      // mutation: commit-in-small-parts
      if (fit.lackBytes > 0 && inPlace.length > parts.rows && !this.#state.hasSnapshots) {
        const shapes = tables.shapesWithin(leaves);
        const need = await needInSmallParts(inPlace, shapes, pageBytes, (change) => this.#gapOf(change), parts);
        fit = { partRows: parts.rows, lackBytes: Math.min(fit.lackBytes, await claim(need)) };
      }
    }
    return fit;
  }

  /** Resolves to the pages that changes in at most so many leaves need. Slow readers may have to expire for them. */
  async announce(changes: readonly StateChange[], leaves: number): Promise<Need> {
    const { tables, hasSnapshots } = this.#state;
    const need = needOf(changes, tables.shapesWithin(leaves), tables.pageBytes);
    if (hasSnapshots) await this.#options.beforeWrite?.((need.scattered + need.together) * tables.pageBytes);
    return need;
  }

  /**
   * The disk space that is missing for a transaction.
   * @param keptBytes - Free space into which the file must not grow.
   */
  async lackOf(need: Need, keptBytes = 0): Promise<number> {
    const { tables } = this.#state;
    const usable = await this.#usableBytes();
    const free = Math.min(usable, Math.max(0, usable - keptBytes));
    if ((need.scattered + need.together) * tables.pageBytes <= free) return 0;
    const lack = () => this.#newBytes(need) - free;
    if (lack() > 0) return lack();
    // Pages that a commit frees can be used by the second commit after it. So make two commits that change nothing.
    for (let count = 0; count < 2; count++) await tables.write([tables.own(CHECKSUMS_KEY, ALL_CHECKSUMS)]);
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

  /** What free pages do not cover. Snapshots hold on to free pages, and LMDB does not report how many. */
  #newBytes({ scattered, together }: Need): number {
    const { tables, hasSnapshots } = this.#state;
    const reusableBytes = hasSnapshots || this.#options.copiesOnWrite ? 0 : tables.pages.freeBytes;
    return together * tables.pageBytes + Math.max(0, scattered * tables.pageBytes - reusableBytes);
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
