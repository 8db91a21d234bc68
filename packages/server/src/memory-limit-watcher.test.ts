import { expect, it } from "vitest";
import { ask, rig } from "../test/harness.ts";
import { budgetOf } from "./memory-budget.ts";
import { watchMemory } from "./memory-limit-watcher.ts";
import { setLimits } from "./report/set-limits.ts";

const MIB = 2 ** 20;

it("a server follows the limit of a resized container, and keeps what was set", async () => {
  const { member, runtime, connect, send } = await rig({ skipAcl: true });
  const setting = setLimits(member, "server", { watchBytesMax: 7 * MIB });
  await runtime.advance(500);
  await setting;
  let memory = { processBytes: 2048 * MIB, heapBytes: 1024 * MIB };
  const onChange = () => member.resize(budgetOf(memory, { cacheBytesMax: 100_000 }));
  watchMemory(runtime, memory, onChange, () => memory);
  memory = { ...memory, processBytes: 512 * MIB };
  await runtime.advance(2000);
  const { options, bounds, tree } = member.base;
  expect([options.unreadBytesMax, options.watchBytesMax]).toEqual([52 * MIB, 7 * MIB]);
  expect(bounds.dirtyBytesMax).toBeLessThan(22 * MIB);

  const client = await connect();
  for (let n = 0; n < 100; n++) {
    send(client, ask.create(1, `/${n}`, "a".repeat(10_000)));
    await runtime.settle();
    await Promise.all([member.commits.commitNow(), runtime.settle()]);
  }
  expect(tree.cacheBytes).toBeLessThan(200_000);
});
