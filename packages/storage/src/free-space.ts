/** Whether there is space for a write. */
import { type Space, StorageError } from "./engine.ts";
import type { EngineWrite } from "./engine-host.ts";
import type { Medium, Write } from "./medium.ts";

export interface SpaceBudget {
  readonly space: Space;
  /** How many bytes the log would take now. */
  readonly appendableBytes: number;
  /** The error `FULL`, when there is no space for this write of the log. */
  logRefusal(write: Write): StorageError | undefined;
  /** The same for every other write. */
  refusal(write: EngineWrite): StorageError | undefined | Promise<StorageError | undefined>;
}

/** Classifies the disk space by the free bytes of the medium. New data leaves a reserve of `lowBytes / 4`. */
export class FreeSpace implements SpaceBudget {
  readonly #medium: Pick<Medium, "name" | "freeBytes">;
  readonly #lowBytes: number;

  constructor(medium: Pick<Medium, "name" | "freeBytes">, lowBytes: number) {
    this.#medium = medium;
    this.#lowBytes = lowBytes;
  }

  get space(): Space {
    const free = this.#medium.freeBytes();
    if (free >= this.#lowBytes) return "ok";
    return free >= this.#lowBytes / 4 ? "low" : "none";
  }

  get appendableBytes(): number {
    return Math.max(0, this.#medium.freeBytes() - this.#lowBytes / 4);
  }

  logRefusal(write: Write): StorageError | undefined {
    return this.refusal(write);
  }

  refusal(write: Write): StorageError | undefined {
    const bytes = bytesOf(write);
    // A commit that changes nothing lets the log shrink.
    if (write.type === "meta" || (write.type === "commit" && bytes === 0)) return undefined;
    if (this.#medium.freeBytes() - bytes >= this.#lowBytes / 4) return undefined;
    return new StorageError(
      "FULL",
      `no disk space in ${this.#medium.name} for ${bytes} bytes; nothing was written. Free some disk space.`,
    );
  }
}

function bytesOf(write: Write): number {
  let bytes = 0;
  if (write.type === "append") {
    for (const { payload } of write.entries) bytes += payload.length;
  } else if (write.type === "commit" || write.type === "stage") {
    for (const { key, value } of write.type === "commit" ? write.changes : write.rows)
      bytes += key.length + (value?.length ?? 0);
  }
  return bytes;
}
