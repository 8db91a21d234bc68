import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { DEFAULT_BOUNDS } from "./member/base/bounds.ts";
import { budgetOf } from "./memory-budget.ts";
import { DEFAULT_OPTIONS } from "./options.ts";

const MIB = 2 ** 20;
/** Node gives half of a container's memory to its heap. */
const container = (mebibytes: number) => ({ processBytes: mebibytes * MIB, heapBytes: (mebibytes / 2) * MIB });

describe("the memory budget", () => {
  it("leaves the usual defaults on a large machine", () => {
    const { options, bounds, excess } = budgetOf(container(16_384), {});
    expect(DEFAULT_OPTIONS).toMatchObject(options);
    expect(DEFAULT_BOUNDS).toMatchObject(bounds);
    expect(excess).toBeUndefined();
  });

  it.each([256, 512, 1024, 4096])("keeps all bounds together within a container of %i MiB", (mebibytes) => {
    const { options, bounds, limits, excess } = budgetOf(container(mebibytes), {});
    const bytes = Object.values({ ...options, ...bounds, ...limits }).reduce((sum, one) => sum + one, 0);
    expect(bytes).toBeLessThan((mebibytes - 160) * MIB);
    expect(excess).toBeUndefined();
  });

  it("gives a container of 512 MiB what the manual says", () => {
    const manual = readFileSync(new URL("../../../apps/docs/pages/capacity.md", import.meta.url), "utf8");
    for (const [name, bytes] of Object.entries(budgetOf(container(512), {}).options))
      expect(manual).toMatch(new RegExp(`^\\| \`${name}\` .* ${Math.floor(bytes / MIB)} MiB \\|$`, "m"));
  });

  it("keeps watches within a heap that is small for its machine", () => {
    const { options } = budgetOf({ processBytes: 16_384 * MIB, heapBytes: 144 * MIB }, {});
    expect(options.watchBytesMax).toBe(32 * MIB);
    expect(options.unreadBytesMax).toBe(DEFAULT_OPTIONS.unreadBytesMax);
  });

  it("lets a setting win, and names it if it cannot fit", () => {
    const { options, excess } = budgetOf(container(512), { watchBytesMax: 400 * MIB });
    expect(options.watchBytesMax).toBe(400 * MIB);
    expect(excess).toMatchObject({ settings: ["watchBytesMax"], limit: 176 * MIB });
    expect(budgetOf(container(512), { watchBytesMax: 100 * MIB }).excess).toBeUndefined();
  });
});
