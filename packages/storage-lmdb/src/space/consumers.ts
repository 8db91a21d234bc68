/** What takes disk space, and the settings of the budget. Measuring, reclaiming and the policy share both. */
import type { LogPosition, Meta, StateChange } from "@rookery/storage";
import type { EngineOn } from "@rookery/storage/internal";
import type { Files } from "../directory/files.ts";
import type { LogFiles } from "../log/log.ts";
import type { Logger } from "../logger.ts";
import type { Compactor } from "../state/compactor.ts";
import type { LmdbState } from "../state/state.ts";
import type { Limits } from "./budget.ts";
import type { Disks } from "./disks.ts";
import type { Readers } from "./readers.ts";

export interface SpaceOptions extends Limits, Disks {
  readonly files: Files;
  /** How often to measure the free space, in milliseconds. With 0, only when space is taken. */
  readonly intervalMs: number;
  readonly logger: Logger | undefined;
}

/** What takes the space. */
export interface SpaceConsumers {
  /** Undefined until the engine is open. */
  readonly engine: Pick<EngineOn, "fail" | "log" | "onCompactionDue"> | undefined;
  /** The data directory. */
  readonly name: string;
  readonly log: LogFiles;
  readonly state: LmdbState;
  readonly readers: Readers;
  readonly compactor: Compactor;
  /** The file with the state. */
  readonly statePath: string;
  /** While a file of the state is lost, the log does not change, and nothing is installed. */
  readonly lostFile: string | undefined;
  /** Throws when the meta record would be too large. */
  assertMetaFits(meta: Meta): void;
  /** Plans the commit that the next write makes. Resolves to the bytes of disk space that are missing for it. */
  planCommit(changes: readonly StateChange[]): Promise<number>;
  /** Makes ready for an empty log behind `position`. Resolves to false when there is no space for its first segment. */
  planRestart(position: LogPosition): Promise<boolean>;
  /** Removes the files of a state that is corrupt or was discarded, if there are any. */
  removeLostState(): Promise<void>;
}
