/**
 * The store as every part of the tree reads it: the engine's tables, with the memtables in front of the table of
 * znodes. Writing a row here is like a commit of that row alone, so no lookup or list needs to know where a row is.
 *
 * **Invariant**: a row is written only while its key has no changed `Znode`. So within a commit, a key's row is older
 * than its `Znode`, and a reader that prefers a changed `Znode` to the store sees the applied state.
 */
import { Buffer } from "node:buffer";
import type { KeyRange, PrefetchOptions, StateChange, StateReader, StateStore } from "@rookery/storage";
import type { ClosedSession } from "./closed-session.ts";
import { Memtable } from "./memtable.ts";
import { TABLE } from "./schema.ts";
import { WithoutClosed } from "./without-closed.ts";

type Visit = (key: Uint8Array, value: Uint8Array) => boolean | void;

const NO_VALUE = new Uint8Array(0);

export class BufferedStore implements StateReader {
  /** The rows that no commit holds. */
  rows = new Memtable();
  /** The rows of the commit in flight. */
  private committing: Memtable | undefined;
  /** The large sessions whose end no commit holds, and those in the commit in flight. */
  private closed: ClosedSession[] = [];
  private closedCommitting: readonly ClosedSession[] = [];
  /** How many ephemerals those had whose end no commit holds. */
  closedCount = 0;
  private reader: StateReader;

  /**
   * @param committed - The engine's store. Only that is a complete tree by itself, for a walk from the root: the parent
   * of a row is a changed `Znode`.
   */
  constructor(readonly committed: StateStore) {
    this.reader = this.layers();
  }

  private layers(): StateReader {
    const { rows, committing, committed } = this;
    const closed = [...this.closedCommitting, ...this.closed];
    // mutation: closed-rows-are-hidden
    const stored = closed.length === 0 ? committed : new WithoutClosed(closed, committed);
    return new Layer(rows, committing === undefined ? stored : new Layer(committing, stored));
  }

  /** Deletes the rows of all ephemerals of a session. The memtables never have such a row. */
  close(session: ClosedSession): void {
    this.closed.push(session);
    this.closedCount += session.count;
    this.reader = this.layers();
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return this.reader.get(table, key);
  }

  scan(table: number, range: KeyRange, visit: Visit): void {
    this.reader.scan(table, range, visit);
  }

  scanKeys(table: number, range: KeyRange, visit: (key: Uint8Array) => boolean | void): void {
    this.reader.scanKeys(table, range, visit);
  }

  prefetch(table: number, range: KeyRange, options: PrefetchOptions): Promise<Uint8Array | undefined> | undefined {
    return this.committed.prefetch?.(table, range, options);
  }

  /** What the memtables have for the key of a znode: its value, null for a tombstone, or undefined. */
  buffered(key: Uint8Array): Uint8Array | null | undefined {
    const value = this.rows.get(key);
    return value === undefined ? this.committing?.get(key) : value;
  }

  /** Begins a commit with the rows that were written or deleted until now, and returns them, one part per step. */
  *taking(step: number): Generator<undefined, StateChange[]> {
    const { rows, closed } = this;
    this.committing = rows;
    this.rows = new Memtable(rows.usedBytes + (rows.usedBytes >>> 2));
    this.closedCommitting = closed;
    this.closed = [];
    this.closedCount = 0;
    this.reader = this.layers();
    const changes: StateChange[] = [];
    // These go first, since a row with the same key is newer.
    for (const session of closed) yield* session.removing(changes);
    for (let at = 0; at < rows.count; at++) {
      // An engine may keep these buffers, and a view would keep the whole memtable alive.
      const value = rows.valueAt(at) ?? undefined;
      changes.push({ table: TABLE.node, key: Buffer.from(rows.keyAt(at)), value: value && Buffer.from(value) });
      if (at % step === step - 1) yield;
    }
    return changes;
  }

  /** The engine has the commit. Must be called before any of its znodes leaves the cache. */
  endCommit(): void {
    this.committing = undefined;
    this.closedCommitting = [];
    this.reader = this.layers();
  }
}

/** A memtable in front of another reader. No row may be written during a scan. */
class Layer implements StateReader {
  constructor(
    private readonly rows: Memtable,
    private readonly below: StateReader,
  ) {}

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    const value = table === TABLE.node ? this.rows.get(key) : undefined;
    return value === undefined ? this.below.get(table, key) : (value ?? undefined);
  }

  scan(table: number, range: KeyRange, visit: Visit): void {
    this.merge(table, range, visit, (part, each) => this.below.scan(table, part, each));
  }

  scanKeys(table: number, range: KeyRange, visit: (key: Uint8Array) => boolean | void): void {
    this.merge(table, range, visit, (part, each) => this.below.scanKeys(table, part, (key) => each(key, NO_VALUE)));
  }

  private merge(table: number, range: KeyRange, visit: Visit, scanBelow: (part: KeyRange, each: Visit) => void): void {
    const { rows } = this;
    const { from, to, limit = Number.POSITIVE_INFINITY, onSkipped } = range;
    let next = rows.positionOf(from);
    const end = table === TABLE.node ? rows.positionOf(to) : 0;
    if (next >= end || limit <= 0) {
      scanBelow(range, visit);
      return;
    }
    let left = limit;
    let goesOn = true;
    const give = (key: Uint8Array, value: Uint8Array | null): void => {
      goesOn = value === null ? onSkipped?.(key) !== false : visit(key, value) !== false && --left > 0;
    };
    const giveNext = () => give(rows.keyAt(next), rows.valueAt(next++));
    const reach = (key: Uint8Array, value: Uint8Array | null): boolean => {
      while (goesOn && next < end) {
        const order = rows.compareAt(next, key);
        if (order > 0) break;
        giveNext();
        if (order === 0) return goesOn;
      }
      if (goesOn) give(key, value);
      return goesOn;
    };
    // A wrapper of an engine may translate the keys of rows, and not those of deleted rows.
    const isInRange = (key: Uint8Array) => Buffer.compare(key, from) >= 0 && Buffer.compare(key, to) < 0;
    const part = {
      from,
      to,
      onSkipped: onSkipped && ((key: Uint8Array) => (isInRange(key) ? reach(key, null) : true)),
    };
    // Each row here hides at most one below. So a scan below that ends at its limit has used up `left` too.
    scanBelow(limit < 2 ** 31 ? { ...part, limit: limit + end - next } : part, reach);
    while (goesOn && next < end) giveNext();
  }
}
