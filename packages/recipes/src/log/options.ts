import { type Acl, type OptionRules, type Rule, rules, type Zxid } from "@rookery/client";
import { badArgument, CODEC, SIGNAL_RULES } from "../support/checks.ts";
import { onlyValue } from "../support/contender-options.ts";
import { WAIT_RULES, type WaitOptions } from "../support/waiting.ts";
import { LogFencedError } from "./errors.ts";
import { isCount } from "./layout.ts";

/** How entries are stored. */
export interface LogCodec<T> {
  encode(value: T): Uint8Array | string;
  decode(data: Buffer): T;
}

export interface LogOptions<T> {
  /** Default: JSON. */
  readonly codec?: LogCodec<T> | undefined;
  /**
   * How many entries a segment has, and so how many children a znode has at most: an integer from 1 to 10_000,
   * default 1000. It is fixed when a log is created. A log that exists already keeps its own number.
   */
  readonly segmentEntries?: number | undefined;
  readonly retention?: LogRetention | undefined;
  /**
   * The longest entry, bytes as encoded. A positive integer, default 512 KiB. Keep it below the servers'
   * `jute.maxbuffer`.
   */
  readonly entryBytesMax?: number | undefined;
  /**
   * The most bytes that one append takes, with its names. A positive integer, default 900 KiB. The servers' bound holds
   * here, too.
   */
  readonly appendBytesMax?: number | undefined;
  /**
   * How many appends of this object may wait for their turn; more fail with `OVERLOADED`. A positive integer, default
   * 10_000.
   */
  readonly waitingMax?: number | undefined;
  /**
   * A name that a writer keeps over restarts. It makes appends with a `sequence` idempotent. Each writer needs a name
   * of its own. The znode of a name stays until somebody deletes it by hand.
   */
  readonly writer?: string | undefined;
  /** The ACL of the znodes that this creates. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
}

/**
 * What may be deleted automatically: whole segments, the oldest first, as soon as either bound allows it. This is
 * checked in the background when an append of this object begins another segment, and by {@link Log.applyRetention}.
 */
export interface LogRetention {
  /** At least this many of the newest entries stay. An integer from 0. */
  readonly entries?: number | undefined;
  /** Entries stay for at least this long, in milliseconds on the servers' clock. A positive number. */
  readonly ageMs?: number | undefined;
  /**
   * Called with the error when a deletion in the background fails. The next segment tries again. Default: the process
   * warns.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** The parts of a lease that an append needs. Any `Lease` has them. */
export interface Fencing {
  readonly token: Zxid;
  readonly signal?: AbortSignal | undefined;
}

export interface AppendOptions extends WaitOptions {
  /**
   * The lease that allows this append. The log remembers the highest token that it has seen, and refuses lower ones
   * with {@link LogFencedError}. After the first append with a lease, it also refuses appends without one.
   */
  readonly lease?: Fencing | undefined;
  /**
   * Needed for logs with the option `writer`, and only there: a number that grows from append to append, an integer
   * from 0. Gaps are allowed. An append that repeats the writer's last number, by this process or its successor,
   * appends nothing and resolves with the earlier position. A lower number fails with `BAD_VERSION`.
   */
  readonly sequence?: number | undefined;
}

export interface ReadOptions extends WaitOptions {
  /** How many entries to read at most. A positive integer, default 1000. */
  readonly limit?: number | undefined;
}

export interface TailOptions {
  /** Aborting it ends the iterator without an error. After `AbortSignal.timeout`, it throws `ABORTED`. */
  readonly signal?: AbortSignal | undefined;
  /** How many entries are read at a time. An integer from 1 to 1000, default 64. */
  readonly readAhead?: number | undefined;
}

export interface LogEntry<T> {
  readonly position: number;
  readonly value: T;
  /** When it was appended, in milliseconds since 1970 on the leader's clock. */
  readonly timeMs: number;
  /** The zxid that appended it. Entries of one append have the same. */
  readonly zxid: Zxid;
}

/** A position, or the first one that there is, or the one that the next entry will get. */
export type LogStart = number | "first" | "next";

export interface LogBounds {
  /** The first position that can be read. */
  readonly first: number;
  /** The position that the next entry gets: one more than the last. Equal to `first` for a log without entries. */
  readonly next: number;
}

const SEGMENT_ENTRIES_MAX = 10_000;
const READ_AHEAD_MAX = 1000;

export const LOG_RULES: OptionRules<LogOptions<unknown>> = {
  codec: CODEC,
  segmentEntries: rules.integer(1, SEGMENT_ENTRIES_MAX),
  retention: rules.object,
  entryBytesMax: rules.integer(1),
  appendBytesMax: rules.integer(1),
  waitingMax: rules.integer(1),
  writer: rules.string,
  acl: rules.acl,
};
export const RETENTION_RULES: OptionRules<LogRetention> = {
  entries: rules.integer(0),
  ageMs: { ...rules.number(Number.MIN_VALUE), must: "a positive number" },
  onError: rules.function,
};
export const LEASE: Rule = {
  must: "a lease, or { token }",
  allows: (value) => typeof Object(value).token === "bigint",
};
export const APPEND_RULES: OptionRules<AppendOptions> = { ...WAIT_RULES, lease: LEASE, sequence: rules.integer(0) };
export const BOUNDS_RULES = {
  ...WAIT_RULES,
  sync: onlyValue(true, "Every read now shows all earlier appends. Use tail to read without a sync"),
};
export const READ_RULES: OptionRules<ReadOptions> = { ...BOUNDS_RULES, limit: rules.integer(1) };
export const TAIL_RULES: OptionRules<TailOptions> = { ...SIGNAL_RULES, readAhead: rules.integer(1, READ_AHEAD_MAX) };

export function checkStart(from: LogStart): void {
  if (from !== "first" && from !== "next" && !isCount(from))
    throw badArgument(`The position is ${String(from)}: it must be an integer from 0, "first" or "next".`);
}
