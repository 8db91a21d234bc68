import { expect, it } from "vitest";
import { memoryUsage, otherUsage } from "./usage.ts";

it("the capacity screen warns of watches near their limit, and not of a full cache", () => {
  const rows = memoryUsage({
    watch_memory_bytes: 9e6,
    watch_memory_bytes_max: 1e7,
    cache_memory_bytes: 2e7,
    cache_memory_bytes_max: 1e7,
  });
  expect(rows).toMatchObject([
    { name: "Watches", used: "8.6 MiB", limit: "9.5 MiB", share: 0.9, isHigh: true },
    { name: "Znode cache", share: 1, isHigh: false },
  ]);
});

it("the capacity screen omits a metric that the server cannot measure", () => {
  const gauges = { open_file_descriptor_count: -1, max_sequence_counter: 0, leads: 0 };
  expect(otherUsage(gauges)).toMatchObject([{ name: "Highest sequence counter", used: "–" }]);
  expect(otherUsage({ max_sequence_counter: 2e9, leads: 1 })).toMatchObject([{ used: "2,000,000,000", isHigh: true }]);
});
