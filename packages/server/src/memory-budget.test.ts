import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { DEFAULT_BOUNDS } from "./member/scheduling/bounds.ts";
import { budgetOf } from "./memory-budget.ts";
import { DEFAULT_OPTIONS } from "./options.ts";

const MIB = 2 ** 20;
/** The heap gets half of a container's memory, and at least 256 MiB. */
const container = (mebibytes: number) => ({
  processBytes: mebibytes * MIB,
  heapBytes: Math.max(256, mebibytes / 2) * MIB,
});

describe("the memory budget", () => {
  it("the memory budget scales the settings up on a large machine, and leaves the queues of writes as they are", () => {
    const { options, bounds, replyCacheBytesMax, excess } = budgetOf(container(16_384), {});
    const twice = budgetOf(container(32_768), {}).options;
    for (const name of Object.keys(options) as (keyof typeof options)[]) {
      expect(options[name], name).toBeGreaterThan(2 * DEFAULT_OPTIONS[name]);
      expect(twice[name], name).toBeGreaterThanOrEqual(2 * options[name]);
    }
    expect(DEFAULT_BOUNDS).toMatchObject(bounds);
    expect([replyCacheBytesMax, excess]).toEqual([512 * MIB, undefined]);
  });

  it.each([256, 384, 512, 1024, 4096, 65_536])(
    "the memory budget keeps all bounds together within %i MiB",
    (mebibytes) => {
      const { options, bounds, limits, replyCacheBytesMax, largeFrameBytesMax, excess } = budgetOf(
        container(mebibytes),
        {},
      );
      // `dirtyBytesCommit` is a threshold within `dirtyBytesMax`.
      const all = { ...options, ...bounds, ...limits, dirtyBytesCommit: 0, replyCacheBytesMax };
      const bytes = Object.values(all).reduce((sum, one) => sum + one, largeFrameBytesMax);
      expect(bytes).toBeLessThanOrEqual((mebibytes - 160) * MIB);
      expect(excess).toBeUndefined();
    },
  );

  it("the memory budget allows larger commits only above 256 MiB", () => {
    const stages = [192, 256, 512, 1024].map((mebibytes) => {
      const { dirtyBytesMax = 0, uncommittedBytesMax = 0 } = budgetOf(container(mebibytes), {}).bounds;
      return Math.round(dirtyBytesMax / uncommittedBytesMax);
    });
    expect(stages).toEqual([1, 1, 2, 2]);
  });

  it("the memory budget gives containers what the manual says", () => {
    const manual = readFileSync(new URL("../../../apps/docs/pages/capacity.md", import.meta.url), "utf8");
    const budgets = [256, 512, 1024, 8192].map((mebibytes) => {
      const { options, replyCacheBytesMax } = budgetOf(container(mebibytes), {});
      return { ...options, "reply cache": replyCacheBytesMax } as Record<string, number>;
    });
    for (const name of Object.keys(budgets[0] ?? {})) {
      const row = manual.split("\n").find((line) => line.replaceAll("`", "").startsWith(`| ${name} |`));
      const cells = row?.split("|").slice(-5, -1).map(Number);
      expect(cells, name).toEqual(budgets.map((budget) => Math.floor((budget[name] as number) / MIB)));
    }
  });

  it("the memory budget keeps watches and the znode cache within a heap that is small for its machine", () => {
    const { options } = budgetOf({ processBytes: 16_384 * MIB, heapBytes: 144 * MIB }, {});
    expect(options.watchBytesMax + options.cacheBytesMax).toBeLessThan(64 * MIB);
    expect(options.unreadBytesMax).toBeGreaterThan(DEFAULT_OPTIONS.unreadBytesMax);
  });

  it("the memory budget takes 64 MiB for each I/O thread before it shares the rest", () => {
    const withThreads = budgetOf(container(1024), { ioThreads: 2 });
    expect(withThreads).toEqual(budgetOf({ ...container(1024), processBytes: 896 * MIB }, {}));
    expect(withThreads).not.toEqual(budgetOf(container(1024), {}));
  });

  it("the memory budget bounds the znode cache's objects only while its size is not set", () => {
    expect(budgetOf(container(8192), {}).bounds).not.toHaveProperty("cacheHeapBytesMax");
    const { bounds } = budgetOf(container(8192), { cacheBytesMax: 1024 * MIB });
    expect(bounds.cacheHeapBytesMax).toBe(Number.POSITIVE_INFINITY);
  });

  it("the memory budget lets a setting win, and names it if it cannot fit", () => {
    const { options, excess } = budgetOf(container(512), { watchBytesMax: 400 * MIB });
    expect(options.watchBytesMax).toBe(400 * MIB);
    expect(excess).toMatchObject({ settings: ["watchBytesMax"], limit: 176 * MIB });
    expect(budgetOf(container(512), { watchBytesMax: 100 * MIB }).excess).toBeUndefined();
  });
});
