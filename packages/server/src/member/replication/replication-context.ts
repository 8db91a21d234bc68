import type { Core, Position } from "@rookery/consensus";
import type { Installation, StorageEngine } from "@rookery/storage";
import type { Runtime } from "../../runtime-interfaces.ts";
import type { LogSpace } from "../disk-space/low-disk-admission.ts";

/** What the store queue and the delivery need of `Replication`, which owns them. */
export interface Driver {
  readonly core: Core;
  readonly logSpace: LogSpace;
  readonly ports: { readonly engine: StorageEngine; readonly runtime: Runtime };
  readonly events: { beforeReplace(): Promise<void>; onFlushed(ms: number, isAsked: boolean): void };
  readonly stopped: boolean;
  /** A snapshot that has been received in full and waits for its turn among the store operations. */
  readonly installation: Installation | undefined;
  now(): number;
  /** Runs `act`, and stops the member if it throws. */
  guard(act: () => void): void;
  /** Carries out the core's effects: at the end of this event-loop iteration, or at once. */
  schedule(): void;
  turn(): void;
  /** Wakes `drained`, because an operation that it may wait for has ended. */
  wake(): void;
  installed(position: Position): void;
  storeFailed(error: Error): void;
  fail(error: Error): void;
}
