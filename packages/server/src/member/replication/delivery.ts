/**
 * Hands committed entries to the state machine in order, each once, and compares the resulting state with the leader's.
 */
import type { Entry } from "@rookery/consensus";
import type { LogEntry } from "@rookery/storage";
import { ConsensusError } from "./consensus-error.ts";
import type { Driver } from "./replication-context.ts";

/** The entry at an index, if it is committed and in memory. */
export type CommittedAt = (index: number) => Entry | undefined;

/** The state machine on which the replicated entries act. */
export interface StateMachine {
  /** Entries come in runs: `beginRun`, then `apply` for each entry in order, then `endRun`. */
  beginRun(): void;
  apply(entry: Entry): void;
  endRun(): void;
  /**
   * Whether more entries may be applied now. If not, the state machine calls {@link Replication.resume} as soon as they
   * may.
   */
  mayApply(): boolean;
  /**
   * Called before each entry is applied. If it returns false, the entry waits, and {@link mayApply} returns false
   * meanwhile.
   */
  prepareFor?(entry: Entry, committedAt: CommittedAt): boolean;
  /** The digest of the state after the entry at a recent index; undefined when it is not known. */
  digestOf(index: number): number | undefined;
}

/** How much is read from the log at a time, for delivery. */
const READ = { entriesMax: 4096, bytesMax: 8 << 20 };
/** For how many recent indexes a state machine knows the digest. */
const DIGESTS_KEPT = 1024;

export class Delivery {
  /** Set before the first entry is committed. */
  machine!: StateMachine;
  /** The leader's digest of the state at an index that is not applied here yet. */
  private expected: { readonly index: number; readonly digest: number } | undefined;
  private delivered: number;
  private deliverTo: number;
  private readingBack = false;
  /**
   * Committed entries read back from the log. They are kept until the last is applied, since the state machine may
   * apply one per run.
   */
  private entriesReadBack: readonly LogEntry[] = [];
  /** The next committed entry must be appended to the log before it is applied. */
  awaitsLog = false;

  constructor(
    private readonly driver: Driver,
    applied: number,
  ) {
    this.delivered = applied;
    this.deliverTo = applied;
  }

  /** Whether everything committed has been applied. */
  get isComplete(): boolean {
    return this.delivered === this.deliverTo;
  }

  onCommitted(index: number): void {
    if (index <= this.deliverTo) return;
    this.deliverTo = index;
    this.deliver();
  }

  /** A snapshot up to `index` has replaced the state. */
  onInstalled(index: number): void {
    this.expected = undefined;
    this.delivered = index;
    this.deliverTo = Math.max(this.deliverTo, index);
  }

  deliver(): void {
    if (this.readingBack || this.driver.installation !== undefined) return;
    const { log } = this.driver.ports.engine;
    this.awaitsLog = this.deliverTo > log.last.index && !this.driver.logSpace.mayApplyAhead;
    const upTo = this.awaitsLog ? log.last.index : this.deliverTo;
    const { machine } = this;
    const { core } = this.driver;
    const before = this.delivered;
    let inMemory = true;
    // Each call of this method is one run. A run has a limit, so {@link StateMachine.mayApply} is checked before each
    // entry. Once a run is full, it returns false until the next one begins.
    machine.beginRun();
    while (this.delivered < upTo && machine.mayApply()) {
      const entry = core.entry(this.delivered + 1) ?? this.entryReadBack(this.delivered + 1);
      inMemory = entry !== undefined;
      if (entry === undefined || machine.prepareFor?.(entry, this.committedAt) === false) break;
      machine.apply(entry);
      this.delivered = entry.index;
    }
    machine.endRun();
    if (this.entriesReadBack.length > 0 && this.entryReadBack(this.delivered + 1) === undefined)
      this.entriesReadBack = [];
    if (this.delivered > before) {
      core.applied(this.driver.now(), this.delivered, machine.digestOf(this.delivered));
      this.compareDigest();
    }
    if (!inMemory && machine.mayApply()) this.readBack();
    if (this.isComplete) this.driver.wake();
  }

  /**
   * Reads entries from the log that are no longer in memory, or were never there since the start of the process. It
   * reads durable entries only: behind them the disk may hold a tail that is still to be truncated. Entries that are
   * not durable yet are in memory.
   */
  private readBack(): void {
    this.readingBack = true;
    const from = this.delivered + 1;
    const entriesMax = Math.min(READ.entriesMax, Math.min(this.deliverTo, this.driver.core.durable) - this.delivered);
    if (entriesMax < 1) throw new Error(`entry ${from} is neither in memory nor durable`);
    this.driver.ports.engine.log.read(from, { ...READ, entriesMax }).then(
      (entries) => {
        this.readingBack = false;
        if (this.driver.stopped) return;
        this.entriesReadBack = entries;
        this.driver.guard(() => this.deliver());
        this.driver.schedule();
      },
      (error: Error) => {
        this.readingBack = false;
        // A snapshot has replaced the entries that were to be read.
        if (!(error instanceof RangeError) || (this.delivered < from && this.driver.installation === undefined))
          this.driver.fail(error);
      },
    );
  }

  private readonly committedAt: CommittedAt = (index) =>
    index > this.deliverTo ? undefined : (this.driver.core.entry(index) ?? this.entryReadBack(index));

  private entryReadBack(index: number): LogEntry | undefined {
    return this.entriesReadBack[index - (this.entriesReadBack[0]?.index ?? 0)];
  }

  /** §8: the leader reports the digest of its state at an index. This member's digest must be the same there. */
  expectDigest(index: number, digest: number): void {
    // Only one digest is kept at a time. If newer ones replaced it, a member that lags would never compare any.
    if (this.expected === undefined && index > this.delivered - DIGESTS_KEPT) this.expected = { index, digest };
    this.compareDigest();
  }

  private compareDigest(): void {
    const { expected } = this;
    if (expected === undefined || expected.index > this.delivered) return;
    this.expected = undefined;
    const own = this.machine.digestOf(expected.index);
    if (own === undefined || own === expected.digest || this.driver.core.role.role === "leading") return;
    this.driver.fail(
      new ConsensusError({
        code: "diverged",
        message:
          `After entry ${expected.index} this server's data is not the leader's (digest ${own} here, ${expected.digest} there), though both ` +
          "applied the same log. This server stops, so that no client reads the wrong data. Keep a copy of its data directory for analysis. To recover, " +
          "remove everything in it except myid, and create an empty file named initialize there. The server then resynchronises.",
      }),
    );
  }
}
