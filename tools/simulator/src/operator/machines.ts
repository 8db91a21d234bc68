/**
 * Two sites of five machines. Each machine has a server id, an address, a configuration file and a disk, and runs
 * whatever these say. Production begins at the first site. The second one is for a copy, or for a failover.
 */

import { BackupDirectory } from "@rookery/backup";
import { memoryStore } from "@rookery/backup/internal";
import {
  ConsensusError,
  countsAsEmpty,
  type EnsembleOptions,
  type Member,
  type Remedy,
  type ServerOptions,
  SupersededError,
  sidOf,
  standaloneGuard,
  textOf,
} from "@rookery/server/internal";
import type { MemoryDisk, StorageEngine } from "@rookery/storage";
import { lineageIn } from "@rookery/tree/internal";
import { World } from "../ensembles/world.ts";
import type { Process, ProcessPorts } from "../members/process.ts";
import { Checker, clusterIdOf } from "./checker.ts";
import { ConfigFile, WILDCARD } from "./file.ts";
import type { Machine } from "./machine.ts";

export const SITE_SIZE = 5;
/** The values that the operator gives to `electionTimeout`. The first one stands for the default. */
export const ELECTION_TIMEOUTS_MS = [1000, 600, 1500] as const;
/** The file of a server that is started before its lines are deployed. It opens no peer port. */
export const NO_LINES = new ConfigFile("");

/** Where a server keeps its data, as the remedies name it. */
type Directory = "data directory" | "dataLogDir";

/** How the operator has set the machines up. */
export interface Habits {
  readonly firstId: number;
  /** Each server has a `dataLogDir`. */
  readonly hasLogDirectory: boolean;
  /** The operator also starts empty servers with a wrong id, or without their lines. */
  readonly isBeginner?: boolean;
  /** The servers can write each reconfig into their files. */
  readonly hasWritableFiles?: boolean;
}

export const PLAIN: Habits = { firstId: 1, hasLogDirectory: false };

export class Machines extends World {
  /** The server ids of a site, in ascending order. */
  readonly ids: readonly number[];
  readonly all: readonly Machine[];
  readonly checker: Checker = new Checker(this);
  /** The newest backup of production. */
  backup: MemoryDisk | undefined;
  /** Where cron puts the backups of both sites. */
  readonly backups = new BackupDirectory(memoryStore());
  /** A disk of production was lost since all its members last served. */
  hasLostDisks = false;
  /** The version of the members that each process has last written into its file. */
  private readonly written = new WeakMap<Member, string>();

  constructor(
    seed: number,
    trace: ((line: string) => void) | undefined,
    readonly habits = PLAIN,
  ) {
    super(seed, trace, {}, Math.max(...ELECTION_TIMEOUTS_MS));
    this.ids = Array.from({ length: SITE_SIZE }, (_, at) => habits.firstId + at);
    const file = new ConfigFile("");
    this.all = [...this.ids, ...this.ids].map((id, at) => ({
      host: at + 1,
      id,
      sid: sidOf(id),
      use: at < SITE_SIZE ? "production" : "spare",
      address: this.newAddress(at + 1),
      names: new Map(),
      file,
      loaded: file,
      exitRemedies: undefined,
      clusterId: undefined,
      isMistaken: false,
    }));
  }

  inUse(use: Machine["use"]): Machine[] {
    return this.all.filter((machine) => machine.use === use);
  }

  get directories(): readonly Directory[] {
    return this.habits.hasLogDirectory ? ["data directory", "dataLogDir"] : ["data directory"];
  }

  get production(): Machine[] {
    return this.inUse("production").sort((a, b) => a.id - b.id);
  }

  /** The machine of production with this server id. */
  withId(id: number): Machine {
    const machine = this.production.find((one) => one.id === id);
    this.check("L10", machine === undefined && `no server has the id ${id} in its myid file`);
    return machine as Machine;
  }

  /** The machine of production with the lowest id. */
  get first(): Machine {
    return this.production[0] as Machine;
  }

  /** The machine on which {@link leader} runs. */
  get leading(): Machine | undefined {
    const { leader } = this;
    return this.production.find(({ sid }) => sid === leader?.base.sid);
  }

  /** The machine with the same id at the other site. */
  twinOf({ host, id }: Machine): Machine {
    return this.all.find((other) => other.id === id && other.host !== host) as Machine;
  }

  /** The established leader of production with the highest epoch. */
  get leader(): Member | undefined {
    const members = this.production.flatMap(({ host }) => this.member(host) ?? []);
    const leaders = members.filter(
      (member) => member.role.leading && member.role.serving && clusterIdOf(member) === this.checker.clusterId,
    );
    return leaders.sort((a, b) => a.replication.role.epoch - b.replication.role.epoch).at(-1);
  }

  /** An address that no machine has had. */
  newAddress(host: number): string {
    return `10.${this.events % 60_000}.${this.chance.below(60_000)}.${host}`;
  }

  /** The file with lines for these servers alone, at their addresses in production. */
  withLines(file: ConfigFile, voters: readonly number[], observers: readonly number[] = []): ConfigFile {
    return [...voters, ...observers].reduce(
      (next, id) => next.withServer(id, this.withId(id).address, !voters.includes(id)),
      file.withoutServers(this.ids),
    );
  }

  isUp({ host }: Machine): boolean {
    return this.process(host).state !== "down";
  }

  /** Restarts the server. It stays down if it refuses its file, or cannot listen where its own line says. */
  restart(machine: Machine): void {
    this.startAs(machine, machine.id, machine.file);
  }

  /** Like {@link restart}, with this id and this file. Without lines, a new disk belongs to server 1. */
  startAs(machine: Machine, id: number, file: ConfigFile): void {
    const { host, address } = machine;
    const isStandalone = file === NO_LINES;
    const process = this.install(host, { sid: sidOf(id) });
    process.crash("is killed");
    process.myid = isStandalone ? 1 : sidOf(id);
    const isStartable = typeof file.members !== "string" && [address, WILDCARD].includes(file.hostOf(id) ?? "");
    if (!(isStartable || isStandalone) || machine.exitRemedies !== undefined) return;
    this.say(host, () => `${process.vouched ? "initialize, " : ""}${file.text.replaceAll("\n", " ")}`);
    machine.loaded = file;
    process.start();
  }

  /** Gives the machine an empty disk, or this one. */
  replaceDisk(machine: Machine, disk?: MemoryDisk): void {
    const process = this.process(machine.host);
    if (disk === undefined) process.renew();
    else process.restoreFrom(disk);
    process.vouched = false;
    machine.exitRemedies = undefined;
    machine.clusterId = undefined;
    machine.isMistaken = false;
  }

  /**
   * Empties these directories of a server. A log without its data directory, or the reverse, makes
   * the server refuse to start, with the remedy for corrupt data. Returns whether it can start.
   */
  empty(machine: Machine, directories: readonly Directory[]): boolean {
    this.hasLostDisks = true;
    this.replaceDisk(machine);
    if (this.directories.every((one) => directories.includes(one))) return true;
    machine.exitRemedies = [{ action: "replaceDisk" }];
    return false;
  }

  /**
   * Empties the directories that a remedy's text names, and no other, and sets the `clusterId` that it names. That must
   * leave a server that can start.
   */
  emptyAsAdvised(machine: Machine, remedy: Remedy): void {
    const text = textOf({ problem: "", remedies: [remedy] });
    const named = this.directories.filter((directory) => text.includes(directory));
    const canStart = this.empty(machine, named);
    machine.clusterId = /clusterId=(\w+)/.exec(text)?.[1];
    this.check(
      "L10",
      !canStart && `host ${machine.host} cannot start: the remedy ${remedy.action} empties only [${named}]`,
    );
  }

  private rewritesLines(file: ConfigFile): boolean {
    return this.habits.hasWritableFiles === true && file.get("reconfigEnabled") === "true";
  }

  /** What the binary does after a reconfig. It leaves the file of a server that is no member. Call this at every step. */
  followReconfigs(): void {
    for (const machine of this.all) {
      const member = this.member(machine.host);
      if (member?.role.serving !== true || !this.rewritesLines(machine.loaded)) continue;
      const { version, current } = member.membership;
      if (member.replication.core.configurations[0]?.version.epoch === 0 || this.written.get(member) === version)
        continue;
      this.written.set(member, version);
      if (!current.some(({ sid }) => sid === machine.sid)) continue;
      machine.file = current.reduce(
        (file, { sid, id = sid, host, role, weight }) =>
          file.withServer(id, host, role === "observer").with(`weight.${id}`, weight === 1 ? undefined : `${weight}`),
        machine.file.withoutServers(this.ids),
      );
    }
  }

  override optionsOf(host: number): ServerOptions {
    const options = this.peerOptionsOf(host);
    const { loaded: file } = this.all[host - 1] as Machine;
    const isStandalone = file === NO_LINES || (file.ids.length === 1 && file.get("standaloneEnabled") === "true");
    return isStandalone ? { ...options, ensemble: undefined } : options;
  }

  protected override peerOptionsOf(host: number): ServerOptions {
    const { loaded: file, clusterId } = this.all[host - 1] as Machine;
    const options = super.optionsOf(host);
    const members = file.members as EnsembleOptions["members"];
    return {
      ...options,
      autoJoin: file.get("autoJoin") === "true",
      reconfigEnabled: file.get("reconfigEnabled") === "true",
      skipAcl: true,
      ensemble: {
        ...(options.ensemble as EnsembleOptions),
        members,
        clusterId,
        rewritesLines: this.rewritesLines(file),
        electionTimeoutMs: Number(file.get("electionTimeout") ?? ELECTION_TIMEOUTS_MS[0]),
        autocreate: file.get("db.autocreate") !== "false",
      },
    };
  }

  override networkOf(process: Process, bootId: number, isAlive: () => boolean, ports: ProcessPorts) {
    const { loaded } = this.all[process.sid - 1] as Machine;
    return loaded === NO_LINES ? undefined : super.networkOf(process, bootId, isAlive, ports);
  }

  /** Only a beginner's disks can count as empty. The check would change the order of events in the other seeds. */
  countsAsEmpty({ sid: host, vouched }: Process, engine: StorageEngine): Promise<boolean> | undefined {
    const options = this.optionsOf(host);
    const { ensemble } = options;
    if (this.habits.isBeginner !== true || ensemble === undefined) return undefined;
    return countsAsEmpty(engine, { ...ensemble, vouched }, options).then((isEmpty) => {
      if (!isEmpty) return false;
      const machine = this.all[host - 1] as Machine;
      this.checker.onEmptied(machine, engine);
      machine.isMistaken = false;
      return true;
    });
  }

  /** Where machines share a name, DNS has that of production. */
  override resolve(from: number, name: string): number {
    const named = this.all.filter(({ address }) => address === name);
    const inDns = named.find(({ use }) => use === "production") ?? named[0];
    return this.all[from - 1]?.names.get(name) ?? inDns?.host ?? 0;
  }

  /** Each machine has a certificate for its present address. */
  override isFor(host: number, name: string): boolean {
    return !this.hasTls || this.all[host - 1]?.address === name;
  }

  override clusterId(host: number): string | undefined {
    const member = this.member(host);
    return member && clusterIdOf(member);
  }

  override onOpened(process: Process, member: Member): void {
    const { life } = process;
    this.checker.watch(this.all[process.sid - 1] as Machine, member);
    const { engine } = member.base;
    const guard = member.identity ? undefined : standaloneGuard(() => engine.meta.clusterId, lineageIn(engine.state));
    if (guard !== undefined) this.meshes.get(process.sid)?.guardWith(guard);
    // The binary removes the file `initialize` at this point.
    void member.roleChanges.firstServing.then(() => {
      if (process.life === life) process.vouched = false;
    });
  }

  override onFailed(process: Process, error: Error): void {
    const machine = this.all[process.sid - 1] as Machine;
    const isExpected = error instanceof SupersededError || error instanceof ConsensusError;
    if (!isExpected || error.remedies.length === 0) {
      super.onFailed(process, error);
      return;
    }
    this.checker.onStopped(machine, error);
    machine.exitRemedies = error.remedies;
    const { life } = process;
    this.after(0, () => process.life === life && process.crash(error.message));
  }
}
