/**
 * Keeps the digest of the applied state up to date, and remembers what it was. While a state's digest is not known,
 * only the changes since the state was opened are counted.
 */
import type { LogPosition, StateSnapshot } from "@rookery/storage";
import { TOUCHED, UNHASHED, type Znode } from "../znode.ts";
import { countState, Digest, hashNode } from "./digest.ts";
import type { Scanner } from "./scanner.ts";

/** The digest of the state as it was when the transaction with this zxid had been applied. */
export interface RecordedDigest {
  readonly epoch: number;
  readonly counter: number;
  readonly digest: number;
}

/** For how many of the newest transactions {@link StateDigest.of} knows the digest. */
const RECENT = 1024;
/**
 * The log has the zxids whose counter is a multiple of this interval, and at most this many of them. Source:
 * ZooKeeper 3.9, DataTree.DIGEST_LOG_INTERVAL and _LIMIT.
 */
const LOG_INTERVAL = 128;
const LOG_MAX = 1024;

export class StateDigest {
  /**
   * The digest of everything but {@link touched}. While the state's digest is not known, this
   * covers only what changed since the state was opened.
   */
  readonly sum = new Digest();
  private isKnown = true;
  /** Znodes with the flag {@link TOUCHED}. */
  private readonly touched: Znode[] = [];
  /** {@link sum} as of the commit that was taken last, or as of the opening of the state. */
  private committed = new Digest();
  /** Digests by index modulo the length. Valid from {@link recentFrom} to {@link recentTo}. */
  private readonly recent = new Float64Array(RECENT);
  private recentFrom = 0;
  private recentTo = 0;
  /** The digests as of every 128th zxid applied since the tree was opened, oldest first, at most 1,024. */
  readonly log: RecordedDigest[] = [];

  /** {@link sum}, if it is the digest of the complete state. */
  get known(): Digest | undefined {
    return this.isKnown ? this.sum : undefined;
  }

  /** Begins with the digest of a stored state. Undefined if that was written without one. */
  restore(stored: Pick<Digest, "high" | "low"> | undefined): void {
    this.isKnown = stored !== undefined;
    if (stored === undefined) return;
    this.sum.high = stored.high;
    this.sum.low = stored.low;
  }

  /** The digest as of an entry of the log, if it is known. */
  of(index: number, { index: last }: LogPosition): number | undefined {
    if (!this.isKnown || index > last || index < this.recentFrom || index <= last - RECENT) return undefined;
    return this.recent[index % RECENT];
  }

  /**
   * Must be called before a znode changes. It makes sure that the old hash is known, and that the znode will be counted
   * again.
   */
  touch(node: Znode): void {
    node.flags |= TOUCHED;
    this.touched.push(node);
    if (node.hashHigh === UNHASHED) hashNode(node, node.acl.id);
  }

  /** Counts a znode that is created (1) or deleted (−1) as a row. It cannot change again, so it is counted at once. */
  countRow(node: Znode, sign: 1 | -1): void {
    if (sign > 0 || node.hashHigh === UNHASHED) hashNode(node, node.acl.id);
    this.sum.countNode(node, sign);
  }

  /** Called between transactions. Counts every changed znode as it is now, and remembers the result. */
  settle({ index, epoch, counter }: LogPosition): void {
    const { touched, sum } = this;
    for (let node = touched.pop(); node !== undefined; node = touched.pop()) {
      node.flags &= ~TOUCHED;
      sum.countNode(node, -1);
      if (node.exists) {
        hashNode(node, node.acl.id);
        sum.countNode(node, 1);
      } else {
        node.hashHigh = 0;
        node.hashLow = 0;
      }
    }
    if (!this.isKnown || this.recentTo === index) return;
    this.recentTo = index;
    this.recent[index % RECENT] = sum.value;
    // A zxid with the counter 0 starts an epoch. ZooKeeper logs no digest there.
    if (counter === 0 || counter % LOG_INTERVAL !== 0) return;
    if (this.log.length === LOG_MAX) this.log.shift();
    this.log.push({ epoch, counter, digest: sum.value });
  }

  /** The state is now that of a commit, or that of the store when it is opened. */
  mark(): void {
    this.committed = this.sum.copy();
  }

  /** Digests are known from here on, and this is the first. */
  keepRecentFrom(applied: LogPosition): void {
    const { index } = applied;
    this.recentFrom = index;
    this.recentTo = index;
    this.settle(applied);
    this.recent[index % RECENT] = this.sum.value;
  }

  /**
   * Counts everything that a snapshot of the last commit holds, and adds it to the changes since the state was opened.
   */
  *recount(snapshot: StateSnapshot, scanner: Scanner, onZnode?: () => void): Generator<undefined, void> {
    const { committed } = this;
    const counted = yield* countState(snapshot, scanner, onZnode);
    // `this.sum` already has all changes since the state was opened. Those that the snapshot contains must not count
    // twice.
    counted.subtract(committed);
    this.sum.add(counted);
    // By now another commit may have been taken.
    this.committed.add(counted);
    this.isKnown = true;
  }
}
