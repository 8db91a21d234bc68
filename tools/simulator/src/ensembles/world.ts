/**
 * Hosts with whole members, whose settings an operator writes. Unlike in `../members`, servers may share an id, and
 * belong to different ensembles. A story acts as the operator and checks what follows.
 */
import type { Entry } from "@rookery/consensus";
import { createRequest, OpCode } from "@rookery/protocol/client";
import {
  DEFAULT_OPTIONS,
  type EnsembleOptions,
  type Member,
  type PeerNetwork,
  type ServerOptions,
  SupersededError,
} from "@rookery/server/internal";
import { Clock, type Stream, stream } from "@rookery/stage";
import { Hash } from "../hash.ts";
import { asSentBy, localCommitsOf } from "../local-commits.ts";
import { OPEN } from "../members/model.ts";
import { askOnce } from "../members/operator.ts";
import { type Host, Process, type ProcessPlan, type ProcessPorts } from "../members/process.ts";
import { Wire, type WireEnd } from "../members/wire.ts";
import { drain, settle } from "../settle.ts";
import { type MeshPlan, SimulatedMesh } from "../sockets/mesh.ts";
import { Network } from "../sockets/network.ts";
import { asViolation, Violation } from "../violation.ts";
import { Deadlines } from "./deadlines.ts";

/** Each `yield` lets {@link STEP_MS} pass. */
export type Story<Result = void> = Generator<void, Result, void>;

/** A server's settings. `lines` has the host of each server id. */
export interface Settings
  extends Pick<EnsembleOptions, "sid" | "autocreate" | "clusterId">,
    Partial<Pick<EnsembleOptions, "readOnly" | "electionTimeoutMs" | "localSessions" | "localSessionsUpgrading">> {
  readonly options?: Partial<ServerOptions>;
  readonly lines: ReadonlyMap<number, number>;
  /** Whether the server reports its readiness to its peers, as a drain needs. Default: false. */
  readonly reports?: boolean;
  /** Default: true. */
  readonly autoJoin?: boolean;
  /**
   * An offset that is added to the host numbers in the lines, since the same short names resolve to other hosts in
   * another namespace. Default: 0.
   */
  readonly namespace?: number;
  /**
   * The server acts as release 1.8: it speaks only the older peer protocol, works in any format, and changes the format
   * only when a story tells it to. Default: false.
   */
  readonly isPreviousRelease?: boolean;
}

export const HOSTS = 10;
export const AUTO_LEAVE_MS = 4000;
const ELECTION_MS = 1000;
const TICK_MS = 1000;
const STEP_MS = 25;
/** How many steps pass between two checks of the time bounds. */
const DEADLINE_STEPS = 20;
/** The mesh's times are scaled down, like the election timeout. A refused server calls again within 800 ms. */
const MESH: MeshPlan = { secondMs: 400, congestedBytes: 1 << 20, kernelBytes: 200_000 };

export class World implements Host {
  readonly plan: ProcessPlan;
  readonly links: Network;
  /** The peer mesh of each running server, by host. */
  readonly meshes = new Map<number, SimulatedMesh>();
  /** The passwords that the servers have given to the stories' connections, by session. */
  readonly passwords = new Map<bigint, Uint8Array>();
  readonly deadlines: Deadlines;
  readonly chance: Stream;
  readonly counts = {
    refusals: 0,
    superseded: 0,
    writes: 0,
    deleted: 0,
    counted: 0,
    discarded: 0,
    actions: 0,
    restores: 0,
    births: 0,
    remedies: 0,
    backups: 0,
  };
  /** Called whenever a server applies an entry. It may throw a violation. */
  onApply: ((entry: Entry) => void) | undefined;
  /** Called when a server has discarded its state, and is about to restart. */
  onDiscarded: (() => void) | undefined;
  /** Checked at every step. Each returns what is wrong, under the name of its rule. */
  readonly invariants = new Map<string, () => string | false>();
  /** The newest refusal that each host has logged. */
  readonly refusals = new Map<number, string>();
  /** The hosts whose ensemble has stopped for its replacement. */
  readonly superseded = new Set<number>();
  /** Hosts whose address another host has got, while DNS still answers with it. */
  readonly reusedAddresses = new Map<number, number>();
  readonly hash = new Hash();
  violation: Violation | undefined;
  events = 0;
  hasTls = false;
  private readonly clock = new Clock<() => void>();
  private readonly processes = new Map<number, Process>();
  private readonly settings = new Map<number, Settings>();
  private wires = 0;
  private work: Promise<void> | undefined;
  private isOver = false;
  private dirty = false;

  constructor(
    seed: number,
    private readonly trace: ((line: string) => void) | undefined,
    plan: Partial<ProcessPlan> = {},
    electionMsMax = ELECTION_MS,
  ) {
    const chance = stream(seed, "ensembles");
    this.chance = chance;
    const disk = { leastUs: 50, meanUs: chance.one([50, 5000]) };
    this.plan = { seed, disk, logEntriesKept: chance.one([0, 100_000]), limits: {}, bounds: {}, ...plan };
    const rates = { leastUs: 100, meanUs: chance.one([50, 3000]), breaking: 0 };
    this.links = new Network(this, seed, rates);
    this.deadlines = new Deadlines(this, { electionMs: electionMsMax, tickMs: TICK_MS });
  }

  async run(story: Story): Promise<void> {
    let steps = 0;
    const step = (): void => {
      if (++steps % DEADLINE_STEPS === 0) this.deadlines.check([...this.processes.values()]);
      for (const [rule, broken] of this.invariants) this.check(rule, broken());
      this.isOver = story.next().done === true;
      this.after(STEP_MS * 1000, step);
    };
    const onRejection = (error: unknown) => this.fail(asViolation(error));
    process.on("unhandledRejection", onRejection);
    this.after(0, step);
    // `settle` works only from a microtask.
    await drain();
    while (!this.isOver && this.violation === undefined) {
      const event = this.clock.next();
      this.events++;
      this.hash.add(this.now);
      try {
        event?.();
      } catch (error) {
        this.fail(asViolation(error));
      }
      if (this.work !== undefined) await this.work;
      while (this.dirty) {
        this.dirty = false;
        await settle();
      }
    }
    await drain();
    process.off("unhandledRejection", onRejection);
  }

  // ── What a story does ──────────────────────────────────────────────────────────────────────────────────────

  /** Starts or restarts the server on a host. A host keeps its server id. */
  start(host: number, settings: Partial<Settings> = {}): Process {
    const process = this.install(host, settings);
    process.crash("is killed");
    process.start();
    return process;
  }

  /** Like {@link start}, but the process is left as it is. */
  install(host: number, settings: Partial<Settings>): Process {
    const all = { ...this.settings.get(host), ...settings } as Settings;
    this.settings.set(host, all);
    const process = this.processes.get(host) ?? new Process(host, this, all.sid);
    this.processes.set(host, process);
    return process;
  }

  process(host: number): Process {
    return this.processes.get(host) as Process;
  }

  member(host: number): Member | undefined {
    return this.processes.get(host)?.serving;
  }

  serves(host: number): boolean {
    return this.member(host)?.role.serving === true;
  }

  /** Whether the server serves and has a vote. */
  votes(host: number): boolean {
    return this.serves(host) && this.member(host)?.role.mode !== "observer";
  }

  /** Whether the server serves, and has these znodes. */
  has(host: number, paths: readonly string[]): boolean {
    const tree = this.member(host)?.base.tree;
    return this.serves(host) && tree?.busy === false && paths.every((path) => tree.find(path) !== undefined);
  }

  clusterId(host: number): string | undefined {
    return this.member(host)?.identity?.own;
  }

  /** @param what - What is wrong, or false. */
  check(rule: string, what: string | false): void {
    if (what !== false) throw new Violation(rule, `${what}; ${this.roles()}`);
  }

  *wait(ms: number): Story {
    for (let left = ms; left > 0; left -= STEP_MS) yield;
  }

  *until(rule: string, what: string, limitMs: number, isDone: () => boolean): Story {
    for (let left = limitMs; !isDone(); left -= STEP_MS) {
      this.check(rule, left <= 0 && `not reached in ${limitMs} ms: ${what}`);
      yield;
    }
    this.say(0, () => `reached: ${what}`);
  }

  /** Awaits an operator's command, which takes no time. */
  *command<Result>(running: Promise<Result>): Story<Result> {
    let result: Result | undefined;
    this.work = running.then(
      (value) => {
        result = value;
      },
      (error) => this.fail(asViolation(error)),
    );
    yield;
    this.work = undefined;
    return result as Result;
  }

  /** Opens a client's connection to a host. */
  dial(host: number, end: WireEnd): Wire {
    return new Wire(this, this.process(host), 0, ++this.wires, 300, this.plan.seed, end);
  }

  /** Creates a znode through a host, and tries until that is acknowledged. */
  *write(host: number, path: string): Story {
    let isAsking = false;
    let code: number | undefined;
    yield* this.until("L1", `${path} is written through host ${host}`, 10_000, () => {
      if (code === 0 || code === NODE_EXISTS) return true;
      if (isAsking) return false;
      isAsking = true;
      const request = { path, data: null, acl: OPEN, flags: 0 };
      askOnce(
        OpCode.create,
        (out) => createRequest.encode(out, request),
        (end) => this.dial(host, end),
        (answer) => {
          code ??= answer === 0 || answer === NODE_EXISTS ? answer : undefined;
          isAsking = false;
        },
      );
      return false;
    });
    this.counts.writes++;
  }

  // ── What processes and meshes need ─────────────────────────────────────────────────────────────────────────

  get now(): number {
    return this.clock.now;
  }

  after(delayUs: number, call: () => void): void {
    this.clock.after(Math.max(0, Math.floor(delayUs)), call);
  }

  inProcess(host: number, at: number, call: () => void): void {
    const process = this.process(host);
    const { life } = process;
    this.clock.at(Math.floor(at), () => {
      if (process.life !== life || process.state === "down") return;
      if (process.pausedUntil > this.now) {
        this.inProcess(host, process.pausedUntil, call);
        return;
      }
      this.hash.add(host);
      this.dirty = true;
      call();
    });
  }

  say(host: number, text: () => string): void {
    this.trace?.(`${(this.now / 1000).toFixed(3).padStart(10)} ${host === 0 ? "-" : host} ${text()}`);
  }

  touch(): void {
    this.dirty = true;
  }

  optionsOf(host: number): ServerOptions {
    const {
      lines,
      autoJoin = true,
      namespace,
      isPreviousRelease,
      reports,
      options,
      ...settings
    } = this.settings.get(host) as Settings;
    const members = [...lines].sort(([a], [b]) => a - b).map(([sid, at]) => ({ ...LINE, sid, host: `host${at}` }));
    return {
      ...DEFAULT_OPTIONS,
      tickTimeMs: TICK_MS,
      autoJoin,
      autoLeaveMs: AUTO_LEAVE_MS,
      ...options,
      ensemble: { ...ENSEMBLE, ...settings, members },
    };
  }

  networkOf(
    { sid: host }: Process,
    bootId: number,
    isAlive: () => boolean,
    ports: ProcessPorts,
  ): PeerNetwork | undefined {
    const localCommits = localCommitsOf(this.plan.seed);
    const mesh = new SimulatedMesh(this.links, MESH, {
      ...ports,
      host,
      bootId,
      options: this.peerOptionsOf(host),
      isAlive,
      resolve: (name) => this.resolve(host, name),
      isFor: this.hasTls ? (other, name) => this.isFor(other, name) : undefined,
      rewrite: (message) => asSentBy(host, message, localCommits),
      isPreviousRelease: this.isPreviousRelease(host),
      reports: this.settings.get(host)?.reports === true,
      onRefused: (reason) => {
        this.counts.refusals++;
        this.refusals.set(host, reason);
      },
    });
    this.meshes.set(host, mesh);
    return mesh;
  }

  protected peerOptionsOf(host: number): ServerOptions {
    return this.optionsOf(host);
  }

  /** The host to which a name leads, for the server on host `from`. */
  resolve(from: number, name: string): number {
    const host = Number(name.slice("host".length)) + (this.settings.get(from)?.namespace ?? 0);
    return this.reusedAddresses.get(host) ?? host;
  }

  /** Whether the certificate of a host is for this name. */
  isFor(_host: number, _name: string): boolean {
    return true;
  }

  isPreviousRelease(host: number): boolean {
    return this.settings.get(host)?.isPreviousRelease === true;
  }

  onOpened({ sid: host }: Process, { formats, applier }: Member): void {
    const apply = applier.apply.bind(applier);
    applier.apply = (entry) => {
      this.onApply?.(entry);
      apply(entry);
    };
    if (this.isPreviousRelease(host)) Object.defineProperty(formats, "isCurrent", { value: true });
  }

  onGone({ sid: host }: Process): void {
    this.meshes.delete(host);
  }

  onFailed(process: Process, error: Error): void {
    if (error.name === "StateDiscarded" && process.holdsOneState) {
      this.counts.discarded++;
      this.after(0, () => process.discardState());
      process.startLater(1);
      this.onDiscarded?.();
      return;
    }
    if (!(error instanceof SupersededError)) {
      const message = `host ${process.sid} fails: ${error.stack}`;
      this.fail(error instanceof Violation ? error : new Violation("assertion", message, { cause: error }));
      return;
    }
    this.counts.superseded++;
    this.superseded.add(process.sid);
    this.after(0, () => process.crash(error.message));
  }

  fail(violation: Violation): void {
    this.violation ??= violation;
    this.say(0, () => `VIOLATION ${violation.rule}: ${violation.message}`);
  }

  private roles(): string {
    const roleOf = (host: number) => (this.serves(host) ? this.member(host)?.role.mode : "does not serve");
    return [...this.processes.keys()]
      .map((host) => `host ${host} ${roleOf(host)} (${this.clusterId(host)})`)
      .join("; ");
  }
}

const NODE_EXISTS = -110;
const LINE = {
  role: "participant",
  peerPort: 2888,
  electionPort: 3888,
  clientHost: undefined,
  clientPort: 2181,
  weight: 1,
  group: 0,
} as const;
const ENSEMBLE = {
  initLimit: 10,
  syncLimit: 5,
  electionTimeoutMs: ELECTION_MS,
  listenOnAllIps: false,
  readOnly: false,
  localSessions: false,
  localSessionsUpgrading: false,
  standaloneEnabled: false,
  leaderServes: true,
  vouched: false,
};
