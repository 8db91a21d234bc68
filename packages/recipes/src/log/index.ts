export { LogFencedError, LogTruncatedError } from "./errors.ts";
export type { WriterState } from "./layout.ts";
export { Log } from "./log.ts";
export type {
  AppendOptions,
  Fencing,
  LogBounds,
  LogCodec,
  LogEntry,
  LogOptions,
  LogRetention,
  LogStart,
  ReadOptions,
  TailOptions,
} from "./options.ts";
