import { runReadmeExample } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";

it("the README's example runs and prints what it says", async () => {
  const { printed, expected } = await runReadmeExample(new URL("../README.md", import.meta.url));
  expect(printed.map(String)).toEqual([expected]);
});
