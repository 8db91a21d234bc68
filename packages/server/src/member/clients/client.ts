/**
 * One connection as the member sees it: its identities, its session, its waiting requests and its replies.
 */
import { type JuteWriter, Permission } from "@rookery/protocol/client";
import type { AclList, AuthConfig, Identity, ReadBound, Transaction, TreeSession } from "@rookery/tree";
import type { KeeperReader } from "@rookery/tree/internal";
import { permits } from "@rookery/tree/internal";
import type { Transport } from "../../runtime-interfaces.ts";
import type { Stats } from "../metrics/stats.ts";
import type { Continuity } from "../sessions/failover-rules.ts";
import type { Session } from "../sessions/session.ts";
import type { SessionTable } from "../sessions/table.ts";
import { Vitals } from "./connection-liveness.ts";
import { ConnectionStats } from "./connection-stats.ts";
import { Dialect } from "./dialect.ts";
import type { Inbox } from "./inbox.ts";
import type { Outbox } from "./outbox.ts";
import type { ReplyQueue } from "./reply-queue.ts";

/** A write in flight. The member that answers the client has one, and so has the leader that proposed the write. */
export interface Proposal {
  readonly isWrite: true;
  /** The index of the write's log entry; 0 until the leader has given it one, and −1 if the leader has refused to. */
  index: number;
  /** What the leader decided. Undefined on other members. */
  transaction: Transaction | undefined;
  /** Undefined when no client of this member waits for the answer. */
  readonly client: Client | undefined;
  readonly session: ServerSession | undefined;
  readonly xid: number;
  readonly opcode: number;
  readonly receivedMs: number;
  /** A client's request, and its identities at the time. They are kept, since another leader may have to decide it. */
  buffer: Buffer | undefined;
  start: number;
  end: number;
  readonly identities: readonly Identity[];
  /** Only `OwnWrites` uses this link. */
  next: Proposal | undefined;
}

const NO_IDENTITIES: readonly Identity[] = [];

/** Creates every proposal, so that all have one hidden class in V8. The hot path reads them. */
export function proposalOf(
  client: Client | undefined,
  session: ServerSession | undefined,
  xid: number,
  opcode: number,
  receivedMs: number,
): Proposal {
  return {
    isWrite: true,
    index: 0,
    transaction: undefined,
    client,
    session,
    xid,
    opcode,
    receivedMs,
    buffer: undefined,
    start: 0,
    end: 0,
    identities: client?.identities ?? NO_IDENTITIES,
    next: undefined,
  };
}

/**
 * A request that waits behind writes of its session. It is a read with its frame, or an answer that is already known.
 */
export interface HeldRequest {
  readonly isWrite: false;
  readonly xid: number;
  readonly opcode: number;
  readonly receivedMs: number;
  /** The frame of a read; undefined for an answer that is already known. */
  readonly frame: Buffer | undefined;
  /** The code of the known answer, and the zxid in its header. */
  readonly code: number;
  readonly zxid: "applied" | "zero" | "none";
  readonly closes: boolean;
  /** False while a sync waits until everything is applied that the leader had committed. */
  ready: boolean;
  /** The estimated length of its reply; −1 until that is needed. */
  replyBytes: number;
  /** Memory is reserved for its reply, which therefore waits for nothing. */
  isReserved: boolean;
}

export type ServerSession = Session<Client>;
export type Sessions = SessionTable<Client>;

/** What the limits per client need to know of a connection. */
export interface Metered {
  /** Called before replies and events are sent. */
  sent(): void;
  mayWatch(count: number, isRestored: boolean): boolean;
  /** Whether its next request would wait for a rate. */
  isLimited(): boolean;
  closed(): void;
}

export type ClientState = "new" | "opening" | "open" | "closed";

export class Client implements KeeperReader {
  readonly transport: Transport;
  /**
   * When the connection was accepted: `openedMs` by the wall clock, for reports, and `acceptedMs` by the monotonic
   * clock.
   */
  readonly openedMs: number;
  readonly acceptedMs: number;
  identities: readonly Identity[];
  session: ServerSession | undefined = undefined;
  /** The session's entries up to this index are those of earlier connections. */
  grantIndex = 0;
  /** Whether the connection can outlive its leader, and which step of a failover it has reached. */
  continuity: Continuity = "unlogged";
  state: ClientState = "new";
  // `Readonly` lets other files read the fields of these parts, and change them only through their methods.
  readonly dialect: Readonly<Dialect> = new Dialect();
  readonly inbox: Readonly<Inbox>;
  readonly waiting: Readonly<ReplyQueue<Proposal | HeldRequest>>;
  readonly outbox: Readonly<Outbox>;
  readonly out: JuteWriter;
  readonly vitals: Readonly<Vitals> = new Vitals();
  stats: Readonly<ConnectionStats> = new ConnectionStats();
  /** It is among the clients that the pump will visit. */
  isReady = false;
  /** An authentication provider has yet to answer. No request of the client may be handled meanwhile. */
  isAuthenticating = false;
  /** Undefined unless there are limits per client. */
  meter: Metered | undefined = undefined;

  private readonly config: AuthConfig;
  private readonly totals: Stats;
  private readonly onOutput: (client: Client) => void;
  private readonly onRefused: (client: Client, bound: ReadBound) => void;

  constructor(
    transport: Transport,
    inbox: Inbox,
    waiting: ReplyQueue<Proposal | HeldRequest>,
    outbox: Outbox,
    openedMs: number,
    acceptedMs: number,
    config: AuthConfig,
    totals: Stats,
    onOutput: (client: Client) => void,
    onRefused: (client: Client, bound: ReadBound) => void,
  ) {
    this.transport = transport;
    this.inbox = inbox;
    this.waiting = waiting;
    this.outbox = outbox;
    this.out = outbox.out;
    this.openedMs = openedMs;
    this.acceptedMs = acceptedMs;
    this.identities = [{ scheme: "ip", id: transport.address }, ...(transport.identities ?? [])];
    this.config = config;
    this.totals = totals;
    this.onOutput = onOutput;
    this.onRefused = onRefused;
  }

  /** Whether the server holds back one of its requests. */
  get isWaiting(): boolean {
    const { inbox, waiting } = this;
    return inbox.length > 0 || inbox.awaitsFrameMemory || waiting.isParked || waiting.longRead !== undefined;
  }

  /** Whether its next request would wait for its rate or for the reading of replies, however idle the server is. */
  get isPaced(): boolean {
    return this.inbox.isPaced || this.waiting.isParked || this.outbox.awaitsReader || this.meter?.isLimited() === true;
  }

  get keeperFeatures(): number {
    return this.dialect.keeperFeatures;
  }

  get sessionHigh(): number {
    return this.session === undefined ? 0 : this.session.high;
  }

  get sessionLow(): number {
    return this.session === undefined ? 0 : this.session.low;
  }

  get treeSession(): TreeSession | undefined {
    return this.session?.tree;
  }

  /** Writes a reply that has a header and no body. */
  replyHeader(xid: number, zxidHigh: number, zxidLow: number, code: number): void {
    const { out } = this;
    out.int(16);
    out.int(xid);
    out.longParts(zxidHigh, zxidLow);
    out.int(this.dialect.translateCode(code));
    this.totals.responded(20);
    this.wrote();
  }

  mayWatch(count: number, isRestored: boolean): boolean {
    return this.meter?.mayWatch(count, isRestored) ?? true;
  }

  refused(bound: ReadBound): void {
    this.onRefused(this, bound);
  }

  notify(type: number, path: string, epoch: number, counter: number, acl: AclList): void {
    if (this.state !== "open" || !permits(acl, Permission.READ, this.identities, this.config, path)) return;
    this.event(type, path, epoch, counter);
  }

  notifyNow(type: number, path: string): void {
    if (this.state !== "open") return;
    this.event(type, path, -1, -1);
  }

  /** Counts a frame, and asks for a flush. */
  wrote(): void {
    this.stats.countSent();
    this.totals.metrics.packets_sent++;
    if (this.outbox.requestFlush()) this.onOutput(this);
  }

  private event(type: number, path: string, high: number, low: number): void {
    this.totals.notified(this.outbox.event(type, path, high, low));
    this.wrote();
  }
}
