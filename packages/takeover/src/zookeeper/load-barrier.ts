/**
 * Holds a ZooKeeper server between its snapshot and its log. The barrier is a named pipe in the place of its first log, so the server waits for
 * the bytes of that file. The barrier carries no transactions: a crash could cut them short.
 */
import { execFile } from "node:child_process";
import { constants, existsSync } from "node:fs";
import { type FileHandle, open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { writeLog } from "@rookery/zookeeper-files";
import type { Disks } from "../host.ts";
import { codeOf } from "../takeover-error.ts";

const POLL_MS = 50;

export class LoadBarrier {
  readonly #path: string;
  #writer: FileHandle | undefined;

  /** Whether this system makes named pipes. Node cannot, so a program must. */
  static isPossible(): Promise<boolean> {
    return promisify(execFile)("mkfifo", []).then(
      () => true,
      (error) => codeOf(error) !== "ENOENT",
    );
  }

  static async make(path: string): Promise<LoadBarrier> {
    await promisify(execFile)("mkfifo", [path]);
    return new LoadBarrier(path);
  }

  /** Resolves to whether the directory had a barrier. */
  static async removeIn({ files }: Pick<Disks, "files">, directory: string): Promise<boolean> {
    const entries = existsSync(directory) ? await readdir(directory, { withFileTypes: true }) : [];
    const barriers = entries.filter((entry) => entry.isFIFO());
    for (const { name } of barriers) {
      // A server that waits at a pipe would go on waiting when the name is gone. It reads the end of the file when this writer closes.
      const writer = await open(join(directory, name), constants.O_RDWR | constants.O_NONBLOCK);
      await files.remove(join(directory, name)).finally(() => writer.close());
    }
    return barriers.length > 0;
  }

  private constructor(path: string) {
    this.#path = path;
  }

  /** Resolves to whether the server has come to the barrier within this time. */
  async arrival(ms: number): Promise<boolean> {
    for (let left = ms; this.#writer === undefined; left -= POLL_MS) {
      if (left <= 0) return false;
      // A pipe cannot be opened for writing in this way before somebody reads it. There is no event for that.
      this.#writer = await open(this.#path, constants.O_WRONLY | constants.O_NONBLOCK).catch((error) => {
        if (codeOf(error) !== "ENXIO") throw error;
        return sleep(POLL_MS, undefined);
      });
    }
    return true;
  }

  /** Lets the server go on. It has read an empty log. Does nothing if no server has come. */
  async open(): Promise<void> {
    const writer = this.#writer;
    if (writer === undefined) return;
    await rm(this.#path, { force: true });
    try {
      for await (const piece of writeLog([])) await writer.write(piece);
    } catch (error) {
      // The server has died meanwhile. The caller starts it again.
      if (codeOf(error) !== "EPIPE") throw error;
    }
    await this.close();
  }

  async close(): Promise<void> {
    await this.#writer?.close();
    this.#writer = undefined;
  }
}
