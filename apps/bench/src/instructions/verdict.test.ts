import { expect, it } from "vitest";
import { type Comparison, functionRows, hasRisen, summaryRows } from "./verdict.ts";

function reads(after: Readonly<Record<string, number>>): Comparison {
  const before = new Map(Object.entries({ decode: 4000, reply: 6000 }));
  return { name: "reads", before, after: new Map(Object.entries(after)) };
}

it("a count has risen if the sum of all functions is more than 2.5 % higher", () => {
  expect(hasRisen(reads({ decode: 10_249 }))).toBe(false);
  expect(hasRisen(reads({ decode: 4000, reply: 6000, audit: 251 }))).toBe(true);
});

it("the summary has both counts, their ratio and the verdict", () => {
  expect(summaryRows([reads({ reply: 10_500.4 }), reads({ reply: 9000 })]).slice(1)).toEqual([
    ["reads", "10,000", "10,500", "1.050", "risen"],
    ["reads", "10,000", "9,000", "0.900", "ok"],
  ]);
});

it("the costliest functions include those that only one build has", () => {
  expect(functionRows(reads({ audit: 5000, decode: 10 }), 2).slice(1)).toEqual([
    ["reply", "6,000", "0"],
    ["audit", "0", "5,000"],
  ]);
});
