/**
 * What a data directory needs of the system, where Linux, macOS and Windows differ: durable writes, the addresses of
 * its sockets, and the files that the system leaves in it. Other systems are treated like macOS, except for writes.
 *
 * The addresses must never change. Processes of different releases find each other by them, and keep each other out.
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { constants } from "node:fs";
import { mkdtemp, open, rm, stat, symlink } from "node:fs/promises";
import { createServer } from "node:net";
import { join, resolve } from "node:path";

/** The size of `sun_path` in a socket's address, in bytes. Node refuses a longer path, or cuts it off. */
const LINUX_ADDRESS_BYTES = 108;
const MACOS_ADDRESS_BYTES = 104;

/**
 * O_DSYNC, on systems where a write with this flag is durable when it returns. Such a write takes one trip to the
 * thread pool. A write and a separate flush take two, and 0.05 ms longer. 0 on systems where each write must
 * be followed by a flush. Windows has no such flag. On macOS the flag leaves the bytes in the drive's cache, which only
 * F_FULLFSYNC empties. libuv's fsync does that.
 */
export function durableFlag(platform = process.platform): number {
  return platform === "darwin" || platform === "win32" ? 0 : ((constants.O_DSYNC as number | undefined) ?? 0);
}

/** Makes the names in a directory durable. */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === "win32") return; // Windows cannot open directories, and NTFS journals names.
  const handle = await open(path, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Whether Finder or Explorer may create this file in a directory that it shows. Such a file is nobody's data. */
export function isFileManagerMetadata(name: string): boolean {
  return name === ".DS_Store" || name === "desktop.ini" || name === "Thumbs.db";
}

/** Whether a socket is a file in its directory. On Windows, Node has named pipes instead. */
export function hasSocketFiles(): boolean {
  return process.platform !== "win32";
}

/** Where to listen or connect. Closing a listening socket removes its file by `path`, so close the socket first. */
export interface SocketAddress {
  readonly path: string;
  close(): Promise<void>;
}

/** The address of the socket `name` in a directory, however long the directory's path is. */
export async function openSocketAddress(
  directory: string,
  name: string,
  platform = process.platform,
): Promise<SocketAddress> {
  if (platform === "win32")
    return { path: pipePath(`rookery-${name}-${await idOf(directory)}`), close: async () => {} };
  if (platform === "linux") {
    const handle = await open(directory, constants.O_RDONLY | constants.O_DIRECTORY);
    return { path: `/proc/self/fd/${handle.fd}/${name}`, close: () => handle.close() };
  }
  const path = join(directory, name);
  if (Buffer.byteLength(path) < MACOS_ADDRESS_BYTES) return { path, close: async () => {} };
  // A private link leads there instead. TMPDIR may be too long itself.
  const scratch = await mkdtemp("/tmp/rookery-");
  const close = () => rm(scratch, { recursive: true, force: true });
  try {
    await symlink(resolve(directory), join(scratch, "data"));
  } catch (error) {
    await close();
    throw error;
  }
  return { path: join(scratch, "data", name), close };
}

/** Like {@link openSocketAddress}, for the duration of `use`. */
export async function withSocketAddress<T>(
  directory: string,
  name: string,
  use: (path: string) => Promise<T>,
): Promise<T> {
  const address = await openSocketAddress(directory, name);
  try {
    return await use(address.path);
  } finally {
    await address.close();
  }
}

/**
 * The addresses outside the file system on which the holder of a directory's lock listens. Windows has a named pipe,
 * and macOS has none. Linux has the abstract namespace, where Node 20 pads a name with zeros and later versions do not.
 * The kernel takes the two forms for different names, so a process holds both.
 */
export async function lockAddresses(directory: string, platform = process.platform): Promise<string[]> {
  const name = `rookery-${await idOf(directory)}`;
  if (platform === "win32") return [pipePath(name)];
  if (platform !== "linux") return [];
  return (await hasPaddedForm()) ? [`\0${name}`, padded(name)] : [`\0${name}`];
}

/** The device and the inode, which are the same for all paths to one directory. */
async function idOf(directory: string): Promise<string> {
  const { dev, ino } = await stat(directory, { bigint: true });
  return `${dev}-${ino}`;
}

function pipePath(name: string): string {
  return `\\\\.\\pipe\\${name}`;
}

function padded(name: string): string {
  return `\0${name}`.padEnd(LINUX_ADDRESS_BYTES, "\0");
}

/**
 * Whether the padded form is another address that can be taken. Node 20 pads every name, and Bun refuses a name of the
 * full length.
 */
async function hasPaddedForm(): Promise<boolean> {
  const name = `rookery-probe-${randomBytes(8).toString("hex")}`;
  const short = createServer((socket) => socket.destroy());
  const long = createServer((socket) => socket.destroy());
  await once(short.listen(`\0${name}`), "listening");
  try {
    await once(long.listen(padded(name)), "listening");
    await once(long.close(), "close");
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "EADDRINUSE" && code !== "EINVAL") throw error;
    return false;
  } finally {
    await once(short.close(), "close");
  }
}
