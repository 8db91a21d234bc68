import { afterEach, expect, it, vi } from "vitest";

afterEach(() => void vi.unstubAllEnvs());

async function slotsOf(threads: string | undefined) {
  vi.stubEnv("UV_THREADPOOL_SIZE", threads);
  vi.resetModules();
  return import("./read-slots.ts");
}

it.each([
  [undefined, 2],
  ["12", 6],
  ["1", 1],
  ["many", 2],
])("with UV_THREADPOOL_SIZE=%s, %i reads are in flight", async (threads, count) => {
  const { inSlot } = await slotsOf(threads);
  const read = vi.fn(() => new Promise<void>(() => {}));
  for (let at = 0; at < 20; at++) void inSlot(false, read);
  expect(read).toHaveBeenCalledTimes(count);
});

it("an urgent read goes first, and a failed one frees its slot and its buffer", async () => {
  const { withBuffer } = await slotsOf("2");
  const order: string[] = [];
  const memories = new Set<ArrayBufferLike>();
  const read = (name: string, isUrgent: boolean) =>
    withBuffer(isUrgent, 4096, async (into) => {
      order.push(name);
      memories.add(into.buffer);
      throw new Error("EIO");
    });
  await Promise.allSettled([read("first", false), read("usual", false), read("urgent", true)]);
  expect([order, memories.size]).toEqual([["first", "urgent", "usual"], 1]);
});
