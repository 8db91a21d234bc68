/**
 * Read-ahead for scans. LMDB's mapping has none, because it would make each single read of a cold row cost up to
 * megabytes.
 *
 * Long scans come in time slices, and each slice continues behind the last key of the one before. When such a slice has
 * major page faults, a window (`scan-window.ts`) of the next rows is read on the thread pool, and later slices are
 * served from it. So callers need not know of it, and a state in the page cache never has a window.
 */

import type { KeyRange } from "@rookery/storage";
import { anonymousBytes, memoryLimit } from "@rookery/storage/internal";
import { NO_VALUE, type ScanSource, type Visit } from "../state/tables.ts";
import { type ReadPages, ScanWindow } from "./scan-window.ts";

const MIB = 1024 * 1024;
/**
 * A window doubles with each fill, up to `adjacent` bytes. If its pages are scattered, it takes what the budget has.
 */
const WINDOW_BYTES = { first: MIB / 2, adjacent: 4 * MIB };
/**
 * All windows of a state take at most `share` of the memory, and `bytes`. A window grows to at most `unusedShare` of
 * the memory that the process does not use, since the limits of a small server already add up to all of it.
 */
const BUDGET = { share: 1 / 8, bytes: 128 * MIB, unusedShare: 1 / 3 };
/** How many scans are followed, and after how many milliseconds without a slice one is forgotten. */
const SCANS_MAX = 16;
const IDLE_MS = 10_000;
/**
 * How long a scan waits for its window before its next slice, in milliseconds. A scattered window can take a slow disk
 * a minute, and a transfer that is silent for so long is cancelled.
 */
const WAIT_MS_MAX = 1000;

export interface ReadAheadOptions {
  readonly readPages: ReadPages;
  readonly pageBytes: number;
  /** The major page faults of the process so far. */
  readonly majorFaults?: () => number;
  readonly budgetBytes?: number;
  /** The memory that the process may use and does not. */
  readonly unusedBytes?: () => number;
}

interface Scan {
  readonly source: ScanSource;
  readonly table: number;
  readonly values: boolean;
  readonly to: Uint8Array;
  /** Where the last slice began, and the last key that it visited. */
  from: Uint8Array;
  last: Uint8Array;
  window: ScanWindow | undefined;
  windowBytes: number;
  /** Limits the window of a scan whose pages have left the page cache before it reached them. */
  windowBytesMax: number;
  /** The version of the source that the window shows. */
  version: number | undefined;
  filling: Promise<void> | undefined;
  isIdle: boolean;
}

export class ReadAhead {
  readonly #options: Required<ReadAheadOptions>;
  /** In LRU order, the most recently used last. */
  #scans: Scan[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(options: ReadAheadOptions) {
    const limitBytes = memoryLimit();
    this.#options = {
      majorFaults: () => process.resourceUsage().majorPageFault,
      budgetBytes: Math.min(BUDGET.bytes, BUDGET.share * limitBytes),
      unusedBytes: () => limitBytes - anonymousBytes(),
      ...options,
    };
  }

  /** Like `source.scan`. */
  scan(source: ScanSource, table: number, range: KeyRange, values: boolean, visit: Visit): void {
    const scan = this.#take(source, table, range, values);
    let left = range.limit ?? Number.POSITIVE_INFINITY;
    let last: Uint8Array | undefined;
    let isCut = left <= 0;
    const each = (key: Uint8Array, value: Uint8Array): boolean => {
      last = key;
      isCut = visit(key, value) === false || --left <= 0;
      return !isCut;
    };
    const from = scan === undefined || isCut ? range.from : scanWindow(scan, range, each);
    const faults = scan && this.#options.majorFaults();
    if (!isCut && Buffer.compare(from, range.to) < 0) source.scan(table, { from, to: range.to }, values, each);
    if (!isCut || last === undefined) return;
    const next = scan ?? this.#begin(source, table, range, values);
    next.from = Uint8Array.from(range.from);
    next.last = last;
    next.isIdle = false;
    this.#keep(next);
    if (faults !== undefined && this.#options.majorFaults() > faults) this.#fill(next);
  }

  /**
   * Resolves when no window is being filled, of this source or of any, and after {@link WAIT_MS_MAX} at the latest.
   * @param others - Further reads of the same scan, which share that limit. They must not reject.
   */
  async settled(source?: ScanSource, others: readonly Promise<unknown>[] = []): Promise<void> {
    const fills = this.#scans
      .flatMap((scan): Promise<unknown> | [] => (scan.source === (source ?? scan.source) ? (scan.filling ?? []) : []))
      .concat(others);
    if (fills.length === 0) return;
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise((resolve) => {
      timer = setTimeout(resolve, WAIT_MS_MAX);
    });
    await Promise.race([Promise.all(fills), late]);
    clearTimeout(timer);
  }

  /** Drops the windows of a source that is closed. */
  forget(source: ScanSource): void {
    this.#scans = this.#scans.filter((scan) => scan.source !== source);
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#scans = [];
  }

  /**
   * Finds the scan that a slice continues. It is out of the list meanwhile, so a scan within `visit` cannot refill its
   * window.
   */
  #take(source: ScanSource, table: number, { from, to }: KeyRange, values: boolean): Scan | undefined {
    const at = this.#scans.findLastIndex(
      (scan) =>
        scan.source === source &&
        scan.table === table &&
        scan.values === values &&
        Buffer.compare(scan.from, from) < 0 &&
        Buffer.compare(from.subarray(0, scan.last.length), scan.last) <= 0 &&
        Buffer.compare(scan.to, to) === 0,
    );
    return at < 0 ? undefined : this.#scans.splice(at, 1)[0];
  }

  #begin(source: ScanSource, table: number, { from, to }: KeyRange, values: boolean): Scan {
    return {
      source,
      table,
      values,
      to: Buffer.from(to),
      from,
      last: from,
      window: undefined,
      windowBytes: 0,
      windowBytesMax: Number.POSITIVE_INFINITY,
      version: undefined,
      filling: undefined,
      isIdle: false,
    };
  }

  #keep(scan: Scan): void {
    if (this.#scans.length === SCANS_MAX) {
      // Many short scans must not push out a long one.
      const short = this.#scans.findIndex(({ window }) => window === undefined);
      this.#scans.splice(Math.max(0, short), 1);
    }
    this.#scans.push(scan);
    if (scan.window !== undefined) this.#timer ??= setTimeout(this.#forgetIdle, IDLE_MS).unref();
  }

  readonly #forgetIdle = (): void => {
    this.#scans = this.#scans.filter(({ isIdle }) => !isIdle);
    for (const scan of this.#scans) scan.isIdle = true;
    this.#timer = this.#scans.length === 0 ? undefined : setTimeout(this.#forgetIdle, IDLE_MS).unref();
  };

  #fill(scan: Scan): void {
    const { source, table, values, last, to } = scan;
    if (scan.filling !== undefined) return;
    const isOutdated = scan.version === undefined || scan.version !== source.version;
    if (scan.window?.covers(last) === true) {
      // A window that a commit has outdated has still brought its pages into the page cache. If the scan faults on
      // them, they were too many to stay there, and the window starts over with fewer.
      // mutation: evicted-window-starts-over
      if (!isOutdated) return;
      scan.windowBytesMax = Math.max(WINDOW_BYTES.adjacent, scan.windowBytes / 4);
      if (scan.windowBytes > scan.windowBytesMax) scan.window = undefined;
    }
    const othersBytes = this.#scans.reduce((sum, other) => sum + (other === scan ? 0 : other.windowBytes), 0);
    // Scattered pages share a read only in a large window, so a slow growth would cost one read for each page
    // meanwhile.
    const isScattered = scan.window?.wasScattered === true && !isOutdated;
    const wantedBytes = isScattered ? Number.POSITIVE_INFINITY : Math.min(2 * scan.windowBytes, WINDOW_BYTES.adjacent);
    // A larger buffer exists beside the old one until that is collected.
    const unusedBytes = BUDGET.unusedShare * this.#options.unusedBytes();
    const grownBytes = Math.floor(Math.min(wantedBytes, this.#options.budgetBytes - othersBytes, unusedBytes));
    scan.windowBytes = Math.min(scan.windowBytesMax, Math.max(WINDOW_BYTES.first, scan.windowBytes, grownBytes));
    scan.window ??= new ScanWindow(this.#options.readPages, this.#options.pageBytes);
    scan.version = source.version;
    this.#timer ??= setTimeout(this.#forgetIdle, IDLE_MS).unref();
    scan.filling = scan.window
      .fill(source.rootOf(table), { from: last, to }, values, scan.windowBytes)
      // The scan reads these rows itself then, and reports what is wrong with them.
      .catch(() => {})
      .then(() => {
        scan.filling = undefined;
      });
  }
}

/** Visits the rows that the scan's window holds of a range. Returns the key from which it holds none. */
function scanWindow(
  { source, table, values, window, version }: Scan,
  range: KeyRange,
  visit: (key: Uint8Array, value: Uint8Array) => boolean,
): Uint8Array {
  // mutation: window-outdated
  if (version === undefined || version !== source.version) return range.from;
  if (window?.covers(range.from) !== true) return range.from;
  window.scan(range, (view, stored) => {
    // LMDB's own scans make copies too, and the next fill overwrites the window.
    const key = Buffer.from(view);
    if (!values) return visit(key, NO_VALUE);
    const value = stored === undefined ? source.get(table, key) : source.verified(table, key, stored);
    return visit(key, Buffer.from(value as Uint8Array));
  });
  return window.to;
}
