/**
 * A driver of the core for a state machine whose state is rows in a storage engine. It does what every driver has to
 * do: recovery, writes in order, timers, applying, trimming the log, and snapshots in both directions.
 *
 * **Invariant**: one storage operation runs at a time, and the core's own come first. So nothing is applied between the
 * core's decision for a snapshot and its installation.
 * **Invariant**: only entries that are durable here are applied, so the state is never ahead of the log after a crash.
 */
import { Core } from "../core.ts";
import { DEFAULT_LIMITS, timeoutsOf } from "../limits.ts";
import {
  type BootState,
  type CoreConfig,
  type Effects,
  ENTRY,
  type Entry,
  type LogReadRequest,
  type RoleState,
  type StoreOperation,
} from "../types.ts";
import { Batch } from "./batch.ts";
import { copyOf } from "./bytes.ts";
import { checkMessage, errorOf, isEmpty } from "./mistakes.ts";
import {
  ReplicaError,
  type ReplicaMessage,
  type ReplicaOptions,
  type ReplicaSnapshot,
  type SnapshotAnswer,
  type SnapshotPart,
} from "./ports.ts";
import { type History, historyAfter, historyRow, READ_LIMIT, recover, storedHistory } from "./recovery.ts";
import { partsOf, SnapshotReceiver } from "./snapshots.ts";

interface Waiter<T> {
  resolve(value: T): void;
  reject(error: Error): void;
}

/** A snapshot on its way to a member. */
interface Outgoing {
  readonly snapshot: ReplicaSnapshot;
  readonly parts: Iterator<SnapshotPart>;
  sent?: SnapshotPart;
  cancelTimeout?: () => void;
}

const RETAINED_ENTRIES = 10_000;

/** One member of a replicated state machine. `apps/examples/src/kv` is a key-value store on it. */
export class Replica<Result> {
  /**
   * Resolves after {@link stop}. Rejects if storage or `apply` fails, or the disk may not take part. The process should
   * end then.
   */
  readonly stopped: Promise<void>;
  private readonly options: ReplicaOptions<Result>;
  private readonly config: CoreConfig;
  private readonly core: Core;
  private readonly receiver: SnapshotReceiver;
  private readonly wasEmpty: boolean;
  private end!: Waiter<void>;
  private isStopped = false;
  private isTurnDue = false;
  private cancelTick: (() => void) | undefined;
  private history: History;
  private applied: number;
  private deliverTo = 0;
  private readonly stores: StoreOperation[] = [];
  /** Reads of the log and parts of snapshots. The core and the senders bound their number. */
  private readonly jobs: (() => Promise<void>)[] = [];
  private working: Promise<void> | undefined;
  /** Pending proposals, by the index of their entries. */
  private readonly proposals = new Map<number, Waiter<Result>>();
  /** Pending reads, by cookie. `index` is known once the leader has answered. */
  private readonly reads = new Map<number, Waiter<void> & { index?: number }>();
  private readonly outgoing = new Map<number, Outgoing>();
  private nextId = 1;

  /**
   * Recovers from what the storage holds. Report links as they come up afterwards.
   * @throws TypeError for malformed ids.
   */
  static async open<Result>(options: ReplicaOptions<Result>): Promise<Replica<Result>> {
    return new Replica(options, configOf(options), await recover(options.storage, options.clock));
  }

  private constructor(options: ReplicaOptions<Result>, config: CoreConfig, boot: BootState) {
    this.options = options;
    this.config = config;
    this.core = new Core(config, boot, this.now);
    this.receiver = new SnapshotReceiver(options.storage);
    this.wasEmpty = isEmpty(boot);
    this.history = storedHistory(options.storage);
    this.applied = boot.applied.index;
    this.stopped = new Promise((resolve, reject) => {
      this.end = { resolve, reject };
    });
    this.input(() => {});
  }

  get role(): RoleState {
    return this.core.role;
  }

  /**
   * Replicates a command, on the leader. Resolves with the result of `apply`.
   * @throws ReplicaError, or TypeError if it is no bytes.
   */
  propose(command: Uint8Array): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.isStopped) throw new ReplicaError("UNAVAILABLE", "the replica has stopped");
      const proposal = this.core.propose(this.now, copyOf("the command", command));
      if (!proposal.accepted) throw refusal(proposal.reason);
      this.proposals.set(proposal.entry.index, { resolve, reject });
      this.input(() => {});
    });
  }

  /**
   * Reads a row on any member. It shows every command that had resolved anywhere before the call.
   * @throws ReplicaError `UNAVAILABLE`
   */
  async read(key: Uint8Array): Promise<Uint8Array | undefined> {
    const ownKey = copyOf("the key", key);
    await new Promise<void>((resolve, reject) => {
      if (this.isStopped) throw new ReplicaError("UNAVAILABLE", "the replica has stopped");
      const cookie = this.nextId++;
      this.reads.set(cookie, { resolve, reject });
      this.input(() => this.core.readIndex(this.now, cookie));
    });
    return new Batch(this.options.storage.state).get(ownKey);
  }

  linkUp(sid: number): void {
    this.input(() => this.core.linkUp(this.now, sid));
  }

  /** If one connection replaces another, report the old one down first. */
  linkDown(sid: number): void {
    this.input(() => {
      this.core.linkDown(this.now, sid);
      if (this.endTransfer(sid)) this.core.snapshotFailed(this.now, sid);
    });
  }

  /** A message that has lost its bytes on the way, as in JSON, stops the replica with a TypeError. */
  receive(from: number, message: ReplicaMessage): void {
    this.input(() => {
      checkMessage(from, message);
      if (message.type === "snapshotPart") this.jobs.push(() => this.takePart(from, message));
      else if (message.type === "snapshotAnswer") this.onAnswer(from, message);
      else this.core.receive(this.now, from, message);
    });
  }

  /** Resolves when the storage is not in use any more. */
  async stop(): Promise<void> {
    this.halt();
    await this.working;
    this.end.resolve();
  }

  private get now(): number {
    return Math.floor(this.options.clock.nowMs());
  }

  /** The effects of all inputs that come together are taken together, so that they share a write and a message. */
  private input(act: () => void): void {
    this.guard(act);
    if (this.isTurnDue) return;
    this.isTurnDue = true;
    void Promise.resolve().then(() => {
      this.isTurnDue = false;
      this.guard(() => this.turn());
    });
  }

  private guard(act: () => void): void {
    try {
      if (!this.isStopped) act();
    } catch (error) {
      this.fail(error);
    }
  }

  private turn(): void {
    const { core } = this;
    for (let effects = core.takeEffects(); effects !== undefined; effects = core.takeEffects()) this.carryOut(effects);
    for (const [cookie, { index = Number.POSITIVE_INFINITY, resolve }] of this.reads) {
      if (index <= this.applied && this.reads.delete(cookie)) resolve();
    }
    this.cancelTick?.();
    if (Number.isFinite(core.nextWakeup))
      this.cancelTick = this.options.clock.after(Math.max(1, core.nextWakeup - this.now), () =>
        this.input(() => core.tick(this.now)),
      );
    if (this.working !== undefined) return;
    this.working = this.nextWork()?.then(
      () => {
        this.working = undefined;
        this.guard(() => this.turn());
      },
      (error: unknown) => this.fail(error),
    );
  }

  private carryOut(effects: Effects): void {
    this.stores.push(...effects.stores);
    for (const { to, message } of effects.sends) this.options.send(to, message);
    if (effects.fatal !== undefined) throw errorOf(effects.fatal, this.wasEmpty);
    this.deliverTo = Math.max(this.deliverTo, effects.deliverTo);
    for (const { cookie, index } of effects.reads) Object.assign(this.reads.get(cookie) ?? {}, { index });
    for (const cookie of effects.failedReads) {
      this.reads.get(cookie)?.reject(new ReplicaError("UNAVAILABLE", "no leader has confirmed the read"));
      this.reads.delete(cookie);
    }
    for (const request of effects.logReads) this.jobs.push(() => this.readLog(request));
    for (const sid of effects.snapshotsCancelled) this.endTransfer(sid);
    for (const sid of effects.snapshots) this.jobs.push(async () => this.beginTransfer(sid));
    if (effects.role === undefined) return;
    // Another leader may put other entries at the indexes of the proposals.
    if (effects.role.role !== "leading") this.giveUpProposals("this member has stopped leading");
    if (effects.role.role === "looking") this.giveUpReads("this member has lost its leader");
    this.options.onRole?.(effects.role);
  }

  // ── Storage ────────────────────────────────────────────────────────────────────────────────────────────────

  private nextWork(): Promise<void> | undefined {
    if (this.stores.length > 0) return this.storeAndApply();
    return this.jobs.shift()?.() ?? (this.appliable > this.applied ? this.applyCommitted() : undefined);
  }

  /** Under steady load there is always something to store, so applying and the jobs get their turn here. */
  private async storeAndApply(): Promise<void> {
    for (const operation of this.stores.splice(0)) {
      await this.store(operation);
      if (this.isStopped) return;
      this.input(() => this.core.stored(this.now, operation.sequence));
      if (operation.type === "install") this.installed();
    }
    if (this.appliable > this.applied) await this.applyCommitted();
    if (!this.isStopped) await this.jobs.shift()?.();
  }

  private store(operation: StoreOperation): Promise<void> {
    const { storage } = this.options;
    switch (operation.type) {
      case "append":
        return storage.log.append(operation.entries, operation.commit);
      case "truncate":
        return storage.log.truncate(operation.index);
      case "promise":
        return storage.writeMeta({ ...storage.meta, ...operation.promises });
      case "install":
        return this.receiver.finish();
    }
  }

  private get appliable(): number {
    return Math.min(this.deliverTo, this.core.durable);
  }

  private async applyCommitted(): Promise<void> {
    const { storage, retainedEntries = RETAINED_ENTRIES } = this.options;
    const entriesMax = Math.min(READ_LIMIT.entriesMax, this.appliable - this.applied);
    const entries = await storage.log.read(this.applied + 1, { ...READ_LIMIT, entriesMax });
    if (this.isStopped) return;
    const batch = new Batch(storage.state);
    const commands = entries.filter(({ kind }) => kind === ENTRY.transaction);
    const results = commands.map(({ payload }) => this.options.apply(copyOf("a command", payload), batch));
    batch.seal();
    const history = entries.reduce(historyAfter, this.history);
    const { index, epoch, counter, chain } = entries.at(-1) as Entry;
    const changes = history === this.history ? batch.changes : [...batch.changes, historyRow(history)];
    await storage.state.commit(changes, { index, epoch, counter, chain });
    this.history = history;
    this.applied = index;
    for (const [at, command] of commands.entries()) {
      this.proposals.get(command.index)?.resolve(results[at] as Result);
      this.proposals.delete(command.index);
    }
    this.input(() => this.core.applied(this.now, index));
    // A member that gets a snapshot needs the entries after it next.
    if (this.isStopped || this.outgoing.size > 0 || index - retainedEntries < storage.log.firstIndex) return;
    await storage.log.trim(index - retainedEntries);
    this.input(() => this.core.trimmed(storage.log.firstIndex));
  }

  private async readLog({ id, from, to, bytesMax }: LogReadRequest): Promise<void> {
    const { log } = this.options.storage;
    if (from < log.firstIndex || from > log.last.index) return this.input(() => this.core.logReadFailed(this.now, id));
    const entries = await log.read(from, { entriesMax: to - from + 1, bytesMax });
    this.input(() => this.core.logRead(this.now, id, entries));
  }

  // ── Snapshots ──────────────────────────────────────────────────────────────────────────────────────────────

  private beginTransfer(to: number): void {
    this.endTransfer(to);
    const snapshot = this.options.storage.state.snapshot();
    const outgoing = { snapshot, parts: partsOf(snapshot, this.nextId++) };
    this.outgoing.set(to, outgoing);
    this.sendPart(to, outgoing);
  }

  private sendPart(to: number, outgoing: Outgoing): void {
    const part = outgoing.parts.next().value as SnapshotPart;
    outgoing.sent = part;
    outgoing.cancelTimeout?.();
    outgoing.cancelTimeout = this.options.clock.after(this.config.timeouts.syncMs, () =>
      this.receive(to, { type: "snapshotAnswer", transfer: part.transfer, part: part.part, isAccepted: false }),
    );
    this.options.send(to, part);
  }

  private onAnswer(from: number, { transfer, part, isAccepted }: SnapshotAnswer): void {
    const outgoing = this.outgoing.get(from);
    if (outgoing?.sent?.transfer !== transfer || outgoing.sent.part !== part) return;
    if (isAccepted && !outgoing.sent.isLast) {
      this.sendPart(from, outgoing);
      return;
    }
    this.endTransfer(from);
    if (isAccepted) this.core.snapshotSent(this.now, from, outgoing.sent.position);
    else this.core.snapshotFailed(this.now, from);
  }

  /** Returns whether there was a transfer. */
  private endTransfer(to: number): boolean {
    const outgoing = this.outgoing.get(to);
    outgoing?.cancelTimeout?.();
    outgoing?.snapshot.close();
    return this.outgoing.delete(to);
  }

  private async takePart(from: number, message: SnapshotPart): Promise<void> {
    const { transfer, part, position, isLast } = message;
    const incoming = from === this.role.leader ? await this.receiver.take(from, message) : undefined;
    if (this.isStopped) return;
    let isAccepted = incoming !== undefined;
    if (incoming !== undefined && isLast) {
      isAccepted = this.core.install(this.now, from, position, incoming.history.epochs, incoming.history.configuration);
      if (!isAccepted) await this.receiver.discard();
    }
    this.options.send(from, { type: "snapshotAnswer", transfer, part, isAccepted });
  }

  private installed(): void {
    const { storage, onSnapshot } = this.options;
    this.history = storedHistory(storage);
    this.applied = storage.state.applied.index;
    this.input(() => this.core.applied(this.now, this.applied));
    onSnapshot?.(storage.state.applied);
  }

  // ── Shutdown ───────────────────────────────────────────────────────────────────────────────────────────────

  private giveUpProposals(why: string): void {
    for (const { reject } of this.proposals.values())
      reject(new ReplicaError("UNKNOWN", `${why}; the command may be applied`));
    this.proposals.clear();
  }

  private giveUpReads(why: string): void {
    for (const { reject } of this.reads.values()) reject(new ReplicaError("UNAVAILABLE", why));
    this.reads.clear();
  }

  private fail(error: unknown): void {
    if (!this.isStopped) this.end.reject(error as Error);
    this.halt();
  }

  private halt(): void {
    this.isStopped = true;
    this.cancelTick?.();
    for (const sid of this.outgoing.keys()) this.endTransfer(sid);
    this.giveUpProposals("the replica has stopped");
    this.giveUpReads("the replica has stopped");
  }
}

function configOf<Result>({
  sid,
  members,
  chainOf,
  timeouts,
  retainedEntries = RETAINED_ENTRIES,
}: ReplicaOptions<Result>): CoreConfig {
  const sids = [...new Set(members)].sort((a, b) => a - b);
  if (
    !sids.includes(sid) ||
    sids.length < members.length ||
    sids.some((id) => !Number.isInteger(id) || id < 1 || id > 255)
  )
    throw new TypeError(`members is [${members}]: it must have distinct ids from 1 to 255, and sid ${sid} among them.`);
  if (!Number.isInteger(retainedEntries) || retainedEntries < 1)
    throw new TypeError(`retainedEntries is ${retainedEntries}: it must be an integer of at least 1.`);
  const specs = sids.map((id) => ({ sid: id, role: "participant" as const, weight: 1, group: 0 }));
  return {
    sid,
    configuration: { version: { epoch: 0, counter: 0 }, members: specs },
    configHash: chainOf(0, { index: 0, epoch: 0, counter: 0, kind: 0, payload: Uint8Array.from(sids) }),
    chainOf,
    timeouts: timeouts ?? timeoutsOf(2000, 10, 5),
    limits: { ...DEFAULT_LIMITS, tailEntries: Math.min(DEFAULT_LIMITS.tailEntries, retainedEntries) },
    priority: 0,
    replacesDisks: true,
  };
}

function refusal(reason: "notLeader" | "overloaded" | "draining" | "tooLarge"): ReplicaError {
  if (reason === "notLeader") return new ReplicaError("NOT_LEADER", "this member does not lead");
  if (reason === "tooLarge") return new ReplicaError("TOO_LARGE", "the command is too large");
  return new ReplicaError("UNAVAILABLE", `the leader is ${reason}`);
}
