/** Whether there is room for a write: on the disk, in the segments of the log, and in the state's file. */
import { type LogPosition, type Meta, type Space, StorageError, type Write } from "@rookery/storage";
import type { EngineOn, EngineWrite, Room } from "@rookery/storage/internal";
import type { Files } from "./files.ts";
import type { LogFiles } from "./log.ts";
import type { Logger } from "./logger.ts";
import { recordBytes } from "./record.ts";
import type { State } from "./state-in-memory.ts";

/** A new folder needs at least this many free bytes. Its log needs more, and asks for that itself. */
export const NEW_FOLDER_BYTES_MIN = 1024 * 1024;
/** `lowBytes` divided by this number belongs to commits of the state. The log takes no new segment that would leave less free room. */
const COMMIT_PART = 4;

export interface RoomOptions {
  readonly files: Files;
  readonly segmentBytes: number;
  /** With less free room than this, `space` is `low`. */
  readonly lowBytes: number;
  /** How often to look at the free room, in milliseconds. With 0, only when room is taken. */
  readonly intervalMs: number;
  /** Whether overwriting takes new room. */
  readonly copiesOnWrite: boolean;
  readonly logger: Logger | undefined;
}

/** What takes the room. */
export interface Judged {
  /** The engine on it, as soon as there is one. */
  readonly engine: Pick<EngineOn, "fail" | "log"> | undefined;
  /** The data folder. */
  readonly name: string;
  readonly log: LogFiles;
  readonly state: State;
  /** The file with the state. */
  readonly statePath: string;
  /** Throws when the meta record would be too large. */
  assertMetaFits(meta: Meta): void;
  /** Makes ready for an empty log behind `position`. Resolves to false when there is no room for its first segment. */
  planRestart(position: LogPosition): Promise<boolean>;
}

export class DiskRoom implements Room {
  space: Space = "ok";
  freeBytes = Number.POSITIVE_INFINITY;
  stateBytes = 0;
  readonly #medium: Judged;
  readonly #options: RoomOptions;
  /** Size of the free pages within the state's file. */
  #reusableBytes = 0;
  #onChange = (): void => {};
  #timer: NodeJS.Timeout | undefined;
  #looking: Promise<void> | undefined;
  #lookAgain = false;
  #stopped = false;

  constructor(medium: Judged, options: RoomOptions) {
    this.#medium = medium;
    this.#options = options;
  }

  /** Calls `onChange` when `space` has changed. Returns a function that ends this. */
  watch(onChange: () => void): () => void {
    this.#onChange = onChange;
    return () => {
      this.#stopped = true;
      clearInterval(this.#timer);
    };
  }

  /** Looks for the first time. Further looks follow by themselves. */
  async begin(): Promise<void> {
    const { copiesOnWrite, intervalMs, logger } = this.#options;
    const { name, log } = this.#medium;
    if (copiesOnWrite) {
      logger?.warn(
        { folder: name },
        `${name} is on a file system that copies on write (btrfs, ZFS), which keeps no room for the log beforehand: ` +
          "writes are refused earlier there, and other programs should not fill that disk",
      );
    }
    await this.#look();
    void log.prepare();
    if (intervalMs === 0) return;
    this.#timer = setInterval(() => this.#lookSoon(), intervalMs);
    this.#timer.unref();
  }

  /** Resolves when no look is under way. */
  async settled(): Promise<void> {
    await this.#looking;
  }

  /** Called when the log has taken room, or has freed `bytes`. */
  changed(bytes: number): void {
    this.freeBytes += bytes;
    this.#lookSoon();
  }

  /**
   * Whether there is room for a new segment of `bytes`. If the log would then have only one segment to write to and one spare, it
   * may use part of the reserve, because deletes are logged there.
   */
  hasRoomForLog(bytes: number): boolean {
    const { segmentBytes, lowBytes } = this.#options;
    const left = this.freeBytes - bytes;
    const needed = this.#medium.log.bytes + bytes <= 2 * segmentBytes ? lowBytes / COMMIT_PART : lowBytes;
    return left >= Math.min(NEW_FOLDER_BYTES_MIN, needed) && left + this.#reusableBytes >= needed;
  }

  logRefusal(write: Write): StorageError | undefined {
    const { log } = this.#medium;
    const { segmentBytes } = this.#options;
    if (write.type !== "append") {
      const isPossible = log.hasSpare || this.hasRoomForLog(segmentBytes);
      return isPossible ? undefined : this.#full("a new segment; nothing was cut");
    }
    let bytes = 0;
    for (const { payload } of write.entries) bytes += recordBytes(payload.length);
    const segment = bytes > log.sureRoom ? Math.max(segmentBytes, bytes) : 0;
    const { leavingBytes, wasRefused } = log;
    const fits =
      segment === 0 ||
      (!wasRefused && this.hasRoomForLog(segment)) ||
      (leavingBytes > 0 && this.hasRoomForLog(segment - leavingBytes));
    if (fits && this.#hasRoomWithin(bytes)) {
      log.promisedBytes += bytes;
      return undefined;
    }
    log.short = true;
    return this.#full(`${bytes} bytes of log; nothing was written`);
  }

  refusal(write: EngineWrite): StorageError | undefined | Promise<StorageError | undefined> {
    switch (write.type) {
      case "commit":
        return this.#refusalOfCommit(write);
      case "stage":
        return this.#refusalOfRows(write);
      case "replace":
        return write.keepsLog ? undefined : this.#refusalOfRestart(write.position);
      case "meta":
        this.#medium.assertMetaFits(write.meta);
        return undefined;
      default:
        return undefined;
    }
  }

  async #refusalOfCommit({ changes }: Extract<Write, { type: "commit" }>): Promise<StorageError | undefined> {
    try {
      return await this.#medium.state.refusal(changes);
    } catch (error) {
      // To free pages, the state may have written something, and that may have failed.
      this.#medium.engine?.fail(error as Error);
      throw error;
    }
  }

  async #refusalOfRows({ rows }: Extract<Write, { type: "stage" }>): Promise<StorageError | undefined> {
    let bytes = 0;
    for (const { key, value } of rows) bytes += key.length + (value?.length ?? 0);
    // Measure each time: an installation writes so fast that a figure from a second ago says nothing.
    const free = await this.#options.files.freeBytes(this.#medium.name);
    return free >= Math.max(NEW_FOLDER_BYTES_MIN, 2 * bytes) + this.#options.lowBytes
      ? undefined
      : this.#full("the state of another member");
  }

  async #refusalOfRestart(position: LogPosition): Promise<StorageError | undefined> {
    return (await this.#medium.planRestart(position)) ? undefined : this.#full("a new segment; nothing was replaced");
  }

  #full(what: string): StorageError {
    return new StorageError("FULL", `no room in ${this.#medium.name} for ${what}. Make room on that disk.`);
  }

  /** Whether there is room for records in an existing segment. Always true, unless overwriting zeros takes new room. */
  #hasRoomWithin(bytes: number): boolean {
    if (!this.#options.copiesOnWrite) return true;
    if (this.freeBytes - bytes < this.#options.lowBytes / COMMIT_PART) return false;
    // Count these bytes as used until the next measurement.
    this.freeBytes -= bytes;
    return true;
  }

  #lookSoon(): void {
    if (this.#stopped) return;
    if (this.#looking !== undefined) {
      // The measurement under way may have missed the latest change, so measure again afterwards.
      this.#lookAgain = true;
      return;
    }
    this.#looking = this.#look().finally(() => {
      this.#looking = undefined;
      if (!this.#lookAgain) return;
      this.#lookAgain = false;
      this.#lookSoon();
    });
  }

  async #look(): Promise<void> {
    const { log, engine, name } = this.#medium;
    if (!(await this.#measure())) return;
    let space = this.#judge();
    log.short = space !== "ok";
    if (log.short) {
      // Before the engine refuses anything, the log drops what it can do without.
      if (engine?.log.onSurplus !== undefined && engine.log.surplus > 0) {
        engine.log.onSurplus();
        await log.removed().catch(() => {});
      }
      if (!(await this.#measure())) return;
      space = this.#judge();
    }
    if (!log.hasSpare && this.hasRoomForLog(this.#options.segmentBytes)) void log.prepare();
    if (space === this.space) return;
    this.space = space;
    this.#options.logger?.warn({ space, freeBytes: this.freeBytes }, `room in ${name}: ${space}`);
    this.#onChange();
  }

  async #measure(): Promise<boolean> {
    const { files, logger } = this.#options;
    const { name, statePath, state } = this.#medium;
    try {
      this.freeBytes = await files.freeBytes(name);
      this.stateBytes = await files.size(statePath);
    } catch (error) {
      logger?.warn({ error }, `cannot tell the free room of ${name}`);
      return false;
    }
    this.#reusableBytes = state.reusableBytes;
    return true;
  }

  /** Whether the log could begin another segment. A spare that is being made already has part of its room. */
  get #couldTakeSegment(): boolean {
    const { hasSpare, wasRefused, preparedBytes } = this.#medium.log;
    return hasSpare || (!wasRefused && this.hasRoomForLog(this.#options.segmentBytes - preparedBytes));
  }

  #judge(): Space {
    const { segmentBytes, lowBytes } = this.#options;
    if (!this.#couldTakeSegment && this.#medium.log.sureRoom < segmentBytes / 8) return "none";
    if (!this.#hasRoomWithin(0)) return "none";
    return this.#couldTakeSegment && this.freeBytes + this.#reusableBytes >= lowBytes ? "ok" : "low";
  }
}
