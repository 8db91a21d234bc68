/** Memory, disk and logs. */
import { DEFAULT_OPTIONS } from "@rookery/server/internal/settings";
import * as z from "zod";
import { byteCount, inBytes, isYes, kind, logLevel, oneOf, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

export const OPERATION = {
  cacheBytesMax: setting(byteCount(), {
    group: "Operation",
    protection: "none",
    to: "cacheBytesMax",
    fallback: `${inBytes(DEFAULT_OPTIONS.cacheBytesMax)} (nominal; scales with the memory)`,
    help: "Approximate memory for the znode cache. Other znodes stay on disk.",
    ours: true,
  }),
  watchBytesMax: setting(byteCount(), {
    group: "Operation",
    protection: "none",
    to: "watchBytesMax",
    fallback: `${inBytes(DEFAULT_OPTIONS.watchBytesMax)} (nominal; scales with the memory)`,
    help: "Memory for the watches of all clients. Near it, the clients that hold the most get OPERATIONTIMEOUT for new watches. At it, the largest holder is disconnected.",
    ours: true,
  }),
  longReplyBytesMax: setting(byteCount(), {
    group: "Operation",
    protection: "none",
    to: "longReplyBytesMax",
    fallback: `${inBytes(DEFAULT_OPTIONS.longReplyBytesMax)} (nominal; scales with the memory)`,
    help: "Memory for unread large replies of all clients, such as values and lists of children. A value that many clients read counts once. Above it, large reads wait.",
    ours: true,
  }),
  logBytesMax: setting(byteCount(128 << 20), {
    group: "Operation",
    protection: "none",
    to: "engine.logBytesMax",
    fallback: "512m",
    help: "Bytes of log retained for incremental backups and lagging servers. Older entries are removed once they are in the state. With a larger value, backups cover a higher write rate, and a server can be down for longer and still catch up from the log.",
    ours: true,
  }),
  diskReserveBytes: setting(byteCount(8 << 20), {
    group: "Operation",
    protection: "none",
    to: "engine.lowBytes",
    fallback: "64m",
    help: "Disk space reserved for deletes. With less free space, writes of new data are rejected.",
    ours: true,
  }),
  preAllocSize: setting(wholeNumber("KiB", 0), {
    group: "Operation",
    protection: "none",
    to: "engine.segmentBytes",
    as: segmentBytesOf,
    fallback: "65536",
    help: "Size of the log's files, in KiB, from 1024 to 262144. Each is preallocated. They are smaller on a disk that is nearly full.",
  }),
  forceSync: setting(oneOf(["yes", "no"], "yes"), {
    group: "Operation",
    protection: "restricts",
    to: "engine.forceSync",
    as: isYes,
    fallback: "yes",
    help:
      "Whether the log is flushed before a write is acknowledged. no is for test clusters: a crash of the machine can then lose acknowledged " +
      "writes and corrupt the log. Only the default storage engine obeys it.",
  }),
  strictConfig: setting(trueOrFalse(), {
    group: "Operation",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help: "Reject all unknown keys, environment variables and four-letter words. Without it, only mistakes in protective settings stop the start.",
    ours: true,
  }),
  ignoreEnvScripts: setting(trueOrFalse(), {
    group: "Operation",
    protection: "permits",
    to: "program",
    fallback: "false",
    help: "Do not run zookeeper-env.sh, java.env and Debian's environment beside the configuration file. It has no effect as a JVM flag.",
    ours: true,
  }),
  rotatedLogFile: setting(kind(z.string().min(1), "the path of a file", "file"), {
    group: "Operation",
    protection: "none",
    to: "program",
    fallback: "none",
    help: "The file to which the server's output is appended. Above 64 MiB its content moves to FILE.1. zkServer.sh start sets this.",
    ours: true,
  }),
  logLevel: setting(logLevel(), {
    group: "Operation",
    protection: "none",
    to: "program",
    fallback: "info",
    help: "Minimum log level, in any case. Logback's TRACE means debug, and OFF silent. Logs are JSON on standard error.",
    ours: true,
  }),
};

/**
 * ZooKeeper accepts any number, and 0 for no preallocation. Here a number outside the range is clamped.
 */
function segmentBytesOf(kib: number): number {
  return kib === 0 ? 64 << 20 : Math.min(Math.max(Math.ceil(kib / 4) * 4, 1024), 262_144) * 1024;
}
