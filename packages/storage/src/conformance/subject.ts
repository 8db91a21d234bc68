/** What the suite must know of an engine. */
import type { StorageEngine } from "../engine.ts";

export interface OpenOptions {
  /** A directory for this test case alone, removed afterwards. An engine without files may use the path as a name. */
  readonly folder: string;
  readonly tables: readonly string[];
  readonly identity?: { readonly sid: number; readonly clusterId: string };
  /**
   * Above this many bytes, the log asks for its oldest entries to be trimmed. Only for engines that have `log.surplus`.
   */
  readonly logBytesMax?: number;
}

/** What the suite can do to the medium below an engine. */
export interface Faults {
  /** Makes all flushes of the log wait from now on. */
  hold(): void;
  /** Completes the held flushes, and ends the hold. */
  release(): void;
  /**
   * Lets the newest of the held flushes go, and resolves when it has ended. Only for engines that support `overlap`.
   */
  releaseNewest?(): Promise<void> | void;
  failNextLogFlush(): void;
  /** Uses up the space, so that an append of 700 kB does not fit any more. Resolves when the engine has noticed. */
  fill(): Promise<void> | void;
  /** Frees the space again. Resolves when the engine has noticed. */
  makeRoom(): Promise<void> | void;
}

export interface Subject {
  readonly name: string;
  readonly supports: {
    /** Data is still there after a reopen if its write has resolved. */
    readonly durability: boolean;
    /** Opening a directory that another engine uses is refused. */
    readonly lock: boolean;
    /** `log.surplus` obeys {@link OpenOptions.logBytesMax}. */
    readonly logBound?: boolean;
    /** The log flushes three small appends at the same time, and `log.overlaps` says so. */
    readonly overlap?: boolean;
  };
  open(options: OpenOptions): Promise<StorageEngine>;
  /**
   * A module that Node can import, and that exports `openEngine` as every engine package does. The suite kills
   * processes that write with it. Without it, the suite skips those cases.
   */
  readonly module?: URL | undefined;
  /** Options for Node, to import the module. */
  readonly execArgv?: readonly string[];
  /**
   * Flips a bit in each place where a closed engine holds this text: in a value, and if it can, in a key, a log entry
   * or the meta record. By default the suite does so in the files of the directory. An engine that compresses or
   * encrypts its data, or keeps it elsewhere, needs this function.
   */
  readonly damage?: (directory: string, text: string) => Promise<void>;
  /** Without this function, the suite skips the cases about failures. */
  readonly faults?: (engine: StorageEngine) => Faults;
}
