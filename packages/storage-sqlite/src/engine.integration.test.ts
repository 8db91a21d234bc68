import { readdir, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { entriesAfter, mediumSuite } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { openEngine, readEngine } from "./index.ts";
import { openSqliteMedium } from "./medium.ts";
import { findSqlite } from "./sqlite.ts";

const here = findSqlite() !== undefined;

describe.runIf(here)("sqlite", () => {
  mediumSuite({
    name: "sqlite",
    lock: true,
    open: openSqliteMedium,
    module: new URL("../dist/index.js", import.meta.url),
  });
});

describe.runIf(here)("a directory of SQLite's", () => {
  it("a SQLite directory of a newer format is refused, and is read without a change", async () => {
    const directory = testDirectory();
    const options = { folder: directory, tables: ["t"] };
    const engine = await openEngine(options);
    await expect(readEngine(options)).rejects.toMatchObject({ code: "LOCKED" });
    const key = Buffer.from("a");
    await engine.state.commit([{ table: 0, key, value: Buffer.from("1") }], engine.log.last);
    await engine.close();
    const contents = async () =>
      Promise.all((await readdir(directory)).map(async (name) => [name, await readFile(join(directory, name))]));
    const before = await contents();
    const reading = await readEngine(options);
    await reading.state.commit([{ table: 0, key: Buffer.from("b"), value: key }], reading.log.last);
    expect(Buffer.from(reading.state.get(0, key) ?? []).toString()).toBe("1");
    await reading.close();
    expect(await contents()).toEqual(before);
    const { DatabaseSync } = findSqlite() as NonNullable<ReturnType<typeof findSqlite>>;
    const database = new DatabaseSync(join(directory, "rookery.sqlite"));
    database.exec("PRAGMA user_version = 1");
    database.close();
    await expect(openEngine(options)).rejects.toMatchObject({ code: "NEWER_FORMAT" });
  });

  it.for(["meta", "applied"])(
    "a SQLite directory is corrupt when the name of the record %s has changed",
    async (name) => {
      const options = { folder: testDirectory(), tables: ["t"] };
      {
        await using engine = await openEngine(options);
        await engine.writeMeta({ ...engine.meta, acceptedEpoch: 7 });
        await engine.log.append(entriesAfter(engine.log.last, 3), 0);
        await engine.state.commit([], engine.log.last);
      }
      const { DatabaseSync } = findSqlite() as NonNullable<ReturnType<typeof findSqlite>>;
      const database = new DatabaseSync(join(options.folder, "rookery.sqlite"));
      database.prepare("UPDATE record SET name = upper(name) WHERE name = ?").run(name);
      database.close();
      await expect(openEngine(options)).rejects.toMatchObject({ code: "CORRUPT" });
    },
  );

  it("a SQLite directory keeps a record that an earlier release wrote without a checksum, and refuses a changed epoch", async () => {
    const options = { folder: testDirectory(), tables: ["t"] };
    const first = await openEngine(options);
    await first.log.append(entriesAfter(first.log.last, 3), 0);
    await first.close();
    const { DatabaseSync } = findSqlite() as NonNullable<ReturnType<typeof findSqlite>>;
    const database = new DatabaseSync(join(options.folder, "rookery.sqlite"));
    const meta = { ...first.meta, acceptedEpoch: 7 };
    database.prepare("INSERT OR REPLACE INTO record VALUES (?, ?)").run("meta", JSON.stringify(meta));
    database.exec('UPDATE log SET epoch = 5 WHERE "index" = 2');
    database.close();
    await using second = await openEngine(options);
    expect(second.meta).toEqual(meta);
    await expect(second.log.read(2, { entriesMax: 1, bytesMax: 1 })).rejects.toMatchObject({ code: "CORRUPT" });
  });
});

describe.skipIf(here)("without SQLite in Node", () => {
  it("without SQLite in Node, the error names the Node version that has it", async () => {
    await expect(openEngine({ folder: tmpdir(), tables: ["t"] })).rejects.toMatchObject({
      code: "UNUSABLE",
      message: expect.stringContaining("22.13"),
    });
  });
});
