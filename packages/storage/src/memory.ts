/**
 * An engine that keeps everything in memory and obeys the ports exactly, also when faults occur. It serves tests,
 * servers inside a test, and the simulator. It has no clock, no randomness and no I/O of its own.
 *
 * {@link engineOn} has the rules, as for every medium. `memory-medium.ts` is the medium, which fails and crashes on
 * demand.
 */
import { type Space, type StorageEngine, StorageError } from "./engine.ts";
import { checkIdentity, newMeta } from "./identity.ts";
import { invariant } from "./invariant.ts";
import { EngineOn } from "./medium-engine.ts";
import { type Flush, FREE_BYTES, type Lane, MemoryDisk, MemoryMedium, type Survivors } from "./memory-medium.ts";

export interface MemoryEngineOptions {
  /** Names of the tables. Changes refer to a table by its index in this list. */
  readonly tables: readonly string[];
  /** The medium. By default a new one. */
  readonly disk?: MemoryDisk;
  readonly sid?: number;
  readonly clusterId?: string;
  /** Identity of a new disk, from 1 to 2^53−1. By default `sid`, since this engine draws no random numbers. */
  readonly nonce?: number;
  /**
   * When the payloads exceed this many bytes, `log.surplus` asks for the oldest entries to be trimmed. By default there
   * is no limit.
   */
  readonly logBytesMax?: number;
  /**
   * How many appends may be flushed at the same time. An append counts when all before it have completed, too. 1 by
   * default.
   */
  readonly appendsMax?: number;
  /**
   * Decides when each flush completes. The simulator plays its disk this way. By default a flush completes in a
   * microtask. Not called while {@link MemoryEngine.hold} is active.
   */
  readonly schedule?: (flush: Flush) => void;
}

export interface MemoryEngine extends StorageEngine {
  readonly disk: MemoryDisk;
  /**
   * The oldest flush under way in each lane, or the one that a failure left there. Flushes that wait behind it are not
   * included.
   */
  readonly pending: { readonly [lane in Lane]: Flush | undefined };
  /** From now on flushes wait for {@link release}. */
  hold(): void;
  /** Completes the held flushes, and ends the hold. With `flushes`, completes only that many and keeps holding: the oldest, or the
   * newest for a negative number. */
  release(flushes?: number): void;
  /** Makes the next flush that completes in this lane fail. After that the engine is dead, as the ports demand. */
  failNext(lane: Lane): void;
  /** Sets how much space the medium reports. */
  setSpace(space: Space): void;
  /**
   * Does what a loss of power does, and works after a failure, too. This engine is gone, and its promises never settle.
   * The returned engine has the same tables and whatever the medium kept. `schedule` carries over. Holds and requested
   * failures do not.
   */
  crash(survivors?: Survivors): MemoryEngine;
}

/**
 * Opens the data on `options.disk`. A new disk becomes an empty member.
 * @throws {@link StorageError} `LOCKED` while another engine has the disk open, `UNUSABLE` when the disk belongs to
 * another member.
 */
export function openMemoryEngine(options: MemoryEngineOptions): MemoryEngine {
  return new Engine(options);
}

class Engine extends EngineOn implements MemoryEngine {
  declare readonly medium: MemoryMedium;
  readonly #options: MemoryEngineOptions;
  readonly #pollSpace: () => void;

  constructor(options: MemoryEngineOptions) {
    const { disk = new MemoryDisk(), tables, sid, clusterId, logBytesMax = Number.POSITIVE_INFINITY } = options;
    if (disk.held) throw new StorageError("LOCKED", "this MemoryDisk is open in another engine: close that one first");
    const created = disk.meta === undefined;
    // A new disk has its identity from the start, without a flush.
    disk.meta ??= newMeta(options, options.nonce ?? sid ?? 1);
    checkIdentity(disk.meta, options, "this MemoryDisk");
    let pollSpace = (): void => {};
    const every = (call: () => void) => {
      pollSpace = call;
      return () => {};
    };
    const { schedule, appendsMax = 1 } = options;
    const medium = new MemoryMedium(disk, created, { tables, logBytesMax, schedule, appendsMax });
    super(medium, { tables, sid, clusterId, drawNonce: () => 1, lowBytes: FREE_BYTES, every });
    this.#options = options;
    this.#pollSpace = pollSpace;
  }

  get disk(): MemoryDisk {
    return this.medium.disk;
  }

  get pending(): MemoryEngine["pending"] {
    return this.medium.pending;
  }

  hold(): void {
    this.medium.hold();
  }

  release(flushes = Number.POSITIVE_INFINITY): void {
    this.medium.release(flushes);
  }

  failNext(lane: Lane): void {
    this.medium.failNext(lane);
  }

  setSpace(space: Space): void {
    this.disk.space = space;
    this.#pollSpace();
  }

  crash(survivors: Survivors = {}): MemoryEngine {
    const { disk } = this;
    this.medium.crash(survivors);
    // Take the identity from the disk: this member may have recorded it after the engine was opened.
    return new Engine({
      ...this.#options,
      disk,
      ...(disk.meta && { sid: disk.meta.sid, clusterId: disk.meta.clusterId }),
    });
  }

  override assertOpen(): void {
    invariant(!this.medium.crashed, () => "use of an engine that has crashed");
    super.assertOpen();
  }

  override assertReadable(): void {
    invariant(!this.medium.crashed, () => "read from an engine that has crashed");
    super.assertReadable();
  }
}
