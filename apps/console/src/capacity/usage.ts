/** Turns gauges into rows of "used, of a limit". The thresholds are those of the shipped alerts. */
import type { CapacityAnswer } from "@rookery/admin/internal/console";
import { bytes, count } from "../shared/words.ts";

export interface Usage {
  readonly name: string;
  readonly hint: string;
  readonly used: string;
  readonly limit: string | undefined;
  /** From 0 to 1; undefined without a limit. */
  readonly share: number | undefined;
  readonly isHigh: boolean;
}

type Gauges = CapacityAnswer["gauges"];

const SEQUENCE_END = 2 ** 31 - 1;
const NEVER = Number.POSITIVE_INFINITY;
/** The gauge's prefix, the name, a hint, and the share above which it needs attention. */
const CONSUMERS = [
  ["process", "Process", "without mapped files; the limit is the container's or the machine's", 0.9],
  ["heap", "JavaScript heap", "holds watches and the znode cache", 0.85],
  ["watch", "Watches", "watchBytesMax", 0.8],
  ["cache", "Znode cache", "about 100,000 znodes at most, unless cacheBytesMax is set; a full cache is normal", NEVER],
  ["unread", "Unread replies", "unreadBytesMax", 0.5],
  ["long_reply", "Long replies", "longReplyBytesMax", NEVER],
  ["write", "Writes in flight", "writers wait when there are too many", NEVER],
] as const;

export function diskUsage(gauges: Gauges): Usage[] {
  return [
    ...row("Free disk space", "on the data directory's disk", gauges.disk_free_bytes),
    ...row("Used pages", "of the state file", gauges.state_used_bytes),
    ...row("Free pages", "reused by new data, released by a compaction", gauges.state_free_bytes),
    ...row("Transaction log", "shrinks when the disk fills", gauges.log_bytes),
  ];
}

export function memoryUsage(gauges: Gauges): Usage[] {
  return CONSUMERS.flatMap(([prefix, name, hint, high]) =>
    row(name, hint, gauges[`${prefix}_memory_bytes`], gauges[`${prefix}_memory_bytes_max`], high),
  );
}

export function otherUsage(gauges: Gauges): Usage[] {
  const { open_file_descriptor_count: open, max_file_descriptor_count: most, max_sequence_counter: counter } = gauges;
  const sequence = ["Highest sequence counter", "of the parents that get sequential znodes"] as const;
  return [
    ...row("File descriptors", "files and connections; ulimit -n", open, most, 0.85, count),
    ...(gauges.leads === 1
      ? row(...sequence, counter, SEQUENCE_END, 0.5, count)
      : row(sequence[0], "only the leader knows it", 0, undefined, NEVER, () => "–")),
  ];
}

/** No row for what the server cannot measure, which it reports as −1 or not at all. */
function row(name: string, hint: string, used = -1, limit = -1, high = NEVER, format = bytes): Usage[] {
  if (used < 0) return [];
  const share = limit > 0 ? Math.min(1, used / limit) : undefined;
  const isHigh = share !== undefined && share > high;
  return [{ name, hint, used: format(used), limit: share === undefined ? undefined : format(limit), share, isHigh }];
}
