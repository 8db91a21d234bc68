/** Drives the state machine of cluster identity (`identity/machine.ts`): builds its view, and performs its effects. */

import type { MemberSpec } from "@rookery/consensus";
import { type Hail, quorumSystemOf } from "@rookery/consensus/internal";
import type { Lineage } from "@rookery/protocol/peer";
import { StorageError } from "@rookery/storage";
import { clusterIdOf } from "@rookery/storage/internal";
import { CONFIG_PATH, lineageIn } from "@rookery/tree/internal";
import { membersOf } from "../../ensemble/config-entry-payload.ts";
import {
  type EnsembleGuard,
  FOREIGN,
  type Introduction,
  NO_CLUSTER,
  type PeerIdentity,
  type Replacement,
} from "../../ensemble/peer-network-interface.ts";
import { type Diagnosis, textOf } from "../../ensemble/remedy.ts";
import { exists, outgrownBy } from "../../identity/bootstrap.ts";
import { introductionOf } from "../../identity/introduction.ts";
import { type Effect, type Event, step } from "../../identity/machine.ts";
import {
  outgrownText,
  refusalText,
  SupersededError,
  whyMismatched,
  whyMissing,
  whyNoBootstrap,
  whyRefused,
  withPinAdvice,
} from "../../identity/operator-messages.ts";
import { whyNotGrown } from "../../identity/standalone-expansion-advice.ts";
import { type Contact, initialState, writesOf } from "../../identity/state.ts";
import { idIn, type Settings, type View } from "../../identity/state-machine-input.ts";
import type { EnsembleMember, EnsembleOptions } from "../../options.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import { recordedMembers } from "../startup/disk-ensemble.ts";
import { LastWrite } from "./last-write.ts";
import type { Membership } from "./membership.ts";

/**
 * How long empty servers wait before they bootstrap an ensemble that can outgrow their lines, in election timeouts. By
 * default that is 2.5 s, and the members of an existing ensemble call a missing server at least every 2 s.
 */
const LISTENS_FOR = 1.25;
/** How long a server that stops waits for its log, to name the time of its last write, in milliseconds. */
const LOOK_UP_MS = 250;

export class ClusterIdentity implements EnsembleGuard {
  private readonly state = initialState();
  /**
   * The text of /zookeeper/config and its lines, as of an index. A handshake may come while the tree cannot be read.
   */
  private recorded: { index: number; readonly text: string; readonly members: readonly EnsembleMember[] } | undefined;
  /** The lineage in the stored state, cached for the tree from which it was read. */
  private stored: { readonly tree: unknown; readonly lineage: Lineage | undefined } | undefined;
  private readonly settings: Settings;
  private readonly lastWrite: LastWrite;
  private readonly wasEmpty: boolean;
  private readonly listensUntilMs: number;
  private readonly canGrow: boolean;
  private mayBootstrap = true;

  /** @throws {@link StorageError} `UNUSABLE` if the data belongs to another ensemble than the settings name. */
  constructor(
    private readonly base: MemberContext,
    ensemble: EnsembleOptions,
    private readonly replication: Replication,
    private readonly membership: Membership,
  ) {
    this.settings = { ...ensemble, autoJoin: base.options.autoJoin };
    this.lastWrite = new LastWrite(base);
    this.wasEmpty = replication.core.last.index === 0 && !replication.core.promises.belongs;
    this.canGrow = base.options.reconfigEnabled || base.options.autoJoin === true;
    this.listensUntilMs = base.turn.nowMs + LISTENS_FOR * replication.timeouts.electionMs;
    const mismatch = this.mismatch();
    if (mismatch !== undefined) throw mismatch;
    this.readRecorded();
    const { warning } = this;
    if (warning !== undefined) base.logger.warn({ code: "BOOTSTRAP_UNGUARDED" }, warning);
    replication.screen = this;
    base.peers?.guardWith?.(this);
  }

  /** The ensemble that the data belongs to. */
  get own(): string | undefined {
    const { clusterId } = this.base.engine.meta;
    return clusterId === NO_CLUSTER ? clusterIdOf(this.replication.core.promises) : clusterId;
  }

  /** Whether an ensemble exists, as far as this server knows. */
  get exists(): boolean {
    return exists(this.state, this.view());
  }

  get isNew(): boolean {
    return this.wasEmpty && !this.replication.core.promises.belongs;
  }

  get introduction(): Introduction {
    return introductionOf(this.view());
  }

  /** Why these must not be the members, if emptied servers could then bootstrap beside them (N2). */
  objectionTo(members: readonly MemberSpec[]): string | undefined {
    const view = this.view();
    const outgrown = outgrownBy(this.state, view, members);
    return outgrown && outgrownText(view, outgrown);
  }

  /** The objection to the members that a reconfig has set, which settings may have caused since. */
  get warning(): string | undefined {
    const newest = this.replication.core.configurations.at(-1);
    return newest !== undefined && newest.version.epoch > 0 ? this.objectionTo(newest.members) : undefined;
  }

  get whyNoBootstrap(): Diagnosis | undefined {
    return whyNoBootstrap(this.state, this.view());
  }

  withPinAdvice(diagnosis: Diagnosis): Diagnosis {
    return withPinAdvice(this.view(), diagnosis);
  }

  get whyMissing(): Diagnosis | undefined {
    const view = this.view();
    return whyMissing(this.state, view) ?? whyNotGrown(this.state, view);
  }

  get whyRefused(): Diagnosis | undefined {
    return whyRefused(this.state, this.view());
  }

  get writes(): Introduction["writes"] {
    return writesOf(this.view());
  }

  /** A server's id as its `myid` has it. */
  readonly idOf = (sid: number): number => idIn(this.view(), sid);

  /** The operator's one-time permit to bootstrap. Returns false if an ensemble exists. */
  permit(): boolean {
    return this.run({ type: "permit" }).length > 0;
  }

  /** Must be called periodically. */
  tick(): void {
    const { base, replication } = this;
    this.readRecorded();
    if (replication.role.canServe) this.lastWrite.onServing();
    else if (base.runtime.wallMs() - base.startedMs > replication.timeouts.electionMs) void this.lastWrite.lookUp();
    // A tick only decides on the bootstrap, which is over for a member of an ensemble.
    if (this.mayBootstrap || !replication.core.belongs) this.run({ type: "tick" });
  }

  rejectionReason(peer: PeerIdentity, dialled: boolean): string | undefined {
    return this.refusalIn(this.run({ type: "hello", peer, dialled }), peer);
  }

  meet(peer: Contact): string {
    void this.lastWrite.lookUp();
    return this.refusalIn(this.run({ type: "meet", peer }), peer) ?? FOREIGN;
  }

  onStopping(from: number, other: Replacement): void {
    this.run({ type: "stopNotice", from, other });
  }

  onDuplicate(): void {
    this.run({ type: "duplicate" });
  }

  /** Returns whether to pass this hail to the consensus. */
  admits(from: number, hail: Hail): boolean {
    const effects = this.run({ type: "hail", from, clusterId: clusterIdOf(hail) }, hail);
    return !effects.some((effect) => effect.type === "disconnect" && effect.sid === from);
  }

  onFork(sid: number): void {
    void this.lastWrite.lookUp();
    this.run({ type: "fork", sid });
  }

  onLinkDown(sid: number): void {
    this.run({ type: "linkDown", sid });
  }

  /** The consensus has changed its persistent record. */
  onPromises(): void {
    const mismatch = this.mismatch();
    if (mismatch !== undefined) this.base.fail(mismatch);
    else this.run({ type: "promises" });
  }

  private run(event: Event, hail?: Hail): readonly Effect[] {
    const { base, replication } = this;
    const effects = step(this.state, this.view(), event);
    for (const effect of effects) {
      if (effect.type === "allowBootstrap") {
        this.readRecorded();
        this.mayBootstrap = effect.isAllowed;
        replication.setMayBootstrap(effect.isAllowed);
      } else if (effect.type === "join" && hail !== undefined) replication.joinAsNewcomer(hail.founders);
      else if (effect.type === "disconnect")
        base.peers?.disconnect?.(effect.sid, "the other server has another ensemble's data");
      else if (effect.type === "stop") this.stop(effect.own, effect.other);
    }
    return effects;
  }

  private refusalIn(effects: readonly Effect[], peer: PeerIdentity): string | undefined {
    const refusal = effects.find((effect) => effect.type === "refuse");
    return refusal && refusalText(refusal.reason, this.view(), peer);
  }

  private stop(own: string, other: Replacement): void {
    const { base } = this;
    // mutation: pass-rival-on
    base.peers?.passOn?.(other);
    const timer = base.runtime.after(LOOK_UP_MS, () => fail());
    const fail = () => {
      timer.stop();
      // mutation: replaced-stops
      base.fail(new SupersededError(own, other, this.view()));
    };
    // Deferred, so that the messages above and the refusal are sent first.
    void this.lastWrite.lookUp().then(() => base.runtime.defer(fail));
  }

  private view(): View {
    const { base, settings, membership } = this;
    const { core, role } = this.replication;
    const { promises, configurations } = core;
    const newest = configurations.at(-1);
    const recorded = this.recorded?.members ?? [];
    const logged = core.outgoing.flatMap(({ members }) => quorumSystemOf(members).voters);
    // mutation: listen-before-bootstrap
    const hasListened = !this.canGrow || base.turn.nowMs >= this.listensUntilMs;
    // mutation: restored-copy-names-nobody
    const mayBeImported = promises.founders.length <= 1 && !role.canServe;
    return {
      settings,
      own: this.own,
      joined: clusterIdOf(promises),
      isNew: this.isNew,
      hasBegun: core.belongs || promises.founders.length > 0,
      isFirstDisk: promises.founders[0]?.nonce === base.engine.meta.nonce,
      last: core.last,
      untilMs: role.canServe ? base.runtime.wallMs() : this.lastWrite.untilMs,
      lineage: this.stored?.lineage,
      members: membership.ensemble?.members ?? [],
      reconfigured: newest !== undefined && newest.version.epoch > 0 ? () => membership.published(newest) : undefined,
      published: mayBeImported ? [] : recorded,
      otherLines: () => [...configurations.filter(({ version }) => version.epoch > 0).flatMap(membersOf), ...recorded],
      known: configurations.flatMap(({ members }) => members.map(({ sid }) => sid)),
      voters: quorumSystemOf(newest?.members ?? []).voters,
      missing: core.missing,
      voteless: core.lostDisks.map(({ sid }) => sid),
      isGrowing: logged.length > 0 && logged.every((sid) => sid === settings.sid),
      serving: role.canServe,
      hasListened,
      nowMs: base.runtime.monotonicMs(),
    };
  }

  private mismatch(): StorageError | undefined {
    const diagnosis = whyMismatched(this.view());
    return diagnosis && new StorageError("UNUSABLE", textOf(diagnosis));
  }

  private readRecorded(): void {
    const { tree } = this.base;
    const { index } = tree.applied;
    if (index === this.recorded?.index || tree.busy || this.replication.installing) return;
    if (tree !== this.stored?.tree) this.stored = { tree, lineage: lineageIn(this.base.engine.state) };
    const text = tree.find(CONFIG_PATH)?.data()?.toString("utf8") ?? "";
    if (text === this.recorded?.text) this.recorded.index = index;
    else this.recorded = { index, text, members: recordedMembers(tree) };
  }
}
