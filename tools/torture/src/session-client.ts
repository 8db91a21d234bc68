/**
 * A session over raw clients, kept as a real client keeps one. When a connection is lost, the client resumes its
 * session on another server. It sends pings. It begins a new session when a server says that the old one is gone.
 *
 * The client repeats nothing. A request is "lost" if its connection broke before the reply came. Only the sender knows
 * whether such a request may be sent again.
 */
import { OpCode } from "@rookery/protocol/client";
import type { RequestOf, RequestOpCode, ResponseOf } from "@rookery/protocol/internal";
import type { Stream } from "@rookery/stage/chance";
import { ConnectionLost, RawClient, type Session, SessionExpired } from "@rookery/testkit/client";

const RETRY_MS_MAX = 200;
/** How long a connection may take, in milliseconds. A paused server accepts connections and says nothing. */
const CONNECT_MS_MIN = 500;
const CONNECT_MS_MAX = 2000;

export interface Endpoint {
  readonly server: number;
  readonly port: number;
}

export interface Answer<T> {
  readonly zxid: number;
  /** An error code of ZooKeeper. 0 for success. */
  readonly err: number;
  /** Undefined unless the request succeeded. */
  readonly value: T | undefined;
  /** When the reply came, by `performance.now()`. */
  readonly at: number;
}

export interface GrantedSession {
  readonly id: bigint;
  readonly timeoutMs: number;
}

export interface SessionClientOptions {
  readonly endpoints: readonly Endpoint[];
  readonly timeoutMs: number;
  readonly chance: Stream;
  /** Called when a server has granted a new session. */
  readonly onSession?: (session: GrantedSession) => void;
  /** Called when a server says that this session is gone. The client asks for a new one at once. */
  readonly onExpired?: (session: GrantedSession) => void;
  /** Called when a server violates the protocol. The client gives up the connection. */
  readonly onProtocolViolation?: (message: string) => void;
}

export class SessionClient {
  readonly #options: SessionClientOptions;
  /** The connection that is being opened or used. */
  #client: RawClient | undefined;
  #endpoint: Endpoint | undefined;
  #state: "down" | "up" | "ended" = "down";
  #session: (GrantedSession & Session) | undefined;
  #lastZxid = 0n;
  #ready: (() => void)[] = [];
  #retrying: NodeJS.Timeout | undefined;

  constructor(options: SessionClientOptions) {
    this.#options = options;
  }

  /** The server that the client is connected to. Undefined while it is not connected. */
  get server(): number | undefined {
    return this.#state === "up" ? this.#endpoint?.server : undefined;
  }

  /** The session. The client has it also while it is not connected. */
  get session(): GrantedSession | undefined {
    return this.#session;
  }

  start(): void {
    const { endpoints, chance, timeoutMs } = this.#options;
    const others = endpoints.filter((endpoint) => endpoint !== this.#endpoint);
    this.#endpoint = chance.one(others.length > 0 ? others : endpoints);
    const client = new RawClient(this.#endpoint.port, timeoutMs);
    this.#client = client;
    client.onLost = (reason) => this.#onLost(client, reason);
    const waitMs = Math.min(CONNECT_MS_MAX, Math.max(CONNECT_MS_MIN, timeoutMs / endpoints.length));
    const session = this.#session && { ...this.#session, lastZxid: this.#lastZxid };
    client.open({ session, waitMs }).then(() => this.#onOpen(client), client.onLost);
    void client.closed.then(client.onLost);
  }

  /**
   * Resolves as soon as requests can be sent, or when the client has ended. `server` is undefined in the second case.
   */
  ready(): Promise<void> {
    if (this.#state !== "down") return Promise.resolve();
    return new Promise((resolve) => {
      this.#ready.push(resolve);
    });
  }

  /**
   * Sends a request. The request is written before this returns. Replies come in the order of the requests.
   *
   * @param read - Makes what the caller keeps from the reply.
   * @returns "lost" if the connection broke before the reply came, or if there is none.
   */
  async request<O extends RequestOpCode, T>(
    op: O,
    request: RequestOf<O>,
    read: (response: ResponseOf<O>) => T,
  ): Promise<Answer<T> | "lost"> {
    const reply = this.#state === "up" ? await this.#client?.request(op, request) : undefined;
    if (reply === undefined) return "lost";
    const { zxid, error, value, atMs } = reply;
    if (zxid > 0n) this.#lastZxid = zxid;
    return { zxid: Number(zxid), err: error, value: error === 0 ? read(value as ResponseOf<O>) : undefined, at: atMs };
  }

  /** Breaks the connection, as a network might. The session goes on at another server. */
  drop(): void {
    if (this.#client === undefined) return;
    this.#disconnect("down");
    this.#retrying = setTimeout(() => this.start(), this.#options.chance.uniform(0, RETRY_MS_MAX));
  }

  /** Leaves without closing the session, so that it expires. */
  abandon(): void {
    clearTimeout(this.#retrying);
    this.#disconnect("ended");
    for (const resolve of this.#ready.splice(0)) resolve();
  }

  /**
   * Closes the session, and goes away when it is closed or the connection has broken. @returns Whether a server
   * acknowledged the close.
   */
  async close(): Promise<boolean> {
    const answer = this.#state === "up" ? await this.request(OpCode.closeSession, undefined, () => true) : "lost";
    this.abandon();
    return answer !== "lost" && answer.err === 0;
  }

  #onOpen(client: RawClient): void {
    if (client !== this.#client) return;
    this.#state = "up";
    client.keepAlive();
    if (this.#session === undefined) {
      this.#session = { ...client.session, timeoutMs: client.timeoutMs };
      this.#options.onSession?.(this.#session);
    }
    for (const resolve of this.#ready.splice(0)) resolve();
  }

  #onLost(client: RawClient, reason: Error): void {
    if (client !== this.#client) return;
    if (reason instanceof SessionExpired) {
      const session = this.#session;
      this.#session = undefined;
      this.#lastZxid = 0n;
      if (session !== undefined) this.#options.onExpired?.(session);
    } else if (!(reason instanceof ConnectionLost)) {
      this.#options.onProtocolViolation?.(`server ${this.#endpoint?.server}: ${reason.message}`);
    }
    this.drop();
  }

  #disconnect(state: "down" | "ended"): void {
    this.#state = state;
    this.#client?.drop();
    this.#client = undefined;
  }
}
