/** Opens the log alone, on any file system, with the state played by a position. For tests. */
import { GENESIS, type LogEntry, type LogPosition, type Meta, type StorageError } from "@rookery/storage";
import { type EngineHost, type EngineMedium, type EngineWrite, LogOn, WriteQueue } from "@rookery/storage/internal";
import type { Files } from "../src/directory/files.ts";
import type { CleanEnd, LogStart } from "../src/directory/meta.ts";
import { LogFiles, type LogOptions } from "../src/log/log.ts";
import { type Recovered, recoverLog } from "../src/log/recovery.ts";

export const META: Meta = {
  clusterId: "00000000000000aa",
  sid: 1,
  incarnation: 1,
  acceptedEpoch: 0,
  acceptedLeader: 0,
  damaged: false,
  nonce: 1,
  founders: [],
  belongs: false,
};

export interface LogSetup {
  readonly files: Files;
  readonly created?: boolean;
  readonly segmentBytes?: number;
  readonly applied?: () => LogPosition;
  readonly clean?: CleanEnd;
  readonly start?: LogStart;
  /** Whether appends may go to side files. */
  readonly sides?: boolean;
  readonly overlapMs?: number;
  readonly reusesSegments?: boolean;
  readonly repairHost?: LogOptions["repairHost"];
  /** How many turns of the event loop the next pause of a spare takes. A timer would make a seed unrepeatable. */
  readonly pauseTurns?: (() => number) | undefined;
  /** Plays the meta record's note of the newest segment. */
  readonly record?: { newestSegment?: number };
}

export async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise(setImmediate);
}

/** The log as an engine has it, and what a start and an end do with its files. */
export type OpenedLog = LogOn &
  Pick<LogFiles, "prepare" | "close"> & { readonly segments: LogFiles; freeSpace(): Promise<void> };

export async function openLog(setup: LogSetup): Promise<{ log: OpenedLog; recovered: Recovered }> {
  const { files, created = false, segmentBytes = 16 * 1024, overlapMs = 0, applied = () => GENESIS } = setup;
  const recovered = await recoverLog({
    files,
    directory: "log",
    segmentBytes,
    meta: created ? undefined : META,
    identity: META,
    clean: setup.clean,
    start: setup.start,
    applied: applied(),
    logOffset: undefined,
    newestSegment: setup.record?.newestSegment,
  });
  const onSegment = (newestSegment: number) => void Object.assign(setup.record ?? {}, { newestSegment });
  onSegment(recovered.segments.at(-1)?.header.sequence as number);
  const host = new Host(
    {
      files,
      segmentBytes,
      overlapMs,
      reusesSegments: setup.reusesSegments === true,
      repairHost: setup.repairHost,
      onSegment,
      pause: () => turns(setup.pauseTurns?.() ?? 20),
    },
    recovered,
    applied,
  );
  if (setup.sides) await host.files.allowSides();
  const log = Object.assign(host.log, {
    segments: host.files,
    prepare: () => host.files.prepare(),
    freeSpace: () => {
      host.files.short = true;
      return host.files.removed();
    },
    close: async () => {
      await host.idle();
      const readRest = () => host.log.read(applied().index + 1, { entriesMax: 1000, bytesMax: 1e6 });
      return host.files.close({ applied: applied(), readRest });
    },
  });
  return { log, recovered };
}

/** The part of an engine that its log needs. */
class Host implements EngineHost {
  readonly appendableBytes = Number.POSITIVE_INFINITY;
  failure: StorageError | undefined;
  readonly files: LogFiles;
  readonly medium: EngineMedium;
  readonly state: { readonly applied: LogPosition };
  readonly log: LogOn;
  readonly #changes: WriteQueue;
  readonly #trims: WriteQueue;

  constructor(
    options: Pick<
      LogOptions,
      "files" | "segmentBytes" | "overlapMs" | "reusesSegments" | "repairHost" | "pause" | "onSegment"
    >,
    recovered: Recovered,
    applied: () => LogPosition,
  ) {
    const log = new LogFiles(
      {
        ...options,
        directory: "log",
        bytesMax: Number.POSITIVE_INFINITY,
        identity: () => META,
        nextSegmentBytes: () => options.segmentBytes,
        onSpaceChanged: () => {},
        onFailure: (error) => this.fail(error),
      },
      recovered,
    );
    this.files = log;
    this.medium = {
      found: { meta: META, base: log.base, last: recovered.last, applied: applied() },
      write(write: EngineWrite) {
        if (write.type === "append") return log.append(write.entries, write.checksums, write.commitHint);
        return write.type === "truncate" ? log.truncate(write.last) : log.removed();
      },
      readLog: (from: number, to: number, bytesMax: number) => log.read(from, to, bytesMax),
      positionOf: (index: number) => log.positionOf(index),
      overlaps: (entries: readonly LogEntry[]) => log.overlaps(entries),
      dropTo: (index: number) => log.dropTo(index),
      surplusUpTo: (index: number) => log.surplusUpTo(index),
    } as Partial<EngineMedium> as EngineMedium;
    this.state = {
      get applied() {
        return applied();
      },
    };
    this.#changes = new WriteQueue(this);
    this.#trims = new WriteQueue(this);
    this.log = new LogOn(this);
  }

  write(write: EngineWrite): Promise<void> {
    return new Promise((resolve, reject) => this.enqueue(write, (error) => (error ? reject(error) : resolve())));
  }

  enqueue(...job: Parameters<WriteQueue["add"]>): void {
    (job[0].type === "trim" ? this.#trims : this.#changes).add(...job);
  }

  isLast(write: EngineWrite): boolean {
    return this.#changes.isLast(write);
  }

  overlaps(entries: readonly LogEntry[]): boolean {
    return this.#changes.overlaps(entries);
  }

  async idle(): Promise<void> {
    await this.#changes.idle();
    await this.#trims.idle();
  }

  fail(error: Error): void {
    this.failure = error as StorageError;
  }

  assertOpen(): void {}
  assertWritable(): void {}
  assertReadable(): void {}

  logRefusal(): undefined {}

  refusal(): undefined {}
}
