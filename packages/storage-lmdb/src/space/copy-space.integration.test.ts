import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { keyOf, MIB, SmallDisk } from "../../test/small-disk.ts";
import { realFiles } from "../index.ts";

/** A state of 16 MiB. Without `retainsExtents`, the engine leaves the directory as an earlier release would. */
async function diskWithState(retainsExtents: boolean) {
  const disk = new SmallDisk(testDirectory(), 200 * MIB);
  const open = (freeMebibytes: number, retains = true) => {
    const files = { ...realFiles, freeBytes: async () => freeMebibytes * MIB, retainsExtents: async () => retains };
    disk.logged.length = 0;
    return disk.open({ files, spaceIntervalMs: 0 });
  };
  await open(100, retainsExtents);
  await disk.write(Array.from({ length: 160 }, (_, at) => [keyOf(at), Buffer.alloc(100_000)]));
  await disk.engine.close();
  /** Starts with so much free space. Resolves to the engine's verdict, and to whether it has warned. */
  return async (freeMebibytes: number) => {
    await using opened = await open(freeMebibytes);
    return [opened.engine.space, opened.logged.some((line) => line.includes("reserve a copy"))];
  };
}

describe("on a file system that retains extents,", () => {
  it("where extents are retained, a new directory keeps space for a copy of its state, also after a restart", async () => {
    const start = await diskWithState(true);
    expect(await start(15)).toEqual(["low", false]);
    expect(await start(30)).toEqual(["ok", false]);
  });

  // kills mutation: upgrade-keeps-writing
  it("where extents are retained, a directory of an earlier release takes writes as before, until a start finds ample space", async () => {
    const start = await diskWithState(false);
    expect(await start(15)).toEqual(["ok", true]);
    expect(await start(3)).toEqual(["low", true]);
    expect(await start(30)).toEqual(["ok", true]);
    expect(await start(50)).toEqual(["ok", false]);
    expect(await start(15)).toEqual(["low", false]);
  });
});
