/**
 * Disk space for work whose size grows with the tree. The calls are synchronous: nothing is flushed, so they mostly
 * copy to and from the page cache.
 */
import { randomUUID } from "node:crypto";
import { closeSync, openSync, readSync, unlinkSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A spool of up to this size needs no file. */
const MEMORY_BYTES_MAX = 1 << 20;

/** Owns spools. Disposing of it frees their disk space. */
export class Scratch implements Disposable {
  readonly directory: string;
  readonly #spools: Spool[] = [];

  constructor(directory: string = tmpdir()) {
    this.directory = directory;
  }

  spool(): Spool {
    const spool = new Spool(this.directory);
    this.#spools.push(spool);
    return spool;
  }

  [Symbol.dispose](): void {
    for (const spool of this.#spools.splice(0)) spool.close();
  }
}

/** Bytes that are appended, and read back later. Its file has no name, so a killed process leaves nothing behind. */
export class Spool {
  length = 0;
  readonly #directory: string;
  #memory: Buffer = Buffer.alloc(0);
  #file: number | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** @throws The system's errors, such as `ENOSPC`. */
  append(bytes: Uint8Array): void {
    if (this.#file === undefined && this.length + bytes.length <= MEMORY_BYTES_MAX) {
      this.#memory = Buffer.concat([this.#memory, bytes]);
    } else {
      this.#file ??= this.#open();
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
    for (let at = 0; at < into.length; ) {
      const count = readSync(this.#file, into, at, into.length - at, position + at);
      if (count === 0) throw new Error(`a temporary file in ${this.#directory} was truncated`);
      at += count;
    }
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
    this.#memory = Buffer.alloc(0);
    this.length = 0;
  }

  #open(): number {
    const path = join(this.#directory, `rookery-scratch-${randomUUID()}`);
    const file = openSync(path, "wx+", 0o600);
    unlinkSync(path);
    return file;
  }
}

function writeAll(file: number, bytes: Uint8Array, position: number): void {
  for (let at = 0; at < bytes.length; ) at += writeSync(file, bytes, at, bytes.length - at, position + at);
}
