/**
 * A storage engine with the real log of `@rookery/storage-lmdb`: its segments, side files and recovery, on a
 * {@link SectorDisk}. The state and the meta record stay on a {@link MemoryDisk}, since LMDB cannot run on a simulated
 * disk.
 */
import type { Stream } from "@rookery/stage";
import type { Flush, LogEntry, LogPosition, MediumReader, MemoryDisk, Meta, Space, Survivors } from "@rookery/storage";
import {
  type EngineMedium,
  EngineOn,
  type EngineWrite,
  FREE_BYTES,
  MemoryMedium,
  newMeta,
} from "@rookery/storage/internal";
import {
  type CleanEnd,
  LogFiles,
  type LogOffset,
  type LogStart,
  type Recovered,
  recoverLog,
} from "@rookery/storage-lmdb/internal";
import { STATE_TABLES } from "@rookery/tree";
import { SectorDisk, type Timing } from "./sector-files.ts";

export interface FileLogPlan {
  readonly segmentBytes: number;
  /** Above this size, the log asks for its oldest segments to be trimmed. */
  readonly bytesMax: number;
  readonly hasSideFiles: boolean;
}

/** What the real engine keeps about its log in the meta record and the state. */
interface Notes {
  clean?: CleanEnd | undefined;
  start?: LogStart;
  /** The log start that applies once its snapshot is installed. */
  plannedStart?: LogStart;
  /** By the index of a state commit. */
  readonly places: Map<number, LogOffset>;
}

const DIRECTORY = "log";

/** The log's files of one disk. They outlive the processes that open them. */
export class FileLog {
  private readonly sectors = new SectorDisk();
  private readonly notes: Notes = { places: new Map() };
  private medium: Medium | undefined;
  private checkSpace = (): void => {};

  constructor(
    private readonly plan: FileLogPlan,
    private readonly disk: MemoryDisk,
  ) {}

  /** The flushes of the state and the meta record that are under way. */
  get pending(): MemoryMedium["pending"] | undefined {
    return this.medium?.memory.pending;
  }

  async open(sid: number, nonce: number, timing: Timing, schedule: (flush: Flush) => void): Promise<EngineOn> {
    const { plan, disk, notes } = this;
    const { segmentBytes, bytesMax } = plan;
    const { meta, applied } = disk;
    if (notes.plannedStart?.position === disk.base && notes.start?.position !== disk.base)
      notes.start = notes.plannedStart;
    const { clean, start } = notes;
    const where = { files: this.sectors.mount(timing), directory: DIRECTORY, segmentBytes };
    const identity = meta ?? newMeta({ sid }, nonce);
    const logOffset = notes.places.get(applied.index);
    const recovered = await recoverLog({ ...where, meta, identity, clean, start, applied, logOffset });
    disk.meta = identity;
    notes.clean = undefined;
    if (start !== undefined) notes.start = { ...start, begun: true };
    const log = new LogFiles(
      {
        ...where,
        bytesMax,
        overlapMs: 0,
        onSpaceChanged: () => {},
        pause: timing.access,
        identity: () => disk.meta as Meta,
        nextSegmentBytes: () => segmentBytes,
        onFailure: (error) => engine.fail(error),
      },
      recovered,
    );
    const options = { tables: STATE_TABLES, logBytesMax: Number.POSITIVE_INFINITY, appendsMax: 1, schedule };
    this.medium = new Medium(new MemoryMedium(disk, meta === undefined, options), log, recovered, notes);
    const every = (call: () => void) => {
      this.checkSpace = call;
      return () => {};
    };
    const engine = new EngineOn(this.medium, { tables: STATE_TABLES, drawNonce: () => 1, lowBytes: FREE_BYTES, every });
    void log.prepare();
    if (plan.hasSideFiles) void log.allowSides();
    return engine;
  }

  /** Returns whether a write of the log was torn. */
  cutPower(survivors: Survivors, chance: Stream): boolean {
    if (this.disk.held) this.medium?.memory.crash(survivors);
    this.medium = undefined;
    return this.sectors.cutPower(chance);
  }

  setSpace(space: Space): void {
    this.disk.space = space;
    if (this.disk.held) this.checkSpace();
  }
}

/** Calls the log as `LmdbMedium` does. */
class Medium implements EngineMedium {
  readonly name = "a disk with sectors";
  readonly parallel = true;
  readonly found: EngineMedium["found"];
  /** The old state, from the moment at which an installation replaces it until the log has been reset. */
  private replaced: ReturnType<MemoryMedium["snapshot"]> | undefined;
  private hasFailed = false;

  constructor(
    readonly memory: MemoryMedium,
    private readonly log: LogFiles,
    { last, tornBytes, tornAt, commitHint }: Recovered,
    private readonly notes: Notes,
  ) {
    const recovery = { ...memory.found.recovery, tornBytes, tornAt, commitHint };
    this.found = { ...memory.found, base: log.base, last, recovery };
  }

  write(write: EngineWrite): Promise<void> | void {
    const { log, memory, notes } = this;
    if (write.type === "append") return log.append(write.entries, write.checksums, write.commitHint);
    if (write.type === "truncate") return log.truncate(write.last);
    if (write.type === "trim") return log.removed();
    if (write.type === "replace") return this.replace(write);
    if (write.type === "commit") notes.places.set(write.applied.index, log.offsetAfter(write.applied.index));
    return memory.write(write);
  }

  private async replace(write: Extract<EngineWrite, { type: "replace" }>): Promise<void> {
    const { log, memory, notes } = this;
    const start = (await log.planRestart(write.position)) as LogStart;
    notes.plannedStart = start;
    this.replaced = memory.snapshot();
    await memory.write(write);
    await log.restart(start, async () => {
      notes.start = { ...start, begun: true };
    });
    this.replaced = undefined;
  }

  readLog(from: number, to: number, bytesMax: number): Promise<readonly LogEntry[]> {
    return this.log.read(from, to, bytesMax);
  }

  positionOf(index: number): LogPosition {
    return this.log.positionOf(index);
  }

  dropTo(index: number): LogPosition {
    return this.log.dropTo(index);
  }

  surplusUpTo(index: number): number {
    return this.log.surplusUpTo(index);
  }

  overlaps(entries: readonly LogEntry[]): boolean {
    return this.log.overlaps(entries);
  }

  get(table: number, key: Uint8Array): Uint8Array | undefined {
    return (this.replaced ?? this.memory).get(table, key);
  }

  scan(...asked: Parameters<MediumReader["scan"]>): void {
    (this.replaced ?? this.memory).scan(...asked);
  }

  snapshot(): ReturnType<MemoryMedium["snapshot"]> {
    return this.replaced ?? this.memory.snapshot();
  }

  freeBytes(): number {
    return this.memory.freeBytes();
  }

  sizes(): ReturnType<MemoryMedium["sizes"]> {
    return { ...this.memory.sizes(), logBytes: this.log.bytes };
  }

  failed(error: Error): void {
    this.hasFailed = true;
    this.log.stop(error);
  }

  async close(): Promise<void> {
    const end = await this.log.close();
    if (!this.hasFailed) this.notes.clean = end;
    this.memory.close();
  }
}
