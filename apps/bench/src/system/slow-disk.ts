/**
 * A disk like a cloud's network volume: ext4 on a loop device, behind which `disk/slow-disk.c` answers each request
 * late. So the page cache, the file system and the device's queue act as they do there. A cgroup's I/O limit would have
 * neither a latency nor a bounded queue.
 */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { dropCaches } from "@rookery/testkit/cgroups";
import { atExit } from "@rookery/testkit/cleanup";
import { NotRun, type Process, start } from "@rookery/testkit/process";
import { makeDirectory } from "./processes.ts";

/** 0 is no limit. */
export interface DiskLimits {
  readonly latencyUs: number;
  readonly iops: number;
  readonly megabytesPerSecond: number;
}

export const NO_LIMITS: DiskLimits = { latencyUs: 0, iops: 0, megabytesPerSecond: 0 };

/** As on AWS EBS: at most 64 requests in flight, of at most 256 KiB each. */
const QUEUE = { scheduler: "none", max_sectors_kb: "256", nr_requests: "64" };
const SECTOR_BYTES = 512;
const QUIET = { pauseMs: 1500, pausesMax: 40, bytesMax: 2 ** 20 };

let programs: string | undefined;

export class SlowDisk {
  readonly directory: string;
  /** Unmounts it, and frees its memory. That also happens when this process ends. */
  readonly remove: () => void;
  readonly #limitsFile: string;
  readonly #sysfs: string;
  #pinning: Process | undefined;

  /** Mounts a new disk without limits on this directory. @throws NotRun where the machine cannot make one. */
  constructor(directory: string) {
    const home = makeDirectory(undefined);
    const file = join(home, "device");
    this.directory = directory;
    this.#limitsFile = join(home, "limits");
    mkdirSync(directory, { recursive: true });
    for (const empty of [file, this.#limitsFile]) writeFileSync(empty, "");
    this.limit(NO_LIMITS);
    must(compiled("slow-disk"), file, this.#limitsFile);
    let device: string | undefined;
    try {
      device = must("losetup", "--find", "--show", "--direct-io=on", file);
      this.#sysfs = join("/sys/block", basename(device));
      must("mkfs.ext4", "-q", "-N", "16384", "-E", "nodiscard,assume_storage_prezeroed=1", device);
      // A write is durable when it is answered, so no flush of a cache follows it.
      must("mount", "-o", "barrier=0", device, directory);
    } finally {
      // Both stay while they are in use. Then they go by themselves, and the program with them.
      if (device !== undefined) spawnSync("losetup", ["--detach", device]);
      spawnSync("umount", ["--lazy", file]);
    }
    const undo: (() => void)[] = [];
    this.remove = atExit(() => {
      void this.#pinning?.kill();
      this.limit(NO_LIMITS);
      for (const step of undo) step();
      spawnSync("umount", ["--lazy", directory]);
    });
    // A loop device keeps these settings for its next user.
    for (const [name, value] of Object.entries(QUEUE)) undo.push(override(join(this.#sysfs, "queue", name), value));
  }

  limit({ latencyUs, iops, megabytesPerSecond }: DiskLimits): void {
    const nsEach = (perSecond: number) => (perSecond === 0 ? 0 : 1e9 / perSecond);
    const limits = Float64Array.of(latencyUs * 1000, nsEach(iops), nsEach(megabytesPerSecond * 1e6));
    writeFileSync(this.#limitsFile, limits, { flag: "r+" });
  }

  /** From now on, its files stay in the page cache. */
  pin(): void {
    this.#pinning ??= start([compiled("pin-files"), this.directory]);
  }

  /** Takes its files out of the page cache, as a reboot does. */
  evict(): void {
    must("sync", "--file-system", this.directory);
    dropCaches(this.directory);
  }

  /** The requests that it has answered, and the bytes of the writes. */
  counts(): Readonly<Record<"reads" | "writes" | "writtenBytes", number>> {
    // Source: Linux, Documentation/block/stat.rst.
    const fields = readFileSync(join(this.#sysfs, "stat"), "latin1").trim().split(/ +/);
    return { reads: Number(fields[0]), writes: Number(fields[4]), writtenBytes: Number(fields[6]) * SECTOR_BYTES };
  }

  /** Resolves when nothing writes to it in the background any more, or after a minute. */
  async untilQuiet(): Promise<void> {
    const writtenBytes = () => {
      must("sync", "--file-system", this.directory);
      return this.counts().writtenBytes;
    };
    for (let pauses = 0; pauses < QUIET.pausesMax; pauses++) {
      const before = writtenBytes();
      await sleep(QUIET.pauseMs);
      if (writtenBytes() - before <= QUIET.bytesMax) return;
    }
  }
}

/** @returns A function that restores the value. */
function override(path: string, value: string): () => void {
  // A file with choices shows the present one in brackets.
  const before = readFileSync(path, "latin1").replace(/.*\[(.*)\].*/s, "$1");
  writeFileSync(path, value);
  return () => writeFileSync(path, before);
}

function compiled(name: string): string {
  programs ??= makeDirectory(undefined);
  const program = join(programs, name);
  const source = fileURLToPath(new URL(`../disk/${name}.c`, import.meta.url));
  if (!existsSync(program)) must("cc", "-O2", "-o", program, source);
  return program;
}

function must(program: string, ...words: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, words, { encoding: "utf8" });
  if (status === 0) return stdout.trim();
  const why = error?.message ?? stderr.trim();
  throw new NotRun(`a slow disk needs Linux, root, cc, FUSE, losetup and mkfs.ext4 1.47; ${program}: ${why}`);
}
