/** Limits a server's memory and disk with control groups of version 1, below those of this process. */
import { createCgroup, createReadThrottle } from "@rookery/testkit/cgroups";

export interface GroupLimits {
  readonly memoryBytes: number;
  /** A directory on the disk that is throttled. */
  readonly directory: string;
  readonly readsPerSecond: number;
  readonly readBytesPerSecond: number;
}

/** Returns the words that run a command within the limits. The groups are removed when this process ends. */
export function limitedBy(name: string, limits: GroupLimits): readonly [string, ...string[]] {
  const groups = [
    createCgroup(name, limits.memoryBytes / 2 ** 20),
    createReadThrottle(name, limits.directory, limits.readsPerSecond, limits.readBytesPerSecond),
  ].map(({ path }) => path);
  const script = 'echo $$ > "$1/cgroup.procs" && echo $$ > "$2/cgroup.procs" && shift 2 && exec "$@"';
  return ["sh", "-c", script, "sh", ...groups];
}
