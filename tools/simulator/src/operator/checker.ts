/** What must hold whatever the operator does (DESIGN.md of the consensus, I20, I21 and I25 to I27). */

import { Membership } from "@rookery/consensus/internal";
import { createRequest, OpCode } from "@rookery/protocol/client";
import { type ConsensusError, type Member, SupersededError } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";
import { clusterIdOf as idOfDisk } from "@rookery/storage/internal";
import type { World } from "../ensembles/world.ts";
import { OPEN } from "../members/model.ts";
import { askOnce } from "../members/operator.ts";
import { Violation } from "../violation.ts";
import type { ConfigFile } from "./file.ts";
import type { Machine } from "./machine.ts";

type Site = World & {
  readonly all: readonly Machine[];
  readonly production: readonly Machine[];
  readonly leader: Member | undefined;
};

interface History {
  /** The chain of each applied entry, by index. */
  readonly chains: Map<number, number>;
  /** Each acknowledged write, with an epoch in which it was committed already. */
  readonly writes: Map<string, number>;
}

export function clusterIdOf({ identity, base }: Member): string | undefined {
  return identity === undefined ? idOfDisk(base.engine.meta) : identity.own;
}

/** The servers with which this file would bootstrap. */
function votersOf(file: ConfigFile): string {
  return file.ids.filter((id) => !file.isObserver(id) && file.get(`weight.${id}`) !== "0").join();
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
  /** The cluster ids that a command or an excused bootstrap has made. */
  private readonly made = new Set<string>();
  /** Those that a command has made at the second site. */
  private readonly staged = new Set<string | undefined>();
  /** The cluster ids whose replacement a command has recorded. No other ensemble may stop. */
  readonly replaced = new Set<string>();
  /** The voters of the newest reconfig, and the voters in the files of the servers that its leader was connected to. */
  private judged:
    | { readonly version: string; readonly voters: Membership; readonly files: ReadonlyMap<number, string> }
    | undefined;
  /** The disks that have run with a file `initialize`. */
  private readonly vouched = new Set<number>();
  private readonly checkedEpochs = new WeakMap<Member, number>();
  private paths = 0;

  constructor(private readonly world: Site) {}

  /** The acknowledged writes of production, except those whose loss a command has announced. */
  get expected(): string[] {
    return [...this.historyOf(this.clusterId, false).writes.keys()];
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
    this.clusterId = clusterId;
    this.judged = undefined;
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
    if (isSuperseded) this.world.counts.superseded++;
    if (isSuperseded ? this.replaced.has(error.clusterId) : machine === this.rolledBack) return;
    this.world.fail(new Violation(isSuperseded ? "I21" : "fatal", `host ${machine.host} stops: ${error.message}`));
  }

  /** Call this at every step. */
  check(): void {
    const { world } = this;
    this.noteReconfig();
    for (const machine of world.all) {
      const { host, use } = machine;
      const member = world.member(host);
      if (member === undefined) continue;
      if (member.base.options.ensemble?.vouched === true) this.vouched.add(member.base.engine.meta.nonce);
      const id = clusterIdOf(member);
      if (id !== undefined && !this.made.has(id)) {
        world.check("I20", !this.isBirthExcused(member) && `host ${host} has bootstrapped a second ensemble`);
        this.made.add(id);
        world.counts.births++;
      }
      const isStaging = (other: number) => world.all[other - 1]?.use === "staging";
      const across =
        use === "staging"
          ? [...(world.meshes.get(host)?.connected.keys() ?? [])].find((other) => !isStaging(other))
          : undefined;
      world.check("I27", across !== undefined && `the copy on host ${host} is connected to host ${across}`);
      this.checkLeader(machine, member);
    }
  }

  private noteReconfig(): void {
    const { leader, production } = this.world;
    const [before, next] = leader?.replication.core.configurations ?? [];
    const version = `${this.clusterId} ${next?.version.epoch} ${next?.version.counter}`;
    const isChange = next !== undefined && before?.version.counter !== next.version.counter;
    if (leader === undefined || !isChange || version === this.judged?.version) return;
    const isHeard = ({ sid }: Machine) => sid === leader.base.sid || leader.replication.core.learners.get(sid)?.active;
    const files = production.filter(isHeard).map(({ sid, loaded }) => [sid, votersOf(loaded)] as const);
    this.judged = { version, voters: new Membership([next]), files: new Map(files) };
  }

  /**
   * Empty servers may bootstrap for three causes: the operator has given a permit, they were a quorum and have lost
   * their disks, or the operator has given them lines that are no quorum. A reconfig must never make such lines.
   */
  private isBirthExcused({ replication }: Member): boolean {
    const disks = replication.core.promises.founders;
    const sids = disks.map(({ sid }) => sid);
    const founders = this.world.all.filter(({ host }) =>
      disks.some(({ nonce }) => nonce === this.world.process(host).diskNonce),
    );
    const isPermitted = ({ host, isMistaken }: Machine) =>
      this.mayBootstrap || isMistaken || this.vouched.has(this.world.process(host).diskNonce);
    if (founders.some(isPermitted)) return true;
    if (founders.some(({ loaded }) => loaded.get("autoJoin") === "true")) return false;
    const { voters, files } = this.judged ?? {};
    const isOutgrown =
      voters?.isQuorum((sid) => sids.includes(sid)) === false && sids.some((sid) => voters.isVoter(sid));
    return !isOutgrown || founders.some(({ sid, loaded }) => files?.get(sid) !== votersOf(loaded));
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
