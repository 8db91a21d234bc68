/** What the routes of the admin port know besides the request: its connection, and the server behind them. */
import type { HttpBindings } from "@hono/node-server";
import type { AdminApi } from "@rookery/server";

/** A snapshot in ZooKeeper's format, in a file that stays for a while. */
export interface TakenSnapshot {
  readonly path: string;
  readonly zxid: bigint;
  readonly bytes: number;
}

/** The status of a program that has no member yet, for example while it follows a ZooKeeper server. */
export interface Standby {
  /** One human-readable sentence. */
  readonly text: string;
  /** True if the state is healthy. The console then shows the sentence without a warning sign. */
  readonly isWell?: boolean | undefined;
  /** Gauges by their names. */
  readonly figures: Readonly<Record<string, number>>;
}

export interface AdminEnv {
  readonly Bindings: HttpBindings;
}

/** What the routes need of the server behind them. */
export interface Attached {
  /** Undefined before the member has started and after it has stopped. */
  readonly api: AdminApi | undefined;
  /** What the server does while there is no port, such as "the server is starting". */
  readonly stage: string;
  /** Reports what the program does instead of running a member, if it does anything. */
  readonly standby?: (() => Standby) | undefined;
  /** Undefined if the program that runs the server takes no snapshots. */
  readonly takeSnapshot?: (() => Promise<TakenSnapshot>) | undefined;
  readonly restoreSnapshot?: RestoreSnapshot | undefined;
}

/**
 * Replaces the server's data with a snapshot in ZooKeeper's format. Resolves to the snapshot's zxid when clients are
 * served again. Rejects with a {@link BadSnapshotError} if the bytes are not a valid snapshot; the server is then
 * unchanged.
 */
export type RestoreSnapshot = (bytes: AsyncIterable<Uint8Array>) => Promise<bigint>;

export class BadSnapshotError extends Error {
  override readonly name = "BadSnapshotError";
}
