import { describe, expect, it, vi } from "vitest";
import * as here from "./index.ts";

describe("an error of another installed copy", () => {
  it("an error from another installed copy is an instance of the same class here, and of no other", async () => {
    vi.resetModules();
    const other: typeof here = await import("./index.ts");
    expect(other.CoordinationError).not.toBe(here.CoordinationError);
    class Mine extends here.CoordinationError {}
    const plain = new other.CoordinationError("NO_NODE", "gone");
    const ofTransaction = new other.TransactionError(plain, 1);
    const classes = [here.CoordinationError, here.TransactionError, Mine];
    const fitting = (error: unknown) => classes.map((type) => error instanceof type);
    expect(fitting(plain)).toEqual([true, false, false]);
    expect(fitting(ofTransaction)).toEqual([true, true, false]);
    expect(fitting(new Mine("NO_NODE", "gone"))).toEqual([true, false, true]);
    expect(
      [new Error("other"), undefined, null, "text"].map((error) => error instanceof here.CoordinationError),
    ).toEqual([false, false, false, false]);
    expect(here.isCoordinationError(plain, "NO_NODE")).toBe(true);
  });
});
