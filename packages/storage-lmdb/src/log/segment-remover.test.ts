import { closeSync, existsSync, fstatSync, ftruncateSync, linkSync, openSync } from "node:fs";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { type Files, realFiles } from "../directory/files.ts";
import { SegmentRemover } from "./segment-remover.ts";

const MIB = 1024 * 1024;

/** Removes a file of 10 MiB. Returns the flushes of its directory, and its size in MiB at each pause and at the end. */
async function removal({ isLinked = false, mayBeRead = false, urgentAfter = 99 }): Promise<unknown[]> {
  const path = join(testDirectory(), "segment");
  const fd = openSync(path, "w");
  ftruncateSync(fd, 10 * MIB);
  if (isLinked) linkSync(path, `${path}.copy`);
  const seen: unknown[] = [];
  const noteSize = async () => void seen.push(fstatSync(fd).size / MIB);
  const files: Files = { ...realFiles, syncFolder: async () => void seen.push("flush") };
  const isUrgent = () => seen.length >= urgentAfter;
  const remover = new SegmentRemover({ files, isUrgent, pause: noteSize, onFreed: () => {} });
  await remover.remove(path, 10 * MIB, mayBeRead);
  expect(existsSync(path)).toBe(false);
  await remover.freeing;
  await noteSize();
  closeSync(fd);
  return seen;
}

describe("a large segment that is removed", () => {
  it("a large removed segment is freed in steps, once its name is durably gone", async () => {
    expect(await removal({})).toEqual(["flush", 9, 8, 7, 6, 5, 4, 3, 2, 1, 1]);
  });

  it("a large removed segment takes no further steps when its space is needed", async () => {
    expect(await removal({ urgentAfter: 3 })).toEqual(["flush", 9, 8, 8]);
    expect(await removal({ urgentAfter: 0 })).toEqual([10]);
  });

  // kills mutation: hard-links-keep-content
  it("a large removed segment keeps its content for a hard link, and for a read under way", async () => {
    expect(await removal({ isLinked: true })).toEqual(["flush", 10]);
    expect(await removal({ mayBeRead: true })).toEqual([10]);
  });
});
