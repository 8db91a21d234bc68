/** The process of one member: its clock, its disk, and a new {@link Member} at each start. */
import {
  fetchState,
  Member,
  type MemberPorts,
  type PeerNetwork,
  type Runtime,
  type ServerOptions,
} from "@rookery/server/internal";
import { type Stream, stream, timersOn } from "@rookery/stage";
import {
  type Flush,
  GENESIS,
  type Lane,
  MemoryDisk,
  type MemoryEngine,
  openMemoryEngine,
  type StorageEngine,
  StorageError,
} from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import type { Ballot } from "../configurations.ts";
import { Violation } from "../violation.ts";
import { FileLog } from "./file-log.ts";
import type { MembersPlan } from "./plan.ts";
import type { Timing } from "./sector-files.ts";

export type ProcessPlan = Pick<
  MembersPlan,
  "seed" | "disk" | "appendsMax" | "fileLog" | "prefetchUs" | "logEntriesKept" | "limits" | "bounds"
>;

/** What one life of a process gives to its peer network. */
export type ProcessPorts = Pick<MemberPorts, "engine" | "runtime" | "logger">;

/** What a process needs from the world around it. */
export interface Host {
  readonly plan: ProcessPlan;
  readonly links: { stopped(sid: number): void };
  readonly now: number;
  after(delayUs: number, call: () => void): void;
  /** Runs `call` in this life of the member, and when the member is not paused. */
  inProcess(sid: number, at: number, call: () => void): void;
  say(sid: number, text: () => string): void;
  /**
   * Called when a member or its disk was made to do something. All promises must settle before anything else happens.
   */
  touch(): void;
  optionsOf(sid: number): ServerOptions;
  /** Undefined for a standalone server. */
  networkOf(process: Process, bootId: number, isAlive: () => boolean, ports: ProcessPorts): PeerNetwork | undefined;
  /** Whether the server empties this disk before it starts, as the binary does. Undefined skips that step. */
  countsAsEmpty?(process: Process, engine: StorageEngine): Promise<boolean> | undefined;
  onOpened(process: Process, member: Member): void;
  onGone(process: Process): void;
  onFailed(process: Process, error: Error): void;
  fail(violation: Violation): void;
}

/** How long after a call a deferred task runs, in microseconds. Whatever is readable by then is read first. */
const DEFER_US = { least: 5, most: 60 };
const COLD_PERIOD_MS = 50;

export class Process {
  readonly sid: number;
  /** Incremented at each start and each end. Work that was scheduled for an earlier life is dropped. */
  life = 0;
  state: "down" | "starting" | "up" = "down";
  member: Member | undefined;
  engine: StorageEngine | undefined;
  /** Called once, while the next write of the log is under way. */
  onLogWrite: (() => void) | undefined;
  /** How many writes of the log a power cut has torn. */
  tornWrites = 0;
  pausedUntil = 0;
  /** The process computes until then. Its clock shows that time, and its events wait for it. */
  busyUntil = 0;
  slowUntil = 0;
  slowFactor = 1;
  /** The writes that began while the disk was slow and are still under way. Each function ends one of them. */
  private readonly slowFlushes = new Set<() => void>();
  /** The disk has lost something that was acknowledged. The ensemble must refuse it. */
  damaged: "" | "emptied" | "rolledBack" = "";
  /** The disk took the place of one that had a vote. */
  renewed = false;
  /** An operator has vouched for the disk, and the member has not served with it yet. */
  vouched = false;
  /** The ensemble must detect the loss: the disk lacks what it had acknowledged to a leader that is still there. */
  lacking = false;
  /** The disk in memory has space for one state, and not for a snapshot beside it. */
  holdsOneState = false;
  /** The log has little space, until the process ends. */
  hasSmallLog = false;
  /** Why the member stopped by itself. It is not started again. */
  refused: string | undefined;
  /** The next write in this lane fails. */
  private failingLane: Lane | undefined;
  private failing = false;
  private space: "ok" | "low" | "none" = "ok";
  private disk!: MemoryDisk;
  /** The log, if the plan has it in files and not on {@link disk}. */
  private fileLog: FileLog | undefined;
  /** The highest index that the member considered durable when it ended. */
  private durableAtEnd = 0;
  private nonce = 0;
  private restartPlanned = false;
  /** The life that was asked to stop. */
  private stopping = 0;
  private readonly host: Host;
  private readonly chance: Stream;
  private readonly diskChance: Stream;
  private readonly rate: number;
  private readonly monotonicOffset: number;
  private wallOffset: number;

  /** @param myid - The server's id, where that is not its number among the processes. */
  constructor(
    sid: number,
    host: Host,
    public myid: number = sid,
  ) {
    const { seed } = host.plan;
    this.sid = sid;
    this.host = host;
    this.chance = stream(seed, "process", sid);
    this.diskChance = stream(seed, "disk", sid);
    this.rate = 1 + (this.chance.unit() - 0.5) * 2e-4;
    this.monotonicOffset = this.chance.below(1_000_000);
    this.wallOffset = EPOCH_MS + this.chance.between(-5000, 5000);
    this.replaceDisk();
  }

  /** The member, if it accepts connections of clients. */
  get serving(): Member | undefined {
    return this.state === "up" && this.member?.base.failure === undefined ? this.member : undefined;
  }

  /** Whether the process runs, is not about to stop, and has a disk that works at its usual speed. */
  get isSound(): boolean {
    const { now } = this.host;
    const isDiskSound =
      this.slowUntil <= now && this.slowFlushes.size === 0 && this.space === "ok" && !this.hasSmallLog;
    const isEnding = this.stopping === this.life || this.failing;
    return this.serving !== undefined && this.pausedUntil <= now && this.damaged === "" && isDiskSound && !isEnding;
  }

  get storageFailed(): boolean {
    return this.failing;
  }

  // ── Lives ──────────────────────────────────────────────────────────────────────────────────────────────────

  start(): void {
    const { host } = this;
    if (this.state !== "down" || this.refused !== undefined) return;
    host.touch();
    this.life++;
    this.state = "starting";
    this.failing = false;
    if (this.fileLog !== undefined) this.recover(this.fileLog);
    else if (this.lacksState) this.fetch(this.engine ?? this.openDisk());
    else this.openOwnData(this.engine ?? this.openDisk());
  }

  private openOwnData(engine: StorageEngine): void {
    const { life } = this;
    this.engine = engine;
    const onVerdict = (isEmpty: boolean) => {
      if (this.life !== life) return;
      if (isEmpty) {
        this.host.say(this.sid, () => "empties its unused disk");
        this.replaceDisk();
        this.openMember(this.openDisk());
      } else if (engine.meta.sid === this.myid) this.openMember(engine);
      else this.crash("refuses the disk of another id");
    };
    const verdict = this.host.countsAsEmpty?.(this, engine);
    if (verdict === undefined) this.openMember(engine);
    else verdict.then(onVerdict).catch((error: Error) => this.cannotStart(life, error));
  }

  /** The state was discarded, and the log does not restore it. */
  get lacksState(): boolean {
    return this.disk.applied.index < this.disk.base.index;
  }

  /** Ends the process, and leaves the disk with its log and its meta record alone. */
  discardState(): void {
    const { disk } = this;
    this.crash("discards its state");
    this.engine = undefined;
    disk.held = false;
    disk.tables.clear();
    disk.applied = GENESIS;
  }

  /** As `startServer` does, takes the state of another server before the member opens. */
  private fetch(engine: StorageEngine): void {
    const { life } = this;
    this.engine = engine;
    fetchState(engine, this.network(engine, life) as PeerNetwork, this.runtime(life), this.logger()).then(
      () => {
        if (this.life === life) this.openMember(engine);
      },
      (error: Error) => this.cannotStart(life, error),
    );
  }

  private network(engine: StorageEngine, life: number, bootId = 1 + this.chance.below(0xffff_ffff)) {
    const ports = { engine, runtime: this.runtime(life), logger: this.logger() };
    return this.host.networkOf(this, bootId, () => this.life === life, ports);
  }

  /** Recovery takes time, so faults strike it too. */
  private recover(fileLog: FileLog): void {
    const { host, sid, life } = this;
    const onRecovered = (engine: StorageEngine) => {
      const { index } = engine.log.last;
      if (index >= this.durableAtEnd) this.openMember(engine);
      else host.fail(new Violation("I12", `${sid} took ${this.durableAtEnd} for durable, and recovers up to ${index}`));
    };
    fileLog
      .open(this.myid, this.nonce, this.timing(), (flush) => this.flush(flush))
      .then(onRecovered, (error: Error) => this.cannotStart(life, error));
  }

  private cannotStart(life: number, error: Error): void {
    const { host, sid } = this;
    if (this.life !== life) return;
    if (this.fileLog !== undefined && this.failing) host.onFailed(this, new StorageError("FAILED", error.message));
    else host.fail(new Violation("assertion", `${sid} cannot start: ${error.message}`, { cause: error }));
  }

  private openMember(engine: StorageEngine): void {
    const { host, sid, life } = this;
    this.engine = engine;
    host.say(
      sid,
      () => `starts; log ${engine.log.firstIndex}…${engine.log.last.index}, state ${engine.state.applied.index}`,
    );
    const { plan } = host;
    if (this.holdsOneState) refuseSnapshots(engine);
    if (plan.prefetchUs !== undefined) this.makeCold(engine, plan.prefetchUs);
    const bootId = 1 + this.chance.below(0xffff_ffff);
    const peers = this.network(engine, life, bootId);
    const options = host.optionsOf(sid);
    const ensemble = options.ensemble && { ...options.ensemble, vouched: this.vouched };
    const ports = {
      engine,
      runtime: this.runtime(life),
      logger: this.logger(),
      ...(peers && { peers }),
      bootId,
      jitterSeed: this.chance.next(),
      secret: Buffer.from(`${bootId}`.padEnd(32)),
      logEntriesKept: plan.logEntriesKept,
      limits: plan.limits,
      bounds: plan.bounds,
    };
    Member.open({ ...options, ensemble }, ports).then(
      (member) => {
        if (this.life !== life) return;
        this.member = member;
        this.state = "up";
        member.onFailed = (error) => host.onFailed(this, error);
        if (member.base.failure !== undefined) host.onFailed(this, member.base.failure);
        else host.onOpened(this, member);
      },
      (error: Error) => this.cannotStart(life, error),
    );
  }

  /** Cuts the power. Any part of what was on its way to the disk may have got there. */
  crash(why: string): void {
    const { host, sid, diskChance, fileLog } = this;
    if (this.state === "down") return;
    this.end(why);
    host.touch();
    const engine = fileLog === undefined ? (this.engine as MemoryEngine) : undefined;
    const { log, state, meta, install } = engine?.pending ?? fileLog?.pending ?? {};
    const kept = log === undefined ? 0 : diskChance.between(0, log.items);
    const survivors = {
      log: kept,
      torn: log !== undefined && log.operation === "append" && kept < log.items && diskChance.happens(0.5),
      state: state !== undefined && diskChance.happens(0.5),
      meta: meta !== undefined && diskChance.happens(0.5),
      install: install?.operation === "finish" && diskChance.happens(0.5),
    };
    this.engine = engine?.crash(survivors);
    if (fileLog?.cutPower(survivors, diskChance) === true) this.tornWrites++;
    this.failing = false;
    host.say(sid, () => `the disk keeps the state at ${this.disk.applied.index}`);
  }

  /** Asks the member to stop, as an operator does. Starts it again after it has stopped. */
  restart(downMs: number): void {
    this.host.inProcess(this.sid, this.host.now, () => this.stop(downMs));
  }

  private stop(downMs: number): void {
    const { member, host, life, engine } = this;
    if (member === undefined || engine === undefined || this.stopping === life) return;
    this.stopping = life;
    host.say(this.sid, () => "is asked to stop");
    member
      .stop()
      .then(() => engine.close())
      .then(() => {
        if (this.life !== life) return;
        this.end("has stopped");
        this.engine = undefined;
        this.startLater(downMs);
      })
      .catch((error: Error) => {
        if (this.life === life && !(error instanceof StorageError && this.failing))
          this.host.fail(new Violation("assertion", `stop: ${error.stack}`));
      });
  }

  startLater(downMs: number): void {
    if (this.restartPlanned) return;
    this.restartPlanned = true;
    this.host.after(downMs * 1000, () => {
      this.restartPlanned = false;
      this.start();
    });
  }

  private end(why: string): void {
    const { host, sid } = this;
    host.say(sid, () => why);
    this.durableAtEnd = this.member?.replication.core.durable ?? this.durableAtEnd;
    this.life++;
    this.slowFlushes.clear();
    this.state = "down";
    this.pausedUntil = 0;
    this.busyUntil = 0;
    this.hasSmallLog = false;
    this.member = undefined;
    host.links.stopped(sid);
    host.onGone(this);
  }

  /** Pauses the process. Its clock keeps running. */
  pause(ms: number): void {
    this.pausedUntil = Math.max(this.pausedUntil, this.host.now + ms * 1000);
  }

  compute(us: number): void {
    this.busyUntil = Math.ceil(Math.max(this.busyUntil, this.host.now) + us);
  }

  jumpClock(ms: number): void {
    this.wallOffset += ms;
  }

  // ── Disk ───────────────────────────────────────────────────────────────────────────────────────────────────

  private openDisk(): MemoryEngine {
    return openMemoryEngine({
      tables: STATE_TABLES,
      disk: this.disk,
      sid: this.myid,
      ...(this.disk.meta === undefined ? {} : { clusterId: this.disk.meta.clusterId }),
      nonce: this.nonce,
      appendsMax: this.host.plan.appendsMax ?? 1,
      schedule: (flush) => this.flush(flush),
    });
  }

  /** Makes the state cold for two of every three periods, at other times than the states of other members. */
  private makeCold({ state }: StorageEngine, meanUs: number): void {
    const { host, sid, life } = this;
    const chance = stream(host.plan.seed, `prefetches of life ${life}`, sid);
    const prefetch = () =>
      new Promise<undefined>((resolve) => {
        if (this.life === life) host.inProcess(sid, host.now + 1 + chance.around(meanUs), () => resolve(undefined));
      });
    Object.defineProperties(state, {
      isCold: { configurable: true, get: () => Math.floor(this.monotonicMs() / COLD_PERIOD_MS) % 3 !== 0 },
      prefetch: { configurable: true, value: prefetch },
    });
  }

  private replaceDisk(): void {
    const { fileLog } = this.host.plan;
    this.disk = new MemoryDisk();
    this.fileLog = fileLog && new FileLog(fileLog, this.disk);
    this.nonce = 1 + this.chance.below(0xffff_ffff);
    this.engine = undefined;
    this.durableAtEnd = 0;
  }

  private timing(): Timing {
    const { host, sid, life } = this;
    const inThisLife = (begin: (resolve: () => void, reject: (error: Error) => void) => void) =>
      new Promise<void>((resolve, reject) => {
        if (this.life === life) begin(resolve, reject);
      });
    return {
      flush: (bytes) =>
        inThisLife((complete, reject) =>
          this.flush({ lane: "log", bytes, complete, fail: () => reject(new Error("EIO: the disk has failed")) }),
        ),
      access: () => inThisLife((resolve) => host.inProcess(sid, host.now + this.diskChance.between(5, 200), resolve)),
    };
  }

  private flush(flush: Pick<Flush, "lane" | "bytes" | "complete" | "fail">): void {
    const { host, diskChance } = this;
    const { plan } = host;
    let us = plan.disk.leastUs + diskChance.around(plan.disk.meanUs) + Math.floor(flush.bytes / 100);
    const slow = host.now < this.slowUntil;
    if (slow) us *= this.slowFactor;
    const end = () => {
      if (slow && !this.slowFlushes.delete(end)) return;
      if (this.fileLog === undefined) this.checkDurable();
      if (flush.lane !== this.failingLane) {
        flush.complete();
        return;
      }
      this.failing = true;
      this.failingLane = undefined;
      flush.fail();
    };
    if (slow) this.slowFlushes.add(end);
    if (flush.lane === "log" && this.onLogWrite !== undefined) {
      host.after(diskChance.below(Math.min(us, 10_000)), this.onLogWrite);
      this.onLogWrite = undefined;
    }
    host.inProcess(this.sid, host.now + us, end);
  }

  /** I12: every entry that a member considers durable is on its disk, with all before it. */
  private checkDurable(): void {
    const believed = this.member?.replication.core.durable ?? 0;
    const held = this.disk.base.index + this.disk.entries.length;
    if (believed <= held) return;
    this.host.fail(new Violation("I12", `${this.sid} takes ${believed} for durable, and its disk ends at ${held}`));
  }

  /** Makes the disk fast again, and ends the writes that began while it was slow. */
  completeSlowWrites(): void {
    this.slowUntil = 0;
    for (const end of this.slowFlushes) this.host.inProcess(this.sid, this.host.now, end);
  }

  /** @param lane - The lane whose next write fails. Undefined cancels an earlier request. */
  failStorage(lane: Lane | undefined): void {
    this.failingLane = lane;
  }

  setSpace(space: "ok" | "low" | "none"): void {
    this.space = space;
    if (this.fileLog !== undefined) this.fileLog.setSpace(space);
    else if (this.engine === undefined) this.disk.space = space;
    else (this.engine as MemoryEngine).setSpace(space);
  }

  /** Puts an empty disk in the place of the old one. */
  wipe(): void {
    this.crash("is killed, and its disk is emptied");
    this.replaceDisk();
    this.damaged = "emptied";
    this.lacking = true;
  }

  /** Puts an empty disk in the place of a lost one. The ensemble has to let it in. */
  renew(): void {
    this.crash("is killed, and gets an empty disk");
    this.replaceDisk();
    this.renewed = true;
  }

  /** The identity of the disk. */
  get diskNonce(): number {
    return this.disk.meta?.nonce ?? this.nonce;
  }

  /** A copy of the disk as it is now, to be put back later. */
  copyDisk(): MemoryDisk {
    const { disk } = this;
    const copy = new MemoryDisk();
    copy.meta = disk.meta;
    copy.entries.push(...disk.entries);
    copy.base = disk.base;
    copy.applied = disk.applied;
    copy.commitHint = disk.commitHint;
    for (const [name, table] of disk.tables) {
      const own = new (table.constructor as new () => typeof table)();
      table.scan({ from: Buffer.alloc(0), to: END }, (key, value) =>
        own.set(Uint8Array.from(key), Uint8Array.from(value)),
      );
      copy.tables.set(name, own);
    }
    return copy;
  }

  /** Puts a disk with restored data in the place of the old one. */
  restoreFrom(disk: MemoryDisk): void {
    this.renew();
    this.disk = disk;
  }

  putBack(copy: MemoryDisk, lacking: boolean): void {
    this.crash("is killed, and its disk is put back to an older day");
    this.disk = copy;
    this.engine = undefined;
    this.damaged = "rolledBack";
    this.lacking = lacking;
  }

  get belongs(): boolean {
    return this.disk.meta?.belongs === true;
  }

  // ── Runtime ────────────────────────────────────────────────────────────────────────────────────────────────

  monotonicMs(): number {
    return this.monotonicOffset + (Math.max(this.host.now, this.busyUntil) / 1000) * this.rate;
  }

  private runtime(life: number): Runtime {
    const { host, sid } = this;
    const us = (ms: number) => Math.max(1, Math.ceil((ms * 1000) / this.rate) + 1);
    const at = (delayUs: number, call: () => void) => {
      if (this.life === life) host.inProcess(sid, Math.max(host.now, this.busyUntil) + delayUs, call);
    };
    return {
      wallMs: () => Math.floor(this.wallOffset + host.now / 1000),
      monotonicMs: () => this.monotonicMs(),
      defer: (task) => at(this.chance.between(DEFER_US.least, DEFER_US.most), task),
      ...timersOn((ms, call) => at(us(ms), call)),
    };
  }

  private logger() {
    const { host, sid } = this;
    const say = (level: string) => (fields: object, message: string) =>
      host.say(
        sid,
        () => `${level}${message} ${Object.keys(fields).length > 0 ? JSON.stringify(fields, bigints) : ""}`,
      );
    return { debug: say(""), info: say(""), warn: say("WARN "), error: say("ERROR ") };
  }
}

/** Makes an engine lack the space for a snapshot beside its state, and agree to discard that state. */
function refuseSnapshots(engine: StorageEngine): void {
  const install = engine.install.bind(engine);
  engine.install = async (position) => {
    const installation = await install(position);
    installation.put = () => Promise.reject(new StorageError("FULL", "no disk space for a second state"));
    return installation;
  };
  engine.discardState = async () => true;
}

function bigints(_key: string, value: unknown): unknown {
  return typeof value === "bigint" ? value.toString() : value;
}

/** Some day in 2026. */
const EPOCH_MS = 1_780_000_000_000;
const END = Buffer.alloc(2048, 0xff);

export function ballotOf({ sid, diskNonce, renewed }: Process): Ballot {
  return { sid, nonce: diskNonce, first: !renewed };
}
