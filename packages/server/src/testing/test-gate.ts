/**
 * Faults on demand between clients and a server. {@link TestServer} has the same faults for its own server; this is for
 * any server on this machine.
 */

import { formatSessionId } from "@rookery/protocol/client";
import { FRAME_BYTES_MAX } from "@rookery/protocol/internal";
import { Gate, type LostReply, type ReplyFilter } from "./gate.ts";
import { checkCount } from "./options.ts";
import { endSession } from "./session-end.ts";

/** Stands between clients and a server. Clients connect here, and faults happen here. */
export interface TestGate extends AsyncDisposable {
  /** The port where clients connect, on 127.0.0.1. It stays the same over all restarts. */
  readonly port: number;
  /** `127.0.0.1:PORT`. */
  readonly connectString: string;
  /** The ids of the sessions that are connected now, the one that has been connected longest first. */
  readonly sessions: readonly bigint[];

  /**
   * Closes the connections of one session, or all connections. The sessions live on, and their clients may come back at
   * once. Resolves when the connections are closed, with their number.
   */
  dropConnections(which?: { readonly session?: bigint }): Promise<number>;
  /** Resets every new connection at once, until this is called with `false`. Open connections stay. */
  refuseConnections(refuse: boolean): void;
  /**
   * From now on no byte passes in either direction. Neither side is told, so each sees the other as silent. With `way`,
   * only what clients send (`requests`) or only what the server sends (`replies`) is held back.
   */
  pause(way?: "requests" | "replies"): void;
  /** Ends a pause. What was sent meanwhile arrives now, and so does the end of connections that were closed. */
  resume(): void;
  /**
   * Delays everything that the server sends, including events and pings, by so many milliseconds. 0 ends the delay, and
   * what is on its way arrives.
   */
  delayReplies(ms: number): void;
  /**
   * The server carries out the next request that matches, and then the connection is closed instead of the reply being
   * sent. Only requests with a positive xid count, so pings, auth and the handshake do not. Resolves with the reply
   * when it is lost. Rejects if that has not happened by {@link heal} or {@link stop}. The promise need not be awaited.
   */
  loseNextReply(filter?: ReplyFilter): Promise<LostReply>;
  /**
   * Ends the session as if its timeout had run out. Its ephemerals are deleted, watches fire, its connection is closed,
   * and its client learns of it when it comes back. Resolves when all that has happened, except for a client behind a
   * pause. Rejects if the server knows no such session. On Rookery, the session must have connected through a test
   * server or a gate of this process, since nobody else has seen its password.
   */
  expireSession(id: bigint): Promise<void>;
  /** Ends pauses, refusals and delays, and cancels losses that have not happened. It is meant for `afterEach`. */
  heal(): void;

  /** Closes the gate and every connection through it, and releases all its resources. */
  stop(): Promise<void>;
}

export interface TestGateOptions {
  /** The port where the server listens, on 127.0.0.1. */
  readonly server: number;
  /** The port where clients connect, on 127.0.0.1. By default it is 0: the system chooses. */
  readonly port?: number;
}

/**
 * Puts a gate in front of a server that does not belong to this process, such as an Apache ZooKeeper or another
 * Rookery.
 * @throws RangeError for an invalid port; the system's error if `port` is unavailable.
 */
export async function startTestGate({ server, port = 0 }: TestGateOptions): Promise<TestGate> {
  checkCount("startTestGate", "server", server, 1, 65_535);
  checkCount("startTestGate", "port", port, 0, 65_535);
  const gate = new ForeignServer(server);
  await gate.listen(port);
  return gate;
}

/** The faults, for any server behind the gate. */
export abstract class Gated {
  protected readonly gate: Gate;
  /** Whether the server demands an identity of the digest scheme from everybody. */
  private readonly digests: boolean;

  constructor(frameBytesMax: number, digests: boolean) {
    this.gate = new Gate(frameBytesMax);
    this.digests = digests;
  }

  abstract get port(): number;

  /** The port where the server itself listens, behind the gate; undefined while it does not run. */
  abstract get innerPort(): number | undefined;

  get connectString(): string {
    return `127.0.0.1:${this.port}`;
  }

  get sessions(): readonly bigint[] {
    return this.gate.sessions;
  }

  dropConnections({ session }: { readonly session?: bigint } = {}): Promise<number> {
    if (session !== undefined) checkSession("dropConnections", session);
    return this.gate.cut(session);
  }

  refuseConnections(refuse: boolean): void {
    this.gate.refusing = refuse;
  }

  pause(way?: "requests" | "replies"): void {
    if (way !== undefined && way !== "requests" && way !== "replies")
      throw new TypeError(`pause: the way is ${String(way)}, and should be "requests", "replies" or left out`);
    this.gate.setPaused(true, way);
  }

  resume(): void {
    this.gate.setPaused(false);
  }

  delayReplies(ms: number): void {
    checkCount("delayReplies", "ms", ms, 0, 0x7fffffff);
    this.gate.setDelay(ms);
  }

  loseNextReply(filter: ReplyFilter = {}): Promise<LostReply> {
    if (filter.session !== undefined) checkSession("loseNextReply", filter.session);
    if (filter.opcode !== undefined) checkCount("loseNextReply", "opcode", filter.opcode, 0, 0x7fffffff);
    return this.gate.loseNext(filter);
  }

  async expireSession(id: bigint): Promise<void> {
    checkSession("expireSession", id);
    await endSession(() => this.innerPort, { id, password: this.gate.passwordOf(id) }, this.digests);
    this.gate.passwords.delete(id);
    // The server has closed the connection, but the gate may not have noticed yet.
    if (!this.gate.paused) await this.gate.cut(id);
  }

  heal(): void {
    this.gate.refusing = false;
    this.gate.setPaused(false);
    this.gate.setDelay(0);
    this.gate.cancelLosses("the server was healed before there was a reply to lose");
  }
}

class ForeignServer extends Gated implements TestGate {
  readonly innerPort: number;

  constructor(server: number) {
    super(FRAME_BYTES_MAX, false);
    this.innerPort = server;
    this.gate.target = server;
  }

  get port(): number {
    return this.gate.port;
  }

  listen(port: number): Promise<void> {
    return this.gate.listen(port);
  }

  stop(): Promise<void> {
    return this.gate.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

function checkSession(asker: string, id: unknown): void {
  if (typeof id !== "bigint") throw new TypeError(`${asker}: the session id is a ${typeof id}, and should be a bigint`);
  if (id === 0n) throw new RangeError(`${asker}: ${formatSessionId(id)} is not a session id`);
}
