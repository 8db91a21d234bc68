/**
 * The other members over TCP: who connects to whom, who is let in, and which connection counts.
 *
 * Either member may open the control connection, since one of them may not know where the other one is now. The member with the lower server
 * id begins, and of two calls at a time its call counts. So there is only one. The member that first has something for the bulk connection
 * opens that one. Where both members know of the pulse connection, it stands beside the control connection. Over it they
 * hear that the other one is alive, however much data is on its way.
 *
 * A member with several addresses listens on all of them. The others call one, and the next one when that fails.
 *
 * Nobody calls a server that is no member, and its own lines may lack the leader. So followers send it the leader's addresses.
 *
 * When all members have moved at once, the name servers may lead none of them to another for half a minute. So a member that has just
 * started announces itself at the discovery host, if there is one. Whichever member answers there calls it back.
 */
import { BlockList, connect as connectSocket, createServer, isIP, isIPv6, type Server, type Socket } from "node:net";
import {
  encodePeerMessage,
  encodePeerParts,
  formatOfPeer,
  type Hello,
  isBulk,
  isPulse,
  type LeaderAddresses,
  type MemberAddress,
  PEER_PROTO,
  type PeerMessage,
} from "@rookery/protocol/peer";
import { addressesOf, hasSeveralAddresses, hostsOf } from "../ensemble/addresses.ts";
import type { Logger } from "../logger.ts";
import {
  type EnsembleGuard,
  NO_CLUSTER,
  NO_HANDLERS,
  type Older,
  type PeerHandlers,
  type PeerNetwork,
} from "../member/base/peers.ts";
import type { Runtime, Timer } from "../member/base/ports.ts";
import { DescriptorBudget } from "../net/descriptor-budget.ts";
import { type ListenAddress, listen } from "../net/listen.ts";
import { MovedPort } from "../net/moved-port.ts";
import { OtherPorts } from "../net/other-ports.ts";
import type { EnsembleMember } from "../options.ts";
import type { Proof } from "../secure/acceptor.ts";
import { Admission } from "./admission.ts";
import { Dialler } from "./dialler.ts";
import { type Founder, ProofCheck } from "./ensemble-proof.ts";
import { publicAddresses } from "./exposure.ts";
import { type FindAddresses, Names } from "./names.ts";
import type { PeerBounds } from "./peer-bounds.ts";
import { type ConnectionOwner, PeerConnection, type Plane } from "./peer-connection.ts";
import type { Dialled, PeerSecurity, Secured } from "./peer-security.ts";
import { type Peer, Roster } from "./roster.ts";

export interface PeerMeshOptions {
  /** The id of this server. */
  readonly sid: number;
  /** Every server, including this one. {@link PeerMesh.connectTo} changes the list. */
  readonly members: readonly EnsembleMember[];
  /** Whether servers are let in that are not in the configuration. {@link PeerMesh.connectTo} lets them in, too. Default: false. */
  readonly guests?: boolean;
  /** Whether a change may bring the first member with several addresses. Default: false. */
  readonly multiAddress?: boolean;
  /** Called when the list has changed. */
  readonly onMembers?: (members: readonly EnsembleMember[]) => void;
  /** A random number from 1 to 2^53−1, new at each start of the process. */
  readonly bootId: number;
  /** 16 hexadecimal digits. They are zeros while this server belongs to no ensemble. */
  readonly clusterId: () => string;
  /**
   * The disks that bootstrapped the ensemble. Only its servers know them, so they are the secret by which a server proves its membership.
   */
  readonly founders?: () => readonly Founder[];
  /** A host whose peer port leads to any running member. */
  readonly discoveryHost?: string | undefined;
  readonly configHash: number;
  readonly listenHost: string;
  /** 0 lets the system choose. */
  readonly listenPort: number;
  /** How often to try when the port is taken or this server's own name is not known yet; 0 means without end. Default: 1. */
  readonly listenAttempts?: number;
  /** Looks up other members' names. The default is the system's look-up. */
  readonly findAddresses?: FindAddresses;
  readonly bounds: PeerBounds;
  /** How long a connection may be silent before it is closed, in milliseconds. Both sides send something five times as often. */
  readonly silenceMs?: number;
  /** TLS with the other members. If it is undefined, there is none. */
  readonly security?: PeerSecurity;
  /**
   * Authenticates the member that calls, above TLS and before the first message. Rejects with a reason for people. It leaves no listener
   * behind, and puts back any bytes that it has read too many.
   */
  readonly authenticate?: (socket: Socket, dialled: Dialled | undefined) => Promise<void>;
  /** Whether every member must authenticate. */
  readonly loginDemanded?: boolean;
  readonly runtime: Runtime;
  /** Returns a number from 0 up to, but not including, 1. It varies the intervals between calls. */
  readonly random: () => number;
  readonly logger: Logger;
}

const SILENCE_MS = 5000;
const CHECKS_PER_SILENCE = 5;
/** The first version of the peer protocol with a pulse connection. */
const PROTO_PULSE = 2;
/** The shortest time between two heartbeats on the pulse connection, in milliseconds. The heartbeats between go with the data. */
const PULSE_MS = 50;
/** How many accepted connections may be in their handshake at a time. */
const STRANGERS_MAX = 64;
/** How long until the same refusal is logged again, in milliseconds. */
const REPEAT_MS = 30_000;
/** How many different reasons are logged for one peer in that time. */
const REASONS_MAX = 4;
/** Errors for an address that is not this machine's. */
const ELSEWHERE: readonly string[] = ["EADDRNOTAVAIL", "ENOTFOUND", "EAI_AGAIN"];
const LOOPBACK = new BlockList();
LOOPBACK.addSubnet("127.0.0.0", 8);
LOOPBACK.addAddress("::1", "ipv6");
/**
 * A name may have several addresses, of which some are out of date. How long each is tried before the next one, in milliseconds. Node's own
 * 250 ms are short for a busy machine.
 */
const ADDRESS_MS = 1000;
/** Of two calls that are established within this time of each other, in milliseconds, that of the lower id counts. */
const DUEL_MS = 3000;
/** How a server of an earlier release answers a call from a higher id. It calls by itself. */
const CALLS_ITSELF = ", not the other way round: the lower id opens the ";
/** How often a member without a leader announces itself, and for how long after its start, in milliseconds. */
const ANNOUNCE_MS = 250;
const ANNOUNCES_FOR_MS = 60_000;
const ANNOUNCED = "an announcement opens no connection";
/**
 * How long after the start a failing name server counts as "no such name", in milliseconds, if this server has data. An outage of the name
 * servers must not let a rolling restart go on at once. But some answer SERVFAIL for every name that they do not know.
 */
const UNRESOLVED_MS = 300_000;

export class PeerMesh implements PeerNetwork {
  handlers: PeerHandlers = NO_HANDLERS;
  private readonly proofs = new ProofCheck();
  private readonly options: PeerMeshOptions;
  private readonly owner: ConnectionOwner;
  private readonly names: Names;
  private readonly admission: Admission;
  /** Connections to the discovery host. */
  private readonly announcements = new WeakSet<PeerConnection>();
  private announcing: Timer | undefined;
  private readonly startedMs: number;
  private readonly server: Server;
  /** The port that a `reconfig` has given this server while it runs. */
  private readonly moved: MovedPort;
  private readonly others: OtherPorts;
  /** Which of a member's addresses a connection goes to, where that is known. */
  private readonly routes = new WeakMap<PeerConnection, number>();
  private readonly peers: Roster;
  /** Servers that are not in the configuration are let in. This server may have slept through a change, and not know who belongs now. */
  private isOpen: boolean;
  /** Where the ensemble says that this server listens, and where it has listened since its start. */
  private place: ListenAddress;
  private home: ListenAddress | undefined;
  /** All connections that have a socket, whatever their state. */
  private readonly connections = new Set<PeerConnection>();
  private readonly loggedRejections = new Map<number, readonly { readonly reason: string; readonly atMs: number }[]>();
  /** The server that this one follows; 0 if there is none. */
  private leader = 0;
  private checks: Timer | undefined;
  private closing: Promise<void> | undefined;

  constructor(options: PeerMeshOptions) {
    this.options = options;
    const { runtime, bounds } = options;
    this.names = new Names(runtime, options.logger, options.findAddresses);
    this.admission = new Admission(options.sid, options.clusterId, runtime);
    this.startedMs = runtime.monotonicMs();
    const { security, authenticate } = options;
    this.owner = {
      runtime,
      secure:
        security === undefined && authenticate === undefined
          ? undefined
          : async (socket, dialled) => {
              const secured: Secured = (await security?.secure(socket, dialled)) ?? { socket, proof: undefined };
              await authenticate?.(secured.socket, dialled);
              return secured;
            },
      bounds,
      helloTo: (sid, plane, connection) => this.helloTo(sid, plane, connection),
      rejectionReason: (hello, connection) => this.rejectionReason(hello, connection),
      onEstablished: (connection) => this.onEstablished(connection),
      onMessage: (connection, message) => this.onMessage(connection, message),
      onTurnEnd: () => this.handlers.onTurnEnd(),
      onDrained: ({ sid, plane }) => {
        if (plane === "control") this.handlers.onDrained(sid);
      },
      onPlaces: (places) => this.onPlaces(places),
      onLeader: ({ sid }, leader) => this.onLeader(sid, leader),
      onRival: ({ sid }, older) => this.admission.guard?.onStopping(sid, older),
      onRefused: (connection, reason) => this.onRefused(connection, reason),
      onClosed: (connection, reason) => this.onClosed(connection, reason),
    };
    this.server = this.makeServer();
    this.moved = new MovedPort({
      whom: "other servers",
      logger: options.logger,
      open: async (place) => {
        const server = this.makeServer();
        await listen(server, place, { attempts: 1, logger: options.logger });
        return server;
      },
    });
    this.others = new OtherPorts(() => this.makeServer(), options.logger);
    this.peers = new Roster(
      options.sid,
      (peer, plane) => new Dialler(runtime, options.random, () => this.open(peer, plane)),
    );
    this.peers.change(options.members);
    this.isOpen = options.guests === true;
    this.place = { host: options.listenHost, port: options.listenPort };
  }

  /** The port where this member listens, once it does. */
  get port(): number {
    const address = this.server.address();
    return address !== null && typeof address === "object" ? address.port : 0;
  }

  async start(): Promise<void> {
    const { logger, runtime, silenceMs = SILENCE_MS } = this.options;
    await this.listen();
    this.home = this.place;
    this.keepOtherPorts();
    this.server.on("error", (error) =>
      logger.error({ code: "PEER_ACCEPT_FAILED", error: error.message }, "cannot accept a connection on the peer port"),
    );
    this.warnOfExposure();
    this.checks = runtime.every(silenceMs / CHECKS_PER_SILENCE, () => {
      for (const connection of this.connections) connection.check();
      // The other member has had the time of a check to call first. A server of an earlier release refuses who calls with a higher id.
      for (const peer of this.peers.all()) this.dialControl(peer);
      this.sendLeader();
    });
    for (const peer of this.peers.all()) if (this.dials(peer.sid)) this.dialControl(peer);
    const { discoveryHost } = this.options;
    if (discoveryHost !== undefined) this.announcing = runtime.every(ANNOUNCE_MS, () => this.announce(discoveryHost));
  }

  guardWith(guard: EnsembleGuard): void {
    this.admission.guard = guard;
  }

  disconnect(sid: number, reason: string): void {
    for (const connection of this.connections) if (connection.sid === sid) connection.destroy(reason);
  }

  passOn(rival: Older): void {
    const frame = encodePeerMessage({ type: "ping", rival });
    for (const { connections } of this.peers.all()) connections.control?.send(frame);
  }

  private get isHome(): boolean {
    return this.place.port === this.home?.port && this.place.host === this.home.host;
  }

  /** Where this server listens, if it has several addresses. */
  private get severalPlaces(): readonly ListenAddress[] {
    const { sid, listenHost } = this.options;
    const self = this.peers.members.find((member) => member.sid === sid);
    if (self === undefined || !hasSeveralAddresses(self)) return [];
    return addressesOf(self).map(({ host, peerPort }) => ({ host: listenHost === "*" ? "*" : host, port: peerPort }));
  }

  private keepOtherPorts(): void {
    if (this.home === undefined || this.closing !== undefined) return;
    const open = [this.home, this.place];
    this.others.keep(
      this.severalPlaces.filter(({ host, port }) => !open.some((one) => one.host === host && one.port === port)),
    );
  }

  private makeServer(): Server {
    const descriptors = new DescriptorBudget();
    return createServer({ allowHalfOpen: false }, (socket) => {
      if (descriptors.admits("peer", socket)) this.onAccepted(socket);
      else socket.destroy();
    });
  }

  private async listen(): Promise<void> {
    const { listenHost, listenPort, listenAttempts: attempts = 1, logger } = this.options;
    const wanted = () => this.closing === undefined;
    // One network is enough to begin with.
    for (const place of this.severalPlaces) {
      try {
        await listen(this.server, place, { attempts: 1, logger });
        this.place = place;
        return;
      } catch {
        // The place is tried again, below or by `others`, and the reason is reported then.
      }
    }
    const given = { host: listenHost, port: listenPort };
    if (this.place.host !== listenHost || this.place.port !== listenPort) {
      try {
        await listen(this.server, this.place, { attempts: 1, wanted, logger });
        return;
      } catch (error) {
        // The server has moved to another machine, and the ensemble does not know its new address yet. The settings do.
        if (ELSEWHERE.includes((error as NodeJS.ErrnoException).code ?? "")) this.place = given;
      }
    }
    await listen(this.server, this.place, { attempts, wanted, logger });
  }

  connectTo(members: readonly EnsembleMember[]): void {
    const { sid, listenHost } = this.options;
    this.isOpen = true;
    const { place } = this;
    const lineOf = (list: readonly EnsembleMember[]) => list.find((member) => member.sid === sid);
    const before = lineOf(this.peers.members);
    const self = lineOf(members);
    if (self !== undefined && (self.host !== before?.host || self.peerPort !== before.peerPort))
      this.place = { host: listenHost === "*" ? listenHost : self.host, port: self.peerPort };
    if (this.place !== place && this.home !== undefined) void this.moved.moveTo(this.isHome ? undefined : this.place);
    this.options.onMembers?.(members);
    for (const peer of this.peers.change(members)) {
      for (const connection of Object.values(peer.connections)) this.recheck(peer, connection);
      if (this.checks !== undefined && this.dials(peer.sid)) this.dialControl(peer);
    }
    this.keepOtherPorts();
  }

  objectionToMembers(members: readonly EnsembleMember[]): string | undefined {
    const takesSeveral = this.options.multiAddress === true || this.peers.members.some(hasSeveralAddresses);
    if (!takesSeveral && members.some(hasSeveralAddresses))
      return "several addresses for a server need multiAddress.enabled=true";
    for (const member of members) {
      const { sid } = member;
      const hosts = hostsOf([member]).join();
      if (this.peers.members.some((before) => before.sid === sid && hostsOf([before]).join() === hosts)) continue;
      const proof = this.peers.get(sid)?.connections.control?.proof;
      const impostor = proof && this.impostor(proof, member);
      if (impostor !== undefined) return impostor;
    }
    return undefined;
  }

  /** The configuration says something new of a peer that is connected. */
  private recheck({ member }: Peer, connection: PeerConnection | undefined): void {
    if (connection === undefined || member === undefined) return;
    const { dialled, proof, hello } = connection;
    const isProven = dialled || proof === undefined || (hello !== undefined && this.isOfEnsemble(connection, hello));
    const impostor = isProven ? undefined : this.impostor(proof, member);
    if (impostor !== undefined) this.logRejection(member.sid, impostor, undefined);
    // A server with another port on the same host opens that port as soon as it knows of it, and is the same server.
    const isElsewhere = dialled && !addressesOf(member).some(({ host }) => host === connection.host);
    if (impostor !== undefined || isElsewhere)
      connection.destroy(impostor ?? "the other member has another address now");
  }

  /** Why a caller cannot be this member. A certificate for one of its hosts is enough. */
  private impostor(proof: Proof, member: EnsembleMember): string | undefined {
    const doubts = hostsOf([member]).map((host) => this.options.security?.impostor(proof, { sid: member.sid, host }));
    return doubts.includes(undefined) ? undefined : doubts[0];
  }

  private dialControl({ member, connections, diallers }: Peer): void {
    if (member !== undefined && connections.control === undefined) diallers.control.dial();
  }

  private warnOfExposure(): void {
    const { security, loginDemanded, logger } = this.options;
    const address = this.server.address();
    if ((security !== undefined && !security.takesStrangers) || loginDemanded === true) return;
    if (address === null || typeof address === "string") return;
    const hosts = [address.address, ...this.severalPlaces.map(({ host }) => host)];
    const addresses = [...new Set(hosts.flatMap((host) => publicAddresses(host)))];
    if (addresses.length === 0) return;
    logger.warn(
      { code: "PEER_PORT_EXPOSED", addresses, port: address.port },
      "the peer port is on a public address without authentication, which gives full access to the data; set sslQuorum or quorum.auth.enableSasl, or listen on a private network",
    );
  }

  send(to: number, message: PeerMessage): void {
    const peer = this.peers.get(to);
    const control = peer?.connections.control;
    if (peer === undefined || control === undefined || control.ended) return;
    // mutation: heartbeat-connection
    if (isBulk(message)) this.sendBulk(peer, encodePeerMessage(message));
    else if (isPulse(message)) (this.pulseFor(peer, message) ?? control).send(encodePeerParts(message));
    else control.send(encodePeerParts(message));
  }

  /**
   * The pulse connection, if this heartbeat is due there, or if this is the first answer to such a heartbeat. Undefined where the control
   * connection is as good or better.
   */
  private pulseFor(peer: Peer, { type }: PeerMessage): PeerConnection | undefined {
    const { pulse } = peer.connections;
    if (pulse === undefined || pulse.ended || pulse.doubtful) return undefined;
    if (type === "appendAck") {
      if (!peer.pulseDue) return undefined;
      peer.pulseDue = false;
      return pulse;
    }
    const nowMs = this.options.runtime.monotonicMs();
    if (nowMs - peer.pulsedMs < PULSE_MS) return undefined;
    peer.pulsedMs = nowMs;
    return pulse;
  }

  private onMessage({ sid, plane }: PeerConnection, message: PeerMessage): void {
    const peer = this.peers.get(sid);
    if (plane === "pulse" && message.type === "heartbeat" && peer !== undefined) peer.pulseDue = true;
    this.handlers.onMessage(sid, message);
  }

  congested(to: number): boolean {
    return this.peers.get(to)?.connections.control?.congested ?? false;
  }

  formatOf(sid: number): number | undefined {
    const control = this.peers.get(sid)?.connections.control;
    return control?.established === true ? formatOfPeer(control.proto) : undefined;
  }

  isAbsent(sid: number): boolean {
    return this.peers.get(sid)?.absent ?? false;
  }

  close(): Promise<void> {
    this.closing ??= this.shut();
    return this.closing;
  }

  private async shut(): Promise<void> {
    this.handlers = NO_HANDLERS;
    this.checks?.stop();
    this.announcing?.stop();
    this.options.security?.close();
    for (const { diallers } of this.peers.all()) {
      diallers.control.stop();
      diallers.bulk.stop();
      diallers.pulse.stop();
    }
    const released = [...this.connections].map((connection) => {
      connection.destroy("this server stops");
      return connection.whenClosed();
    });
    this.moved.close();
    this.others.keep([]);
    if (this.server.listening) {
      released.push(new Promise((resolve) => this.server.close(() => resolve())));
    }
    await Promise.all(released);
  }

  /** Whether this member is the one of the two that calls first: the one with the lower id is. */
  private dials(sid: number): boolean {
    return this.options.sid < sid;
  }

  // ── Opening ────────────────────────────────────────────────────────────────────────────────────────────────

  private open({ sid, member, route }: Peer, plane: Plane): PeerConnection {
    if (member === undefined) throw new Error(`the address of server ${sid} is unknown`);
    const { host, peerPort } = addressesOf(member)[route] ?? member;
    const socket = connectSocket({
      host,
      port: peerPort,
      allowHalfOpen: false,
      lookup: this.names.lookup,
      autoSelectFamilyAttemptTimeout: ADDRESS_MS,
    });
    const connection = new PeerConnection(socket, { sid, plane, host }, this.owner);
    this.connections.add(connection);
    this.routes.set(connection, route);
    return connection;
  }

  private announce(discoveryHost: string): void {
    const { runtime, random } = this.options;
    if (runtime.monotonicMs() - this.startedMs > ANNOUNCES_FOR_MS) this.announcing?.stop();
    const missing = [...this.peers.all()].filter(({ member, connections }) => member && !connections.control);
    const wanted = missing[Math.floor(random() * missing.length)]?.member;
    if (wanted === undefined || this.admission.introduction.serving === true) return;
    // TLS and authentication expect the wanted member. Where the members share their credentials, any other one passes too.
    const { sid, host, peerPort: port } = wanted;
    const socket = connectSocket({ host: discoveryHost, port, allowHalfOpen: false, lookup: this.names.lookup });
    const connection = new PeerConnection(socket, { sid, plane: "control", host }, this.owner);
    this.connections.add(connection);
    this.announcements.add(connection);
  }

  /** Calls a member back at the address from which it has announced itself, if it has proven who it is. */
  private onAnnounced({ fromSid, clusterId }: Hello, { proof, address }: PeerConnection): void {
    const line = this.peers.get(fromSid)?.member;
    if (line === undefined || (proof !== undefined && this.impostor(proof, line) !== undefined)) return;
    const ours = this.admission.introduction.clusterId;
    if (clusterId === ours || clusterId === NO_CLUSTER || ours === NO_CLUSTER)
      this.onPlaces([{ sid: fromSid, address }]);
  }

  private onAccepted(socket: Socket): void {
    let strangers = 0;
    for (const { established, dialled } of this.connections) {
      if (!established && !dialled) strangers++;
    }
    if (this.closing !== undefined || strangers >= STRANGERS_MAX) {
      socket.destroy();
      if (this.closing === undefined)
        this.logRejection(0, `more than ${STRANGERS_MAX} connections that are not through their handshake`, undefined);
      return;
    }
    this.connections.add(new PeerConnection(socket, undefined, this.owner));
  }

  private helloTo(toSid: number, plane: Plane, connection: PeerConnection): Hello {
    const { sid, configHash, bootId, founders } = this.options;
    const proof = connection.dialled ? connection.proofOf(sid, founders?.() ?? []) : undefined;
    const { min, max } = PEER_PROTO;
    return {
      type: "hello",
      protoMin: min,
      protoMax: max,
      ...this.admission.introduction,
      ...(this.announcements.has(connection) && { announces: true }),
      configHash,
      fromSid: sid,
      toSid,
      bootId,
      plane,
      ...(proof && { proof }),
    };
  }

  private rejectionReason(hello: Hello, connection: PeerConnection): string | undefined {
    const { dialled, sid, proof } = connection;
    const { sid: self, security } = this.options;
    const { protoMin, protoMax, fromSid, toSid } = hello;
    // This comes first, because a stranger could learn something from the other objections.
    const stranger = dialled || proof === undefined ? undefined : security?.rejectionReason(proof);
    if (stranger !== undefined) return stranger;
    if (protoMin > PEER_PROTO.max || protoMax < PEER_PROTO.min) {
      const theirs = range(protoMin, protoMax);
      const ours = range(PEER_PROTO.min, PEER_PROTO.max);
      return `server ${fromSid} speaks version ${theirs} of the peer protocol and server ${self} version ${ours}: upgrade the older one step by step`;
    }
    if (hello.announces === true) this.onAnnounced(hello, connection);
    if (hello.announces === true || this.announcements.has(connection)) return ANNOUNCED;
    if (toSid !== self) {
      return `this is server ${self}, not server ${toSid}: the server lines and the myid files do not fit together`;
    }
    if (dialled && fromSid !== sid) {
      return `server ${fromSid} answers where server ${self} expects server ${sid}: the server lines and the myid files do not fit together`;
    }
    if (fromSid === self) {
      return `two servers have the id ${self}: every server needs a myid of its own`;
    }
    const line = this.peers.members.find((member) => member.sid === fromSid);
    const doubt = dialled || proof === undefined ? undefined : this.doubtOf(fromSid, line, proof);
    // A caller that may be a mere client must not be able to stop this server.
    const foreign = doubt === undefined ? this.admission.checkEnsemble(hello) : undefined;
    if (foreign !== undefined) return foreign;
    // One that slept through a change may not know that the other has got a vote.
    if (this.peers.areObservers(fromSid) && !this.isOpen)
      return `servers ${fromSid} and ${self} are observers, which do not connect to each other: the server lines differ`;
    if (line === undefined && !this.isOpen)
      return `server ${fromSid} is not in the configuration of server ${self}: add its server line, or set reconfigEnabled on both`;
    if (doubt !== undefined && !this.isOfEnsemble(connection, hello)) return doubt;
    return this.checkProcess(hello, dialled);
  }

  private checkProcess(hello: Hello, dialled: boolean): string | undefined {
    const control = this.peers.get(hello.fromSid)?.connections.control;
    return this.admission.checkProcess(hello, dialled, control?.ended ? undefined : control?.hello?.bootId);
  }

  /**
   * Whether the caller has the data of this ensemble. This server may have slept through a change, and its list then lacks the caller or
   * names another host.
   */
  private isOfEnsemble(connection: PeerConnection, { fromSid, proof }: Hello): boolean {
    const { founders, runtime } = this.options;
    const caller = connection.proof?.certificate?.subject ?? "";
    const right = connection.proofOf(fromSid, founders?.() ?? []);
    return this.isOpen && this.proofs.accepts(caller, proof, right, runtime.monotonicMs());
  }

  /** Why a caller cannot be the server that it says it is, or no server at all, for people. */
  private doubtOf(sid: number, line: EnsembleMember | undefined, proof: Proof): string | undefined {
    const { security, loginDemanded } = this.options;
    if (line !== undefined) return this.impostor(proof, line);
    // An authenticated caller knows a secret that no client knows.
    // mutation: guest-needs-server-certificate
    if (loginDemanded === true || security?.couldBeServer(proof, this.peers.members.flatMap(addressesOf)) !== false)
      return undefined;
    return (
      `server ${sid} is not in the configuration of this ensemble, and a client could have its certificate: ` +
      `let it in with "reconfig -add server.${sid}=…"`
    );
  }

  // ── Established ────────────────────────────────────────────────────────────────────────────────────────────

  private onEstablished(connection: PeerConnection): void {
    const { sid, plane, hello } = connection;
    const { runtime } = this.options;
    if (hello === undefined) return;
    // Another handshake may have ended since this one's hello.
    const rejection = this.admission.checkEnsemble(hello) ?? this.checkProcess(hello, connection.dialled);
    if (rejection !== undefined) {
      connection.destroy(rejection);
      return;
    }
    const peer = this.peers.guest(sid);
    const before = peer.connections[plane];
    if (before !== undefined) {
      const duel =
        before.hello?.bootId === hello.bootId &&
        before.dialled !== connection.dialled &&
        !before.ended &&
        // Who calls so much later has lost the first connection.
        runtime.monotonicMs() - before.establishedMs < DUEL_MS;
      if (duel && connection.dialled !== this.dials(sid)) {
        connection.destroy("both sides have called, and the other call counts");
        return;
      }
      before.destroy("replaced by a new connection");
      this.onGone(before);
    }
    if (plane === "pulse" && peer.connections.control?.hello?.bootId !== hello.bootId) {
      connection.destroy("there is no control connection beside it");
      return;
    }
    const bulk = peer.connections.bulk;
    if (bulk !== undefined && bulk.hello?.bootId !== hello.bootId) {
      bulk.destroy("the other side has been restarted");
      this.onGone(bulk);
    }
    peer.connections[plane] = connection;
    if (connection.dialled) {
      peer.diallers[plane].onUp();
      if (connection.host !== undefined) this.names.reached(connection.host, connection.address);
    } else if (plane === "control") {
      if (this.dials(sid)) peer.diallers.control.rest();
      else peer.diallers.control.yield();
      if (peer.member !== undefined) this.noteCall(peer.member, connection);
    }
    peer.route = this.routes.get(connection) ?? peer.route;
    if (plane === "control") this.onControlUp(connection, hello);
    else if (plane === "bulk") this.onBulkUp(peer, connection);
  }

  /** A call shows where a member is, or which of its networks works. */
  private noteCall(member: EnsembleMember, connection: PeerConnection): void {
    const route = hostsOf([member]).indexOf(connection.address);
    if (!hasSeveralAddresses(member)) this.names.calledFrom(member.host, connection.address);
    else if (route >= 0) this.routes.set(connection, route);
  }

  private onControlUp({ sid, address }: PeerConnection, { configHash, bootId }: Hello): void {
    const { logger } = this.options;
    this.loggedRejections.delete(sid);
    logger.info({ code: "PEER_CONNECTED", sid, address, bootId }, "connected to a peer");
    // A server that is about to join knows other lines.
    if (configHash !== this.options.configHash && !this.isOpen) {
      logger.warn(
        { code: "PEER_CONFIG_MISMATCH", sid, configHash, own: this.options.configHash },
        "a peer's server.N lines have other servers, roles or weights than this server's; make them identical",
      );
    }
    this.handlers.onLinkUp(sid);
    this.dialPulse(sid);
    this.sendAddresses();
    this.sendLeader();
  }

  follow(leader: number): void {
    this.leader = leader;
  }

  /** Repeated with every check, since the leader changes, and a guest forgets the addresses with each configuration that it replays. */
  private sendLeader(): void {
    const line = this.peers.get(this.leader)?.member;
    if (line === undefined) return;
    const addresses = addressesOf(line).map(({ host, peerPort }) => ({ host, port: peerPort }));
    for (const { member, connections } of this.peers.all())
      if (member === undefined)
        connections.control?.send(encodePeerMessage({ type: "ping", leader: { sid: line.sid, addresses } }));
  }

  private onLeader(from: number, leader: LeaderAddresses): void {
    // A guest must not be able to choose who speaks for a member.
    // mutation: leader-from-members
    if (!this.isOpen || !this.peers.members.some(({ sid }) => sid === from)) return;
    if (leader.sid === this.options.sid || this.peers.get(leader.sid)?.connections.control !== undefined) return;
    const peer = this.peers.introduce(leader);
    if (peer !== undefined) this.dialControl(peer);
  }

  /**
   * Two members that have both moved may not find each other, while the name servers still know their old addresses. So each member tells the
   * others where it has found everybody.
   */
  private sendAddresses(): void {
    const places: MemberAddress[] = [];
    for (const { sid, connections } of this.peers.all())
      if (isIP(connections.control?.address ?? "") !== 0)
        places.push({ sid, address: (connections.control as PeerConnection).address });
    if (places.length < 2) return;
    // An address of the loopback means something else on another machine.
    const forAll = places.filter(({ address }) => !isLoopback(address));
    for (const { connections } of this.peers.all()) {
      const { control } = connections;
      control?.send(encodePeerMessage({ type: "ping", places: isLoopback(control.address) ? places : forAll }));
    }
  }

  private onPlaces(places: readonly MemberAddress[]): void {
    for (const { sid, address } of places) {
      const peer = this.peers.get(sid);
      if (peer?.member === undefined || peer.connections.control !== undefined || isIP(address) === 0) continue;
      // Nobody knows to which of several names the address belongs.
      if (hasSeveralAddresses(peer.member)) continue;
      if (this.names.calledFrom(peer.member.host, address)) peer.diallers.control.redial();
    }
  }

  private dialPulse(sid: number): void {
    const peer = this.peers.get(sid);
    const control = peer?.connections.control;
    if (peer?.member !== undefined && control?.dialled === true && control.proto >= PROTO_PULSE)
      peer.diallers.pulse.dial();
  }

  private onBulkUp(peer: Peer, connection: PeerConnection): void {
    const { waiting, waitingLost } = peer;
    this.forget(peer);
    if (waitingLost) connection.destroy(`more than ${this.options.bounds.outputBytesMax} bytes waited for it`);
    else for (const frame of waiting) connection.send(frame);
  }

  private sendBulk(peer: Peer, frame: Buffer): void {
    const { bulk } = peer.connections;
    if (bulk !== undefined && !bulk.ended) {
      bulk.send(frame);
      return;
    }
    // The other side has called, from an address that is not known here. It opens the bulk connection when it has something for it.
    if (peer.member === undefined) {
      // mutation: ask-unknown-peer
      peer.connections.control?.send(frame);
      return;
    }
    if (peer.waitingBytes + frame.length > this.options.bounds.outputBytesMax) {
      peer.waitingLost = true;
      return;
    }
    peer.waiting.push(frame);
    peer.waitingBytes += frame.length;
    peer.diallers.bulk.dial();
  }

  private forget(peer: Peer): void {
    peer.waiting = [];
    peer.waitingBytes = 0;
    peer.waitingLost = false;
  }

  // ── The end ────────────────────────────────────────────────────────────────────────────────────────────────

  private onClosed(connection: PeerConnection, reason: string): void {
    this.connections.delete(connection);
    if (this.closing !== undefined || this.announcements.has(connection)) return;
    const { sid, plane, dialled, established, malformed } = connection;
    const { logger } = this.options;
    const peer = this.peers.get(sid);
    if (malformed && !established)
      this.logRejection(0, `${connection.address} speaks something else: ${reason}`, undefined);
    else if (malformed)
      logger.warn(
        { code: "PEER_PROTOCOL_ERROR", sid, plane, reason },
        "closed a peer connection after a malformed message",
      );
    else if (established) logger.info({ code: "PEER_DISCONNECTED", sid, plane, reason }, "a peer connection closed");
    else logger.debug({ sid, plane, reason }, "cannot establish a peer connection");
    if (peer === undefined) return;
    // A control connection that gives way to another one says nothing about its network.
    const hasFailed = plane === "control" ? (peer.connections.control ?? connection) === connection : !established;
    if (hasFailed && peer.member !== undefined && this.routes.get(connection) === peer.route)
      peer.route = (peer.route + 1) % addressesOf(peer.member).length;
    this.onGone(connection);
    if (dialled)
      peer.absent = (connection.absent || (connection.unresolved && this.takesFailureForAbsence)) && !established;
    if (dialled) peer.diallers[plane].onDown(connection);
    this.peers.forget(peer);
    if (plane === "control" && this.dials(sid)) this.dialControl(peer);
    else if (plane === "pulse" && dialled) this.dialPulse(sid);
    else if (plane === "bulk" && dialled && !established) this.onBulkFailed(peer);
  }

  /** Whether a name that the name servers fail to resolve counts as one that does not exist. */
  private get takesFailureForAbsence(): boolean {
    const { runtime, clusterId } = this.options;
    return clusterId() === NO_CLUSTER || runtime.monotonicMs() - this.startedMs >= UNRESOLVED_MS;
  }

  /** Reports that an established connection no longer counts. It does so once per connection. */
  private onGone(connection: PeerConnection): void {
    const { sid, plane } = connection;
    const peer = this.peers.get(sid);
    if (peer === undefined || peer.connections[plane] !== connection) return;
    peer.connections[plane] = undefined;
    if (plane === "bulk") this.handlers.onBulkDown(sid);
    if (plane !== "control") return;
    // The messages that the pulse connection still carries belong to a link that is gone.
    peer.connections.pulse?.destroy("the control connection is gone");
    peer.connections.pulse = undefined;
    peer.pulseDue = false;
    this.handlers.onLinkDown(sid);
  }

  private onBulkFailed(peer: Peer): void {
    if (peer.waiting.length === 0) return;
    this.forget(peer);
    this.handlers.onBulkDown(peer.sid);
  }

  private onRefused(connection: PeerConnection, reason: string): void {
    const { hello, sid, dialled, address, host } = connection;
    if (reason === ANNOUNCED || this.announcements.has(connection)) return;
    this.admission.onRefused(reason);
    if (this.admission.isWaiting)
      for (const other of this.connections)
        if (other.established) other.destroy("another process has this server's id");
    const other = sid === 0 ? (hello?.fromSid ?? 0) : sid;
    if (host !== undefined) this.names.forget(host, address);
    if (dialled && reason.includes(CALLS_ITSELF)) return;
    this.logRejection(other, reason, () => this.handlers.onRefused(other, reason));
  }

  /** The same refusal comes with each new call. It is logged when it is new, and then at long intervals. */
  private logRejection(sid: number, reason: string, handler: (() => void) | undefined): void {
    const nowMs = this.options.runtime.monotonicMs();
    // Two servers that reject each other alternate between two reasons.
    const recent = (this.loggedRejections.get(sid) ?? []).filter(({ atMs }) => nowMs - atMs < REPEAT_MS);
    if (recent.length >= (sid === 0 ? 1 : REASONS_MAX) || recent.some((each) => each.reason === reason)) return;
    this.loggedRejections.set(sid, [...recent, { reason, atMs: nowMs }]);
    this.options.logger.warn(
      { code: sid === 0 ? "PEER_UNKNOWN" : "PEER_REJECTED", sid, reason },
      sid === 0 ? "rejected an unknown caller on the peer port" : "cannot establish a peer connection",
    );
    handler?.();
  }
}

function isLoopback(address: string): boolean {
  return isIP(address) !== 0 && LOOPBACK.check(address, isIPv6(address) ? "ipv6" : "ipv4");
}

function range(min: number, max: number): string {
  return min === max ? `${min}` : `${min} to ${max}`;
}
