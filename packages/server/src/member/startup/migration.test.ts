import {
  ENTRY,
  encodeEpochStart,
  GENESIS_ROW,
  membersOfEpoch,
  rowOf,
  withVoting,
  writeEpochMembers,
  writeEpochs,
} from "@rookery/consensus/internal";
import { chainOf, openMemoryEngine, type StorageEngine } from "@rookery/storage";
import { type Change, encodeTransaction, STATE_TABLES, Tree } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { configurationOf, rowsOf } from "./boot.ts";
import { migrateState, withVotingFound } from "./migration.ts";

const SIDS = [1, 2, 3];

/**
 * What is left of format 4, and of the members that epoch 1 has named, in a state whose epochs start at these indexes.
 */
async function left(migratedFrom: number | undefined, ...starts: number[]) {
  const memory = openMemoryEngine({ tables: STATE_TABLES });
  const meta = { ...memory.meta, founders: [{ sid: 1, nonce: 1 }] };
  const engine = { recovery: { migratedFrom }, state: memory.state, meta } as unknown as StorageEngine;
  const open = () => new Tree(memory.state, { cacheBytesMax: 1 << 20 });
  const tree = open();
  tree.setFormat(4);
  tree.setConsensus(
    writeEpochs([GENESIS_ROW, ...starts.map((startIndex) => ({ epoch: startIndex, leader: 1, startIndex }))]),
  );
  if (starts[0] === 1) tree.setEpochMembers(writeEpochMembers({ index: 1, payload: Uint8Array.of(1, 2) }));
  const { changes, applied } = tree.takeCommit();
  await memory.state.commit(changes, applied);
  await migrateState(open(), engine);
  const stored = open();
  const { epochs } = await rowsOf(memory, stored);
  return { format: stored.format, namesMembers: epochs.some(({ members }) => members !== undefined) };
}

describe("a state with the rows of format 4", () => {
  // kills mutation: rollback-by-restore
  it("a state with rows of format 4 has the earlier format and no members, if an earlier release has restored and led it", async () => {
    expect(await left(3, 1, 9)).toEqual({ format: 3, namesMembers: false });
  });

  it("a state keeps its rows of format 4 if its engine has that format, or has only not stored it yet", async () => {
    expect(await left(4, 1, 9)).toEqual({ format: 4, namesMembers: true });
    expect(await left(undefined, 1, 9)).toEqual({ format: 4, namesMembers: true });
    expect(await left(3, 1)).toEqual({ format: 4, namesMembers: true });
  });

  it("a state keeps format 4 if this release has restored it, which names no members", async () => {
    expect(await left(3, 9)).toEqual({ format: 4, namesMembers: false });
  });
});

// kills mutation: translate-voting
describe("an epoch start of release 1.0", () => {
  const members = {
    ...configurationOf(SIDS.map((sid) => ({ sid, role: "participant", weight: 1, group: 0 }))),
    disks: SIDS.map((sid) => ({ sid, nonce: 10 + sid })),
  };
  const start = { kind: ENTRY.epochStart, payload: encodeEpochStart(1, members) };
  const marked = { kind: ENTRY.epochStart, payload: encodeEpochStart(1, withVoting(members, "byDisk")) };
  const transaction = (change: Change) => ({
    kind: ENTRY.transaction,
    payload: encodeTransaction({ sessionHigh: 0, sessionLow: 0, xid: 0, timeMs: Date.UTC(2027, 0), change }),
  });
  const announced = transaction({ type: "format", format: 4, fromMs: Date.UTC(2027, 1) });
  const cancelled = transaction({ type: "format", format: 3, fromMs: undefined });
  const changed = transaction({ type: "format", format: 4, fromMs: undefined });
  const other = transaction({ type: "failure", code: -101 });

  it.each([
    ["went by id if the format changed after it", [start, announced, other, changed, other], 4, "byId"],
    ["stays as it is if the format changed before it", [start, changed, start, other], 4, undefined],
    ["went by id if the format was only announced", [start, announced, cancelled], 3, "byId"],
    ["went by id if the state records no format", [start, other], undefined, "byId"],
    ["is left alone if a later one says how votes go", [start, marked, changed], 3, "byDisk"],
  ])("%s", async (_, written, format, voting) => {
    const engine = openMemoryEngine({ tables: STATE_TABLES });
    const epochs = [];
    for (const { kind, payload } of written) {
      const { last } = engine.log;
      const opens = kind === ENTRY.epochStart;
      const zxid = opens ? { epoch: last.epoch + 1, counter: 0 } : { epoch: last.epoch, counter: last.counter + 1 };
      const entry = { ...zxid, index: last.index + 1, kind, payload };
      await engine.log.append([{ ...entry, chain: chainOf(last.chain, entry) }], 0);
      if (opens) epochs.push(rowOf(entry));
    }
    const newest = (await withVotingFound(epochs, { format }, engine)).at(-1);
    expect(newest && membersOfEpoch(newest)).toMatchObject({ disks: members.disks, voting });
  });
});
