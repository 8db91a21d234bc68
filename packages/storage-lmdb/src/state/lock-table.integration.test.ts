import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { open } from "lmdb";
import { expect, it } from "vitest";
import { openLmdbEngine } from "../index.ts";
import { withLockTable } from "./lock-table.ts";

// kills mutation: lock-table-in-memory
it.skipIf(!existsSync("/dev/shm"))("an engine maps no file of its directory for writing", async () => {
  const directory = realpathSync(testDirectory());
  await using engine = await openLmdbEngine({ directory, tables: ["t"], segmentBytes: 16_384 });
  for (const _ of ["the first state", "a compacted one"]) {
    const maps = readFileSync("/proc/self/maps", "utf8").split("\n");
    expect(maps.filter((line) => line.includes(directory)).map((line) => line.split(" ")[1])).toEqual(["r--s"]);
    expect(await engine.compact?.()).toBeUndefined();
  }
});

it.skipIf(process.platform === "win32")(
  "a lock table in memory leaves no file behind, and one without that memory is in the directory",
  async () => {
    const directory = testDirectory();
    const memory = testDirectory();
    const write = async (where: string, value: number) => {
      const db = withLockTable(directory, (path) => open<number, string>({ path, noSubdir: false }), where);
      const before = db.get("key");
      await db.put("key", value);
      await db.close();
      return [before, readdirSync(directory).sort(), readdirSync(memory)];
    };
    expect(await write(memory, 1)).toEqual([undefined, ["data.mdb"], []]);
    expect(await write(join(memory, "missing"), 2)).toEqual([1, ["data.mdb", "lock.mdb"], []]);
    expect((await write(memory, 3))[0]).toBe(2);
  },
);
