/** The options and results of calls. Paths are absolute, below the client's chroot. Times are in milliseconds. */
import type { Acl, SessionId, Zxid } from "@rookery/protocol/client";
import type { CoordinationErrorCode } from "./errors.ts";

/** What a server knows about a znode besides its data. It has bigints, so `JSON.stringify` needs `jsonReplacer`. */
export interface Stat {
  /** The zxid that created the znode. */
  readonly czxid: Zxid;
  /** The zxid that last changed its data. */
  readonly mzxid: Zxid;
  /** The zxid that last created or deleted a child. */
  readonly pzxid: Zxid;
  /** When the znode was created, in milliseconds since 1970 on the leader's clock. */
  readonly ctimeMs: number;
  /** When the data last changed, on the same clock. */
  readonly mtimeMs: number;
  /** How often the data changed. */
  readonly version: number;
  /** How often the list of children changed. */
  readonly cversion: number;
  /** How often the ACL changed. */
  readonly aversion: number;
  /** The session that an ephemeral znode belongs to; 0 for any other znode. */
  readonly ephemeralOwner: SessionId;
  readonly dataLength: number;
  readonly numChildren: number;
}

/** Options of every call. */
export interface CallOptions {
  /** Aborting it fails the call with `ABORTED`. A request that was sent may still be applied: see `outcome`. */
  readonly signal?: AbortSignal | undefined;
  /**
   * How long the call may take, in milliseconds, a positive number. After that it fails with `TIMEOUT`. Default: the
   * client's `callTimeoutMs`.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Errors that the caller handles. The call rejects as usual, but its span has the code as `expectedCode` in place of
   * an `error`.
   */
  readonly expectedCodes?: readonly CoordinationErrorCode[] | undefined;
  /**
   * A call that may need several requests, such as `createOrSet`, holds back later calls until it has ended. With
   * `false`, this call neither holds back others nor waits for such a call. Use that for independent calls in bulk.
   * Default true.
   */
  readonly ordered?: boolean | undefined;
}

/** How often a client repeats a request by itself, and how long it pauses. */
export interface RetryPolicy {
  /**
   * How many attempts may follow the first. Default 5; `Infinity` for as long as the call's limits and its session
   * allow.
   */
  readonly retries?: number | undefined;
  /** The first pause is a random part of this time, in milliseconds. The time doubles with each pause. Default 50. */
  readonly pauseMs?: number | undefined;
  /** The longest pause, in milliseconds. Default 5000. */
  readonly pauseMsMax?: number | undefined;
}

export interface GzipOptions {
  /**
   * The znode holds the data compressed, as with Curator's `compressed()` and `decompressed()`. Reading other data
   * fails with `MARSHALLING_ERROR`, and `replyBytesMax` bounds the decompressed size. Default false.
   */
  readonly gzip?: boolean | undefined;
}

export interface WatchableOptions extends CallOptions {
  /**
   * Called once, at the next change of what the call read. The watch survives reconnects. If the session expires, the
   * listener gets a `gap`. The same function for the same path is registered once. Distinct functions accumulate until
   * the znode changes. An error in a listener becomes an uncaught exception, and does not harm the client.
   */
  readonly watch?: WatchListener | undefined;
}

/**
 * A `persistent` znode stays. An `ephemeral` one is deleted with its session, a `container` after its last child, and a
 * `ttl` one after its time to live.
 */
export type CreateMode = "persistent" | "ephemeral" | "container" | "ttl";

export interface CreateOptions extends CallOptions, GzipOptions {
  /** Default `persistent`. */
  readonly mode?: CreateMode | undefined;
  /** Appends ten digits to the name, which grow from one such znode to the next. Default false. */
  readonly sequential?: boolean | undefined;
  /**
   * For mode `ttl`: the znode is deleted when it has had neither children nor changes for this long, 1 to
   * 1_099_511_627_775 ms.
   */
  readonly ttlMs?: number | undefined;
  /** Default: the client's `acl`. */
  readonly acl?: readonly Acl[] | undefined;
  /**
   * Creates missing znodes above this one, as persistent znodes or as containers that refuse data (see
   * {@link EnsureOptions.container}). A missing chroot is always
   * persistent. Default false.
   */
  readonly parents?: boolean | "container" | undefined;
  /**
   * Makes the call safe against lost replies, as Curator's `withProtection` does: the name gets a random prefix,
   * `_c_<uuid>-`. If the connection breaks before the reply has come, the client looks for that znode in the next
   * connection, and creates it only if it is not there. So the call does not fail with `CONNECTION_LOSS`. If it fails
   * otherwise, a znode that may have been created is removed in the background. Default false.
   */
  readonly protect?: boolean | ProtectOptions | undefined;
}

/** `acl` and `parents` apply only if the znode is created. */
export type CreateOrSetOptions = CallOptions & Pick<CreateOptions, "acl" | "parents" | "gzip">;

export interface ProtectOptions {
  /**
   * Gets the function that removes a znode which may have been created although the call has failed. It is safe to call
   * again.
   */
  readonly onGivenUp: (remove: () => Promise<void>) => void;
}

export interface CreateResult {
  /** The path of the new znode, with the digits of a sequential one. */
  readonly path: string;
  readonly stat: Stat;
}

export interface VersionOptions extends CallOptions {
  /** Fails with `BAD_VERSION` unless the znode is at this version. Default: any. */
  readonly version?: number | undefined;
}

export interface SetOptions extends VersionOptions, GzipOptions {
  /**
   * Repeats the set after a broken connection, as Curator's `idempotent()` does. It is applied at most once: without a
   * `version`, the znode is read first, and if others keep changing it, one plain set is sent, which is not repeated.
   * The call succeeds also if the znode has the next version and the same data, whoever wrote it, so do not build a
   * counter on it. If the znode has changed otherwise after a lost reply, it fails with `BAD_VERSION` and the outcome
   * `unknown`. It fails with `SESSION_EXPIRED` if the session ends. Default false.
   */
  readonly idempotent?: boolean | undefined;
}

export type DeleteOptions = VersionOptions;

export interface GetOptions extends WatchableOptions, GzipOptions {}

export interface GetResult {
  /** The caller may keep and change this buffer. It is empty if there is no data. */
  readonly data: Buffer;
  /** True if the data is null. ZooKeeper distinguishes null from empty data. */
  readonly isNull?: true | undefined;
  readonly stat: Stat;
}

export interface ChildrenResult {
  /** Names, not paths, in no particular order. */
  readonly children: readonly string[];
  readonly stat: Stat;
}

export interface AclResult {
  readonly acl: readonly Acl[];
  readonly stat: Stat;
}

/** An identity under which a server knows this client. */
export interface Identity {
  readonly scheme: string;
  readonly id: string;
}

/**
 * A change of the ensemble's members, as in ZooKeeper's `reconfig`: `joining` and `leaving`, or the complete list in
 * `members`.
 */
export interface ReconfigureOptions extends CallOptions {
  /** `server.N=host:port:port[:role];clientPort`, separated by commas. */
  readonly joining?: string | undefined;
  /** Ids of the servers that leave, separated by commas. */
  readonly leaving?: string | undefined;
  /** All members, in place of `joining` and `leaving`. */
  readonly members?: string | undefined;
  /** The zxid of a configuration. The change fails unless that configuration is in force. Default: any. */
  readonly fromConfig?: Zxid | undefined;
}

export interface EnsureOptions extends CallOptions {
  /**
   * Creates containers instead of persistent znodes. The server deletes a container when it becomes empty, so these
   * lack the WRITE permission, and refuse data with `NO_AUTH`. Default false.
   */
  readonly container?: boolean | undefined;
  readonly acl?: readonly Acl[] | undefined;
}

export interface CloseOptions {
  /**
   * How long to wait for the server's answer, in milliseconds. Default 5000, less the time for which the server has
   * been silent already, and 500 at least.
   */
  readonly timeoutMs?: number | undefined;
}

export type TransactionCreateOptions = Pick<CreateOptions, "mode" | "sequential" | "ttlMs" | "acl" | "gzip">;
export type TransactionVersionOptions = Pick<VersionOptions, "version">;

// ── Watches ──────────────────────────────────────────────────────────────────────────────────────────────────

/** Something happened to a znode. */
export interface NodeEvent {
  /** `childrenChanged`: a child was created or deleted. A recursive watch gets the child's own event instead. */
  readonly type: "created" | "deleted" | "changed" | "childrenChanged";
  readonly path: string;
}

/**
 * Events may have been missed before this one, so read the watched znodes again.
 *
 * - `reconnected`: the connection broke. The client has reconnected and set the watch again.
 * - `expired`: the session ended. A persistent watch is set again in the next session; a one-shot watch is gone.
 * - `overflow`: events came faster than the program consumed them, and were dropped.
 * - `closed`: the client was closed, and the watch with it.
 */
export interface GapEvent {
  readonly type: "gap";
  readonly path: string;
  readonly reason: "reconnected" | "expired" | "overflow" | "closed";
}

export type WatchEvent = NodeEvent | GapEvent;
export type WatchListener = (event: WatchEvent) => void;

export interface WatchOptions extends CallOptions {
  /** Watches all znodes below, too. Default false. */
  readonly recursive?: boolean | undefined;
  /**
   * How many events are kept for an iterator that lags. If one more comes, a `gap` replaces them all. A positive
   * integer, default 4096.
   */
  readonly bufferMax?: number | undefined;
  /** Gets the events instead of the iterator. */
  readonly onEvent?: WatchListener | undefined;
}

// ── Session ──────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * - `connecting`: there is no session yet. Calls wait for one.
 * - `connected`: the session has a server.
 * - `read-only`: the server has lost its quorum. Reads may be old, and writes fail with `NOT_READ_ONLY`. The client
 *   looks for a better server.
 * - `suspended`: there is no connection, and the session may be alive or over. Stop doing what only its holder may do.
 *   Calls wait.
 * - `expired`: the session is over, with its ephemerals and locks. The next one begins by itself, unless `renewSession`
 *   is false. If only the server's answers were lost, it keeps the ephemerals for up to one more session timeout.
 * - `auth-failed`: a server refused fixed credentials. This state is final: make another client. A function as `sasl`
 *   avoids it.
 * - `closed`: this state is final, too.
 */
export type SessionState =
  "connecting" | "connected" | "read-only" | "suspended" | "expired" | "auth-failed" | "closed";

/** What another process needs to resume the session. The password is a secret. */
export interface SessionCredentials {
  readonly id: SessionId;
  /** 16 bytes. */
  readonly password: Uint8Array;
}

/** Counts since the client was made. */
export interface ClientStats {
  readonly callsSent: number;
  readonly repliesReceived: number;
  readonly eventsReceived: number;
  readonly bytesSent: number;
  readonly bytesReceived: number;
  readonly connections: number;
  readonly sessions: number;
  /** Calls that are sent and not yet answered. */
  readonly inFlight: number;
  /** Calls that wait for a connection or for capacity. */
  readonly waiting: number;
}
