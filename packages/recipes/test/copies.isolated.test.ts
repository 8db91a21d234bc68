/** A process may load two copies of this package, such as both of its module formats. */
import { expect, it, vi } from "vitest";
import * as recipes from "../src/index.ts";

it("every error class recognises the errors of another copy, and only those of its own kind", async () => {
  vi.resetModules();
  const other: Record<string, unknown> = await import("../src/index.ts");
  const classes = Object.entries(recipes).filter(([name]) => name.endsWith("Error"));
  expect(classes).toHaveLength(4);
  for (const [name, type] of classes) {
    expect(other[name]).not.toBe(type);
    const error = Object.create(Object(other[name]).prototype);
    expect(classes.filter(([, each]) => error instanceof Object(each)).map(([each]) => each)).toEqual([name]);
  }
});
