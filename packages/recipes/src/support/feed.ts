/**
 * Broadcasts changes to many readers. Each reader has its own iterator with a bounded buffer, and gets a `resync` where
 * changes were dropped.
 */
import { checkOptions, type OptionRules, offAbort, onAbort } from "@rookery/client";
import { POSITIVE_INTEGER, SIGNAL_RULES } from "./checks.ts";
import { warn } from "./notify.ts";
import { failureAtAbort } from "./stopping.ts";

export interface ChangesOptions {
  /**
   * How many changes are kept for a reader that lags. If there are more, one `resync` replaces them all. A positive
   * integer, default 1024.
   */
  readonly bufferMax?: number | undefined;
  /** Aborting it ends the iterator without an error. After `AbortSignal.timeout`, it throws `ABORTED`. */
  readonly signal?: AbortSignal | undefined;
}

/** Replaces changes that a lagging reader did not take in time. The reader must read the full state again. */
export interface ResyncChange {
  readonly type: "resync";
}

const BUFFER_MAX = 1024;
const RESYNC: ResyncChange = Object.freeze({ type: "resync" });

const CHANGES_RULES: OptionRules<ChangesOptions> = { ...SIGNAL_RULES, bufferMax: POSITIVE_INTEGER };

/**
 * The changes since this object was made, in order. Iterate over it once, and end the loop or call `return` when you
 * are done. The changes apply to the state that is read synchronously with this object's creation.
 */
export class Changes<T> implements AsyncIterableIterator<T | ResyncChange>, AsyncDisposable {
  private readonly bufferMax: number;
  private readonly signal: AbortSignal | undefined;
  private readonly onEnd: (ended: Changes<T>) => void;
  private readonly waiting: { resolve(result: Result<T>): void; reject(error: Error): void }[] = [];
  private buffer: (T | ResyncChange)[] = [];
  private head = 0;
  private ended = false;
  private failure: Error | undefined;

  /** @internal */
  constructor(options: ChangesOptions, onEnd: (ended: Changes<T>) => void) {
    checkOptions("changes", options, CHANGES_RULES);
    const { bufferMax = BUFFER_MAX, signal } = options;
    this.bufferMax = bufferMax;
    this.signal = signal;
    this.onEnd = onEnd;
    if (signal?.aborted === true) this.abort();
    else if (signal !== undefined) onAbort(signal, this.abort);
  }

  /** @internal */
  put(item: T): void {
    if (this.ended) return;
    const reader = this.waiting.shift();
    if (reader !== undefined) reader.resolve({ done: false, value: item });
    else if (this.buffer.length - this.head < this.bufferMax) this.buffer.push(item);
    else {
      this.buffer = [RESYNC];
      this.head = 0;
    }
  }

  /** Ends the iterator. Changes that are kept can still be taken. @internal */
  finish(failure?: Error): void {
    if (this.ended) return;
    this.ended = true;
    this.failure = failure;
    if (this.signal !== undefined) offAbort(this.signal, this.abort);
    this.onEnd(this);
    for (const reader of this.waiting.splice(0)) this.settle(reader);
  }

  next(): Promise<IteratorResult<T | ResyncChange, undefined>> {
    if (this.head < this.buffer.length) {
      const value = this.buffer[this.head++] as T | ResyncChange;
      if (this.head === this.buffer.length) {
        this.buffer = [];
        this.head = 0;
      }
      return Promise.resolve({ done: false, value });
    }
    return new Promise((resolve, reject) => {
      const reader = { resolve, reject };
      if (this.ended) this.settle(reader);
      else this.waiting.push(reader);
    });
  }

  return(): Promise<IteratorResult<T | ResyncChange, undefined>> {
    this.buffer = [];
    this.head = 0;
    this.finish();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  private readonly abort = () => {
    this.buffer = [];
    this.head = 0;
    this.finish(failureAtAbort("following the changes", this.signal));
  };

  /** An error is thrown once. After that, the iterator has ended. */
  private settle(reader: { resolve(result: Result<T>): void; reject(error: Error): void }): void {
    const { failure } = this;
    this.failure = undefined;
    if (failure === undefined) reader.resolve({ done: true, value: undefined });
    else reader.reject(failure);
  }
}

type Result<T> = IteratorResult<T | ResyncChange, undefined>;

/** Takes changes and delivers them to all readers. */
export class Feed<T> {
  private readonly readers = new Set<Changes<T>>();
  private end: { readonly error: Error | undefined } | undefined;

  put(item: T): void {
    for (const reader of this.readers) reader.put(item);
  }

  changes(options: ChangesOptions = {}): Changes<T> {
    const reader = new Changes<T>(options, (ended) => this.readers.delete(ended));
    if (this.end !== undefined) reader.finish(this.end.error);
    else if (options.signal?.aborted !== true) this.readers.add(reader);
    return reader;
  }

  /** Ends this feed when `changes` ends. Never rejects. */
  async endWith(changes: AsyncIterator<unknown>): Promise<void> {
    try {
      while ((await changes.next()).done !== true);
      this.close();
    } catch (error) {
      this.close(error as Error);
    }
  }

  /**
   * Ends all iterators, with `error` if there is one.
   *
   * @param isReported - Whether the error is reported elsewhere. Otherwise the process warns of it if nobody iterates.
   */
  close(error?: Error, isReported = false): void {
    if (this.end !== undefined) return;
    this.end = { error };
    if (error !== undefined && !isReported && this.readers.size === 0) warn("nothing is followed any more", error);
    for (const reader of Array.from(this.readers)) reader.finish(error);
  }
}
