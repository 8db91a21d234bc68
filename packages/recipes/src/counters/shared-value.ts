/** A value that all processes see soon after one of them has changed it. */

import type { EventEmitter } from "node:events";
import {
  type Acl,
  type Client,
  checkOptions,
  type OptionRules,
  rules,
  type Stat,
  type WatchEvent,
  type Zxid,
} from "@rookery/client";
import { detached } from "../support/async-context.ts";
import { Bell } from "../support/auto-reset-event.ts";
import { createIfMissing, expectedCodes, ifExists, retryTransient, unwatch } from "../support/calls.ts";
import { badArgument, CODEC, checkRecipe, OWN_PATH, SIGNAL_RULES, WITHOUT_CODEC } from "../support/checks.ts";
import { type Codec, encodeWith, int32Codec } from "../support/codec.ts";
import { backgroundEmitter } from "../support/listeners.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";
import { problemsTo } from "../support/notify.ts";
import { type ProblemEvents, Recovery } from "../support/recovery.ts";
import { isStop } from "../support/stopping.ts";
import { about, limit, type WaitOptions } from "../support/waiting.ts";
import { AtomicValue, type Versioned } from "./atomic-value.ts";

export interface SharedValueOptions<T> {
  /** The value that `start` stores if there is no such znode yet. */
  readonly initial: T;
  readonly codec: Codec<T>;
  /** See {@link AtomicValue}. */
  readonly marksPath?: string | undefined;
  /** The ACL of all znodes. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
}

const COUNT_RULES = { initial: rules.any, marksPath: OWN_PATH, acl: rules.acl };
const SHARED_RULES: OptionRules<SharedValueOptions<unknown>> = { ...COUNT_RULES, codec: rules.required(CODEC) };

/**
 * A value that all processes see. A watch keeps it up to date.
 *
 * ```ts
 * await using limit = new SharedValue(client, "/config/limit", { initial: 10, codec: numberCodec });
 * await limit.start();
 * for await (const { value } of limit.changes({ signal })) throttle.setLimit(value);
 * ```
 *
 * `current` is the value that was seen last. It may be old while the connection is broken. After that, and after the
 * session has expired, the value is read again. If changes come faster than they are read, or than the loop over
 * `changes` takes them, several show as one. The last change is never missed. If somebody deletes the znode, `current`
 * keeps the last value until there is another. It also does if the znode cannot be read or decoded, which is reported
 * as a `problem`.
 *
 * Layout: the znode holds the value as `codec` writes it, as in Curator's SharedValue.
 */
export class SharedValue<T> implements AsyncDisposable {
  readonly client: Client;
  readonly path: string;
  readonly events: EventEmitter<ProblemEvents> = backgroundEmitter<ProblemEvents>("A SharedValue", { problem: true });
  private readonly report: (error: Error) => void;
  private readonly options: SharedValueOptions<T>;
  private readonly stored: AtomicValue<T>;
  private readonly initial: Buffer;
  private readonly bell = new Bell();
  private readonly end = new AbortController();
  private readonly listeners = new Set<() => void>();
  private seen: { readonly value: T; readonly version: number; readonly stat: Stat } | undefined;
  /** The last change that could not be decoded. */
  private reportedMzxid: Zxid | undefined;
  private failure: { readonly error: unknown } | undefined;
  private state: "new" | "started" | "closed" = "new";
  private following: Promise<void> = Promise.resolve();

  constructor(client: Client, path: string, options: SharedValueOptions<T>) {
    checkRecipe(new.target.name, client, path, options, SHARED_RULES, OWN_PATH);
    const { codec, marksPath, acl } = options;
    this.client = client;
    this.path = path;
    this.options = options;
    this.report = problemsTo(this.events, `the shared value ${path} keeps its last value`);
    this.stored = new AtomicValue(client, path, { codec, marksPath, acl });
    this.initial = encodeWith(codec, options.initial);
  }

  /** Creates the znode if there is none, reads it, and watches it until `close`. */
  async start(options?: WaitOptions): Promise<this> {
    if (this.state !== "new") throw badArgument(`The shared value ${this.path} was started before.`);
    this.state = "started";
    const recovery = new Recovery(this.client, this.report);
    try {
      await limit(about(this.client, "starting", this.path), options, async (signal) => {
        await recovery.run(signal, async () => {
          await this.create(signal);
          noteWrite(signal);
          await this.readAndWatch(signal);
        });
      });
    } catch (error) {
      this.state = "new";
      unwatch(this.client, this.path, this.onEvent);
      throw error;
    }
    this.following = detached(() => this.follow(recovery));
    return this;
  }

  /** The value that was seen last. */
  get current(): Versioned<T> {
    if (this.failure !== undefined) throw this.failure.error;
    if (this.seen === undefined) throw badArgument(`The shared value ${this.path} was not started.`);
    const { value, version } = this.seen;
    return { value, version };
  }

  get value(): T {
    return this.current.value;
  }

  /** Sets the value, whatever it was. When this resolves, `current` shows the new value or a later one. */
  async set(value: T, options?: WaitOptions): Promise<void> {
    this.mustBeStarted();
    await limit(about(this.client, "setting", this.path), options, async (signal) => {
      await this.stored.set(value, { signal });
      noteWrite(signal);
      await this.readAndWatch(signal);
    });
  }

  /**
   * Sets the value if it has not changed since it was seen. Resolves with whether it was set. `current` then shows the
   * new value, or the value that was there instead.
   *
   * @param version - The version of the value that this one builds on. Default: that of `current`. −1 means that there
   *   is no znode, so use `set` once if an older ZooKeeper has given the znode that version.
   * @throws The codec's error if the stored value cannot be decoded. `set` replaces such a value.
   */
  async trySet(value: T, version: number = this.current.version, options?: WaitOptions): Promise<boolean> {
    this.mustBeStarted();
    return limit(about(this.client, "setting", this.path), options, async (signal) => {
      const isSet = (await this.stored.trySet(value, version, { signal })) !== undefined;
      if (isSet) noteWrite(signal);
      await this.readAndWatch(signal);
      return isSet;
    });
  }

  /**
   * The value as it is now, and then each change. Ends when this is closed or the signal is aborted.
   *
   * @throws CoordinationError `ABORTED` if the signal has timed out.
   */
  async *changes(options: Pick<WaitOptions, "signal"> = {}): AsyncGenerator<Versioned<T>, void, undefined> {
    checkOptions("changes", options, SIGNAL_RULES);
    const { signal } = options;
    const bell = new Bell();
    this.listeners.add(bell.ring);
    try {
      for (let last: Stat | undefined; this.state !== "closed";) {
        bell.reset();
        const { current } = this;
        if (this.seen?.stat.mzxid !== last?.mzxid && signal?.aborted !== true) {
          last = this.seen?.stat;
          yield current;
        } else {
          await limit(`following ${this.path}`, { signal }, (limits) => bell.wait(limits));
        }
      }
    } catch (error) {
      if (!isStop(error, signal)) throw error;
    } finally {
      this.listeners.delete(bell.ring);
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<Versioned<T>, void, undefined> {
    return this.changes();
  }

  /** Ends the watch and all loops over `changes`. The stored value stays. */
  async close(): Promise<void> {
    this.state = "closed";
    this.end.abort();
    unwatch(this.client, this.path, this.onEvent);
    this.notify();
    await this.following;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private readonly onEvent = (_event: WatchEvent) => this.bell.ring();

  private async follow(recovery: Recovery): Promise<void> {
    const { signal } = this.end;
    try {
      for (;;) {
        await this.bell.wait(signal);
        await recovery.run(signal, () => {
          this.bell.reset();
          return this.readAndWatch(signal, this.onUndecodable);
        });
      }
    } catch (error) {
      if (signal.aborted) return;
      this.failure = { error };
      this.notify();
    } finally {
      unwatch(this.client, this.path, this.onEvent);
    }
  }

  /** The watch is set, so the next change triggers another read. */
  private readonly onUndecodable = (error: unknown, { mzxid }: Stat): void => {
    if (this.reportedMzxid !== mzxid) this.report(error as Error);
    this.reportedMzxid = mzxid;
  };

  /** Reads the value and watches for the next change. Without `onUndecodable`, it throws the codec's error. */
  private async readAndWatch(signal: AbortSignal, onUndecodable?: (error: unknown, stat: Stat) => void): Promise<void> {
    const { client, path } = this;
    const found = await retryTransient(client, signal, async () => {
      const read = await ifExists(client.get(path, { watch: this.onEvent, signal, expectedCodes }));
      if (read === undefined && (await client.exists(path, { watch: this.onEvent, signal })) !== undefined)
        this.bell.ring();
      return read;
    });
    if (found === undefined) return;
    const { data, stat } = found;
    // Several reads may be under way at once, and an older one may end last.
    if (this.seen !== undefined && this.seen.stat.mzxid >= stat.mzxid) return;
    try {
      this.seen = { value: this.options.codec.decode(data), version: stat.version, stat };
    } catch (error) {
      if (onUndecodable === undefined) throw error;
      return onUndecodable(error, stat);
    }
    this.notify();
  }

  private create(signal: AbortSignal | undefined): Promise<void> {
    const { acl } = this.options;
    return createIfMissing(this.client, this.path, this.initial, { acl, parents: true, signal });
  }

  private notify(): void {
    for (const listener of this.listeners) listener();
  }

  private mustBeStarted(): void {
    if (this.state !== "started") throw badArgument(`The shared value ${this.path} is not started.`);
  }
}

/** A {@link SharedValue} that is an integer of 32 bits: Curator's SharedCount. */
export class SharedCount extends SharedValue<number> {
  constructor(
    client: Client,
    path: string,
    options: Omit<SharedValueOptions<number>, "codec" | "initial"> & { readonly initial?: number | undefined } = {},
  ) {
    checkOptions("SharedCount", options, { ...COUNT_RULES, ...WITHOUT_CODEC });
    super(client, path, { ...options, initial: options.initial ?? 0, codec: int32Codec });
  }
}
