/**
 * The lines that wait for standard error. The server's log and the audit log share it, so that no line is written into
 * the middle of another.
 *
 * **Invariant**: the newest line of the server's log is never dropped, since it may be the reason for an exit. Beyond
 * the bound, the oldest ones go, and a line in their place says how many. The audit log bounds its own lines.
 */

const LOG_BYTES_MAX = 1 << 20;

/** Complete lines for one write. */
export interface Batch {
  readonly text: string;
  /** The part of `text` that is not from the audit log. */
  readonly logText: string;
}

export class LogBacklog {
  private readonly log = new Lines();
  private readonly audit = new Lines();
  private dropped = 0;

  /** @param droppedLine - Makes the line that reports so many dropped ones. */
  constructor(private readonly droppedLine: (lost: number) => string) {}

  get auditBytes(): number {
    return this.audit.bytes;
  }

  get isEmpty(): boolean {
    return this.log.bytes + this.audit.bytes === 0;
  }

  addLog(line: string): void {
    this.log.add(line);
    while (this.log.bytes > LOG_BYTES_MAX && this.log.count > 1) {
      this.log.take(0);
      this.dropped++;
    }
  }

  addAudit(line: string): void {
    this.audit.add(line);
  }

  /**
   * Removes lines of up to `bytesMax` in all, or one longer line. The server's log comes first, so that the reason for
   * an exit does not wait behind the audit log.
   */
  take(bytesMax: number): Batch {
    if (this.dropped > 0) {
      const text = this.droppedLine(this.dropped);
      this.dropped = 0;
      // Lines follow in the same batch. Otherwise a reader that is too slow would get nothing but these reports.
      const logText = text + this.log.take(bytesMax - Buffer.byteLength(text));
      return { text: logText, logText };
    }
    if (this.log.count === 0) return { text: this.audit.take(bytesMax), logText: "" };
    const logText = this.log.take(bytesMax);
    return { text: logText, logText };
  }

  /** The lines of the server's log that wait. */
  get logText(): string {
    return this.log.text;
  }
}

class Lines {
  bytes = 0;
  private readonly lines: string[] = [];

  get count(): number {
    return this.lines.length;
  }

  get text(): string {
    return this.lines.join("");
  }

  add(line: string): void {
    this.lines.push(line);
    this.bytes += Buffer.byteLength(line);
  }

  /** Removes the oldest line, and as many further ones as fit into `bytesMax` with it. */
  take(bytesMax: number): string {
    let count = 0;
    let bytes = 0;
    for (const line of this.lines) {
      const next = bytes + Buffer.byteLength(line);
      if (count > 0 && next > bytesMax) break;
      bytes = next;
      count++;
    }
    this.bytes -= bytes;
    return this.lines.splice(0, count).join("");
  }
}
