/**
 * Writes the audit log to standard error, or to a file that is rotated by size.
 * **Invariant**: a bounded number of bytes is buffered for a slow disk or reader. Further lines are dropped, counted,
 * and reported in the server's own log.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { Logger } from "../logger.ts";
import { type AuditEvent, type AuditLog, auditJson, auditLine } from "./event.ts";
import { AuditFile } from "./file.ts";

export interface AuditSinkOptions {
  /** Undefined means standard error. */
  readonly file: string | undefined;
  /** Takes the place of `process.stderr`. @internal */
  readonly stream?: { readonly writableLength: number; write(line: string): unknown } | undefined;
  readonly format: "text" | "json";
  /**
   * The size in bytes at which the file is rotated, and how many old files are kept, with names such as `audit.log.1`.
   */
  readonly fileBytesMax: number;
  readonly filesKept: number;
}

export interface AuditSink extends AuditLog {
  /** Resolves when everything is written, or after a short timeout. */
  close(): Promise<void>;
}

const WAITING_BYTES_MAX = 8 << 20;
const CLOSE_MS = 2000;
const RETRY_MS = 5000;
/**
 * The pause after each write, in milliseconds. It batches lines, and bounds how often a busy server checks whether the
 * file was moved.
 */
const BATCH_PAUSE_MS = 5;

/** Rejects with the system's error if the file cannot be written. */
export async function openAuditSink(options: AuditSinkOptions, logger: Logger): Promise<AuditSink> {
  const { file, format } = options;
  const line = format === "json" ? auditJson : auditLine;
  if (file === undefined) return streamSink(options.stream ?? process.stderr, line, logger);
  const opened = new AuditFile(file, options.fileBytesMax, options.filesKept);
  await opened.open();
  return new FileSink(opened, line, logger);
}

/** Writes to a stream that somebody else owns and closes. */
export function streamSink(
  stream: NonNullable<AuditSinkOptions["stream"]>,
  line: (event: AuditEvent, at: Date) => string,
  logger: Logger,
): AuditSink {
  const dropped = new DroppedLines(logger, "standard error");
  return {
    write(event) {
      if (stream.writableLength >= WAITING_BYTES_MAX) {
        dropped.add();
        return;
      }
      dropped.report();
      stream.write(line(event, new Date()));
    },
    close: async () => dropped.report(),
  };
}

/**
 * Counts dropped lines. Logs an error when the first one is dropped, and another with their number when the audit log
 * recovers.
 */
class DroppedLines {
  private readonly logger: Logger;
  private readonly file: string;
  private lost = 0;

  constructor(logger: Logger, file: string) {
    this.logger = logger;
    this.file = file;
  }

  add(lines = 1): void {
    this.lost += lines;
    if (lines > 0 && this.lost === lines)
      this.logger.error(
        { code: "AUDIT_LOG_OVERFLOW", file: this.file },
        "the audit log's destination is too slow; dropping lines",
      );
  }

  report(): void {
    if (this.lost === 0) return;
    this.logger.error(
      { code: "AUDIT_LINES_DROPPED", file: this.file, lost: this.lost },
      "audit log lines were dropped",
    );
    this.lost = 0;
  }
}

class FileSink implements AuditSink {
  private readonly file: AuditFile;
  private readonly line: (event: AuditEvent, at: Date) => string;
  private readonly logger: Logger;
  private readonly dropped: DroppedLines;
  /** What is being written, and the lines that have come since. A write that fails loses neither. */
  private batch = Buffer.alloc(0);
  private waiting = "";
  private writing: Promise<void> | undefined;
  private closed = false;

  constructor(file: AuditFile, line: FileSink["line"], logger: Logger) {
    this.file = file;
    this.line = line;
    this.logger = logger;
    this.dropped = new DroppedLines(logger, file.path);
  }

  write(event: AuditEvent): void {
    if (this.closed || this.batch.length + this.waiting.length > WAITING_BYTES_MAX) {
      this.dropped.add();
      return;
    }
    this.dropped.report();
    this.waiting += this.line(event, new Date());
    this.writing ??= this.writeAll();
  }

  private async writeAll(): Promise<void> {
    while (!this.closed && this.batch.length + this.waiting.length > 0) {
      if (this.batch.length === 0) [this.batch, this.waiting] = [Buffer.from(this.waiting), ""];
      try {
        this.batch = this.batch.subarray(await this.file.append(this.batch));
        if (this.batch.length === 0) await this.file.rotateIfFull();
        await pause(BATCH_PAUSE_MS);
      } catch (error) {
        const fields = { file: this.file.path, error: (error as Error).message };
        this.logger.error({ code: "AUDIT_WRITE_FAILED", ...fields }, "cannot write the audit log; retrying");
        await this.file.close().catch(() => {});
        await pause(RETRY_MS, undefined, { ref: false });
      }
    }
    this.writing = undefined;
  }

  async close(): Promise<void> {
    if (this.closed) return;
    const timeout = new AbortController();
    const late = pause(CLOSE_MS, undefined, { signal: timeout.signal });
    await Promise.race([this.writing, late]);
    this.closed = true;
    await Promise.race([this.file.close().catch(() => {}), late]);
    timeout.abort();
    this.dropped.add(`${this.batch}${this.waiting}`.split("\n").length - 1);
    this.dropped.report();
  }
}
