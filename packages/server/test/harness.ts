/** A member on a clock, a disk and connections that the test moves by hand. */
import {
  type Codec,
  connectRequest,
  JuteReader,
  JuteWriter,
  OPEN_ACL,
  OpCode,
  requestCodecs,
  type SessionId,
  watcherEvent,
} from "@rookery/protocol/client";
import type { RequestOf, RequestOpCode } from "@rookery/protocol/internal";
import { Clock, timersOn } from "@rookery/stage";
import { MemoryDisk, type MemoryEngine, openMemoryEngine } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import { SILENT } from "../src/logger.ts";
import type { Client } from "../src/member/clients/client.ts";
import { Member, type MemberPorts } from "../src/member/member.ts";
import { DEFAULT_OPTIONS, type ServerOptions } from "../src/options.ts";
import type { Runtime, Transport } from "../src/runtime-interfaces.ts";

export class HandRuntime implements Runtime {
  private readonly clock = new Clock();
  private readonly timers = timersOn((ms, call) => this.clock.after(ms, call));
  readonly after = this.timers.after;
  readonly every = this.timers.every;
  private deferred: (() => void)[] = [];

  constructor() {
    this.clock.now = 1_000_000;
  }

  get ms(): number {
    return this.clock.now;
  }

  wallMs(): number {
    return this.ms;
  }

  monotonicMs(): number {
    return this.ms;
  }

  defer(task: () => void): void {
    this.deferred.push(task);
  }

  /** Runs what was deferred and lets promises settle until nothing is left to do. */
  async settle(): Promise<void> {
    for (let quiet = 0; quiet < 8; quiet++) {
      const tasks = this.deferred;
      this.deferred = [];
      for (const task of tasks) task();
      if (tasks.length > 0) quiet = 0;
      await Promise.resolve();
    }
  }

  /** Moves the clock in steps, running each timer when it is due. */
  async advance(ms: number): Promise<void> {
    const { clock } = this;
    const end = clock.now + ms;
    while (clock.nextAt <= end) {
      clock.next()?.();
      await this.settle();
    }
    clock.now = end;
  }

  /** The process was paused or busy: time passed and no timer ran. */
  stall(ms: number): void {
    this.clock.now += ms;
  }
}

/** The client's end of a connection. It keeps the session that the server grants, and ignores replies and events. */
export class SessionTransport implements Transport {
  readonly address: string;
  readonly port: number;
  readonly lines: string[] = [];
  closed: "" | "ended" | "destroyed" = "";
  sessionId = 0n as SessionId;
  password: Uint8Array = new Uint8Array(16);
  timeoutMs = 0;
  private chunks: Buffer[] = [];
  /** How many more bytes must come before the next frame can be complete. */
  private missing = 0;
  private opened = false;

  constructor(address: string, port: number) {
    this.address = address;
    this.port = port;
  }

  write(bytes: Buffer): boolean {
    this.chunks.push(Buffer.from(bytes));
    this.missing -= bytes.length;
    if (this.missing > 0) return true;
    let rest = Buffer.concat(this.chunks);
    const endOfFrame = () => (rest.length < 4 ? 4 : 4 + rest.readInt32BE(0));
    for (let end = endOfFrame(); end <= rest.length; end = endOfFrame()) {
      if (this.opened) this.onFrame(rest.subarray(4, end));
      else this.onHandshake(rest.subarray(4, end));
      rest = rest.subarray(end);
    }
    this.chunks = [rest];
    this.missing = endOfFrame() - rest.length;
    return true;
  }

  pendingBytes(): number {
    return 0;
  }

  resume(): void {}

  end(): void {
    this.closed = "ended";
  }

  destroy(): void {
    this.closed = "destroyed";
  }

  /** The lines since the last call. */
  take(): string[] {
    return this.lines.splice(0);
  }

  protected onFrame(_frame: Buffer): void {}

  private onHandshake(frame: Buffer): void {
    this.opened = true;
    this.timeoutMs = frame.readInt32BE(4);
    this.sessionId = frame.readBigInt64BE(8) as SessionId;
    this.password = Uint8Array.from(frame.subarray(20, 36));
    this.lines.push(`${this.timeoutMs > 0 ? "opened" : "refused"}${frame[36] === 1 ? " read-only" : ""}`);
  }
}

/**
 * One reply or event, as a line: `3: zxid 5 err 0`, `event 1 /a`. The zxid is given by its counter: there is one epoch.
 */
export class HandTransport extends SessionTransport {
  client!: Client;
  /** Bytes that the peer has not read. */
  unread = 0;
  reads = true;
  resumed = 0;
  /** The body of the last reply. */
  body: Buffer = Buffer.alloc(0);
  private pending: Buffer[] = [];

  constructor(address = "10.0.0.1") {
    super(address, 1);
  }

  override write(bytes: Buffer): boolean {
    if (this.reads) return super.write(bytes);
    this.unread += bytes.length;
    this.pending.push(bytes);
    return false;
  }

  /** The peer reads what is pending. It goes on reading only if {@link reads} is true. */
  drain({ connections }: Member): void {
    for (const bytes of this.pending.splice(0)) super.write(bytes);
    this.unread = 0;
    connections.drained(this.client);
  }

  override pendingBytes(): number {
    return this.unread;
  }

  override resume(): void {
    this.resumed++;
  }

  protected override onFrame(frame: Buffer): void {
    const xid = frame.readInt32BE(0);
    const zxid = frame.readInt32BE(8);
    const err = frame.readInt32BE(12);
    this.body = frame.subarray(16);
    if (xid === -1) this.lines.push(eventLine(frame));
    else this.lines.push(`${xid}: zxid ${zxid} err ${err}${frame.length > 16 ? ` +${frame.length - 16}` : ""}`);
  }
}

export function eventLine(frame: Buffer): string {
  const { type, path } = watcherEvent.decode(new JuteReader(frame, 16));
  return `event ${type} ${path}`;
}

export interface Rig {
  readonly member: Member;
  readonly engine: MemoryEngine;
  readonly runtime: HandRuntime;
  readonly failures: Error[];
  connect(options?: {
    id?: bigint;
    password?: Uint8Array;
    timeoutMs?: number;
    address?: string;
  }): Promise<HandTransport>;
  /** One chunk of frames from a client, in a turn of its own. False once it may send no more. */
  send(to: HandTransport, ...frames: Buffer[]): boolean;
}

/** Sends frames until one has to wait in the inbox. Returns how many were dispatched. */
export function dispatched({ send }: Pick<Rig, "send">, to: HandTransport, frameOf: (xid: number) => Buffer): number {
  for (let count = 0; ; count++) {
    send(to, frameOf(count + 1));
    if (to.client.inbox.length > 0) return count;
  }
}

export async function rig(
  options: Partial<ServerOptions> = {},
  engine = openMemoryEngine({ tables: STATE_TABLES, disk: new MemoryDisk() }),
  ports: Partial<Pick<MemberPorts, "limits" | "bounds" | "logger">> = {},
): Promise<Rig> {
  const runtime = new HandRuntime();
  const opening = Member.open(
    { ...DEFAULT_OPTIONS, tickTimeMs: 1000, ...options },
    { engine, runtime, logger: SILENT, bootId: 1, jitterSeed: 1, secret: new Uint8Array(32), ...ports },
  );
  let open = false;
  const mark = () => {
    open = true;
  };
  opening.then(mark, mark);
  while (!open) await runtime.settle();
  const member = await opening;
  const failures: Error[] = [];
  member.onFailed = (error) => failures.push(error);
  const send = (to: HandTransport, ...frames: Buffer[]): boolean => {
    member.pump.begin(to.client);
    let open = true;
    for (const frame of frames) open = open && member.pump.receive(to.client, frame, 0, frame.length);
    member.pump.end(to.client);
    return open;
  };
  return {
    member,
    engine,
    runtime,
    failures,
    send,
    async connect({ id = 0n, password = new Uint8Array(16), timeoutMs = 10_000, address } = {}) {
      const transport = new HandTransport(address);
      transport.client = member.connections.accept(transport);
      const request = { protocolVersion: 0, lastZxidSeen: 0n, timeoutMs, sessionId: id, password, readOnly: false };
      send(transport, encode(connectRequest, request));
      await runtime.settle();
      return transport;
    },
  };
}

function encode<T>(codec: Codec<T>, value: T): Buffer {
  const out = new JuteWriter();
  codec.encode(out, value);
  return Buffer.from(out.take());
}

/** A request's frame: header, then what `body` writes. */
export function frame(xid: number, opcode: number, body: (out: JuteWriter) => void = () => {}): Buffer {
  const out = new JuteWriter();
  out.int(xid);
  out.int(opcode);
  body(out);
  return Buffer.from(out.take());
}

/** A well-formed request's frame. */
export function request<O extends RequestOpCode>(xid: number, op: O, record: RequestOf<O>): Buffer {
  return frame(xid, op, (out) => (requestCodecs[op] as Codec<unknown>).encode(out, record));
}

export const ask = {
  create: (xid: number, path: string, data = "", flags = 0) =>
    request(xid, OpCode.create, { path, data: Buffer.from(data), acl: OPEN_ACL, flags }),
  set: (xid: number, path: string, data: string | Buffer, version = -1) =>
    request(xid, OpCode.setData, { path, data: Buffer.from(data), version }),
  delete: (xid: number, path: string, version = -1) => request(xid, OpCode.delete, { path, version }),
  get: (xid: number, path: string, watch = false) => request(xid, OpCode.getData, { path, watch }),
  exists: (xid: number, path: string, watch = false) => request(xid, OpCode.exists, { path, watch }),
  children: (xid: number, path: string, watch = false) => request(xid, OpCode.getChildren, { path, watch }),
  ping: () => frame(-2, OpCode.ping),
  close: (xid: number) => frame(xid, OpCode.closeSession),
  auth: (xid: number, scheme: string, credentials: string) =>
    request(xid, OpCode.auth, { type: 0, scheme, auth: Buffer.from(credentials) }),
};
