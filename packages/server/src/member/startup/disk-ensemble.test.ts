import { encodeEpochStart, GENESIS_ROW, rowOf } from "@rookery/consensus/internal";
import type { Lineage } from "@rookery/protocol/peer";
import { openMemoryEngine } from "@rookery/storage";
import { applyTransaction, STATE_TABLES, Tree } from "@rookery/tree";
import { CONFIG_PATH } from "@rookery/tree/internal";
import { describe, expect, it } from "vitest";
import { configurationOf } from "./boot.ts";
import { firstOwnEpochOf, othersOf, refuseOthersData } from "./disk-ensemble.ts";
import { withRecordedMembers } from "./migration.ts";

const ALONE = { sid: 1, nonce: 11, founders: [{ sid: 1, nonce: 11 }], belongs: true };
const voters = (...sids: number[]) =>
  configurationOf(sids.map((sid) => ({ sid, role: "participant", weight: 1, group: 0 })));
const startOf = (epoch: number, sids: number[], disks: Record<number, number> = {}) => {
  const named = Object.entries(disks).map(([sid, nonce]) => ({ sid: Number(sid), nonce }));
  return rowOf({ epoch, index: epoch, payload: encodeEpochStart(1, { ...voters(...sids), disks: named }) });
};

describe("the data of a server", () => {
  it("data belongs to the members that the last start of an epoch names, whoever bootstrapped the ensemble", () => {
    const epochs = [GENESIS_ROW, startOf(1, [1]), startOf(2, [1, 2, 3], { 1: 11 })];
    expect(othersOf({ meta: ALONE, epochs, configurations: [] })).toEqual([2, 3]);
    expect(() => refuseOthersData({ meta: ALONE, epochs, configurations: [] })).toThrow("with the servers 2, 3");
    expect(othersOf({ meta: ALONE, epochs: epochs.slice(0, 2), configurations: [] })).toEqual([]);
  });

  it("restored data belongs to no other server, since its log names other disks", () => {
    const epochs = [startOf(1, [1, 2, 3], { 1: 99, 2: 98, 3: 97 })];
    const fresh = { ...ALONE, founders: [], belongs: false };
    for (const meta of [ALONE, fresh]) expect(othersOf({ meta, epochs, configurations: [] })).toEqual([]);
  });

  // kills mutation: removed-founder-is-not-alone
  // kills mutation: skipped-epochs-are-no-restore
  it.each([
    ["an edit has removed", 7, 2, undefined, [2, 3]],
    ["an edit has removed after a restore", 7, 2, 5, [2, 3]],
    ["an edit has removed, and that has promised a much later epoch", 2000, 2, undefined, [2, 3]],
    ["an edit has removed after a restore, and that has promised a much later epoch", 2000, 2, 5, [2, 3]],
    ["an edit has removed, and that has claimed an epoch since", 8, 1, undefined, [2, 3]],
    ["an edit has removed, and that has claimed 1,000 epochs in vain", 1007, 1, undefined, [2, 3]],
    ["an edit has removed after a restore, and that has claimed 1,000 epochs in vain", 1007, 1, 5, [2, 3]],
    ["holds a restored log", 7, 0, 8, []],
    ["holds a restored log, and has claimed its first epoch", 8, 1, 8, []],
    ["holds a log that an earlier release has restored", 1006, 0, undefined, []],
    ["holds a log that was imported or restored a few seconds after its last epoch", 20, 0, undefined, []],
  ])("the others of a sole founder that %s", (_, acceptedEpoch, acceptedLeader, restoredIn, others) => {
    const lineage = restoredIn === undefined ? undefined : ({ epoch: restoredIn } as Lineage);
    const firstOwnEpoch = firstOwnEpochOf({ acceptedEpoch, acceptedLeader }, lineage);
    expect(othersOf({ meta: ALONE, epochs: [startOf(7, [2, 3])], configurations: [], firstOwnEpoch })).toEqual(others);
  });

  it("data of an earlier release belongs to the initial members, if it records no others", () => {
    const founders = [1, 2, 3].map((sid) => ({ sid, nonce: 10 + sid }));
    expect(othersOf({ meta: { ...ALONE, founders }, epochs: [GENESIS_ROW], configurations: [] })).toEqual([2, 3]);
  });

  it("restored data of an earlier release belongs to the members that a leader has published since", () => {
    expect(othersAfter([1, 5, 6])).toEqual([2, 3]);
    expect(othersAfter([1, 5, 1006])).toEqual([]);
  });

  // kills mutation: restored-names-nobody
  it("restored or imported data that has had no leader does not belong to its source's members", () => {
    expect(othersAfter([1, 5], 5, { sources: ["0123456789abcdef"], epoch: 7, isClone: false })).toEqual([]);
    expect(othersAfter([1, 5], 1005)).toEqual([]);
  });
});

/** The other members of a server whose log has these epochs, and whose tree got three server lines in epoch 5. */
function othersAfter(starts: readonly number[], acceptedEpoch = 0, lineage?: Lineage): readonly number[] {
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const tree = new Tree(engine.state, { cacheBytesMax: 1 << 20 });
  const lines = [1, 2, 3].map((sid) => `server.${sid}=10.0.0.${sid}:2888:3888:participant;0.0.0.0:2181`);
  const data = Buffer.from(`${lines.join("\n")}\nversion=0`);
  const change = { type: "setData", path: CONFIG_PATH, data, version: 1 } as const;
  const position = { index: 1, epoch: 5, counter: 1, chain: 1 };
  applyTransaction(tree, position, { sessionHigh: 0, sessionLow: 0, xid: 0, timeMs: 0, change });
  const meta = { ...engine.meta, ...ALONE, acceptedEpoch };
  const rows = starts.map((epoch) => ({ epoch, leader: 1, startIndex: epoch }));
  return othersOf({ meta, epochs: withRecordedMembers(rows, tree, meta, lineage), configurations: [] });
}
