import { once } from "node:events";
import { constants, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { durableFlag, hasSocketFiles, lockAddresses, openSocketAddress, withSocketAddress } from "./platform.ts";

function testDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "rookery-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Its name has too many bytes for a socket's address, but not too many characters. */
function longDirectory(): string {
  const directory = join(testDirectory(), "é".repeat(55));
  mkdirSync(directory);
  return directory;
}

it("a write is flushed by itself where no flag makes it durable", () => {
  expect(durableFlag("darwin")).toBe(0);
  expect(durableFlag("win32")).toBe(0);
  expect(durableFlag("linux")).toBe(constants.O_DSYNC ?? 0);
});

it("a socket is reached in a directory whose path is longer than an address", async () => {
  const directory = longDirectory();
  await withSocketAddress(directory, "control", async (path) => {
    const server = createServer((socket) => socket.end("here"));
    await once(server.listen(path), "listening");
    expect(readdirSync(directory)).toEqual(hasSocketFiles() ? ["control"] : []);
    expect(await withSocketAddress(directory, "control", (other) => text(connect(other)))).toBe("here");
    await once(server.close(), "close");
  });
  expect(readdirSync(directory)).toEqual([]);
});

it("on macOS, only a long path gets a link, and closing it leaves the directory's files", async ({ skip }) => {
  skip(!hasSocketFiles(), "Windows has no socket files");
  expect((await openSocketAddress("/data", "lock", "darwin")).path).toBe("/data/lock");
  const directory = longDirectory();
  const { path, close } = await openSocketAddress(directory, "lock", "darwin");
  expect(Buffer.byteLength(path)).toBeLessThan(104);
  writeFileSync(path, "");
  await close();
  expect(existsSync(dirname(dirname(path)))).toBe(false);
  expect(readdirSync(directory)).toEqual(["lock"]);
});

it("the lock and the control socket have the addresses at which earlier releases look", async () => {
  const directory = testDirectory();
  const { dev, ino } = statSync(directory, { bigint: true });
  expect(await lockAddresses(directory, "win32")).toEqual([`\\\\.\\pipe\\rookery-${dev}-${ino}`]);
  const control = await openSocketAddress(directory, "control", "win32");
  expect(control.path).toBe(`\\\\.\\pipe\\rookery-control-${dev}-${ino}`);
  // Only Linux has the abstract namespace.
  if (process.platform === "linux") expect(await lockAddresses(directory)).toContain(`\0rookery-${dev}-${ino}`);
});
