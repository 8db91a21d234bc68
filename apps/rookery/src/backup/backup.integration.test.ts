/** `rookery backup` of a running server, by the socket in its directory. */
import { copyFile, mkdir, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { gunzipSync } from "node:zlib";
import { type Client, connect } from "@rookery/client";
import { type RunningServer, STATE_TABLES, startServer } from "@rookery/server";
import type { StorageEngine } from "@rookery/storage";
import { openLmdbEngine } from "@rookery/storage-lmdb";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { BackupService, type Control, openControl } from "../control/control.ts";
import { run as runProgram } from "../program.ts";
import { backup } from "./backup.ts";
import { restore, verify } from "./restore.ts";

let work: string;
let directory: string;
let target: string;
let engine: StorageEngine;
let server: RunningServer;
let zk: Client;
let control: Control;
/** Whether a leader answers. */
let hasLeader: boolean;

beforeEach(async () => {
  work = testDirectory();
  directory = join(work, "data");
  target = join(work, "backups/");
  await mkdir(directory);
  engine = await openLmdbEngine({ directory, tables: STATE_TABLES, segmentBytes: 1 << 20 });
  server = await startServer(engine, { clientPort: 0, tickTimeMs: 500 });
  zk = await connect(`127.0.0.1:${server.address.port}`);
  hasLeader = true;
  control = await openControl(
    directory,
    new BackupService(engine, async (timeoutMs) => (await server.commitConfirmed(timeoutMs)) && hasLeader),
  );
});

afterEach(async () => {
  await zk.close();
  await control.close();
  await server.stop();
});

function run(more: { incremental?: boolean; target?: string; keep?: number; compress?: boolean } = {}) {
  const signal = new AbortController().signal;
  return backup({ directory, target, incremental: false, compress: false, keep: undefined, signal, ...more });
}

async function restored(into: string, until: { timeMs?: number } = {}) {
  const signal = new AbortController().signal;
  const request = { from: [target], clusterId: undefined, sid: undefined, storageEngine: undefined, signal };
  return restore({ directory: join(work, into), until, ...request });
}

describe("a backup of a running server", { timeout: 120_000 }, () => {
  it("--keep leaves the files of another ensemble, and says how to remove them", async () => {
    await run();
    const [own = ""] = await readdir(target);
    const other = "0123456789abcdef";
    const foreign = ["2020", "2021"].map((year) =>
      own.replace(/-20\d\d(?=\d{4}T)/g, `-${year}`).replace(/-[0-9a-f]{16}-/, `-${other}-`),
    );
    for (const name of foreign) await copyFile(join(target, own), join(target, name));
    expect((await run()).note).toBeUndefined();
    const { line, note, problem } = await run({ keep: 1 });
    expect([line, problem]).toEqual([expect.stringContaining("Removed 2 older files"), undefined]);
    expect(note).toMatch(`${other} has 2 files`);
    expect(note).toMatch(`delete rookery-*-${other}-*`);
    expect((await readdir(target)).filter((name) => name.includes(other))).toEqual(foreign);
  });

  it("a count that can never prune is refused", async () => {
    await expect(run({ incremental: true, keep: 2 })).rejects.toThrow(/never prunes.*--keep 14d/);
  });

  it.each([
    ["--incremental", "--keep=2"],
    ["--keep", "2w"],
    ["--keep=14d", "--no-such-flag"],
  ])("the failure of a first backup is recorded for the alert: %s %s", async (...flags) => {
    const printing = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => printing.mockRestore());
    const recordedMs = async () => (await stat(join(directory, "last-backup"))).mtimeMs;
    const failing = () => runProgram(["backup", target, ...flags, "--data-dir", directory]);
    expect(await failing()).toBeGreaterThan(0);
    expect(await recordedMs()).toBe(1000);
    await run();
    const succeededMs = await recordedMs();
    expect(succeededMs).toBeGreaterThan(1000);
    await failing();
    expect(await recordedMs()).toBe(succeededMs);
  });

  it("concurrent backups run one at a time, and the directory restores the newest data", async () => {
    await zk.create("/orders", "first");
    await run();
    const runs = Array.from({ length: 6 }, (_, at) => run({ incremental: at % 2 === 0 }));
    await zk.set("/orders", "second");
    for (const { problem } of await Promise.all(runs)) expect(problem).toBeUndefined();
    expect((await run({ incremental: true })).problem).toBeUndefined();
    expect((await restored("again")).line).toMatch(/^Restored/);
    const lines: string[] = [];
    await verify(target, (line) => lines.push(line));
    expect(lines).toEqual([
      expect.stringMatching(/^20\S+ to 20\S+, zxid 0x\S+ to 0x\S+$/),
      expect.stringContaining("files"),
    ]);
  });

  it("the backup of a server without a leader is written, and reported as possibly stale", async () => {
    await zk.create("/orders", "first");
    await run();
    hasLeader = false;
    for (const to of [target, join(work, "one.backup")]) {
      const { line, problem } = await run({ target: to });
      expect(line).toMatch(/^Backed up/);
      expect(problem).toMatch(/^No leader confirmed this backup.* last changed at 20/);
    }
    expect(await readdir(target)).toHaveLength(2);
  });

  it("a restore to a point in time after the backup fails, and leaves the data directory empty", async () => {
    await zk.create("/orders", "first");
    await run();
    await expect(restored("later", { timeMs: Date.now() + 60_000 })).rejects.toThrow(
      /No backup has the state of .* can be restored: 20/,
    );
    await expect(readdir(join(work, "later"))).rejects.toThrow("ENOENT");
  });

  it.each(["gs://bucket/rookery/", "S3://bucket/", "s3://bucket/one.backup"])(
    "the backup target %s is not mistaken for a local path",
    async (to) => {
      await expect(run({ target: to })).rejects.toThrow("s3://BUCKET/PREFIX");
    },
  );

  it.skipIf(process.platform === "win32")("a backup never replaces anything but a regular file", async () => {
    const socket = join(directory, "control");
    await expect(run({ target: socket })).rejects.toThrow("is not a regular file");
    expect((await stat(socket)).isSocket()).toBe(true);
  });

  it("a backup to a terminal is refused, and not recorded as a success", async () => {
    const stdout = vi.spyOn(process, "stdout", "get").mockReturnValue({ isTTY: true } as never);
    await expect(run({ target: "-" }).finally(() => stdout.mockRestore())).rejects.toThrow("is a terminal");
    expect(await readdir(directory)).not.toContain("last-backup");
  });

  it("a backup to standard output is compressed on request", async () => {
    const output = new PassThrough();
    const stdout = vi.spyOn(process, "stdout", "get").mockReturnValue(output as never);
    await run({ target: "-", compress: true }).finally(() => stdout.mockRestore());
    expect(gunzipSync(Buffer.concat(await output.end().toArray())).toString("latin1", 0, 7)).toBe("ROOKBAK");
  });
});
