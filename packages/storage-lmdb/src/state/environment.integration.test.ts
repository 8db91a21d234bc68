import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { openEnvironment, type StoredChange, writeChanges } from "./environment.ts";

// lmdb does not document the option behind this, so a new release of it may fail here.
it.each([
  { rows: 5000, valueBytes: 10 },
  { rows: 20, valueBytes: 1_000_000 },
])("lmdb's thread starts only when a batch of $rows rows is complete", async ({ rows, valueBytes }) => {
  const environment = openEnvironment(testDirectory(), ["rows"], false);
  const { env } = environment.root as unknown as { env: { startWriting(...args: unknown[]): void } };
  const startWriting = env.startWriting.bind(env);
  const rowsAtStart: number[] = [];
  let added = 0;
  Object.defineProperty(env, "startWriting", {
    value(...args: unknown[]) {
      rowsAtStart.push(added);
      startWriting(...args);
    },
  });
  function* changes(): Generator<StoredChange> {
    for (; added < rows; added++) yield { table: 0, key: Buffer.from(`${added}`), value: Buffer.alloc(valueBytes) };
  }
  await writeChanges(environment, changes());
  await environment.root.close();
  expect(rowsAtStart).toEqual([rows]);
});
