import type { StateChange } from "@rookery/storage";
import fc from "fast-check";
import { expect, it } from "vitest";
import { sortedChanges } from "./order.ts";

const order = (a: StateChange, b: StateChange) => a.table - b.table || Buffer.compare(a.key, b.key);
const lastOfEach = (changes: readonly StateChange[]) =>
  [...new Map(changes.map((change) => [`${change.table} ${change.key.join()}`, change])).values()].sort(order);

it("sortedChanges sorts by table and bytes, and keeps the last change of each row", async () => {
  const key = fc.array(fc.constantFrom(0, 127, 255), { minLength: 1, maxLength: 9 }).map((bytes) => Buffer.from(bytes));
  const change = fc.record({ table: fc.nat(2), key, value: fc.uint8Array({ maxLength: 2 }) });
  await fc.assert(
    fc.asyncProperty(fc.array(change, { maxLength: 70, size: "max" }), async (changes) => {
      expect(await sortedChanges(changes)).toEqual(lastOfEach(changes));
    }),
  );
});

it("sortedChanges yields to the event loop while it sorts many changes", async () => {
  const changes = Array.from({ length: 10_000 }, (_, at) => ({
    table: 0,
    key: Buffer.from(`${(at * 7919) % 9000}`),
    value: undefined,
  }));
  let hasRun = false;
  setImmediate(() => {
    hasRun = true;
  });
  const sorted = await sortedChanges(changes);
  expect(hasRun).toBe(true);
  expect(lastOfEach(changes).findIndex((change, at) => change !== sorted[at])).toBe(-1);
});
