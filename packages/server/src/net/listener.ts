/**
 * The client ports, plain and with TLS. They accept connections within the limits, serve them here or pass them to an
 * I/O thread, and close connections that never open a session.
 */
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { nextDescriptor } from "@rookery/storage/internal";
import type { Logger } from "../logger.ts";
import { reportRefusal } from "../member/clients/limit-errors.ts";
import type { Member } from "../member/member.ts";
import type { EnsembleMember, EnsembleOptions } from "../options.ts";
import type { Refusals } from "../rejection-log.ts";
import { wordArguments } from "../report/words.ts";
import type { Runtime, Timer } from "../runtime-interfaces.ts";
import { TlsAcceptor } from "../secure/acceptor.ts";
import type { TlsIdentity } from "../secure/key-store-reloader.ts";
import { certificateIdentities } from "../secure/x509-scheme.ts";
import { type ClientTransport, Connection, type Framing, plainAddress } from "../sockets/connection.ts";
import { canOpenFile } from "../sockets/descriptors.ts";
import type { LargeFrames } from "../sockets/large-frames.ts";
import { isEveryAddress, type ListenAddress, listen } from "../sockets/listen.ts";
import { type AnswerWord, ClientLink } from "./client-link.ts";
import { DescriptorBudget } from "./descriptor-budget.ts";
import { MovedPort } from "./moved-port.ts";
import { IoThreads } from "./threads/io-threads.ts";
import type { PortMode } from "./threads/protocol.ts";

/** Where clients connect. A field is undefined where there is no such port. */
export interface ClientAddresses {
  readonly plain: AddressInfo | undefined;
  readonly secure: AddressInfo | undefined;
}

export class Listener {
  private readonly member: Member;
  private readonly logger: Logger;
  private readonly refusals: Refusals;
  private readonly answerWord: AnswerWord;
  private readonly servers: Server[] = [];
  private readonly framing: Framing;
  /** Undefined if no port uses TLS, or the I/O threads do the handshakes. */
  private readonly tls: TlsAcceptor | undefined;
  private readonly hasTls: boolean;
  readonly threads: IoThreads | undefined;
  private readonly links = new Set<ClientLink>();
  /** How many connections were accepted and are not closed, including those that no client has yet. */
  private open = 0;
  private readonly byAddress = new Map<string, number>();
  private readonly reaper: Timer;
  /** The ports that a `reconfig` has given this server, without TLS and with it. */
  private readonly moved: { readonly plain: MovedPort; readonly secure: MovedPort };
  private readonly descriptors = new DescriptorBudget();
  /** Multiplies the connection limits. */
  limitFactor = 1;

  /** @param identity - The identity for TLS; undefined where no port uses TLS. */
  constructor(
    member: Member,
    runtime: Runtime,
    logger: Logger,
    answerWord: AnswerWord,
    identity: TlsIdentity | undefined,
    private readonly largeFrames: LargeFrames,
    threadCount: number,
  ) {
    this.member = member;
    this.hasTls = identity !== undefined;
    this.logger = logger;
    this.refusals = member.base.refusals;
    this.answerWord = answerWord;
    const { options } = member.base;
    this.framing = { frameBytesMax: options.frameBytesMax, words: wordArguments(options) };
    const { framing, onRefused, identitiesOf, link } = this;
    const onFailure = (error: Error) => member.base.fail(error);
    if (threadCount > 0)
      this.threads = new IoThreads(threadCount, framing, identity, { onRefused, identitiesOf, link, onFailure });
    else this.tls = identity && new TlsAcceptor({ identity, runtime, checksAddresses: true, onRefused });
    const movedPort = (onAccepted: (socket: Socket) => void) =>
      new MovedPort({ audience: "clients", logger, open: (endpoint) => this.openServer(endpoint, 1, onAccepted) });
    this.moved = { plain: movedPort(this.onPlain), secure: movedPort(this.onSecure) };
    const { sessionlessTimeoutMs } = member.base.options;
    this.reaper = runtime.every(Math.max(50, Math.min(1000, sessionlessTimeoutMs / 4)), () => {
      if (!canOpenFile()) this.reportNoDescriptors();
      const before = runtime.monotonicMs() - sessionlessTimeoutMs;
      for (const { client } of this.links) {
        if (client.state !== "new" || client.acceptedMs > before) continue;
        member.base.stats.metrics.sessionless_connections_expired++;
        reportRefusal(member.base, client, "nio.sessionlessCnxnTimeout");
        member.connections.closed(client);
        member.connections.closeSoon(() => client.transport.destroy());
      }
    });
  }

  /**
   * Resolves with the addresses in use. Rejects with the system's error when it cannot listen on one of them, and with
   * EMFILE when no client could connect.
   *
   * @param attempts - How often to try when a port is taken or a name is not known yet; 0 means no limit.
   */
  async listen(attempts: number): Promise<ClientAddresses> {
    const { clientPort, clientPortAddress, secureClientPort, secureClientPortAddress } = this.member.base.options;
    const { membership } = this.member;
    try {
      this.requireDescriptor();
      await this.threads?.ready;
      // Each thread has opened descriptors of its own meanwhile.
      this.requireDescriptor();
      const plain =
        clientPort === NO_PORT ? undefined : await this.openPort(clientPortAddress, clientPort, attempts, this.onPlain);
      const secure =
        secureClientPort === undefined || !this.hasTls
          ? undefined
          : await this.openPort(
              secureClientPortAddress ?? clientPortAddress,
              secureClientPort,
              attempts,
              this.onSecure,
            );
      membership.onChange = () => void this.followServerLine();
      await this.followServerLine();
      return { plain, secure };
    } catch (error) {
      this.close();
      throw error;
    }
  }

  private requireDescriptor(): void {
    if (!this.descriptors.allows("client", nextDescriptor()))
      throw Object.assign(new Error("too many open files"), { code: "EMFILE" });
  }

  /**
   * Also listens on the client address of this server's `server.N` line, as ZooKeeper does, if it differs from the
   * settings.
   */
  private async followServerLine(): Promise<void> {
    const { options, sid } = this.member.base;
    const { clientPort, clientPortAddress, secureClientPort, secureClientPortAddress = clientPortAddress } = options;
    const lineIn = (ensemble: EnsembleOptions | undefined) => ensemble?.members.find((member) => member.sid === sid);
    const given = lineIn(options.ensemble);
    const line = lineIn(this.member.membership.ensemble);
    const kinds = [
      { moved: this.moved.plain, secure: false, own: { host: clientPortAddress, port: clientPort } },
      { moved: this.moved.secure, secure: true, own: { host: secureClientPortAddress, port: secureClientPort } },
    ];
    for (const { moved, secure, own } of kinds) {
      // A server whose settings have no port of this kind opens none.
      if (own.port === undefined || own.port === NO_PORT || (secure && !this.hasTls)) continue;
      const before = addressIn(given, secure, "*");
      // A line for every address does not widen a host that only the settings name.
      const endpoint = addressIn(line, secure, isEveryAddress(before?.host ?? "*") ? own.host : "0.0.0.0");
      const isOpen = endpoint?.port === own.port && (endpoint.host === own.host || isEveryAddress(own.host));
      await moved.moveTo(isOpen || isSame(endpoint, addressIn(given, secure, own.host)) ? undefined : endpoint);
    }
  }

  private readonly onPlain = (socket: Socket): void =>
    this.onAccepted(socket, this.member.base.options.clientPortUnification === true ? "unified" : "plain");

  private readonly onSecure = (socket: Socket): void => this.onAccepted(socket, "secure");

  private onAccepted(socket: Socket, mode: PortMode): void {
    this.member.pump.accepted();
    const address = plainAddress(socket.remoteAddress ?? "");
    // A connection without an address was reset. It would count against the limits until a thread had closed it.
    if (
      (address === "" && this.threads !== undefined) ||
      !this.hasDescriptor(socket) ||
      !this.hasCapacity(address) ||
      (mode !== "plain" && !this.admitsHandshake(address))
    ) {
      socket.destroy();
      return;
    }
    const release = this.countConnection(address);
    if (this.threads !== undefined) {
      this.threads.adopt(socket, mode, release);
      return;
    }
    socket.on("close", release);
    if (mode === "plain") this.serve(socket, undefined);
    else this.tls?.acceptTrusted(socket, mode === "unified", this.serve);
  }

  private async openPort(
    host: string,
    port: number,
    attempts: number,
    onAccepted: (socket: Socket) => void,
  ): Promise<AddressInfo> {
    const server = await this.openServer({ host, port }, attempts, onAccepted);
    this.servers.push(server);
    return server.address() as AddressInfo;
  }

  private async openServer(
    { host, port }: ListenAddress,
    attempts: number,
    onAccepted: (socket: Socket) => void,
  ): Promise<Server> {
    const { logger } = this;
    // Only a socket that has not been read can move to another thread.
    const pauseOnConnect = this.threads !== undefined;
    // With a higher water mark, a paused socket would go on reading into memory.
    const server = createServer({ noDelay: true, highWaterMark: 1, pauseOnConnect }, onAccepted);
    const { clientPortListenBacklog = BACKLOG } = this.member.base.options;
    await listen(server, { host, port, backlog: clientPortListenBacklog }, { attempts, logger });
    server.on("error", (error) => {
      if ((error as NodeJS.ErrnoException).code === "EMFILE") this.reportNoDescriptors();
      else
        logger.error(
          { code: "CLIENT_ACCEPT_FAILED", error: error.message },
          "cannot accept a connection on the client port",
        );
    });
    return server;
  }

  /** Takes no more connections. Open connections stay. */
  close(): void {
    this.reaper.stop();
    this.tls?.close();
    this.threads?.close();
    this.member.membership.onChange = () => {};
    for (const port of [...this.servers, ...Object.values(this.moved)]) port.close();
  }

  /** How many clients are in their TLS handshake or wait for it. */
  get outstandingHandshakes(): number {
    return this.threads?.outstandingHandshakes ?? this.tls?.outstanding ?? 0;
  }

  /**
   * When no descriptor is left at all, the system closes new connections silently, so this server polls for that
   * condition.
   */
  private reportNoDescriptors(): void {
    const fields = { connections: this.links.size, limit: this.descriptors.limit };
    const remedy = "raise the limit: ulimit -n, or LimitNOFILE= of the systemd unit";
    this.refusals.record(
      "ulimit -n",
      { code: "FILE_DESCRIPTORS_EXHAUSTED", ...fields },
      `out of file descriptors; closing new client connections; ${remedy}`,
    );
  }

  /** False, and reported, when the connection would keep one of the last descriptors. */
  private hasDescriptor(socket: Socket): boolean {
    const { descriptors } = this;
    // A socket that moves to a thread gets a new descriptor, and frees its first one for the next connection.
    const isAllowed =
      this.threads === undefined ? descriptors.admits("client", socket) : descriptors.allowsNext("client");
    if (isAllowed) return true;
    this.member.base.stats.metrics.connection_rejected++;
    this.reportNoDescriptors();
    return false;
  }

  /** The setting that leaves no capacity for another connection, with its value; undefined when there is capacity. */
  private limitFor(held: number): readonly [setting: string, limit: number] | undefined {
    const { maxClientConnections, maxConnections } = this.member.base.options;
    if (maxClientConnections > 0 && held >= maxClientConnections * this.limitFactor)
      return ["maxClientCnxns", maxClientConnections];
    if (maxConnections > 0 && this.open >= maxConnections * this.limitFactor) return ["maxCnxns", maxConnections];
    return undefined;
  }

  /** False, and reported, when a connection limit is reached. */
  private hasCapacity(address: string): boolean {
    const held = this.byAddress.get(address) ?? 0;
    const reached = this.limitFor(held);
    if (reached === undefined) return true;
    const [setting, limit] = reached;
    this.member.base.stats.metrics.connection_rejected++;
    this.refusals.record(
      setting,
      { code: "CONNECTION_LIMIT_REACHED", address, held, limit },
      `connection refused: ${setting} is reached`,
    );
    return false;
  }

  /** False, and reported, when too many handshakes are under way. */
  private admitsHandshake(address: string): boolean {
    const { outstandingHandshakesMax: limit = 0 } = this.member.base.options;
    if (limit <= 0 || this.outstandingHandshakes < limit) return true;
    this.member.base.stats.metrics.tls_handshake_exceeded++;
    this.onRefused(address, `${limit} handshakes are in progress (netty.server.outstandingHandshake.limit)`);
    return false;
  }

  /** Counts a connection until the returned function is called. */
  private countConnection(address: string): () => void {
    this.open++;
    this.byAddress.set(address, (this.byAddress.get(address) ?? 0) + 1);
    return () => {
      this.open--;
      const left = (this.byAddress.get(address) ?? 1) - 1;
      if (left === 0) this.byAddress.delete(address);
      else this.byAddress.set(address, left);
    };
  }

  private readonly onRefused = (address: string, reason: string): void => {
    this.member.base.stats.metrics.unsuccessful_handshake++;
    const kind = reason.replace(/;.*| \(.*/, "");
    this.refusals.record(
      `TLS: ${kind}`,
      { code: "CLIENT_TLS_REJECTED", address, reason },
      "rejected a client's TLS connection",
    );
  };

  private readonly serve = (socket: Socket, subject: string | undefined): void => {
    new Connection(socket, this.framing, this.identitiesOf(subject), this.link);
  };

  private readonly identitiesOf = (subject: string | undefined) =>
    subject === undefined ? undefined : certificateIdentities(subject, this.member.base.options.x509SuperUser);

  private readonly link = (transport: ClientTransport): ClientLink => {
    const { member, answerWord, largeFrames, links } = this;
    const link = new ClientLink(transport, member, answerWord, largeFrames, () => links.delete(link));
    links.add(link);
    return link;
  };
}

/**
 * The secure or the plain client address of a `server.N` line.
 * @param anywhere - The host for a line that names none, or every address.
 */
function addressIn(line: EnsembleMember | undefined, secure: boolean, anywhere: string): ListenAddress | undefined {
  const port = secure ? line?.secureClientPort : line?.clientPort;
  const host = secure ? line?.secureClientHost : line?.clientHost;
  return port === undefined ? undefined : { host: host === undefined || isEveryAddress(host) ? anywhere : host, port };
}

function isSame(a: ListenAddress | undefined, b: ListenAddress | undefined): boolean {
  return a?.host === b?.host && a?.port === b?.port;
}

/**
 * How many connections the kernel keeps until they are accepted; Linux allows no more by default. A client that finds
 * the queue full waits a second or longer for its next attempt.
 */
const BACKLOG = 4096;
/** The value of `clientPort` that means that clients come over TLS only. */
const NO_PORT = -1;
