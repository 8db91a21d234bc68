import { mkdtemp, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { GENESIS, type StateChange } from "@rookery/storage";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { openLmdbEngine } from "../index.ts";
import type { LmdbMedium } from "../medium.ts";
import { needOf, PAGE_BYTES } from "./commit-space.ts";

describe("the space that a commit asks for", () => {
  it("the space that a commit asks for counts a page for each change in a place of its own, and pages above them", () => {
    const scattered = Array.from({ length: 4096 }, (_, n) => ({
      table: 0,
      key: Buffer.from(`${n}`),
      value: undefined,
    }));
    const { scattered: pages, together } = needOf(scattered, [{ depth: 3, branches: 200, leaves: 20_000 }]);
    expect(pages).toBeGreaterThanOrEqual(4096 + 200);
    expect(together).toBe(0);
  });

  it("the space that a commit asks for is never less than what the file grows by", { timeout: 180_000 }, async () => {
    const directory = await mkdtemp(join(tmpdir(), "rookery-room-"));
    const data = join(directory, "state", "data.mdb");
    const engine = await openLmdbEngine({ directory, tables: ["t"], segmentBytes: 64 * 1024, spaceIntervalMs: 0 });
    const { medium } = engine as unknown as { readonly medium: LmdbMedium };
    const key = (n: number): Buffer => Buffer.from(`key ${n * 7919} ${"x".repeat(n % 50)}`);
    try {
      await fc.assert(
        fc.asyncProperty(
          fc.integer({ min: 1, max: 3000 }),
          fc.integer({ min: 0, max: 20_000 }),
          fc.constantFrom(0, 100, 1000, 1900, 2100, 9000),
          async (count, from, bytes) => {
            const changes: StateChange[] = Array.from({ length: count }, (_, n) => ({
              table: 0,
              key: key((from + n * 31) % 20_000),
              value: bytes === 0 ? undefined : Buffer.alloc(bytes, n),
            }));
            const { scattered, together } = needOf(changes, medium.state.tables.shapes);
            const before = (await stat(data)).size;
            await engine.state.commit(changes, GENESIS);
            const grown = ((await stat(data)).size - before) / PAGE_BYTES;
            // The figure leaves out LMDB's bookkeeping of free pages. Every commit keeps space free for that.
            expect(grown).toBeLessThanOrEqual(scattered + together + 64);
          },
        ),
        { numRuns: 25, seed: 3 },
      );
    } finally {
      await engine.close();
      await rm(directory, { recursive: true });
    }
  });
});
