import { stat } from "node:fs/promises";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { freeBytesOf, realFiles } from "./files.ts";

const FUSE = 0x65735546;
const EXT4 = 0xef53;

describe("free space", () => {
  it("free space is counted in fragments where the system reports their size", () => {
    expect(freeBytesOf({ type: FUSE, bavail: 10, bsize: 1_048_576, frsize: 512 })).toBe(5120);
  });

  it("free space is counted in usual blocks on a FUSE mount that reports only its best size of a transfer", () => {
    expect(freeBytesOf({ type: FUSE, bavail: 10, bsize: 1_048_576 })).toBe(40_960);
    expect(freeBytesOf({ type: FUSE, bavail: 10, bsize: 512 })).toBe(5120);
  });

  it("free space is counted in the file system's blocks elsewhere", () => {
    expect(freeBytesOf({ type: EXT4, bavail: 10, bsize: 65_536 })).toBe(655_360);
    expect(freeBytesOf({ type: EXT4, bavail: 10, bsize: 4096, frsize: 0 })).toBe(40_960);
  });
});

describe("a directory", () => {
  it("makeFolder creates missing parents, and accepts an existing directory", async () => {
    const base = testDirectory();
    const path = join(base, "a", "b", "c");
    await realFiles.makeFolder(path);
    await realFiles.makeFolder(path);
    expect((await stat(path)).isDirectory()).toBe(true);
  });
});
