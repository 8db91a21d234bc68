import { encodeEpochStart, GENESIS_ROW, withVoting } from "@rookery/consensus";
import { openMemoryEngine, type StorageEngine } from "@rookery/storage";
import { STATE_TABLES, Tree } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { rowsOf, writeEpochMembers, writeEpochs } from "./boot.ts";
import { forgetLaterRelease } from "./formats.ts";

/**
 * What is left of a format, and of the members that epoch 1 has named, in a state whose epochs start at these indexes.
 * @param recorded - The format that the leader of epoch 1 has written in.
 */
async function leftOf(allowed: number, recorded: number, engineFormat: number, ...starts: number[]) {
  const memory = openMemoryEngine({ tables: STATE_TABLES });
  const meta = { ...memory.meta, founders: [{ sid: 1, nonce: 1 }] };
  const engine = { format: engineFormat, meta } as unknown as StorageEngine;
  const tree = new Tree(memory.state, { cacheBytesMax: 1 << 20 });
  tree.setFormat(allowed, undefined);
  tree.setConsensus(
    writeEpochs([GENESIS_ROW, ...starts.map((startIndex) => ({ epoch: startIndex, leader: 1, startIndex }))]),
  );
  const payload = encodeEpochStart(
    1,
    withVoting({ version: { epoch: 0, counter: 0 }, members: [] }, "byDisk", recorded),
  );
  if (starts[0] === 1) tree.setEpochMembers(writeEpochMembers({ index: 1, payload }));
  forgetLaterRelease({ tree, engine });
  const { epochs } = await rowsOf(memory, tree);
  return { format: tree.formats?.allowed, namesMembers: epochs.some(({ members }) => members !== undefined) };
}

const left = (engineFormat: number, ...starts: number[]) => leftOf(4, 4, engineFormat, ...starts);

describe("a state with the rows of format 4", () => {
  // kills mutation: rollback-by-restore
  it("has the earlier format and no members, if an earlier release has restored and led it", async () => {
    expect(await left(3, 1, 9)).toEqual({ format: 3, namesMembers: false });
  });

  it("keeps them if its engine has that format, or has only not stored it yet", async () => {
    expect(await left(4, 1, 9)).toEqual({ format: 4, namesMembers: true });
    expect(await left(3, 1)).toEqual({ format: 4, namesMembers: true });
  });

  it("keeps the format if this release has restored it, which names no members", async () => {
    expect(await left(3, 9)).toEqual({ format: 4, namesMembers: false });
  });
});

describe("a state with the rows of format 5", () => {
  it("has format 4, and so gets a rollback window, if a release of that format has restored and led it", async () => {
    expect(await leftOf(5, 4, 4, 1)).toEqual({ format: 4, namesMembers: true });
    expect(await leftOf(5, 5, 4, 1, 9)).toEqual({ format: 4, namesMembers: true });
    expect(await leftOf(5, 4, 4, 9)).toEqual({ format: 4, namesMembers: false });
  });

  it("has format 4 on an empty disk that such a release has sent it to", async () => {
    expect(await leftOf(5, 4, 3, 1)).toEqual({ format: 4, namesMembers: true });
  });

  it("keeps the format if its engine has it, its last leader has recorded it, or this release has restored it", async () => {
    const kept = [leftOf(5, 4, 5, 1), leftOf(5, 5, 4, 1), leftOf(5, 5, 3, 1), leftOf(5, 5, 3, 9)];
    expect((await Promise.all(kept)).map(({ format }) => format)).toEqual([5, 5, 5, 5]);
  });
});
