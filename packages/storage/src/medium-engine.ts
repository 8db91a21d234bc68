/** An engine on any medium. It carries out the rules of the ports, so that a medium does not have to. */
import {
  type Installation,
  type Meta,
  type Recovery,
  type Sizes,
  type Space,
  type StorageEngine,
  StorageError,
} from "./engine.ts";
import type { EngineMedium, EngineWrite } from "./engine-host.ts";
import { FreeSpace, type SpaceBudget } from "./free-space.ts";
import { checkIdentity, newMeta } from "./identity.ts";
import { type InstallationMedium, StagedInstallation } from "./installation.ts";
import { checkInstall, invariant } from "./invariant.ts";
import type { LogEntry, LogPosition } from "./log.ts";
import type { Medium, Write } from "./medium.ts";
import { LogOn } from "./medium-log.ts";
import { StateOn } from "./medium-state.ts";
import { type Done, WriteQueue } from "./write-queue.ts";

export interface EngineOnOptions {
  /** Names of the tables. Changes refer to a table by its index in this list. */
  readonly tables: readonly string[];
  /** The member and the ensemble that the stored data must belong to. Without them, any stored identity is accepted. */
  readonly sid?: number | undefined;
  readonly clusterId?: string | undefined;
  /** Draws the identity of a new disk: a random number from 1 to 2^53−1. */
  readonly drawNonce: () => number;
  /**
   * Below this many free bytes, new data is refused. A quarter of them is a reserve for requests that free space. 64
   * MiB by default.
   */
  readonly lowBytes?: number;
  /**
   * Calls `call` now and then, so that the engine notices when space has become free. Returns a function that stops the
   * calls.
   */
  readonly every?: (call: () => void) => () => void;
}

/**
 * Makes an engine from an open medium. The engine owns the medium from then on: `close` closes both.
 * @throws {@link StorageError} `UNUSABLE` when the data belongs to another member.
 */
export function engineOn(medium: Medium, options: EngineOnOptions): StorageEngine {
  return new EngineOn(medium, options, undefined, declaredFieldsOf);
}

/** A write without the engine's own bookkeeping, so that a medium may serialize it as it is. */
function declaredFieldsOf(write: Write): Write {
  switch (write.type) {
    case "append": {
      const entries = write.entries.map(({ index, epoch, counter, chain, kind, payload }) => {
        return { index, epoch, counter, chain, kind, payload };
      });
      return { type: "append", entries, commitHint: write.commitHint };
    }
    case "truncate":
      return { type: "truncate", index: write.index };
    case "replace":
      return { type: "replace", position: write.position };
    default:
      return write;
  }
}

/** {@link engineOn} for the engines in this workspace, whose media can do more. */
export class EngineOn implements StorageEngine {
  readonly medium: EngineMedium;
  readonly log: LogOn;
  readonly recovery: Recovery;
  onSpace: ((space: Space) => void) | undefined;
  onFailure: ((error: StorageError) => void) | undefined;
  onCompactionDue: (() => void) | undefined;
  failure: StorageError | undefined;
  readonly #options: EngineOnOptions;
  readonly #budget: SpaceBudget;
  readonly #stopWatching: () => void;
  readonly #queues: Readonly<Record<Write["type"], WriteQueue>>;
  #state: StateOn;
  #meta: Meta;
  #space: Space;
  #installation: StagedInstallation | undefined;
  #replacing = false;
  #closing: Promise<void> | undefined;
  #closed = false;

  /**
   * @param budget - Classifies the disk space, instead of `medium.freeBytes` and `options.lowBytes`.
   * @param shape - Makes what the medium gets of a write. By default it gets an {@link EngineWrite}.
   */
  constructor(medium: EngineMedium, options: EngineOnOptions, budget?: SpaceBudget, shape?: (write: Write) => Write) {
    const { found } = medium;
    this.medium = medium;
    this.#options = options;
    this.#queues = queuesFor(this, shape);
    this.#meta = identify(medium, options);
    this.#budget = budget ?? new FreeSpace(medium, options.lowBytes ?? 64 * 1024 * 1024);
    this.#space = this.#budget.space;
    this.recovery = {
      created: found.meta === undefined,
      replayEntries: found.last.index - found.applied.index,
      tornBytes: 0,
      tornAt: undefined,
      commitHint: 0,
      elapsedMs: 0,
      ...found.recovery,
    };
    this.log = new LogOn(this);
    this.#state = new StateOn(this, options.tables.length, found.applied);
    this.#stopWatching = options.every?.(() => this.#watch()) ?? (() => {});
    // A new disk needs its identity from the start, so store it at once.
    if (found.meta !== this.#meta) void this.writeMeta(this.#meta).catch(() => {});
  }

  get state(): StateOn {
    return this.#state;
  }

  get meta(): Meta {
    return this.#meta;
  }

  get space(): Space {
    return this.#space;
  }

  get lostFile(): string | undefined {
    return this.medium.lostFile;
  }

  async writeMeta(meta: Meta): Promise<void> {
    this.assertOpen();
    const write = { type: "meta", meta } as const;
    const verdict = this.failure ?? this.refusal(write);
    const refusal = verdict instanceof Promise ? await verdict : verdict;
    if (refusal) throw refusal;
    this.#meta = meta;
    await this.write(write);
  }

  async install(position: LogPosition): Promise<Installation> {
    this.assertOpen();
    invariant(this.#installation === undefined, () => "two installations at once");
    checkInstall(position, this.#state.applied);
    if (this.failure) throw this.failure;
    const medium: InstallationMedium = {
      assertOpen: () => this.assertOpen(),
      failure: () => this.failure,
      write: async (rows) => {
        const write = { type: "stage", rows } as const;
        await this.#admit(write);
        // Wait for the write: after that the caller may use its buffers again.
        await this.write(write);
      },
      replace: (written) => this.#replace(position, written),
      discard: () => this.write({ type: "discard" }).catch(() => {}),
    };
    // The medium may still hold rows of an installation that a crash cut short.
    void medium.discard();
    this.#installation = new StagedInstallation(medium, this.#options.tables.length, () => {
      this.#installation = undefined;
    });
    return this.#installation;
  }

  get commitRowsMax(): number | undefined {
    return this.medium.commitRowsMax;
  }

  get wantsCommit(): boolean {
    return this.medium.wantsCommit === true;
  }

  async discardState(incomingBytes: number): Promise<boolean> {
    this.assertOpen();
    if (this.failure) throw this.failure;
    return (await this.medium.discardState?.(incomingBytes)) ?? false;
  }

  async compact(signal?: AbortSignal): Promise<string | undefined> {
    this.assertOpen();
    return this.medium.compact === undefined ? "this storage engine has no compaction" : this.medium.compact(signal);
  }

  sizes(): Sizes {
    return this.medium.sizes();
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  // ── For its log and its state ──────────────────────────────────────────────────────────────────────────────

  write(write: EngineWrite): Promise<void> {
    return new Promise((resolve, reject) => this.enqueue(write, (error) => (error ? reject(error) : resolve())));
  }

  enqueue(write: EngineWrite, done: Done): void {
    if (this.failure) done(this.failure);
    else this.#queues[write.type].add(write, done);
  }

  isLast(write: EngineWrite): boolean {
    return this.#queues[write.type].isLast(write);
  }

  overlaps(entries: readonly LogEntry[]): boolean {
    return this.#queues.append.overlaps(entries);
  }

  assertOpen(): void {
    invariant(this.#closing === undefined, () => "use of an engine that is closed");
  }

  /**
   * Like {@link assertOpen}, for changes of state or log. These are not allowed while an installation replaces both.
   */
  assertWritable(): void {
    this.assertOpen();
    invariant(!this.#replacing, () => "a change asked for while an installation finishes");
  }

  assertReadable(): void {
    invariant(!this.#closed, () => "read from an engine that is closed");
  }

  get appendableBytes(): number {
    return this.#budget.appendableBytes;
  }

  logRefusal(write: Write): StorageError | undefined {
    this.#checkSpace();
    return this.#budget.logRefusal(write);
  }

  refusal(write: EngineWrite): StorageError | undefined | Promise<StorageError | undefined> {
    this.#checkSpace();
    return this.#budget.refusal(write);
  }

  /**
   * Ends the engine: nothing is written any more. The next start finds out how much of the failed write the medium
   * holds. A medium that has more details throws a `StorageError`.
   */
  fail(cause: Error): void {
    if (this.failure !== undefined) return;
    this.failure =
      cause instanceof StorageError && cause.code !== "FULL"
        ? cause
        : new StorageError(
            "FAILED",
            `a write to ${this.medium.name} failed (${cause.message}). The process must be started again to recover.`,
            { cause },
          );
    this.medium.failed?.(this.failure);
    this.onFailure?.(this.failure);
  }

  /** Resolves when no write is waiting or under way. */
  async #idle(): Promise<void> {
    for (const queue of new Set(Object.values(this.#queues))) await queue.idle();
  }

  async #replace({ index, epoch, counter, chain }: LogPosition, written: Promise<void>): Promise<void> {
    const position = { index, epoch, counter, chain };
    this.#replacing = true;
    try {
      await written;
      await this.#state.idle();
      await this.#idle();
      if (this.failure) throw this.failure;
      checkInstall(position, this.#state.applied);
      const keepsLog = this.medium.keepsLog !== undefined && (await this.medium.keepsLog(position));
      const write = { type: "replace", position, keepsLog } as const;
      await this.#admit(write);
      await this.write(write);
      if (!keepsLog) this.log.restart(position);
      this.#state.retire();
      this.#state = new StateOn(this, this.#options.tables.length, position);
      // Files of the old log may go beside other writes. Wait until their space is free.
      if (this.medium.dropTo !== undefined) await this.write({ type: "trim", base: position });
    } finally {
      this.#replacing = false;
    }
  }

  // ── SpaceBudget ───────────────────────────────────────────────────────────────────────────────────────────────────

  /** Throws when there is no space for the write. */
  async #admit(write: EngineWrite): Promise<void> {
    const refusal = await this.refusal(write);
    if (refusal) throw refusal;
  }

  #checkSpace(): void {
    const { space } = this.#budget;
    if (space === this.#space) return;
    this.#space = space;
    this.onSpace?.(space);
  }

  /** Measures the free space. A medium that cannot report it counts as failed. */
  #watch(): void {
    try {
      this.#checkSpace();
    } catch (error) {
      this.fail(error as Error);
    }
  }

  async #close(): Promise<void> {
    this.#stopWatching();
    await this.#installation?.abort();
    await this.#state.idle();
    await this.#idle();
    this.#closed = true;
    await this.medium.close();
  }
}

function queuesFor(engine: EngineOn, shape?: (write: Write) => Write): Readonly<Record<Write["type"], WriteQueue>> {
  const log = new WriteQueue(engine, shape);
  const another = (): WriteQueue => (engine.medium.parallel === true ? new WriteQueue(engine, shape) : log);
  const installation = another();
  return {
    append: log,
    truncate: log,
    trim: engine.medium.dropTo === undefined ? log : another(),
    commit: another(),
    meta: another(),
    stage: installation,
    replace: installation,
    discard: installation,
  };
}

function identify({ found, name }: EngineMedium, options: EngineOnOptions): Meta {
  if (found.meta === undefined) return newMeta(options, options.drawNonce());
  checkIdentity(found.meta, options, name);
  return found.meta;
}
