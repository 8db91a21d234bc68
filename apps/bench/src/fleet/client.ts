/**
 * A session that times out and reconnects as ZooKeeper's Java client does (ClientCnxn and StaticHostProvider, 3.9). It
 * has no timers of its own, and decodes only the header and the version of a reply, so that thousands of them fit into
 * a fraction of a core.
 */
import {
  connectRequest,
  connectResponse,
  ErrorCode,
  errorName,
  JuteReader,
  OpCode,
  Xid,
} from "@rookery/protocol/client";
import { STAT_BYTES } from "@rookery/protocol/internal";
import { FrameSkimmer } from "./frames.ts";
import { countIn, type Disconnect, type Journal } from "./incidents.ts";
import { frame, PING } from "./requests.ts";

export interface Host {
  readonly server: number;
  readonly address: string;
  readonly port: number;
  readonly tls: boolean;
}

export interface Wire {
  write(bytes: Uint8Array): void;
  destroy(): void;
}

export interface Environment {
  readonly journal: Journal;
  now(): number;
  /** From 0 up to 1. */
  fraction(): number;
  dial(host: Host, onBytes: (chunk: Buffer, end: number) => void, onClose: () => void): Wire;
}

/**
 * @param code - CONNECTIONLOSS if the connection ended first. The client's `version` and `childVersion` belong to this
 *   reply.
 */
export type OnReply = (code: number) => void;

interface Call {
  readonly xid: number;
  readonly isMulti: boolean;
  readonly onReply: OnReply;
  /** Whether an error is no incident: the request repeats a write that may have been applied. */
  readonly mayFail: boolean;
}

const RECONNECT_PAUSE_MS = 1000;
const PING_INTERVAL_MS_MAX = 10_000;
const NO_SESSION = { sessionId: 0n, password: new Uint8Array(16) as Uint8Array | null };
/** Offsets in a request with its length, in a reply without it, and in a Stat. */
const REQUEST = { xid: 4, type: 8 };
const REPLY = { zxid: 4, error: 12, body: 16, eventPath: 28 };
const STAT = { version: 32, childVersion: 36 };
/** The type of each result of a multi that failed. */
const FAILED_RESULT = -1;

export class Client {
  onConnected: (isNewSession: boolean) => void = () => {};
  onEvent: (path: string) => void = () => {};
  /** Whether the session exists on its server only. */
  isLocal = false;
  /** Of the Stat that ends the latest reply. */
  version = 0;
  childVersion = 0;

  readonly #environment: Environment;
  readonly #hosts: readonly Host[];
  readonly #timeoutMs: number;
  #state: "unstarted" | "waiting" | "connecting" | "connected" = "unstarted";
  #session = NO_SESSION;
  #wire: Wire | undefined;
  #hostIndex = 0;
  #attempts = 0;
  /** When the next attempt begins, or the current one is given up. */
  #dueAt = 0;
  #openedAt = 0;
  #heardAt = 0;
  #sentAt = 0;
  #lastDisconnect: Disconnect | undefined;
  #epoch = 0;
  #counter = 0;
  #xid = 0;
  #calls: Call[] = [];
  #outbox: { readonly request: Uint8Array; readonly xid: number }[] = [];

  /** @param hosts - In the order in which they are tried. */
  constructor(environment: Environment, hosts: readonly Host[], timeoutMs: number) {
    this.#environment = environment;
    this.#hosts = hosts;
    this.#timeoutMs = timeoutMs;
  }

  get isConnected(): boolean {
    return this.#state === "connected";
  }

  get lastZxid(): bigint {
    return (BigInt(this.#epoch) << 32n) | BigInt(this.#counter);
  }

  /** Connects with a new session. */
  start(): void {
    this.#session = NO_SESSION;
    this.#epoch = 0;
    this.#counter = 0;
    this.#attempts = 0;
    this.cut();
    this.#wire?.destroy();
    this.#connect();
  }

  /** Drops the connection as a network failure would. */
  cut(): void {
    if (this.isConnected) this.#disconnect("planned");
  }

  /** The client must be connected. Requests leave together, when the current task has ended. */
  send(request: Uint8Array, onReply: OnReply, mayFail = false): void {
    if (!this.isConnected) throw new Error("a request was sent without a connection");
    const isRestore = request[REQUEST.type + 3] === OpCode.setWatches;
    const xid = isRestore ? Xid.setWatches : ++this.#xid;
    this.#calls.push({ xid, isMulti: request[REQUEST.type + 3] === OpCode.multi, onReply, mayFail });
    if (this.#outbox.push({ request, xid }) === 1) queueMicrotask(() => this.#flush());
  }

  /** Acts on the timeouts. Call it often, and only after waiting input has been read. */
  tick(now: number): void {
    if (this.#state === "unstarted") return;
    const silentMs = now - this.#heardAt;
    if (this.isConnected) {
      if (silentMs >= (this.#timeoutMs * 2) / 3) this.#disconnect("read timeout");
      else if (now - this.#sentAt >= Math.min(this.#timeoutMs / 3, PING_INTERVAL_MS_MAX)) this.#write(PING);
    } else if (this.#session !== NO_SESSION && silentMs >= (this.#timeoutMs * 4) / 3) this.#expire();
    else if (now >= this.#dueAt && this.#state === "waiting") this.#connect();
    else if (now >= this.#dueAt) this.#failAttempt();
  }

  #connect(): void {
    this.#state = "connecting";
    this.#dueAt = this.#environment.now() + this.#timeoutMs / this.#hosts.length;
    const skimmer = new FrameSkimmer((bytes, start, end) => {
      if (this.#wire === wire) this.#onFrame(bytes, start, end);
    });
    const wire = this.#environment.dial(
      this.#hosts[this.#hostIndex] as Host,
      (chunk, end) => skimmer.push(chunk, end),
      () => {
        if (this.#wire !== wire) return;
        if (this.isConnected) this.#disconnect("closed by the server");
        else this.#failAttempt();
      },
    );
    this.#wire = wire;
    const request = { protocolVersion: 0, lastZxidSeen: this.lastZxid, timeoutMs: this.#timeoutMs, readOnly: false };
    this.#write(frame((out) => connectRequest.encode(out, { ...request, ...this.#session })));
  }

  /** Only a complete frame counts as a sign of life. */
  #onFrame(bytes: Buffer, start: number, end: number): void {
    this.#heardAt = this.#environment.now();
    if (!this.isConnected) {
      this.#onSession(Buffer.from(bytes.subarray(start, end)));
      return;
    }
    const xid = bytes.readInt32BE(start);
    if (xid === Xid.notification) {
      const path = start + REPLY.eventPath;
      this.onEvent(bytes.toString("latin1", path, path + bytes.readInt32BE(path - 4)));
    } else if (xid === this.#calls[0]?.xid) this.#onReply(this.#calls.shift() as Call, bytes, start, end);
    else if (xid !== Xid.ping) this.#disconnect("reply out of order");
  }

  #onSession(bytes: Buffer): void {
    const { timeoutMs, sessionId, password } = connectResponse.decode(new JuteReader(bytes));
    if (timeoutMs <= 0) {
      this.#expire();
      return;
    }
    const isNewSession = this.#session === NO_SESSION;
    this.#session = { sessionId, password };
    this.#state = "connected";
    this.#openedAt = this.#heardAt;
    this.#sentAt = this.#heardAt;
    this.#attempts = 0;
    this.onConnected(isNewSession);
  }

  #onReply(call: Call, bytes: Buffer, start: number, end: number): void {
    const { journal } = this.#environment;
    const epoch = bytes.readInt32BE(start + REPLY.zxid);
    if (epoch > 0) {
      if (epoch !== this.#epoch) journal.epochs[epoch] ??= this.#heardAt;
      this.#epoch = epoch;
      this.#counter = bytes.readUInt32BE(start + REPLY.zxid + 4);
    }
    if (end - start >= REPLY.body + STAT_BYTES) {
      this.version = bytes.readInt32BE(end - STAT_BYTES + STAT.version);
      this.childVersion = bytes.readInt32BE(end - STAT_BYTES + STAT.childVersion);
    }
    let code = bytes.readInt32BE(start + REPLY.error);
    if (code === ErrorCode.OK && call.isMulti && bytes.readInt32BE(start + REPLY.body) === FAILED_RESULT) {
      code = ErrorCode.RUNTIMEINCONSISTENCY;
    }
    if (code !== ErrorCode.OK && !call.mayFail) countIn(journal.errors, errorName(code) ?? `${code}`);
    call.onReply(code);
  }

  #flush(): void {
    const outbox = this.#outbox;
    if (outbox.length === 0) return;
    this.#outbox = [];
    const bytes = Buffer.concat(outbox.map(({ request }) => request));
    let at = 0;
    for (const { request, xid } of outbox) {
      bytes.writeInt32BE(xid, at + REQUEST.xid);
      at += request.length;
    }
    this.#write(bytes);
  }

  #write(bytes: Uint8Array): void {
    this.#sentAt = this.#environment.now();
    this.#wire?.write(bytes);
  }

  #disconnect(cause: Disconnect["cause"]): void {
    const { server } = this.#hosts[this.#hostIndex] as Host;
    this.#lastDisconnect = { server, openedAt: this.#openedAt, closedAt: this.#environment.now(), cause };
    this.#environment.journal.disconnects.push(this.#lastDisconnect);
    this.#awaitNextHost();
    this.#outbox = [];
    for (const { onReply } of this.#calls.splice(0)) onReply(ErrorCode.CONNECTIONLOSS);
  }

  #failAttempt(): void {
    this.#environment.journal.failedAttempts++;
    this.#awaitNextHost();
  }

  /** A random pause precedes each attempt, and a further second each new round of the hosts. */
  #awaitNextHost(): void {
    this.#wire?.destroy();
    this.#wire = undefined;
    this.#state = "waiting";
    this.#hostIndex = (this.#hostIndex + 1) % this.#hosts.length;
    const rounds = ++this.#attempts % this.#hosts.length === 0 ? 1 : 0;
    this.#dueAt = this.#environment.now() + (this.#environment.fraction() + rounds) * RECONNECT_PAUSE_MS;
  }

  /** The application opens a new session, as Curator does. */
  #expire(): void {
    this.#environment.journal.expiries.push({ isLocal: this.isLocal, after: this.#lastDisconnect });
    this.start();
  }
}
