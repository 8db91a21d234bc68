import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { chainOf, EPOCH_START, type LogEntry, type StateChange, type StorageEngine } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { open } from "lmdb";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { openLmdbEngine } from "../index.ts";
import type { LmdbMedium } from "../medium.ts";

let directory: string;
const tables = ["t"];
const KEYS = 40;

beforeEach(() => {
  directory = testDirectory();
});

function openHere(): Promise<StorageEngine> {
  return openLmdbEngine({ directory, tables, segmentBytes: 65_536, spaceIntervalMs: 0 });
}

async function commit({ log, state }: StorageEngine, value: string): Promise<void> {
  const [entry] = entriesAfter(log.last, 1) as [LogEntry];
  const changes: StateChange[] = Array.from({ length: KEYS }, (_, n) => ({
    table: 0,
    key: Buffer.from(`key ${n}`),
    value: Buffer.from(value),
  }));
  await log.append([entry], 0);
  await state.commit(changes, entry);
}

/** The format of each slot of the meta record: what an earlier program goes by. */
async function formats(): Promise<number[]> {
  const meta = await readFile(join(directory, "meta"));
  return [meta.readUInt32LE(8), meta.readUInt32LE(4096 + 8)];
}

/** The values as the first release reads them: it knows no checksums. */
async function valuesOfOld(state = "state"): Promise<string[]> {
  const root = open<Buffer, Buffer>({
    path: join(directory, state),
    noSubdir: false,
    encoding: "binary",
    keyEncoding: "binary",
    maxDbs: 8,
    readOnly: true,
  });
  const table = root.openDB<Buffer, Buffer>({ name: "t", encoding: "binary", keyEncoding: "binary" });
  const values = [...table.getRange({})].map(({ value }) => value.toString());
  await root.close();
  return [...new Set(values)];
}

/** Makes the directory one of the first release: it is of format 1, and nothing in its state has a checksum. */
async function age(): Promise<void> {
  await (await openHere()).close();
  const meta = await readFile(join(directory, "meta"));
  for (const slot of [meta.subarray(0, 4096), meta.subarray(4096)]) {
    if (slot.readUInt32LE(8) === 0) continue;
    slot.writeUInt32LE(1, 8);
    const body = slot.subarray(28, 28 + slot.readUInt32LE(12));
    slot.writeUInt32LE(crc32(Buffer.concat([slot.subarray(0, 24), body])), 24);
  }
  await writeFile(join(directory, "meta"), meta);
}

describe("a directory", () => {
  it("a directory of the first release stays readable for it, until a later format is allowed", async () => {
    await age();
    for (const value of ["one", "two"]) {
      const engine = await openHere();
      await commit(engine, value);
      expect(engine.format).toBe(2);
      await engine.close();
      expect(await valuesOfOld()).toEqual([value]);
      expect(Math.max(...(await formats()))).toBe(2);
    }
    const engine = await openHere();
    await engine.useFormat?.(3);
    expect([engine.format, await formats()]).toEqual([3, [3, 3]]);
    // Records get their checksums in the background.
    await vi.waitFor(async () => expect((await valuesOfOld())[0]).toHaveLength("two".length + 4));
    expect(Buffer.from(engine.state.get(0, Buffer.from("key 7")) ?? []).toString()).toBe("two");
    await engine.close();
    await using again = await openHere();
    expect(again.format).toBe(3);
    expect(Buffer.from(again.state.get(0, Buffer.from("key 7")) ?? []).toString()).toBe("two");
  });

  it("an entry that the first release does not know raises the format of its directory", async () => {
    await age();
    await using engine = await openHere();
    const [next] = entriesAfter(engine.log.last, 1) as [LogEntry];
    const entry = { ...next, kind: EPOCH_START + 1 };
    await engine.log.append([{ ...entry, chain: chainOf(engine.log.last.chain, entry) }], 0);
    expect(await formats()).toEqual([3, 3]);
  });

  it("a directory has one flush at a time until earlier releases refuse it, since they would overlook the side files", async () => {
    const overlaps = ({ log }: StorageEngine) => log.overlaps?.(entriesAfter(log.last, 1));
    const engine = await openHere();
    await commit(engine, "one");
    expect([engine.format, overlaps(engine)]).toEqual([3, false]);
    await engine.useFormat?.(4);
    expect([await formats(), overlaps(engine)]).toEqual([[4, 4], true]);
    await engine.close();
    await using again = await openHere();
    expect([again.format, overlaps(again)]).toEqual([4, true]);
  });

  it("a directory whose format is raised during an installation adds checksums to the installed state", async () => {
    await age();
    await using engine = await openHere();
    await commit(engine, "two");
    const [entry] = entriesAfter(engine.log.last, 1) as [LogEntry];
    const installation = await engine.install(entry);
    await installation.put([{ table: 0, key: Buffer.from("a"), value: Buffer.from("installed") }]);
    await engine.useFormat?.(3);
    const patiently = { timeout: 20_000 };
    await vi.waitFor(async () => expect((await valuesOfOld())[0]).toHaveLength("two".length + 4), patiently);
    await (engine as unknown as { medium: LmdbMedium }).medium.scrub((function* () {})());
    await installation.finish();
    await vi.waitFor(async () => expect((await valuesOfOld("state.1"))[0]).not.toBe("installed"), patiently);
    expect(Buffer.from(engine.state.get(0, Buffer.from("a")) ?? []).toString()).toBe("installed");
  });

  it("an installed state has the format of its directory", async () => {
    await age();
    {
      await using engine = await openHere();
      const [entry] = entriesAfter(engine.log.last, 1) as [LogEntry];
      const installation = await engine.install(entry);
      await installation.put([{ table: 0, key: Buffer.from("a"), value: Buffer.from("installed") }]);
      await installation.finish();
      await commit(engine, "later");
    }
    expect(Math.max(...(await formats()))).toBe(2);
    await using engine = await openHere();
    expect(Buffer.from(engine.state.get(0, Buffer.from("a")) ?? []).toString()).toBe("installed");
  });
});
