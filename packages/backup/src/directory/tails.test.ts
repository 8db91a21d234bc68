/** Directories of backups into which a deposed leader has written, with entries that its ensemble never committed. */
import { describe, expect, it } from "vitest";
import { clockAt, Ensemble, newDisk, seenIn } from "../../test/ensemble.ts";
import { type Part, restore, type Until } from "../restore.ts";
import { memoryStore } from "../store/memory-store.ts";
import { backUp, type RunOptions } from "./back-up.ts";
import { BackupDirectory } from "./backup-directory.ts";
import { restoreFromDirectory } from "./restore-from-directory.ts";
import { verifyDirectory } from "./verify-directory.ts";

const BEGIN = Date.UTC(2027, 0, 31);
const at = (second: number) => BEGIN + second * 1000;

async function restoredFrom(parts: readonly Part[], until: Until = {}) {
  const disk = newDisk(9, "9".repeat(16));
  expect(await restore(disk, parts, until, () => {}, clockAt(BEGIN))).toMatchObject({ isReached: true });
  return Object.fromEntries(await seenIn(disk));
}

/** The leader has acknowledged "first" at second 0, and crashes with a tail at `crashSecond`. */
async function crashed(tail: number, crashSecond = 10) {
  const id = "1".repeat(16);
  const ensemble = await Ensemble.found([newDisk(1, id), newDisk(2, id)], BEGIN);
  await ensemble.write("/orders", "first", at(0));
  const stopped = await ensemble.crashWithTail(0, tail, at(crashSecond));
  const objects = new Map<string, Buffer>();
  const directory = new BackupDirectory(memoryStore(objects));
  return {
    ensemble,
    objects,
    folder: directory,
    ofDeposed: (options?: RunOptions) => backUp(directory, stopped(at(9000)), options),
    ofLeader: (second: number, options?: RunOptions) => backUp(directory, ensemble.sourceAt(1, at(second)), options),
    restored: (until: Until = {}) =>
      restoreFromDirectory(new BackupDirectory(memoryStore(objects)), (parts) => restoredFrom(parts, until), until),
  };
}

describe("the backup of a deposed leader", () => {
  const cases = [1, 2, 30].flatMap((tail) =>
    [1, 3].flatMap((elections) =>
      [5, 20, 600].flatMap((second) => [true, false].map((isFirst) => ({ tail, elections, second, isFirst }))),
    ),
  );

  it.each(cases)(
    "a deposed leader's backup never wins over a later epoch, nor displaces it under --keep: %o",
    async (shape) => {
      const { ensemble, ofDeposed, ofLeader, restored, folder: directory } = await crashed(shape.tail);
      for (let count = 0; count < shape.elections; count++) await ensemble.elect(2);
      await ensemble.write("/orders", "acknowledged", at(shape.second));
      if (shape.isFirst) await ofDeposed({ keep: 1 });
      expect(await ofLeader(shape.second + 1, { keep: 1 })).toMatchObject({ isLonger: true });
      if (!shape.isFirst) expect(await ofDeposed({ keep: 1 })).toMatchObject({ isLonger: false });
      expect(await restored()).toEqual({ "/orders": "acknowledged" });
      expect((await verifyDirectory(directory)).catalog.plan().at(-1)?.to.epoch).toBe(1 + shape.elections);
    },
  );

  it.each([1, 2])(
    "a deposed leader's backup loses to a stopped server's that has seen only %i elections since",
    async (elections) => {
      const { ensemble, ofDeposed, ofLeader, restored } = await crashed(1, 3600);
      for (let count = 0; count < elections; count++) await ensemble.elect(2);
      await ensemble.sourceAt(1, at(3601))(undefined);
      for (const server of ensemble.servers) server.isConnected = false;
      await ofDeposed();
      await ofLeader(4000);
      expect(await restored()).toEqual({ "/orders": "first" });
    },
  );

  it("incremental backups on a deposed leader's backup restore every point in time without its tail", async () => {
    const { ensemble, ofDeposed, ofLeader, restored, folder: directory } = await crashed(5);
    await ofDeposed();
    await ensemble.elect(2);
    for (let second = 20; second < 30; second++) {
      await ensemble.write("/orders", `${second}`, at(second));
      expect((await ofLeader(second + 0.5, { incremental: true })).backup.kind).toBe("increment");
      expect(await restored()).toEqual({ "/orders": `${second}` });
    }
    const files = (await directory.catalog()).plan().map((backup) => directory.part(backup));
    for (const second of [5, 10, 15, 21]) {
      const until = { timeMs: at(second) };
      const seen = Object.fromEntries(ensemble.seenAt(until.timeMs));
      expect([await restored(until), await restoredFrom(files, until)]).toEqual([seen, seen]);
    }
  });

  // kills mutation: backup-discarded-tail
  it("no point in time is restored from a tail that is known to be discarded", async () => {
    const { ensemble, ofDeposed, ofLeader, restored } = await crashed(5);
    const { backup } = await ofDeposed();
    await ensemble.elect(2);
    await ensemble.write("/orders", "acknowledged", at(20));
    await ofLeader(21);
    await expect(restored({ timeMs: at(10) })).rejects.toThrow("No backup has the state of");
    await expect(restored({ zxid: (1n << 32n) + BigInt(backup.to.counter) })).rejects.toThrow("No backup has");
  });

  it.each([0, 200])(
    "a deposed leader's backup does not replace a later one that is truncated to %i bytes",
    async (bytes) => {
      const { ensemble, ofDeposed, ofLeader, restored, objects } = await crashed(30);
      await ofDeposed();
      await ensemble.elect(2);
      await ensemble.write("/orders", "acknowledged", at(20));
      const { name } = (await ofLeader(21)).backup;
      objects.set(name, (objects.get(name) as Buffer).subarray(0, bytes));
      await expect(restored()).rejects.toThrow(name);
    },
  );

  // kills mutation: backup-epoch-first
  it("scheduled runs do not write a deposed leader's backup repeatedly", async () => {
    const { ensemble, ofDeposed, ofLeader, objects } = await crashed(30);
    await ensemble.elect(2);
    await ofLeader(21);
    await expect(ofDeposed({ incremental: true })).rejects.toThrow("has newer data");
    expect(objects.size).toBe(1);
  });
});
