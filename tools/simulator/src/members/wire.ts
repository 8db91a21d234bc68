/**
 * A client's connection to a member. Bytes keep their order in both directions, until either end closes the connection.
 */
import type { Client, Member, Transport } from "@rookery/server/internal";
import { type Stream, stream } from "@rookery/stage";
import { Violation } from "../violation.ts";
import type { Link } from "./link.ts";
import type { Process } from "./process.ts";

export interface WireHost {
  readonly now: number;
  after(delayUs: number, call: () => void): void;
  inProcess(sid: number, at: number, call: () => void): void;
}

/** The client's end. */
export interface WireEnd {
  onFrame(frame: Buffer): void;
  onClosed(): void;
}

/** What the kernel buffers for a connection that writes directly. */
const KERNEL_BYTES = 8192;

export class Wire implements Transport {
  readonly address: string;
  readonly port: number;
  readonly writeAtOnce: ((parts: Buffer[]) => number) | undefined;
  /** Undefined: bytes leave at once, and cost nothing. */
  private readonly link: Link | undefined;
  /** Bytes that have not left over the link. */
  private unsent = 0;
  private readonly host: WireHost;
  private readonly process: Process;
  private readonly life: number;
  private readonly clientEnd: WireEnd;
  private readonly chance: Stream;
  private readonly meanUs: number;
  private member: Member | undefined;
  private client: Client | undefined;
  private bytes: Buffer = Buffer.alloc(0);
  /** Frames that the member has not taken yet. */
  private readonly held: Buffer[] = [];
  private blocked = false;
  private lastToMember = 0;
  private lastToClient = 0;
  private clientClosed = false;
  private memberClosed = false;
  /** The connection drops everything, and neither end is notified. */
  private silent = false;

  constructor(
    host: WireHost,
    process: Process,
    number: number,
    id: number,
    meanUs: number,
    seed: number,
    end: WireEnd,
    link?: Link,
  ) {
    this.link = link;
    // The other connections are like those with TLS.
    this.writeAtOnce = link !== undefined && id % 2 === 0 ? (parts) => this.take(parts) : undefined;
    this.host = host;
    this.process = process;
    this.life = process.life;
    this.address = `10.0.0.${number}`;
    this.port = id;
    this.clientEnd = end;
    this.meanUs = meanUs;
    this.chance = stream(seed, "wire", number, id);
    if (process.serving === undefined) {
      this.memberClosed = true;
      this.toClient(() => this.closedAtClient());
    } else this.toMember(() => this.accepted());
  }

  // ── The client's end ───────────────────────────────────────────────────────────────────────────────────────

  send(frame: Buffer): void {
    if (!this.clientClosed) this.toMember(() => this.arrived(frame));
  }

  /** Called when the client closes the connection, or the network does. */
  close(): void {
    if (this.clientClosed) return;
    this.clientClosed = true;
    this.toMember(() => this.lost());
  }

  /** From now on the connection drops everything, and neither end is notified. */
  cut(): void {
    this.silent = true;
  }

  /** The client stops reading. What it has sent still arrives, and the member is not notified. */
  abandon(): void {
    this.clientClosed = true;
  }

  /** Whether the member that accepted the connection still runs, and has not been asked to stop. */
  get isMemberRunning(): boolean {
    return this.member !== undefined && !this.member.base.isDraining;
  }

  get isCut(): boolean {
    return this.silent;
  }

  /** Called when the member's process is gone. */
  processGone(silent: boolean): void {
    this.memberClosed = true;
    this.member = undefined;
    if (silent) this.silent = true;
    else this.toClient(() => this.closedAtClient());
  }

  // ── The member's end ───────────────────────────────────────────────────────────────────────────────────────

  write(bytes: Buffer): boolean {
    if (this.memberClosed) return false;
    this.checkLeader();
    const leftUs = this.link?.send(this.host.now, bytes.length);
    this.toClient(() => this.received(bytes), leftUs);
    if (leftUs === undefined) return false;
    this.unsent += bytes.length;
    // A connection that is cut sends nothing, and so never drains.
    this.inMember(leftUs, () => this.silent || this.left(bytes.length));
    return false;
  }

  /** Any byte would keep the client from timing out, while another leader may expire its session. */
  private checkLeader(): void {
    const { member, client } = this;
    if (member === undefined || member.role.hasLeader || member.role.isReadOnly) return;
    // The last replies of a connection that ends are harmless.
    if (member.base.isEnding || client?.session?.gone === true) return;
    throw new Violation("I14", `${this.process.sid} has no leader, and answers the client at ${this.address}`);
  }

  private take(parts: Buffer[]): number {
    const all = Buffer.concat(parts);
    const taken = all.subarray(0, Math.max(0, KERNEL_BYTES - this.unsent));
    if (taken.length > 0) this.write(taken);
    return taken.length;
  }

  private left(bytes: number): void {
    const wasPending = this.pendingBytes() > 0;
    this.unsent -= bytes;
    if (wasPending && this.pendingBytes() === 0 && this.client !== undefined)
      this.member?.connections.drained(this.client);
  }

  pendingBytes(): number {
    return Math.max(0, this.unsent - (this.writeAtOnce === undefined ? 0 : KERNEL_BYTES));
  }

  resume(): void {
    this.blocked = false;
    this.inMember(this.host.now, () => this.feed());
  }

  end(): void {
    if (this.memberClosed) return;
    this.memberClosed = true;
    this.toClient(() => this.closedAtClient());
  }

  destroy(): void {
    this.end();
  }

  private accepted(): void {
    const member = this.process.serving;
    if (member === undefined) {
      this.memberClosed = true;
      this.toClient(() => this.closedAtClient());
      return;
    }
    this.member = member;
    this.client = member.connections.accept(this);
  }

  private arrived(frame: Buffer): void {
    if (this.member === undefined || this.memberClosed) return;
    this.held.push(frame);
    this.feed();
  }

  private feed(): void {
    const { member, client, held } = this;
    if (this.blocked || held.length === 0 || member === undefined || client === undefined) return;
    member.pump.begin(client);
    while (!this.blocked && !this.memberClosed && held.length > 0) {
      const frame = held.shift() as Buffer;
      this.blocked = !member.pump.receive(client, frame, 0, frame.length);
    }
    member.pump.end(client);
  }

  private lost(): void {
    if (this.client !== undefined && this.member !== undefined) this.member.connections.closed(this.client);
    this.memberClosed = true;
  }

  // ── Between ────────────────────────────────────────────────────────────────────────────────────────────────

  private toMember(call: () => void): void {
    const at = Math.max(this.lastToMember, this.host.now + this.delay());
    this.lastToMember = at + 1;
    this.inMember(at, () => {
      if (!this.silent) call();
    });
  }

  private inMember(at: number, call: () => void): void {
    const { process, life } = this;
    this.host.inProcess(process.sid, at, () => {
      if (process.life === life) call();
    });
  }

  private toClient(call: () => void, leftUs = this.host.now): void {
    const at = Math.max(this.lastToClient, leftUs + this.delay());
    this.lastToClient = at + 1;
    this.host.after(at - this.host.now, () => {
      if (!this.silent && !this.clientClosed) call();
    });
  }

  private received(bytes: Buffer): void {
    this.bytes = this.bytes.length === 0 ? bytes : Buffer.concat([this.bytes, bytes]);
    while (this.bytes.length >= 4 && !this.clientClosed) {
      const end = 4 + this.bytes.readInt32BE(0);
      if (this.bytes.length < end) return;
      const frame = this.bytes.subarray(4, end);
      this.bytes = this.bytes.subarray(end);
      this.clientEnd.onFrame(frame);
    }
  }

  private closedAtClient(): void {
    this.clientClosed = true;
    this.clientEnd.onClosed();
  }

  private delay(): number {
    return 20 + this.chance.around(this.meanUs);
  }
}
