import { execFileSync } from "node:child_process";
import { createReadStream } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { AuditFile } from "./file.ts";

// With one pipe buffer for each write, a busy server would drop lines although its reader is fast enough.
it.runIf(process.platform === "linux")("an audit file that is a pipe takes a large batch in one write", async () => {
  const path = join(testDirectory(), "pipe");
  execFileSync("mkfifo", [path]);
  const read = buffer(createReadStream(path));
  const file = new AuditFile(path, 1 << 30, 1);
  const batch = Buffer.alloc(4 << 20, "line\n");
  const written = await file.append(batch).finally(() => file.close());
  expect([written, (await read).length]).toEqual([batch.length, batch.length]);
});
