/**
 * Makes sure that only one process has a data directory open. Node has no flock(2), so the lock is a listening socket.
 * The kernel gives the socket's name to one holder, and takes it back however that holder ends. So an operator never
 * has to remove a stale lock.
 *
 * - On Linux and Windows, the holder listens on the directory's {@link lockAddresses}. That lock is exact within a
 *   network namespace.
 * - Except on Windows, it also listens on a socket file `lock` in the directory. Containers that share the directory
 *   but not the network see each other by this file, and macOS has nothing else. So a file system without socket
 *   files is refused.
 *
 * A file with a process id is no alternative. The system uses ids again, so the start time would have to be compared,
 * and an id means nothing in another container. The holder of the lock answers each connection with its process id.
 *
 * A refused connection shows that the holder of a socket file is dead. To replace such a file, a process renames it,
 * checks which file it has renamed, and links its own socket in its place. That is safe for one process at a time. So
 * each first listens on a draft of its own in the directory, and goes on only when no other draft has a listener. Of
 * two processes, the one that listens later sees the other.
 *
 * There is no such turn for a release before 1.8, or on a disk without a free inode or without hard links. A process
 * may then rename the file of one that was faster. It gives that file back, but a third can take the name meanwhile.
 */
import { randomBytes } from "node:crypto";
import { promises as fs } from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { StorageError } from "@rookery/storage";
import { hasSocketFiles, lockAddresses, openSocketAddress, withSocketAddress } from "@rookery/storage/internal";
import { isUnsupported } from "./unsupported.ts";

const DRAFT = /^lock\.\d+\.[0-9a-f]{8}$/;
/** How long to wait for another process that is taking the lock, and how often to look. It needs milliseconds. */
const TURN_MS_MAX = 2000;
const TURN_POLL_MS = 10;

export interface Lock {
  release(): Promise<void>;
}

/** @throws {@link StorageError} `LOCKED` while another process, or this one, has the directory open. */
export function lockDirectory(directory: string): Promise<Lock> {
  return lockByName(directory, () =>
    lockFile(directory).catch((error: NodeJS.ErrnoException) => {
      if (isUnsupported(error) && error.syscall !== "link") return withoutLockFile(directory, error);
      // mutation: lock-needs-no-inode
      if (error.code !== "ENOSPC" && error.code !== "EDQUOT" && !isUnsupported(error)) throw error;
      return lockFileInPlace(directory).catch((second: NodeJS.ErrnoException) =>
        isUnsupported(second) ? withoutLockFile(directory, second) : Promise.reject(second),
      );
    }),
  );
}

/** @throws {@link StorageError} `LOCKED` or `UNUSABLE`. */
async function withoutLockFile(directory: string, cause: NodeJS.ErrnoException): Promise<never> {
  // Another process may be allowed to bind a socket here, although this one is not.
  await refuseHolder(directory);
  throw new StorageError(
    "UNUSABLE",
    `${directory} cannot be locked, because its file system has no Unix sockets (${cause.code}). Choose a directory on another file system, such as a named volume of Docker.`,
    { cause },
  );
}

/** @throws {@link StorageError} `LOCKED` if the socket file has a holder. */
async function refuseHolder(directory: string): Promise<void> {
  const holder = await withSocketAddress(directory, "lock", ask);
  if (holder !== undefined) throw lockedBy(holder, directory);
}

/**
 * Like {@link lockDirectory}, without a file in the directory. Containers that share the directory but not the network
 * do not see this lock. A process that writes there is found in any case.
 */
export function lockForReading(directory: string): Promise<Lock> {
  return lockByName(directory, async () => {
    await refuseHolder(directory);
    return undefined;
  });
}

/** @param useFile - Takes or checks the socket file, where there is one. */
async function lockByName(directory: string, useFile: () => Promise<Lock | undefined>): Promise<Lock> {
  const servers: Server[] = [];
  let file: Lock | undefined;
  const release = async (): Promise<void> => {
    await file?.release();
    for (const server of servers) await close(server);
  };
  try {
    for (const address of await lockAddresses(directory)) servers.push(await take(address, directory));
    if (hasSocketFiles()) file = await useFile();
  } catch (error) {
    await release();
    throw error;
  }
  return { release };
}

async function lockFile(directory: string): Promise<Lock> {
  const path = join(directory, "lock");
  const draft = draftName();
  let server: Server | undefined;
  let ino: bigint;
  const isOurs = async (): Promise<boolean> => (await inode(path)) === ino;
  try {
    // The address need not outlast the socket, since the draft's name is removed below.
    server = await withSocketAddress(directory, draft, listen);
    ({ ino } = await fs.stat(join(directory, draft), { bigint: true }));
    await awaitTurn(directory, draft);
    for (let attempt = 0; ; attempt++) {
      try {
        await fs.link(join(directory, draft), path);
        break;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "EEXIST" || attempt === 10) throw error;
      }
      await removeStale(directory, draft);
    }
    if (!(await isOurs())) throw lockedBy("unknown", directory);
  } catch (error) {
    if (server !== undefined) await close(server);
    throw error;
  } finally {
    // A bind that fails may leave a plain file. Some shared directories cannot remove a socket that they have made.
    await fs.rm(join(directory, draft), { force: true }).catch(() => {});
  }
  return {
    async release() {
      if (await isOurs()) await fs.rm(path, { force: true });
      await close(server);
    },
  };
}

/**
 * Like {@link lockFile}, for a disk without a free inode or without hard links. The socket takes the inode of the
 * stale file, and is bound under its final name, which also fails if another process was faster.
 */
async function lockFileInPlace(directory: string): Promise<Lock> {
  const address = await openSocketAddress(directory, "lock");
  try {
    await removeStale(directory, draftName());
    const server = await take(address.path, directory);
    return { release: () => close(server).then(() => address.close()) };
  } catch (error) {
    await address.close();
    throw error;
  }
}

function draftName(): string {
  return `lock.${process.pid}.${randomBytes(4).toString("hex")}`;
}

/**
 * Resolves when no draft but this one has a listener. Of processes that see each other, the one with the lowest name
 * waits and the others give up, so one of them gets its turn. This is Lamport's one-bit algorithm.
 *
 * @throws {@link StorageError} `LOCKED`
 */
async function awaitTurn(directory: string, draft: string): Promise<void> {
  const endMs = performance.now() + TURN_MS_MAX;
  const others = (await fs.readdir(directory)).filter((name) => DRAFT.test(name) && name !== draft);
  // A leftover that cannot be asked, such as one of another user, must not block every start.
  const ownerOf = (name: string) => withSocketAddress(directory, name, ask).catch(() => undefined);
  for (const other of others.sort()) {
    for (let pid = await ownerOf(other); pid !== undefined; pid = await ownerOf(other)) {
      if (other < draft || performance.now() > endMs) throw lockedBy(pid, directory);
      await pause(TURN_POLL_MS);
    }
  }
}

/** @throws {@link StorageError} `LOCKED` if the socket file has a holder. */
async function removeStale(directory: string, draft: string): Promise<void> {
  const path = join(directory, "lock");
  const stale = await inode(path);
  await refuseHolder(directory);
  const asideName = `${draft}.stale`;
  const aside = join(directory, asideName);
  await fs.rename(path, aside).catch(() => {});
  const moved = await inode(aside);
  // A new socket may have taken the inode of the stale file.
  const holder = await withSocketAddress(directory, asideName, ask).catch(() => "unknown");
  // Another process replaced the stale file between the check and the rename. Give its file back. Some file systems
  // need an inode even for a link.
  if (moved !== undefined && (moved !== stale || holder !== undefined))
    await fs.link(aside, path).catch(async ({ code }: NodeJS.ErrnoException) => {
      if (code !== "EEXIST") await fs.rename(aside, path).catch(() => {});
    });
  await fs.rm(aside, { force: true });
}

async function take(name: string, directory: string): Promise<Server> {
  try {
    return await listen(name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
    throw lockedBy((await ask(name)) ?? "unknown", directory);
  }
}

function listen(name: string): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => {
      socket.on("error", () => {});
      socket.end(`${process.pid}`);
    });
    server.once("error", reject);
    server.listen(name, () => {
      server.off("error", reject);
      server.on("error", () => {});
      server.unref();
      resolve(server);
    });
  });
}

/** The process id of the lock's holder. Undefined if no process listens on the socket. */
function ask(name: string): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    let answer = "";
    const socket = connect(name);
    // The kernel has accepted the connection. So there is a holder, even if it is too busy to answer.
    socket.setTimeout(2000, () => {
      socket.destroy();
      resolve("unknown, too busy to answer");
    });
    socket.on("data", (bytes) => {
      answer += bytes.toString("latin1");
    });
    socket.on("end", () => resolve(answer));
    socket.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ECONNREFUSED" || error.code === "ENOENT") resolve(undefined);
      else if (error.code === "ECONNRESET" || error.code === "EPIPE") resolve("unknown");
      else reject(error);
    });
  });
}

function lockedBy(pid: string, directory: string): StorageError {
  return new StorageError(
    "LOCKED",
    `process ${pid} has ${directory} open. Two at once would destroy it: stop that process, or use another directory.`,
  );
}

async function inode(path: string): Promise<bigint | undefined> {
  return fs.lstat(path, { bigint: true }).then(
    ({ ino }) => ino,
    () => undefined,
  );
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}
