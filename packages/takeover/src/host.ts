/** The interface through which a takeover acts on one host. The program that runs a server implements it. */
import type { Client } from "@rookery/client";
import type { Logger } from "@rookery/server";
import type { StorageEngine } from "@rookery/storage";
import type { Base, Cutover, Launch } from "./agent/stage-file.ts";
import type { Files } from "./durable-files.ts";
import type { Settings } from "./settings.ts";

/** Access to the servers of the ensemble, ZooKeeper's or Rookery's. */
export interface Network {
  /**
   * Opens a session, with the credentials of the settings.
   * @param timeoutMs - After this time, it should reject with what the servers have answered. `signal` ends it soon
   *   afterwards.
   */
  connect(addresses: readonly string[], signal: AbortSignal, timeoutMs?: number): Promise<Client>;
  /** A server's answer to a four-letter word. Rejects if none comes. */
  ask(address: string, word: string): Promise<string>;
}

/** The process of a running ZooKeeper server. */
export interface OldProcess {
  readonly pid: number;
  readonly launch: Launch;
  /** The supervisor that would restart it, or exit with it. */
  readonly supervisor: string | undefined;
  readonly maySignal: boolean;
  /** The files that its launch needs, and that were removed while it ran. */
  readonly missing?: readonly string[] | undefined;
}

/** The operator's client, for a test server of either side. */
export interface TestClient {
  /** Where the server must listen, and whether with TLS. */
  readonly host: string;
  readonly isSecure: boolean;
  /** Rejects unless the client can write through the server on this port. */
  write(port: number): Promise<void>;
}

/** The ZooKeeper server of this host. */
export interface OldServer {
  /** Undefined if no process is found. A server may run all the same: in a container, or within another program. */
  find(): Promise<OldProcess | undefined>;
  /** Whether there is any sign of a server: a process, a port in use, an open file. */
  isRunning(): Promise<boolean>;
  /**
   * Resolves when the process has ended and its ports are free.
   * @param mayRefuse - Whether to reject, and kill nothing, if the operator's stop command fails. A supervisor would
   *   restart a killed server again and again.
   */
  stop(mayRefuse?: boolean): Promise<void>;
  canStart(launch: Launch | undefined): boolean;
  /** @param onFailure - Is called if the start fails. */
  start(launch: Launch | undefined, onFailure: (why: string) => void): Promise<void>;
  /**
   * Whether a server of an ensemble has loaded its data and takes part in elections. Without this, a start is not
   * awaited.
   */
  isUp?(): Promise<boolean>;
  /** How much of its snapshot a starting server has read. 0 if it reads none, or if that cannot be seen. */
  loadedBytes?(): Promise<number>;
  /**
   * Runs a test load: starts the same JVM on a copy of this snapshot, with its own directories and ports. Rejects if it
   * never serves.
   */
  tryLoad?(launch: Launch, snapshot: string, signal: AbortSignal, client?: TestClient): Promise<Loaded>;
  /**
   * Runs the test load in a sidecar container, which has ZooKeeper and shares the data directory and the loopback
   * address.
   */
  tryLoadInSidecar?(snapshot: string, signal: AbortSignal, client?: TestClient): Promise<Loaded>;
}

/** What ZooKeeper holds after a test load. */
export interface Loaded {
  readonly znodes: number;
  /** Undefined if it writes no digests. */
  readonly digest: bigint | undefined;
}

/** How a test connection to another Rookery server has ended. With `timeout`, the server listens but was silent. */
export type Reach =
  { readonly outcome: "connected" } | { readonly outcome: "absent" | "timeout" | "refused"; readonly why: string };

/** Connections between Rookery servers with a member's TLS and SASL settings, and without a member. */
export interface PeerProbe {
  /** Answers the probes of others on this server's quorum port. */
  listen(): Promise<void>;
  /** @param isMember - Whether a member listens there, and not a probe. */
  call(sid: number, isMember: boolean): Promise<Reach>;
  /** Connects this server to itself over loopback, under the host name of its server line. */
  callSelf(): Promise<Reach>;
  close(): Promise<void>;
}

/** The part of a host that is needed to move a vote on its disk. */
export interface Disks {
  readonly settings: Settings;
  readonly files: Files;
  readonly old: OldServer;
  readonly logger: Logger;
  /** Logs the progress of long work: begins a step, and returns the function that counts its bytes. */
  readonly loggedSteps?: ((what: string, totalBytes: number) => (bytes: number) => void) | undefined;
  /** Whether an engine has stored anything. Opening it would create its files. */
  hasData(): boolean;
  openEngine(): Promise<StorageEngine>;
  /** Removes all that the engine has stored. The engine is closed. */
  removeData(): Promise<void>;
  /**
   * Calls `importBase`, best in a process of its own, since it keeps a core busy for long. The engine is closed and
   * has no data.
   */
  importBase(cutover: Cutover | "stored" | "end", signal: AbortSignal): Promise<Base>;
}

/** The state of a server that follows. */
export interface Progress {
  /** One sentence for operators. */
  readonly text: string;
  /** There is a copy, it keeps up, and nothing blocks the takeover. */
  readonly isWell: boolean;
  /** Metrics, by their names in `mntr` and `/metrics`. */
  readonly figures: Readonly<Record<string, number>>;
}

/** A running member. */
export interface Member {
  /**
   * Resolves to the exit code of its program when it has stopped, for whatever reason. The engine is still open then.
   */
  readonly ended: Promise<number>;
  facts(): MemberFacts;
  /** Scans all connections. */
  connectionFacts?(): ConnectionFacts;
  /** Resolves when the engine's state has all that is applied. */
  commit(): Promise<void>;
  /** Closes the ports that ZooKeeper needs for its start. The member keeps voting. */
  closePorts(): Promise<void>;
  /**
   * Multiplies `maxClientCnxns` and `maxCnxns`, so that this server can accept the clients of servers that close their
   * ports. 1 undoes it.
   */
  scaleConnectionLimits?(factor: number): void;
  /** The takeover is finished, so ZooKeeper will not get the member's sessions back. */
  onFinished?(): void;
  /** Stops at once, without a leadership transfer. */
  stop(): Promise<void>;
}

export interface ConnectionFacts {
  /** How many connections a member could hold if its limits were lifted. */
  readonly connectionsMax?: number | undefined;
  /** The highest share of `maxClientCnxns` or `maxCnxns` that is in use. */
  readonly limitShare?: number | undefined;
}

/** What a member will be able to hold on this host, with this process's memory and its limit of open files. */
export interface MemberLimits {
  /** As the limit of open files allows. Undefined if that is not known. */
  readonly connectionsMax: number | undefined;
  /** 0 for no limit. */
  readonly maxCnxns: number;
  readonly watchBytesMax: number;
  readonly longReplyBytesMax: number;
  /** Rookery's own `jute.maxbuffer`. */
  readonly frameBytesMax: number;
}

export interface MemberFacts {
  /** As `srvr` names it. Undefined without a leader. */
  readonly mode: string | undefined;
  readonly zxid: bigint;
  readonly znodes: number;
  readonly connections: number;
  readonly sessions: Iterable<{
    readonly id: bigint;
    readonly timeoutMs: number;
    readonly ephemerals?: Iterable<string>;
  }>;
}

export interface Host extends Disks, Network {
  /** Reads the settings again, so that {@link Disks.settings} has what the files say now. Rejects if they are wrong. */
  reread(): Promise<void>;
  /** The flags of ZooKeeper's process that set something that the settings lack, without their values. */
  flagsMissing(command: readonly string[]): readonly string[];
  /** Publishes the progress of following, until the returned function is called. */
  show(progress: () => Progress): Promise<() => Promise<void>>;
  /** Serves backups of the copy, until the returned function is called. */
  offer(engine: StorageEngine, commit: () => Promise<boolean>): Promise<() => Promise<void>>;
  /** Resolves to an exit code if the member does not start. */
  startMember(engine: StorageEngine): Promise<Member | number>;
  /**
   * Starts an empty server with all that a member needs for its clients, and lets `client` write through it. Rejects if
   * that fails.
   */
  tryStart?(client?: TestClient): Promise<void>;
  memberLimits?(): MemberLimits;
  /**
   * Resolves to undefined for a standalone server. Rejects if the TLS or SASL settings between servers cannot be used.
   */
  openPeerProbe?(): Promise<PeerProbe | undefined>;
  /** Shows the operator the progress of long work: begins a step, and returns the function that counts its bytes. */
  readonly steps?: (what: string, totalBytes: number) => (bytes: number) => void;
  /** Prints a line for the operator. */
  say(line: string): void;
}
