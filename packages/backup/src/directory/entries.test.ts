import { expect, it } from "vitest";
import { Ensemble, newDisk } from "../../test/ensemble.ts";
import { describeEntry } from "../describe.ts";
import { memoryStore } from "../store/memory-store.ts";
import { backUp, type Source } from "./back-up.ts";
import { BackupDirectory } from "./backup-directory.ts";
import { entriesOfDirectory } from "./entries.ts";

const BEGIN = Date.UTC(2027, 0, 31);

/** An ensemble with one full backup. */
async function backedUp() {
  const id = "1".repeat(16);
  const ensemble = await Ensemble.found([newDisk(1, id), newDisk(2, id)], BEGIN);
  const objects = new Map<string, Buffer>();
  let nowMs = BEGIN;
  const now = () => {
    nowMs += 1000;
    return nowMs;
  };
  const take = async (incremental: boolean, source: Source = ensemble.sourceAt(1, now())) => {
    const before = new Set(objects.keys());
    await backUp(new BackupDirectory(memoryStore(objects)), source, { incremental });
    return [...objects.keys()].find((name) => !before.has(name)) as string;
  };
  const write = (path: string) => ensemble.write(path, "", now());
  const step = (path: string) => write(path).then(() => take(true));
  /** The changed paths, the notes and the error, in order. */
  const read = async () => {
    const seen: string[] = [];
    try {
      for await (const entry of entriesOfDirectory(new BackupDirectory(memoryStore(objects)), (text) =>
        seen.push(text),
      ))
        seen.push(...describeEntry(entry).changes.flatMap(({ path }) => path ?? []));
    } catch (error) {
      seen.push(`throws ${(error as Error).message}`);
    }
    return seen;
  };
  await take(false);
  return { ensemble, objects, now, take, write, step, read };
}

it("a backup directory yields each transaction once and in order, also where backups overlap", async () => {
  const { objects, take, write, step, read } = await backedUp();
  const short = await step("/a");
  const bytes = objects.get(short) as Buffer;
  objects.delete(short);
  await step("/b");
  objects.set(short, bytes);
  await write("/c");
  await take(false);
  await step("/d");
  expect(await read()).toEqual(["/a", "/b", "/c", "/d"]);
});

it("a missing or corrupt file is reported, and the later ones are still read", async () => {
  const { objects, step, read } = await backedUp();
  const [missing, , corrupt] = [await step("/a"), await step("/b"), await step("/c"), await step("/d")];
  objects.delete(missing);
  objects.set(corrupt, (objects.get(corrupt) as Buffer).subarray(0, 60));
  expect(await read()).toEqual([
    "No backup has the transactions after zxid 0x100000000 up to 0x100000001.",
    "/b",
    expect.stringContaining(corrupt),
    "No backup has the transactions after zxid 0x100000002 up to 0x100000003.",
    "/d",
    expect.stringMatching(/^throws 1 of the files/),
  ]);
});

it("the log in a stopped server's full backup counts until a later epoch has discarded it", async () => {
  const { ensemble, now, take, step, read } = await backedUp();
  await step("/a");
  const stopped = await ensemble.crashWithTail(0, 1, now());
  await take(false, stopped(now()));
  expect(await read()).toEqual(["/a", "/never-0"]);
  await ensemble.elect(2);
  await step("/b");
  expect(await read()).toEqual(["/a", "/b"]);
});

it("a directory with only full backups is refused, and not taken for an empty log", async () => {
  const { read } = await backedUp();
  expect(await read()).toEqual([expect.stringMatching(/^throws .* has no incremental backup/)]);
});
