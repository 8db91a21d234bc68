/**
 * Holds a ZooKeeper server between its snapshot and its log. The barrier is a named pipe in place of its first log
 * file, so the server waits for the bytes of that file. The barrier carries no transactions: a crash could truncate
 * them.
 */
import { constants, existsSync } from "node:fs";
import { type FileHandle, open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { runProgram } from "@rookery/server/internal";
import { writeLog } from "@rookery/zookeeper-files/internal";
import type { Disks } from "../host.ts";
import { codeOf } from "../takeover-error.ts";

const POLL_MS = 50;

export class LoadBarrier {
  readonly #path: string;
  #writer: FileHandle | undefined;

  /** Whether this system can create named pipes. Node cannot, so `mkfifo` is needed. */
  static isPossible(): Promise<boolean> {
    return runProgram("mkfifo", []).then(
      () => true,
      (error) => codeOf(error) !== "ENOENT",
    );
  }

  static async make(path: string): Promise<LoadBarrier> {
    await runProgram("mkfifo", [path]);
    return new LoadBarrier(path);
  }

  /** Resolves to whether the directory had a barrier. */
  static async removeIn({ files }: Pick<Disks, "files">, directory: string): Promise<boolean> {
    const entries = existsSync(directory) ? await readdir(directory, { withFileTypes: true }) : [];
    const barriers = entries.filter((entry) => entry.isFIFO());
    for (const { name } of barriers) {
      // A server that waits at a pipe would keep waiting after the pipe is unlinked. Opening and closing a writer gives
      // it an end of file.
      const writer = await open(join(directory, name), constants.O_RDWR | constants.O_NONBLOCK);
      await files.remove(join(directory, name)).finally(() => writer.close());
    }
    return barriers.length > 0;
  }

  private constructor(path: string) {
    this.#path = path;
  }

  /** Resolves to whether the server has reached the barrier within this time. */
  async arrival(ms: number): Promise<boolean> {
    for (let left = ms; this.#writer === undefined; left -= POLL_MS) {
      if (left <= 0) return false;
      // A non-blocking open for writing fails until the pipe has a reader. There is no event for that, so this polls.
      this.#writer = await open(this.#path, constants.O_WRONLY | constants.O_NONBLOCK).catch((error) => {
        if (codeOf(error) !== "ENXIO") throw error;
        return sleep(POLL_MS, undefined);
      });
    }
    return true;
  }

  /** Releases the server, which reads an empty log. Does nothing if no server has reached the barrier. */
  async open(): Promise<void> {
    const writer = this.#writer;
    if (writer === undefined) return;
    await rm(this.#path, { force: true });
    try {
      for await (const chunk of writeLog([])) await writer.write(chunk);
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
