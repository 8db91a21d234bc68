import { setImmediate as turn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { untilAborted } from "./until-aborted.ts";

it("an abortable stream retains none of the chunks that it has yielded", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (;;) yield new Uint8Array(1024);
  }
  const chunks = untilAborted(endless(), new AbortController().signal);
  const passed: WeakRef<Uint8Array>[] = [];
  while (passed.length < 100) passed.push(new WeakRef((await chunks.next()).value as Uint8Array));
  await turn();
  collect();
  expect(passed.filter((chunk) => chunk.deref() !== undefined).length).toBeLessThan(5);
  await chunks.return();
});
