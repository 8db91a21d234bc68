import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { openMemoryEngine } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { STATE_TABLES } from "@rookery/tree";
import { writeTree, ZkTree } from "@rookery/zookeeper-files";
import { expect, it } from "vitest";
import { SETTINGS } from "../../test/virtual-clock.ts";
import { importBase } from "./initial-import.ts";

// kills mutation: takeover-needs-log
it.each(["end", "stored"] as const)("the first snapshot without any log is not imported up to %s", async (wanted) => {
  const dataDir = testDirectory();
  await mkdir(join(dataDir, "version-2"));
  await writeFile(join(dataDir, "version-2/snapshot.0"), writeTree(new ZkTree()));
  const settings = { ...SETTINGS, members: [], dataDir, dataLogDir: undefined };
  const importing = importBase(openMemoryEngine({ tables: STATE_TABLES }), settings, wanted);
  await expect(importing).rejects.toThrow("Correct dataLogDir");
});
