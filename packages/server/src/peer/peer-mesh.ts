/**
 * The connections to the other members, over TCP. This file makes the parts and routes the events of connections to
 * them: `listeners.ts` accepts calls, `handshake-checks.ts` decides who is let in, `discovery.ts` finds members, and
 * `links.ts` keeps the connections and sends over them.
 */
import type { Socket } from "node:net";
import { encodePeerMessage, type Hello, type LeaderAddresses, type PeerMessage } from "@rookery/protocol/peer";
import {
  type EnsembleGuard,
  NO_HANDLERS,
  type Replacement,
  type PeerHandlers,
  type PeerNetwork,
} from "../ensemble/peer-network-interface.ts";
import type { VoterState } from "../ensemble/tolerance.ts";
import type { FailedAttempt } from "../ensemble/unreachable.ts";
import type { EnsembleMember } from "../options.ts";
import type { Timer } from "../runtime-interfaces.ts";
import { Admission } from "./admission.ts";
import { Attempts } from "./attempts.ts";
import { Dialler } from "./dialler.ts";
import { Discovery } from "./discovery.ts";
import { HandshakeChecks } from "./handshake-checks.ts";
import { Interruptions } from "./handshake-warnings.ts";
import { Links } from "./links.ts";
import { Listeners } from "./listeners.ts";
import type { PeerMeshOptions } from "./mesh-options.ts";
import { Names } from "./names.ts";
import type { ConnectionOwner, PeerConnection } from "./peer-connection.ts";
import type { Secured } from "./peer-security.ts";
import { type Refusal, type Rejection, rejection } from "./rejection.ts";
import { Roster } from "./roster.ts";
import type { PeerPorts } from "./sockets.ts";
import { VoterReports } from "./voter-reports.ts";

export type { PeerMeshOptions };

const SILENCE_MS = 5000;
const CHECKS_PER_SILENCE = 5;
/** How many accepted connections may be in their handshake at a time. */
const PENDING_HANDSHAKES_MAX = 64;

export class PeerMesh implements PeerNetwork {
  private readonly peers: Roster;
  private readonly names: Names;
  private readonly admission: Admission;
  private readonly checks: HandshakeChecks;
  private readonly links: Links;
  private readonly discovery: Discovery;
  private readonly listeners: PeerPorts;
  private readonly attempts: Attempts;
  private readonly reports: VoterReports;
  private readonly interruptions = new Interruptions();
  /** Undefined before the start. */
  private timer: Timer | undefined;
  private closing: Promise<void> | undefined;

  constructor(private readonly options: PeerMeshOptions) {
    const { sid, runtime, random } = options;
    this.peers = new Roster(sid, (peer, plane) => new Dialler(runtime, random, () => this.links.open(peer, plane)));
    this.peers.change(options.members);
    this.peers.isOpen = options.guests === true;
    this.names = new Names(runtime, options.logger, options.findAddresses);
    this.admission = new Admission(sid, options.clusterId, runtime);
    const { peers, names, admission } = this;
    this.checks = new HandshakeChecks(options, peers, admission);
    this.links = new Links(options, peers, names, this.owner());
    this.discovery = new Discovery({ options, peers, names, admission, checks: this.checks, links: this.links });
    const onAccepted = (socket: Socket) => this.onAccepted(socket);
    this.listeners = options.sockets?.listen(onAccepted) ?? new Listeners(options, onAccepted);
    this.attempts = new Attempts(options, peers, () => this.listeners.loopback);
    this.reports = new VoterReports(peers);
  }

  get handlers(): PeerHandlers {
    return this.links.handlers;
  }

  set handlers(handlers: PeerHandlers) {
    this.links.handlers = handlers;
  }

  /** The port where this member listens, once it does. */
  get port(): number {
    return this.listeners.port;
  }

  async start(): Promise<void> {
    const { peers, links, discovery } = this;
    const { runtime, silenceMs = SILENCE_MS } = this.options;
    await this.listeners.open();
    this.timer = runtime.every(silenceMs / CHECKS_PER_SILENCE, () => {
      for (const connection of links.connections) connection.check();
      // The other member has had one check interval to dial first.
      for (const peer of peers.all()) links.dialControl(peer);
      discovery.repeat();
      this.attempts.tick();
    });
    for (const peer of peers.all()) {
      if (links.dials(peer.sid)) links.dialControl(peer);
    }
    discovery.start();
  }

  guardWith(guard: EnsembleGuard): void {
    this.admission.guard = guard;
  }

  disconnect(sid: number, reason: string): void {
    for (const connection of this.links.connections) {
      if (connection.sid === sid) connection.destroy(reason);
    }
  }

  passOn(rival: Replacement): void {
    const frame = encodePeerMessage({ type: "ping", rival });
    for (const { connections } of this.peers.all()) connections.control?.send(frame);
  }

  connectTo(members: readonly EnsembleMember[]): void {
    const { peers, links, options } = this;
    peers.isOpen = true;
    options.onMembers?.(members);
    this.listeners.follow(members.find(({ sid }) => sid === options.sid));
    for (const peer of peers.change(members)) {
      for (const connection of Object.values(peer.connections)) {
        const reason = connection && peer.member && this.checks.recheck(peer.member, connection);
        if (reason !== undefined) connection?.destroy(reason);
      }
      if (this.timer !== undefined && links.dials(peer.sid)) links.dialControl(peer);
    }
  }

  objectionToMembers(members: readonly EnsembleMember[]): string | undefined {
    return this.checks.objectionToMembers(members);
  }

  ownAddressesOf(sid: number): LeaderAddresses["addresses"] {
    return this.peers.get(sid)?.ownAddresses ?? [];
  }

  follow(leader: number): void {
    this.discovery.leader = leader;
  }

  send(to: number, message: PeerMessage): void {
    this.links.send(to, message);
  }

  congested(to: number): boolean {
    return this.peers.get(to)?.connections.control?.congested ?? false;
  }

  protocolOf(sid: number): number | undefined {
    const control = this.peers.get(sid)?.connections.control;
    return control?.established === true ? control.proto : undefined;
  }

  requireProtocol(min: number): void {
    this.checks.protoMin = min;
    for (const connection of this.links.connections) {
      // mutation: close-older-peers
      if (connection.proto > 0 && connection.proto < min) connection.destroy("its release is too old for this data");
    }
  }

  isAbsent(sid: number): boolean {
    return this.peers.get(sid)?.absent ?? false;
  }

  failedAttemptOf(sid: number): FailedAttempt | undefined {
    return this.attempts.lastOf(sid);
  }

  report(problem: string | undefined): void {
    this.reports.publish(problem);
  }

  stateOf(sid: number): VoterState {
    return this.reports.stateOf(sid);
  }

  get certificateExpiryMs(): number {
    return this.options.security?.expiryMs ?? Number.POSITIVE_INFINITY;
  }

  get certificateRenewalMs(): number {
    return this.options.security?.renewalMs ?? Number.POSITIVE_INFINITY;
  }

  close(): Promise<void> {
    this.closing ??= this.closeAll();
    return this.closing;
  }

  private async closeAll(): Promise<void> {
    this.handlers = NO_HANDLERS;
    this.timer?.stop();
    this.discovery.stop();
    this.options.security?.close();
    for (const { diallers } of this.peers.all()) {
      for (const dialler of Object.values(diallers)) dialler.stop();
    }
    const released = [...this.links.connections].map((connection) => {
      connection.destroy("this server stops");
      return connection.whenClosed();
    });
    await Promise.all([...released, this.listeners.close()]);
  }

  // ── Events of connections ──────────────────────────────────────────────────────────────────────────────────

  private owner(): ConnectionOwner {
    const { runtime, bounds, security, authenticate } = this.options;
    const secure: ConnectionOwner["secure"] = async (socket, dialled) => {
      const secured: Secured = (await security?.secure(socket, dialled)) ?? { socket, proof: undefined };
      await authenticate?.(secured.socket, dialled);
      return secured;
    };
    return {
      protoMax: this.checks.protoMax,
      runtime,
      bounds,
      secure: security === undefined && authenticate === undefined ? undefined : secure,
      helloTo: (sid, plane, connection) => ({
        ...this.checks.helloTo(sid, plane, connection),
        ...(this.discovery.isAnnouncement(connection) && { announces: true }),
      }),
      check: (hello, connection) => this.check(hello, connection),
      onEstablished: (connection, hello) => this.onEstablished(connection, hello),
      onProven: (connection) => this.onProven(connection),
      onMessage: (connection, message) => this.links.onMessage(connection, message),
      onTurnEnd: () => this.handlers.onTurnEnd(),
      onDrained: ({ sid, plane }) => {
        if (plane === "control") this.handlers.onDrained(sid);
      },
      onPing: (connection, ping) => {
        const { sid } = connection;
        if (ping.report !== undefined) this.reports.onReport(connection, ping.report);
        this.discovery.onPing(connection, ping);
        if (ping.rival !== undefined) this.admission.guard?.onStopping(sid, ping.rival);
      },
      onRefused: (connection, refusal) => this.onRefused(connection, refusal),
      onClosed: (connection, reason) => this.onClosed(connection, reason),
    };
  }

  private onAccepted(socket: Socket): void {
    let strangers = 0;
    for (const { established, dialled } of this.links.connections) {
      if (!established && !dialled) strangers++;
    }
    if (this.closing === undefined && strangers < PENDING_HANDSHAKES_MAX) {
      this.links.accept(socket);
      return;
    }
    socket.destroy();
    if (this.closing === undefined)
      this.checks.log(0, `more than ${PENDING_HANDSHAKES_MAX} connections that are not through their handshake`);
  }

  private check(hello: Hello, connection: PeerConnection): Rejection | undefined {
    const { checks, discovery } = this;
    const untrusted = checks.checkCaller(hello, connection);
    if (untrusted !== undefined) return untrusted;
    if (hello.announces === true) {
      discovery.onAnnounced(hello, connection);
    } else if (this.links.cancelCallToSelf(hello)) {
      connection.destroy("this server has called itself");
      return undefined;
    }
    const refused =
      hello.announces === true || discovery.isAnnouncement(connection)
        ? rejection("an announcement opens no connection", "announcement")
        : checks.checkHello(hello, connection);
    const isMismatched = refused !== undefined && checks.mismatchOf(hello, connection) !== undefined;
    // mutation: refusal-introduces
    if (refused === undefined || !this.admission.owesIntroduction(hello, isMismatched)) return refused;
    return { ...refused, hello: checks.helloTo(hello.fromSid, hello.plane, connection) };
  }

  private onEstablished(connection: PeerConnection, hello: Hello): void {
    const refused = this.checks.checkEstablished(hello, connection);
    if (refused !== undefined) connection.destroy(refused.reason);
    else if (this.links.add(connection, hello)) this.onControlUp(connection, hello);
  }

  private onControlUp({ sid, address }: PeerConnection, { configHash, bootId }: Hello): void {
    const { logger } = this.options;
    this.checks.onConnected(sid);
    this.interruptions.onConnected(sid, address);
    logger.info({ code: "PEER_CONNECTED", sid, address, bootId }, "connected to a peer");
    // A server that is about to join has other lines, which is no mismatch.
    if (configHash !== this.options.configHash && !this.peers.isOpen) {
      logger.warn(
        { code: "PEER_CONFIG_MISMATCH", sid, configHash, own: this.options.configHash },
        "a peer's server.N lines have other servers, roles or weights than this server's; make them identical",
      );
    }
    this.handlers.onLinkUp(sid);
    this.links.dialPulse(sid);
    this.discovery.onConnected();
    this.reports.onConnected();
  }

  private onProven({ sid, plane }: PeerConnection): void {
    if (plane !== "control") return;
    this.attempts.onConnected(sid);
    this.reports.onConnected();
  }

  private onRefused(connection: PeerConnection, refusal: Refusal): void {
    const { hello, sid, address, host } = connection;
    const { code, reason } = refusal;
    const isAnnouncement = this.discovery.isAnnouncement(connection);
    // Any member answers at the discovery host.
    const dialledSid = isAnnouncement ? 0 : sid;
    if (refusal.isRemote) this.admission.onRefused(code, refusal.hello, connection.dialled ? dialledSid : undefined);
    if (code === "announcement" || isAnnouncement) return;
    if (this.admission.isWaiting) {
      for (const other of this.links.connections) {
        if (other.established) other.destroy("another process has this server's id");
      }
    }
    const other = sid === 0 ? (hello?.fromSid ?? 0) : sid;
    if (host !== undefined) this.names.forget(host, address);
    const { runtime, logger } = this.options;
    if (
      refusal.isInterrupted &&
      !this.interruptions.isLasting(connection.dialled ? sid : address, runtime.monotonicMs())
    )
      logger.debug({ sid, address, reason }, "a peer's handshake was interrupted");
    else if (this.checks.log(other, reason)) this.handlers.onRefused(other, reason);
  }

  private onClosed(connection: PeerConnection, reason: string): void {
    this.links.connections.delete(connection);
    if (this.closing !== undefined || this.discovery.isAnnouncement(connection)) return;
    const { sid, plane, established, isProven, malformed } = connection;
    const { logger } = this.options;
    if (malformed && !established) this.checks.log(0, `${connection.address} speaks something else: ${reason}`);
    else if (malformed)
      logger.warn(
        { code: "PEER_PROTOCOL_ERROR", sid, plane, reason },
        "closed a peer connection after a malformed message",
      );
    else if (established) logger.info({ code: "PEER_DISCONNECTED", sid, plane, reason }, "a peer connection closed");
    else logger.debug({ sid, plane, reason }, "cannot establish a peer connection");
    const target = this.links.targetOf(connection);
    if (target !== undefined && plane === "control" && !isProven) this.attempts.onFailed(connection, target, reason);
    this.links.onClosed(connection);
  }
}
