/**
 * Finds out how much memory the process may use. Node reads only the limit of the process's own control group, but a
 * systemd slice, an ECS task or a pod sets it on an ancestor. Source: Linux, Documentation/admin-guide/cgroup-v2.rst
 * and cgroup-v1/memory.rst.
 */
import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";
import { mountsIn } from "./mounts.ts";

/** Returns a file's text, or an empty one if it cannot be read. */
type Read = (path: string) => string;

/** The lowest limit of the process's control group and that group's ancestors, or the machine's memory, in bytes. */
export function memoryLimit(): number {
  // Without a control group's limit, Node answers 0, undefined or a huge number, depending on its version.
  const own = process.constrainedMemory() || Number.POSITIVE_INFINITY;
  return Math.min(totalmem(), own, controlGroupLimit(readText));
}

/**
 * The process's resident memory without mapped files, in bytes. The kernel can drop those, so they near the limit on a
 * healthy server.
 */
export function anonymousBytes(read: Read = readText): number {
  // Only Linux has this file.
  const [, kibibytes] = /^RssAnon:\s+(\d+)/m.exec(read("/proc/self/status")) ?? [];
  if (kibibytes !== undefined) return 1024 * Number(kibibytes);
  // `process.memoryUsage` opens a file too, and would throw in a timer when the process is out of file descriptors.
  const heap = getHeapStatistics();
  return heap.total_heap_size + heap.external_memory;
}

/**
 * The lowest memory limit on the way from the process's control group to the root, in bytes. Infinite if none is set.
 */
export function controlGroupLimit(read: Read): number {
  const limits = [...groupsAbove(read)].flatMap(({ isUnified, isOwn, file }) => {
    // Above memory.high the kernel stalls the process, which has no swap to give way to.
    if (isUnified) return [Number(file("memory.max")), Number(file("memory.high"))];
    // Version 1 also reports the limits of ancestors that the mount hides.
    const hidden = isOwn ? fieldOf(file("memory.stat"), "hierarchical_memory_limit") : 0;
    return [Number(file("memory.limit_in_bytes")), hidden];
  });
  return Math.min(...limits.filter((bytes) => bytes > 0));
}

/** A control group's hard limit, and what all its processes hold apart from cached files, in bytes. */
export interface GroupMemory {
  readonly limitBytes: number;
  readonly usedBytes: number;
}

/** Returns a function that measures each group of the process whose limit is below the machine's memory. */
export function groupGauge(read: Read = readText, machineBytes = totalmem()): () => GroupMemory[] {
  const limited = [...groupsAbove(read)].flatMap(({ isUnified, file }) => {
    const limitBytes = Number(file(isUnified ? "memory.max" : "memory.limit_in_bytes"));
    return limitBytes > 0 && limitBytes < machineBytes ? [{ isUnified, file, limitBytes }] : [];
  });
  return () =>
    limited.map(({ isUnified, file, limitBytes }) => {
      const stat = file("memory.stat");
      // Apart from socket buffers, the kernel's own memory is left out, since most of it is cache, too.
      const held = isUnified ? ["anon", "shmem", "sock"] : ["total_rss", "total_shmem"];
      return { limitBytes, usedBytes: held.reduce((sum, name) => sum + fieldOf(stat, name), 0) };
    });
}

/**
 * Returns a function that measures the socket buffers that count towards the process's limit, in bytes. Only cgroup v2
 * counts them, for all processes of the nearest group with the memory controller. The machine's root is no such group.
 */
export function socketGauge(read: Read = readText): () => number {
  const charged = [...groupsAbove(read)].find(({ isUnified, file }) => isUnified && file("memory.max") !== "");
  return () => (charged === undefined ? 0 : fieldOf(charged.file("memory.stat"), "sock"));
}

function fieldOf(stat: string, name: string): number {
  return Number(new RegExp(`^${name} (\\d+)$`, "m").exec(stat)?.[1] ?? 0);
}

/** The process's own control group, and those above it that its mounts show. */
function* groupsAbove(read: Read) {
  const groups = read("/proc/self/cgroup");
  for (const { isUnified, root, directory } of memoryMounts(read("/proc/self/mountinfo"))) {
    const group = (isUnified ? /^0::(.*)$/m : /^\d+:(?:[^:\n]*,)?memory(?:,[^:\n]*)?:(.*)$/m).exec(groups)?.[1];
    if (group === undefined) continue;
    // A container's mount shows only a subtree. If the group's path lies outside it, the mount's root is the group.
    const names = `${group}/`.startsWith(root.replace(/\/?$/, "/")) ? group.slice(root.length).split("/") : [];
    const below = names.filter((name) => name !== "");
    for (let depth = below.length; depth >= 0; depth--) {
      const file = (name: string) => read([directory, ...below.slice(0, depth), name].join("/"));
      yield { isUnified, isOwn: depth === below.length, file };
    }
  }
}

/** The mounts of control groups that can have the memory controller. */
function* memoryMounts(mountinfo: string) {
  for (const { type, options, root, directory } of mountsIn(mountinfo)) {
    if (type === "cgroup2" || (type === "cgroup" && options.includes("memory")))
      yield { isUnified: type === "cgroup2", root, directory };
  }
}

function readText(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
