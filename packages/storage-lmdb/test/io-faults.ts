/**
 * Fails one call that changes the disk: a call of the `Files` port, or a transaction of LMDB.
 *
 * Calls are numbered per kind and file. Concurrent work reaches different files in an order that varies from run to
 * run, so a single sequence would fail some calls twice and skip others.
 *
 * LMDB's failures are real ones, since only those show what lmdb-js does with its promises. For one transaction, the
 * descriptors of its file lead to `/dev/full` (ENOSPC), or to a file that is open for reading (EBADF, in place of EIO).
 * That needs Linux. All calls of the port are synchronous, so that no other thread opens a file while a descriptor is
 * being exchanged.
 */
import * as fs from "node:fs";
import type { Stream } from "@rookery/stage/chance";
import type { RootDatabase } from "lmdb";
import type { File, Files } from "../src/directory/files.ts";

/** The `nth` call of its kind on a file. */
export interface Call {
  readonly call: string;
  readonly path: string;
  readonly nth: number;
}

export interface Fault extends Call {
  readonly code: "ENOSPC" | "EIO";
}

export class IoFaults {
  /** The call that has failed since {@link arm}. */
  fault: Fault | undefined;
  /** The files that were opened through the port and are not closed. */
  readonly openPaths: string[] = [];
  /** The calls since {@link arm}, up to the fault. */
  calls: Call[] = [];
  #armed: { readonly target: Call | undefined; readonly chance: Stream } | undefined;

  /**
   * Without a `target`, calls are only recorded. `chance` chooses the error, and how much of the failing call takes
   * effect.
   */
  arm(target: Call | undefined, chance: Stream): void {
    this.fault = undefined;
    this.calls = [];
    this.#armed = { target, chance };
  }

  disarm(): void {
    this.#armed = undefined;
  }

  readonly files: Files = {
    open: async (path, mode) => {
      if (mode === "create") this.#call("create", path, () => {});
      return this.#fileOf(path, fs.openSync(path, mode === "create" ? "wx+" : "r+"));
    },
    openSync: (path) => this.#fileOf(path, fs.openSync(path, "r")),
    size: async (path) => fs.statSync(path).size,
    list: async (path) => fs.readdirSync(path),
    makeFolder: async (path) => this.#call("mkdir", path, () => fs.mkdirSync(path, { recursive: true })),
    rename: async (from, to) => this.#call("rename", to, () => fs.renameSync(from, to)),
    remove: async (path) => this.#call("remove", path, () => fs.rmSync(path, { force: true })),
    removeFolder: async (path) => this.#call("remove", path, () => fs.rmSync(path, { recursive: true, force: true })),
    syncFile: async (path) => this.#call("flush", path, () => {}),
    syncFolder: async (path) => this.#call("flush", path, () => {}),
    freeBytes: async () => 2 ** 30,
  };

  /** Counts the transactions of an environment, too. */
  intercept(root: RootDatabase, path: string): void {
    const batch = root.batch.bind(root);
    root.batch = (act) => {
      const fault = this.#count("commit", path);
      if (fault === undefined) return batch(act);
      const restore = breakFile(path, fault);
      return batch(act).finally(restore);
    };
  }

  #count(call: string, path: string): Fault | undefined {
    if (this.#armed === undefined || this.fault !== undefined) return undefined;
    const { target, chance } = this.#armed;
    const nth = 1 + this.calls.filter((earlier) => earlier.call === call && earlier.path === path).length;
    this.calls.push({ call, path, nth });
    if (target?.call !== call || target.path !== path || target.nth !== nth) return undefined;
    this.fault = { ...target, code: chance.one(["ENOSPC", "EIO"] as const) };
    return this.fault;
  }

  /** A failing call has no effect, half of it, or all of it. */
  #call(call: string, path: string, act: (share: number) => unknown): void {
    const fault = this.#count(call, path);
    const share = (fault && this.#armed?.chance.one([0, 0.5, 1])) ?? 1;
    if (share > 0) act(share);
    if (fault !== undefined) throw Object.assign(new Error(`${fault.code}: ${call} ${path}`), { code: fault.code });
  }

  #fileOf(path: string, fd: number): File {
    const readSync = (into: Uint8Array, position: number) => fs.readSync(fd, into, 0, into.length, position);
    this.openPaths.push(path);
    return {
      readSync,
      read: async (into, position) => readSync(into, position),
      write: async (bytes, position) =>
        this.#call("write", path, (share) => fs.writeSync(fd, bytes, 0, Math.floor(share * bytes.length), position)),
      shorten: async (size) => this.#call("shorten", path, () => fs.ftruncateSync(fd, size)),
      linkCount: async () => fs.fstatSync(fd).nlink,
      close: async () => {
        this.openPaths.splice(this.openPaths.indexOf(path), 1);
        fs.closeSync(fd);
      },
    };
  }
}

/** Returns a function that repairs the descriptors. */
function breakFile(path: string, { code }: Fault): () => void {
  const real = fs.realpathSync(path);
  const leadsThere = (fd: number) =>
    fs.existsSync(`/proc/self/fd/${fd}`) && fs.readlinkSync(`/proc/self/fd/${fd}`) === real;
  const descriptors = fs.readdirSync("/proc/self/fd").map(Number).filter(leadsThere);
  for (const fd of descriptors) reopen(fd, code === "ENOSPC" ? "/dev/full" : real, code === "ENOSPC" ? "r+" : "r");
  return () => {
    for (const fd of descriptors) reopen(fd, real, "r+");
  };
}

/** Like dup2, which Node lacks: a new descriptor gets the lowest free number. */
function reopen(fd: number, path: string, flags: string): void {
  fs.closeSync(fd);
  const others: number[] = [];
  for (let next = fs.openSync(path, flags); next !== fd; next = fs.openSync(path, flags)) {
    if (next > fd) throw new Error(`another thread has taken descriptor ${fd}`);
    others.push(next);
  }
  for (const other of others) fs.closeSync(other);
}
