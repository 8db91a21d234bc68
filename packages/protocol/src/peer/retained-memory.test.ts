import { expect, it } from "vitest";
import { decodeTransaction, encodePeerMessage, encodeTransaction, PeerFrameSplitter } from "./index.ts";

function appendOf(payload: Uint8Array): Uint8Array {
  const prev = { index: 1, epoch: 1, counter: 1, chain: 1 };
  const entries = [{ ...prev, index: 2, counter: 2, kind: 1, payload }];
  return encodePeerMessage({ type: "append", epoch: 1, prev, entries, commit: 1, sentAt: 1 });
}

it("transactions share their buffers, however many frames are encoded between them", () => {
  const xids = Array.from({ length: 100 }, (_, at) => at + 1);
  const kept = xids.map((xid) => {
    for (let frames = 0; frames < 10; frames++) appendOf(new Uint8Array(4000));
    return encodeTransaction({ xid, setData: { path: "/a" } });
  });
  expect(new Set(kept.map(({ buffer }) => buffer)).size).toBeLessThanOrEqual(2);
  expect(kept.map((bytes) => decodeTransaction(bytes).xid)).toEqual(xids);
});

it("an entry whose frame arrives in parts keeps no more memory than that frame", () => {
  const frame = appendOf(new Uint8Array(100));
  const splitter = new PeerFrameSplitter(1000);
  const keptBytes: number[] = [];
  for (const byte of frame) {
    splitter.push(Buffer.of(byte), (message) => {
      if (message.type === "append") keptBytes.push(...message.entries.map(({ payload }) => payload.buffer.byteLength));
      return true;
    });
  }
  expect(keptBytes).toEqual([frame.length]);
});
