import { GENESIS_ROW } from "@rookery/consensus";
import { openMemoryEngine, type StorageEngine } from "@rookery/storage";
import { STATE_TABLES, Tree } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { rowsOf, writeEpochMembers, writeEpochs } from "./boot.ts";
import { forgetLaterRelease } from "./formats.ts";

/**
 * What is left of format 4, and of the members that epoch 1 has named, in a state whose epochs start at these indexes.
 */
async function left(engineFormat: number, ...starts: number[]) {
  const memory = openMemoryEngine({ tables: STATE_TABLES });
  const meta = { ...memory.meta, founders: [{ sid: 1, nonce: 1 }] };
  const engine = { format: engineFormat, meta } as unknown as StorageEngine;
  const tree = new Tree(memory.state, { cacheBytesMax: 1 << 20 });
  tree.setFormat(4, undefined);
  tree.setConsensus(
    writeEpochs([GENESIS_ROW, ...starts.map((startIndex) => ({ epoch: startIndex, leader: 1, startIndex }))]),
  );
  if (starts[0] === 1) tree.setEpochMembers(writeEpochMembers({ index: 1, payload: Uint8Array.of(1, 2) }));
  forgetLaterRelease({ tree, engine });
  const { epochs } = await rowsOf(memory, tree);
  return { format: tree.formats?.allowed, namesMembers: epochs.some(({ members }) => members !== undefined) };
}

describe("a state with the rows of format 4", () => {
  // kills mutation: rollback-by-restore
  it("a state with rows of format 4 has the earlier format and no members, if an earlier release has restored and led it", async () => {
    expect(await left(3, 1, 9)).toEqual({ format: 3, namesMembers: false });
  });

  it("a state keeps its rows of format 4 if its engine has that format, or has only not stored it yet", async () => {
    expect(await left(4, 1, 9)).toEqual({ format: 4, namesMembers: true });
    expect(await left(3, 1)).toEqual({ format: 4, namesMembers: true });
  });

  it("a state keeps format 4 if this release has restored it, which names no members", async () => {
    expect(await left(3, 9)).toEqual({ format: 4, namesMembers: false });
  });
});
