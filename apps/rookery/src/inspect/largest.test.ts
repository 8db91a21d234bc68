import type { Contents } from "@rookery/backup";
import { expect, it } from "vitest";
import { largestIn } from "./largest.ts";

const WIDE = 20_000;

const contents = {
  async *znodes() {
    yield* ["/", "/é", "/éa"].map((path) => ({ path, data: null }));
    for (const below of ["", "/leaf"]) {
      for (let at = 0; at < WIDE; at++) yield { path: `/é/${at}${below}`, data: Buffer.alloc(at === 777 ? 50 : 1) };
    }
  },
} as unknown as Contents;

it("the largest subtrees are exact if there are more than memory holds", async () => {
  const bytes = 2 * (WIDE - 1) + 100;
  expect(await largestIn(contents, "/", 2, 3)).toEqual([
    { path: "/", znodes: 2 * WIDE + 3, bytes },
    { path: "/é", znodes: 2 * WIDE + 1, bytes },
    { path: "/é/777", znodes: 2, bytes: 100 },
  ]);
});

it("the depth of the largest subtrees counts from the given path", async () => {
  expect(await largestIn(contents, "/é/777", 1, 9)).toEqual([
    { path: "/é/777", znodes: 2, bytes: 100 },
    { path: "/é/777/leaf", znodes: 1, bytes: 50 },
  ]);
});
