import { JuteReader, JuteWriter, OpCode } from "@rookery/protocol/client";
import { multiRequest, setWatches2 } from "@rookery/protocol/internal";
import { describe, expect, it } from "vitest";
import { CONFIG, Listener, Member } from "../../test/member.ts";
import { answerInTurns, answerRead, LATER } from "../reads/reads.ts";

const PATHS = Array.from({ length: 50 }, (_, at) => `/n${at}`);

/** A member that has just started. Each read of its store takes `readMs`. */
async function restarted(readMs: number) {
  const time = { ms: 0 };
  const member = new Member({ tree: { clock: () => time.ms } });
  member.createSession(1n);
  for (const path of PATHS) member.do({ op: "create", path });
  await member.commit();
  await member.restart();
  const { state } = member.engine;
  const get = state.get.bind(state);
  state.get = (table, key) => {
    time.ms += readMs;
    return get(table, key);
  };
  return { tree: member.tree, time };
}

function frameOf(opcode: number): Buffer {
  const out = new JuteWriter();
  const none = { existWatches: [], childWatches: [], persistentWatches: [], persistentRecursiveWatches: [] };
  const operations = PATHS.map((path) => ({ type: OpCode.getData, request: { path, watch: false } }));
  if (opcode === OpCode.multiRead) multiRequest.encode(out, { operations });
  else setWatches2.encode(out, { relativeZxid: 1n << 60n, dataWatches: PATHS, ...none });
  return out.take();
}

describe.each([
  { name: "setWatches", opcode: OpCode.setWatches2, watches: PATHS.length },
  { name: "multiRead", opcode: OpCode.multiRead, watches: 0 },
])("a short $name of znodes that are not in memory", ({ opcode, watches }) => {
  it("a short read of uncached znodes is answered at once from the page cache", async () => {
    const { tree } = await restarted(0.005);
    expect(
      answerRead(opcode, new JuteReader(frameOf(opcode)), new JuteWriter(), tree, new Listener(), CONFIG, true),
    ).toBe(0);
  });

  it("a short read of uncached znodes waits for a slow disk only a few times in each time slice", async () => {
    const { tree, time } = await restarted(3);
    const reader = new Listener();
    expect(answerRead(opcode, new JuteReader(frameOf(opcode)), new JuteWriter(), tree, reader, CONFIG, true)).toBe(
      LATER,
    );
    expect(time.ms).toBeLessThan(40);
    const steps = answerInTurns(opcode, frameOf(opcode), tree, reader, CONFIG);
    for (let isDone = false; !isDone;) {
      const beganMs = time.ms;
      isDone = steps.next().done === true;
      expect(time.ms - beganMs).toBeLessThanOrEqual(3);
    }
    expect(tree.watches.count).toBe(watches);
  });
});
