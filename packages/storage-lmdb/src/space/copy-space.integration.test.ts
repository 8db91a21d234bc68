import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { keyOf, MIB, SmallDisk } from "../../test/small-disk.ts";
import { realFiles } from "../directory/files.ts";

it("where extents are retained, a directory keeps space for a copy of its state, also after a restart", async () => {
  const disk = new SmallDisk(testDirectory(), 200 * MIB);
  const open = (freeMebibytes: number) => {
    const files = { ...realFiles, freeBytes: async () => freeMebibytes * MIB, retainsExtents: async () => true };
    return disk.open({ files, spaceIntervalMs: 0 });
  };
  await open(100);
  await disk.write(Array.from({ length: 160 }, (_, at) => [keyOf(at), Buffer.alloc(100_000)]));
  await disk.engine.close();
  const spaceWith = async (freeMebibytes: number) => {
    await using opened = await open(freeMebibytes);
    return opened.engine.space;
  };
  // The state has 16 MiB.
  expect([await spaceWith(15), await spaceWith(30)]).toEqual(["low", "ok"]);
});
