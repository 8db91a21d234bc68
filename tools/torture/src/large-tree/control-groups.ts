/** Limits a server's memory and disk with control groups of version 1, below those of this process. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { atExit } from "@rookery/testkit/cleanup";
import { NotRun } from "@rookery/testkit/process";

export interface GroupLimits {
  readonly memoryBytes: number;
  /** A directory on the disk that is throttled. */
  readonly directory: string;
  readonly readsPerSecond: number;
  readonly readBytesPerSecond: number;
}

/** Returns the words that run a command within the limits. The groups are removed when this process ends. */
export function limitedBy(name: string, limits: GroupLimits): readonly [string, ...string[]] {
  const { dev } = statSync(limits.directory);
  const device = `${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`;
  const groups = [
    group("memory", name, { limit_in_bytes: limits.memoryBytes }),
    group("blkio", name, {
      "throttle.read_iops_device": `${device} ${limits.readsPerSecond}`,
      "throttle.read_bps_device": `${device} ${limits.readBytesPerSecond}`,
    }),
  ];
  const script = 'echo $$ > "$1/cgroup.procs" && echo $$ > "$2/cgroup.procs" && shift 2 && exec "$@"';
  return ["sh", "-c", script, "sh", ...groups];
}

/** Takes the files of a directory out of the page cache, as a reboot does. */
export function dropCaches(directory: string): void {
  execFileSync("find", [
    directory,
    "-type",
    "f",
    "-exec",
    "dd",
    "if={}",
    "iflag=nocache",
    "count=0",
    "status=none",
    ";",
  ]);
}

function group(controller: string, name: string, values: Readonly<Record<string, string | number>>): string {
  try {
    const own = new RegExp(`^\\d+:${controller}:(.*)$`, "m").exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
    if (own === undefined) throw new Error(`no controller ${controller}`);
    const path = join("/sys/fs/cgroup", controller, own, name);
    mkdirSync(path);
    atExit(() => rmdirSync(path));
    for (const [key, value] of Object.entries(values)) writeFileSync(join(path, `${controller}.${key}`), `${value}`);
    return path;
  } catch (cause) {
    const needs = "root, control groups of version 1, and a temporary directory on a whole block device";
    throw new NotRun(`needs ${needs}: ${(cause as Error).message}`);
  }
}
