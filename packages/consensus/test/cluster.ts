/**
 * A small cluster of cores on a clock that tests move by hand, with a network and disks that fail on request.
 *
 * Nothing happens outside {@link Cluster.advance}. Messages and disk writes take a fixed time. Everything that is due
 * at one moment reaches the cores in one turn, with ticks last. The option `onEvent` receives all messages, writes and
 * decisions in order. On every delivery the cluster checks that no two members ever deliver different entries at one
 * index.
 */
import { Clock, INSTANT, Lane, type Link, Links, NO_DICE } from "@rookery/stage";
import { configurationsOf } from "../src/configuration.ts";
import { GENESIS_ROW, rowOf } from "../src/epoch-table.ts";
import {
  type BootState,
  type ConfigurationRow,
  Core,
  DEFAULT_LIMITS,
  type Effects,
  type Entry,
  type EpochRow,
  GENESIS,
  type Limits,
  type MemberSpec,
  type Message,
  type Position,
  type Promises,
  type Proposal,
  type Reconfiguration,
  type RoleState,
  type StoreOperation,
  type Timeouts,
  type TraceEvent,
  timeoutsOf,
} from "../src/index.ts";
import { ENTRY } from "../src/types.ts";

/** The content of a disk. It has only what was reported durable. */
interface Disk {
  promises: Promises;
  /** The state up to which the log was trimmed, or the snapshot that was installed. */
  base: Snapshot;
  /** The entries that follow `base`. */
  entries: Entry[];
  /** The last index that the state machine had applied when the process ended. */
  applied: number;
}

interface Snapshot {
  readonly position: Position;
  readonly rows: readonly EpochRow[];
  /** The last entry up to there that set the configuration. */
  readonly configuration: ConfigurationRow | undefined;
  readonly values: readonly Value[];
}

/** One transaction that the state machine has applied. */
export interface Value {
  readonly index: number;
  readonly text: string;
}

interface Server {
  readonly sid: number;
  core: Core | undefined;
  disk: Disk;
  /** A copy of the disk, for an operator who restores an old one. */
  saved: Disk | undefined;
  values: Value[];
  applied: number;
  /** How long one write takes, in milliseconds. Infinity while the disk hangs. */
  diskMs: number;
  busyUntil: number;
  hanging: (() => void)[];
  vouched: boolean;
  lives: number;
  /** Proposals that were made here and are not applied yet. */
  readonly proposals: Map<number, Entry>;
  reads: { readonly cookie: number; readonly index: number }[];
  /** Snapshots that have been received and wait for their store operation. */
  readonly arrived: Map<number, Snapshot>;
  readonly sending: Map<number, { cancelled: boolean }>;
  /** While this is true, delivered entries are not applied. */
  stalled: boolean;
  deliverTo: number;
}

export interface Acknowledged {
  readonly index: number;
  readonly epoch: number;
  readonly counter: number;
  readonly text: string;
}

/** The events that the option `told` receives. */
export type ClusterEvent =
  | {
      readonly what: "message";
      readonly from: number;
      readonly to: number;
      readonly message: Message;
      readonly lost: boolean;
    }
  | { readonly what: "trace"; readonly event: TraceEvent }
  | { readonly what: "role"; readonly sid: number; readonly role: RoleState; readonly before: RoleState }
  | { readonly what: "disk"; readonly sid: number; readonly operation: StoreOperation; readonly done: boolean }
  | { readonly what: "server"; readonly sid: number; readonly text: string }
  | { readonly what: "client"; readonly sid: number; readonly text: string };

export interface ClusterOptions {
  /** Every server. They are the members, too, unless `given` says otherwise. */
  readonly members: readonly MemberSpec[];
  /** The configuration with which a server starts, by its sid. */
  readonly given?: Readonly<Record<number, readonly MemberSpec[]>>;
  readonly guests?: boolean;
  readonly replacesDisks?: boolean;
  readonly timeouts?: Timeouts;
  readonly limits?: Partial<Limits>;
  readonly latencyMs?: number;
  /** The latency of the links of these servers, by sid. */
  readonly distantMs?: Readonly<Record<number, number>>;
  readonly diskMs?: number;
  readonly priorities?: Readonly<Record<number, number>>;
  readonly configHashes?: Readonly<Record<number, number>>;
  readonly onEvent?: (event: ClusterEvent, at: number) => void;
}

class Way extends Lane {
  /** The process of `from` has a connection to `to`, as far as it knows. */
  known = false;
  /** The messages that are kept back, while that is so. */
  held: Message[] | undefined;
}

/**
 * Connections are made and broken at once, and both ends learn of it at once. What a cut swallows breaks no connection.
 */
class Network extends Links<Way> {
  private readonly cluster: Cluster;

  constructor(cluster: Cluster, count: number) {
    const laneOf = (from: number, to: number) => new Way(from, to, NO_DICE());
    super({ now: () => 0, after: (_, call) => call() }, INSTANT, { count, handshake: 0, laneOf, chanceOf: NO_DICE });
    this.cluster = cluster;
  }

  /** A peer may still believe in its connection to an earlier life of the server. */
  override started(sid: number): void {
    for (const link of this.linksOf([sid])) {
      if (this.isReachable(link)) this.break(link);
    }
  }

  /** With `silently`, the peers do not learn that the connections are gone. */
  stopped(sid: number, silently: boolean): void {
    for (const link of this.linksOf([sid])) {
      for (const way of link.lanes) way.known &&= way.from !== sid;
      if (!silently) this.break(link);
    }
  }

  protected listens(sid: number): boolean {
    return this.cluster.servers.get(sid)?.core !== undefined;
  }

  protected override needsRenewal({ lanes }: Link<Way>): boolean {
    return lanes.every(({ to }) => this.listens(to)) && lanes.some(({ known }) => !known);
  }

  protected onConnected({ lanes }: Link<Way>): void {
    for (const way of lanes) {
      way.known = true;
      this.cluster.core(way.from).linkUp(this.cluster.now, way.to);
    }
  }

  protected onBroken({ lanes }: Link<Way>): void {
    for (const way of lanes) {
      if (way.known) this.cluster.core(way.from).linkDown(this.cluster.now, way.to);
      way.known = false;
    }
  }
}

/** After this many turns at one moment, the cores are considered to run in a circle. */
const TURNS_MAX = 10_000;

export class Cluster {
  readonly servers = new Map<number, Server>();
  readonly acknowledged: Acknowledged[] = [];
  /** The answered reads, as `cookie → index`. */
  readonly answeredReads = new Map<number, number>();
  readonly failedReads: number[] = [];
  latencyMs: number;
  /** Says which messages the network drops, beside those of a cut. */
  drops: (message: Message, from: number, to: number) => boolean = () => false;
  private readonly options: ClusterOptions;
  private readonly timeouts: Timeouts;
  private readonly clock = new Clock();
  private readonly network: Network;
  private readonly agreed = new Map<number, string>();

  constructor(options: ClusterOptions) {
    this.options = options;
    this.timeouts = options.timeouts ?? timeoutsOf(2000, 10, 5);
    this.latencyMs = options.latencyMs ?? 1;
    this.network = new Network(this, Math.max(...options.members.map(({ sid }) => sid)));
    for (const { sid } of options.members) {
      this.servers.set(sid, {
        sid,
        core: undefined,
        disk: emptyDisk(sid * 100 + 1),
        saved: undefined,
        values: [],
        applied: 0,
        diskMs: options.diskMs ?? 1,
        busyUntil: 0,
        hanging: [],
        vouched: false,
        lives: 0,
        proposals: new Map(),
        reads: [],
        arrived: new Map(),
        sending: new Map(),
        stalled: false,
        deliverTo: 0,
      });
    }
  }

  // ── Looking ────────────────────────────────────────────────────────────────────────────────────────────────

  server(sid: number): Server {
    const server = this.servers.get(sid);
    if (server === undefined) throw new Error(`there is no server ${sid}`);
    return server;
  }

  /** The core of a server. Throws if the server does not run. */
  core(sid: number): Core {
    const { core } = this.server(sid);
    if (core === undefined) throw new Error(`server ${sid} does not run`);
    return core;
  }

  get now(): number {
    return this.clock.now;
  }

  get sids(): number[] {
    return [...this.servers.keys()];
  }

  get running(): number[] {
    return this.sids.filter((sid) => this.server(sid).core !== undefined);
  }

  /** The established leader of the highest epoch, or 0. */
  get leader(): number {
    let best = 0;
    let epoch = -1;
    for (const sid of this.running) {
      const { role } = this.core(sid);
      if (role.role !== "leading" || role.phase !== "broadcast" || role.epoch <= epoch) continue;
      best = sid;
      epoch = role.epoch;
    }
    return best;
  }

  /** The texts that a server has applied. */
  values(sid: number): string[] {
    return this.server(sid).values.map(({ text }) => text);
  }

  /** The entries on the disk of a server, oldest first. */
  onDisk(sid: number): readonly Entry[] {
    return this.server(sid).disk.entries;
  }

  // ── The clock ──────────────────────────────────────────────────────────────────────────────────────────────

  advance(ms: number): void {
    const end = this.now + ms;
    this.turn();
    for (;;) {
      const at = this.nextAt();
      if (at > end) break;
      this.clock.now = Math.max(this.now, at);
      this.turn();
    }
    this.clock.now = end;
  }

  /** Moves the clock on until `holds` returns true. Fails after `withinMs`. */
  advanceUntil(holds: () => boolean, withinMs = 60_000): void {
    const end = this.now + withinMs;
    this.turn();
    while (!holds()) {
      const at = this.nextAt();
      if (at > end) throw new Error(`nothing of the kind within ${withinMs} ms`);
      this.clock.now = Math.max(this.now, at);
      this.turn();
    }
  }

  /** Moves the clock on until a leader serves clients. */
  elect(): number {
    this.advanceUntil(() => this.leader !== 0 && this.core(this.leader).role.canPropose);
    return this.leader;
  }

  private nextAt(): number {
    let at = this.clock.nextAt;
    for (const { core } of this.servers.values()) {
      if (core !== undefined) at = Math.min(at, core.nextWakeup);
    }
    return at;
  }

  /** Carries out everything that is due now, and everything that follows from it at the same moment. */
  private turn(): void {
    for (let turns = 0; ; turns++) {
      if (turns > TURNS_MAX) throw new Error(`the cores run in a circle at ${this.now}`);
      const ready = [];
      while (this.clock.nextAt <= this.now) ready.push(this.clock.next());
      for (const run of ready) run?.();
      let ticked = false;
      for (const { core } of this.servers.values()) {
        if (core === undefined || core.nextWakeup > this.now) continue;
        core.tick(this.now);
        ticked = true;
      }
      let flushed = false;
      for (const server of this.servers.values()) {
        if (this.flush(server)) flushed = true;
      }
      if (ready.length === 0 && !ticked && !flushed) return;
    }
  }

  // ── Processes ──────────────────────────────────────────────────────────────────────────────────────────────

  start(...sids: readonly number[]): void {
    for (const sid of sids.length === 0 ? this.sids : sids) this.startOne(this.server(sid));
    this.turn();
  }

  private startOne(server: Server): void {
    const { sid, disk } = server;
    if (server.core !== undefined) throw new Error(`server ${sid} runs already`);
    const { options } = this;
    server.lives++;
    const rows = [...disk.base.rows, ...disk.entries.filter(({ kind }) => kind === ENTRY.epochStart).map(rowOf)];
    const boot: BootState = {
      promises: disk.promises,
      bootId: sid * 1000 + server.lives,
      jitterSeed: sid * 7919 + server.lives,
      firstIndex: disk.base.position.index + 1,
      last: disk.entries.at(-1) ?? disk.base.position,
      applied: disk.entries[disk.applied - disk.base.position.index - 1] ?? disk.base.position,
      epochs: rows,
      configurations: [...(disk.base.configuration ? [disk.base.configuration] : []), ...disk.entries.filter(isRow)],
      vouched: server.vouched,
    };
    server.applied = boot.applied.index;
    server.deliverTo = server.applied;
    server.values = [...disk.base.values, ...valuesOf(disk.entries.filter(({ index }) => index <= server.applied))];
    server.core = new Core(
      {
        sid,
        configuration: { version: { epoch: 0, counter: 0 }, members: options.given?.[sid] ?? options.members },
        guests: options.guests,
        replacesDisks: options.replacesDisks,
        timeouts: this.timeouts,
        limits: { ...DEFAULT_LIMITS, ...options.limits },
        priority: options.priorities?.[sid] ?? 0,
        configHash: options.configHashes?.[sid] ?? 1,
        chainOf,
        trace: (event) => this.emit({ what: "trace", event }),
      },
      boot,
      this.now,
    );
    this.network.started(sid);
  }

  /** Ends the process. Its connections are closed, and its writes under way are lost. */
  crash(sid: number): void {
    this.end(this.server(sid));
    this.network.stopped(sid, false);
  }

  /** Removes the machine without a word: its peers do not learn that the connections are gone. */
  powerOff(sid: number): void {
    this.end(this.server(sid));
    this.network.stopped(sid, true);
  }

  private end(server: Server): void {
    const { disk } = server;
    disk.applied = Math.min(server.applied, disk.entries.at(-1)?.index ?? disk.base.position.index);
    server.core = undefined;
    server.lives++;
    server.busyUntil = 0;
    server.hanging = [];
    server.proposals.clear();
    server.reads = [];
    server.arrived.clear();
    server.sending.clear();
    if (server.diskMs === Number.POSITIVE_INFINITY) server.diskMs = this.options.diskMs ?? 1;
  }

  /** Gives a server that does not run an empty disk. */
  wipe(sid: number): void {
    const server = this.server(sid);
    if (server.core !== undefined) throw new Error(`server ${sid} runs`);
    server.disk = emptyDisk(sid * 100 + 1 + server.lives);
  }

  vouch(sid: number): void {
    this.server(sid).vouched = true;
  }

  /** Copies the disk as it is now. {@link restoreDisk} puts the copy back. */
  saveDisk(sid: number): void {
    const server = this.server(sid);
    server.saved = { ...server.disk, entries: [...server.disk.entries], applied: server.applied };
  }

  restoreDisk(sid: number): void {
    const server = this.server(sid);
    if (server.core !== undefined || server.saved === undefined) throw new Error(`server ${sid} cannot be restored`);
    const { entries, base, applied } = server.saved;
    const last = entries.at(-1)?.index ?? base.position.index;
    server.disk = { ...server.saved, entries: [...entries], applied: Math.min(applied, last) };
  }

  // ── The network ────────────────────────────────────────────────────────────────────────────────────────────

  /** Lets nothing pass between servers of different groups. Connections stay open, so nobody learns of it. */
  cut(...groups: readonly (readonly number[])[]): void {
    this.split(groups, false);
  }

  /** Lets nothing pass from `from` to `to`. The other direction works. */
  cutOneWay(from: number, to: number): void {
    this.network.cut([from], [to], false);
  }

  /** Like {@link cut}, but connections are closed at both ends. */
  sever(...groups: readonly (readonly number[])[]): void {
    this.split(groups, true);
  }

  private split(groups: readonly (readonly number[])[], loud: boolean): void {
    for (const group of groups) this.network.cut(group, groups.filter((other) => other !== group).flat(), loud);
  }

  /** Ends all partitions, and reopens closed connections. */
  heal(): void {
    this.network.heal();
  }

  /** Keeps back what arrives at `to` from `from`, until {@link release} or {@link lose}. */
  hold(from: number, to: number): void {
    this.network.lane(from, to).held = [];
  }

  /** Hands over what was kept back. With `count`, hands over only that many messages and goes on keeping back. */
  release(from: number, to: number, count?: number): void {
    const way = this.network.lane(from, to);
    const messages = way.held?.splice(0, count) ?? [];
    if (count === undefined) way.held = undefined;
    for (const message of messages) this.server(to).core?.receive(this.now, from, message);
  }

  /** Throws away what was kept back, and goes on keeping back. */
  lose(from: number, to: number): readonly Message[] {
    return this.network.lane(from, to).held?.splice(0) ?? [];
  }

  private send({ sid: from }: Server, to: number, message: Message): void {
    const way = this.network.lane(from, to);
    const target = this.server(to);
    const lost = way.cuts > 0 || target.core === undefined || this.drops(message, from, to);
    this.emit({ what: "message", from, to, message, lost });
    if (lost) return;
    const link = this.network.link(from, to);
    const { connection } = link;
    const { distantMs = {} } = this.options;
    this.clock.after(distantMs[from] ?? distantMs[to] ?? this.latencyMs, () => {
      if (!link.alive || link.connection !== connection || way.cuts > 0) return;
      if (way.held !== undefined) way.held.push(message);
      else target.core?.receive(this.now, from, message);
    });
  }

  // ── Disks ──────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Sets how long a write takes from now on, in milliseconds. With Infinity, writes hang until a shorter time is set.
   */
  setDisk(sid: number, ms: number): void {
    const server = this.server(sid);
    server.diskMs = ms;
    if (ms === Number.POSITIVE_INFINITY) return;
    const { hanging } = server;
    server.hanging = [];
    for (const complete of hanging) complete();
  }

  /** Reports a failed write to the core. */
  failDisk(sid: number): void {
    this.server(sid).core?.storageFailed(this.now, "the disk reports an input/output error");
  }

  /** Makes the state machine stop applying, or go on. */
  stall(sid: number, stalled: boolean): void {
    const server = this.server(sid);
    server.stalled = stalled;
    this.apply(server);
  }

  /** Deletes applied entries up to `index` from the log of `sid`. From then on only the state has them. */
  trim(sid: number, index: number): void {
    const server = this.server(sid);
    const { base, entries } = server.disk;
    const cut = index - base.position.index;
    const last = entries[cut - 1];
    if (last === undefined || index > server.applied) throw new Error(`server ${sid} cannot trim to ${index}`);
    const starts = entries.slice(0, cut).filter(({ kind }) => kind === ENTRY.epochStart);
    const configuration = entries.slice(0, cut).findLast(isRow) ?? base.configuration;
    server.disk.base = {
      position: positionOf(last),
      rows: [...base.rows, ...starts.map(rowOf)],
      configuration,
      values: server.values.filter((value) => value.index <= index),
    };
    server.disk.entries = entries.slice(cut);
    server.core?.trimmed(index + 1);
  }

  private store(server: Server, operations: readonly StoreOperation[]): void {
    if (operations.length === 0) return;
    const { lives } = server;
    for (const operation of operations) this.emit({ what: "disk", sid: server.sid, operation, done: false });
    const complete = () => {
      if (server.lives !== lives) return;
      for (const operation of operations) {
        this.carryOut(server, operation);
        this.emit({ what: "disk", sid: server.sid, operation, done: true });
      }
      server.core?.stored(this.now, (operations.at(-1) as StoreOperation).sequence);
      for (const operation of operations) {
        if (operation.type === "install") this.installed(server, operation.position);
      }
    };
    if (server.diskMs === Number.POSITIVE_INFINITY) {
      server.hanging.push(complete);
      return;
    }
    // The disk does one write at a time, in order.
    server.busyUntil = Math.max(server.busyUntil, this.now) + server.diskMs;
    this.clock.after(server.busyUntil - this.now, complete);
  }

  private carryOut(server: Server, operation: StoreOperation): void {
    const { disk } = server;
    switch (operation.type) {
      case "append":
        for (const entry of operation.entries) {
          const last = disk.entries.at(-1)?.index ?? disk.base.position.index;
          if (entry.index !== last + 1) throw new Error(`server ${server.sid} writes ${entry.index} after ${last}`);
          disk.entries.push(entry);
        }
        return;
      case "truncate":
        disk.entries = disk.entries.filter(({ index }) => index <= operation.index);
        return;
      case "promise":
        disk.promises = operation.promises;
        return;
      case "install": {
        const snapshot = server.arrived.get(operation.position.index);
        if (snapshot === undefined) throw new Error(`server ${server.sid} installs what it has not received`);
        disk.base = snapshot;
        disk.entries = [];
        disk.applied = snapshot.position.index;
      }
    }
  }

  private installed(server: Server, position: Position): void {
    const snapshot = server.arrived.get(position.index) as Snapshot;
    server.arrived.delete(position.index);
    server.values = [...snapshot.values];
    server.applied = position.index;
    server.core?.applied(this.now, position.index);
    this.apply(server);
  }

  // ── Clients ────────────────────────────────────────────────────────────────────────────────────────────────

  propose(sid: number, text: string): Proposal {
    const server = this.server(sid);
    const proposal = this.core(sid).propose(this.now, new TextEncoder().encode(text));
    if (proposal.accepted) {
      const { entry } = proposal;
      server.proposals.set(entry.index, entry);
      this.emit({
        what: "client",
        sid,
        text: `writes "${text}": entry ${entry.index}, zxid ${entry.epoch}/${entry.counter}`,
      });
    } else {
      this.emit({ what: "client", sid, text: `writes "${text}": refused, ${proposal.reason}` });
    }
    return proposal;
  }

  /** Changes the members to these. */
  reconfigure(sid: number, members: readonly MemberSpec[]): Reconfiguration {
    const done = this.core(sid).reconfigure(this.now, { members });
    const text = done.accepted
      ? `changes the ${textOf(done.entry)}`
      : `asks for other members: refused, ${done.reason}`;
    this.emit({ what: "client", sid, text });
    return done;
  }

  read(sid: number, cookie: number): void {
    this.core(sid).readIndex(this.now, cookie);
  }

  transfer(sid: number, to = 0): void {
    this.core(sid).transfer(this.now, to);
  }

  // ── Effects ────────────────────────────────────────────────────────────────────────────────────────────────

  private flush(server: Server): boolean {
    const { core } = server;
    const before = core?.role;
    const effects = core?.takeEffects();
    if (core === undefined || before === undefined || effects === undefined) return false;
    this.store(server, effects.stores);
    for (const { to, message } of effects.sends) this.send(server, to, message);
    if (effects.role !== undefined) {
      this.emit({ what: "role", sid: server.sid, role: effects.role, before });
      if (effects.role.role !== "leading") this.abandon(server);
    }
    if (effects.deliverTo > 0) {
      server.deliverTo = effects.deliverTo;
      this.apply(server);
    }
    this.answerReads(server, effects);
    this.readLog(server, effects);
    this.sendSnapshots(server, effects);
    if (effects.fatal !== undefined) {
      this.emit({ what: "server", sid: server.sid, text: `stops (${effects.fatal.code}): ${effects.fatal.message}` });
      this.crash(server.sid);
    }
    return true;
  }

  private apply(server: Server): void {
    const { core, sid } = server;
    // A snapshot on its way to the disk must be installed first.
    if (core === undefined || server.stalled || server.arrived.size > 0) return;
    if (server.deliverTo <= server.applied) return;
    for (let index = server.applied + 1; index <= server.deliverTo; index++) {
      const entry = core.entry(index) ?? server.disk.entries[index - server.disk.base.position.index - 1];
      if (entry === undefined) throw new Error(`server ${sid} is to deliver ${index}, which it does not have`);
      const text = textOf(entry);
      const same = `${entry.epoch}/${entry.counter} ${text}`;
      if ((this.agreed.get(index) ?? same) !== same)
        throw new Error(
          `server ${sid} delivers ${same} at ${index}, where another delivered ${this.agreed.get(index)}`,
        );
      this.agreed.set(index, same);
      if (entry.kind === ENTRY.transaction) server.values.push({ index, text });
      server.applied = index;
      const own = server.proposals.get(index);
      if (own === undefined) continue;
      server.proposals.delete(index);
      if (own.epoch !== entry.epoch || own.counter !== entry.counter) continue;
      this.acknowledged.push({ index, epoch: own.epoch, counter: own.counter, text });
      this.emit({ what: "client", sid, text: `is told that "${text}" is written (entry ${index})` });
    }
    core.applied(this.now, server.applied);
    this.serveReads(server);
  }

  /** A server that has lost the lead cannot say what became of its proposals. */
  private abandon(server: Server): void {
    for (const entry of server.proposals.values())
      this.emit({
        what: "client",
        sid: server.sid,
        text: `loses its connection: whether "${textOf(entry)}" is written is unknown`,
      });
    server.proposals.clear();
  }

  private answerReads(server: Server, { reads, failedReads }: Effects): void {
    server.reads.push(...reads);
    for (const cookie of failedReads) {
      this.failedReads.push(cookie);
      this.emit({ what: "client", sid: server.sid, text: `is told that its read ${cookie} fails` });
    }
    this.serveReads(server);
  }

  private serveReads(server: Server): void {
    for (const { cookie, index } of server.reads) {
      if (index > server.applied) continue;
      this.answeredReads.set(cookie, index);
      this.emit({
        what: "client",
        sid: server.sid,
        text: `has its read ${cookie} answered: everything up to entry ${index} is seen`,
      });
    }
    server.reads = server.reads.filter(({ index }) => index > server.applied);
  }

  private readLog(server: Server, { logReads }: Effects): void {
    const { lives } = server;
    for (const { id, from, to, bytesMax } of logReads) {
      this.clock.after(server.diskMs, () => {
        if (server.lives !== lives || server.core === undefined) return;
        const { base, entries } = server.disk;
        const found: Entry[] = [];
        let bytes = 0;
        for (const entry of entries.slice(Math.max(0, from - base.position.index - 1))) {
          bytes += entry.payload.length;
          if (entry.index > to || (found.length > 0 && bytes > bytesMax)) break;
          found.push(entry);
        }
        if (found[0]?.index === from) server.core.logRead(this.now, id, found);
        else server.core.logReadFailed(this.now, id);
      });
    }
  }

  private sendSnapshots(server: Server, { snapshots, snapshotsCancelled }: Effects): void {
    for (const to of snapshotsCancelled) {
      const sending = server.sending.get(to);
      if (sending !== undefined) sending.cancelled = true;
      server.sending.delete(to);
    }
    for (const to of snapshots) {
      const sending = { cancelled: false };
      server.sending.set(to, sending);
      const snapshot = this.snapshotOf(server);
      const { lives } = server;
      this.clock.after(this.latencyMs, () => {
        const target = this.server(to);
        if (sending.cancelled || server.lives !== lives) return;
        server.sending.delete(to);
        if (target.core === undefined || this.network.lane(server.sid, to).cuts > 0) {
          server.core?.snapshotFailed(this.now, to);
          return;
        }
        const { position, rows, configuration } = snapshot;
        if (target.core.install(this.now, server.sid, position, rows, configuration))
          target.arrived.set(position.index, snapshot);
        server.core?.snapshotSent(this.now, to, position);
      });
    }
  }

  private snapshotOf(server: Server): Snapshot {
    const core = this.core(server.sid);
    const { base, entries } = server.disk;
    const entry = core.entry(server.applied) ?? entries[server.applied - base.position.index - 1];
    const position = entry === undefined ? base.position : positionOf(entry);
    return {
      position,
      rows: core.epochs.filter(({ startIndex }) => startIndex <= position.index),
      configuration: core.configurationRows.findLast(({ index }) => index <= position.index),
      values: [...server.values],
    };
  }

  private emit(event: ClusterEvent): void {
    this.options.onEvent?.(event, this.now);
  }
}

/** A configuration with participants 1 to `voters`, followed by `observers` observers. */
export function ensembleOf(voters: number, observers = 0): MemberSpec[] {
  return Array.from({ length: voters + observers }, (_, at) => ({
    sid: at + 1,
    role: at < voters ? "participant" : "observer",
    weight: 1,
    group: 0,
  }));
}

/** The payload of an entry as text. For the start of an epoch, a description. */
export function textOf(entry: Entry): string {
  if (entry.kind === ENTRY.epochStart) return `start of epoch ${entry.epoch}`;
  if (!isRow(entry)) return new TextDecoder().decode(entry.payload);
  const lists = configurationsOf(entry).map(({ members }) => members.map(({ sid }) => sid).join(" "));
  return `members: ${lists.join(" → ")}`;
}

function isRow({ kind }: Entry): boolean {
  return kind === ENTRY.reconfig || kind === ENTRY.reconfigDone;
}

/** Stands in for the log's checksum: any change to an earlier entry changes the chain. */
export function chainOf(previous: number, { index, epoch, counter, payload }: Omit<Entry, "chain">): number {
  let chain = previous;
  for (const part of [index, epoch, counter, ...payload]) chain = (Math.imul(chain, 31) + part + 1) >>> 0;
  return chain || 1;
}

function positionOf({ index, epoch, counter, chain }: Position): Position {
  return { index, epoch, counter, chain };
}

function emptyDisk(nonce: number): Disk {
  return {
    promises: { acceptedEpoch: 0, acceptedLeader: 0, nonce, founders: [], belongs: false },
    base: { position: GENESIS, rows: [GENESIS_ROW], configuration: undefined, values: [] },
    entries: [],
    applied: 0,
  };
}

function valuesOf(entries: readonly Entry[]): Value[] {
  return entries
    .filter(({ kind }) => kind === ENTRY.transaction)
    .map((entry) => ({ index: entry.index, text: textOf(entry) }));
}
