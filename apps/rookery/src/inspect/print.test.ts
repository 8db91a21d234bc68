import { once } from "node:events";
import { PassThrough, Writable } from "node:stream";
import { expect, it } from "vitest";
import { printLines } from "./print.ts";

const LINE = "x".repeat(999);

function rig(lines: number, code?: string) {
  const seen = { made: 0, read: 0, aheadMax: 0 };
  const output = new Writable({
    write(chunk: Buffer, _encoding, done) {
      setImmediate(() => {
        seen.read += chunk.length / 1000;
        done(code === undefined ? null : Object.assign(new Error(code), { code }));
      });
    },
  }).on("error", () => {});
  async function* made() {
    while (seen.made < lines) {
      seen.aheadMax = Math.max(seen.aheadMax, ++seen.made - seen.read);
      yield LINE;
    }
    throw new Error("the log is corrupt");
  }
  return { seen, printing: printLines(made(), output) };
}

it("lines are made only as fast as they are read, and all that precede an error are printed", async () => {
  const { seen, printing } = rig(1000);
  await expect(printing).rejects.toThrow("the log is corrupt");
  expect(seen.read).toBe(1000);
  // A pipe holds 64 KiB.
  expect(seen.aheadMax).toBeLessThan(64);
});

it("printing ends quietly when the reader has gone, and fails on a full disk", async () => {
  const { seen, printing } = rig(1000, "EPIPE");
  await printing;
  expect(seen.made).toBeLessThan(64);
  await expect(rig(1000, "ENOSPC").printing).rejects.toThrow("ENOSPC");
});

it("a line is printed while the search for the next one goes on", async () => {
  const output = new PassThrough({ encoding: "utf8" });
  const printed: string[] = [];
  async function* lines() {
    yield "first";
    printed.push(...(await once(output, "data")));
  }
  await printLines(lines(), output);
  expect(printed).toEqual(["first\n"]);
});
