import { expect, it, vi } from "vitest";
import { StorageError } from "./engine.ts";

it("StorageError recognises the errors of another copy of this package", async () => {
  vi.resetModules();
  const copy = await import("./engine.ts");
  expect(copy.StorageError).not.toBe(StorageError);
  expect(new copy.StorageError("FULL", "no space")).toBeInstanceOf(StorageError);
  expect(Object.assign(new Error("no space"), { code: "FULL" })).not.toBeInstanceOf(StorageError);
});
