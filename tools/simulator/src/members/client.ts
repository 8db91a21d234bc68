/**
 * A client that behaves like ZooKeeper's own clients. It keeps a session alive with pings, and comes back to any member
 * with it. It writes, reads and watches, and gives up a connection that is silent. It reports every request and every
 * answer to its {@link Observer}.
 */

import {
  connectRequest,
  connectResponse,
  createRequest,
  JuteReader,
  JuteWriter,
  type MultiResult,
  OpCode,
  type Stat,
  watcherEvent,
  Xid,
} from "@rookery/protocol/client";
import {
  authPacket,
  createResponse,
  deleteRequest,
  existsRequest,
  getChildrenResponse,
  getDataResponse,
  multiRequest,
  multiResponse,
  setDataRequest,
  stat,
  syncRequest,
  whoAmIResponse,
} from "@rookery/protocol/internal";
import { type Stream, stream } from "@rookery/stage";
import { Violation } from "../violation.ts";
import { OPEN, operationOf, type Request, type Single, zxidNumber } from "./model.ts";

export type Ask =
  | Request
  | { readonly type: "getData" | "exists" | "getChildren"; readonly path: string; readonly watch: boolean }
  | { readonly type: "sync"; readonly path: string };

/** The body of a reply. */
export type Answer =
  | { readonly type: "none" }
  | { readonly type: "path"; readonly path: string }
  | { readonly type: "stat"; readonly stat: Stat }
  | { readonly type: "data"; readonly data: string; readonly stat: Stat }
  | { readonly type: "children"; readonly children: readonly string[] }
  | { readonly type: "results"; readonly results: readonly MultiResult[] };

/** One request, as the client knows it. Times are in microseconds. */
export interface Operation {
  readonly client: number;
  readonly session: bigint;
  /** Counts the session's requests. */
  readonly xid: number;
  /** The xid in the request, which a client may repeat. */
  readonly sentXid: number;
  readonly ask: Ask;
  readonly invokedUs: number;
  /** The newest zxid that any client had seen when this request was sent. */
  readonly floor: number;
  /** Undefined while the outcome is unknown, which may be forever. */
  returnedUs: number | undefined;
  zxid: number;
  code: number;
  answer: Answer;
}

export interface Observer {
  readonly now: number;
  after(delayUs: number, call: () => void): void;
  say(text: () => string): void;
  /** The newest zxid that any client has seen. */
  floor(): number;
  /** Opens a connection to some member. */
  open(client: SimulatedClient): {
    send(frame: Buffer): void;
    close(): void;
    cut(): void;
    abandon(): void;
    readonly port: number;
  };
  onSession(client: SimulatedClient, session: bigint, timeoutMs: number, isNew: boolean, sentUs: number): void;
  onExpired(client: SimulatedClient): void;
  onInvoked(operation: Operation): void;
  onReturned(client: SimulatedClient, operation: Operation): void;
  /**
   * Called when a message that was sent at `sentUs` has been answered. The members have heard of the session since
   * then.
   */
  onTouched(session: bigint, sentUs: number): void;
  /** @param showsData - Whether the reply answers a request. If not, it answers a ping. */
  onZxid(client: SimulatedClient, zxid: number, showsData: boolean): void;
  onEvent(client: SimulatedClient, type: number, path: string, zxid: number): void;
  /** Called before {@link onDisconnected} if the client had a session, and had not asked to close it. */
  onLost(client: SimulatedClient): void;
  onDisconnected(client: SimulatedClient): void;
}

export interface ClientPlan {
  readonly seed: number;
  readonly number: number;
  readonly pipeline: number;
  readonly thinkUs: number;
  readonly timeoutMs: number;
  /** The timeout that it asks for in a new session, and not when it resumes one. */
  readonly firstTimeoutMs: number;
  /** New sessions are local. The client makes each global with an ephemeral, or gives it up. */
  readonly upgrades: boolean;
  /** The client never writes, so that only reads and pings keep its session alive. */
  readonly reads: boolean;
  /** All requests of a connection have the same xid. */
  readonly repeatsXid: boolean;
  /** Values are padded to this length. */
  readonly valueBytes: number;
}

/**
 * The longest silence of a server that a client accepts, and the time after which a client pings, as parts of the
 * session's timeout.
 */
export const SILENCE = 2 / 3;
const PING = 1 / 3;

/** The scheme of the simulated authentication provider, and the xid of the request that checks its result. */
export const BADGE = "badge";
const WHO_XID = -100;

export class SimulatedClient {
  readonly number: number;
  session = 0n;
  state: "idle" | "connecting" | "connected" | "gone" = "idle";
  /** True when the client sends no new requests. */
  quiet = false;
  /** Waits for its first session without a time limit, and so does not look for another server. */
  isPatient = false;
  /** Never gives up a connection on which it has requests. */
  awaitsReplies = false;
  readonly outstanding: Operation[] = [];
  lastZxid = 0;
  /** When the client's process was killed. */
  goneUs = Number.POSITIVE_INFINITY;
  private readonly plan: ClientPlan;
  private readonly observer: Observer;
  private readonly chance: Stream;
  private password: Uint8Array = new Uint8Array(16);
  private timeoutMs: number;
  private connection: ReturnType<Observer["open"]> | undefined;
  /** Goes up with each connection. Work that was planned for an earlier connection is dropped. */
  private connections = 0;
  private xid = 0;
  /** The xid of the connection's first request. 0 before that. */
  private firstXid = 0;
  private heardUs = 0;
  private sentUs = 0;
  private connectSentUs = 0;
  private readonly pings: number[] = [];
  /** The identities that were sent on this connection, and that no whoAmI has confirmed yet. */
  private readonly badges: string[] = [];
  private badgesSent = 0;
  private readonly versions = new Map<string, number>();
  /** The client has asked to close its session, and will come back with another one. */
  closing = false;
  /** It closes its session as soon as it has resumed it. */
  private isLeaving = false;
  /** The session is still local, and the observer has not been told of it. */
  private isLocal = false;

  constructor(plan: ClientPlan, observer: Observer) {
    this.plan = plan;
    this.number = plan.number;
    this.observer = observer;
    this.chance = stream(plan.seed, "client", plan.number);
    this.timeoutMs = plan.timeoutMs;
  }

  start(): void {
    this.observer.after(this.chance.below(20_000), () => this.connect());
  }

  /** Kills the client's process, which loses all its state. */
  crash(silent: boolean): void {
    if (this.state === "gone") return;
    this.state = "gone";
    this.goneUs = this.observer.now;
    this.connections++;
    if (silent) this.connection?.cut();
    else this.connection?.close();
    this.outstanding.length = 0;
  }

  sever(silent: boolean): void {
    if (this.connection === undefined || this.state === "gone") return;
    if (silent) this.connection.cut();
    else {
      this.connection.close();
      this.disconnected();
    }
  }

  /** Leaves its connection without a word, and reconnects. */
  move(closes = false): void {
    if (this.state !== "connected") return;
    this.isLeaving = closes;
    this.connection?.abandon();
    this.disconnected();
  }

  ask(what: Ask): void {
    if (this.state !== "connected" || this.closing) return;
    this.send(what);
  }

  /** Sends credentials and, without waiting, asks for its identities. The answer must have the new one. */
  authenticate(): void {
    if (this.state !== "connected" || this.closing) return;
    const badge = `badge${++this.badgesSent}`;
    this.badges.push(badge);
    const out = new JuteWriter();
    out.int(Xid.auth);
    out.int(OpCode.auth);
    authPacket.encode(out, { type: 0, scheme: BADGE, auth: Buffer.from(badge) });
    this.connection?.send(Buffer.from(out.take()));
    out.int(WHO_XID);
    out.int(OpCode.whoAmI);
    this.connection?.send(Buffer.from(out.take()));
  }

  // ── Connections ────────────────────────────────────────────────────────────────────────────────────────────

  private connect(): void {
    if (this.state !== "idle") return;
    const { observer } = this;
    this.state = "connecting";
    this.firstXid = 0;
    const life = ++this.connections;
    this.connection = observer.open(this);
    this.heardUs = observer.now;
    this.connectSentUs = observer.now;
    const timeoutMs = this.session === 0n ? this.plan.firstTimeoutMs : this.plan.timeoutMs;
    // The timer of the first ping starts now, and must fit the timeout that will be granted.
    this.timeoutMs = Math.min(this.timeoutMs, timeoutMs);
    const out = new JuteWriter();
    connectRequest.encode(out, {
      protocolVersion: 0,
      lastZxidSeen: zxidBig(this.lastZxid),
      timeoutMs,
      sessionId: this.session,
      password: this.password,
      readOnly: this.chance.happens(0.5) ? false : undefined,
    });
    this.connection.send(Buffer.from(out.take()));
    this.watchSilence(life);
  }

  private watchSilence(life: number): void {
    const us = Math.floor(this.timeoutMs * 1000 * PING);
    this.observer.after(us, () => {
      if (life !== this.connections || this.state === "gone") return;
      const { now } = this.observer;
      const waits = (this.isPatient && this.session === 0n) || (this.awaitsReplies && this.outstanding.length > 0);
      if (!waits && now - this.heardUs >= this.timeoutMs * 1000 * SILENCE) {
        this.observer.say(() => `client ${this.number} hears nothing`);
        this.connection?.close();
        this.disconnected();
        return;
      }
      if (this.state === "connected" && now - this.sentUs >= us && !this.closing) this.ping();
      this.watchSilence(life);
    });
  }

  private ping(): void {
    const out = new JuteWriter();
    out.int(-2);
    out.int(OpCode.ping);
    this.pings.push(this.observer.now);
    this.sentUs = this.observer.now;
    this.connection?.send(Buffer.from(out.take()));
  }

  onClosed(): void {
    if (this.state === "gone") return;
    this.disconnected();
  }

  private disconnected(): void {
    if (this.state === "idle" || this.state === "gone") return;
    if (this.state === "connected" && !this.closing) this.observer.onLost(this);
    this.badges.length = 0;
    this.state = "idle";
    this.connections++;
    this.connection = undefined;
    // The outcome of these requests is unknown.
    this.outstanding.length = 0;
    this.pings.length = 0;
    this.versions.clear();
    this.closing = false;
    if (this.isLocal) this.forgetSession();
    this.observer.onDisconnected(this);
    this.observer.after(1000 + this.chance.around(20_000), () => this.connect());
  }

  onFrame(frame: Buffer): void {
    if (this.state === "gone") return;
    this.heardUs = this.observer.now;
    if (this.state === "connecting") this.opened(frame);
    else if (this.state === "connected") this.reply(frame);
  }

  private opened(frame: Buffer): void {
    const { observer } = this;
    const { timeoutMs, sessionId, password } = connectResponse.decode(new JuteReader(frame, 0));
    if (timeoutMs <= 0) {
      observer.onExpired(this);
      this.connection?.close();
      this.forgetSession();
      this.disconnected();
      return;
    }
    const isNew = this.session === 0n;
    if (!isNew && sessionId !== this.session)
      throw new Violation("sessions", `client ${this.number} came with one session and got another`);
    this.session = sessionId;
    this.password = Uint8Array.from(password ?? []);
    this.timeoutMs = timeoutMs;
    this.state = "connected";
    this.isLocal = isNew && this.plan.upgrades;
    if (this.isLocal) this.send({ type: "create", path: "/global", data: this.someData(), flags: 3 });
    else this.begin(isNew);
  }

  private begin(isNew: boolean): void {
    this.isLocal = false;
    this.observer.onSession(this, this.session, this.timeoutMs, isNew, this.connectSentUs);
    if (this.isLeaving) this.closeSession();
    this.think(this.connections);
  }

  private closeSession(): void {
    this.send({ type: "closeSession" });
    this.closing = true;
    this.isLeaving = false;
  }

  private forgetSession(): void {
    this.session = 0n;
    this.password = new Uint8Array(16);
    // A new session has seen nothing yet.
    this.lastZxid = 0;
    this.xid = 0;
    this.isLocal = false;
  }

  // ── Requests ───────────────────────────────────────────────────────────────────────────────────────────────

  private think(life: number): void {
    this.observer.after(100 + this.chance.around(this.plan.thinkUs), () => {
      if (life !== this.connections || this.state !== "connected" || this.closing) return;
      if (!this.quiet && this.outstanding.length < this.plan.pipeline) {
        const burst = this.chance.happens(0.2) ? this.chance.between(1, this.plan.pipeline) : 1;
        for (let n = 0; n < burst && this.outstanding.length < this.plan.pipeline; n++) this.askSomething();
      }
      this.think(life);
    });
  }

  private askSomething(): void {
    const { chance } = this;
    const roll = chance.unit();
    if (this.plan.reads) this.send(this.someRead());
    else if (this.plan.valueBytes > 0 && chance.happens(0.5)) this.send(this.largeWrite());
    else if (roll < 0.25) this.askRegister();
    else if (roll < 0.5) this.send(this.someWrite());
    else if (roll < 0.85) this.send(this.someRead());
    else if (roll < 0.93) {
      const operations = Array.from({ length: chance.between(1, 4) }, () =>
        chance.happens(0.2)
          ? { type: "check" as const, path: this.somePath(), version: this.someVersion("/a") }
          : this.someWrite(),
      );
      this.send({ type: "multi", operations });
    } else if (roll < 0.995) {
      this.send({ type: "sync", path: "/" });
      this.send({ type: "getData", path: this.somePath(), watch: false });
    } else if (chance.happens(0.3)) this.closeSession();
  }

  /**
   * Uses paths that no other request touches, and reads them only after a sync. `linearizability.ts` can check such a
   * history without zxids.
   */
  private askRegister(): void {
    const { chance } = this;
    const path = chance.one(REGISTERS);
    const roll = chance.unit();
    if (roll < 0.5) {
      this.send({ type: "sync", path });
      this.send({ type: "getData", path, watch: false });
    } else if (roll < 0.6) this.send({ type: "create", path, data: this.someData(), flags: 0 });
    else if (roll < 0.65) this.send({ type: "delete", path, version: this.someVersion(path) });
    else this.send({ type: "setData", path, data: this.someData(), version: this.someVersion(path) });
  }

  private someWrite(): Single {
    const { chance } = this;
    const path = this.somePath();
    const roll = chance.unit();
    if (roll < 0.5) {
      const flags = chance.one([0, 0, 0, 1, 1, 2, 3]);
      return { type: "create", path: flags >= 2 ? `${path}/s` : path, data: this.someData(), flags };
    }
    if (roll < 0.8) return { type: "setData", path, data: this.someData(), version: this.someVersion(path) };
    return { type: "delete", path, version: this.someVersion(path) };
  }

  /** Always succeeds, so that its entry is large too. */
  private largeWrite(): Single {
    return { type: "create", path: "/large", data: this.someData(), flags: 2 };
  }

  private someRead(): Ask {
    const { chance } = this;
    const type = chance.one(["getData", "exists", "getChildren"] as const);
    return { type, path: this.somePath(), watch: chance.happens(0.4) };
  }

  private somePath(): string {
    const { chance } = this;
    const top = chance.one(TOPS);
    return chance.happens(0.5) ? top : `${top}/${chance.one(NAMES)}`;
  }

  private someVersion(path: string): number {
    return this.chance.happens(0.5) ? -1 : (this.versions.get(path) ?? 0);
  }

  private someData(): string {
    return `${this.number}.${this.connections}.${this.xid + 1}.${this.chance.below(1000)}`.padEnd(
      this.plan.valueBytes,
      "_",
    );
  }

  private send(ask: Ask): void {
    const { observer } = this;
    const xid = ++this.xid;
    this.firstXid ||= xid;
    const sentXid = this.plan.repeatsXid ? this.firstXid : xid;
    const out = new JuteWriter();
    out.int(sentXid);
    encodeAsk(out, ask);
    const operation: Operation = {
      client: this.number,
      session: this.session,
      xid,
      sentXid,
      ask,
      invokedUs: observer.now,
      floor: observer.floor(),
      returnedUs: undefined,
      zxid: 0,
      code: 0,
      answer: { type: "none" },
    };
    this.outstanding.push(operation);
    this.sentUs = observer.now;
    observer.onInvoked(operation);
    this.connection?.send(Buffer.from(out.take()));
  }

  private reply(frame: Buffer): void {
    const { observer } = this;
    const xid = frame.readInt32BE(0);
    const high = frame.readInt32BE(4);
    const zxid = high < 0 ? -1 : zxidNumber(high, frame.readUInt32BE(8));
    const code = frame.readInt32BE(12);
    const body = new JuteReader(frame, 16);
    if (xid === -1) {
      const { type, path } = watcherEvent.decode(body);
      observer.onEvent(this, type, path, zxid);
      return;
    }
    if (xid === Xid.auth && code === 0) return;
    if (xid === WHO_XID) {
      const badge = this.badges.shift();
      if (whoAmIResponse.decode(body).clientInfo.some(({ user }) => user === badge)) return;
      throw new Violation("auth-order", `a request of client ${this.number} has overtaken its credentials ${badge}`);
    }
    if (xid === -2) {
      const sentUs = this.pings.shift();
      if (sentUs === undefined) throw new Violation("order", `client ${this.number} got an answer to no ping`);
      observer.onTouched(this.session, sentUs);
      observer.onZxid(this, zxid, false);
      return;
    }
    const operation = this.outstanding.shift();
    if (operation === undefined || operation.sentXid !== xid)
      throw new Violation("order", `client ${this.number} got the answer ${xid} and waited for ${operation?.sentXid}`);
    operation.returnedUs = observer.now;
    operation.zxid = zxid;
    operation.code = code;
    if (code === 0) operation.answer = decodeAnswer(body, operation.ask);
    this.remember(operation);
    observer.onTouched(operation.session, operation.invokedUs);
    observer.onZxid(this, zxid, true);
    this.lastZxid = zxid;
    observer.onReturned(this, operation);
    if (operation.ask.type === "closeSession" && code !== 0) {
      // The disk has no space, so the session lives on.
      this.connection?.close();
      this.disconnected();
    } else if (operation.ask.type === "closeSession") this.forgetSession();
    else if (this.isLocal) this.begin(true);
  }

  private remember({ ask, answer }: Operation): void {
    if (!("path" in ask)) return;
    if (answer.type === "data" || answer.type === "stat") this.versions.set(ask.path, answer.stat.version);
    else if (ask.type === "create") this.versions.set(ask.path, 0);
  }
}

export const REGISTERS: readonly string[] = ["/r0", "/r1"];
const TOPS = ["/a", "/b", "/c"];
const NAMES = ["x", "y", "z"];

function encodeAsk(out: JuteWriter, ask: Ask): void {
  switch (ask.type) {
    case "create":
      out.int(OpCode.create);
      createRequest.encode(out, { path: ask.path, data: Buffer.from(ask.data), acl: OPEN, flags: ask.flags });
      break;
    case "delete":
      out.int(OpCode.delete);
      deleteRequest.encode(out, ask);
      break;
    case "setData":
      out.int(OpCode.setData);
      setDataRequest.encode(out, { path: ask.path, data: Buffer.from(ask.data), version: ask.version });
      break;
    case "multi":
      out.int(OpCode.multi);
      multiRequest.encode(out, { operations: ask.operations.map(operationOf) });
      break;
    case "closeSession":
      out.int(OpCode.closeSession);
      break;
    case "sync":
      out.int(OpCode.sync);
      syncRequest.encode(out, ask);
      break;
    case "check":
      throw new Error("a check stands only in a multi");
    default:
      out.int(OpCode[ask.type]);
      existsRequest.encode(out, ask);
  }
}

function decodeAnswer(body: JuteReader, ask: Ask): Answer {
  switch (ask.type) {
    case "create":
      return { type: "path", path: createResponse.decode(body).path };
    case "setData":
    case "exists":
      return { type: "stat", stat: stat.decode(body) };
    case "getData": {
      const { data, stat: found } = getDataResponse.decode(body);
      return { type: "data", data: data === null ? "null" : Buffer.from(data).toString(), stat: found };
    }
    case "getChildren":
      return { type: "children", children: [...getChildrenResponse.decode(body).children].sort() };
    case "multi":
      return { type: "results", results: multiResponse.decode(body).results };
    default:
      return { type: "none" };
  }
}

function zxidBig(zxid: number): bigint {
  return (BigInt(Math.floor(zxid / 0x1_0000_0000)) << 32n) | BigInt(zxid % 0x1_0000_0000);
}
