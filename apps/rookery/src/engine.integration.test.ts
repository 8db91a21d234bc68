import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { openEngine } from "./engine.ts";

let directory: string;

beforeEach(() => {
  directory = testDirectory();
});

const open = (name?: string) => openEngine(name, { folder: directory, tables: ["t"] });

describe("the storage engine of a data directory", () => {
  it("a directory gets the default engine unless another is named, and no other engine opens it later", async () => {
    await (await open()).close();
    await expect(open("@rookery/storage-sqlite")).rejects.toMatchObject({
      code: "UNUSABLE",
      message: expect.stringContaining("was written by the storage engine @rookery/storage-lmdb"),
    });
    await (await open("@rookery/storage-lmdb")).close();
  });

  it("an engine may be loaded from a file, which the directory records", async () => {
    const file = join(directory, "mine.mjs");
    writeFileSync(file, "export const openEngine = async ({ tables }) => ({ tables });\n");
    expect(await open(file)).toEqual({ tables: ["t"] });
    await expect(open()).rejects.toMatchObject({ message: expect.stringContaining(`Set storageEngine=${file}`) });
  });

  it("an engine's relative path names the same file from any working directory", async () => {
    const before = process.cwd();
    onTestFinished(() => process.chdir(before));
    for (const name of ["one", "two"]) {
      mkdirSync(join(directory, name));
      writeFileSync(join(directory, name, "mine.mjs"), `export const openEngine = async () => "${name}";\n`);
    }
    process.chdir(join(directory, "one"));
    expect(await open("./mine.mjs")).toBe("one");
    process.chdir(join(directory, "two"));
    expect(await open("./mine.mjs")).toBe("one");
    process.chdir(directory);
    expect(await open("./mine.mjs")).toBe("one");
    await expect(open("./two/mine.mjs")).rejects.toThrow(`Set storageEngine=${join(directory, "one", "mine.mjs")}`);
    rmSync(join(directory, "one"), { recursive: true });
    expect(await open("./two/mine.mjs")).toBe("two");
  });

  it("an engine is found by the relative path that an earlier release recorded", async () => {
    const file = join(directory, "mine.mjs");
    writeFileSync(file, 'export const openEngine = async () => "mine";\n');
    for (const written of ["./mine.mjs", "../mine.mjs"]) {
      writeFileSync(join(directory, "engine"), `${written}\n`);
      await expect(open(join(directory, "other.mjs"))).rejects.toThrow(`Set storageEngine=${written}`);
      expect(await open(file)).toBe("mine");
      expect(readFileSync(join(directory, "engine"), "utf8")).toBe(`${file}\n`);
    }
  });

  it("an engine's name must resolve to a module that exports openEngine", async () => {
    await expect(open("no-such-engine")).rejects.toMatchObject({
      code: "UNUSABLE",
      message: expect.stringContaining("npm install no-such-engine"),
    });
    const file = join(directory, "empty.mjs");
    writeFileSync(file, "export {};\n");
    await expect(open(file)).rejects.toThrow("exports no function openEngine");
  });
});
