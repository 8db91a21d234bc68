/**
 * The engine's tables without the ephemerals of sessions that have ended, until a commit has removed their rows. A record
 * names its owner, so this takes no memory for each znode.
 */
import { Buffer } from "node:buffer";
import type { KeyRange, StateReader } from "@rookery/storage";
import { ownerIn } from "../znode.ts";
import type { ClosedSession } from "./closed-session.ts";
import { keyAfter, parentInKey, TABLE } from "./schema.ts";

type Visit = (key: Uint8Array, value: Uint8Array) => boolean | void;

/** A jump begins a new scan, which costs as much as walking about so many rows. */
const STRETCH_ROWS_MIN = 128;
/** With more stretches, all are forgotten. */
const STRETCHES_MAX = 1 << 15;

/** It must be replaced when a commit ends, since that may have added rows within a stretch. */
export class WithoutClosed implements StateReader {
  /**
   * From the first key of each stretch of hidden rows that a scan has passed, to its last. So a page of children can
   * cross them in time slices, and is then read within one.
   */
  private readonly stretches = new Map<string, Uint8Array>();

  constructor(
    private readonly closed: readonly ClosedSession[],
    private readonly below: StateReader,
  ) {}

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    const value = this.below.get(table, key);
    return table === TABLE.node && value !== undefined && this.hides(value) ? undefined : value;
  }

  scan(table: number, range: KeyRange, visit: Visit): void {
    if (this.concerns(table, range)) this.scanShown(range, visit);
    else this.below.scan(table, range, visit);
  }

  scanKeys(table: number, range: KeyRange, visit: (key: Uint8Array) => boolean | void): void {
    if (this.concerns(table, range)) this.scanShown(range, visit);
    else this.below.scanKeys(table, range, visit);
  }

  /** A range of znodes must lie within the children of one. */
  private concerns(table: number, { from }: KeyRange): boolean {
    return table === TABLE.node && this.closed.some(({ parents }) => parents.has(parentInKey(from)));
  }

  private hides(record: Uint8Array): boolean {
    const owner = ownerIn(record);
    return owner !== undefined && this.closed.some(({ id }) => id === owner);
  }

  /** A hidden row counts as a skipped one, and so does a jump. */
  private scanShown(range: KeyRange, visit: Visit): void {
    const { to, onSkipped } = range;
    let left = range.limit ?? Number.POSITIVE_INFINITY;
    for (let from: Uint8Array | undefined = range.from; from !== undefined && left > 0;) {
      let first = "";
      let rows = 0;
      const part = { from, to, onSkipped };
      from = undefined;
      this.below.scan(TABLE.node, part, (key, value) => {
        if (!this.hides(value)) {
          rows = 0;
          return visit(key, value) !== false && --left > 0;
        }
        const text = Buffer.from(key).toString("latin1");
        if (rows++ === 0) first = text;
        const goesOn = onSkipped?.(key) !== false;
        const last = this.stretches.get(text);
        if (last !== undefined) {
          if (goesOn && Buffer.compare(keyAfter(last), to) < 0) from = keyAfter(last);
          return false;
        }
        if (rows % STRETCH_ROWS_MIN === 0 || (!goesOn && rows > 1)) this.remember(first, key);
        return goesOn;
      });
    }
  }

  private remember(first: string, last: Uint8Array): void {
    if (this.stretches.size === STRETCHES_MAX) this.stretches.clear();
    this.stretches.set(first, Uint8Array.from(last));
  }
}
