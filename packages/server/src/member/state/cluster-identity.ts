/**
 * Which ensemble this server belongs to, which one it may join, and whether it may bootstrap one (DESIGN.md of the consensus, §13.5).
 *
 * An ensemble is known by its cluster id, which is derived from the disks of its initial members. Two ensembles are compared by their
 * addresses: each server sends a checksum of id, host and port for every member that its log names.
 */
import type { Hail, Promises } from "@rookery/consensus";
import { StorageError } from "@rookery/storage";
import { checksumOf } from "@rookery/storage/internal";
import { CONFIG_PATH, membersOf } from "../../ensemble/configuration-data.ts";
import type { EnsembleMember, EnsembleOptions } from "../../options.ts";
import type { Base } from "../base/base.ts";
import { type EnsembleGuard, FOREIGN, type Introduction, NO_CLUSTER, type Older, type Rival } from "../base/peers.ts";
import { recordedMembers } from "./belonging.ts";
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
/** How long a call of an older ensemble waits for a second one that confirms it, in election timeouts, and in milliseconds at least. */
const CONFIRMED_WITHIN = 5;
const CONFIRMED_WITHIN_MS = 10_000;

/** This server's ensemble has stopped for an older one on the same addresses. The message is for operators. */
export class SupersededError extends Error {
  override readonly name = "SupersededError";
  readonly code = "superseded";

  /** @param clusterId - The ensemble that has stopped. */
  constructor(
    readonly clusterId: string,
    { fromSid, clusterId: older }: Older,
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
  /** The text of /zookeeper/config and its lines, as of an index. A handshake may come while the tree cannot be read. */
  private recorded: { index: number; readonly text: string; readonly members: readonly EnsembleMember[] } | undefined;
  /** The call of an older ensemble that no other has confirmed yet. */
  private unconfirmed: (Older & { readonly atMs: number }) | undefined;
  private isPermitted = false;
  private isSuperseded = false;
  private readonly wasEmpty: boolean;
  private readonly listensUntilMs: number;

  /** @throws {@link StorageError} `UNUSABLE` if the data belongs to another ensemble than the settings name. */
  constructor(
    private readonly base: Base,
    private readonly settings: EnsembleOptions,
    private readonly replication: Replication,
    private readonly membership: Membership,
  ) {
    this.wasEmpty = replication.core.last.index === 0 && !replication.core.promises.belongs;
    const canGrow = base.options.reconfigEnabled || base.options.autoJoin === true;
    this.listensUntilMs = base.turn.nowMs + (canGrow ? LISTENS_FOR * replication.timeouts.electionMs : 0);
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
    const members = this.loggedMembers();
    const unconnected = this.replication.core.missing;
    const missing = members.filter(({ sid }) => unconnected.includes(sid));
    return {
      clusterId: this.own ?? this.settings.clusterId ?? NO_CLUSTER,
      ...(members.length > 0 && { members: members.map(seatOf) }),
      ...(missing.length > 0 && { missing: missing.map(seatOf) }),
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
    this.readRecorded();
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
  rejectionReason({ fromSid, clusterId, members }: Rival, dialled: boolean): string | undefined {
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
   * The caller's ensemble is the older one if it misses its voters at most of this one's addresses: the bootstrap has passed it
   * over. Ages take no part, since a wrong clock would stop the wrong ensemble.
   */
  meet(rival: Rival): string {
    const { own } = this;
    if (own === undefined || this.settings.clusterId !== undefined) return FOREIGN;
    // An ensemble that is connected to its members under these names is somewhere else, as in another namespace of Kubernetes.
    // mutation: other-addresses-stop-nobody
    if (!coversMost(rival.missing ?? [], this.membership.ensemble?.members ?? [])) return FOREIGN;
    const overlap = `ensemble ${own} runs on the addresses of the other one`;
    // mutation: leftovers-stop-nobody
    if (rival.serving !== true || !this.isConfirmed(rival))
      return `${overlap}, and stops if that one has a quorum: keep one of the two, and set clusterId on its servers`;
    this.stopFor(own, rival);
    return `${overlap}, and stops`;
  }

  onStopping(from: number, older: Older): void {
    const { own, replication } = this;
    const isMember = replication.core.configurations.some(({ members }) => members.some(({ sid }) => sid === from));
    if (own !== undefined && isMember && this.settings.clusterId === undefined) this.stopFor(own, older);
  }

  /**
   * One call proves no quorum: a server that is cut off goes on serving for an election timeout. So another server of that ensemble must
   * report the same, or this one again after that time.
   */
  private isConfirmed({ fromSid, clusterId }: Older): boolean {
    const { electionMs } = this.replication.timeouts;
    const nowMs = this.base.runtime.monotonicMs();
    const first = this.unconfirmed;
    const ageMs = nowMs - (first?.atMs ?? 0);
    if (first?.clusterId === clusterId && ageMs <= Math.max(CONFIRMED_WITHIN * electionMs, CONFIRMED_WITHIN_MS))
      // mutation: one-call-stops-nobody
      return first.fromSid !== fromSid || ageMs > electionMs;
    this.unconfirmed = { fromSid, clusterId, atMs: nowMs };
    return false;
  }

  private stopFor(own: string, { fromSid, clusterId }: Older): void {
    const { base } = this;
    if (this.isSuperseded) return;
    this.isSuperseded = true;
    // mutation: pass-rival-on
    base.peers?.passOn?.({ fromSid, clusterId });
    // The messages above and the refusal leave in this turn.
    // mutation: younger-stops
    base.runtime.defer(() => base.fail(new SupersededError(own, { fromSid, clusterId })));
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
    // mutation: restored-copy-names-nobody
    if (core.promises.founders.length <= 1 && !role.canServe) return [];
    return this.recorded?.members ?? [];
  }

  private readRecorded(): void {
    const { tree } = this.base;
    const { index } = tree.applied;
    if (index === this.recorded?.index || tree.busy || this.replication.installing) return;
    const text = tree.find(CONFIG_PATH)?.data()?.toString("utf8") ?? "";
    if (text === this.recorded?.text) this.recorded.index = index;
    else this.recorded = { index, text, members: recordedMembers(tree) };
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
