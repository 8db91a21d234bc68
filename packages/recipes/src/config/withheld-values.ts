/**
 * Finds the values of a configuration that must wait, because a transaction has stored them together with a value that
 * is refused. It does no I/O.
 *
 * A znode shows the zxid of its last write only, and a deleted one shows none. Where a read has skipped writes, all
 * zxids since the read before count, so that a value waits rather than shows half of a transaction.
 */

import type { Stat } from "@rookery/client";
import { nextVersion } from "../support/versions.ts";

type Version = Pick<Stat, "czxid" | "mzxid" | "pzxid" | "version" | "cversion">;

/** The zxids from `from` to `to`, both included. */
interface Span {
  readonly from: bigint;
  readonly to: bigint;
}

/** The writes of a value that are not in force. */
interface Writes {
  /** The oldest first. Other transactions may lie between them. */
  readonly all: readonly Span[];
  readonly last: Span;
}

/** So many writes of one value are told apart. Older ones become one span. */
const SPANS_MAX = 1024;

export class RefusedChanges {
  private readonly seen = new Map<string, Version | undefined>();
  private readonly pending = new Map<string, Writes>();
  private parent: Version | undefined;
  /** The newest zxid that a read has shown. */
  private newest = 0n;

  /** @param values - The Stat of each readable value, and undefined for one that is not stored. */
  onRead(parent: Version | undefined, values: ReadonlyMap<string, Version | undefined>): void {
    const from = this.newest + 1n;
    const to = parent?.pzxid ?? from;
    const isOnlyChildChange =
      parent?.czxid === this.parent?.czxid && parent?.cversion === nextCversion(this.parent?.cversion);
    const childChanges = { from: isOnlyChildChange ? to : from, to };
    for (const [name, now] of values) {
      const before = this.seen.get(name);
      if (now?.mzxid !== before?.mzxid) {
        const last = now === undefined ? childChanges : { from: now.mzxid, to: now.mzxid };
        const earlier = this.pending.get(name)?.all ?? [];
        // A deletion hides the writes before it, which matters if an earlier one is still not in force.
        const mayHideWrites = earlier.length > 0 && (before === undefined || now === undefined);
        const isOnlyWrite = now === undefined || !this.seen.has(name) || isSuccessor(before, now);
        const span = isOnlyWrite && !mayHideWrites ? last : { from, to: last.to };
        this.pending.set(name, { all: append(earlier, span), last });
      }
      this.seen.set(name, now);
      if (now !== undefined && now.mzxid > this.newest) this.newest = now.mzxid;
    }
    if (parent !== undefined && parent.pzxid > this.newest) this.newest = parent.pzxid;
    this.parent = parent;
  }

  /** Records that what is stored for this value is in force. */
  onTaken(name: string): void {
    this.pending.delete(name);
  }

  /** The candidates that must wait, each with the refused value that it waits for. */
  heldBack(refused: Iterable<string>, candidates: readonly string[]): Map<string, string> {
    const causes = new Map([...refused].map((name) => [name, name]));
    // A value that waits holds back the rest of its own transactions. The loop visits the entries that it adds.
    for (const [blocked, cause] of causes) {
      for (const name of candidates) {
        const last = this.pending.get(name)?.last;
        if (!causes.has(name) && this.pending.get(blocked)?.all.some((span) => overlap(span, last)))
          causes.set(name, cause);
      }
    }
    return new Map([...causes].filter(([name, cause]) => name !== cause));
  }
}

function append(spans: readonly Span[], span: Span): Span[] {
  const [oldest, second, ...rest] = spans;
  // mutation: config-keeps-writes-apart
  if (oldest === undefined || spans.length < SPANS_MAX) return [...spans, span];
  return [{ from: oldest.from, to: (second ?? span).to }, ...rest, span];
}

function isSuccessor(before: Version | undefined, now: Version): boolean {
  return before === undefined
    ? now.version === 0
    : now.czxid === before.czxid && now.version === nextVersion(before.version);
}

/** Unlike the version of the data, it does not skip −1. */
function nextCversion(cversion: number | undefined): number {
  return cversion === undefined ? Number.NaN : (cversion + 1) | 0;
}

function overlap(a: Span, b: Span | undefined): boolean {
  return b !== undefined && a.from <= b.to && b.from <= a.to;
}
