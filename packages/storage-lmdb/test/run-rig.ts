/** An engine whose runs have tiny limits, on a disk whose free space and power a test controls. */
import { copyFileSync, mkdirSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { StateChange, StorageEngine } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { realFiles } from "../src/directory/files.ts";
import { type Files, type LmdbEngineOptions, openLmdbEngine } from "../src/index.ts";
import type { LmdbMedium } from "../src/medium.ts";
import type { RunLimits } from "../src/runs/pacing.ts";
import { MIB } from "./small-disk.ts";

export const TABLES = ["a", "b"];
export const AMPLE_BYTES = 1024 * MIB;
/** Nothing is swept until a test asks for it. */
export const IDLE_SWEEP: Partial<RunLimits> = { inPlaceLeaves: 0, stepLeaves: 4 };

export class RunRig {
  engine!: StorageEngine;
  freeBytes = AMPLE_BYTES;
  /** Whether a run can be created. */
  hasInodes = true;
  failure: Error | undefined;
  /** Files that a power cut would lose, since their directory was not flushed. */
  readonly #unflushed = new Set<string>();

  constructor(
    readonly directory: string,
    readonly options: Partial<LmdbEngineOptions>,
  ) {}

  get medium(): LmdbMedium {
    return (this.engine as unknown as { readonly medium: LmdbMedium }).medium;
  }

  /** The paths of the runs' files, oldest first. */
  get runPaths(): string[] {
    const directory = dirname(this.medium.statePath);
    const names = readdirSync(directory).filter((name) => name.endsWith(".run"));
    return names.sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10)).map((name) => join(directory, name));
  }

  async open(): Promise<this> {
    const files: Files = {
      ...realFiles,
      freeBytes: async () => this.freeBytes,
      open: async (path, mode) => {
        if (mode === "create" && path.endsWith(".run")) {
          if (!this.hasInodes) throw Object.assign(new Error(`ENOSPC: open ${path}`), { code: "ENOSPC" });
          this.#unflushed.add(path);
        }
        return realFiles.open(path, mode);
      },
      syncFolder: async (directory) => {
        for (const path of this.#unflushed) {
          if (dirname(path) === directory) this.#unflushed.delete(path);
        }
      },
    };
    const sizes = { segmentBytes: 65_536, lowBytes: 8 * MIB, spaceIntervalMs: 0 };
    this.engine = await openLmdbEngine({ folder: this.directory, tables: TABLES, files, ...sizes, ...this.options });
    this.engine.onFailure = (error) => {
      this.failure = error;
    };
    await this.setFreeBytes(this.freeBytes);
    return this;
  }

  async setFreeBytes(bytes: number): Promise<void> {
    const { diskSpace } = this.medium;
    this.freeBytes = bytes;
    // The first measurement may have begun before the change.
    for (let pass = 0; pass < 2; pass++) {
      diskSpace.measureSoon();
      await diskSpace.settled();
    }
  }

  async commit(changes: readonly StateChange[]): Promise<void> {
    const { log, state } = this.engine;
    await log.append(entriesAfter(log.last, 1), 0);
    await state.commit(changes, log.last);
  }

  /** Copies what a power cut would leave now. LMDB keeps its last transaction intact while it writes the next. */
  cutPower(to: string, from = this.directory): void {
    mkdirSync(to);
    for (const entry of readdirSync(from, { withFileTypes: true })) {
      const path = join(from, entry.name);
      try {
        if (entry.isDirectory()) this.cutPower(join(to, entry.name), path);
        else if (entry.isFile() && !this.#unflushed.has(path)) copyFileSync(path, join(to, entry.name));
      } catch (error) {
        // The thread pool may still be removing an obsolete file.
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.engine.close();
  }
}
