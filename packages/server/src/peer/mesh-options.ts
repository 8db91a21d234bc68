/** The options of the peer mesh. */
import type { Socket } from "node:net";
import type { StorageEngine } from "@rookery/storage";
import type { Logger } from "../logger.ts";
import { configHash, configurationOf } from "../member/startup/boot.ts";
import type { EnsembleMember, EnsembleOptions, ServerOptions } from "../options.ts";
import type { Runtime } from "../runtime-interfaces.ts";
import type { InitialMember } from "./ensemble-proof.ts";
import type { FindAddresses } from "./names.ts";
import { type PeerBounds, peerBoundsFor } from "./peer-bounds.ts";
import type { Dialled, PeerSecurity } from "./peer-security.ts";
import type { PeerSockets } from "./sockets.ts";

export interface PeerMeshOptions {
  /** The id of this server. */
  readonly sid: number;
  /** Every server, including this one. `connectTo` changes the list. */
  readonly members: readonly EnsembleMember[];
  /** Whether to accept servers that are not in the configuration. `connectTo` enables that, too. Default: false. */
  readonly guests?: boolean;
  /** Whether a change may bring the first member with several addresses. Default: false. */
  readonly multiAddress?: boolean;
  /** Called when the list has changed. */
  readonly onMembers?: (members: readonly EnsembleMember[]) => void;
  /** A random number from 1 to 2^53−1, new at each start of the process. */
  readonly bootId: number;
  /** The highest version of the peer protocol that is offered. The simulator lowers it for the previous release. */
  readonly protoMax?: number;
  /** 16 hexadecimal digits. They are zeros while this server belongs to no ensemble. */
  readonly clusterId: () => string;
  /**
   * The disks that bootstrapped the ensemble. Only its servers know them, so they are the secret by which a server
   * proves its membership.
   */
  readonly founders?: () => readonly InitialMember[];
  /** A host name that resolves to any running member. */
  readonly discoveryHost?: string | undefined;
  readonly configHash: number;
  readonly listenHost: string;
  /** 0 lets the system choose. */
  readonly listenPort: number;
  /**
   * How often to try when the port is in use or this server's own name does not resolve yet; 0 means forever.
   * Default: 1.
   */
  readonly listenAttempts?: number;
  /** Looks up other members' names. The default is the system's look-up. */
  readonly findAddresses?: FindAddresses;
  /** The default is TCP. */
  readonly sockets?: PeerSockets;
  readonly bounds: PeerBounds;
  /**
   * How long a connection may be silent before it is closed, in milliseconds. Both sides send something five times as
   * often.
   */
  readonly silenceMs?: number;
  /** TLS with the other members. If it is undefined, there is none. */
  readonly security?: PeerSecurity;
  /**
   * Authenticates the member that dials, after TLS and before the first message. Rejects with a reason for operators.
   * It must remove its listeners, and put back any bytes that it has read beyond the authentication.
   */
  readonly authenticate?: (socket: Socket, dialled: Dialled | undefined) => Promise<void>;
  /** Whether every member must authenticate. */
  readonly loginDemanded?: boolean;
  readonly runtime: Runtime;
  /** Returns a random number in [0, 1), for the jitter of reconnects. */
  readonly random: () => number;
  readonly logger: Logger;
}

/** The options that follow from a server's settings and its data directory. */
export function meshSettingsOf(
  { frameBytesMax, reconfigEnabled, autoJoin }: Pick<ServerOptions, "frameBytesMax" | "reconfigEnabled" | "autoJoin">,
  ensemble: EnsembleOptions,
  engine: Pick<StorageEngine, "meta">,
): Omit<PeerMeshOptions, "bootId" | "runtime" | "random" | "logger"> {
  const { sid, members, listenOnAllIps } = ensemble;
  const self = members.find((member) => member.sid === sid);
  if (self === undefined) throw new Error(`server ${sid} is not a member of the ensemble`);
  return {
    sid,
    members,
    multiAddress: ensemble.multiAddress === true,
    guests: reconfigEnabled || autoJoin === true,
    clusterId: () => engine.meta.clusterId,
    discoveryHost: ensemble.discoveryHost,
    founders: () => engine.meta.founders,
    configHash: configHash(configurationOf(members)),
    listenHost: listenOnAllIps ? "*" : self.host,
    listenPort: self.peerPort,
    bounds: peerBoundsFor(frameBytesMax),
  };
}
