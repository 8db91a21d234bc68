/**
 * One session, with the life cycle that node-zookeeper-client gives it. It is not public there, but libraries read its
 * `state`.
 *
 * `@rookery/client` gives a session up when no server has answered for longer than its timeout. The programs here
 * expect that only a server expires a session: their sessions survive an outage of the whole ensemble, and many never
 * handle `expired`. So another client resumes the session.
 */
import { EventEmitter } from "node:events";
import {
  type Client,
  type ConnectOptions,
  createClient,
  isCoordinationError,
  type SessionCredentials,
  type SessionState,
  type Stat,
  type WatchListener,
} from "@rookery/client";
import { Deliveries } from "./deliveries.ts";
import { Exception, exceptionOf } from "./exception.ts";
import { connectOptionsOf, type Option, sessionOf } from "./options.ts";
import { int64 } from "./stat.ts";
import { Watchers, type WatchKind } from "./watchers.ts";

export const STATES = {
  DISCONNECTED: 0,
  CONNECTING: 1,
  CONNECTED: 2,
  CLOSING: -1,
  CLOSED: -2,
  SESSION_EXPIRED: -3,
  AUTHENTICATION_FAILED: -4,
} as const;

export interface Call<T> {
  send(client: Client): Promise<T>;
  succeed(result: T): void;
  fail(error: Exception): void;
}

/** Emits `state` with each new value of `state`. */
export class ConnectionManager extends EventEmitter {
  state: number = STATES.DISCONNECTED;
  /** @internal */
  readonly watchers = new Watchers();
  private readonly servers: string;
  private readonly options: Option;
  private readonly auth: NonNullable<ConnectOptions["auth"]>[number][] = [];
  private readonly deliveries = new Deliveries();
  /** Calls that were made while there was no client. */
  private held: Call<unknown>[] = [];
  private client: Client | undefined;
  private session: SessionCredentials | undefined;
  private timeoutMs: number;
  private restart: ReturnType<typeof setTimeout> | undefined;
  /**
   * The error code of all further calls, once the session is closed or expired. `state` follows an event-loop iteration
   * later.
   */
  private refusal: number | undefined;

  constructor(connectionString: string, options: Option) {
    super();
    const [, hosts = "", chroot = ""] = /^([^/]*)(.*)$/s.exec(connectionString) ?? [];
    this.servers = `${hosts.split(",").filter((host) => host !== "")}${chroot}`;
    this.options = options;
    this.session = sessionOf(options);
    this.timeoutMs = options.sessionTimeout;
    // This client is lazy and never starts. It is created only so that an invalid argument throws now.
    createClient(this.servers, connectOptionsOf(options));
  }

  connect(): void {
    const isNew = this.state === STATES.DISCONNECTED && this.refusal === undefined && this.client === undefined;
    if (isNew && this.restart === undefined) {
      this.setState(STATES.CONNECTING);
      this.open();
    } else if (this.state === STATES.CLOSED) {
      // A client has only one session in its life. Connecting it again reports an expiry, so that the program creates a
      // new client.
      this.setState(STATES.CONNECTING);
      this.restart = setTimeout(
        () => this.end(STATES.SESSION_EXPIRED, Exception.SESSION_EXPIRED),
        this.options.spinDelay,
      );
    }
  }

  /** Calls that were made before are answered first, while there is a connection. */
  close(): void {
    if (this.state === STATES.CLOSING || this.state === STATES.CLOSED) return;
    const isEnding = this.refusal !== undefined && this.restart === undefined;
    const { client } = this;
    this.setState(STATES.CLOSING);
    if (isEnding) return;
    this.refuse(Exception.CONNECTION_LOSS);
    const closeClient = () => void Promise.resolve(client?.close()).finally(() => this.later(() => this.finish()));
    if (client?.state === "connected") {
      client.events.once("state", closeClient);
      this.deliveries.reserve()(closeClient);
    } else closeClient();
  }

  addAuthInfo(scheme: string, credentials: Buffer): void {
    this.auth.push({ scheme, credentials });
    // A refused identity is reported through `state`.
    this.client?.addAuth(scheme, credentials).catch(() => {});
  }

  getSessionId(): Buffer {
    return int64(this.session?.id ?? 0n);
  }

  getSessionPassword(): Buffer {
    return Buffer.from(this.session?.password ?? new Uint8Array(16));
  }

  getSessionTimeout(): number {
    return this.timeoutMs;
  }

  /** @internal */
  queue<T>(call: Call<T>): void {
    const { client, refusal } = this;
    if (refusal !== undefined) {
      // Not in a microtask: a program that retries at once would starve the event loop.
      setImmediate(() => call.fail(Exception.create(refusal)));
    } else if (client === undefined) {
      this.held.push(call);
    } else {
      const deliver = this.deliveries.reserve();
      call.send(client).then(
        (result) => deliver(() => call.succeed(result)),
        (error) => {
          const isUnsent = isCoordinationError(error, "SESSION_EXPIRED") && error.outcome === "not-applied";
          deliver(() => (isUnsent && client !== this.client ? this.queue(call) : call.fail(exceptionOf(error))));
        },
      );
    }
  }

  /**
   * The one listener of all watches.
   * @internal
   */
  readonly onEvent: WatchListener = (event) => {
    if (event.type === "gap") return;
    const { inFlight = 0, waiting = 0 } = this.client?.stats ?? {};
    this.deliveries.insertEvent(() => this.watchers.fire(event), inFlight + waiting);
  };

  private open(): void {
    const { session, auth } = this;
    const client = createClient(this.servers, { ...connectOptionsOf(this.options), session, auth });
    this.client = client;
    this.restart = undefined;
    let hasConnected = false;
    client.events.on("state", (state) => {
      if (client !== this.client) return;
      hasConnected ||= state === "connected";
      this.onClientState(client, state, hasConnected);
    });
    if (session !== undefined) this.restoreWatches();
    for (const call of this.held.splice(0)) this.queue(call);
  }

  private onClientState(client: Client, state: SessionState, hasConnected: boolean): void {
    if (state === "connected") {
      this.session = client.credentials;
      this.timeoutMs = client.sessionTimeoutMs;
      this.announce(STATES.CONNECTED);
    } else if (state === "suspended") {
      if (hasConnected) this.announce(STATES.DISCONNECTED, STATES.CONNECTING);
    } else if (state === "auth-failed") {
      this.end(STATES.AUTHENTICATION_FAILED, Exception.AUTH_FAILED);
    } else if (state === "expired") {
      // If the client has never connected, the expiry can only have come from a server, and is final.
      if (hasConnected) this.open();
      else this.end(STATES.SESSION_EXPIRED, Exception.SESSION_EXPIRED);
    } else if (state === "closed") {
      // The peer that answered is not a ZooKeeper server. A later attempt may reach one.
      this.client = undefined;
      this.announce(STATES.DISCONNECTED, STATES.CONNECTING);
      this.restart = setTimeout(() => this.open(), this.options.spinDelay);
    }
  }

  /** A new client knows neither the session's watches, nor how recent its reads were. */
  private restoreWatches(): void {
    const repeat = <T>(send: Call<T>["send"], succeed: Call<T>["succeed"], fail: Call<T>["fail"]): void =>
      this.queue({
        send,
        succeed,
        fail: (error) => {
          if (this.refusal !== undefined) return;
          if (error.code === Exception.CONNECTION_LOSS) repeat(send, succeed, fail);
          else fail(error);
        },
      });
    const ignore = () => {};
    repeat((client) => client.sync(), ignore, ignore);
    const options = { watch: this.onEvent };
    const reads: Record<WatchKind, (client: Client, path: string) => Promise<Stat | undefined>> = {
      data: (client, path) => client.exists(path, options),
      children: async (client, path) => (await client.getChildren(path, options)).stat,
    };
    for (const kind of ["data", "children"] as const) {
      for (const path of this.watchers.paths(kind)) {
        // If the watch cannot be set, an event makes the program read again, and see the error.
        const changed = kind === "data" ? "changed" : "childrenChanged";
        repeat(
          (client) => reads[kind](client, path),
          (stat) => this.watchers.catchUp(kind, path, stat),
          ({ code }) => this.watchers.fire({ type: code === Exception.NO_NODE ? "deleted" : changed, path }),
        );
      }
    }
  }

  private end(state: number, refusal: number): void {
    this.refuse(refusal);
    this.later(() => {
      if (this.state !== STATES.CLOSING) this.setState(state);
      this.later(() => this.finish());
    });
  }

  private refuse(code: number): void {
    clearTimeout(this.restart);
    this.restart = undefined;
    this.client = undefined;
    this.refusal = code;
    for (const call of this.held.splice(0)) this.queue(call);
  }

  private finish(): void {
    if (this.state === STATES.CLOSED) return;
    this.refusal = Exception.CONNECTION_LOSS;
    this.watchers.clear();
    this.setState(STATES.DISCONNECTED);
    this.setState(STATES.CLOSED);
  }

  private announce(...states: readonly number[]): void {
    this.later(() => {
      for (const state of states) {
        if (this.state !== STATES.CLOSING && this.state !== STATES.CLOSED) this.setState(state);
      }
    });
  }

  /**
   * A change of state is reported after the callbacks of the calls that it has failed, and outside the client's own
   * code.
   */
  private later(act: () => void): void {
    setImmediate(act);
  }

  private setState(state: number): void {
    if (state === this.state) return;
    this.state = state;
    this.emit("state", state);
  }
}
