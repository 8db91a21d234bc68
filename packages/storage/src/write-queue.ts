/**
 * Hands writes to a medium in the order in which they were requested. A write waits for those before it, except for an
 * append beside other appends, if the medium takes that.
 *
 * **Invariant**: a write is done when it and all writes before it have ended. So what is durable is a prefix.
 */
import type { StorageError } from "./engine.ts";
import type { LogEntry } from "./log.ts";
import type { Write } from "./medium.ts";

/** What the queue needs from its engine. */
export interface Writer {
  /** The error that ended the engine, if any. */
  readonly failure: StorageError | undefined;
  readonly medium: { write(write: Write): Promise<void> | void; overlaps?(entries: readonly LogEntry[]): boolean };
  /** Called when the medium has failed. Sets `failure`. */
  fail(cause: Error): void;
}

/** Thrown by a medium when it could not write staged rows. It ends their installation, and the engine continues. */
export class StagingError extends Error {
  /** What the caller gets. */
  readonly refusal: StorageError;

  constructor(refusal: StorageError) {
    super(refusal.message);
    this.refusal = refusal;
  }
}

export type Done = (error: StorageError | undefined) => void;

interface Job {
  readonly write: Write;
  readonly done: Done;
  hasEnded: boolean;
  error: StorageError | undefined;
}

/** `NOW.then` is a microtask without the async resource that `queueMicrotask` makes for each. */
const NOW = Promise.resolve();

export class WriteQueue {
  readonly #engine: Writer;
  readonly #shape: (write: Write) => Write;
  readonly #waiting: Job[] = [];
  /** The writes that have begun and are not done, oldest first. */
  readonly #begun: Job[] = [];
  readonly #idle: (() => void)[] = [];

  /** @param shape - Makes what the medium gets of a write. */
  constructor(engine: Writer, shape = (write: Write): Write => write) {
    this.#shape = shape;
    this.#engine = engine;
  }

  /** Calls `done` when the write is durable, or when the engine has failed. */
  add(write: Write, done: Done): void {
    // Begin in a microtask, so that all appends of the running callback share one write.
    if (this.#waiting.push({ write, done, hasEnded: false, error: undefined }) === 1) void NOW.then(this.#advance);
  }

  /** Whether the write still waits, with none behind it. */
  isLast(write: Write): boolean {
    return this.#waiting.at(-1)?.write === write;
  }

  /** Whether an append of these entries would begin at once, beside the writes under way. */
  overlaps(entries: readonly LogEntry[]): boolean {
    return this.#waiting.length === 0 && this.#mayOverlap(entries);
  }

  /** Resolves when no write is waiting or under way. */
  idle(): Promise<void> {
    return this.#isIdle() ? Promise.resolve() : new Promise((resolve) => this.#idle.push(resolve));
  }

  #isIdle(): boolean {
    return this.#waiting.length === 0 && this.#begun.length === 0;
  }

  #mayOverlap(entries: readonly LogEntry[]): boolean {
    return (this.#begun[0]?.write.type ?? "append") === "append" && this.#engine.medium.overlaps?.(entries) === true;
  }

  readonly #advance = (): void => {
    for (;;) {
      while (this.#begun[0]?.hasEnded) {
        const { done, error } = this.#begun.shift() as Job;
        done(this.#engine.failure ?? error);
      }
      const job = this.#waiting[0];
      if (job === undefined) break;
      if (this.#begun.length > 0 && !(job.write.type === "append" && this.#mayOverlap(job.write.entries))) return;
      this.#begun.push(this.#waiting.shift() as Job);
      if (this.#engine.failure === undefined) void this.#write(job);
      else job.hasEnded = true;
    }
    if (this.#isIdle()) {
      while (this.#idle.length > 0) this.#idle.shift()?.();
    }
  };

  async #write(job: Job): Promise<void> {
    try {
      await this.#engine.medium.write(this.#shape(job.write));
    } catch (error) {
      // mutation: staging-fails-alone
      if (error instanceof StagingError) job.error = error.refusal;
      else this.#engine.fail(error as Error);
    }
    // mutation: appends-end-in-order
    job.hasEnded = true;
    this.#advance();
  }
}
