/**
 * A budget of event-loop time. Work beyond the budget waits, so that the member's clients keep the rest of the time.
 */

/** How many milliseconds of work are allowed per millisecond, and how many milliseconds can be saved up. */
const RATE = 0.1;
const SAVED_MAX_MS = 100;
/**
 * The fixed overhead charged for each piece of work, in milliseconds: for reading its request and sending its response.
 */
const OVERHEAD_MS = 0.15;
/** How many pieces of work may wait. */
const WAITING_MAX = 4096;

interface Work {
  readonly run: () => unknown;
  /** Whether the caller has stopped waiting for the result. */
  readonly isGone: () => boolean;
}

export class Share {
  private readonly nowMs: () => number;
  private readonly usedMs: () => number;
  private waiting: Work[] = [];
  private savedMs = SAVED_MAX_MS;
  private countedMs: number;
  private timer: NodeJS.Timeout | undefined;

  /**
   * @param usedMs - The CPU time of the process. On a busy machine, a clock alone would also count the time of other
   *   processes.
   */
  constructor(nowMs: () => number, usedMs: () => number) {
    this.nowMs = nowMs;
    this.usedMs = usedMs;
    this.countedMs = nowMs();
  }

  /**
   * Runs the work now, or as soon as the budget allows. Only its synchronous first part is charged.
   * @param isUrgent - Whether it goes before all waiting work. Probes do, since an unanswered probe gets the server
   *   restarted.
   * @returns `full` if the work is refused, because too much waits.
   */
  take(run: () => unknown, isUrgent = false, isGone: () => boolean = no): "now" | "later" | "full" {
    if (this.waiting.length === 0 && this.hasTime()) {
      this.run(run);
      return "now";
    }
    if (this.waiting.length >= WAITING_MAX) this.waiting = this.waiting.filter((work) => !work.isGone());
    if (this.waiting.length >= WAITING_MAX) return "full";
    const work = { run, isGone };
    if (isUrgent) this.waiting.unshift(work);
    else this.waiting.push(work);
    this.wait();
    return "later";
  }

  stop(): void {
    clearTimeout(this.timer);
    this.waiting.length = 0;
  }

  private hasTime(): boolean {
    const nowMs = this.nowMs();
    this.savedMs = Math.min(SAVED_MAX_MS, this.savedMs + (nowMs - this.countedMs) * RATE);
    this.countedMs = nowMs;
    return this.savedMs > 0;
  }

  private run(work: () => unknown): void {
    const begunMs = this.nowMs();
    const usedMs = this.usedMs();
    work();
    this.savedMs -= OVERHEAD_MS + Math.min(this.nowMs() - begunMs, this.usedMs() - usedMs);
  }

  private wait(): void {
    if (this.timer !== undefined) return;
    this.timer = setTimeout(() => {
      this.timer = undefined;
      while (this.waiting.length > 0 && this.hasTime()) {
        const work = this.waiting.shift() as Work;
        if (!work.isGone()) this.run(work.run);
      }
      if (this.waiting.length > 0) this.wait();
    }, PAUSE_MS);
    this.timer.unref();
  }
}

function no(): boolean {
  return false;
}

/** The interval at which waiting work checks the budget, in milliseconds. */
const PAUSE_MS = 10;
