import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { GENESIS, type LogEntry, type StateChange, type StorageEngine, type StorageError } from "@rookery/storage";
import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { openLmdbEngine } from "../index.ts";

let directory: string;
const tables = ["a", "b"];
const segmentBytes = 64 * 1024;
const END = new Uint8Array(5).fill(255);

beforeEach(() => {
  directory = testDirectory();
});

function openHere(): Promise<StorageEngine> {
  return openLmdbEngine({ directory, tables, segmentBytes, spaceIntervalMs: 0 });
}

function put(table: number, key: string, value: string): StateChange {
  return { table, key: Buffer.from(key), value: Buffer.from(value) };
}

async function commit({ log, state }: StorageEngine, changes: readonly StateChange[]): Promise<void> {
  const [entry] = entriesAfter(log.last, 1, () => Buffer.alloc(2000)) as [LogEntry];
  await log.append([entry], 0);
  await state.commit(changes, entry);
}

/** Flips one bit wherever `text` is in the state's file, also in pages that are not in use any more. */
async function flip(text: string): Promise<void> {
  const path = join(directory, "state", "data.mdb");
  const bytes = await readFile(path);
  expect(bytes.includes(text)).toBe(true);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) bytes[at] = (bytes[at] as number) ^ 4;
  // Write in place, since an open engine has the file mapped.
  await writeFile(path, bytes, { flag: "r+" });
}

describe("a bit that flips on the disk", { timeout: 120_000 }, () => {
  it("a flipped bit in the state is found at the start, and the state is rebuilt from the log", async () => {
    {
      await using engine = await openHere();
      await commit(engine, [put(0, "one", "limit=00000001"), put(1, "two", "limit=00000002")]);
      await commit(engine, [put(0, "three", "limit=00000003")]);
    }
    await flip("00000002");
    {
      await using engine = await openHere();
      expect(engine.recovery.replayEntries).toBe(2);
      expect(engine.state.applied).toEqual(GENESIS);
      expect(engine.state.get(0, Buffer.from("one"))).toBeUndefined();
      expect(await engine.log.read(1, { entriesMax: 9, bytesMax: 1e9 })).toHaveLength(2);
      const last = engine.log.last;
      await engine.state.commit([put(0, "one", "again")], last);
    }
    await using engine = await openHere();
    expect(engine.recovery.replayEntries).toBe(0);
    expect(Buffer.from(engine.state.get(0, Buffer.from("one")) ?? []).toString()).toBe("again");
    expect((await readdir(directory)).filter((name) => name.startsWith("state"))).toEqual(["state.1"]);
  });

  it("a flipped bit in the state is never given to a reader, ends the engine, and is remembered", async () => {
    const engine = await openHere();
    await commit(engine, [put(0, "one", "limit=00000001"), put(0, "two", "limit=00000002")]);
    const snapshot = engine.state.snapshot();
    const failed = new Promise<StorageError>((resolve) => {
      engine.onFailure = resolve;
    });
    await flip("00000002");
    const corrupt = expect.objectContaining({ code: "CORRUPT" });
    const range = { from: new Uint8Array(1), to: END };
    expect(() => engine.state.get(0, Buffer.from("two"))).toThrow(corrupt);
    expect(() => engine.state.scan(0, range, () => {})).toThrow(corrupt);
    expect(() => snapshot.get(0, Buffer.from("two"))).toThrow(corrupt);
    expect(Buffer.from(engine.state.get(0, Buffer.from("one")) ?? []).toString()).toBe("limit=00000001");
    expect(await failed).toMatchObject({ code: "CORRUPT" });
    await expect(engine.writeMeta(engine.meta)).rejects.toMatchObject({ code: "CORRUPT" });
    await engine.close();
    // Flip the bits back, as if the disk gave the right bytes this time. The state is still not trusted.
    await flip("40000002");
    await using again = await openHere();
    expect(again.state.applied).toEqual(GENESIS);
    expect(again.recovery.replayEntries).toBe(1);
  });

  it("a flipped bit in the state of a member whose log does not hold everything is refused, with what to do, and nothing is changed", async () => {
    {
      await using engine = await openHere();
      for (let n = 0; n < 80; n++) await commit(engine, [put(0, `key ${n}`, `limit=${1000 + n}`)]);
      await engine.log.trim(80);
      expect(engine.log.firstIndex).toBeGreaterThan(1);
    }
    await flip("limit=1007");
    for (let time = 0; time < 2; time++) {
      const error = await openHere().catch((reason: unknown) => reason);
      expect(error).toMatchObject({ code: "CORRUPT" });
      expect((error as Error).message).toMatch(/cannot be rebuilt from that\. Nothing was changed/);
    }
    expect((await readdir(directory)).sort()).toEqual(["log", "meta", "state"]);
  });
});

describe("the memory of a value", () => {
  const BYTES = 5000;
  const key = Buffer.from("k");

  it.each<[string, (memory: Buffer) => Partial<StateChange>]>([
    ["the extension of another buffer", () => ({ extendedValue: Buffer.alloc(BYTES + 4) })],
    ["the extension of its neighbour", (memory) => ({ extendedValue: memory.subarray(BYTES, 2 * BYTES + 4) })],
    ["the extension of a longer value", (memory) => ({ extendedValue: memory.subarray(0, BYTES + 5) })],
  ])("nothing around a value is written if its change has %s", async (_, fieldsFor) => {
    await using engine = await openHere();
    const memory = Buffer.alloc(3 * BYTES, "neighbours");
    const before = Buffer.from(memory);
    await commit(engine, [{ ...fieldsFor(memory), table: 0, key, value: memory.subarray(0, BYTES) }]);
    expect(memory.equals(before)).toBe(true);
    expect(before.subarray(0, BYTES).equals(engine.state.get(0, key) as Uint8Array)).toBe(true);
  });

  it("the extension of a value takes its checksum, so that the value is not copied", async () => {
    await using engine = await openHere();
    const extendedValue = Buffer.alloc(BYTES + 4, "value");
    const before = Buffer.from(extendedValue);
    await commit(engine, [{ table: 0, key, value: extendedValue.subarray(0, BYTES), extendedValue }]);
    expect(extendedValue.subarray(BYTES)).not.toEqual(before.subarray(BYTES));
    expect(before.subarray(0, BYTES).equals(engine.state.get(0, key) as Uint8Array)).toBe(true);
  });
});
