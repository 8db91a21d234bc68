/**
 * The part of a file system that the log and the meta record need, as a port. Tests inject failures and delays here.
 */
import * as fs from "node:fs";
import { statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { durableFlag, makeDirectory, syncDirectory, syncFile } from "@rookery/storage/internal";

export interface File {
  /** Reads from `position` until `into` is full or the file ends. Resolves to the number of bytes read. */
  read(into: Uint8Array, position: number): Promise<number>;
  /** Like `read`, but synchronous. For rare cases off the hot path. */
  readSync(into: Uint8Array, position: number): number;
  /** Writes all of `bytes`. Resolves when they are durable. This port has no write that is not durable. */
  write(bytes: Uint8Array, position: number): Promise<void>;
  /** Shortens the file. The new size becomes durable with the next `write`, or never, so nothing may rely on it. */
  shorten(size: number): Promise<void>;
  /** The number of its hard links. Without this function, removed segments are freed at once, and not in steps. */
  linkCount?(): Promise<number>;
  /**
   * Without this function or {@link Files.stat}, a file that another program has replaced is known by its size alone.
   */
  inode?(): Promise<bigint>;
  close(): Promise<void>;
}

export interface Files {
  /** Opens a file for reading and durable writing. `create` makes a new file, and fails if the file exists. */
  open(path: string, mode: "existing" | "create"): Promise<File>;
  /** Opens a file for reading, synchronously. */
  openSync(path: string): File;
  size(path: string): Promise<number>;
  stat?(path: string): Promise<{ readonly size: number; readonly inode: bigint | undefined }>;
  list(directory: string): Promise<string[]>;
  makeFolder(path: string): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** Removes a directory with its contents. Does nothing if the directory does not exist. */
  removeFolder(path: string): Promise<void>;
  /** Makes durable what others, such as LMDB, have written to a file. */
  syncFile(path: string): Promise<void>;
  /** Makes the names in a directory durable. */
  syncFolder(path: string): Promise<void>;
  /** Bytes that may still be written on the medium that holds `path`. */
  freeBytes(path: string): Promise<number>;
  /**
   * Whether overwriting a file's bytes takes new space, as on btrfs and ZFS. On such a file system, a file that was
   * written in advance keeps no space free. Without this function, the answer is no.
   */
  copiesOnWrite?(path: string): Promise<boolean>;
  /**
   * Whether an extent keeps all its space until its last block is overwritten, as on btrfs. Scattered writes then make
   * a file take up to about twice its size. Without this function, the answer is no.
   */
  retainsExtents?(path: string): Promise<boolean>;
}

/** Opens an existing file for the duration of `use`. */
export async function withFile<T>(files: Files, path: string, use: (file: File) => Promise<T>): Promise<T> {
  const file = await files.open(path, "existing");
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/** A path, and what is known of the file that it should lead to. */
export interface KnownFile {
  readonly path: string;
  readonly size: number;
  inode?: bigint | undefined;
}

/** Whether the path leads to the same inode, with at least that size. An unknown inode is noted for the next call. */
export async function leadsTo(files: Files, file: KnownFile): Promise<boolean> {
  const found = await unlessMissing(statOf(files, file.path));
  if (found === undefined) return false;
  file.inode ??= found.inode;
  // mutation: notice-replaced-file
  const isSame = found.inode === undefined || found.inode === file.inode;
  // mutation: notice-truncated-file
  return isSame && found.size >= file.size;
}

async function statOf(files: Files, path: string): ReturnType<NonNullable<Files["stat"]>> {
  return files.stat?.(path) ?? { size: await files.size(path), inode: undefined };
}

/** Creates and removes a file in `directory`. */
export async function tryToCreate(files: Files, directory: string): Promise<void> {
  const path = join(directory, "probe.tmp");
  await files.remove(path);
  await (await files.open(path, "create")).close();
  await files.remove(path);
}

/** Whether a call has failed because its file does not exist. */
export function isMissing(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === "ENOENT";
}

/** Resolves to undefined if the call fails because its file does not exist. */
export function unlessMissing<T>(call: Promise<T>): Promise<T | undefined> {
  return call.catch((error: unknown) => (isMissing(error) ? undefined : Promise.reject(error)));
}

/** The fields of statfs(2) that are needed here. Only some versions of Node have `frsize`. */
interface MediumStatus {
  readonly type: number;
  readonly bavail: number;
  readonly bsize: number;
  readonly frsize?: number;
}

/** Magic numbers of file systems in statfs(2). virtiofs has the number of FUSE. */
const FUSE = 0x65735546;
const EXT4 = 0xef53;
const XFS = 0x58465342;
const BTRFS = 0x9123683e;
const COPYING = [BTRFS, 0x2fc12fc1, 0xca451a4e]; // and ZFS, bcachefs
const USUAL_UNIT_BYTES = 4096;

/**
 * `bavail` counts units of `frsize`, or of `bsize` if there is no `frsize`. On FUSE mounts `bsize` is the best size of
 * a transfer instead, often 1 MiB.
 */
export function freeBytesOf({ type, bavail, bsize, frsize }: MediumStatus): number {
  return bavail * (frsize || (type === FUSE ? Math.min(bsize, USUAL_UNIT_BYTES) : bsize));
}

/** Whether directories of one device may have different amounts of free space. */
export function hasProjectQuotas({ type }: Pick<MediumStatus, "type">): boolean {
  return type === XFS || type === EXT4;
}

/** Whether directories of different devices may share their free space. */
export function hasSubvolumes({ type }: Pick<MediumStatus, "type">): boolean {
  return type === BTRFS;
}

/**
 * The blocks that XFS has preallocated behind the ends of the state's files. It lends a growing file up to its own size
 * and reports that as used, but takes it back when any write needs it.
 */
async function speculativeBytesIn(directory: string): Promise<number> {
  let bytes = 0;
  for (const name of await fs.promises.readdir(directory)) {
    const file = await fs.promises.stat(join(directory, name, "data.mdb")).catch(() => undefined);
    if (file !== undefined) bytes += Math.max(0, file.blocks * 512 - file.size);
  }
  return bytes;
}

/** The real file system. */
export const realFiles: Files = {
  async open(path, mode) {
    const durable = durableFlag();
    return new RealFile(await openDescriptor(path, mode, durable), durable === 0);
  },
  openSync: (path) => new RealFile(fs.openSync(path, "r"), false),
  size: async (path) => (await fs.promises.stat(path)).size,
  async stat(path) {
    const { size, ino } = await fs.promises.stat(path, { bigint: true });
    return { size: Number(size), inode: ino };
  },
  list: (directory) => fs.promises.readdir(directory),
  makeFolder: (path) => makeDirectory(path, 0o750),
  rename: (from, to) => fs.promises.rename(from, to),
  remove: (path) => fs.promises.rm(path, { force: true }),
  removeFolder: (path) => fs.promises.rm(path, { recursive: true, force: true }),
  syncFile,
  syncFolder: syncDirectory,
  async freeBytes(path) {
    const status = await statfs(path);
    if (status.type !== XFS) return freeBytesOf(status);
    const speculativeBytes = await speculativeBytesIn(path);
    // Blocks that XFS has lent or taken back meanwhile must not count twice.
    return Math.min(freeBytesOf(status), freeBytesOf(await statfs(path))) + speculativeBytes;
  },
  async retainsExtents(path) {
    return (await statfs(path)).type === BTRFS;
  },
  async copiesOnWrite(path) {
    return COPYING.includes((await statfs(path)).type);
  },
};

/**
 * Like `files`, but a write to a file in `logDirectory` resolves before it is durable. The file is flushed when it is
 * closed.
 */
export function withoutLogFlushes(files: Files, logDirectory: string): Files {
  return {
    ...files,
    async open(path, mode) {
      if (dirname(path) !== logDirectory) return files.open(path, mode);
      const fd = await openDescriptor(path, mode, 0);
      const file = new RealFile(fd, false);
      const close = file.close.bind(file);
      return Object.assign(file, { close: () => promisify(fs.fsync)(fd).finally(close) });
    },
  };
}

function openDescriptor(path: string, mode: "existing" | "create", flags: number): Promise<number> {
  const { O_RDWR, O_CREAT, O_EXCL } = fs.constants;
  return promisify(fs.open)(path, O_RDWR | flags | (mode === "create" ? O_CREAT | O_EXCL : 0), 0o640);
}

class RealFile implements File {
  readonly #fd: number;
  readonly #flushes: boolean;

  constructor(fd: number, flushes: boolean) {
    this.#fd = fd;
    this.#flushes = flushes;
  }

  async read(into: Uint8Array, position: number): Promise<number> {
    let got = 0;
    while (got < into.length) {
      const bytes = await new Promise<number>((resolve, reject) => {
        fs.read(this.#fd, into, got, into.length - got, position + got, (error, read) =>
          error ? reject(error) : resolve(read),
        );
      });
      if (bytes === 0) break;
      got += bytes;
    }
    return got;
  }

  readSync(into: Uint8Array, position: number): number {
    let got = 0;
    while (got < into.length) {
      const bytes = fs.readSync(this.#fd, into, got, into.length - got, position + got);
      if (bytes === 0) break;
      got += bytes;
    }
    return got;
  }

  write(bytes: Uint8Array, position: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const from = (at: number): void => {
        fs.write(this.#fd, bytes, at, bytes.length - at, position + at, (error, written) => {
          if (error) return reject(error);
          // The kernel may write less than asked. Then write the rest.
          if (at + written < bytes.length) return from(at + written);
          if (!this.#flushes) return resolve();
          fs.fsync(this.#fd, (failed) => (failed ? reject(failed) : resolve()));
        });
      };
      from(0);
    });
  }

  shorten(size: number): Promise<void> {
    return promisify(fs.ftruncate)(this.#fd, size);
  }

  async linkCount(): Promise<number> {
    return (await promisify(fs.fstat)(this.#fd)).nlink;
  }

  async inode(): Promise<bigint> {
    return (await promisify(fs.fstat)(this.#fd, { bigint: true })).ino;
  }

  close(): Promise<void> {
    return promisify(fs.close)(this.#fd);
  }
}
