import { describe, expect, it } from "vitest";
import { LogBacklog } from "./log-backlog.ts";
import { LogWriter } from "./log-writer.ts";

const lineOf = (number: number) => `${`${number}`.padEnd(999)}\n`;

/** A destination that takes `space` bytes and then fails with `code`, on a clock that only the test moves. */
class Rig {
  text = "";
  space = 0;
  code = "EAGAIN";
  nowMs = 0;
  onSleep = () => {};
  readonly backlog = new LogBacklog((lost) => `dropped ${lost}\n`);
  readonly writer: LogWriter;
  private readonly timers: (() => void)[] = [];

  constructor() {
    this.writer = new LogWriter(this.backlog, (bytes) => this.take(bytes), {
      nowMs: () => this.nowMs,
      after: (_, task) => void this.timers.push(task),
      sleep: (ms) => {
        this.nowMs += ms;
        this.onSleep();
      },
    });
  }

  get lines(): string[] {
    return this.text.split("\n").map((line) => line.trimEnd());
  }

  log(line: string): void {
    this.backlog.addLog(line);
    this.writer.wake();
  }

  audit(line: string): void {
    this.backlog.addAudit(line);
    this.writer.wake();
  }

  recover(): void {
    this.space = Number.POSITIVE_INFINITY;
    for (const task of this.timers.splice(0)) task();
  }

  take(bytes: Buffer): number {
    if (this.space === 0) throw Object.assign(new Error(this.code), { code: this.code });
    const count = Math.min(this.space, bytes.length);
    this.space -= count;
    this.text += bytes.toString("latin1", 0, count);
    return count;
  }
}

describe("a log that cannot be written", () => {
  it.each(["EAGAIN", "ENOSPC", "EPIPE"])("continues by itself after %s, and says how many lines it lost", (code) => {
    const rig = new Rig();
    rig.code = code;
    for (let number = 0; number < 3000; number++) rig.log(lineOf(number));
    rig.recover();
    // The first line was being written. 1 MiB holds 1,048 of the others.
    const kept = Array.from({ length: 1048 }, (_, at) => `${1952 + at}`);
    expect(rig.lines).toEqual(["0", "dropped 1951", ...kept, ""]);
  });

  it("keeps its newest line, however long that is", () => {
    const rig = new Rig();
    const long = "x".repeat(2 << 20);
    for (const line of ["first", "second", long]) rig.log(`${line}\n`);
    rig.recover();
    expect(rig.text === `first\ndropped 1\n${long}\n`).toBe(true);
  });

  it("completes a line of the audit log, and then puts its own lines first", () => {
    const rig = new Rig();
    rig.space = 3;
    rig.audit("audit 1\n");
    rig.audit("audit 2\n");
    rig.log("warning\n");
    expect([rig.backlog.auditBytes, rig.writer.unwrittenLog]).toEqual([8, "warning\n"]);
    rig.recover();
    expect(rig.lines).toEqual(["audit 1", "warning", "audit 2", ""]);
  });
});

describe("an exit", () => {
  it.each([
    ["a stalled reader", "EAGAIN", true, 5000],
    ["a stalled reader, after a second signal", "EAGAIN", false, 0],
    ["a full disk", "ENOSPC", true, 0],
    ["a reader that has gone", "EPIPE", true, 0],
  ])("gives up on %s, and knows what is unwritten", (_, code, mayWait, waitedMs) => {
    const rig = new Rig();
    rig.code = code;
    rig.log("warning\n");
    rig.log("reason\n");
    rig.writer.flush(mayWait);
    expect([rig.nowMs, rig.writer.unwrittenLog]).toEqual([waitedMs, "warning\nreason\n"]);
  });

  it.each([
    [10, true],
    [100, false],
  ])("waits up to 20 s for a reader that takes a line a second: of %i lines it gets all: %s", (count, getsAll) => {
    const rig = new Rig();
    for (let number = 0; number < count; number++) rig.log(lineOf(number));
    rig.onSleep = () => {
      if (rig.nowMs % 1000 === 0) rig.space = 1000;
    };
    rig.writer.flush(true);
    expect([rig.nowMs, rig.writer.unwrittenLog === ""]).toEqual([getsAll ? 10_000 : 20_000, getsAll]);
  });
});
