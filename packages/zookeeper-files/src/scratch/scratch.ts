/**
 * Disk space for work whose size grows with the tree. The calls are synchronous: nothing is flushed, so they mostly
 * copy to and from the page cache.
 */
import { randomUUID } from "node:crypto";
import { closeSync, openSync, readSync, statfsSync, unlinkSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A spool of up to this size needs no file. */
const MEMORY_BYTES_MAX = 1 << 20;
/** A running server may share the disk, and must be able to extend its log. The space is checked every few writes. */
const SPACE = { leftBytesMin: 256 << 20, checkBytes: 8 << 20 };

/** Owns spools. Disposing of it frees their disk space. */
export class Scratch implements Disposable {
  readonly directory: string;
  readonly #freeBytesIn: (directory: string) => number;
  readonly #spools: Spool[] = [];
  #uncheckedBytes = 0;

  constructor(directory: string = tmpdir(), freeBytesIn: (directory: string) => number = freeBytesOfDisk) {
    this.#freeBytesIn = freeBytesIn;
    this.directory = directory;
  }

  spool(): Spool {
    const spool = new Spool(this);
    this.#spools.push(spool);
    return spool;
  }

  /** Opens a file without a name, so that a killed process leaves nothing behind. */
  openFile(): number {
    const path = join(this.directory, `rookery-scratch-${randomUUID()}`);
    try {
      const file = openSync(path, "wx+", 0o600);
      unlinkSync(path);
      return file;
    } catch (cause) {
      const { code = "EIO" } = cause as NodeJS.ErrnoException;
      throw this.#error(code, `cannot be created (${code})`, cause);
    }
  }

  /** Must be called before so many bytes are written. */
  claim(bytes: number): void {
    this.#uncheckedBytes += bytes;
    if (this.#uncheckedBytes < SPACE.checkBytes) return;
    this.#uncheckedBytes = 0;
    if (this.#freeBytesIn(this.directory) - bytes < SPACE.leftBytesMin)
      throw this.#error("ENOSPC", `would leave less than ${SPACE.leftBytesMin >> 20} MiB free`);
  }

  #error(code: string, what: string, cause?: unknown): Error {
    const remedy = this.directory === tmpdir() ? " Set TMPDIR to another directory." : "";
    return Object.assign(new Error(`The temporary files in ${this.directory} ${what}.${remedy}`, { cause }), { code });
  }

  [Symbol.dispose](): void {
    for (const spool of this.#spools.splice(0)) spool.close();
  }
}

/** Bytes that are appended, and read back later. */
export class Spool {
  length = 0;
  readonly #scratch: Scratch;
  #memory: Buffer = Buffer.alloc(0);
  #file: number | undefined;

  constructor(scratch: Scratch) {
    this.#scratch = scratch;
  }

  /** @throws The system's errors, such as `ENOSPC`. */
  append(bytes: Uint8Array): void {
    if (this.#file === undefined && this.length + bytes.length <= MEMORY_BYTES_MAX) {
      this.#memory = Buffer.concat([this.#memory, bytes]);
    } else {
      this.#scratch.claim(bytes.length);
      this.#file ??= this.#scratch.openFile();
      writeAll(this.#file, this.#memory, 0);
      this.#memory = this.#memory.length === 0 ? this.#memory : Buffer.alloc(0);
      writeAll(this.#file, bytes, this.length);
    }
    this.length += bytes.length;
  }

  /** Fills `into` with the bytes from `position` on. */
  read(into: Buffer, position: number): void {
    if (position + into.length > this.length) throw new RangeError("a read beyond the end of a spool");
    if (this.#file === undefined) {
      this.#memory.copy(into, 0, position, position + into.length);
      return;
    }
    for (let at = 0; at < into.length;) {
      const count = readSync(this.#file, into, at, into.length - at, position + at);
      if (count === 0) throw new Error(`a temporary file in ${this.#scratch.directory} was truncated`);
      at += count;
    }
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
    this.#memory = Buffer.alloc(0);
    this.length = 0;
  }
}

function freeBytesOfDisk(directory: string): number {
  const { bavail, bsize, blocks } = statfsSync(directory);
  // Some file systems report no size at all.
  return blocks === 0 ? Number.POSITIVE_INFINITY : bavail * bsize;
}

function writeAll(file: number, bytes: Uint8Array, position: number): void {
  for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at, bytes.length - at, position + at);
}
