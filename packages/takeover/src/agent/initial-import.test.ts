import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { openMemoryEngine } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { STATE_TABLES } from "@rookery/tree";
import { writeTree, ZkTree } from "@rookery/zookeeper-files";
import { expect, it } from "vitest";
import { SETTINGS } from "../../test/virtual-clock.ts";
import { importBase } from "./initial-import.ts";

it("a ZooKeeper without any write needs no log, but the directory of its log", async () => {
  const [dataDir, dataLogDir] = [testDirectory(), testDirectory()];
  await mkdir(join(dataDir, "version-2"));
  await writeFile(join(dataDir, "version-2/snapshot.0"), writeTree(new ZkTree()));
  const settings = { ...SETTINGS, members: [], dataDir, dataLogDir };
  const importing = () => importBase(openMemoryEngine({ tables: STATE_TABLES }), settings, "end");
  await expect(importing()).rejects.toThrow("Correct dataLogDir");
  await mkdir(join(dataLogDir, "version-2"));
  expect((await importing()).mark.zxid).toBe("0x0");
});
