import { readdir, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mediumSuite } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { openEngine, openSqliteMedium, readEngine } from "./index.ts";
import { findSqlite } from "./sqlite.ts";

const here = findSqlite() !== undefined;
/** Such a Node takes types off by itself, so that it runs this package from its sources. */
const runsSources = Number(process.versions.node.split(".")[0]) >= 24;

describe.runIf(here)("sqlite", () => {
  mediumSuite({
    name: "sqlite",
    lock: true,
    open: openSqliteMedium,
    module: runsSources ? new URL("./index.ts", import.meta.url) : undefined,
    execArgv: ["--conditions=@rookery/source"],
  });
});

describe.runIf(here)("a directory of SQLite's", () => {
  it("of a newer format is refused, and is read without a change", async () => {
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
});

describe.skipIf(here)("without SQLite in Node", () => {
  it("says which Node has it", async () => {
    await expect(openEngine({ folder: tmpdir(), tables: ["t"] })).rejects.toMatchObject({
      code: "UNUSABLE",
      message: expect.stringContaining("22.13"),
    });
  });
});
