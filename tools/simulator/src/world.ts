/**
 * A whole ensemble in one thread: cores with their disks, clocks and links, a state machine that only applies what it
 * is given, and clients that propose and read. Virtual time jumps from event to event. Every random choice comes from
 * streams of the plan's seed. So a plan runs the same way every time.
 */
import {
  type Configuration,
  Core,
  type Effects,
  type Entry,
  type EpochRow,
  type Message,
  type RoleState,
  type StoreOperation,
} from "@rookery/consensus";
import { ENTRY, encodeEpochStart } from "@rookery/consensus/internal";
import { Clock, type Stream, stream } from "@rookery/stage";
import { Checker } from "./checker.ts";
import type { Disk, State } from "./disk.ts";
import { DiskIo } from "./disk-io.ts";
import { DiskLosses } from "./disk-losses.ts";
import { chainOf, Hash } from "./hash.ts";
import { asSentBy } from "./local-commits.ts";
import { Member, withServer } from "./member.ts";
import { Network } from "./network.ts";
import { type Fault, joinersOf, type Plan, specsOf } from "./plan.ts";
import { Repetitions } from "./repetitions.ts";
import { Snapshots } from "./snapshots.ts";
import { StateMachines } from "./state-machines.ts";
import { textOf } from "./transcript.ts";
import { Violation } from "./violation.ts";
import { Workload } from "./workload.ts";
import type { WorldView } from "./world-view.ts";

/** A member that is woken more often than this at one moment is in an endless loop. */
const WAKEUPS_MAX = 100;
/** How many entries a server has written if it was alone before others joined it. */
const GROWN_ENTRIES = 5;

export interface RunOptions {
  /** Called with each line of the transcript. */
  readonly trace?: ((line: string) => void) | undefined;
  /** Computes {@link Result.hash}. */
  readonly hash?: boolean;
  /** The run ends without a verdict after this many events. By default there is no limit. */
  readonly eventsMax?: number;
}

export interface Result {
  readonly violation: Violation | undefined;
  /** When the run ended, in milliseconds of virtual time. */
  readonly ms: number;
  readonly events: number;
  readonly commits: number;
  readonly elections: number;
  /** How many of the elections were won by the leader of the epoch before. */
  readonly bumps: number;
  /** How many changes of the members were brought to their end. */
  readonly changes: number;
  readonly snapshots: number;
  readonly reads: number;
  /** Hash of every effect, in order. 0 unless asked for. */
  readonly hash: number;
}

/** What happens to a world from outside: the faults, and what comes after them. */
export interface Scenario {
  strike(fault: Fault): void;
  /** Heals a quorum, and checks whether the ensemble works again. */
  heal(): void;
}

export class World implements WorldView {
  readonly plan: Plan;
  readonly members: readonly Member[];
  readonly checker: Checker;
  readonly network: Network;
  readonly losses: DiskLosses;
  readonly disks: DiskIo;
  readonly stateMachines: StateMachines;
  readonly snapshots: Snapshots;
  readonly workload: Workload;
  /** True when the faults are over. */
  quiet = false;
  private readonly options: RunOptions;
  private readonly time = new Clock();
  readonly configuration: Configuration;
  private readonly scenario: Scenario;
  private readonly repetitions: Repetitions;
  private readonly hash: Hash | undefined;
  readonly diskChances: Stream[];
  readonly machineChances: Stream[];
  private readonly boots: Stream[];
  private events = 0;
  private over = false;

  constructor(plan: Plan, options: RunOptions, scenarioOf: (world: World) => Scenario) {
    this.plan = plan;
    this.options = options;
    this.hash = options.hash === true ? new Hash() : undefined;
    const given = specsOf(plan);
    this.configuration = { version: { epoch: 0, counter: 0 }, members: given };
    const specs = [...given, ...joinersOf(plan)];
    const each = (purpose: string) => [0, ...specs.map(({ sid }) => sid)].map((sid) => stream(plan.seed, purpose, sid));
    this.diskChances = each("disk");
    this.machineChances = each("state machine");
    this.boots = each("boot");
    this.losses = new DiskLosses(this);
    this.disks = new DiskIo(this);
    this.stateMachines = new StateMachines(this);
    this.snapshots = new Snapshots(this);
    this.workload = new Workload(this);
    this.members = specs.map((spec) => new Member(spec, withServer(given, spec), this.nonce(spec.sid)));
    this.checker = new Checker(plan, this.members);
    this.network = new Network(plan.seed, specs.length, plan.network, plan.codec, {
      now: () => this.now,
      isUp: (sid) => this.member(sid).core !== undefined,
      after: (delay, call) => this.after(delay, call),
      arriveAt: (at, to, from, connection, message) => this.arriveAt(at, this.member(to), from, connection, message),
      notify: (sid, delay, still, what, peer) => this.notify(sid, delay, still, what, peer),
    });
    this.scenario = scenarioOf(this);
    this.repetitions = new Repetitions(plan, this.network);
  }

  run(): Result {
    let violation: Violation | undefined;
    try {
      this.begin();
      const { eventsMax = Number.POSITIVE_INFINITY } = this.options;
      while (!this.over && this.events < eventsMax) {
        const event = this.time.next();
        if (event === undefined) break;
        this.events++;
        event();
      }
    } catch (error) {
      violation = error instanceof Violation ? error : thrownByCore(error);
      this.say(0, () => `VIOLATION ${violation?.rule}: ${violation?.message}`);
    }
    return {
      violation,
      ms: Math.floor(this.now / 1000),
      events: this.events,
      ...this.checker.counts,
      hash: this.hash?.value ?? 0,
    };
  }

  get now(): number {
    return this.time.now;
  }

  member(sid: number): Member {
    return this.members[sid - 1] as Member;
  }

  /** Runs `call` at a later time, whatever becomes of members meanwhile. */
  after(delayUs: number, call: () => void): void {
    this.time.after(delayUs, call);
  }

  /** Ends the run. */
  end(): void {
    this.over = true;
  }

  say(sid: number, text: () => string): void {
    const { trace } = this.options;
    if (trace === undefined) return;
    trace(`${(this.now / 1000).toFixed(3).padStart(11)}  ${sid === 0 ? "·" : sid}  ${text()}`);
  }

  // ── Life of a process ──────────────────────────────────────────────────────────────────────────────────────

  start(member: Member, vouched = false): void {
    if (member.core !== undefined || member.stopped) return;
    this.losses.classifyRestoredDisk(member);
    const { plan } = this;
    const chance = this.boots[member.sid] as Stream;
    const { disk } = member;
    member.life++;
    member.view = disk.log.copy();
    member.role = undefined;
    member.rows = [...disk.state.rows];
    member.configuration = disk.state.configuration;
    member.applied = disk.state.position.index;
    member.appliedDigest = disk.state.position.chain;
    member.persisted = member.applied;
    member.deliverTo = member.applied;
    member.applying = false;
    member.turnPlanned = false;
    member.wakeAt = Number.POSITIVE_INFINITY;
    member.pausedUntil = 0;
    member.crashAfter = undefined;
    member.draining = undefined;
    member.deferredBytes = 0;
    member.offsetUs = chance.below(1_000_000_000);
    member.rate = 1 + (chance.unit() * 2 - 1) * plan.drift;
    const boot = {
      promises: disk.promises,
      bootId: 1 + chance.next(),
      jitterSeed: chance.next(),
      firstIndex: disk.log.base.index + 1,
      last: disk.log.last,
      applied: disk.state.position,
      epochs: this.rowsKept(disk),
      configurations: disk.configurations(),
      vouched: vouched || member.vouched,
    };
    this.say(member.sid, () => {
      const { promises, last, firstIndex, applied } = boot;
      return (
        `starts: log ${firstIndex}…${last.index} (${last.epoch}/${last.counter}), state ${applied.index}, ` +
        `promised ${promises.acceptedEpoch} to ${promises.acceptedLeader}, ${promises.founders.length} founders`
      );
    });
    const trace =
      this.options.trace &&
      ((event: { what: string; detail: Readonly<Record<string, unknown>> }) =>
        this.say(member.sid, () => `${event.what} ${JSON.stringify(event.detail)}`));
    this.checker.onBoot(member);
    member.core = new Core(
      {
        sid: member.sid,
        configuration: { ...this.configuration, members: member.lines },
        guests: plan.joiners !== undefined,
        ...(plan.replaces === true && { replacesDisks: true }),
        timeouts: plan.timeouts,
        limits: plan.limits,
        priority: 0,
        configHash: member.lines === this.configuration.members ? 7 : 7 + member.sid,
        chainOf,
        trace,
      },
      boot,
      this.clock(member),
    );
    if (member.hangsUntil > this.now) this.disks.checkHealth(member);
    this.network.started(member.sid);
    this.turn(member);
  }

  /**
   * The epoch rows that a member keeps: as many as the limit allows, and in any case those of entries that may not be
   * committed.
   */
  private rowsKept(disk: Disk): EpochRow[] {
    const rows = disk.rows();
    const surplus = rows.length - this.plan.limits.epochRows;
    const needed = rows.findLastIndex(({ startIndex }) => startIndex <= disk.state.position.index);
    return rows.slice(Math.max(0, Math.min(surplus, needed)));
  }

  /** Ends the process. A part of what was on its way to the disk has got there. */
  crash(member: Member, why: string): void {
    if (member.core === undefined) return;
    this.say(member.sid, () => why);
    member.disk.crash(this.diskChances[member.sid] as Stream, this.quiet ? 0 : this.plan.disk.tearing);
    this.checker.onDurable(member);
    member.core = undefined;
    this.resume(member, true);
    member.life++;
    member.reads.clear();
    member.transfers.length = 0;
    member.built.length = 0;
    member.installing = undefined;
    this.network.stopped(member.sid);
  }

  crashFor(member: Member, downMs: number, why: string): void {
    if (member.core === undefined) return;
    this.crash(member, why);
    this.restartLater(member, downMs);
  }

  restartLater(member: Member, downMs: number): void {
    const { quiet } = this;
    // If a member is still down when the faults end, the quiet phase decides whether it is started.
    this.after(downMs * 1000, () => {
      if (this.quiet === quiet) this.start(member);
    });
  }

  // ── Inputs ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** The time on the member's own clock, in milliseconds. */
  clock(member: Member): number {
    return Math.floor((member.offsetUs + (member.suspendedAt ?? this.now) * member.rate) / 1000);
  }

  /** Passes an input to the core, and handles its effects. */
  input(member: Member, give: (core: Core, now: number) => void): void {
    if (member.core === undefined) return;
    give(member.core, this.clock(member));
    this.turn(member);
  }

  /** Gives server 1 existing data: it was standalone, bootstrapped an ensemble of its own, and wrote to it. */
  private grow(): void {
    const first = this.member(1);
    const { disk } = first;
    const bare = { index: 1, epoch: 1, counter: 0, kind: ENTRY.epochStart as number, payload: encodeEpochStart(1) };
    const entries: Entry[] = [{ ...bare, chain: chainOf(0, bare) }];
    for (let counter = 1; counter <= GROWN_ENTRIES; counter++) {
      const next = { index: 1 + counter, epoch: 1, counter, kind: ENTRY.transaction, payload: new Uint8Array(8) };
      entries.push({ ...next, chain: chainOf((entries.at(-1) as Entry).chain, next) });
    }
    disk.log.append(entries);
    const founders = [{ sid: 1, nonce: disk.promises.nonce }];
    disk.promises = { ...disk.promises, acceptedEpoch: 1, acceptedLeader: 1, founders, belongs: true };
    this.checker.begin(first, entries);
    if (this.plan.restored === true) {
      const { index, epoch, counter, chain } = entries.at(-1) as Entry;
      disk.state = { position: { index, epoch, counter, chain }, rows: disk.rows() };
      disk.log.trim(index);
      disk.promises = { ...disk.promises, acceptedEpoch: 4, acceptedLeader: 0, founders: [], belongs: false };
    }
    first.view = disk.log.copy();
    for (const member of this.members) member.vouched = member !== first;
  }

  private begin(): void {
    const { plan } = this;
    if (plan.grown === true) this.grow();
    const chance = stream(plan.seed, "first start");
    for (const member of this.members) {
      this.after(chance.happens(0.8) ? chance.below(20_000) : chance.below(plan.timeouts.electionMs * 3000), () => {
        if (member.life === 0) this.start(member, plan.vouched);
      });
    }
    for (const fault of plan.faults) this.after(fault.at * 1000, () => this.scenario.strike(fault));
    this.after(plan.workload.proposeUs, () => this.workload.onPropose());
    this.after(plan.workload.readUs, () => this.workload.onRead());
    this.after(plan.faultMs * 1000, () => this.scenario.heal());
  }

  /** Runs `call` in this life of the member. While the member is paused, the call waits in `held`. */
  inProcess(member: Member, at: number, call: (core: Core) => void, held = member.held): void {
    const { life } = member;
    const event = (): void => {
      if (member.core === undefined || member.life !== life) return;
      if (member.pausedUntil > this.now) held.push(event);
      else call(member.core);
    };
    this.time.at(at, event);
  }

  /** Schedules a message's arrival. It leaves the wire even if the receiving process is gone by then. */
  private arriveAt(at: number, member: Member, from: number, connection: number, message: Message): void {
    const { life } = member;
    const event = (): void => {
      if (member.core !== undefined && member.life === life && member.pausedUntil > this.now) member.held.push(event);
      else this.onArrive(member, from, connection, message);
    };
    this.time.at(at, event);
  }

  private onArrive(member: Member, from: number, connection: number, message: Message): void {
    const { core } = member;
    this.network.landed(from, member.sid, connection);
    if (core === undefined || !this.network.accepts(member.sid, from, connection)) return;
    this.say(member.sid, () => `<- ${from} ${connection === 0 ? "again " : ""}${textOf(message)}`);
    this.repetitions.heard(member.sid, from, message);
    core.receive(this.clock(member), from, message);
    this.turn(member);
  }

  private onWake(member: Member, core: Core): void {
    if (this.now < member.wakeAt) return;
    member.wakeAt = Number.POSITIVE_INFINITY;
    const now = this.clock(member);
    if (core.nextWakeup <= now) core.tick(now);
    member.wakeups = this.now === member.wokenAt ? member.wakeups + 1 : 0;
    member.wokenAt = this.now;
    if (member.wakeups > WAKEUPS_MAX) {
      throw new Violation("I16", `${member.sid} wants to be woken again and again, with no time between`);
    }
    this.turn(member);
  }

  private notify(
    sid: number,
    delayUs: number,
    still: () => boolean,
    what: "up" | "down" | "pause" | "resume",
    peer: number,
  ): void {
    const member = this.member(sid);
    const { life } = member;
    const call = (): void => {
      if (member.core === undefined || member.life !== life || !still()) return;
      if (member.pausedUntil > this.now) {
        member.held.push(call);
        return;
      }
      const now = this.clock(member);
      if (what === "up") {
        if (this.network.markUp(sid, peer)) member.core.linkDown(now, peer);
        this.say(sid, () => `link to ${peer} is up`);
        member.core.linkUp(now, peer);
      } else if (what === "down") {
        this.network.markDown(sid, peer);
        this.say(sid, () => `link to ${peer} is down`);
        member.core.linkDown(now, peer);
        for (const transfer of member.transfers.filter(({ to }) => to === peer))
          this.snapshots.failTransfer(member, transfer);
      } else if (what === "pause") member.core.pause(peer);
      else member.core.resume(now, peer);
      this.turn(member);
    };
    this.after(delayUs, call);
  }

  // ── Effects ────────────────────────────────────────────────────────────────────────────────────────────────

  turn(member: Member): void {
    if (!this.plan.turns) this.takeEffects(member);
    else if (!member.turnPlanned) {
      member.turnPlanned = true;
      const { life } = member;
      this.after(0, () => {
        if (member.life !== life) return;
        member.turnPlanned = false;
        this.takeEffects(member);
      });
    }
  }

  private takeEffects(member: Member): void {
    const { core } = member;
    if (core === undefined) return;
    const effects = core.takeEffects();
    if (effects !== undefined) {
      this.hash?.add(member.sid, effects);
      if (this.plan.freeze) freeze(effects.sends, effects.stores);
      this.carryOut(member, core, effects);
      if (member.core !== core) return;
    }
    this.checker.afterTurn(member);
    this.repetitions.afterTurn(member.sid);
    if (effects?.room === true || member.role?.role !== "leading") member.deferredBytes = 0;
    if (member.deferredBytes > 0 && core.mayPropose(member.deferredBytes) === "yes")
      throw new Violation("I17", `${member.sid} has room for a proposal that it put off, and does not say so`);
    this.wakeLater(member, core);
  }

  private carryOut(member: Member, core: Core, effects: Effects): void {
    if (effects.role !== undefined) this.onRole(member, effects.role);
    for (const operation of effects.stores) this.store(member, operation);
    if (effects.deliverTo > member.deliverTo) {
      // The checker must know of a commit before anybody can act on it.
      this.checker.afterTurn(member);
      this.checker.onDeliver(member, member.deliverTo + 1, effects.deliverTo);
      member.deliverTo = effects.deliverTo;
      this.stateMachines.applyLater(member);
    }
    for (const { to, message } of effects.sends) {
      this.checker.onSend(member, to, message);
      if (message.type === "append") this.repetitions.sent(member, to, message);
      this.say(member.sid, () => `-> ${to} ${textOf(message)}`);
      this.network.send(member.sid, to, asSentBy(member.sid, message, this.plan.localCommits));
      if (member.crashAfter?.type === message.type) {
        this.crashFor(member, member.crashAfter.downMs, `crashes after sending ${message.type}`);
        return;
      }
    }
    for (const { cookie, index } of effects.reads) this.workload.onReadReady(member, cookie, index);
    for (const cookie of effects.failedReads) {
      if (!member.reads.delete(cookie)) throw new Violation("I13", `${member.sid} gives up a read it was not asked`);
    }
    for (const request of effects.logReads) this.disks.readLog(member, request);
    // Cancelled snapshots are older than those that are requested in the same effects.
    for (const to of effects.snapshotsCancelled) {
      for (const transfer of member.transfers.filter((each) => each.to === to)) this.snapshots.forget(member, transfer);
    }
    for (const to of effects.snapshots) this.snapshots.sendSnapshot(member, to);
    if (effects.fatal !== undefined) this.onFatal(member, core, effects.fatal);
  }

  private onRole(member: Member, role: RoleState): void {
    this.checker.onRole(member, role, member.role);
    member.role = role;
    if (role.canServe) member.vouched = false;
    this.say(
      member.sid,
      () =>
        `is ${role.role} in ${role.phase}, epoch ${role.epoch}, leader ${role.leader}` +
        `${role.canServe ? ", serves" : ""}${role.canPropose ? ", proposes" : ""}`,
    );
    if (member.draining !== undefined && role.role !== "leading") {
      const { downMs } = member.draining;
      member.draining = undefined;
      // The member has handed over and leaves, but not from within its own turn.
      const { life } = member;
      this.after(1, () => {
        if (member.life === life) this.crashFor(member, downMs, "leaves in good order");
      });
    }
  }

  private store(member: Member, operation: StoreOperation): void {
    this.checker.onStore(member, operation);
    let state: State | undefined;
    switch (operation.type) {
      case "append":
        this.say(member.sid, () => `writes ${textOf(operation)}`);
        member.view.append(operation.entries);
        break;
      case "truncate":
        this.say(member.sid, () => `truncates to ${operation.index}`);
        member.view.truncate(operation.index);
        break;
      case "install":
        this.say(member.sid, () => `installs the snapshot at ${operation.position.index}`);
        state = this.snapshots.adopt(member, operation.position.index);
        member.installing = operation;
        break;
      case "promise":
        this.say(
          member.sid,
          () => `promises ${operation.promises.acceptedEpoch} to ${operation.promises.acceptedLeader}`,
        );
        break;
    }
    if (member.disk.enqueue({ kind: "store", operation, state })) this.disks.write(member);
  }

  /** Stops the process for a while. What comes meanwhile waits, and is handled before the timers. */
  pause(member: Member, us: number): void {
    member.pausedUntil = Math.max(member.pausedUntil, this.now + us);
    this.after(us, () => this.resume(member));
  }

  /** Pauses the process and stops its clock, so that it finds no timeout expired afterwards. */
  suspend(member: Member, us: number): void {
    member.suspendedAt ??= this.now;
    this.pause(member, us);
  }

  resume(member: Member, evenNow = false): void {
    if (!evenNow && member.pausedUntil > this.now) return;
    member.pausedUntil = this.now;
    member.offsetUs -= (this.now - (member.suspendedAt ?? this.now)) * member.rate;
    member.suspendedAt = undefined;
    for (const event of [...member.held.splice(0), ...member.heldTimers.splice(0)]) this.after(0, event);
  }

  private wakeLater(member: Member, core: Core): void {
    const wakeup = core.nextWakeup;
    if (wakeup === Number.POSITIVE_INFINITY) return;
    const at = Math.max(this.now, Math.ceil((wakeup * 1000 - member.offsetUs) / member.rate) + 1);
    if (at >= member.wakeAt) return;
    member.wakeAt = at;
    this.inProcess(member, at, () => this.onWake(member, core), member.heldTimers);
  }

  private onFatal(member: Member, core: Core, { code, message }: NonNullable<Effects["fatal"]>): void {
    this.say(member.sid, () => `stops: ${code}: ${message}`);
    if (code === "diverged") throw new Violation("fatal", `${member.sid} says that states differ: ${message}`);
    if (code !== "storage") {
      // A replayed message can show that an emptied disk once held more.
      this.losses.classifyRestoredDisk(member);
      const lacks = member.damaged || member.forgottenEpoch > 0 || !this.losses.hasVote(member);
      const isRefused = member.wiped && this.plan.replaces !== true;
      const isJustified = code === "emptied" ? isRefused : lacks && (member.restored || member.wiped);
      if (!isJustified) {
        throw new Violation("fatal", `${member.sid} is intact and stops: ${code}: ${message}`);
      }
      if (code === "emptied") member.emptied = true;
      else member.putBack = true;
      member.stopped = true;
    }
    if (member.core === core && code !== "storage") this.crash(member, "has stopped");
  }

  /** Identity of a new disk, never 0. */
  nonce(sid: number): number {
    return 1 + (this.boots[sid] as Stream).next();
  }
}

/** The core has thrown, either an assertion of its own or by mistake. Both are findings. */
function thrownByCore(error: unknown): Violation {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return new Violation("assertion", text.split("\n").slice(0, 6).join("\n"), { cause: error });
}

function freeze(...values: readonly unknown[]): void {
  for (const value of values) {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value) || Object.isFrozen(value)) continue;
    Object.freeze(value);
    freeze(...Object.values(value));
  }
}
