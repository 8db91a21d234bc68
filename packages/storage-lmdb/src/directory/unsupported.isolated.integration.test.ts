/** File systems that lack a kind of file. The tests imitate the errors of real ones. */
import { promises as fs, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer, Server } from "node:net";
import { join } from "node:path";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { openLmdbEngine } from "../index.ts";
import { lockDirectory } from "./lock.ts";

afterEach(() => void vi.restoreAllMocks());

const failure = (code: string, syscall: string) => Object.assign(new Error(`${syscall} ${code}`), { code, syscall });

/** Each bind of a socket file fails. With EIO it leaves a plain file, as FUSE does. */
function refuseSockets(code: string): void {
  const { listen } = Server.prototype;
  vi.spyOn(Server.prototype, "listen").mockImplementation(function (this: Server, ...args) {
    const [path] = args as unknown[];
    if (typeof path !== "string" || !path.startsWith("/")) return listen.apply(this, args);
    if (code === "EIO") writeFileSync(path, "");
    process.nextTick(() => this.emit("error", failure(code, "listen")));
    return this;
  });
}

/** Binds `lock` as a process in another network namespace would. */
async function foreignLock(directory: string): Promise<void> {
  const server = createServer((socket) => socket.end("77"));
  await new Promise<void>((resolve) => server.listen(join(directory, "lock"), resolve));
  onTestFinished(() => void server.close());
}

async function open(directory: string, logDirectory?: string) {
  const codes: unknown[] = [];
  const logger = { info() {}, warn: (fields: { readonly code?: unknown }) => void codes.push(fields.code) };
  const options = { folder: directory, tables: ["t"], segmentBytes: 16_384, spaceIntervalMs: 0, logger };
  return { engine: await openLmdbEngine(logDirectory ? { ...options, logFolder: logDirectory } : options), codes };
}

describe.runIf(process.platform === "linux")("a file system without socket files", () => {
  it.each(["ENOTSUP", "EIO", "EPERM", "ENOSYS"])("is refused with its reason, and stays empty (%s)", async (code) => {
    const directory = testDirectory();
    refuseSockets(code);
    await expect(open(directory)).rejects.toMatchObject({
      code: "UNUSABLE",
      message: expect.stringContaining(`its file system has no Unix sockets (${code})`),
    });
    expect(readdirSync(directory)).toEqual([]);
    vi.restoreAllMocks();
    await (await lockDirectory(directory)).release();
  });

  it("is not assumed while another process holds the socket file", async () => {
    const directory = testDirectory();
    await foreignLock(directory);
    refuseSockets("EPERM");
    await expect(lockDirectory(directory)).rejects.toThrow("process 77 has");
  });

  it("is not assumed for a directory that the user may not write", async () => {
    refuseSockets("EACCES");
    await expect(lockDirectory(testDirectory())).rejects.toMatchObject({ code: "EACCES" });
  });
});

describe.runIf(process.platform === "linux")("a file system without links", () => {
  it.each(["EPERM", "ENOTSUP"])("keeps the complete lock without hard links (%s)", async (code) => {
    const directory = testDirectory();
    vi.spyOn(fs, "link").mockRejectedValue(failure(code, "link"));
    writeFileSync(join(directory, "lock"), "");
    const { engine, codes } = await open(directory);
    expect((await fs.stat(join(directory, "lock"))).isSocket()).toBe(true);
    await engine.close();
    expect(codes).toEqual([]);
    await foreignLock(directory);
    await expect(lockDirectory(directory)).rejects.toThrow("process 77 has");
  });

  it("leaves the lock to a faster process whose socket has taken the inode of the stale file", async () => {
    const directory = testDirectory();
    const path = join(directory, "lock");
    const { rename } = fs;
    writeFileSync(path, "");
    vi.spyOn(fs, "link").mockRejectedValue(failure("EPERM", "link"));
    vi.spyOn(fs, "lstat").mockResolvedValue(await fs.lstat(path, { bigint: true }));
    vi.spyOn(fs, "rename").mockImplementationOnce(async (from, to) => {
      rmSync(path);
      await foreignLock(directory);
      await rename(from, to);
    });
    await expect(lockDirectory(directory)).rejects.toThrow("process 77 has");
  });

  it("keeps the log in the data directory without symbolic links, and copies nothing", async () => {
    const directory = testDirectory();
    const disk = testDirectory();
    vi.spyOn(fs, "symlink").mockRejectedValue(failure("ENOSYS", "symlink"));
    for (const entries of [1, 2]) {
      const { engine, codes } = await open(directory, disk);
      await engine.log.append(entriesAfter(engine.log.last, 1), 0);
      expect([engine.log.last.index, codes]).toEqual([entries, ["LOG_MOVE_FAILED"]]);
      await engine.close();
    }
    expect(readdirSync(disk)).toEqual([]);
  });

  it("never begins a new log for data whose link was lost in a copy", async () => {
    const directory = testDirectory();
    const disk = testDirectory();
    await (await open(directory, disk)).engine.close();
    rmSync(join(directory, "log"));
    vi.spyOn(fs, "symlink").mockRejectedValue(failure("EPERM", "symlink"));
    await expect(open(directory, disk)).rejects.toThrow("has no link to its log");
  });
});
