/** What a takeover must know of one server's settings. */
import { quorumSystemOf } from "@rookery/consensus/internal";
import type { EnsembleMember } from "@rookery/server";

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

export interface Settings {
  /** Both directories are absolute paths. */
  readonly dataDir: string;
  readonly dataLogDir: string | undefined;
  /** 1 for a standalone server. */
  readonly sid: number;
  /** Empty for a standalone server. */
  readonly members: readonly EnsembleMember[];
  /** Where the server of this host listens for clients. */
  readonly clientPlace: HostPort;
  /** How the operator's client authenticates the connection. */
  readonly clientSecurity?: "tls" | "sasl" | undefined;
  readonly dynamicConfigFile: string | undefined;
  /** `user:password`. It authenticates commands, and is the same on all hosts. */
  readonly login: string | undefined;
  /** Shell commands. Without them, the process is killed, and later started as it was found. */
  readonly stopCommand: string | undefined;
  readonly startCommand: string | undefined;
  /** Flags that ZooKeeper's JVM gets in addition to those that it had. */
  readonly jvmFlags?: readonly string[] | undefined;
  /** Whether a real ZooKeeper loads the snapshot in a test load before a rollback. Default: true. */
  readonly triesLoad?: boolean | undefined;
  /** Whether a sidecar container runs that ZooKeeper. Default: false. */
  readonly hasTestLoadSidecar?: boolean | undefined;
  readonly comparesDigests: boolean;
  /** False with `forceSync=no`. */
  readonly flushes: boolean;
  /** Whether the settings give ZooKeeper `extendedTypesEnabled=true`. */
  readonly hasTtl: boolean;
  /** Whether servers talk to each other over TLS. */
  readonly isQuorumSecure: boolean;
  /** The schemes of ACLs that this server knows. `*` stands for those of providers. */
  readonly schemes: readonly string[];
  /** `jute.maxbuffer`, as far as the settings give it to ZooKeeper. */
  readonly frameBytesMax: number;
}

/** The fields of a server that determine its vote. */
export type Voter = Pick<EnsembleMember, "sid" | "id" | "role" | "weight" | "group">;

export function isStandalone({ members }: Settings): boolean {
  return members.length === 0;
}

export function serversOf(settings: Settings): readonly Voter[] {
  return isStandalone(settings) ? [{ sid: settings.sid, role: "participant", weight: 1, group: 0 }] : settings.members;
}

export function ownLine({ members, sid }: Settings): EnsembleMember | undefined {
  return members.find((member) => member.sid === sid);
}

/** N of `server.N`. Operators and commands name a server by it. */
export function idOf({ sid, id = sid }: Pick<Voter, "sid" | "id">): number {
  return id;
}

export function ownId(settings: Settings): number {
  return idOf(ownLine(settings) ?? settings);
}

/** Whether these servers have the votes of a quorum, by the ensemble's own rule. */
export function isQuorum(servers: readonly Voter[], ids: readonly number[]): boolean {
  const sids = servers.filter((server) => ids.includes(idOf(server))).map(({ sid }) => sid);
  return quorumSystemOf(servers).isQuorum((sid) => sids.includes(sid));
}

export function hasVote({ role, weight }: Voter): boolean {
  return role === "participant" && weight > 0;
}

/** A canonical text of the servers and their votes, for comparisons. */
export function votesText(servers: readonly Voter[]): string {
  const lines = servers.map((server) => {
    const { role, weight, group } = server;
    return role === "observer" ? `${idOf(server)} observes` : `${idOf(server)} has ${weight} in group ${group}`;
  });
  return lines.sort().join(", ");
}

export function formatHostPort({ host, port }: HostPort): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

export function isEveryAddress(host: string): boolean {
  return host === "*" || host === "0.0.0.0" || host === "::";
}

/** Where programs of this host reach its server. */
export function localAddress({ clientPlace: { host, port } }: Settings): string {
  return formatHostPort({ host: isEveryAddress(host) ? "127.0.0.1" : host, port });
}

/**
 * Where a test server listens. That is loopback, unless a certificate or a principal may name the real server's
 * address.
 */
export function testHost({ clientPlace: { host }, clientSecurity }: Settings): string {
  return clientSecurity === undefined || isEveryAddress(host) ? "127.0.0.1" : host;
}

/** Where other hosts reach this host's server. */
export function ownAddress(settings: Settings): string {
  const { host, port } = settings.clientPlace;
  const line = ownLine(settings);
  return line === undefined || !isEveryAddress(host)
    ? localAddress(settings)
    : formatHostPort({ host: line.host, port });
}

/** The other servers' client addresses, as far as the settings show. Most ensembles use the same port on all hosts. */
export function othersAddresses(settings: Settings): readonly string[] {
  const others = settings.members.filter(({ sid }) => sid !== settings.sid);
  return others.map(({ host, clientPort = settings.clientPlace.port }) => formatHostPort({ host, port: clientPort }));
}
