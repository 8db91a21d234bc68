/**
 * Which ensemble this server belongs to, which one it may join, and whether it may bootstrap one (DESIGN.md of the consensus, §13.5).
 *
 * An ensemble is known by its cluster id, which is derived from the disks of its initial members. Two ensembles are compared by their
 * addresses: each server sends a checksum of id, host and port for every member that its log names.
 */
import type { Hail, Promises } from "@rookery/consensus";
import { StorageError } from "@rookery/storage";
import { checksumOf } from "@rookery/storage/internal";
import { membersOf } from "../../ensemble/configuration-data.ts";
import type { EnsembleMember, EnsembleOptions } from "../../options.ts";
import type { Base } from "../base/base.ts";
import { type EnsembleGuard, type Introduction, NO_CLUSTER, type Rival } from "../base/peers.ts";
import { EPOCHS_SKIPPED, toldMembers } from "./belonging.ts";
import { foundersId } from "./boot.ts";
import type { Membership } from "./membership.ts";
import type { Replication } from "./replication.ts";

/**
 * How long empty servers wait before they bootstrap an ensemble that can outgrow their lines, in election timeouts. By default that is
 * 2.5 s, and the members of an existing ensemble call a missing server at least every 2 s.
 */
const LISTENS_FOR = 1.25;
/** How many ensembles an empty server remembers. */
const KNOWN_MAX = 16;

/** This server's ensemble has stopped for an older one on the same addresses. The message is for operators. */
export class SupersededError extends Error {
  override readonly name = "SupersededError";
  readonly code = "superseded";

  /** @param clusterId - The ensemble that has stopped. */
  constructor(
    readonly clusterId: string,
    { fromSid, clusterId: older }: Rival,
  ) {
    super(
      `Two ensembles have met. This server belongs to ensemble ${clusterId}, which was bootstrapped on the addresses of the older ` +
        `ensemble ${older}; server ${fromSid} of that one has called. This server has stopped, and its data is unchanged. To rejoin the ` +
        `older ensemble, move everything but myid out of the data directory and start with clusterId=${older}. To keep this one ` +
        `instead, stop the servers of the older one and start with clusterId=${clusterId}.`,
    );
  }
}

export class ClusterIdentity implements EnsembleGuard {
  /** Ensembles that answered at an address in this server's lines. */
  private readonly reached = new Set<string>();
  /** The ensemble of each connected server that has named one. */
  private readonly linked = new Map<number, string>();
  /** A server with data that this one has been connected to. From then on, this process bootstraps nothing. */
  private witness: number | undefined;
  /** The lines in /zookeeper/config, and the index at which they were read. A handshake may come while the tree cannot be read. */
  private told: { readonly index: number; readonly members: readonly EnsembleMember[] } | undefined;
  private isPermitted = false;
  private isSuperseded = false;
  private readonly wasEmpty: boolean;
  /** Whether the ensemble can outgrow its lines. */
  private readonly canGrow: boolean;
  private readonly listensUntilMs: number;

  /** @throws {@link StorageError} `UNUSABLE` if the data belongs to another ensemble than the settings name. */
  constructor(
    private readonly base: Base,
    private readonly settings: EnsembleOptions,
    private readonly replication: Replication,
    private readonly membership: Membership,
  ) {
    this.wasEmpty = replication.core.last.index === 0 && !replication.core.promises.belongs;
    this.canGrow = base.options.reconfigEnabled || base.options.autoJoin === true;
    this.listensUntilMs = base.turn.nowMs + (this.canGrow ? LISTENS_FOR * replication.timeouts.electionMs : 0);
    const mismatch = this.mismatch();
    if (mismatch !== undefined) throw mismatch;
    replication.screen = this;
    base.peers?.guardWith?.(this);
  }

  /** The ensemble that the data belongs to. */
  get own(): string | undefined {
    const { clusterId } = this.base.engine.meta;
    return clusterId === NO_CLUSTER ? idOf(this.replication.core.promises) : clusterId;
  }

  /** Whether an ensemble exists, as far as this server knows. */
  get exists(): boolean {
    return !this.isNew || (this.own ?? this.settings.clusterId ?? this.witness) !== undefined;
  }

  get isNew(): boolean {
    return this.wasEmpty && !this.replication.core.promises.belongs;
  }

  get introduction(): Introduction {
    const members = this.loggedMembers().map(seatOf);
    return {
      clusterId: this.own ?? this.settings.clusterId ?? NO_CLUSTER,
      ...(members.length > 0 && { members }),
      ...(this.replication.role.canServe && { serving: true }),
    };
  }

  /** Why this empty server bootstraps no ensemble, and what helps. Undefined if it may, or has no need to. */
  get whyNoBootstrap(): string | undefined {
    const { witness, settings } = this;
    const { belongs, promises } = this.replication.core;
    if (belongs || promises.founders.length > 0 || settings.vouched) return undefined;
    if (witness !== undefined)
      return (
        `This server is empty, and server ${witness} has the data of an existing ensemble, so no new one is bootstrapped. This server ` +
        "joins when that ensemble has a leader. If a majority of its disks is lost, restore it from a server that has data, or from a backup."
      );
    if (settings.clusterId !== undefined)
      return `This server is empty and waits for a leader of ensemble ${settings.clusterId} (clusterId). It bootstraps no other.`;
    if (settings.autocreate === false && !this.isPermitted)
      return (
        "This server is empty and waits for a leader of an existing ensemble (db.autocreate is false). Only if there has never been " +
        'one, run "rookery bootstrap" with the admin addresses of all servers.'
      );
    return undefined;
  }

  /** The operator's one-time permit to bootstrap. It lasts as long as the process. Returns false if an ensemble exists. */
  permit(): boolean {
    if (this.exists) return false;
    this.isPermitted = true;
    this.look();
    return true;
  }

  /** Must be called now and then. */
  look(): void {
    const { settings, base } = this;
    this.readTold();
    // mutation: listen-before-bootstrap
    const hasListened = base.turn.nowMs >= this.listensUntilMs;
    // mutation: bootstrap-permit
    const isWanted = this.isPermitted || (settings.autocreate !== false && hasListened);
    // mutation: bootstrap-beside-data
    const isFirst = this.witness === undefined;
    // mutation: given-id-never-bootstraps
    this.replication.setMayBootstrap(isWanted && isFirst && settings.clusterId === undefined);
  }

  // ── Handshakes ─────────────────────────────────────────────────────────────────────────────────────────────

  /** An empty server joins an ensemble that its own lines lead to, or one whose members are at the addresses in these lines. */
  objectionTo({ fromSid, clusterId, members }: Rival, dialled: boolean): string | undefined {
    if (this.own !== undefined || !this.isNew || (clusterId === NO_CLUSTER && members === undefined)) return undefined;
    const { settings, reached } = this;
    if (dialled && reached.size < KNOWN_MAX) reached.add(clusterId);
    // Earlier releases do not send their members.
    const isListed = members === undefined || coversMost(members, settings.members);
    // mutation: join-own-ensemble
    if (!dialled && !isListed && !reached.has(clusterId) && clusterId !== settings.clusterId)
      return (
        `server ${settings.sid} is empty, and its server lines do not name the members of ensemble ${clusterId}, to which server ` +
        `${fromSid} belongs: correct the lines of one of the two`
      );
    // A cluster id alone may come from the settings of another empty server.
    if (members !== undefined) this.noteData(fromSid);
    return undefined;
  }

  /**
   * The caller's ensemble is the older one if it has members at most of this one's addresses, and the caller is unknown
   * here: the bootstrap has passed it over. No clock takes part, since a wrong one would stop the wrong ensemble.
   */
  meet(rival: Rival): boolean {
    const { base, settings, own } = this;
    const { promises, configurations } = this.replication.core;
    if (own === undefined || rival.clusterId === own || settings.clusterId !== undefined) return false;
    // mutation: stray-disk-stops-nobody
    if (configurations.some(({ members }) => members.some(({ sid }) => sid === rival.fromSid))) return false;
    // mutation: other-addresses-stop-nobody
    if (!coversMost(rival.members ?? [], this.membership.ensemble?.members ?? [])) return false;
    // An operator has bootstrapped or restored this ensemble on purpose, so leftovers of an earlier one must not stop it.
    const isDeliberate = settings.autocreate === false || promises.acceptedEpoch >= EPOCHS_SKIPPED;
    // No ensemble with these settings can have outgrown its lines, so the caller is left over from one that was replaced.
    // mutation: leftovers-stop-no-fixed-ensemble
    if (!this.canGrow && rival.serving !== true) return false;
    // mutation: leftovers-stop-nobody
    if (isDeliberate && rival.serving !== true) return false;
    if (this.isSuperseded) return true;
    this.isSuperseded = true;
    // mutation: pass-rival-on
    base.peers?.passOn?.(rival);
    // The messages above and the refusal leave in this turn.
    // mutation: younger-stops
    base.runtime.defer(() => base.fail(new SupersededError(own, rival)));
    return true;
  }

  // ── Connections that stand ─────────────────────────────────────────────────────────────────────────────────

  /** Either end may have joined an ensemble since the handshake. Returns whether the consensus may hear this hail. */
  admits(from: number, hail: Hail): boolean {
    const theirs = idOf(hail);
    if (theirs === undefined) this.linked.delete(from);
    else this.linked.set(from, theirs);
    if (this.disconnectOthers().includes(from)) return false;
    if (theirs !== undefined) this.noteData(from);
    // With `initialize`, the consensus would bootstrap together with other empty servers.
    // mutation: given-id-hears-no-empty
    return theirs !== undefined || this.own !== undefined || this.settings.clusterId === undefined;
  }

  onLinkDown(sid: number): void {
    this.linked.delete(sid);
  }

  /** The consensus has changed its persistent record. */
  onPromises(): void {
    const mismatch = this.mismatch();
    if (mismatch !== undefined) this.base.fail(mismatch);
    else this.disconnectOthers();
  }

  private disconnectOthers(): readonly number[] {
    const ours = idOf(this.replication.core.promises) ?? this.settings.clusterId;
    // mutation: disconnect-other-cluster
    const others = [...this.linked].filter(([, theirs]) => ours !== undefined && theirs !== ours).map(([sid]) => sid);
    for (const sid of others) this.base.peers?.disconnect?.(sid, "the other server belongs to another ensemble");
    return others;
  }

  private noteData(sid: number): void {
    this.witness ??= sid;
    this.look();
  }

  private mismatch(): StorageError | undefined {
    const { own } = this;
    const given = this.settings.clusterId;
    if (given === undefined || own === undefined || own === given) return undefined;
    return new StorageError(
      "UNUSABLE",
      `the data belongs to ensemble ${own}, and clusterId is ${given}. Correct clusterId, or start with an empty data directory to join ` +
        `ensemble ${given}. A restore gives an ensemble a new id.`,
    );
  }

  /** The members as a leader has recorded them. The settings prove nothing: anybody may have copied them. */
  private loggedMembers(): readonly EnsembleMember[] {
    const { core, role } = this.replication;
    const newest = core.configurations.at(-1);
    if (newest !== undefined && newest.version.epoch > 0) return membersOf(newest);
    // Restored or imported data has one initial member. Until it has a leader, its /zookeeper/config is that of the original ensemble.
    // mutation: restored-copy-stops-nobody
    if (core.promises.founders.length <= 1 && !role.canServe) return [];
    return this.told?.members ?? [];
  }

  private readTold(): void {
    const { tree } = this.base;
    const { index } = tree.applied;
    if (index === this.told?.index || tree.busy || this.replication.installing) return;
    this.told = { index, members: toldMembers(tree) };
  }
}

/** The ensemble of a disk. A disk that is one of the initial members has none before the bootstrap is complete. */
function idOf({ founders, nonce, belongs }: Pick<Promises, "founders" | "nonce" | "belongs">): string | undefined {
  const isGuest = !founders.some((founder) => founder.nonce === nonce);
  return founders.length > 0 && (belongs || isGuest) ? foundersId(founders) : undefined;
}

function seatOf({ sid, host, peerPort }: EnsembleMember): number {
  return checksumOf(Buffer.from(`${sid} ${host.toLowerCase()} ${peerPort}`, "utf8"));
}

/** Whether more than half of these lines are among the members. */
function coversMost(members: readonly number[], lines: readonly EnsembleMember[]): boolean {
  return 2 * lines.filter((line) => members.includes(seatOf(line))).length > lines.length;
}
