/**
 * The phase after the faults of tier 2. The ensemble must serve again, keep its leader, expire dead sessions, and end
 * with equal states.
 */
import { STATE_TABLES } from "@rookery/tree";
import { isNamed } from "../configurations.ts";
import { Hash } from "../hash.ts";
import type { NetworkRates } from "../sockets/pipe.ts";
import { asViolation, Violation } from "../violation.ts";
import { describeOperation } from "./checker.ts";
import { REGISTERS, type SimulatedClient } from "./client.ts";
import { checkRegister } from "./linearizability.ts";
import { hex } from "./model.ts";
import { PROBE_SESSION_TICKS } from "./probe.ts";
import { ballotOf, type Process } from "./process.ts";
import type { WorldView } from "./world-view.ts";

const CALM: NetworkRates = { leastUs: 50, meanUs: 200, breaking: 0 };
const END = Buffer.alloc(2048, 0xff);

export class QuietPhase {
  private isFirstLeader = true;

  constructor(private readonly world: WorldView) {}

  heal(): void {
    const { world } = this;
    const { plan } = world;
    world.faults.endAll();
    world.quiet = true;
    world.fleet?.stop();
    world.dirty = true;
    world.say(0, () => "faults are over");
    world.checker.diskSpaceSinceUs = world.now + 4000 * plan.electionMs + 1_000_000;
    for (const process of world.processes) {
      process.pausedUntil = Math.min(process.pausedUntil, world.now);
      process.completeSlowWrites();
      process.failStorage(undefined);
      process.setSpace("ok");
      process.start();
    }
    world.resumeAll();
    world.links.rates = CALM;
    world.links.heal();
    // Until the servers have replaced their dead connections, the current roles mean nothing.
    const recoveryUs = world.links.recoveredUs(world.now, plan.peers.secondMs) - world.now;
    world.after(2000 * plan.electionMs + recoveryUs, () => this.awaitService());
  }

  private awaitService(): void {
    const limitUs = 1000 * (8 * this.world.plan.electionMs + 1000);
    this.until(
      "L1: a leader",
      limitUs,
      () => this.world.leader() !== undefined,
      () =>
        this.until(
          "L2: all serve",
          limitUs + 3_000_000,
          () => this.intact().every((one) => this.servesOrLags(one)) && this.isSettled(),
          () => this.probe(),
        ),
    );
  }

  /**
   * Where each entry waits for a state commit, a follower is no faster than its leader, and catches up only when the
   * clients stop.
   */
  private servesOrLags({ serving }: Process): boolean {
    return serving?.role.serving === true || (this.commitsEachEntry && serving?.role.isBehind === true);
  }

  private get commitsEachEntry(): boolean {
    const { bounds, overload } = this.world.plan;
    // Each entry of a flood changes several znodes.
    return bounds.dirtyBytesMax === 1 || (bounds.dirtyMax === 1 && overload !== undefined);
  }

  /**
   * L6: no change of the members is under way, the leader has a vote, and each vote belongs to a disk that is there.
   */
  private isSettled(): boolean {
    const { world } = this;
    const leader = world.leader();
    const [members, ...more] = leader?.serving?.replication.core.configurations ?? [];
    const disks = world.processes.map(ballotOf);
    const isThere = (sid: number) => disks.some((disk) => disk.sid === sid && members && isNamed(members, disk));
    const isComplete = members?.members.every(({ sid, role }) => role === "observer" || isThere(sid)) === true;
    return (
      more.length === 0 &&
      (isComplete || world.plan.replaces !== true) &&
      members?.members.some(({ sid, role }) => sid === leader?.sid && role === "participant") === true
    );
  }

  private probe(): void {
    const { world } = this;
    const { checker } = world;
    world.workload.addClient(world.clients.length + 1, 2, 2000, false);
    const from = checker.counts.commits;
    this.until(
      "L1: new writes",
      3_000_000,
      () => checker.counts.commits >= from + 10,
      () => this.expectStableLeader(world.leader()?.sid),
    );
  }

  /**
   * L4: with nothing wrong, the leader stays. The first one may still be unhealthy from the faults, and then hand over.
   */
  private expectStableLeader(sid: number | undefined): void {
    const { world } = this;
    const untilUs = world.now + Math.max(1_000_000, 3000 * world.plan.electionMs);
    const mayHandOver = this.isFirstLeader && world.leader()?.serving?.role.health.isHealthy === false;
    this.isFirstLeader = false;
    const poll = (): void => {
      const leads = world.processes.filter(({ serving }) => serving?.role.leading !== undefined);
      if (sid !== undefined && !leads.some((process) => process.sid === sid)) {
        if (mayHandOver) this.awaitService();
        else world.fail(new Violation("L4", `${sid} led, and does no more with nothing wrong; ${this.roles()}`));
        return;
      }
      if (world.now < untilUs) world.after(20_000, poll);
      else if (world.overload === undefined) this.finishOperations();
      else world.overload.finish(() => this.finishOperations());
    };
    poll();
  }

  private finishOperations(): void {
    const { world } = this;
    for (const client of world.clients) client.quiet = true;
    const alive = world.clients.filter(({ state }) => state !== "gone");
    // From now on, a client waits for its replies. If it gave up and reconnected, it would hide a lost wake-up.
    for (const client of alive) client.awaitsReplies = world.wires.get(client.number)?.wire.isCut === false;
    // A lagging follower keeps a connection until it has applied the end of its session.
    const isConnected = ({ state, session }: SimulatedClient) =>
      state === "connected" && world.checker.model.sessions.has(session);
    this.until(
      "L2: every client is connected and has its answers",
      3_000_000 + 2000 * world.plan.sessionTicks * world.plan.tickMs,
      () => alive.every((one) => isConnected(one) && !one.closing && one.outstanding.length === 0),
      () => this.awaitExpiry(alive),
      () =>
        alive
          .filter(({ state, outstanding }) => state !== "connected" || outstanding.length > 0)
          .map(
            ({ number, state, outstanding }) =>
              `client ${number} is ${state} and waits for ${outstanding.map(describeOperation).join(", ")}`,
          )
          .join("; "),
    );
  }

  /** The sessions of clients that are gone must end. The others must live on. Probes have a longer timeout. */
  private awaitExpiry(alive: readonly SimulatedClient[]): void {
    const { plan, checker } = this.world;
    const held = new Set(alive.map(({ session }) => session));
    const { sessions } = checker.model;
    const isProbe = (id: bigint) =>
      plan.probesWrites === true && (sessions.get(id)?.timeoutMs ?? 0) > plan.sessionTicks * plan.tickMs;
    const stray = () => [...sessions.keys()].filter((id) => !held.has(id) && !isProbe(id));
    this.until(
      "sessions: those of clients that are gone end",
      1000 * (plan.sessionTicks + 4) * plan.tickMs + 1_000_000,
      () => stray().length === 0,
      () => {
        for (const { number, session } of alive) {
          if (!checker.model.sessions.has(session))
            this.world.fail(
              new Violation("sessions", `client ${number}'s ${hex(session)} is gone, with nothing wrong`),
            );
        }
        this.awaitProbesExpiry([...sessions.keys()].filter((id) => !held.has(id)));
      },
      () => stray().map(hex).join(" "),
    );
  }

  /** Each expiry is an entry, and the states can be compared only after the last one. */
  private awaitProbesExpiry(probes: readonly bigint[]): void {
    const { plan, checker } = this.world;
    const left = () => probes.filter((id) => checker.model.sessions.has(id));
    this.until(
      "sessions: those of probes end",
      1000 * (PROBE_SESSION_TICKS + 4) * plan.tickMs + 1_000_000,
      () => left().length === 0,
      () => this.awaitCaughtUp(),
      () => left().map(hex).join(" "),
    );
  }

  private awaitCaughtUp(): void {
    const { world } = this;
    const { checker } = world;
    const applied = Math.min(...this.intact().map(({ serving }) => serving?.base.tree.applied.index ?? 0));
    const backlogUs = this.commitsEachEntry ? 2 * world.plan.disk.meanUs * (checker.lastIndex - applied) : 0;
    this.until(
      "L2: all have applied everything",
      2_000_000 + backlogUs,
      () =>
        this.intact().every(
          ({ serving }) => serving?.base.tree.applied.index === checker.lastIndex && serving.role.serving,
        ),
      () => {
        for (const { serving } of this.intact())
          serving?.commits.commitNow().catch((error: unknown) => world.fail(asViolation(error)));
        world.dirty = true;
        this.until(
          // Later entries, such as the start of an epoch that is opened in place, are written within five seconds of
          // their own.
          "all states are written",
          8_000_000,
          () => this.intact().every(({ engine }) => engine?.state.applied.index === checker.lastIndex),
          () => this.compare(),
        );
      },
    );
  }

  private compare(): void {
    const { world } = this;
    const { checker } = world;
    let rows: { readonly sid: number; readonly value: number } | undefined;
    for (const { sid, serving, engine } of this.intact()) {
      if (serving === undefined || engine === undefined) throw new Violation("L2", `${sid} does not serve`);
      checker.onState(sid, serving);
      checker.compareTree(sid, serving);
      const hash = new Hash();
      for (let table = 0; table < STATE_TABLES.length; table++)
        engine.state.scan(table, { from: Buffer.alloc(0), to: END }, (key, value) => hash.add(table, key, value));
      if (rows !== undefined && rows.value !== hash.value)
        throw new Violation("states", `${sid} and ${rows.sid} have other rows at index ${checker.lastIndex}`);
      rows = { sid, value: hash.value };
    }
    for (const path of REGISTERS) {
      const verdict = checkRegister(checker.operations, path);
      if (verdict === "not linearizable") throw new Violation("linearizability", `the history of ${path} is none`);
      if (verdict === "undecided") world.tally.undecided++;
      else world.tally.judged++;
    }
    world.fleet?.checkReleased();
    world.over = true;
  }

  private intact(): Process[] {
    return this.world.processes.filter(({ damaged }) => damaged === "");
  }

  /** Checks again and again until `done` is true. It is a violation if the time is up first. */
  private until(what: string, limitUs: number, done: () => boolean, then: () => void, detail?: () => string): void {
    const { world } = this;
    const deadline = world.now + limitUs;
    const poll = (): void => {
      if (done()) {
        world.say(0, () => `reached: ${what}`);
        then();
      } else if (world.now >= deadline) {
        const [rule = what] = what.split(":");
        world.fail(
          new Violation(
            rule,
            `not reached in ${Math.floor(limitUs / 1000)} ms: ${what}; ${detail?.() ?? ""} ${this.roles()}`,
          ),
        );
      } else world.after(10_000, poll);
    };
    poll();
  }

  private roles(): string {
    return this.world.processes
      .map(({ sid, state, damaged, member, refused }) => {
        if (member === undefined) return `${sid} ${refused ?? state} ${damaged}`;
        const { role, core } = member.replication;
        const { index } = member.base.tree.applied;
        return `${sid}${damaged} ${role.role}/${role.phase} of ${role.leader} epoch ${role.epoch} at ${index}/${core.commit}/${core.last.index}`;
      })
      .join("; ");
  }
}
