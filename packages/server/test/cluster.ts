/**
 * An ensemble in one process: members on one clock, disks in memory, and a network that the test drives. Nothing
 * happens by itself or by chance, so each run is the same.
 */
import { CREATOR_ALL_ACL, connectRequest, JuteReader, JuteWriter, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { STAT_BYTES } from "@rookery/protocol/internal";
import { isBulk } from "@rookery/protocol/internal/peer";
import type { PeerMessage } from "@rookery/protocol/peer";
import { INSTANT, NO_DICE, PeerLinks } from "@rookery/stage";
import { MemoryDisk, type MemoryEngine, openMemoryEngine, type Survivors } from "@rookery/storage";
import { ENSEMBLE_DEFAULTS } from "@rookery/testkit/ensemble-options";
import { STATE_TABLES } from "@rookery/tree";
import { NO_HANDLERS, type PeerNetwork } from "../src/ensemble/peer-network-interface.ts";
import { type Logger, SILENT } from "../src/logger.ts";
import type { Client } from "../src/member/clients/client.ts";
import { Member, type MemberPorts } from "../src/member/member.ts";
import { DEFAULT_OPTIONS, type EnsembleMember, type EnsembleOptions, type ServerOptions } from "../src/options.ts";
import type { Runtime } from "../src/runtime-interfaces.ts";
import { ask, eventLine, HandRuntime, request, SessionTransport } from "./harness.ts";

// ── Network ──────────────────────────────────────────────────────────────────────────────────────────────────

/** The highest id that a test may give a server. */
const SID_MAX = 9;

/** Carries encoded messages, in order, and by default without delay. */
class HandNetwork extends PeerLinks {
  /** Sees each message before it is sent, and may replace it, or drop it by returning undefined. */
  pass: (message: PeerMessage, from: number, to: number) => PeerMessage | undefined = (message) => message;
  /** The leader that each member has last named to its connections. */
  readonly followed = new Map<number, number>();
  /** The reason for which the connections would reject these members. */
  rejection: (members: readonly EnsembleMember[]) => string | undefined = () => undefined;
  /** The version of the peer protocol that a member is said to speak, if it is not the newest. */
  readonly protocols = new Map<number, number>();
  private bulkBreaks = 0;

  constructor(runtime: HandRuntime) {
    super(NO_DICE, SID_MAX, INSTANT, true, {
      now: () => 0,
      isOpen: (sid) => this.listens(sid),
      after: (_, call) => runtime.defer(call),
      inProcess: (_sid, _at, call) => runtime.defer(call),
    });
  }

  override breakBulk(a: number, b: number): void {
    this.bulkBreaks++;
    super.breakBulk(a, b);
  }

  open(sid: number): PeerNetwork {
    const port = this.networkOf(sid, NO_HANDLERS, () => true);
    const { send } = port;
    return Object.assign(port, {
      send: (to: number, message: PeerMessage) => {
        const { bulkBreaks } = this;
        const passed = this.link(sid, to).alive ? this.pass(message, sid, to) : undefined;
        // If `pass` has broken the connection, the message was on it.
        if (passed !== undefined && (!isBulk(passed) || this.bulkBreaks === bulkBreaks)) send(to, passed);
      },
      congested: () => false,
      protocolOf: (other: number) => this.protocols.get(other),
      follow: (leader: number) => void this.followed.set(sid, leader),
      objectionToMembers: (members: readonly EnsembleMember[]) => this.rejection(members),
    });
  }
}

// ── Clients ──────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * One connection of a client, and the line that each reply makes: `1: /a` for a create, `2: "x"` for data, `3: a b` for
 * children, `4: ok`, `5: error -101`, `event 1 /a`; `opened` or `refused` for a connect response, with ` read-only`
 * behind.
 */
export class ClusterClient extends SessionTransport {
  readonly sid: number;
  /** The header's zxid of each reply, by xid. */
  readonly zxids = new Map<number, bigint>();
  /** The highest zxid a reply has shown. */
  lastZxid = 0n;
  /** Takes replies and events, which then make no lines. */
  onReply: ((frame: Buffer) => void) | undefined;
  private readonly member: Member;
  private readonly runtime: HandRuntime;
  private readonly client: Client;
  private readonly frames: Buffer[] = [];
  private reads = true;
  /** The connect request has been sent. */
  private asked = false;
  private readonly opcodes = new Map<number, number>();

  constructor(member: Member, runtime: HandRuntime, sid: number, port: number) {
    super("10.0.1.1", port);
    this.member = member;
    this.runtime = runtime;
    this.sid = sid;
    this.client = member.connections.accept(this);
  }

  /** One chunk of frames; what the server does not take yet waits until it does. */
  send(...frames: Buffer[]): void {
    for (const frame of frames) {
      if (this.asked) this.opcodes.set(frame.readInt32BE(0), frame.readInt32BE(4));
      this.asked = true;
      this.frames.push(frame);
    }
    this.pump();
  }

  private pump(): void {
    const { member } = this;
    member.pump.begin(this.client);
    while (this.reads && this.closed === "" && this.frames.length > 0) {
      const frame = this.frames.shift() as Buffer;
      this.reads = member.pump.receive(this.client, frame, 0, frame.length);
    }
    member.pump.end(this.client);
  }

  /** The client disconnects without closing its session. */
  disconnect(): void {
    this.closed = "destroyed";
    this.member.connections.closed(this.client);
  }

  override resume(): void {
    this.reads = true;
    this.runtime.defer(() => this.pump());
  }

  protected override onFrame(frame: Buffer): void {
    if (this.onReply !== undefined) {
      this.onReply(frame);
      return;
    }
    const xid = frame.readInt32BE(0);
    const zxid = frame.readBigInt64BE(4);
    const code = frame.readInt32BE(12);
    const body = new JuteReader(frame, 16);
    if (xid === -1) {
      this.lines.push(eventLine(frame));
      return;
    }
    this.zxids.set(xid, zxid);
    if (zxid > this.lastZxid) this.lastZxid = zxid;
    this.lines.push(`${xid}: ${code === 0 ? bodyText(this.opcodes.get(xid) ?? 0, frame, body) : `error ${code}`}`);
  }
}

function bodyText(opcode: number, frame: Buffer, body: JuteReader): string {
  if (frame.length === 16) return "ok";
  switch (opcode) {
    case OpCode.create:
      return body.string() ?? "";
    case OpCode.getData:
    case OpCode.reconfig:
      return JSON.stringify(Buffer.from(body.buffer() ?? []).toString("utf8"));
    case OpCode.getChildren:
      return Array.from({ length: body.int() }, () => body.string())
        .sort()
        .join(" ");
    case OpCode.multi:
      return multiText(body);
    default:
      return "ok";
  }
}

/** The type of each result; of a failed one its code. */
function multiText(body: JuteReader): string {
  const results: string[] = [];
  for (;;) {
    const type = body.int();
    const done = body.bool();
    const code = body.int();
    if (done) return results.join(" ");
    results.push(type === -1 ? `error ${body.int()}` : `${type}:${code}`);
    if (type === OpCode.create) body.string();
    else if (type === OpCode.setData) body.skip(STAT_BYTES);
  }
}

interface Reconfig {
  readonly joining?: string;
  readonly leaving?: string;
  readonly members?: string;
  /** The version that the change is for. */
  readonly from?: bigint;
}

/** An operation of a multi. */
type MultiOperation =
  | { readonly type: "create"; readonly path: string; readonly flags?: number }
  | { readonly type: "delete" | "set" | "check"; readonly path: string; readonly version?: number };

/** What a client can ask, beside what a standalone server is asked. */
export const requests = {
  ...ask,
  sync: (xid: number, path = "/") => request(xid, OpCode.sync, { path }),
  reconfig: (xid: number, { joining, leaving, members, from = -1n }: Reconfig) => {
    const servers = { joiningServers: joining ?? null, leavingServers: leaving ?? null, newMembers: members ?? null };
    return request(xid, OpCode.reconfig, { ...servers, curConfigId: from });
  },
  /** Readable and writable by the identities of the creator alone. */
  createPrivate: (xid: number, path: string) =>
    request(xid, OpCode.create, { path, data: Buffer.from("private"), acl: CREATOR_ALL_ACL, flags: 0 }),
  multi: (xid: number, ...operations: readonly MultiOperation[]) =>
    request(xid, OpCode.multi, { operations: operations.map(recordOf) }),
};

function recordOf(operation: MultiOperation) {
  const { path } = operation;
  if (operation.type === "create") {
    const { flags = 0 } = operation;
    return { type: OpCode.create, request: { path, data: Buffer.alloc(0), acl: OPEN_ACL, flags } };
  }
  const { type, version = -1 } = operation;
  if (type === "set") return { type: OpCode.setData, request: { path, data: Buffer.from("set"), version } };
  return type === "delete"
    ? { type: OpCode.delete, request: { path, version } }
    : { type: OpCode.check, request: { path, version } };
}

interface ConnectOptions {
  /** The session to resume. */
  readonly session?: { readonly sessionId: bigint; readonly password: Uint8Array };
  readonly timeoutMs?: number;
  readonly lastZxidSeen?: bigint;
  /** Whether the client accepts a server without a quorum. */
  readonly readOnly?: boolean;
}

// ── Members ──────────────────────────────────────────────────────────────────────────────────────────────────

/** One member, over the lives of its process. */
class Seat {
  readonly sid: number;
  engine: MemoryEngine;
  member: Member | undefined;
  port: PeerNetwork | undefined;
  /** Counts the starts of the process. Timers of earlier ones never fire. */
  life = 0;
  clients: ClusterClient[] = [];
  failure: Error | undefined;

  constructor(sid: number, engine: MemoryEngine) {
    this.sid = sid;
    this.engine = engine;
  }
}

export interface ClusterOptions {
  readonly voters?: number;
  readonly observers?: number;
  readonly options?: Partial<Omit<ServerOptions, "ensemble">>;
  readonly ensemble?: Partial<EnsembleOptions>;
  readonly ports?: Partial<Pick<MemberPorts, "logEntriesKept" | "limits" | "bounds" | "audit" | "isTakingOver">>;
  readonly logger?: Logger;
}

export class Cluster {
  readonly runtime = new HandRuntime();
  readonly network = new HandNetwork(this.runtime);
  readonly sids: number[];
  private readonly seats = new Map<number, Seat>();
  private readonly settings: ClusterOptions;
  private readonly members: readonly EnsembleMember[];
  private lives = 0;
  private connections = 0;

  /** Starts every member and waits until all of them serve clients. */
  static async start(settings: ClusterOptions = {}): Promise<Cluster> {
    const cluster = new Cluster(settings);
    for (const sid of cluster.sids) await cluster.restart(sid);
    if (settings.options?.autoJoin === true) for (const sid of cluster.sids) cluster.member(sid).identity?.permit();
    await cluster.untilAllServe();
    return cluster;
  }

  /** Nobody runs yet, and the disks are empty. */
  constructor(settings: ClusterOptions = {}) {
    const { voters = 3, observers = 0 } = settings;
    this.settings = settings;
    this.sids = Array.from({ length: voters + observers }, (_, at) => at + 1);
    this.members = this.sids.map((sid) => lineOf(sid, sid <= voters ? "participant" : "observer"));
    for (const sid of this.sids) this.seats.set(sid, new Seat(sid, openMemoryEngine({ tables: STATE_TABLES, sid })));
  }

  // ── Who is there ───────────────────────────────────────────────────────────────────────────────────────────

  member(sid: number): Member {
    const { member } = this.seat(sid);
    if (member === undefined) throw new Error(`server ${sid} is not running`);
    return member;
  }

  engine(sid: number): MemoryEngine {
    return this.seat(sid).engine;
  }

  isRunning(sid: number): boolean {
    return this.seat(sid).member !== undefined;
  }

  /** Why a member stopped by itself, if it did. */
  failure(sid: number): Error | undefined {
    return this.seat(sid).failure;
  }

  /** The serving leader of the highest epoch; 0 while there is none. */
  get leader(): number {
    let leader = 0;
    let epoch = -1;
    for (const sid of this.sids) {
      const member = this.seat(sid).member;
      if (member?.role.leading === undefined || !member.role.serving || member.replication.role.epoch <= epoch)
        continue;
      leader = sid;
      ({ epoch } = member.replication.role);
    }
    return leader;
  }

  /** The voters that serve and do not lead. */
  get followers(): number[] {
    return this.sids.filter((sid) => {
      const member = this.seat(sid).member;
      return member !== undefined && member.role.forwarding !== undefined && member.role.mode === "follower";
    });
  }

  /** Everybody but these, running or not. */
  others(...sids: number[]): number[] {
    return this.sids.filter((sid) => !sids.includes(sid));
  }

  serves(sid: number): boolean {
    return this.seat(sid).member?.role.serving ?? false;
  }

  // ── Time ───────────────────────────────────────────────────────────────────────────────────────────────────

  /** Lets everything happen that needs no time. */
  async settle(): Promise<void> {
    for (let round = 0; round < 4; round++) await this.runtime.settle();
  }

  async advance(ms: number): Promise<void> {
    await this.settle();
    await this.runtime.advance(ms);
    await this.settle();
  }

  /** Advances the clock until the condition holds. Resolves to the time that took, in milliseconds. */
  async until(isSo: () => boolean, withinMs = 60_000): Promise<number> {
    const begunMs = this.runtime.ms;
    await this.settle();
    while (!isSo()) {
      if (this.runtime.ms - begunMs >= withinMs) throw new Error(`not so within ${withinMs} ms: ${isSo}`);
      await this.advance(STEP_MS);
    }
    return this.runtime.ms - begunMs;
  }

  /** Until everybody that runs serves, under one leader. */
  untilAllServe(): Promise<number> {
    return this.until(() => {
      const { leader } = this;
      const running = this.sids.filter((sid) => this.isRunning(sid));
      return (
        leader > 0 && running.every((sid) => this.serves(sid) && this.member(sid).replication.role.leader === leader)
      );
    });
  }

  /**
   * Starts a server that the ensemble's server lines do not name, on an empty disk. Its own lines name it and the
   * servers of the beginning, unless others are given.
   */
  async add(sid: number, members: readonly number[] = this.members.map((member) => member.sid)): Promise<void> {
    this.seats.set(sid, new Seat(sid, openMemoryEngine({ tables: STATE_TABLES, sid, nonce: 1000 + ++this.lives })));
    this.sids.push(sid);
    await this.restart(sid, { members: [...members, sid].map((each) => lineOf(each, "participant")) });
  }

  // ── What happens to members ────────────────────────────────────────────────────────────────────────────────

  cut(...pairs: (readonly [number, number])[]): void {
    for (const [a, b] of pairs) this.network.cut([a], [b], true);
  }

  /** Cuts a member's connections to all others. */
  isolate(sid: number): void {
    this.network.cut([sid], this.sids, true);
  }

  heal(): void {
    this.network.heal();
  }

  /** What `from` sends to `to` stays on the wire until {@link release}; the connection does not break. */
  hold(from: number, to: number): void {
    this.network.hold(from, to);
  }

  release(from: number, to: number): void {
    this.network.release(from, to);
  }

  /** Power loss: what the disk had not completed is gone, but for `survivors`. */
  crash(sid: number, survivors?: Survivors): void {
    const seat = this.seat(sid);
    this.end(seat);
    seat.engine = seat.engine.crash(survivors);
  }

  /** Stops a member gracefully. The clock advances only if the member waits for it. */
  async stop(sid: number): Promise<void> {
    const seat = this.seat(sid);
    const { engine } = seat;
    let stopped = false;
    const stopping = this.member(sid)
      .stop()
      .then(() => engine.close())
      .finally(() => {
        stopped = true;
      });
    for (let round = 0; !stopped && round < 100; round++) await this.settle();
    await this.until(() => stopped);
    await stopping;
    this.end(seat);
    seat.engine = openMemoryEngine({ tables: STATE_TABLES, disk: engine.disk });
  }

  /** Starts a member that does not run, on the disk it has. It may have failed right away: {@link failure}. */
  async restart(sid: number, ensemble: Partial<EnsembleOptions> = {}): Promise<void> {
    const seat = this.seat(sid);
    if (seat.member !== undefined) throw new Error(`server ${sid} is running`);
    const { options, ports, logger = SILENT } = this.settings;
    const port = this.network.open(sid);
    const bootId = 7919 * ++this.lives;
    seat.life++;
    seat.port = port;
    seat.failure = undefined;
    const opening = Member.open(
      {
        ...DEFAULT_OPTIONS,
        tickTimeMs: 1000,
        ...options,
        ensemble: { ...ENSEMBLE_DEFAULTS, sid, members: this.members, ...this.settings.ensemble, ...ensemble },
      },
      {
        engine: seat.engine,
        runtime: this.runtimeOf(seat),
        logger,
        peers: port,
        bootId,
        jitterSeed: bootId,
        secret: Buffer.from(`${bootId}`.padEnd(32)),
        ...ports,
      },
    );
    let opened = false;
    opening.then(
      (member) => {
        opened = true;
        seat.member = member;
        member.onFailed = (error) => this.failed(seat, error);
        if (member.base.failure !== undefined) this.failed(seat, member.base.failure);
      },
      () => {
        opened = true;
      },
    );
    await this.until(() => opened);
    await opening;
  }

  /** The stopped or crashed member's disk is replaced by an empty one, or by what {@link backup} returned. */
  replaceDisk(sid: number, disk: MemoryDisk = new MemoryDisk()): void {
    const seat = this.seat(sid);
    if (seat.member !== undefined) throw new Error(`server ${sid} is running`);
    seat.engine.crash();
    seat.engine = openMemoryEngine({ tables: STATE_TABLES, sid, disk, nonce: 1000 + ++this.lives });
  }

  /** A copy of what the member's disk holds now. May be put back once, in the place of the disk it was made of. */
  backup(sid: number): MemoryDisk {
    const { disk } = this.engine(sid);
    const copy = new MemoryDisk();
    copy.meta = disk.meta;
    copy.entries.push(...disk.entries);
    copy.base = disk.base;
    for (const [name, table] of disk.tables) copy.tables.set(name, table.snapshot());
    copy.applied = disk.applied;
    copy.commitHint = disk.commitHint;
    return copy;
  }

  /** Every row of the member's durable state, once it holds everything applied. */
  async rows(sid: number): Promise<string[]> {
    let committed = false;
    void this.member(sid)
      .commits.commitNow()
      .then(() => {
        committed = true;
      });
    await this.until(() => committed);
    const snapshot = this.engine(sid).state.snapshot();
    const rows: string[] = [];
    for (const [table, name] of STATE_TABLES.entries()) {
      snapshot.scan(table, { from: Buffer.alloc(0), to: Buffer.alloc(2048, 0xff) }, (key, value) => {
        rows.push(`${name} ${Buffer.from(key).toString("hex")} ${Buffer.from(value).toString("hex")}`);
      });
    }
    snapshot.close();
    return rows;
  }

  // ── Clients ────────────────────────────────────────────────────────────────────────────────────────────────

  async connect(sid: number, options: ConnectOptions = {}): Promise<ClusterClient> {
    const { session, timeoutMs = 10_000, lastZxidSeen = 0n, readOnly = false } = options;
    const seat = this.seat(sid);
    const client = new ClusterClient(this.member(sid), this.runtime, sid, ++this.connections);
    seat.clients.push(client);
    const out = new JuteWriter();
    connectRequest.encode(out, {
      protocolVersion: 0,
      lastZxidSeen,
      timeoutMs,
      sessionId: session?.sessionId ?? 0n,
      password: session?.password ?? new Uint8Array(16),
      readOnly,
    });
    client.send(Buffer.from(out.take()));
    await this.settle();
    return client;
  }

  /** Connects, and consumes the line of the connect response. */
  async open(sid: number, options: ConnectOptions = {}): Promise<ClusterClient> {
    const client = await this.connect(sid, options);
    const [line] = client.take();
    if (line !== "opened") throw new Error(`server ${sid} answered ${line}`);
    return client;
  }

  /** Sends, lets everything happen that needs no time, and takes the lines. */
  async ask(client: ClusterClient, ...frames: Buffer[]): Promise<string[]> {
    client.send(...frames);
    await this.settle();
    return client.take();
  }

  // ── Lives ──────────────────────────────────────────────────────────────────────────────────────────────────

  private seat(sid: number): Seat {
    const seat = this.seats.get(sid);
    if (seat === undefined) throw new Error(`there is no server ${sid}`);
    return seat;
  }

  private failed(seat: Seat, error: Error): void {
    this.end(seat);
    seat.failure = error;
    seat.engine = seat.engine.crash();
  }

  private end(seat: Seat): void {
    seat.life++;
    seat.member = undefined;
    void seat.port?.close();
    seat.port = undefined;
    for (const client of seat.clients) client.closed ||= "destroyed";
    seat.clients = [];
  }

  /** The shared clock, as a process sees it until it ends. */
  private runtimeOf(seat: Seat): Runtime {
    const { runtime } = this;
    const { life } = seat;
    const lives = (task: () => void) => () => {
      if (seat.life === life) task();
    };
    return {
      wallMs: () => runtime.wallMs(),
      monotonicMs: () => runtime.monotonicMs(),
      defer: (task) => runtime.defer(lives(task)),
      every: (ms, task) => runtime.every(ms, lives(task)),
      after: (ms, task) => runtime.after(ms, lives(task)),
    };
  }
}

function lineOf(sid: number, role: EnsembleMember["role"]): EnsembleMember {
  return {
    sid,
    role,
    host: `10.0.0.${sid}`,
    peerPort: 2888,
    electionPort: 3888,
    clientHost: "0.0.0.0",
    clientPort: 2181,
    weight: 1,
    group: 0,
  };
}

/** The clock's step while a test waits, in milliseconds. */
const STEP_MS = 10;
