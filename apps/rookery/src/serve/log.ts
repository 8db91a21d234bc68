/**
 * The server's own log: lines of JSON on standard error.
 * **Invariant**: serving never waits for the log's reader, and an exit waits for it for a bounded time.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { AuditSinkOptions } from "@rookery/server/internal";
import { type Logger, type LoggerOptions, pino, stdTimeFunctions } from "pino";
import { redirectStandardError } from "../standard-streams.ts";
import { reportExitRecord, saveExitRecord } from "./exit-record.ts";
import { LogBacklog } from "./log-backlog.ts";
import { standardError } from "./log-destination.ts";
import { LogRate } from "./log-rate.ts";
import { type Clock, LogWriter } from "./log-writer.ts";

/** The exit codes after a second SIGINT or SIGTERM, with which an operator asks not to wait. */
const IMPATIENT_CODES = [130, 143];
/** How long an exit waits for standard output, which has only the line that says that the server is ready. */
const STANDARD_OUTPUT_MS = 1000;

const CLOCK: Clock = {
  nowMs: () => performance.now(),
  after: (ms, task) => void setTimeout(task, ms).unref(),
  sleep: (ms) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms),
};

/** The process's standard error. */
class Output {
  readonly backlog = new LogBacklog(droppedLine);
  readonly writer = new LogWriter(this.backlog, standardError(), CLOCK);
  /** Where to save the reason for a fatal exit. Undefined until the process holds a data directory. */
  directory: string | undefined;

  constructor() {
    redirectStandardError(this);
    process.once("exit", (code) => {
      this.writer.flush(!IMPATIENT_CODES.includes(code));
      this.saveUnwritten(code);
    });
  }

  write(line: string): void {
    this.backlog.addLog(line);
    this.writer.wake();
  }

  async finish(flushing: Promise<unknown>): Promise<void> {
    await Promise.race([flushing, pause(STANDARD_OUTPUT_MS)]);
  }

  private saveUnwritten(code: number): void {
    const { unwrittenLog } = this.writer;
    if (code === 0 || IMPATIENT_CODES.includes(code) || unwrittenLog === "") return;
    if (this.directory !== undefined) saveExitRecord(this.directory, unwrittenLog);
  }
}

/** Undefined until a log is open. */
let output: Output | undefined;

export function openLog(level: string): Logger {
  output ??= new Output();
  const rate = new LogRate(CLOCK, (event, suppressed) =>
    logger.warn(
      { code: "LOG_LINES_SUPPRESSED", event, suppressed },
      "an event was too frequent to log each occurrence",
    ),
  );
  const logger: Logger = loggerOn(output, level, {
    logMethod(line, write, lineLevel) {
      const isBounded = lineLevel === logger.levels.values.info && !logger.isLevelEnabled("debug");
      if (!isBounded || rate.admits(`${(line[0] as { readonly code?: string }).code}`)) write.apply(this, line);
    },
  });
  // This must come before the output's last flush.
  process.prependOnceListener("exit", () => rate.flush());
  return logger;
}

/** Where an audit log without a file goes. */
export function auditStream(): AuditSinkOptions["stream"] {
  if (output === undefined) return undefined;
  const { backlog, writer } = output;
  return {
    get writableLength() {
      return backlog.auditBytes;
    },
    write(line) {
      backlog.addAudit(line);
      writer.wake();
    },
  };
}

/** Logs why the previous process failed, if it could not, and lets this one do the same. Needs the directory's lock. */
export async function keepExitReasonIn(directory: string, logger: Logger): Promise<void> {
  if (output === undefined) return;
  const { writer } = output;
  output.directory = directory;
  await reportExitRecord(directory, logger, () => writer.drained());
}

function loggerOn(stream: { write(line: string): void }, level: string, hooks: LoggerOptions["hooks"] = {}): Logger {
  const formatters = { level: (label: string) => ({ level: label }) };
  return pino({ level, base: { pid: process.pid }, timestamp: stdTimeFunctions.isoTime, formatters, hooks }, stream);
}

function droppedLine(lost: number): string {
  const lines: string[] = [];
  const logger = loggerOn({ write: (line) => void lines.push(line) }, "error");
  logger.error(
    { code: "LOG_LINES_DROPPED", lost },
    "log lines were dropped: the reader of standard error was too slow, or its disk was full",
  );
  return lines.join("");
}
