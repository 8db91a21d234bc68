/**
 * Handshakes on top of the links between hosts. A server knows its peers by id, and two hosts may have the same one.
 * Whether a connection is made is decided by the server's own `Admission`.
 */
import {
  Admission,
  addressesOf,
  type Caller,
  type EnsembleMember,
  NO_HANDLERS,
  type PeerHandlers,
  type PeerNetwork,
  type Rejection,
  type Runtime,
} from "@rookery/server/internal";
import type { PeerLinks } from "@rookery/stage";

/** What the endpoints need from the world around them. Hosts are numbered from 1. */
export interface Hosts {
  readonly links: PeerLinks;
  /** The endpoint of each host whose server listens. */
  readonly endpoints: Map<number, Endpoint>;
  /** Runs `call` in the process on a host, soon. */
  soon(host: number, call: () => void): void;
  onRefused(host: number, reason: string): void;
  /** The host to which a name leads, for the server on host `from`. */
  resolve(from: number, name: string): number;
  /** Whether the certificate of a host is for this name. Without TLS, any name passes. */
  isFor(host: number, name: string): boolean;
  readonly hasTls: boolean;
}

export const hostName = (host: number): string => `host${host}`;
export const numberIn = (name: string): number => Number(name.slice("host".length));

/** The `PeerNetwork` of one life of a server. */
export class Endpoint implements PeerNetwork {
  handlers: PeerHandlers = NO_HANDLERS;
  private readonly admission: Admission;
  private readonly network: ReturnType<PeerLinks["networkOf"]>;
  /** The established connections by server id. One that this end has closed stays until the link reports the close. */
  private readonly connected = new Map<number, { readonly host: number; readonly bootId: number; isClosed: boolean }>();
  /** The hellos of connections that the link has not reported as up yet, by host. */
  private readonly pending = new Map<number, { readonly caller: Caller; readonly dialled: boolean }[]>();
  private leader = 0;

  constructor(
    private readonly hosts: Hosts,
    private readonly self: { readonly host: number; readonly sid: number; readonly bootId: number },
    private members: readonly EnsembleMember[],
    /** Servers outside the configuration are let in. */
    private isOpen: boolean,
    clock: Pick<Runtime, "monotonicMs">,
    isAlive: () => boolean,
  ) {
    this.admission = new Admission(self.sid, () => "0".repeat(16), clock);
    const from =
      <A extends unknown[]>(call: (sid: number, ...rest: A) => void) =>
      (host: number, ...rest: A) => {
        const sid = this.sidAt(host);
        if (sid !== undefined && this.hostOf(sid) !== undefined) call(sid, ...rest);
      };
    const handlers: PeerHandlers = {
      ...NO_HANDLERS,
      onLinkUp: (host) => this.onUp(host),
      onLinkDown: (host) => this.onDown(host),
      onMessage: from((sid, message) => this.handlers.onMessage(sid, message)),
      onTurnEnd: () => this.handlers.onTurnEnd(),
      onDrained: from((sid) => this.handlers.onDrained(sid)),
      onBulkDown: from((sid) => this.handlers.onBulkDown(sid)),
    };
    this.network = hosts.links.networkOf(self.host, handlers, isAlive);
  }

  /** One of the two calls the other, if it knows where that is. Returns whether both accept. */
  static shakeHands(one: Endpoint, other: Endpoint): boolean {
    for (const [caller, callee] of [[one, other] as const, [other, one] as const]) {
      const toSid = caller.calls(callee);
      if (toSid === undefined) continue;
      const byCallee = callee.check(caller.hello, caller.self.host, false, toSid);
      const refused = byCallee ?? caller.check(callee.hello, callee.self.host, true);
      if (refused === undefined) {
        callee.expect(caller, false);
        caller.expect(callee, true);
        return true;
      }
      const hello = callee.admission.owesIntroduction(caller.hello) ? callee.hello : undefined;
      for (const { self } of [caller, callee]) caller.hosts.onRefused(self.host, refused.reason);
      if (byCallee === undefined) callee.onRefused(refused, undefined, undefined);
      else caller.onRefused(refused, hello, toSid);
    }
    return false;
  }

  guardWith: NonNullable<PeerNetwork["guardWith"]> = (guard) => {
    this.admission.guard = guard;
  };

  send: PeerNetwork["send"] = (to, message) => {
    const host = this.hostOf(to);
    if (host !== undefined) this.network.send(host, message);
  };

  passOn: NonNullable<PeerNetwork["passOn"]> = (older) => {
    const { endpoints } = this.hosts;
    for (const { host } of this.connected.values())
      this.hosts.soon(host, () => endpoints.get(host)?.admission.guard?.onStopping(this.self.sid, older));
  };

  congested(to: number): boolean {
    const host = this.hostOf(to);
    return host !== undefined && this.network.congested(host);
  }

  get connectedHosts(): number[] {
    return [...this.connected.values()].filter(({ isClosed }) => !isClosed).map(({ host }) => host);
  }

  isConnectedTo(sid: number): boolean {
    return this.hostOf(sid) !== undefined;
  }

  connectTo(members: readonly EnsembleMember[]): void {
    this.members = members;
    this.isOpen = true;
  }

  ownAddressesOf(sid: number): readonly { readonly host: string; readonly port: number }[] {
    const own = this.hosts.endpoints.get(this.hostOf(sid) ?? 0)?.members.filter((member) => member.sid === sid) ?? [];
    return own.map(({ host, peerPort: port }) => ({ host, port })).filter(({ host }) => host !== "0.0.0.0");
  }

  follow(leader: number): void {
    this.leader = leader;
  }

  disconnect(sid: number): void {
    const connection = this.connected.get(sid);
    if (connection === undefined || connection.isClosed) return;
    connection.isClosed = true;
    this.hosts.links.flap(this.self.host, connection.host, 0);
  }

  start(): Promise<void> {
    this.hosts.endpoints.set(this.self.host, this);
    return this.network.start();
  }

  close(): Promise<void> {
    return this.network.close();
  }

  private get hello(): Caller {
    return { ...this.admission.introduction, fromSid: this.self.sid, bootId: this.self.bootId };
  }

  /** The id that this server expects on the other's host, if it calls there and accepts the certificate. */
  private calls(other: Endpoint): number | undefined {
    const { hosts, self } = this;
    const leadsThere = ({ host }: { readonly host: string }) =>
      hosts.resolve(self.host, host) === other.self.host && hosts.isFor(other.self.host, host);
    const wanted = this.members.filter(({ sid }) => sid !== self.sid && !this.connected.has(sid));
    const sids = wanted.filter((member) => addressesOf(member).some(leadsThere)).map(({ sid }) => sid);
    return sids.includes(other.self.sid) || this.wasToldOf(other) ? other.self.sid : sids[0];
  }

  /** Whether a member has passed the other server's address on. */
  private wasToldOf({ self }: Endpoint): boolean {
    if (self.sid === this.self.sid || this.connected.has(self.sid)) return false;
    return [...this.connected].some(([sid, { host }]) => {
      const peer = this.hosts.endpoints.get(host);
      if (peer === undefined || !this.isOpen || !this.isMember(sid)) return false;
      if (peer.leader === self.sid && peer.hostOf(self.sid) === self.host) return true;
      const areMembers = this.isMember(self.sid) && peer.isMember(self.sid) && peer.isMember(this.self.sid);
      return areMembers && peer.isOpen && peer.hostOf(self.sid) === self.host;
    });
  }

  private isMember(sid: number): boolean {
    return this.members.some((member) => member.sid === sid);
  }

  private check(caller: Caller, host: number, dialled: boolean, toSid = this.self.sid): Rejection | undefined {
    const { fromSid, clusterId } = caller;
    const { sid } = this.self;
    const present = this.connected.get(fromSid);
    const isKnown = this.isOpen || this.isMember(fromSid);
    return this.admission.check(caller, {
      dialled,
      wrongId:
        toSid === sid && fromSid !== sid
          ? undefined
          : `server ${fromSid} has called server ${toSid}, and reached ${sid}`,
      mismatch:
        dialled || this.fitsCertificate(fromSid, host) ? undefined : `the certificate is not that of server ${fromSid}`,
      stranger: isKnown ? undefined : `server ${fromSid} is not in the configuration of server ${sid}`,
      isProven: () => this.isOpen && /[^0]/.test(clusterId) && clusterId === this.hello.clusterId,
      // A link has one connection at a time, so an earlier one from the same host has ended.
      connectedBootId: present?.host === host ? undefined : present?.bootId,
    });
  }

  /** A caller needs a certificate for its line, or without a line for that of any member. */
  private fitsCertificate(sid: number, host: number): boolean {
    if (!this.hosts.hasTls) return true;
    const lines = this.isMember(sid) ? this.members.filter((member) => member.sid === sid) : this.members;
    return lines.flatMap(addressesOf).some((line) => this.hosts.isFor(host, line.host));
  }

  private expect({ self, hello }: Endpoint, dialled: boolean): void {
    this.pending.set(self.host, [...(this.pending.get(self.host) ?? []), { caller: hello, dialled }]);
  }

  private onRefused({ code }: Rejection, hello: Caller | undefined, dialledSid: number | undefined): void {
    this.admission.onRefused(code, hello, dialledSid);
    if (this.admission.isWaiting) for (const sid of this.connected.keys()) this.disconnect(sid);
  }

  private onUp(host: number): void {
    const next = this.pending.get(host)?.shift();
    if (next === undefined) throw new Error(`a connection from host ${host} without a handshake`);
    const { caller, dialled } = next;
    if (this.check(caller, host, dialled) !== undefined) {
      this.hosts.links.flap(this.self.host, host, 0);
      return;
    }
    const before = this.connected.get(caller.fromSid);
    if (before !== undefined) {
      this.disconnect(caller.fromSid);
      this.onDown(before.host);
    }
    this.connected.set(caller.fromSid, { host, bootId: caller.bootId, isClosed: false });
    this.handlers.onLinkUp(caller.fromSid);
  }

  private onDown(host: number): void {
    const sid = this.sidAt(host);
    if (sid === undefined) return;
    this.connected.delete(sid);
    this.handlers.onLinkDown(sid);
  }

  private sidAt(host: number): number | undefined {
    for (const [sid, connection] of this.connected) if (connection.host === host) return sid;
    return undefined;
  }

  private hostOf(sid: number): number | undefined {
    const connection = this.connected.get(sid);
    return connection?.isClosed === false ? connection.host : undefined;
  }
}
