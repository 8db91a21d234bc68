import { pathProblem } from "@rookery/protocol/internal";
import fc from "fast-check";
import { expect, it } from "vitest";
import { jsonReplacer, pathSegment } from "./text.ts";

it.each([
  ["account-7", "account-7"],
  ["https://example.org/a?b=ü", "https%3A%2F%2Fexample.org%2Fa%3Fb%3D%C3%BC"],
  ["", "%"],
  ["%", "%25"],
  [".", "%2E"],
  ["..", "%2E%2E"],
  ["...", "..."],
  ["\0😀", "%00%F0%9F%98%80"],
  ["a\ud83d", "a%uD83D"],
])("pathSegment encodes %j as %s", (key, segment) => {
  expect(pathSegment(key)).toBe(segment);
});

it("pathSegment gives different keys different valid segments", () => {
  const unit = fc.constantFrom(..."./%2Eu\0ü\ufffd", "\ud83d", "\ude00");
  fc.assert(
    fc.property(fc.uniqueArray(fc.string({ unit, maxLength: 4 }), { minLength: 50 }), (keys) => {
      const segments = keys.map((key) => pathSegment(key));
      expect(new Set(segments).size).toBe(keys.length);
      expect(segments.filter((each) => each.includes("/") || pathProblem(`/a/${each}`) !== undefined)).toEqual([]);
    }),
  );
  expect(() => pathSegment(7 as unknown as string)).toThrow("must be");
});

it("jsonReplacer writes bigints without loss, and leaves other values alone", () => {
  expect(JSON.stringify({ token: 2n ** 63n - 1n, at: [1, null] }, jsonReplacer)).toBe(
    '{"token":"9223372036854775807","at":[1,null]}',
  );
});
