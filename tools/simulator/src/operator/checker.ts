/** What must hold whatever the operator does (DESIGN.md of the consensus, I20, I21 and I25 to I27). */

import { createRequest, OpCode } from "@rookery/protocol/client";
import { type ConsensusError, type Member, SupersededError } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";
import { clusterIdOf as idOfDisk } from "@rookery/storage/internal";
import type { World } from "../ensembles/world.ts";
import { OPEN } from "../members/model.ts";
import { askOnce } from "../members/operator.ts";
import { Violation } from "../violation.ts";
import type { Machine } from "./machine.ts";

interface History {
  /** The chain of each applied entry, by index. */
  readonly chains: Map<number, number>;
  /** Each acknowledged write, with an epoch in which it was committed already. */
  readonly writes: Map<string, number>;
}

export function clusterIdOf({ identity, base }: Member): string | undefined {
  return identity === undefined ? idOfDisk(base.engine.meta) : identity.own;
}

function isSoleFounder({ replication }: Member): boolean {
  const { founders, nonce } = replication.core.promises;
  return founders.length === 1 && founders[0]?.nonce === nonce;
}

export class Checker {
  /** The cluster id of production. */
  clusterId: string | undefined;
  /** The machine whose disk was restored from an old copy, and may be refused. */
  rolledBack: Machine | undefined;
  /** The operator has let empty servers bootstrap. */
  mayBootstrap = false;
  /** By cluster id. Copied disks with the same id have a history of their own. */
  private readonly histories = new Map<string, History>();
  /** The cluster ids that a command has made. */
  private readonly made = new Set<string>();
  /** Those of them that it has made at the second site. */
  private readonly staged = new Set<string | undefined>();
  /** The cluster ids that a recovery has replaced. */
  private readonly replaced = new Set<string>();
  /** The cluster ids that a server has bootstrapped alone, in a start with a wrong id or without its lines. */
  private readonly falseStarts = new Set<string | undefined>();
  /** The first epoch of each restore, by cluster id. */
  readonly firstEpochs = new Map<string, number>();
  private readonly checkedEpochs = new WeakMap<Member, number>();
  private paths = 0;

  constructor(private readonly world: World & { readonly all: readonly Machine[] }) {}

  /** The acknowledged writes of production, except those whose loss a command has announced. */
  get expected(): string[] {
    return [...this.historyOf(this.clusterId, false).writes.keys()];
  }

  /** Whether production has acknowledged a write since the command that made it. */
  get hasOwnWrites(): boolean {
    return [...this.historyOf(this.clusterId, false).writes.values()].some((epoch) => epoch > 0);
  }

  /** The writes that any ensemble at production's site has acknowledged, the newest first. */
  get acknowledged(): string[] {
    const histories = [...this.histories].filter(([key]) => key.endsWith(" false"));
    const paths = new Set(histories.flatMap(([, { writes }]) => [...writes.keys()]));
    return [...paths].sort((a, b) => Number(b.slice("/w".length)) - Number(a.slice("/w".length)));
  }

  isOfStaging(clusterId: string | undefined): boolean {
    return this.staged.has(clusterId);
  }

  /** A command has made an ensemble, which has these of production's writes. */
  onMade(clusterId: string, kept: readonly string[], isProduction: boolean): void {
    this.made.add(clusterId);
    for (const path of kept) this.historyOf(clusterId, !isProduction).writes.set(path, 0);
    if (!isProduction) {
      this.staged.add(clusterId);
      return;
    }
    if (this.clusterId !== undefined) this.replaced.add(this.clusterId);
    this.clusterId = clusterId;
    this.replaced.delete(clusterId);
  }

  /**
   * The operator gives up a recovery, and keeps the ensemble that it would have replaced. No acknowledged write may go
   * with it.
   */
  onRejoined(clusterId: string): void {
    const own = [...this.historyOf(this.clusterId, false).writes].find(([, epoch]) => epoch > 0);
    this.world.check("I26", own !== undefined && `a remedy gives up the ensemble that has acknowledged ${own[0]}`);
    this.onMade(clusterId, [], true);
  }

  /** An ensemble was bootstrapped by mistake, and may stop for production. */
  onUnwanted(clusterId: string): void {
    this.replaced.add(clusterId);
  }

  /** A server takes its disk for empty. No acknowledged write may go with it. */
  onEmptied({ host, use }: Machine, { meta, log }: StorageEngine): void {
    const [write] = log.last.index === 0 ? [] : this.historyOf(idOfDisk(meta), use === "staging").writes.keys();
    if (write !== undefined)
      this.world.fail(new Violation("I26", `host ${host} takes a disk for empty that has acknowledged ${write}`));
  }

  /** Compares each entry that this member applies with what the others have applied. */
  watch(machine: Machine, member: Member): void {
    const { applier } = member;
    const apply = applier.apply.bind(applier);
    applier.apply = (entry) => {
      const id = clusterIdOf(member);
      const { chains } = this.historyOf(id, machine.use === "staging");
      if (id !== undefined && (chains.get(entry.index) ?? entry.chain) !== entry.chain)
        throw new Violation(
          "I25",
          `host ${machine.host} applies another entry ${entry.index} than a server of its ensemble`,
        );
      chains.set(entry.index, entry.chain);
      apply(entry);
    };
  }

  /** Sends a write to a server, and records it if it is acknowledged. */
  write({ host, use }: Machine): void {
    const { world } = this;
    const member = world.member(host);
    if (member?.role.serving !== true) return;
    const { writes } = this.historyOf(clusterIdOf(member), use === "staging");
    const request = { path: `/w${++this.paths}`, data: null, acl: OPEN, flags: 0 };
    askOnce(
      OpCode.create,
      (out) => createRequest.encode(out, request),
      (end) => world.dial(host, end),
      (code) => {
        if (code !== 0) return;
        writes.set(request.path, member.replication.role.epoch);
        world.counts.writes++;
      },
    );
  }

  onStopped(machine: Machine, error: SupersededError | ConsensusError): void {
    const isSuperseded = error instanceof SupersededError;
    if (isSuperseded) {
      this.world.counts.superseded++;
      this.yieldToHigherEpoch(error.clusterId);
    }
    if (isSuperseded ? this.replaced.has(error.clusterId) : machine === this.rolledBack) return;
    this.world.fail(new Violation(isSuperseded ? "I21" : "fatal", `host ${machine.host} stops: ${error.message}`));
  }

  /** Call this at every step. */
  check(): void {
    const { world } = this;
    for (const { host, isMistaken } of world.all) {
      const member = isMistaken ? world.member(host) : undefined;
      if (member !== undefined && isSoleFounder(member)) this.falseStarts.add(clusterIdOf(member));
    }
    for (const machine of world.all) {
      const { host, use } = machine;
      const member = world.member(host);
      if (member === undefined) continue;
      const id = clusterIdOf(member);
      if (id !== undefined && this.mayBootstrap && use === "production") this.made.add(id);
      // An empty server cannot tell a false start at an address of its lines from a standalone server that grows.
      const hasJoined = this.falseStarts.has(id) && !isSoleFounder(member);
      const isSecond = id !== undefined && !this.made.has(id) && !machine.isMistaken && !hasJoined;
      world.check("I20", isSecond && `host ${host} has bootstrapped a second ensemble`);
      const isStaging = (other: number) => world.all[other - 1]?.use === "staging";
      const across =
        use === "staging"
          ? [...(world.meshes.get(host)?.connected.keys() ?? [])].find((other) => !isStaging(other))
          : undefined;
      world.check("I27", across !== undefined && `the copy on host ${host} is connected to host ${across}`);
      this.checkLeader(machine, member);
    }
  }

  /**
   * Recoveries are ordered by their epochs. Within seconds of a restore these can be ahead of the clock, so the last of
   * two recoveries may be the one that stops. It must not have acknowledged a write.
   */
  private yieldToHigherEpoch(stopped: string): void {
    const epochOf = (id: string) => this.firstEpochs.get(id) ?? 0;
    const ahead = [...this.replaced].find((id) => epochOf(id) > epochOf(stopped));
    if (stopped === this.clusterId && ahead !== undefined) this.onRejoined(ahead);
  }

  private checkLeader({ host, use }: Machine, member: Member): void {
    const { canPropose, epoch } = member.replication.role;
    if (!canPropose || member.base.tree.busy || this.checkedEpochs.get(member) === epoch) return;
    this.checkedEpochs.set(member, epoch);
    const { writes } = this.historyOf(clusterIdOf(member), use === "staging");
    const lost = [...writes].find(([path, before]) => before < epoch && member.base.tree.find(path) === undefined);
    this.world.check(
      "I26",
      lost !== undefined && `host ${host} leads epoch ${epoch} without the acknowledged ${lost[0]}`,
    );
  }

  private historyOf(clusterId: string | undefined, isStaging: boolean): History {
    const key = `${clusterId} ${isStaging}`;
    const history = this.histories.get(key) ?? { chains: new Map(), writes: new Map() };
    this.histories.set(key, history);
    return history;
  }
}
