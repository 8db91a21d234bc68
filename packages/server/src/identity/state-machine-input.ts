/** What the rules of cluster identity know about this server: one read-only value, which the driver builds. */
import type { Lineage } from "@rookery/protocol/peer";
import { checksumOf } from "@rookery/storage/internal";
import { sidOf } from "../ensemble/members.ts";
import type { EnsembleMember, EnsembleOptions } from "../options.ts";

export type Settings = Pick<EnsembleOptions, "sid" | "members" | "clusterId" | "autocreate" | "vouched" | "rewritesLines"> &
  { readonly autoJoin?: boolean | undefined };

export interface View {
  readonly settings: Settings;
  /** The ensemble that the data belongs to. */
  readonly own: string | undefined;
  /** The ensemble whose initial members the consensus has recorded. */
  readonly joined: string | undefined;
  /** The disk was empty when the process started, and has no vote yet. */
  readonly isNew: boolean;
  /** The disk has a vote, or knows the initial members of an ensemble. */
  readonly hasBegun: boolean;
  /** This disk is the first of the initial members, as a restored one is. */
  readonly isFirstDisk: boolean;
  /** The end of the log. */
  readonly last: { readonly index: number; readonly epoch: number; readonly counter: number };
  /** A time on the wall clock after which this server has no write. */
  readonly untilMs: number;
  /** The record of a restore in the stored state. */
  readonly lineage: Lineage | undefined;
  /** The current members. */
  readonly members: readonly EnsembleMember[];
  /** Parses the members of the newest reconfig in the log. Undefined without one. */
  readonly reconfigured: (() => readonly EnsembleMember[]) | undefined;
  /** The members in /zookeeper/config. Empty while that may still be the znode of imported data. */
  readonly published: readonly EnsembleMember[];
  /** Parses all lines that the data has. They name servers that the settings may lack. */
  readonly otherLines?: () => readonly EnsembleMember[];
  /** The members of all configurations that count. */
  readonly known: readonly number[];
  /** The voters of the newest configuration. */
  readonly voters: readonly number[];
  /** The voters without a connection to this server. */
  readonly missing: readonly number[];
  /** The voters that are connected, with a disk that has no vote. */
  readonly voteless: readonly number[];
  /** The log gives a vote to this server alone, and the lines give one to others too. */
  readonly isGrowing: boolean;
  readonly serving: boolean;
  /** Since its start, the server has listened long enough for a call of an existing ensemble. */
  readonly hasListened: boolean;
  /** The monotonic clock. */
  readonly nowMs: number;
}

/** A server's id as its `myid` has it. Operators do not know the internal one, which differs for 0 and above 255. */
export function idIn(view: View, sid: number): number {
  const { settings, members } = view;
  const isWanted = (member: EnsembleMember) => member.sid === sid;
  const line = settings.members.find(isWanted) ?? members.find(isWanted) ?? view.otherLines?.().find(isWanted);
  if (line !== undefined) return line.id ?? sid;
  // An epoch's first entry has only internal ids, and an edit may have removed the line. Servers are usually numbered
  // consecutively, so an id near this server's own is taken.
  const own = settings.members.find((member) => member.sid === settings.sid)?.id ?? settings.sid;
  for (let id = Math.max(0, own - NEARBY_IDS); id <= own + NEARBY_IDS; id++) {
    if (sidOf(id) === sid) return id;
  }
  return sid;
}

const NEARBY_IDS = 16;

export function idsIn(view: View, sids: readonly number[]): readonly number[] {
  return sids.map((sid) => idIn(view, sid)).sort((a, b) => a - b);
}

/** The checksum of a member's id, host and port, by which an empty server finds its lines in a hello. */
export function addressHash({ sid, host, peerPort }: Pick<EnsembleMember, "sid" | "host" | "peerPort">): number {
  return checksumOf(Buffer.from(`${sid} ${host.toLowerCase()} ${peerPort}`, "utf8"));
}
