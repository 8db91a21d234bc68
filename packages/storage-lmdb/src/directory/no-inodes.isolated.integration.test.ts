import { promises as fs, linkSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterEach, describe, expect, it, vi } from "vitest";
import { openLmdbEngine } from "../index.ts";
import { realFiles } from "./files.ts";
import { lockDirectory } from "./lock.ts";

const noInode = () => Promise.reject(Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" }));

afterEach(() => void vi.restoreAllMocks());

/** Binds `lock` as a process in another network namespace would. Closing it leaves the file, as a kill does. */
async function foreignLock(directory: string): Promise<() => Promise<unknown>> {
  const server = createServer((socket) => socket.end("77"));
  await new Promise<void>((resolve) => server.listen(join(directory, "s"), resolve));
  linkSync(join(directory, "s"), join(directory, "lock"));
  rmSync(join(directory, "s"));
  return () => new Promise((resolve) => server.close(resolve));
}

describe.runIf(process.platform === "linux")("a disk without a free inode", () => {
  // kills mutation: lock-needs-no-inode
  it("the lock takes the place of a dead holder's file, and never that of a living one", async () => {
    const directory = testDirectory();
    const kill = await foreignLock(directory);
    vi.spyOn(fs, "link").mockImplementation(noInode);
    await expect(lockDirectory(directory)).rejects.toThrow("process 77 has");
    await kill();
    const lock = await lockDirectory(directory);
    expect(readdirSync(directory)).toEqual(["lock"]);
    await lock.release();
    expect(readdirSync(directory)).toEqual([]);
  });

  // kills mutation: probe-needs-no-inode
  it("an existing directory opens", async () => {
    const options = { directory: testDirectory(), tables: ["t"], segmentBytes: 16_384, spaceIntervalMs: 0 };
    await (await openLmdbEngine(options)).close();
    const open: typeof realFiles.open = (path, mode) => (mode === "create" ? noInode() : realFiles.open(path, mode));
    await using engine = await openLmdbEngine({ ...options, files: { ...realFiles, open } });
    expect(engine.recovery.created).toBe(false);
  });
});
