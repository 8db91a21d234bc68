import { describe, expect, it } from "vitest";
import { LargeFrames } from "./large-frames.ts";

function twoSlots() {
  let nowMs = 0;
  let due: (() => void) | undefined;
  const frames = new LargeFrames(2, {
    monotonicMs: () => nowMs,
    after: (_ms, call) => {
      due = call;
      return { stop: () => {} };
    },
  });
  const admitted: number[] = [];
  const senders = [0, 1, 2, 3].map((id) => ({ isBusy: true, admitted: () => void admitted.push(id) }));
  expect(senders.map((sender) => frames.take(sender))).toEqual([true, true, false, false]);
  const pass = (ms: number) => {
    nowMs += ms;
    due?.();
  };
  return { senders, admitted, pass };
}

describe("large frames", () => {
  it("wait in order until an earlier one is answered", () => {
    const { senders, admitted, pass } = twoSlots();
    pass(10);
    expect(admitted).toEqual([]);
    Object.assign(senders[1] ?? {}, { isBusy: false });
    pass(2);
    expect(admitted).toEqual([2]);
  });

  it("do not wait long for clients that send slowly", () => {
    const { admitted, pass } = twoSlots();
    pass(2000);
    expect(admitted).toEqual([2, 3]);
  });
});
