import { expect, it, vi } from "vitest";
import { ImportSpace } from "./import-space.ts";

const failing = (code: string) => vi.fn(() => Promise.reject(Object.assign(new Error(code), { code })));

it.each(["ENOSPC", "FULL"])("an import that has failed with %s is repeated only with more space", async (code) => {
  let freeBytes = 1 << 30;
  const space = new ImportSpace("/data", async () => freeBytes);
  const importing = failing(code);
  await expect(space.attempt(importing)).rejects.toThrow(code);
  freeBytes += 1 << 20;
  await expect(space.attempt(importing)).rejects.toThrow("Free more");
  expect(importing).toHaveBeenCalledOnce();
  freeBytes += 100 << 20;
  expect(await space.attempt(async () => "done")).toBe("done");
});

it("an import that has failed for another reason is repeated", async () => {
  const space = new ImportSpace("/data", async () => 1 << 30);
  await expect(space.attempt(failing("EIO"))).rejects.toThrow("EIO");
  expect(await space.attempt(async () => "done")).toBe("done");
});
