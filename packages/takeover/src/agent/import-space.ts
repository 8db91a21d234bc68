/** Keeps an import that has filled ZooKeeper's disk from filling it again. */
import { statfs } from "node:fs/promises";
import { sizeText } from "@rookery/protocol/internal/size-text";
import { codeOf, refusal } from "../takeover-error.ts";

/** ZooKeeper's own files come and go by about this much. */
const MORE_BYTES_MIN = 64 << 20;

export class ImportSpace {
  readonly #directory: string;
  readonly #freeBytesIn: (directory: string) => Promise<number>;
  /** The most free space with which an import has failed. */
  #tooFewBytes: number | undefined;

  constructor(directory: string, freeBytesIn = freeBytesOfDisk) {
    this.#directory = directory;
    this.#freeBytesIn = freeBytesIn;
  }

  /** @throws {@link TakeoverError} `REFUSED`, without an attempt, unless there is more space than has proved too little. */
  async attempt<T>(importing: () => Promise<T>): Promise<T> {
    const freeBytes = await this.#freeBytesIn(this.#directory).catch(() => undefined);
    const tooFewBytes = this.#tooFewBytes;
    if (freeBytes !== undefined && tooFewBytes !== undefined && freeBytes < tooFewBytes + MORE_BYTES_MIN)
      throw refusal(
        `${sizeText(tooFewBytes)} of free disk space in ${this.#directory} were too little for the import. Free more, or restart Rookery if another program took the space.`,
      );
    try {
      const result = await importing();
      this.#tooFewBytes = undefined;
      return result;
    } catch (error) {
      if (codeOf(error) === "ENOSPC" || codeOf(error) === "FULL") this.#tooFewBytes = freeBytes;
      throw error;
    }
  }
}

export async function freeBytesOfDisk(directory: string): Promise<number> {
  const { bavail, bsize } = await statfs(directory);
  return bavail * bsize;
}
