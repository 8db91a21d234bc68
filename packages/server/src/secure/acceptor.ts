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
import { handshakeObjection } from "./objections.ts";
import { type PeerChain, peerChainOf } from "./peer-chain.ts";
import type { TlsIdentity } from "./tls-identity.ts";

const HANDSHAKES_AT_ONCE = 4;
/**
 * How long a handshake may hold one of these places, in milliseconds. The handshake of a client that answers slowly goes on without a
 * place.
 */
const PLACE_MS = 100;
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
  readonly objection: string | undefined;
}

export type Admit = (socket: Socket, proof: Proof) => void;

const PLAIN: Proof = { secure: false, certificate: undefined, subject: undefined, objection: undefined };

export interface AcceptorPorts {
  readonly identity: TlsIdentity;
  readonly runtime: Runtime;
  /** Called when a connection was closed and will not be handed out. */
  readonly onRefused: (address: string, reason: string) => void;
  /** Whether `checkClientHostNames` concerns the address from which a connection comes. */
  readonly checksAddresses: boolean;
  /** How many handshakes may be under way or wait; 0 means no bound. Above that, connections are closed. */
  readonly outstandingMax?: number;
  /** Called, before `onRefused`, when a connection is closed because of that bound. */
  readonly onExceeded?: () => void;
}

interface Guest {
  readonly socket: Socket;
  readonly address: string;
  readonly key: string;
  readonly admit: Admit;
  readonly onRefused: (address: string, reason: string) => void;
  timer: Timer | undefined;
  /** Whether the handshake has begun, and whether it holds one of the few places. */
  begun: boolean;
  inPlace: boolean;
}

export class TlsAcceptor {
  private readonly ports: AcceptorPorts;
  private readonly server: Server;
  /** The sockets that are not handed out yet, by the endpoints of their connection. */
  private readonly guests = new Map<string, Guest>();
  private waiting: Guest[] = [];
  private places = 0;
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
    return this.guests.size;
  }

  /** @param plain - Whether a connection without TLS is welcome, too. */
  accept(socket: Socket, plain: boolean, admit: Admit, onRefused = this.ports.onRefused): void {
    const { runtime, identity, outstandingMax = 0 } = this.ports;
    const key = endpoints(socket);
    if (key === undefined) {
      socket.destroy();
      return;
    }
    const guest: Guest = {
      socket,
      address: plainAddress(socket.remoteAddress ?? ""),
      key,
      admit,
      onRefused,
      timer: undefined,
      begun: false,
      inPlace: false,
    };
    socket.on("error", ignore);
    if (outstandingMax > 0 && this.guests.size >= outstandingMax) {
      this.ports.onExceeded?.();
      this.refuse(guest, `${outstandingMax} handshakes are in progress (netty.server.outstandingHandshake.limit)`);
      return;
    }
    this.guests.set(key, guest);
    socket.once("close", () => {
      // Nobody else hears of a peer that resets its connection. A peer that has said nothing only checked whether the port is open.
      const begun = guest.begun && this.guests.get(key) === guest;
      this.forget(guest);
      if (begun) onRefused(guest.address, LEFT);
    });
    guest.timer = runtime.after(identity.options.detectionMs, () =>
      this.refuse(guest, "it connected and sent nothing (ssl.handshakeDetectionTimeoutMillis)"),
    );
    const onReadable = () => {
      const first = socket.read() as Buffer | null;
      // The end of the connection is reported as "readable", too.
      if (first === null) return;
      socket.off("readable", onReadable);
      guest.timer?.stop();
      socket.unshift(first);
      if (first[0] === HANDSHAKE && (first.length === 1 || first[1] === VERSION)) {
        this.waiting.push(guest);
        this.begin();
      } else if (plain) {
        this.handOut(guest, socket, PLAIN);
      } else {
        this.refuse(guest, "it does not speak TLS, which this port requires");
      }
    };
    socket.on("readable", onReadable);
  }

  close(): void {
    for (const { socket } of this.guests.values()) socket.destroy();
  }

  private begin(): void {
    this.beginning = false;
    for (let at = 0; at < this.waiting.length && this.places < HANDSHAKES_AT_ONCE; ) {
      const guest = this.waiting[at] as Guest;
      this.waiting.splice(at, 1);
      if (guest.socket.destroyed) continue;
      guest.begun = true;
      guest.inPlace = true;
      this.places++;
      guest.timer = this.ports.runtime.after(PLACE_MS, () => this.leavePlace(guest));
      // An HTTP server's sockets allow it, and a caller that has left would then hold its descriptor until the handshake times out.
      guest.socket.allowHalfOpen = false;
      this.server.emit("connection", guest.socket);
    }
  }

  private leavePlace(guest: Guest): void {
    if (!guest.inPlace) return;
    guest.inPlace = false;
    guest.timer?.stop();
    this.places--;
    if (this.waiting.length === 0 || this.beginning) return;
    this.beginning = true;
    // The next handshake begins after everything else that is to be read in this turn.
    this.ports.runtime.defer(() => this.begin());
  }

  private onSecure(socket: TLSSocket): void {
    const guest = this.guests.get(endpoints(socket) ?? "");
    if (guest === undefined) {
      // The connection is gone already, so it has no endpoints any more.
      socket.destroy();
      return;
    }
    socket.on("error", ignore);
    const { clientAuth } = this.ports.identity.options;
    const shown = clientAuth === "none" ? undefined : peerChainOf(socket);
    const certificate = shown?.leaf;
    const subject = certificate && readableName(certificate);
    void this.objectionTo(guest, socket, shown, subject).then((objection) => {
      // The connection may have ended while a responder was asked.
      if (this.guests.get(guest.key) !== guest) return;
      // Whoever gets the socket may ask it, as with any server of Node's.
      if (certificate !== undefined && objection === undefined)
        Object.assign(socket, { authorized: true, authorizationError: null });
      if (socket.destroyed || guest.socket.destroyed) this.refuse(guest, LEFT);
      else this.handOut(guest, socket, { secure: true, certificate, subject, objection });
    });
  }

  private async objectionTo(
    { address }: Guest,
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
    const objection = await this.ports.identity.examiner.objectionTo(socket, shown, "client");
    if (objection !== undefined) return objection + who;
    if (!this.ports.checksAddresses || !checkHostNames || !checkClientHostNames || isFor(shown.leaf, address)) {
      return undefined;
    }
    return `its certificate does not match its address ${address} (clientHostnameVerification)${who}`;
  }

  private onFailed(error: Error, socket: TLSSocket): void {
    const guest = this.guests.get(endpoints(socket) ?? "");
    socket.on("error", ignore);
    if (guest !== undefined) this.refuse(guest, handshakeObjection(error));
    socket.destroy();
  }

  private handOut(guest: Guest, socket: Socket, proof: Proof): void {
    this.forget(guest);
    guest.admit(socket, proof);
  }

  private refuse(guest: Guest, reason: string): void {
    this.forget(guest);
    guest.socket.destroy();
    guest.onRefused(guest.address, reason);
  }

  private forget(guest: Guest): void {
    if (this.guests.get(guest.key) !== guest) return;
    this.guests.delete(guest.key);
    guest.timer?.stop();
    this.leavePlace(guest);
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
