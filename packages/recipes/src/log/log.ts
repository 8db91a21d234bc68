/**
 * An append-only log on znodes: entries get dense, ascending positions, and every reader sees the same entries in the
 * same order.
 *
 * The layout is this package's own:
 *
 * ```text
 * <path>/head                                   JSON: { next, first, fence, segments, segmentEntries }
 * <path>/segments-<id>/<16 digits>/<16 digits>  an entry; the names are the segment's first position and its own.
 *                                               16 bytes, the id of its append, then what the codec made of it
 * <path>/writers/<name>                         JSON: { sequence, position, count }, of a named writer's last append
 * ```
 *
 * What must hold:
 *
 * 1. Entries are created only in one request with a change of `head` from the version that was read. `next` grows by
 *    the number of entries, which take exactly the positions in between. So positions are dense and batches are atomic,
 *    and of two writers that read the same head one succeeds. (Sequential znodes would not do: their number counts
 *    every child ever created, and begins again in each segment. Versions have 32 bits and wrap around. The rule holds
 *    all the same, since the name of an entry can be taken only once.)
 * 2. An entry never changes. It is deleted only after `first` has been raised above it.
 * 3. `next`, `first` and `fence` never fall, and `first` is never above `next`.
 * 4. An append whose reply was lost is sent again only for the same version of `head`, so at most one of the two is
 *    applied. Once `head` has moved on, neither can be applied any more. The id in the entry at the position that was
 *    tried then shows whether one of them was.
 * 5. Every change of `head` names the segments of the log that was read. So it fails if that log was deleted and
 *    another one created, even if the versions are equal.
 */

import { randomBytes } from "node:crypto";
import { asOneCall, type Client, CoordinationError, checkArgument, checkOptions, rules } from "@rookery/client";
import { Bell } from "../support/auto-reset-event.ts";
import { retryTransient, unwatch, upToDate } from "../support/calls.ts";
import { badArgument, checkRecipe } from "../support/checks.ts";
import { encodeWith, jsonCodec } from "../support/codec.ts";
import { Deferred } from "../support/deferred.ts";
import { exactText, parseExact } from "../support/json.ts";
import { warn } from "../support/notify.ts";
import { isRefusal, Recovery } from "../support/recovery.ts";
import { isStop } from "../support/stopping.ts";
import { abortable, about, follow, limit, type WaitOptions } from "../support/waiting.ts";
import { Appender } from "./appender.ts";
import { LogFencedError, LogTruncatedError } from "./errors.ts";
import { HeadStore } from "./head.ts";
import { ID_BYTES, isCount, Layout, type WriterState } from "./layout.ts";
import {
  APPEND_RULES,
  type AppendOptions,
  BOUNDS_RULES,
  checkStart,
  type Fencing,
  LEASE,
  LOG_RULES,
  type LogBounds,
  type LogCodec,
  type LogEntry,
  type LogOptions,
  type LogStart,
  READ_RULES,
  RETENTION_RULES,
  type ReadOptions,
  TAIL_RULES,
  type TailOptions,
} from "./options.ts";
import { EntryReader } from "./reader.ts";
import { Truncator } from "./truncator.ts";

const SEGMENT_ENTRIES = 1000;
const ENTRY_BYTES_MAX = 512 * 1024;
const APPEND_BYTES_MAX = 900 * 1024;
const WAITING_MAX = 10_000;
const READ_LIMIT = 1000;
const READ_AHEAD = 64;
const SEGMENTS_SAMPLE = "segments-0123456789abcdef";
/** The bytes of an operation besides its path and data: lengths, type, flags and an ordinary ACL. */
const OPERATION_BYTES = 100;

/**
 * A log. Any number of processes may append and read, and all objects of the same path are equals. The first append
 * creates the log. Reading a log that does not exist is like reading one without entries.
 *
 * ```ts
 * const log = new Log<Order>(client, "/orders/log");
 * const position = await log.append({ item: 17 });
 * for await (const entry of log.tail("first", { signal })) apply(entry.value);
 * ```
 *
 * - Writes of one object take effect in the order of the calls. They wait while there is no connection, and go on in
 *   another session. Nothing here is ephemeral, so neither suspension nor expiry loses or repeats an entry.
 * - Writers compete without locks: the slower one tries again. Under contention an append may take many tries. A single
 *   writer with a lease has no competition.
 * - All entries are in the servers' memory. Truncate the log, or set `retention`.
 */
export class Log<T = unknown> {
  private readonly client: Client;
  private readonly layout: Layout;
  private readonly codec: LogCodec<T>;
  private readonly entryBytesMax: number;
  private readonly appendBytesMax: number;
  private readonly writer: string | undefined;
  private readonly heads: HeadStore;
  private readonly reader: EntryReader<T>;
  private readonly appender: Appender;
  private readonly truncator: Truncator;
  /** Resolves when all writes so far have ended. */
  private written: Promise<unknown> = Promise.resolve();
  /** Resolves when all changes of the fence and the bounds so far have ended. Undefined if they have. */
  private changed: Promise<unknown> | undefined;

  /** @throws CoordinationError `BAD_ARGUMENTS` */
  constructor(client: Client, path: string, options: LogOptions<T> = {}) {
    checkRecipe("Log", client, path, options, LOG_RULES);
    checkOptions("retention", options.retention, RETENTION_RULES, path);
    this.client = client;
    this.layout = new Layout(path);
    this.codec = options.codec ?? (JSON_CODEC as LogCodec<T>);
    this.entryBytesMax = options.entryBytesMax ?? ENTRY_BYTES_MAX;
    this.appendBytesMax = options.appendBytesMax ?? APPEND_BYTES_MAX;
    this.writer = options.writer;
    this.heads = new HeadStore(client, this.layout, options.segmentEntries ?? SEGMENT_ENTRIES, options.acl);
    this.reader = new EntryReader(this.heads, this.codec);
    this.truncator = new Truncator(this.heads, options.retention);
    this.appender = new Appender(this.heads, {
      writer: this.writer,
      appendBytesMax: this.appendBytesMax,
      waitingMax: options.waitingMax ?? WAITING_MAX,
      onNewSegment: () => this.truncator.retainInBackground(),
    });
    if (this.writer !== undefined && !/^(?!\.{1,2}$)[^/\p{Cc}]+$/u.test(this.writer))
      throw badArgument(`writer is "${this.writer}": it must be the name of a znode.`);
  }

  get path(): string {
    return this.layout.path;
  }

  // ── Writing ────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Appends an entry, exactly once. Resolves with its position when a quorum has it.
   *
   * @throws LogFencedError
   * @throws CoordinationError `REQUEST_TOO_LARGE` if the entry is longer than `entryBytesMax`; `ABORTED` and `TIMEOUT`,
   *   whose `outcome` says whether the entry may still have been appended; `CONNECTION_LOSS` with outcome `unknown` in
   *   the one case that cannot be resolved: the reply was lost, and the entry's position was truncated before it could
   *   be read. (A named writer has no such case.)
   */
  async append(value: T, options: AppendOptions = {}): Promise<number> {
    return this.appendAll([value], options);
  }

  /**
   * Appends entries next to each other, all or none. Resolves with the position of the first. Everything else is as in
   * {@link append}.
   *
   * @throws CoordinationError `REQUEST_TOO_LARGE` if together the entries are longer than `appendBytesMax`.
   */
  async appendAll(values: readonly T[], options: AppendOptions = {}): Promise<number> {
    checkArgument("values", values, rules.array);
    checkOptions("append", options, APPEND_RULES);
    const { lease, sequence, timeoutMs } = options;
    if (values.length === 0) throw badArgument("There is nothing to append.");
    if (this.writer === undefined && sequence !== undefined)
      throw badArgument("sequence is for a log with the option writer.");
    if (this.writer !== undefined && !isCount(sequence))
      throw badArgument(`sequence is ${String(sequence)}: a named writer's appends need an integer from 0.`);
    const id = randomBytes(ID_BYTES);
    const payloads = values.map((value) => this.encode(value, id));
    const bytes = payloads.reduce((sum, payload) => sum + payload.length + this.entryOverhead(), 0);
    if (bytes > this.appendBytesMax)
      throw new CoordinationError(
        "REQUEST_TOO_LARGE",
        `${values.length} entries take ${bytes} bytes, and appendBytesMax is ${this.appendBytesMax}`,
        { path: this.path },
      );
    const given = new AbortController();
    const unfollow = follow(given, [lease?.signal, options.signal]);
    try {
      const appending = limit(
        about(this.client, "appending to", this.path),
        { timeoutMs, signal: given.signal },
        (signal) =>
          asOneCall(
            () =>
              this.appender.enqueue(
                { id, payloads, bytes, token: lease?.token, sequence, after: this.changed },
                signal,
              ),
            "write",
          ),
      );
      return await this.asEarlier(appending);
    } finally {
      unfollow();
    }
  }

  /**
   * Fences out every earlier holder of the lease, and every writer without a lease. Everything that they have appended
   * can be read from then on. So a new owner calls this first, and then reads to the end.
   *
   * @throws LogFencedError if a later holder has fenced the log already.
   */
  async fence(lease: Fencing, options: WaitOptions = {}): Promise<void> {
    checkArgument("lease", lease, LEASE);
    await this.changeInOrder("fencing", options, (signal) =>
      this.heads.change(signal, (head) => {
        if (head.fence > lease.token) throw new LogFencedError(this.path, lease.token, head.fence);
        return head.fence === lease.token ? undefined : { ...head, fence: lease.token };
      }),
    );
  }

  /**
   * The last append of the named writer, by this process or an earlier one; undefined if there is none. The writer's
   * next `sequence` must be higher.
   */
  async lastAppend(options: WaitOptions = {}): Promise<WriterState | undefined> {
    const { writer } = this;
    if (writer === undefined) throw badArgument("lastAppend is for a log with the option writer.");
    return limit(about(this.client, "reading", this.path), options, async (signal) => {
      const found = await this.readInOrder(signal, () => this.appender.readWriter(writer, signal));
      return found?.state;
    });
  }

  /**
   * Removes all entries before `position`, which is at most the log's `next`. Readers that have not come so far get a
   * {@link LogTruncatedError}. Resolves with the new first position, when the znodes have been deleted, too.
   */
  async truncateBefore(position: number, options: WaitOptions = {}): Promise<number> {
    if (!isCount(position)) throw badArgument(`The position is ${String(position)}: it must be an integer from 0.`);
    return this.changeInOrder("truncating", options, (signal, onChanged) =>
      this.truncator.truncate(() => position, signal, onChanged),
    );
  }

  /** Truncates the log by the option `retention`, now. Resolves with the first position after that. */
  async applyRetention(options: WaitOptions = {}): Promise<number> {
    return this.changeInOrder("truncating", options, (signal, onChanged) => this.truncator.retain(signal, onChanged));
  }

  // ── Reading ────────────────────────────────────────────────────────────────────────────────────────────────

  /** Where the log begins and ends. */
  async bounds(options: WaitOptions = {}): Promise<LogBounds> {
    checkOptions("bounds", options, BOUNDS_RULES);
    return limit(about(this.client, "reading", this.path), options, async (signal) => {
      const head = await this.readInOrder(signal, () => this.heads.read(signal));
      return { first: head?.first ?? 0, next: head?.next ?? 0 };
    });
  }

  /**
   * Reads entries from a position on, in order and without holes. At the end of the log and beyond, there are none.
   *
   * @throws LogTruncatedError if `from` has been truncated.
   */
  async read(from: LogStart, options: ReadOptions = {}): Promise<LogEntry<T>[]> {
    checkStart(from);
    checkOptions("read", options, READ_RULES);
    const most = options.limit ?? READ_LIMIT;
    return limit(
      about(this.client, "reading", this.path),
      { signal: options.signal, timeoutMs: options.timeoutMs },
      (signal) =>
        this.readInOrder(signal, async () => {
          const head = await this.heads.read(signal);
          return head === undefined ? [] : this.reader.readFrom(from, most, head, signal);
        }),
    );
  }

  /**
   * Yields all entries from a position on: those that exist, and then each new one. Each entry comes once and in order,
   * whatever happens to the connection and the session. At the end of the log the iterator waits, also if there is no
   * log yet. End it by leaving the loop or by `signal`. If an ACL hides the log later on, it warns and tries again.
   *
   * @throws LogTruncatedError if the reader is behind what has been truncated.
   */
  async *tail(from: LogStart, options: TailOptions = {}): AsyncGenerator<LogEntry<T>, void, undefined> {
    checkStart(from);
    checkOptions("tail", options, TAIL_RULES);
    const readAhead = options.readAhead ?? READ_AHEAD;
    const waiting = { signal: options.signal };
    const what = `following ${this.path}`;
    const bell = new Bell();
    const recovery = new Recovery(this.client, (error) => warn(`${what} tries again`, error));
    const read = <R>(act: (signal: AbortSignal) => Promise<R>) =>
      limit(what, waiting, (signal) =>
        recovery.run(signal, () => retryTransient(this.client, signal, () => act(signal)), isRefusal),
      );
    let at: LogStart = from;
    try {
      for (;;) {
        const head = await read((signal) => {
          bell.reset();
          const readHead = () => this.heads.read(signal, bell.ring);
          return at === "next" ? upToDate(this.client, signal, readHead) : readHead();
        });
        if (at === "next") at = head?.next ?? 0;
        while (head !== undefined && (typeof at === "number" ? at : head.first) < head.next) {
          const start: LogStart = at;
          const page: readonly LogEntry<T>[] = await read((signal) =>
            this.reader.readFrom(start, readAhead, head, signal),
          );
          for (const entry of page) {
            // The next wait reports the abort.
            if (options.signal?.aborted === true) break;
            at = entry.position + 1;
            yield entry;
          }
          if (page.length === 0) break;
        }
        await limit(what, waiting, (signal) => bell.wait(signal));
      }
    } catch (error) {
      if (!isStop(error, options.signal)) throw error;
    } finally {
      unwatch(this.client, this.layout.head, bell.ring);
    }
  }

  /** Makes later reads and changes wait for a write. */
  private asEarlier<R>(write: Promise<R>): Promise<R> {
    this.written = Promise.allSettled([this.written, write]).then(() => {});
    return write;
  }

  /**
   * Changes the log's bounds or its fence, after this object's earlier writes and before its later calls. Those need
   * not wait for what `change` does after `onChanged`, such as deleting entries.
   */
  private changeInOrder<R>(
    verb: string,
    options: WaitOptions,
    change: (signal: AbortSignal, onChanged: () => void) => Promise<R>,
  ): Promise<R> {
    const { written } = this;
    const early = new Deferred<void>();
    const act = (signal: AbortSignal) => abortable(written, signal).then(() => change(signal, () => early.resolve()));
    const changing = limit(about(this.client, verb, this.path), options, act);
    void this.asEarlier(Promise.race([early.promise, changing]));
    const changed = this.written.then(() => {
      if (this.changed === changed) this.changed = undefined;
    });
    this.changed = changed;
    return changing;
  }

  /** Reads the current state, after this object's earlier writes. */
  private async readInOrder<R>(signal: AbortSignal, read: () => Promise<R>): Promise<R> {
    await abortable(this.written, signal);
    return upToDate(this.client, signal, read);
  }

  private encode(value: T, id: Buffer): Buffer {
    const payload = encodeWith(this.codec, value);
    if (payload.length > this.entryBytesMax)
      throw new CoordinationError(
        "REQUEST_TOO_LARGE",
        `an entry of ${payload.length} bytes, and entryBytesMax is ${this.entryBytesMax}`,
        { path: this.path },
      );
    return Buffer.concat([id, payload]);
  }

  private entryOverhead(): number {
    return Buffer.byteLength(this.layout.entry(0, { segments: SEGMENTS_SAMPLE, segmentEntries: 1 })) + OPERATION_BYTES;
  }
}

/** The reader wraps an error of `decode` with the position of the entry. */
const JSON_CODEC: LogCodec<unknown> = { encode: jsonCodec().encode, decode: (data) => parseExact(exactText(data)) };
