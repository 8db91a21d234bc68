/**
 * One connection to another member: the handshake, and then messages in both directions. The connection notices when it
 * has died. Its owner decides what that means, who may connect, and which of two connections stays.
 *
 * The first message of a control connection, and some later pings, are padded beyond one packet, as the hellos of IS-IS
 * are. So a link that drops large packets is a dead link, and not one on which everything works except writes. The
 * handshake itself is not padded: with `tcp_mtu_probing=1`, Linux repairs such a link, but needs just over the
 * handshake's timeout for that.
 */
import { isIP, type Socket } from "node:net";
import {
  encodePeerMessage,
  type Hello,
  PeerFrameSplitter,
  type PeerMessage,
  type Ping,
  ProtocolError,
  type WireMessage,
} from "@rookery/protocol/peer";
import { SocketOutput } from "../net/socket-output.ts";
import type { EnsembleMember } from "../options.ts";
import type { Runtime, Timer } from "../runtime-interfaces.ts";
import type { Proof } from "../secure/acceptor.ts";
import { InterruptedError } from "../secure/handshake-error.ts";
import { plainAddress } from "../sockets/connection.ts";
import { ensembleProof, type InitialMember } from "./ensemble-proof.ts";
import { mayLeadToMember } from "./learned-address.ts";
import type { PeerBounds } from "./peer-bounds.ts";
import type { Dialled, Secured } from "./peer-security.ts";
import { type Refusal, type Rejection, refusalOf, rejection } from "./rejection.ts";

export type Plane = Hello["plane"];

/** The default of {@link PeerBounds.congestedBytes}. */
const CONGESTED_BYTES = 1 << 20;
/** The default of {@link PeerBounds.paddingBytes}. */
const PADDING_BYTES = 9216;
/** At every so many checks, a padded ping is sent, also if the connection carries small messages. */
const PADDED_EVERY_CHECKS = 8;
/**
 * The timeout of connecting and handshake together, from when the address is known, and the timeout for sending a
 * rejection, in milliseconds.
 */
const HANDSHAKE_MS_MAX = 3000;
const REJECTION_TIMEOUT_MS = 1000;
/** The longest frame before the handshake is complete. A handshake needs no more. */
const HANDSHAKE_BYTES_MAX = 16_384;
/**
 * How long a connection is idle, in milliseconds, before the system begins to check that the other host is still there.
 */
const KEEP_ALIVE_MS = 5000;
/**
 * How many consecutive checks may find that no byte was read. Above the first number, the other side counts as dead.
 * From the second on, messages prefer another connection.
 */
const SILENT_CHECKS_MAX = 4;
const SILENT_CHECKS_SUSPECT = 2;

export interface ConnectionOwner {
  /**
   * Runs TLS or authentication before the first message; undefined if there is neither. Rejects with a reason for
   * operators. It must remove its listeners, and lose no bytes that the other side sends afterwards.
   */
  readonly secure: ((socket: Socket, dialled: Dialled | undefined) => Promise<Secured>) | undefined;
  /** The highest version of the peer protocol that this side speaks. */
  readonly protoMax: number;
  readonly runtime: Runtime;
  readonly bounds: PeerBounds;
  helloTo(sid: number, plane: Plane, connection: PeerConnection): Hello;
  /** Why this member cannot talk to the other one; undefined when it can, or if it has closed the connection. */
  check(hello: Hello, connection: PeerConnection): Rejection | undefined;
  onEstablished(connection: PeerConnection, hello: Hello): void;
  /** The connection has become {@link PeerConnection.isProven}. */
  onProven(connection: PeerConnection): void;
  onMessage(connection: PeerConnection, message: PeerMessage): void;
  /** Called after `onEstablished`, and after all `onMessage` calls that came from the same bytes. */
  onTurnEnd(): void;
  onDrained(connection: PeerConnection): void;
  /** A ping has come over an established connection. It may have addresses, or report that the other side stops. */
  onPing(connection: PeerConnection, ping: Ping): void;
  /** One of the two members has refused the other. `onClosed` follows. */
  onRefused(connection: PeerConnection, refusal: Refusal): void;
  /** Called once, and never from within a call by the owner. `reason` is for the log. */
  onClosed(connection: PeerConnection, reason: string): void;
}

export class PeerConnection {
  /** The other member's id; 0 while it is not known. */
  sid: number;
  plane: Plane;
  /** The other side's address, once there is a connection. */
  address: string;
  /** Whether this side opened the connection. */
  readonly dialled: boolean;
  /** The name or address by which this side called the other; undefined if the other side called. */
  readonly host: string | undefined;
  /** The other side's handshake message. */
  hello: Hello | undefined;
  established = false;
  /** A message has arrived behind the handshake, so the other side's padding has passed the link. */
  isProven = false;
  /** When it was established, by the monotonic clock. */
  establishedMs = Number.POSITIVE_INFINITY;
  /** Why one of the two sides has refused the other, if one has. */
  refusal: Refusal | undefined;
  /** The code of the socket's error, if there was one. */
  errorCode: string | undefined;
  /** The first address of the host that was dialled, once it is known. */
  triedAddress: string | undefined;
  /** The other side has violated the peer protocol. */
  malformed = false;
  /** The connection was refused, or the host name does not exist. */
  absent = false;
  /** The name server has failed to answer for the name. */
  unresolved = false;
  /** Nothing is sent or received any more. */
  ended = false;
  /** What the connection itself proves of the other side; undefined without TLS. */
  proof: Proof | undefined;
  private socket: Socket;
  private readonly owner: ConnectionOwner;
  private readonly congestedBytes: number;
  private readonly splitter = new PeerFrameSplitter(HANDSHAKE_BYTES_MAX);
  private readonly closed: Promise<void>;
  private deadline: Timer | undefined;
  /** The version of the protocol that both sides agreed on; 0 before that. */
  proto = 0;
  private reason = "closed by the other side";
  private delivered = false;
  /** The owner is handling a message. An exception then is no protocol error. */
  private handling = false;
  /** TLS or authentication is under way, and no message may come yet. */
  private securing = false;
  /** Undefined until messages may be sent. */
  private output: SocketOutput | undefined;
  private congestion = false;
  private wroteSinceCheck = false;
  private silentChecks = 0;
  private checks = 0;

  /** @param dialled - The member to which the socket is being connected; undefined for a socket that was accepted. */
  constructor(socket: Socket, dialled: (Dialled & { readonly plane: Plane }) | undefined, owner: ConnectionOwner) {
    this.socket = socket;
    this.owner = owner;
    this.congestedBytes = owner.bounds.congestedBytes ?? CONGESTED_BYTES;
    this.dialled = dialled !== undefined;
    this.host = dialled?.host;
    this.sid = dialled?.sid ?? 0;
    this.plane = dialled?.plane ?? "control";
    this.address = plainAddress(socket.remoteAddress ?? "");
    socket.setNoDelay(true);
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    socket.on("error", this.onError);
    this.closed = new Promise((resolve) => {
      const onClosed = () => {
        this.ended = true;
        this.deadline?.stop();
        this.owner.onClosed(this, this.reason);
        resolve();
      };
      // The reason for the close may become known a moment later.
      socket.on("close", () => (this.securing ? owner.runtime.defer(onClosed) : onClosed()));
    });
    if (dialled === undefined) {
      this.begin(undefined);
    } else {
      socket.once("connect", () => {
        this.address = plainAddress(socket.remoteAddress ?? "");
        this.begin(dialled);
      });
    }
    // Looking up a name may take longer than everything else, and says nothing about the other member. So the time
    // counts from the end of the look-up.
    // mutation: timeout-after-lookup
    if (dialled === undefined || isIP(dialled.host) !== 0) this.startHandshakeTimeout();
    else socket.once("lookup", () => this.startHandshakeTimeout());
    socket.once("lookup", (_error: Error | null, address: string | undefined) => {
      this.triedAddress = address || undefined;
    });
  }

  /** Whether the member may be at an address that this connection has shown. A proxy on this machine hides it. */
  mayLeadTo({ peerPort }: EnsembleMember, address = this.address): boolean {
    const { localAddress, localPort = 0 } = this.socket;
    const local = localAddress === undefined ? undefined : { host: plainAddress(localAddress), port: localPort };
    return mayLeadToMember({ host: address, port: peerPort }, local);
  }

  get refused(): boolean {
    return this.refusal !== undefined;
  }

  /** Runs TLS and authentication on the connected socket, and then starts the message exchange. */
  private begin(dialled: (Dialled & { readonly plane: Plane }) | undefined): void {
    const { secure } = this.owner;
    if (secure === undefined) {
      this.startExchange(this.socket, dialled);
      return;
    }
    this.securing = true;
    secure(this.socket, dialled).then(
      ({ socket, proof }) => {
        this.securing = false;
        this.proof = proof;
        if (socket !== this.socket) socket.on("error", this.onError);
        if (this.ended || socket.destroyed) socket.destroy();
        else this.startExchange(socket, dialled);
      },
      (error: Error) => {
        if (this.ended) return;
        this.destroy("refused");
        this.onRefused({
          ...rejection(error.message),
          isRemote: false,
          isInterrupted: error instanceof InterruptedError,
        });
      },
    );
  }

  private startExchange(socket: Socket, dialled: (Dialled & { readonly plane: Plane }) | undefined): void {
    this.socket = socket;
    socket.on("data", (chunk: Buffer) => this.onData(chunk));
    this.output = new SocketOutput(socket, () => this.onDrain());
    // TLS or authentication may have paused the socket.
    socket.resume();
    if (dialled !== undefined) this.write(this.owner.helloTo(dialled.sid, dialled.plane, this));
  }

  private readonly onError = (
    error: NodeJS.ErrnoException & { readonly errors?: readonly NodeJS.ErrnoException[] },
  ) => {
    // A name with several addresses has an error for each.
    this.absent = (error.errors ?? [error]).every(({ code = "" }) => ABSENT_CODES.includes(code));
    this.unresolved = error.code === "EAI_AGAIN";
    if (this.ended) return;
    this.reason = error.message;
    this.errorCode = error.code;
  };

  private onRefused(refusal: Refusal): void {
    this.refusal = refusal;
    this.owner.onRefused(this, refusal);
  }

  private startHandshakeTimeout(): void {
    if (this.ended) return;
    this.deadline = this.owner.runtime.after(HANDSHAKE_MS_MAX, () =>
      this.destroy(this.address === "" ? "no connection in time" : NO_HANDSHAKE),
    );
  }

  /**
   * The proof that server `caller` sends on this connection if it has the data of the ensemble with these initial
   * members.
   */
  proofOf(caller: number, founders: readonly InitialMember[]): Uint8Array | undefined {
    return ensembleProof(this.socket, founders, caller);
  }

  /** Whether so much waits to be sent that other messages should wait. */
  get congested(): boolean {
    return (this.output?.pendingBytes ?? 0) > this.congestedBytes;
  }

  /** Whether nothing has arrived for a while, although the other side sends regularly. */
  get isSuspect(): boolean {
    return this.silentChecks >= SILENT_CHECKS_SUSPECT;
  }

  /** Sends a frame, whole or in parts, in one write with all others of this event-loop iteration. */
  send(frame: Uint8Array | readonly Uint8Array[]): void {
    const { output } = this;
    if (this.ended || output === undefined) return;
    this.wroteSinceCheck = true;
    if (frame instanceof Uint8Array) output.add(frame);
    else {
      for (const part of frame) output.add(part);
    }
    const waiting = output.pendingBytes;
    if (waiting > this.owner.bounds.outputBytesMax) this.destroy(`${waiting} bytes wait to be sent`);
    else if (waiting > this.congestedBytes) this.congestion = true;
  }

  /** Must be called periodically. Sends a ping if the connection is idle, and closes it if the other side is silent. */
  check(): void {
    if (!this.established || this.ended) return;
    if (++this.silentChecks > SILENT_CHECKS_MAX) {
      this.destroy(this.isProven ? "silent for too long" : NOTHING_AFTER_HANDSHAKE);
      return;
    }
    // mutation: padded-pings
    if (++this.checks % PADDED_EVERY_CHECKS === 0) this.sendPadding();
    if (!this.wroteSinceCheck) this.send(PING);
    this.wroteSinceCheck = false;
  }

  private sendPadding(): void {
    const { paddingBytes = PADDING_BYTES } = this.owner.bounds;
    if (this.plane !== "control" || paddingBytes <= 0) return;
    // The end of the handshake must not share a packet with the padding.
    // mutation: handshake-ahead-of-padding
    this.output?.flush();
    this.write({ type: "ping", paddingBytes });
  }

  /** Closes the connection at once. What waits to be sent is lost. */
  destroy(reason: string): void {
    if (this.ended) return;
    this.ended = true;
    this.reason = reason;
    this.socket.destroy();
  }

  /** Resolves when the system has closed the socket. */
  whenClosed(): Promise<void> {
    return this.closed;
  }

  private onData(chunk: Buffer): void {
    if (this.ended) return;
    this.silentChecks = 0;
    if (this.hello === undefined && chunk[0] === 0x16 && chunk[1] === 0x03) {
      this.onMalformed("TLS, and this server has neither sslQuorum nor portUnification");
      return;
    }
    try {
      this.splitter.push(chunk, this.onWireMessage);
    } catch (error) {
      if (this.handling || !(error instanceof ProtocolError)) throw error;
      this.onMalformed(error.message);
    }
    if (this.delivered) {
      this.delivered = false;
      this.owner.onTurnEnd();
    }
  }

  private readonly onWireMessage = (message: WireMessage): boolean => {
    if (this.established && !this.isProven) {
      this.isProven = true;
      this.owner.onProven(this);
    }
    switch (message.type) {
      case "hello":
        this.onHello(message);
        break;
      case "helloAck":
        this.onHelloAck(message.proto);
        break;
      case "helloReject":
        this.destroy("refused");
        this.onRefused(refusalOf(message));
        break;
      case "ping":
        if (this.established) this.owner.onPing(this, message);
        break;
      default:
        if (!this.established) {
          this.onMalformed(`${message.type} before the handshake`);
        } else {
          this.delivered = true;
          this.handling = true;
          this.owner.onMessage(this, message);
          this.handling = false;
        }
    }
    return !this.ended;
  };

  private onMalformed(what: string): void {
    this.malformed = true;
    this.destroy(`malformed: ${what}`);
  }

  private onHello(hello: Hello): void {
    if (this.hello !== undefined) {
      this.onMalformed("a second hello");
      return;
    }
    this.hello = hello;
    const refused = this.owner.check(hello, this);
    if (this.ended) return;
    if (refused !== undefined) {
      this.refuse(refused);
      return;
    }
    if (!this.dialled) {
      this.sid = hello.fromSid;
      this.plane = hello.plane;
      this.write(this.owner.helloTo(hello.fromSid, hello.plane, this));
    }
    this.proto = Math.min(hello.protoMax, this.owner.protoMax);
    this.write({ type: "helloAck", proto: this.proto });
  }

  private onHelloAck(proto: number): void {
    if (this.established || this.hello === undefined || this.proto === 0 || proto !== this.proto) {
      this.onMalformed(`version ${proto} acknowledged where ${this.proto} was agreed`);
      return;
    }
    this.deadline?.stop();
    // mutation: padding-first
    this.sendPadding();
    this.established = true;
    this.establishedMs = this.owner.runtime.monotonicMs();
    this.splitter.frameBytesMax = this.owner.bounds.frameBytesMax;
    this.delivered = true;
    this.handling = true;
    this.owner.onEstablished(this, this.hello);
    this.handling = false;
  }

  /**
   * Whatever the other side still sends is read and thrown away. If the socket were closed with unread bytes, the
   * refusal might not arrive.
   */
  private refuse(refused: Rejection): void {
    this.write({ type: "helloReject", ...refused });
    this.ended = true;
    this.reason = "refused";
    this.output?.flush();
    this.socket.end();
    this.deadline?.stop();
    this.deadline = this.owner.runtime.after(REJECTION_TIMEOUT_MS, () => this.socket.destroy());
    this.onRefused({ ...refused, isRemote: false });
  }

  private write(message: WireMessage): void {
    this.send(encodePeerMessage(message));
  }

  private onDrain(): void {
    if (this.ended || !this.congestion || this.congested) return;
    this.congestion = false;
    this.owner.onDrained(this);
  }
}

const ABSENT_CODES: readonly string[] = ["ENOTFOUND", "ECONNREFUSED"];
const HANGS_OR_MTU = "the server hangs, or the link drops large packets (check the MTU)";
/** Certificates need large packets too. */
const NO_HANDSHAKE = `no handshake in time: ${HANGS_OR_MTU}`;
const NOTHING_AFTER_HANDSHAKE = `silent since the handshake: ${HANGS_OR_MTU}`;
const PING = encodePeerMessage({ type: "ping" });
