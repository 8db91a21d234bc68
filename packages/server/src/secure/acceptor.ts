/**
 * Turns an accepted TCP connection into one over TLS, or into a plain one where both are welcome. The first bytes tell which it is. The
 * owner decides whom to serve.
 *
 * Only a few handshakes are under way at a time. Each takes a millisecond or two of the only thread, and a thousand clients at once must
 * not make a leader miss its heartbeats.
 *
 * **Invariant**: every socket taken in is handed out once or closed, in bounded time.
 */
import type { X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { subjectName } from "@rookery/credentials";
import { isFor } from "@rookery/credentials/internal";
import type { Runtime, Timer } from "../member/base/ports.ts";
import { plainAddress } from "../net/connection.ts";
import { describeHandshakeError } from "./handshake-error.ts";
import { type PeerChain, peerChainOf } from "./peer-chain.ts";
import type { TlsIdentity } from "./tls-identity.ts";

const HANDSHAKES_AT_ONCE = 4;
/**
 * How long a handshake may hold one of these slots, in milliseconds. The handshake of a client that answers slowly goes on without a
 * slot.
 */
const SLOT_MS = 100;
const HANDSHAKE_MS_MAX = 10_000;
/**
 * The longest certificate name that is accepted. Requests to the leader carry the client's name, so it must be short. No real name is
 * longer.
 */
const NAME_LENGTH_MAX = 4096;
/**
 * The first byte of a TLS handshake, and the first byte of its version. No frame of a client or a server begins with them, and no
 * four-letter word.
 */
const HANDSHAKE = 0x16;
const VERSION = 0x03;

const LEFT = "it disconnected during the handshake: perhaps it does not trust this server's certificate";

/** What is known of the other side when its connection is handed out. */
export interface Proof {
  /** Whether the other side uses TLS. */
  readonly secure: boolean;
  /** Undefined if the other side has shown no certificate, or was not asked for one. */
  readonly certificate: X509Certificate | undefined;
  /** The name in the certificate, as ZooKeeper prints it. */
  readonly subject: string | undefined;
  /** Why the other side must not be served, for people; undefined if it may be served. */
  readonly rejection: string | undefined;
}

export type Admit = (socket: Socket, proof: Proof) => void;

const PLAIN: Proof = { secure: false, certificate: undefined, subject: undefined, rejection: undefined };

export interface AcceptorPorts {
  readonly identity: TlsIdentity;
  readonly runtime: Runtime;
  /** Called when a connection was closed and will not be handed out. */
  readonly onRefused: (address: string, reason: string) => void;
  /** Whether `checkClientHostNames` concerns the address from which a connection comes. */
  readonly checksAddresses: boolean;
  /** How many handshakes may be under way or wait; 0 means no limit. Above that, connections are closed. */
  readonly outstandingMax?: number;
  /** Called, before `onRefused`, when a connection is closed because of that bound. */
  readonly onExceeded?: () => void;
}

interface Incoming {
  readonly socket: Socket;
  readonly address: string;
  readonly key: string;
  readonly admit: Admit;
  readonly onRefused: (address: string, reason: string) => void;
  timer: Timer | undefined;
  /** Whether the handshake has begun, and whether it holds one of the few slots. */
  begun: boolean;
  hasSlot: boolean;
}

export class TlsAcceptor {
  private readonly ports: AcceptorPorts;
  private readonly server: Server;
  /** The sockets that are not handed out yet, by the endpoints of their connection. */
  private readonly incomingSockets = new Map<string, Incoming>();
  private waiting: Incoming[] = [];
  private slots = 0;
  private beginning = false;

  constructor(ports: AcceptorPorts) {
    this.ports = ports;
    const { identity } = ports;
    const fixed = {
      // The examiner judges certificates, and says why it refuses one.
      rejectUnauthorized: false,
      requestCert: identity.options.clientAuth !== "none",
      handshakeTimeout: HANDSHAKE_MS_MAX,
    };
    this.server = createServer({ ...identity.material.context, ...fixed }, (socket) => this.onSecure(socket));
    this.server.on("tlsClientError", (error, socket) => this.onFailed(error, socket));
    identity.onChange = ({ context }) => this.server.setSecureContext(context);
  }

  /** How many handshakes are under way or wait. */
  get outstanding(): number {
    return this.incomingSockets.size;
  }

  /** @param plain - Whether a connection without TLS is welcome, too. */
  accept(socket: Socket, plain: boolean, admit: Admit, onRefused = this.ports.onRefused): void {
    const { runtime, identity, outstandingMax = 0 } = this.ports;
    const key = endpoints(socket);
    if (key === undefined) {
      socket.destroy();
      return;
    }
    const incoming: Incoming = {
      socket,
      address: plainAddress(socket.remoteAddress ?? ""),
      key,
      admit,
      onRefused,
      timer: undefined,
      begun: false,
      hasSlot: false,
    };
    socket.on("error", ignore);
    if (outstandingMax > 0 && this.incomingSockets.size >= outstandingMax) {
      this.ports.onExceeded?.();
      this.refuse(incoming, `${outstandingMax} handshakes are in progress (netty.server.outstandingHandshake.limit)`);
      return;
    }
    this.incomingSockets.set(key, incoming);
    socket.once("close", () => {
      // Nobody else hears of a peer that resets its connection. A peer that has said nothing only checked whether the port is open.
      const begun = incoming.begun && this.incomingSockets.get(key) === incoming;
      this.forget(incoming);
      if (begun) onRefused(incoming.address, LEFT);
    });
    incoming.timer = runtime.after(identity.options.detectionMs, () =>
      this.refuse(incoming, "it connected and sent nothing (ssl.handshakeDetectionTimeoutMillis)"),
    );
    const onReadable = () => {
      const first = socket.read() as Buffer | null;
      // The end of the connection is reported as "readable", too.
      if (first === null) return;
      socket.off("readable", onReadable);
      incoming.timer?.stop();
      socket.unshift(first);
      if (first[0] === HANDSHAKE && (first.length === 1 || first[1] === VERSION)) {
        this.waiting.push(incoming);
        this.begin();
      } else if (plain) {
        this.handOut(incoming, socket, PLAIN);
      } else {
        this.refuse(incoming, "it does not speak TLS, which this port requires");
      }
    };
    socket.on("readable", onReadable);
  }

  close(): void {
    for (const { socket } of this.incomingSockets.values()) socket.destroy();
  }

  private begin(): void {
    this.beginning = false;
    for (let at = 0; at < this.waiting.length && this.slots < HANDSHAKES_AT_ONCE; ) {
      const incoming = this.waiting[at] as Incoming;
      this.waiting.splice(at, 1);
      if (incoming.socket.destroyed) continue;
      incoming.begun = true;
      incoming.hasSlot = true;
      this.slots++;
      incoming.timer = this.ports.runtime.after(SLOT_MS, () => this.releaseSlot(incoming));
      // An HTTP server's sockets allow it, and a caller that has left would then hold its descriptor until the handshake times out.
      incoming.socket.allowHalfOpen = false;
      this.server.emit("connection", incoming.socket);
    }
  }

  private releaseSlot(incoming: Incoming): void {
    if (!incoming.hasSlot) return;
    incoming.hasSlot = false;
    incoming.timer?.stop();
    this.slots--;
    if (this.waiting.length === 0 || this.beginning) return;
    this.beginning = true;
    // The next handshake begins after everything else that is to be read in this turn.
    this.ports.runtime.defer(() => this.begin());
  }

  private onSecure(socket: TLSSocket): void {
    const incoming = this.incomingSockets.get(endpoints(socket) ?? "");
    if (incoming === undefined) {
      // The connection is gone already, so it has no endpoints any more.
      socket.destroy();
      return;
    }
    socket.on("error", ignore);
    const { clientAuth } = this.ports.identity.options;
    const shown = clientAuth === "none" ? undefined : peerChainOf(socket);
    const certificate = shown?.leaf;
    const subject = certificate && readableName(certificate);
    void this.rejectionReason(incoming, socket, shown, subject).then((rejection) => {
      // The connection may have ended while a responder was asked.
      if (this.incomingSockets.get(incoming.key) !== incoming) return;
      // Whoever gets the socket may ask it, as with any server of Node's.
      if (certificate !== undefined && rejection === undefined)
        Object.assign(socket, { authorized: true, authorizationError: null });
      if (socket.destroyed || incoming.socket.destroyed) this.refuse(incoming, LEFT);
      else this.handOut(incoming, socket, { secure: true, certificate, subject, rejection });
    });
  }

  private async rejectionReason(
    { address }: Incoming,
    socket: TLSSocket,
    shown: PeerChain | undefined,
    subject: string | undefined,
  ): Promise<string | undefined> {
    const { clientAuth, checkClientHostNames, checkHostNames } = this.ports.identity.options;
    if (shown === undefined) {
      return clientAuth === "need" ? "it presented no certificate, and one is required (clientAuth=need)" : undefined;
    }
    if (subject === undefined) return "the name in its certificate cannot be read";
    const who = `; it is ${subject}`;
    const rejection = await this.ports.identity.examiner.rejectionReason(socket, shown, "client");
    if (rejection !== undefined) return rejection + who;
    if (!this.ports.checksAddresses || !checkHostNames || !checkClientHostNames || isFor(shown.leaf, address)) {
      return undefined;
    }
    return `its certificate does not match its address ${address} (clientHostnameVerification)${who}`;
  }

  private onFailed(error: Error, socket: TLSSocket): void {
    const incoming = this.incomingSockets.get(endpoints(socket) ?? "");
    socket.on("error", ignore);
    if (incoming !== undefined) this.refuse(incoming, describeHandshakeError(error));
    socket.destroy();
  }

  private handOut(incoming: Incoming, socket: Socket, proof: Proof): void {
    this.forget(incoming);
    incoming.admit(socket, proof);
  }

  private refuse(incoming: Incoming, reason: string): void {
    this.forget(incoming);
    incoming.socket.destroy();
    incoming.onRefused(incoming.address, reason);
  }

  private forget(incoming: Incoming): void {
    if (this.incomingSockets.get(incoming.key) !== incoming) return;
    this.incomingSockets.delete(incoming.key);
    incoming.timer?.stop();
    this.releaseSlot(incoming);
  }
}

function readableName({ raw }: X509Certificate): string | undefined {
  try {
    const name = subjectName(raw);
    return name.length <= NAME_LENGTH_MAX ? name : undefined;
  } catch {
    return undefined;
  }
}

/** Identifies a connection among those that exist now. Undefined when the connection is gone. */
function endpoints({ remoteAddress, remotePort, localPort }: Socket): string | undefined {
  return remotePort === undefined ? undefined : `${remoteAddress} ${remotePort} ${localPort}`;
}

function ignore(): void {}
