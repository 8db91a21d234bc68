/**
 * One directory on a disk that can lose power, for the real log code. A write that is under way at a power cut keeps
 * any of its sectors. Of the changes of names since the last sync, any prefix survives, as with a journal.
 */
import { basename } from "node:path";
import type { Stream } from "@rookery/stage";
import type { File, Files } from "@rookery/storage-lmdb/internal";

const SECTOR_BYTES = 512;

/** Decides when the operations of one process complete. Those that a power cut interrupts never do. */
export interface Timing {
  /** Rejects if the disk fails. */
  flush(bytes: number): Promise<void>;
  /** The delay of an operation that needs no flush. */
  access(): Promise<void>;
}

interface Inode {
  bytes: Buffer;
  /** The contents before `shorten`, until a write makes the new size durable. */
  unshortened?: Buffer | undefined;
}

interface Write {
  readonly inode: Inode;
  readonly bytes: Buffer;
  readonly position: number;
}

export class SectorDisk {
  private names = new Map<string, Inode>();
  /** Each state of the directory that a power cut may leave, from the last sync on. */
  private unsynced = [this.names];
  private readonly writes = new Set<Write>();

  /** Returns whether a write has lost some of its sectors and kept others. */
  cutPower(chance: Stream): boolean {
    let isTorn = false;
    for (const { inode, bytes, position } of this.writes) {
      const share = chance.unit();
      const outcomes = new Set<boolean>();
      for (let at = 0; at < bytes.length;) {
        const end = Math.min(bytes.length, at + SECTOR_BYTES - ((position + at) % SECTOR_BYTES));
        const isKept = chance.happens(share);
        if (isKept) land({ inode, bytes: bytes.subarray(at, end), position: position + at });
        outcomes.add(isKept);
        at = end;
      }
      isTorn ||= outcomes.size > 1;
    }
    this.writes.clear();
    this.names = chance.one(this.unsynced);
    this.unsynced = [this.names];
    for (const inode of this.names.values()) {
      if (inode.unshortened !== undefined && chance.happens(0.5)) inode.bytes = inode.unshortened;
      inode.unshortened = undefined;
    }
    return isTorn;
  }

  /** The disk as one process sees it. */
  mount(timing: Timing): Files {
    const unsupported = () => Promise.reject(new Error("the log needs no such operation"));
    return {
      open: async (path, mode) => {
        await timing.access();
        if (mode === "create" && this.names.has(path)) throw systemError("EEXIST", path);
        if (mode === "create") this.changeNames((names) => names.set(path, { bytes: Buffer.alloc(0) }));
        return this.file(path, timing);
      },
      openSync: (path) => this.file(path, timing),
      size: async (path) => this.inode(path).bytes.length,
      list: async () => [...this.names.keys()].map((path) => basename(path)),
      rename: async (from, to) => {
        await timing.access();
        this.changeNames((names) => names.set(to, this.inode(from)).delete(from));
      },
      remove: async (path) => {
        await timing.access();
        this.changeNames((names) => names.delete(path));
      },
      syncFolder: async () => {
        const { names } = this;
        await timing.flush(0);
        this.unsynced.splice(0, this.unsynced.indexOf(names));
      },
      freeBytes: async () => Number.POSITIVE_INFINITY,
      makeFolder: unsupported,
      removeFolder: unsupported,
      syncFile: unsupported,
    };
  }

  private changeNames(change: (names: Map<string, Inode>) => void): void {
    const names = new Map(this.names);
    change(names);
    this.names = names;
    this.unsynced.push(names);
  }

  private inode(path: string): Inode {
    const inode = this.names.get(path);
    if (inode === undefined) throw systemError("ENOENT", path);
    return inode;
  }

  private file(path: string, timing: Timing): File {
    const inode = this.inode(path);
    const readSync = (into: Uint8Array, position: number): number => {
      const part = inode.bytes.subarray(position, position + into.length);
      into.set(part);
      return part.length;
    };
    return {
      readSync,
      read: async (into, position) => {
        await timing.access();
        return readSync(into, position);
      },
      write: async (bytes, position) => {
        const write = { inode, bytes: Buffer.from(bytes), position };
        this.writes.add(write);
        // A failed write stays under way: nobody knows how much of it the disk holds.
        await timing.flush(bytes.length);
        this.writes.delete(write);
        inode.unshortened = undefined;
        land(write);
      },
      shorten: async (size) => {
        await timing.access();
        inode.unshortened ??= inode.bytes;
        inode.bytes = inode.bytes.subarray(0, size);
      },
      close: async () => {},
    };
  }
}

function land({ inode, bytes, position }: Write): void {
  if (inode.bytes.length < position + bytes.length) inode.bytes = Buffer.concat([inode.bytes], position + bytes.length);
  bytes.copy(inode.bytes, position);
}

function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code });
}
