import { entriesAfter } from "@rookery/storage/conformance";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { openLmdbEngine } from "../index.ts";

it("the state's used size follows each commit, although it was asked before", async () => {
  await using engine = await openLmdbEngine({ directory: testDirectory(), tables: ["a"], spaceIntervalMs: 0 });
  const key = Buffer.from("large");
  const usedAfter = async (value: Buffer | undefined) => {
    await engine.log.append(entriesAfter(engine.log.last, 1), 0);
    await engine.state.commit([{ table: 0, key, value }], engine.log.last);
    return engine.sizes().stateUsedBytes;
  };
  await usedAfter(Buffer.alloc(1 << 20));
  await expect.poll(() => engine.sizes().stateUsedBytes, { timeout: 30_000 }).toBeGreaterThan(1 << 20);
  expect(await usedAfter(undefined)).toBeLessThan(1 << 19);
});
