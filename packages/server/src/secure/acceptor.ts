/**
 * Turns an accepted TCP connection into one over TLS, or into a plain one where both are allowed. The first bytes show
 * which it is. The owner decides whom to serve.
 *
 * `handshake-pacer.ts` decides when a handshake gets CPU time.
 *
 * **Invariant**: every socket taken in is handed out once or closed, in bounded time.
 */
import type { X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { subjectName } from "@rookery/credentials";
import { isFor } from "@rookery/credentials/internal";
import type { Runtime, Timer } from "../runtime-interfaces.ts";
import { plainAddress } from "../sockets/connection.ts";
import { describeHandshakeError, isDisconnect } from "./handshake-error.ts";
import { type Handshake, HandshakePacer } from "./handshake-pacer.ts";
import type { TlsCredentials } from "./key-store-reloader.ts";
import { type PeerChain, peerChainOf } from "./peer-chain.ts";

/** How long a hello may wait for CPU time, in milliseconds. Clients give up much sooner. */
const QUEUED_MS_MAX = 60_000;
/** How many bytes are read ahead while a hello waits. One is much shorter. */
const HELLO_BYTES_MAX = 1 << 16;
const HANDSHAKE_MS_MAX = 10_000;
/**
 * The longest certificate name that is accepted. Requests to the leader carry the client's name, so it must be short.
 * No real name is longer.
 */
const NAME_LENGTH_MAX = 4096;
/**
 * The first byte of a TLS handshake, and the first byte of its version. No frame of a client or a server begins with
 * them, and no four-letter word.
 */
const HANDSHAKE = 0x16;
const VERSION = 0x03;

const LEFT = "it disconnected during the handshake: perhaps it does not trust this server's certificate";
const LEFT_WAITING = "it disconnected during the handshake, before this server had answered";

/** Whether this reason for a refusal is only that the other side has disconnected. */
export function isInterruption(reason: string): boolean {
  return reason === LEFT || reason === LEFT_WAITING;
}

/** What is known of the other side when its connection is handed out. */
export interface Proof {
  /** Whether the other side uses TLS. */
  readonly secure: boolean;
  /** Undefined if the other side has shown no certificate, or was not asked for one. */
  readonly certificate: X509Certificate | undefined;
  /** The name in the certificate, as ZooKeeper prints it. */
  readonly subject: string | undefined;
  /** Why the other side must not be served, as text for the log; undefined if it may be served. */
  readonly rejection: string | undefined;
}

export type Admit = (socket: Socket, proof: Proof) => void;

const PLAIN: Proof = { secure: false, certificate: undefined, subject: undefined, rejection: undefined };

export interface AcceptorPorts {
  readonly identity: TlsCredentials;
  readonly runtime: Runtime;
  /** Called when a connection was closed and will not be handed out. */
  readonly onRefused: (address: string, reason: string) => void;
  /** Whether `checkClientHostNames` concerns the address from which a connection comes. */
  readonly checksAddresses: boolean;
  /** Whether a certificate that may connect also proves its name. Without this, each does. It never rejects. */
  readonly provesName?: ((socket: TLSSocket, shown: PeerChain, address: string) => Promise<boolean>) | undefined;
}

interface Incoming {
  readonly socket: Socket;
  readonly address: string;
  readonly key: string;
  readonly admit: Admit;
  readonly onRefused: (address: string, reason: string) => void;
  timer: Timer | undefined;
  /** Undefined until the client's hello has come. */
  handshake: Handshake | undefined;
  /** Whether the server has answered the hello. */
  begun: boolean;
}

export class TlsAcceptor {
  private readonly ports: AcceptorPorts;
  private readonly server: Server;
  /** The sockets that are not handed out yet, by the endpoints of their connection. */
  private readonly incomingSockets = new Map<string, Incoming>();
  private readonly pacer: HandshakePacer;

  constructor(ports: AcceptorPorts) {
    this.ports = ports;
    this.pacer = new HandshakePacer(ports.runtime);
    const { identity } = ports;
    const fixed = {
      // `CertificateValidator` validates certificates, and reports why it rejects one.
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

  /** @param plain - Whether a connection without TLS is allowed, too. */
  accept(socket: Socket, plain: boolean, admit: Admit, onRefused = this.ports.onRefused): void {
    const { runtime, identity } = this.ports;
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
      handshake: undefined,
      begun: false,
    };
    socket.on("error", ignore);
    this.incomingSockets.set(key, incoming);
    socket.once("close", () => {
      // Only this event reports a reset. A peer that has sent nothing only checked whether the port is open.
      const hasSpoken = incoming.handshake !== undefined && this.incomingSockets.get(key) === incoming;
      this.forget(incoming);
      if (hasSpoken) onRefused(incoming.address, incoming.begun ? LEFT : LEFT_WAITING);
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
      if (first[0] === HANDSHAKE && (first.length === 1 || first[1] === VERSION)) {
        this.enqueue(incoming, first);
      } else if (plain) {
        socket.unshift(first);
        this.deliver(incoming, socket, PLAIN);
      } else {
        this.refuse(incoming, "it does not speak TLS, which this port requires");
      }
    };
    socket.on("readable", onReadable);
  }

  /**
   * Like {@link accept}, but hands out only connections that may be served. `subject` is that of a trusted certificate.
   */
  acceptTrusted(socket: Socket, plain: boolean, serve: (socket: Socket, subject: string | undefined) => void): void {
    const address = plainAddress(socket.remoteAddress ?? "");
    this.accept(socket, plain, (stream, { subject, rejection }) => {
      if (rejection === undefined) {
        serve(stream, subject);
        return;
      }
      this.ports.onRefused(address, rejection);
      stream.destroy();
    });
  }

  close(): void {
    for (const { socket } of this.incomingSockets.values()) socket.destroy();
  }

  /** Queues a handshake. The socket is read meanwhile, since a stream reports its end only after all its bytes. */
  private enqueue(incoming: Incoming, first: Buffer): void {
    const { socket } = incoming;
    const chunks = [first];
    let bytes = first.length;
    const onReadable = () => {
      const more = bytes < HELLO_BYTES_MAX ? (socket.read() as Buffer | null) : null;
      if (more === null) return;
      chunks.push(more);
      bytes += more.length;
    };
    socket.on("readable", onReadable);
    // An HTTP server's sockets allow it, and a caller that has left would then hold its descriptor until the handshake
    // times out.
    socket.allowHalfOpen = false;
    const onEnd = () => this.refuse(incoming, LEFT_WAITING);
    socket.once("end", onEnd);
    incoming.timer = this.ports.runtime.after(QUEUED_MS_MAX, () =>
      this.refuse(incoming, "this server had no CPU time for its handshake"),
    );
    incoming.handshake = {
      start: () => {
        socket.off("readable", onReadable).off("end", onEnd);
        incoming.timer?.stop();
        if (socket.destroyed) return Promise.resolve();
        incoming.begun = true;
        socket.unshift(Buffer.concat(chunks.splice(0)));
        this.server.emit("connection", socket);
        // Node hands the hello to OpenSSL in the next tick.
        return new Promise((resolve) => process.nextTick(resolve));
      },
      setReading: (isReading) => setReading(socket, isReading),
    };
    this.pacer.add(incoming.handshake);
  }

  private onSecure(socket: TLSSocket): void {
    const incoming = this.incomingSockets.get(endpoints(socket) ?? "");
    if (incoming === undefined) {
      // The connection is gone already, so it has no endpoints any more.
      socket.destroy();
      return;
    }
    socket.on("error", ignore);
    this.pacer.completed(incoming.handshake as Handshake);
    const { clientAuth } = this.ports.identity.options;
    const shown = clientAuth === "none" ? undefined : peerChainOf(socket);
    const certificate = shown?.leaf;
    const subject = certificate && readableName(certificate);
    void this.rejectionReason(incoming, socket, shown, subject).then(async (rejection) => {
      const { provesName } = this.ports;
      const isNameless =
        provesName && shown && rejection === undefined && !(await provesName(socket, shown, incoming.address));
      // The connection may have ended while a responder was asked.
      if (this.incomingSockets.get(incoming.key) !== incoming) return;
      // The receiver may read these fields, as on any TLS server of Node.
      if (certificate !== undefined && rejection === undefined)
        Object.assign(socket, { authorized: true, authorizationError: null });
      if (socket.destroyed || incoming.socket.destroyed) this.refuse(incoming, LEFT);
      else
        this.deliver(incoming, socket, {
          secure: true,
          certificate,
          subject: isNameless ? undefined : subject,
          rejection,
        });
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
    const rejection = await this.ports.identity.validator.rejectionReason(socket, shown, "client");
    if (rejection !== undefined) return rejection + who;
    if (!this.ports.checksAddresses || !checkHostNames || !checkClientHostNames || isFor(shown.leaf, address)) {
      return undefined;
    }
    return `its certificate does not match its address ${address} (clientHostnameVerification)${who}`;
  }

  private onFailed(error: NodeJS.ErrnoException, socket: TLSSocket): void {
    const incoming = this.incomingSockets.get(endpoints(socket) ?? "");
    socket.on("error", ignore);
    if (incoming !== undefined) {
      this.pacer.completed(incoming.handshake as Handshake);
      this.refuse(incoming, isDisconnect(error) ? LEFT : describeHandshakeError(error));
    }
    socket.destroy();
  }

  private deliver(incoming: Incoming, socket: Socket, proof: Proof): void {
    this.forget(incoming);
    incoming.admit(socket, proof);
  }

  private refuse(incoming: Incoming, reason: string): void {
    this.forget(incoming);
    incoming.onRefused(incoming.address, reason);
    incoming.socket.destroy();
  }

  private forget(incoming: Incoming): void {
    if (this.incomingSockets.get(incoming.key) !== incoming) return;
    this.incomingSockets.delete(incoming.key);
    incoming.timer?.stop();
    if (incoming.handshake !== undefined) this.pacer.remove(incoming.handshake);
  }
}

/**
 * During a handshake OpenSSL takes the bytes directly from the socket's handle, so `pause` has no effect. These methods
 * of the handle are not documented. A test fails if they stop working.
 */
function setReading(socket: Socket, isReading: boolean): void {
  const handle = Reflect.get(socket, "_handle") as { readStart?(): number; readStop?(): number } | null;
  if (isReading) handle?.readStart?.();
  else handle?.readStop?.();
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
