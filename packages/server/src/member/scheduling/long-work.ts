/**
 * Runs long tasks in time slices, so that none blocks the event loop for longer than a heartbeat can wait.
 * **Invariant**: while a transaction is being applied, no other long task runs.
 */
import { Fifo } from "@rookery/protocol/internal";
import { Scheduler } from "./scheduler.ts";
import { BUDGET, type Turn } from "./time-slicing.ts";

/**
 * The lane `apply` goes before the others, which take turns. All writes wait for `fetch`, so it shares no lane with
 * housekeeping. Tasks other than reads are done one after another. Reads begin in the order of a {@link Scheduler}, so
 * a short one overtakes long ones, and a few of them take turns.
 */
export type Lane = "apply" | "fetch" | "keep" | "read";

interface Task {
  /** The estimated number of steps. */
  readonly cost: number;
  readonly steps: Iterator<undefined, unknown>;
  readonly done: (result: never) => void;
  /** Whether the result is still needed. If not, the task is cancelled between two steps. */
  readonly isWanted: () => boolean;
  readonly lost: (error: Error) => void;
}

/**
 * How many steps a lane may take in a time slice. This limit is for a clock that does not advance during a slice, as a
 * simulator's does.
 */
// mutation: slice-steps
const SLICE_STEPS = 16;

/**
 * How many reads may be in progress, each holding a partial reply. Short reads get as many slots again, so that they
 * never wait for a very long one.
 */
export const READS_MAX = 4;
const SHORT_STEPS = 32;
/** The steps that are assumed for a read whose length is unknown. */
export const UNKNOWN_STEPS = 64;

export class LongWork {
  /** The reads that have not begun. Each is a flow of its own, since a connection has one at a time. */
  private readonly waitingReads = new Scheduler<Task>();
  private reads = 0;
  private readonly lanes: { readonly [lane in Lane]: Fifo<Task> } = {
    apply: new Fifo(),
    fetch: new Fifo(),
    keep: new Fifo(),
    read: new Fifo(),
  };
  private isDue = false;
  private stopped = false;

  /**
   * @param isHeld - Whether the read that ran last holds the tree, which blocks all applying. Then no other read runs.
   */
  constructor(
    private readonly turn: Turn,
    private readonly fail: (error: Error) => void,
    private readonly isHeld: () => boolean = () => false,
  ) {}

  /**
   * Runs the steps, beginning in the next turn.
   * @param done - Called in the turn of the last step, unless the task is cancelled.
   * @param lost - Called if the member stops before the task ends.
   */
  start<T>(
    lane: Lane,
    steps: Iterator<undefined, T>,
    done: (result: T) => void,
    isWanted: () => boolean = always,
    lost: (error: Error) => void = ignore,
  ): void {
    this.add(lane, { cost: UNKNOWN_STEPS, steps, done, isWanted, lost });
  }

  /** Like {@link start}, for a read that is estimated at so many steps. */
  read<T>(cost: number, steps: Iterator<undefined, T>, done: (result: T) => void, isWanted: () => boolean): void {
    this.add("read", { cost, steps, done, isWanted, lost: ignore });
  }

  private add(lane: Lane, task: Task): void {
    if (this.stopped) {
      cancel(task);
      return;
    }
    if (lane === "read") this.waitingReads.push(this.reads++, task);
    else this.lanes[lane].push(task);
    this.schedule();
  }

  /** Like {@link start}, with a promise. It rejects when the member ends before the work does. */
  run<T>(lane: Lane, steps: Iterator<undefined, T>): Promise<T> {
    return new Promise((resolve, reject) => this.start(lane, steps, resolve, always, reject));
  }

  /** Puts the task with these steps before all others of its lane. */
  prioritize(lane: Lane, steps: Iterator<undefined, unknown>): void {
    const tasks = this.lanes[lane];
    if (tasks.peek()?.steps === steps) return;
    for (const task of [...tasks.drain(), ...this.waitingReads.remove((waiting) => waiting.steps === steps)]) {
      if (task.steps === steps) tasks.unshift(task);
      else tasks.push(task);
    }
  }

  /**
   * Completes the transaction that is being applied, without yielding, because the tree is about to be replaced or the
   * member to stop.
   */
  finishApplying(): void {
    const { apply } = this.lanes;
    while (apply.length > 0) this.slice(apply, Number.POSITIVE_INFINITY);
  }

  /** Cancels all tasks. */
  stop(): void {
    this.stopped = true;
    for (const lane of Object.values(this.lanes)) {
      for (let task = lane.shift(); task !== undefined; task = lane.shift()) cancel(task);
    }
    for (const task of this.waitingReads.remove(always)) cancel(task);
  }

  private schedule(): void {
    if (this.isDue) return;
    this.isDue = true;
    this.turn.runNext(this.onTurn);
  }

  private readonly onTurn = (): void => {
    this.isDue = false;
    if (this.stopped) return;
    const { apply, fetch, keep, read } = this.lanes;
    if (apply.length > 0) {
      this.slice(apply, SLICE_STEPS);
    } else {
      // mutation: fetch-lane
      this.slice(fetch, SLICE_STEPS);
      this.slice(keep, SLICE_STEPS);
      this.sliceRead();
    }
    if (apply.length + fetch.length + keep.length + read.length > 0 || this.waitingReads.peek() !== undefined)
      this.schedule();
  };

  private sliceRead(): void {
    const { waitingReads } = this;
    const { read } = this.lanes;
    for (let next = waitingReads.peek(); next !== undefined; next = waitingReads.peek()) {
      if (read.length >= (next.cost <= SHORT_STEPS ? 2 * READS_MAX : READS_MAX)) break;
      waitingReads.begin();
      waitingReads.finish(next.cost);
      read.push(next);
    }
    const task = read.peek();
    this.slice(read, SLICE_STEPS);
    // mutation: one-read-holds
    if (task === undefined || read.peek() !== task || this.isHeld()) return;
    read.shift();
    read.push(task);
  }

  private slice(lane: Fifo<Task>, stepsMax: number): void {
    const task = lane.peek();
    if (task === undefined) return;
    const begunMs = this.turn.readClock();
    try {
      for (let left = stepsMax; left > 0; left--) {
        if (!task.isWanted()) {
          task.steps.return?.();
          lane.shift();
          return;
        }
        const step = task.steps.next();
        if (step.done === true) {
          lane.shift();
          task.done(step.value as never);
          return;
        }
        // mutation: slice-budget
        if (stepsMax === SLICE_STEPS && this.turn.isSpent(BUDGET.longWork, begunMs)) return;
      }
    } catch (error) {
      if (lane.peek() === task) lane.shift();
      this.fail(error as Error);
      task.lost(error as Error);
    }
  }
}

function cancel({ steps, lost }: Task): void {
  steps.return?.();
  lost(new Error(ENDED));
}

const ENDED = "the member ended before this work did";
const always = () => true;
const ignore = () => {};
