import type { Expiry } from "@rookery/storage";
import { expect, it } from "vitest";
import type { MemberContext } from "../context.ts";
import { recountDigest } from "./digest-recount.ts";

it("a digest recount gives up its snapshot when writes need the disk space, and starts over between two commits", () => {
  const timers = new Set<() => void>();
  const snapshots: { expiry: Expiry | undefined; isOpen: boolean }[] = [];
  const tree = {
    digest: undefined as number | undefined,
    commitIndex: 5,
    *recount() {
      yield;
      tree.digest = 1;
    },
  };
  const state = {
    applied: { index: 5 },
    snapshot(expiry?: Expiry) {
      const snapshot = {
        expiry,
        isOpen: true,
        close() {
          snapshot.isOpen = false;
        },
      };
      snapshots.push(snapshot);
      return snapshot;
    },
  };
  const after = (_: number, call: () => void) => {
    timers.add(call);
    return { stop: () => timers.delete(call) };
  };
  const tick = () => {
    for (const call of Array.from(timers)) {
      if (timers.delete(call)) call();
    }
    return { open: snapshots.map(({ isOpen }) => isOpen), digest: tree.digest };
  };
  recountDigest({ tree, engine: { state }, runtime: { after } } as unknown as MemberContext);
  snapshots[0]?.expiry?.onExpired();
  tree.commitIndex = 9;
  expect(tick()).toEqual({ open: [false], digest: undefined });
  state.applied.index = 9;
  expect(tick()).toEqual({ open: [false, true], digest: undefined });
  expect(tick()).toEqual({ open: [false, false], digest: 1 });
  expect(timers.size).toBe(0);
});
