/**
 * The shell's session. It is opened in the background, and `connect` replaces it. Its state is printed with ZooKeeper's
 * names.
 */
import { type Client, type ConnectOptions, connect, isCoordinationError, type SessionState } from "@rookery/client";
import { whyNotServing } from "@rookery/protocol/internal";
import { addressesOf, addressText } from "./addresses.ts";
import { Failure } from "./failure.ts";

export interface LinkOptions {
  readonly servers: string;
  readonly timeoutMs: number;
  readonly readOnly: boolean;
  /** Further options of `connect`, such as TLS. */
  readonly options: ConnectOptions;
  /** Whether to look for servers until there is one, instead of giving up when all of them refuse. */
  readonly keepsTrying: boolean;
  /** Whether to connect only when somebody asks for the session. */
  readonly waits: boolean;
  /** Called with ZooKeeper's name of each new state, such as `SyncConnected`. */
  readonly onState: (state: string) => void;
  /** Called with each new reason why the servers grant no session, while the search continues. */
  readonly onRefusal: (why: string) => void;
}

/** The names of states in Java's `ZooKeeper.States`. */
export type LinkState = "CONNECTING" | "CONNECTED" | "CONNECTEDREADONLY" | "CLOSED" | "AUTH_FAILED";

/**
 * How long the first attempt to connect lasts, in milliseconds. Each further one lasts twice as long, for servers that
 * are slow to answer.
 */
const FIRST_ATTEMPT_MS = 1000;
/** The shell reads longer lists of children than most programs allow. */
const REPLY_BYTES_MAX = 256 * 1024 * 1024;

const STATES: Readonly<Record<SessionState, { readonly state: LinkState; readonly event?: string }>> = {
  connecting: { state: "CONNECTING" },
  connected: { state: "CONNECTED", event: "SyncConnected" },
  "read-only": { state: "CONNECTEDREADONLY", event: "ConnectedReadOnly" },
  suspended: { state: "CONNECTING", event: "Disconnected" },
  expired: { state: "CONNECTING", event: "Expired" },
  "auth-failed": { state: "AUTH_FAILED", event: "AuthFailed" },
  closed: { state: "CLOSED", event: "Closed" },
};

export class Link {
  readonly servers: string;
  /** Whether this session has made ephemerals. They must outlive a script, as they do with zkCli. */
  hasEphemerals = false;
  /** The reason that a running server gave for granting no session at the last attempt. */
  refusal: string | undefined;
  private readonly options: LinkOptions;
  private readonly stop = new AbortController();
  private opening: Promise<Client> | undefined;
  private client: Client | undefined;

  constructor(options: LinkOptions) {
    this.options = options;
    this.servers = options.servers;
    if (!options.waits) void this.begin();
  }

  get state(): LinkState {
    if (this.client !== undefined) return STATES[this.client.state].state;
    return this.stop.signal.aborted ? "CLOSED" : "CONNECTING";
  }

  /** The session's client, if there has been a session. */
  get current(): Client | undefined {
    return this.client;
  }

  get isAlive(): boolean {
    return this.state !== "CLOSED" && this.state !== "AUTH_FAILED";
  }

  /** The session's client, once there is one. */
  async ready(signal: AbortSignal): Promise<Client> {
    if (this.client !== undefined) return this.client;
    let abort = () => {};
    const aborted = new Promise<never>((_, reject) => {
      abort = () => reject(signal.reason);
      signal.addEventListener("abort", abort);
      if (signal.aborted) abort();
    });
    try {
      return await Promise.race([this.begin(), aborted]);
    } finally {
      signal.removeEventListener("abort", abort);
    }
  }

  async close(): Promise<void> {
    this.stop.abort();
    await this.client?.close({ timeoutMs: 3000 });
  }

  /** Ends the session after a script. If it has ephemerals, leaves it to time out, as zkCli does. */
  async leave(): Promise<void> {
    if (this.hasEphemerals && this.client?.state === "connected") this.client.detach();
    else await this.close();
  }

  private begin(): Promise<Client> {
    if (this.opening === undefined) {
      this.opening = this.open();
      // A command that needs the session gets the error.
      this.opening.catch(() => {});
    }
    return this.opening;
  }

  private async open(): Promise<Client> {
    const { servers, timeoutMs, readOnly, options, keepsTrying, onState } = this.options;
    const began = performance.now();
    for (let attemptMs = FIRST_ATTEMPT_MS; ; attemptMs *= 2) {
      const leftMs = keepsTrying ? timeoutMs : Math.max(1, timeoutMs - (performance.now() - began));
      try {
        const client = await connect(servers, {
          replyBytesMax: REPLY_BYTES_MAX,
          ...options,
          sessionTimeoutMs: timeoutMs,
          connectTimeoutMs: Math.ceil(Math.min(attemptMs, leftMs)),
          readOnly,
          signal: this.stop.signal,
        });
        this.client = client;
        const reportState = (state: SessionState) => {
          const { event } = STATES[state];
          this.refusal = undefined;
          if (event !== undefined) onState(event);
          if (state === "connected" && options.sasl !== undefined) onState("SaslAuthenticated");
        };
        reportState(client.state);
        client.events.on("state", reportState);
        return client;
      } catch (error) {
        if (isCoordinationError(error, "AUTH_FAILED")) {
          // Java's client has a session before it authenticates.
          onState("SyncConnected");
          onState("AuthFailed");
        }
        const isTransient = isCoordinationError(error, "CONNECTION_LOSS");
        const isOver = !keepsTrying && (refusedByAll(error) || performance.now() - began >= timeoutMs);
        if (!isTransient) throw error;
        // The first failure is not reported: a leader election is usually over by the second attempt.
        if (!isOver && attemptMs === FIRST_ATTEMPT_MS) continue;
        const why = refusedByAll(error) ? undefined : await this.askWhy();
        if (isOver) {
          this.refusal = why;
          throw error;
        }
        this.reportRefusal(why);
      }
    }
  }

  /**
   * Called while a command waits. If the session has lost its server, this finds out why no other server accepts it.
   */
  async explain(): Promise<void> {
    if (this.client === undefined) return;
    const why = await this.askWhy();
    if (this.state === "CONNECTING") this.reportRefusal(why);
  }

  private reportRefusal(why: string | undefined): void {
    if (why !== undefined && why !== this.refusal) this.options.onRefusal(why);
    this.refusal = why;
  }

  private async askWhy(): Promise<string | undefined> {
    const { tls } = this.options.options;
    const how = {
      timeoutMs: FIRST_ATTEMPT_MS,
      tls: typeof tls === "function" ? undefined : tls,
      signal: this.stop.signal,
    };
    const reasons = addressesOf(this.servers).map(async (address) => {
      const why = await whyNotServing(address, how);
      return why && `${addressText(address)} is running, and says: ${why}`;
    });
    return (await Promise.all(reasons)).find((why) => why !== undefined);
  }
}

/** Whether every address refuses connections or has an unknown name. Waiting does not help then. */
function refusedByAll(error: unknown): boolean {
  const cause = (error as Error).cause;
  const causes: readonly unknown[] = cause instanceof AggregateError ? cause.errors : [cause];
  return causes.every((each) => {
    const { code, cause: inner } = (each ?? {}) as NodeJS.ErrnoException;
    const name = code ?? (inner as NodeJS.ErrnoException | undefined)?.code;
    return name === "ECONNREFUSED" || name === "ENOTFOUND";
  });
}

/** Turns a connection failure into the message that Java's client prints for every command that was waiting. */
export function connectionFailure(
  error: unknown,
  path: string | undefined,
  hasTls: boolean,
  refusal?: string,
): unknown {
  if (isCoordinationError(error, "AUTH_FAILED")) {
    const text = `KeeperErrorCode = AuthFailed${path === undefined ? "" : ` for ${path}`}`;
    return new Failure(text, { code: "AUTH_FAILED", path, hint: error.message });
  }
  if (!isCoordinationError(error, "CONNECTION_LOSS") || error.operation !== "connect") return error;
  // A TLS port closes a plaintext connection.
  const isPerhapsTls = !hasTls && error.message.includes("closed the connection");
  const advice = isPerhapsTls
    ? "It may be a TLS port: enable TLS in the file of -client-configuration."
    : "Is the server running, and is -server right?";
  return new Failure(`KeeperErrorCode = ConnectionLoss${path === undefined ? "" : ` for ${path}`}`, {
    code: "CONNECTION_LOSS",
    path,
    hint: refusal ?? `${error.message}. ${advice}`,
  });
}
