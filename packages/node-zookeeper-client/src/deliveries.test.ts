import { AsyncLocalStorage } from "node:async_hooks";
import { expect, it } from "vitest";
import { Deliveries } from "./deliveries.ts";

it("deliveries that waited for an earlier reply run in their own async contexts", async () => {
  const storage = new AsyncLocalStorage<string>();
  const seen: unknown[] = [];
  const record = () => void seen.push(storage.getStore());
  const deliveries = new Deliveries();
  const first = deliveries.reserve();
  const second = deliveries.reserve();
  storage.run("second", () => second(record));
  storage.run("event", () => deliveries.insertEvent(record, 0));
  storage.run("first", () => first(record));
  await expect.poll(() => seen).toEqual(["first", "second", "event"]);
});
