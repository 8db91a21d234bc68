/**
 * Decides how much of the log stays although the state contains it, and who is brought up to date from it. Lagging
 * members and incremental backups need those entries.
 */
import type { Core } from "@rookery/consensus";
import type { Pin } from "@rookery/storage";
import type { Timer } from "../../runtime-interfaces.ts";
import type { MemberContext } from "../context.ts";

/**
 * How many entries stay if the engine has no limit in bytes. They cover ten seconds at 10,000 writes per second, which
 * is as long as a restart takes. If each entry holds 1 KiB, they need about 100 MiB.
 */
const ENTRIES_KEPT = 100_000;
/**
 * A receiver counts as too slow when it has lost ground at so many more checks than it has gained. They take two
 * minutes, which outlasts the installation of a large state, a restart of the receiver, and a burst of writes.
 */
const LOSSES_MAX = 12;

/** A byte of the log takes about so many times as long to apply as a byte of the state takes to install. */
const REPLAY_COST = 4;

/** The claim of a snapshot's receiver on the log. */
interface Hold {
  /** It needs the entries above this index. */
  index: number;
  /** What it lacked at the previous check: in bytes, or in entries if the engine does not measure them. */
  lag: number;
  /** Each check without a gain adds one, and each other one takes one off. */
  losses: number;
  /** Where the log ended at the previous check. A receiver that gets there keeps up. */
  goal: number;
}

export class LogRetention {
  /** By the receiver's id. */
  private readonly holds = new Map<number, Hold>();
  /** One for all holds, since an engine allows only a few. */
  private pin: Pin | undefined;
  private timer: Timer | undefined;

  /** @param entriesKept - Limits the log by a number of entries, whatever its engine does. */
  constructor(
    private readonly base: Pick<MemberContext, "engine" | "runtime" | "logger" | "bounds">,
    private readonly core: Pick<Core, "learners">,
    private readonly entriesKept: number | undefined,
  ) {}

  /** The newest entry that should be trimmed. The engine spares those that are pinned. */
  get trimTo(): number {
    const { log, state } = this.base.engine;
    // mutation: bytes-decide-retention
    const kept = this.entriesKept ?? (log.bytesMax === undefined ? ENTRIES_KEPT : Number.POSITIVE_INFINITY);
    return Math.max(state.applied.index - kept, log.surplus ?? 0);
  }

  /**
   * Whether a learner whose log ends at `index` is better served by a snapshot, because that is much faster than
   * a replay. A short replay is preferred in any case, since a snapshot disconnects the learner's clients, needs disk
   * space there, and empties the log from which it is backed up.
   */
  prefersSnapshot(index: number): boolean {
    const { engine, bounds } = this.base;
    const { log, state } = engine;
    if (state.applied.index - index <= bounds.replayedEntries || index < log.firstIndex - 1) return false;
    // The next snapshot would take as long as the last one, and leave its receiver as far behind.
    // mutation: no-snapshot-after-snapshot
    if (index >= this.heldIndex) return false;
    const { stateBytes, stateUsedBytes = stateBytes } = engine.sizes();
    // mutation: snapshot-of-small-state
    return (log.bytesAfter?.(index) ?? 0) > stateUsedBytes / REPLAY_COST + bounds.replayedExtraBytes;
  }

  /**
   * Keeps the entries above `index` for the receiver of a snapshot, for as long as it gains on the log's end and the
   * engine can spare their disk space. They must still be in the log.
   */
  hold(sid: number, index: number): void {
    const { engine, runtime, bounds } = this.base;
    this.holds.set(sid, { index, lag: Number.POSITIVE_INFINITY, losses: 0, goal: engine.log.last.index });
    this.timer ??= runtime.every(bounds.catchUpCheckMs, () => this.check());
    this.movePin();
  }

  release(sid: number): void {
    if (this.holds.delete(sid)) this.movePin();
  }

  releaseAll(): void {
    this.holds.clear();
    this.movePin();
  }

  /** Infinity without a hold. */
  private get heldIndex(): number {
    return Math.min(...[...this.holds.values()].map(({ index }) => index));
  }

  private check(): void {
    const { log, state } = this.base.engine;
    for (const [sid, hold] of this.holds) {
      // A server that has fetched a state in place of a lost one becomes a learner only after its restart.
      const match = this.core.learners.get(sid)?.match ?? 0;
      // No entry above the state is ever trimmed.
      if (match >= state.applied.index) {
        this.holds.delete(sid);
        continue;
      }
      hold.index = Math.max(hold.index, match);
      const lag = log.bytesAfter?.(hold.index) ?? log.last.index - hold.index;
      // mutation: gain-extends-hold
      hold.losses = lag < hold.lag || match >= hold.goal ? Math.max(0, hold.losses - 1) : hold.losses + 1;
      hold.lag = lag;
      hold.goal = log.last.index;
      // mutation: hold-ends-without-gain
      if (hold.losses >= LOSSES_MAX) this.giveUp(sid, hold, "it does not gain on the log");
    }
    this.movePin();
  }

  /** The engine needs the disk space of the oldest entries that are held. */
  private expired(): void {
    const { heldIndex } = this;
    for (const [sid, hold] of this.holds) {
      if (hold.index === heldIndex) this.giveUp(sid, hold, "this server needs the disk space of the log that it lacks");
    }
    this.movePin();
  }

  private giveUp(sid: number, { index }: Hold, reason: string): void {
    this.holds.delete(sid);
    // A receiver that has gone away is not slow.
    if (this.core.learners.get(sid)?.active !== true) return;
    this.base.logger.warn(
      { code: "CATCH_UP_TOO_SLOW", peer: sid, entriesBehind: this.base.engine.log.last.index - index, reason },
      "a server cannot catch up after its snapshot: its link or its disk is too slow for the writes",
    );
  }

  private movePin(): void {
    this.pin?.release();
    this.pin = undefined;
    if (this.holds.size > 0) {
      const { log } = this.base.engine;
      // An installation here empties the log in spite of pins.
      this.pin = log.pin(Math.max(this.heldIndex, log.firstIndex - 1), { onExpired: () => this.expired() });
      return;
    }
    this.timer?.stop();
    this.timer = undefined;
  }
}
