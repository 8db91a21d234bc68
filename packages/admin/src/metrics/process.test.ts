import { expect, it, onTestFinished, vi } from "vitest";
import { processSamples } from "./process.ts";

it("mapped files count towards the resident size, but not towards the JVM's figures", () => {
  const rss = 2 ** 40;
  const usage = { ...process.memoryUsage(), rss };
  const spy = vi.spyOn(process, "memoryUsage").mockReturnValue(usage);
  onTestFinished(() => spy.mockRestore());
  const large = [...processSamples()].filter(({ value }) => value > rss / 2);
  expect(large).toMatchObject([{ name: "process_resident_memory_bytes", value: rss }]);
});
