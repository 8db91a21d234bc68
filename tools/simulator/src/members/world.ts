/**
 * Runs whole members (tree, request pipeline, sessions, watches, replication) and their clients on one virtual clock.
 * All promises settle between two events. So a run depends on its plan and on nothing else.
 */

import { ConsensusError, type Member, type PeerNetwork, type ServerOptions } from "@rookery/server/internal";
import { Clock, type Stream, stream } from "@rookery/stage";
import { StorageError } from "@rookery/storage";
import { Hash } from "../hash.ts";
import { asSentBy, localCommitsOf } from "../local-commits.ts";
import { drain, settle } from "../settle.ts";
import { SimulatedMesh } from "../sockets/mesh.ts";
import { Network } from "../sockets/network.ts";
import { asViolation, Violation } from "../violation.ts";
import { Checker } from "./checker.ts";
import type { SimulatedClient } from "./client.ts";
import { Deadlines } from "./deadlines.ts";
import { Faults } from "./faults.ts";
import { Fleet } from "./fleet.ts";
import { Overload } from "./overload.ts";
import type { MembersPlan } from "./plan.ts";
import { PADDING_BYTES } from "./probe.ts";
import { type Host, Process, type ProcessPorts } from "./process.ts";
import { QuietPhase } from "./quiet.ts";
import { SessionOrder } from "./session-order.ts";
import { Settings } from "./settings.ts";
import { ToleranceChecker } from "./tolerance.ts";
import { briefly } from "./transcript.ts";
import type { Wire } from "./wire.ts";
import { Workload } from "./workload.ts";
import type { WorldView } from "./world-view.ts";

export interface MembersResult {
  readonly violation: Violation | undefined;
  readonly events: number;
  /** How long the run was, in virtual milliseconds. */
  readonly ms: number;
  /** Hash of everything that happened. It is equal for two runs of one plan. */
  readonly hash: number;
  readonly counts: Checker["counts"] & {
    readonly snapshots: number;
    readonly crashes: number;
    readonly torn: number;
    readonly damaged: number;
    readonly judged: number;
    readonly undecided: number;
  };
}

/** A call, or the end of a process's pause. */
type Event = (() => void) | { readonly resumes: number };

export class World implements Host, WorldView {
  readonly plan: MembersPlan;
  readonly links: Network;
  readonly checker: Checker;
  readonly processes: Process[];
  readonly clients: SimulatedClient[] = [];
  readonly settings: Settings = new Settings(this);
  readonly faults: Faults = new Faults(this);
  readonly workload: Workload = new Workload(this);
  readonly quietPhase: QuietPhase = new QuietPhase(this);
  private readonly trace: ((line: string) => void) | undefined;
  private readonly clock = new Clock<Event>();
  readonly hash = new Hash();
  readonly chance: Stream;
  private readonly backlogs = new Map<number, { life: number; calls: (() => void)[] }>();
  readonly wires = new Map<number, { readonly wire: Wire; readonly process: Process }>();
  readonly order = new SessionOrder();
  readonly overload: Overload | undefined;
  readonly fleet: Fleet | undefined;
  private events = 0;
  wireIds = 0;
  /** True when a member or its disk was touched, so that promises may have work. */
  dirty = false;
  over = false;
  quiet = false;
  private hasBootstrapped = false;
  private violation: Violation | undefined;
  readonly tally = { snapshots: 0, crashes: 0, damaged: 0, judged: 0, undecided: 0 };

  constructor(plan: MembersPlan, trace: ((line: string) => void) | undefined) {
    this.plan = plan;
    this.trace = trace;
    this.chance = stream(plan.seed, "members world");
    const count = plan.voters + plan.observers + (plan.joiners ?? 0);
    this.links = new Network(this, plan.seed, plan.network);
    const { tickMs, electionMs } = plan;
    // A follower has not reported its clients' activity since its last touch. If the leader is gone, that lasts until
    // it notices.
    this.checker = new Checker({ graceUs: 1000 * (tickMs / 2 + 1.5 * electionMs) + 50_000 });
    this.processes = Array.from({ length: count }, (_, at) => new Process(at + 1, this));
    this.overload = plan.overload && new Overload(this.workload.overloadHost(), plan, plan.overload);
    this.fleet = plan.fleet && new Fleet(this, plan, plan.fleet);
  }

  async run(): Promise<MembersResult> {
    const onRejection = (error: unknown) => this.fail(asViolation(error));
    process.on("unhandledRejection", onRejection);
    try {
      this.begin();
      // `settle` works only from a microtask.
      await drain();
      while (!this.over && this.violation === undefined) {
        const event = this.clock.next();
        if (event === undefined) break;
        this.checker.now = this.now;
        this.events++;
        this.hash.add(this.now);
        if (typeof event === "function") {
          this.guard(event);
          while (this.dirty) await this.settle();
        } else await this.resume(event.resumes);
      }
      await drain();
    } finally {
      process.off("unhandledRejection", onRejection);
    }
    const { checker } = this;
    this.hash.add(checker.lastIndex, ...Object.values(checker.counts));
    return {
      violation: this.violation,
      events: this.events,
      ms: Math.floor(this.now / 1000),
      hash: this.hash.value,
      counts: { ...checker.counts, ...this.tally, torn: this.processes.reduce((sum, one) => sum + one.tornWrites, 0) },
    };
  }

  // ── Events ─────────────────────────────────────────────────────────────────────────────────────────────────

  get now(): number {
    return this.clock.now;
  }

  after(delayUs: number, call: () => void): void {
    this.clock.after(Math.max(0, Math.floor(delayUs)), call);
  }

  inProcess(sid: number, at: number, call: () => void): void {
    const { life } = this.process(sid);
    this.clock.at(Math.floor(at), () => this.inMember(sid, life, call));
  }

  private inMember(sid: number, life: number, call: () => void): void {
    const process = this.process(sid);
    this.hash.add(sid);
    if (process.life !== life || process.state === "down") return;
    const backlog = this.backlogs.get(sid);
    if (backlog?.life === life) {
      backlog.calls.push(call);
      return;
    }
    const freeAt = Math.max(process.pausedUntil, process.busyUntil);
    if (this.now < freeAt) {
      this.backlogs.set(sid, { life, calls: [call] });
      this.clock.at(freeAt, { resumes: sid });
      return;
    }
    this.dirty = true;
    call();
  }

  /** Delivers everything that came for a process while it was paused or busy, in the order in which it came. */
  private async resume(sid: number): Promise<void> {
    const process = this.process(sid);
    const backlog = this.backlogs.get(sid);
    if (backlog === undefined) return;
    if (this.now < process.pausedUntil && process.life === backlog.life) {
      this.clock.at(process.pausedUntil, { resumes: sid });
      return;
    }
    this.backlogs.delete(sid);
    for (const call of backlog.calls) {
      if (process.life !== backlog.life || this.violation !== undefined) return;
      this.guard(call);
      do await this.settle();
      while (this.dirty);
    }
  }

  /** Delivers the backlogs of all processes. */
  resumeAll(): void {
    for (const [sid] of this.backlogs) this.clock.after(0, { resumes: sid });
  }

  private guard(call: () => void): void {
    try {
      call();
    } catch (error) {
      this.fail(asViolation(error));
    }
  }

  private settle(): Promise<void> {
    this.dirty = false;
    return settle();
  }

  fail(violation: Violation): void {
    if (this.violation !== undefined) return;
    this.violation = violation;
    this.say(0, () => `VIOLATION ${violation.rule}: ${violation.message}`);
  }

  say(sid: number, text: () => string): void {
    this.trace?.(`${(this.now / 1000).toFixed(3).padStart(10)} ${sid === 0 ? "-" : sid} ${text()}`);
  }

  touch(): void {
    this.dirty = true;
  }

  // ── Members ────────────────────────────────────────────────────────────────────────────────────────────────

  process(sid: number): Process {
    return this.processes[sid - 1] as Process;
  }

  networkOf({ sid }: Process, bootId: number, isAlive: () => boolean, ports: ProcessPorts): PeerNetwork | undefined {
    if (this.plan.isStandalone === true) return undefined;
    const { seed, peers } = this.plan;
    const localCommits = localCommitsOf(seed);
    return new SimulatedMesh(this.links, peers, {
      ...ports,
      host: sid,
      bootId,
      options: this.optionsOf(sid),
      isAlive,
      resolve: (name) => Number(name.slice("sim".length)),
      paddingBytes: this.plan.probesWrites === true ? PADDING_BYTES : 0,
      reports: this.plan.tolerance !== undefined,
      rewrite: (message) => asSentBy(sid, message, localCommits),
      onMessage: (from, message) => this.say(sid, () => `<- ${from} ${briefly(message)}`),
    });
  }

  optionsOf(sid: number): ServerOptions {
    return this.settings.optionsOf(sid);
  }

  onOpened(process: Process, member: Member): void {
    const { sid } = process;
    const { checker } = this;
    const { replication } = member;
    // The operator's `rookery bootstrap`, which runs until an ensemble exists.
    if (!this.hasBootstrapped) member.identity?.permit();
    // A standalone server has applied its log by the time that it is open.
    for (const entry of this.plan.isStandalone === true ? process.copyDisk().entries : []) {
      if (entry.index <= checker.lastIndex || entry.index > member.base.tree.applied.index) continue;
      checker.onApply(sid, entry.index - 1, entry);
      this.order.onApply(entry, checker.xidAt(entry.index));
    }
    checker.onState(sid, member);
    this.fleet?.onOpened(member);
    const apply = member.applier.apply.bind(member.applier);
    member.applier.apply = (entry) => {
      checker.onApply(sid, member.base.tree.applied.index, entry);
      this.order.onApply(entry, checker.xidAt(entry.index));
      this.hash.add(sid, entry.index, entry.epoch, entry.counter);
      apply(entry);
      checker.onState(sid, member);
    };
    const replaced = member.replaced.bind(member);
    member.replaced = () => {
      replaced();
      this.tally.snapshots++;
      checker.onState(sid, member);
    };
    const propose = replication.propose.bind(replication);
    replication.propose = (payload, asked) => {
      const position = propose(payload, asked);
      if (position !== undefined) checker.onProposed(sid, payload, position);
      return position;
    };
    const onRole = member.roleChanges.onRole.bind(member.roleChanges);
    member.roleChanges.onRole = (role) => {
      if (process.lacking && role.canServe && sid <= this.plan.voters)
        throw new Violation("I15", `${sid} takes part, and its disk is ${process.damaged}`);
      if (role.canServe) process.vouched = false;
      this.hasBootstrapped ||= role.canServe;
      onRole(role);
    };
  }

  onGone(process: Process): void {
    this.tally.crashes++;
    this.backlogs.delete(process.sid);
    for (const { wire, process: other } of this.wires.values()) {
      if (other === process) wire.processGone(this.chance.happens(0.3));
    }
  }

  onFailed(process: Process, error: Error): void {
    const { sid } = process;
    this.say(sid, () => `fails: ${error.message}`);
    if (error instanceof Violation) {
      this.fail(error);
      return;
    }
    if (error instanceof ConsensusError && (error.code === "emptied" || error.code === "rolledBack")) {
      if (process.damaged !== error.code) {
        this.fail(new Violation("D11", `${sid} is intact and is refused as ${error.code}: ${error.message}`));
        return;
      }
      process.refused = error.code;
      this.after(0, () => process.crash("is refused"));
      return;
    }
    if (process.storageFailed && (error instanceof StorageError || error instanceof ConsensusError)) {
      const { life } = process;
      this.after(0, () => {
        if (process.life !== life) return;
        process.crash("has failed");
        process.startLater(this.quiet ? 1 : 100);
      });
      return;
    }
    this.fail(new Violation("assertion", `${sid} fails: ${error.stack}`, { cause: error }));
  }

  leader(): Process | undefined {
    return this.processes.find(
      ({ serving }) => serving?.role.leading !== undefined && serving.replication.role.canPropose,
    );
  }

  // ── The run ────────────────────────────────────────────────────────────────────────────────────────────────

  private begin(): void {
    const { plan } = this;
    this.say(0, () => JSON.stringify({ ...plan, faults: plan.faults.length }));
    for (const process of this.processes) this.after(this.chance.below(50_000), () => process.start());
    for (let number = 1; number <= plan.clients; number++) this.workload.addClient(number, plan.pipeline, plan.thinkUs);
    this.overload?.start();
    this.fleet?.start();
    this.faults.schedule();
    new Deadlines(this).start();
    if (plan.tolerance !== undefined) new ToleranceChecker(this, plan.tolerance).start();
    this.after(plan.faultsMs * 1000, () => this.quietPhase.heal());
    if (plan.commitMs > 0) {
      for (const process of this.processes) this.writeStates(process);
    }
  }

  /**
   * Commits the member's state periodically. The log before a committed state is trimmed, so that a member that lags
   * needs a snapshot.
   */
  private writeStates(process: Process): void {
    this.after(1 + this.chance.around(this.plan.commitMs * 1000), () => {
      const { life } = process;
      this.inProcess(process.sid, this.now, () => {
        process.serving?.commits.commitNow().catch((error: unknown) => {
          if (process.life === life && !process.storageFailed) this.fail(asViolation(error));
        });
      });
      if (!this.quiet) this.writeStates(process);
    });
  }

  addReader(): SimulatedClient {
    return this.workload.addIdleReader();
  }
}
