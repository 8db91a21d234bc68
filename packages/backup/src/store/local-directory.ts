/** Keeps objects as files of a directory, which may be on another machine (NFS, SMB). */

import { randomBytes } from "node:crypto";
import { createReadStream } from "node:fs";
import { type FileHandle, link, open, readdir, rename, stat, unlink } from "node:fs/promises";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { makeDirectory, syncDirectory } from "@rookery/storage/internal";
import { BackupError } from "@rookery/zookeeper-files";
import type { ObjectStore, StoredObject } from "./object-store.ts";
import { untilAborted } from "./until-aborted.ts";

/** The suffix of files that are being written. */
const DRAFT = ".part";
/** Matches the drafts of this and earlier releases, and not other programs' files with the same suffix. */
const IS_OWN_DRAFT = /(?:\.[0-9a-f]{16}|^rookery-.*)\.part$/;
/** A draft that is unmodified for this long was abandoned. A live writer touches its draft every minute. */
const DRAFT_ABANDONED_MS = 3_600_000;
const TOUCH_EVERY_MS = 60_000;
const READ_BYTES = 256 * 1024;
/** The error codes of a file system without hard links. */
const NO_LINKS = ["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS", "EMLINK", "EINVAL"];

/**
 * The directory is made when the first object is written.
 * @param options - `onProgress` is called whenever a part of a file was read or verified, or a file was removed.
 */
export function localDirectory(
  path: string,
  options?: { readonly onProgress?: (() => void) | undefined },
): ObjectStore {
  return new LocalDirectory(path, options?.onProgress ?? (() => {}));
}

class LocalDirectory implements ObjectStore {
  readonly name: string;
  readonly #onProgress: () => void;

  constructor(path: string, onProgress: () => void) {
    this.name = path;
    this.#onProgress = onProgress;
  }

  async list(): Promise<readonly StoredObject[]> {
    const names = (await readdir(this.name).catch(orIfMissing([]))).filter((name) => !name.endsWith(DRAFT));
    const found = await Promise.all(
      names.map(async (name): Promise<StoredObject | undefined> => {
        // Another writer may have removed it.
        const facts = await stat(join(this.name, name)).catch(orIfMissing(undefined));
        return facts?.isFile() === true ? { name, bytes: facts.size } : undefined;
      }),
    );
    return found.filter((one) => one !== undefined);
  }

  async *read(name: string, from = 0): AsyncGenerator<Uint8Array, void> {
    try {
      for await (const chunk of createReadStream(join(this.name, name), { start: from, highWaterMark: READ_BYTES })) {
        this.#onProgress();
        yield chunk;
      }
    } catch (error) {
      if (codeOf(error) !== "ENOENT") throw error;
      throw new BackupError("MISSING", `${join(this.name, name)} does not exist.`, { cause: error });
    }
  }

  async write(name: string, bytes: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    await makeDirectory(this.name, 0o750);
    const path = join(this.name, name);
    // Writers in containers have the same process id, and maybe the same host name. Only the random part distinguishes
    // them.
    const draft = `${path}.${randomBytes(8).toString("hex")}${DRAFT}`;
    const file = await open(draft, "wx+", 0o640);
    try {
      try {
        await this.#removeAbandonedDrafts(draft);
        await fill(file, bytes, draft, this.#onProgress, signal);
      } finally {
        await file.close();
      }
      signal?.throwIfAborted();
      await publish(draft, path);
    } finally {
      await unlink(draft).catch(orIfMissing(undefined));
    }
    await syncDirectory(this.name);
  }

  async remove(name: string): Promise<void> {
    await unlink(join(this.name, name)).catch(orIfMissing(undefined));
    this.#onProgress();
  }

  /** All modification times come from the file server's clock, so the writers' clocks do not matter. */
  async #removeAbandonedDrafts(own: string): Promise<void> {
    const { mtimeMs: now } = await stat(own);
    for (const name of await readdir(this.name)) {
      if (!IS_OWN_DRAFT.test(name)) continue;
      const path = join(this.name, name);
      const facts = await stat(path).catch(orIfMissing(undefined));
      // Another user's draft may not be removable. That must not fail the backup.
      if (facts !== undefined && now - facts.mtimeMs > DRAFT_ABANDONED_MS) await unlink(path).catch(() => {});
    }
  }
}

/** Writes the bytes, makes them durable, and reads them back. */
async function fill(
  file: FileHandle,
  bytes: AsyncIterable<Uint8Array>,
  draft: string,
  onProgress: () => void,
  signal: AbortSignal | undefined,
): Promise<void> {
  let length = 0;
  let checksum = 0;
  for await (const chunk of signal === undefined ? bytes : untilAborted(bytes, signal)) {
    for (let at = 0; at < chunk.length;) {
      const { bytesWritten } = await file.write(chunk, at, chunk.length - at, length + at);
      at += bytesWritten;
    }
    length += chunk.length;
    checksum = crc32(chunk, checksum);
  }
  await file.sync();
  const { mtimeMs: writtenMs } = await file.stat();
  const began = performance.now();
  const buffer = Buffer.allocUnsafe(READ_BYTES);
  let readBack = 0;
  let found = 0;
  for (let signedAt = began; ;) {
    signal?.throwIfAborted();
    const { bytesRead } = await file.read(buffer, 0, buffer.length, readBack);
    if (bytesRead === 0) break;
    found = crc32(buffer.subarray(0, bytesRead), found);
    readBack += bytesRead;
    onProgress();
    const now = performance.now();
    if (now - signedAt < TOUCH_EVERY_MS) continue;
    // The modification time is this writer's heartbeat.
    signedAt = now;
    const changed = new Date(writtenMs + now - began);
    await file.utimes(changed, changed);
  }
  if (readBack !== length || found !== checksum)
    throw new BackupError(
      "DAMAGED",
      `${draft} does not hold what was written to it. Check the disk, or use another one.`,
    );
}

/** Publishes a draft under its final name, atomically and without replacing a file. */
async function publish(draft: string, path: string): Promise<void> {
  try {
    await link(draft, path);
  } catch (error) {
    const code = codeOf(error) ?? "";
    // NFS repeats a call whose reply was lost. The second call then finds the link that the first has made.
    if (code === "EEXIST" && (await isSameFile(draft, path))) return;
    if (code !== "EEXIST" && !NO_LINKS.includes(code)) throw error;
    if (code === "EEXIST" || (await stat(path).catch(orIfMissing(undefined))) !== undefined)
      throw new BackupError("EXISTS", `${path} exists already, and was not overwritten.`, { cause: error });
    await rename(draft, path);
  }
}

async function isSameFile(one: string, other: string): Promise<boolean> {
  const [a, b] = await Promise.all([stat(one, { bigint: true }), stat(other, { bigint: true })]);
  return a.ino === b.ino && a.dev === b.dev;
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}

/** A `catch` handler that returns a fallback for a missing file, and rethrows other errors. */
function orIfMissing<T>(instead: T): (error: unknown) => T {
  return (error) => {
    if (codeOf(error) === "ENOENT") return instead;
    throw error;
  };
}
