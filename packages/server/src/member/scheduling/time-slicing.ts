/**
 * Time slicing for a member. A turn is one unit of work: the requests of a socket, a peer's message, a run of entries,
 * a tick. A pass is one event-loop iteration. It has many turns, which share {@link PASS_MS}.
 * **Invariant**: work that yields is resumed in the next pass.
 */

import type { Runtime } from "../../runtime-interfaces.ts";
import { type ArrivalState, Arrivals } from "../metrics/arrivals.ts";

/**
 * Once a pass has lasted so many milliseconds, all work yields as soon as it has had its minimum time. A write takes
 * several passes, so this sets its latency on a busy server (`pnpm bench fleet`).
 */
const PASS_MS = 1;
/**
 * While few writes are in flight, passes and budgets are shorter by this factor, since each of those writes waits for
 * several passes. Many writes form batches instead, which are cheaper in long passes.
 */
const SPEEDUP = 4;
const FEW_WRITES_MAX = 16;
/** The shortest time slice. Stopping and resuming a socket takes about a tenth of this. */
const LEAST_MS = 0.1;
/** A pass is timed only after so many milliseconds of work, since detecting its end costs as much as a read request. */
const TIMED_AFTER_MS = 0.5;

/**
 * The time budget of one kind of work: at least `leastMs` however late the pass is, so that no kind starves another,
 * and at most `mostMs`.
 */
export interface Budget {
  readonly leastMs: number;
  readonly mostMs: number;
}

export const BUDGET = {
  /** Queued work: held reads, requests in the leader's scheduler, committed entries. */
  backlog: { leastMs: 1, mostMs: PASS_MS },
  /** A lane of long work, or an answer of the admin port. */
  longWork: { leastMs: 0.5, mostMs: PASS_MS },
} satisfies Record<string, Budget>;

interface Pass {
  /** When the pass began. Infinite while it is not timed; `untimedMs` then sums the work since the last timed pass. */
  begunMs: number;
  untimedMs: number;
  /** The time that all passes have spent on clients. */
  clientsMs: number;
}

const UNTIMED = { begunMs: Number.POSITIVE_INFINITY, untimedMs: 0 };
/** One runtime is one event loop, so all members and admin ports on it share a pass. */
const passes = new WeakMap<Runtime, Pass>();

export class Turn {
  /** When the turn began, by the monotonic clock. */
  nowMs: number;
  /** The monotonic time at the last {@link readClock}. */
  clockMs: number;
  /**
   * This member's lease has lapsed, so a leader may be ending its clients' sessions. It sends them nothing until the
   * lease is renewed (I14).
   */
  lacksLease = false;
  /** Computes {@link lacksLease} at the beginning of each turn. */
  isLeaseLapsed: (nowMs: number) => boolean = () => false;
  /** How many writes are in flight on this member. */
  writesInFlight: () => number = () => 0;
  /**
   * 1, or {@link SPEEDUP}. It holds for the whole turn, so that the turn which answers the last write is short, too.
   */
  private speed = 1;
  /** Flushes the turn's output. */
  onEnd: () => void = () => {};
  /** The wall time, cached since the last {@link readClock}; −1 if it was not asked. */
  private askedWallMs = -1;
  private readonly arrivals = new Arrivals();
  private readonly pass: Pass;

  constructor(private readonly runtime: Runtime) {
    this.pass = passes.get(runtime) ?? { ...UNTIMED, clientsMs: 0 };
    passes.set(runtime, this.pass);
    this.clockMs = runtime.monotonicMs();
    this.nowMs = this.clockMs;
  }

  run(act: () => void): void {
    this.begin();
    act();
    this.end();
  }

  /** Runs `act` as a turn of the next pass. */
  runNext(act: () => void): void {
    this.runtime.defer(() => this.run(act));
  }

  /** @param reader - The inbox whose socket is read in this turn, if any. {@link end} must get it, too. */
  begin(reader?: ArrivalState): void {
    this.nowMs = this.readClock();
    this.lacksLease = this.isLeaseLapsed(this.nowMs);
    const writes = this.writesInFlight();
    this.speed = writes > 0 && writes <= FEW_WRITES_MAX ? SPEEDUP : 1;
    if (reader !== undefined) this.arrivals.begin(reader, this.nowMs);
  }

  /**
   * Reports how many writes this turn has applied. If they are many, the few in flight wait behind a backlog, which
   * must not get less time.
   */
  applied(writes: number): void {
    if (writes > FEW_WRITES_MAX) this.speed = 1;
  }

  end(reader?: ArrivalState): void {
    this.onEnd();
    this.pass.untimedMs += this.tookSince(this.nowMs);
    if (reader !== undefined) this.arrivals.end(this.clockMs);
  }

  /** The time of the wall clock. All requests between two calls of {@link readClock} share one reading. */
  get wallMs(): number {
    if (this.askedWallMs < 0) this.askedWallMs = this.runtime.wallMs();
    return this.askedWallMs;
  }

  readClock(): number {
    this.askedWallMs = -1;
    this.clockMs = this.runtime.monotonicMs();
    return this.clockMs;
  }

  /**
   * The time that all clients together get in an event-loop iteration.
   * @param isContended - Whether clients are waiting for a time slice. If none is, no write waits behind them either.
   */
  clientBudgetMs(isContended: boolean): number {
    return isContended ? PASS_MS / this.speed : PASS_MS;
  }

  /** Counts the turn that has just ended as clients' time, and returns its length. */
  chargeClients(): number {
    const tookMs = this.clockMs - this.nowMs;
    this.pass.clientsMs += tookMs;
    return tookMs;
  }

  /** A clock that stands still while any member on this event loop serves clients. */
  get otherWorkMs(): number {
    return this.clockMs - this.pass.clientsMs;
  }

  /** Whether work that began at `sinceMs` must yield. This reads the clock, which costs more than most requests do. */
  isSpent({ leastMs, mostMs }: Budget, sinceMs: number = this.nowMs): boolean {
    const tookMs = this.tookSince(sinceMs);
    if (tookMs < LEAST_MS) return false;
    const { speed } = this;
    if (tookMs * speed >= mostMs) return true;
    return tookMs * speed >= leastMs && (this.clockMs - this.pass.begunMs) * speed >= PASS_MS;
  }

  private tookSince(sinceMs: number): number {
    const tookMs = this.readClock() - sinceMs;
    const { pass } = this;
    if (pass.begunMs === UNTIMED.begunMs && pass.untimedMs + tookMs >= TIMED_AFTER_MS) {
      pass.begunMs = sinceMs - pass.untimedMs;
      this.runtime.defer(() => Object.assign(pass, UNTIMED));
    }
    return tookMs;
  }
}
