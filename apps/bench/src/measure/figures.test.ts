import { describe, expect, it } from "vitest";
import { alwaysWorse, figuresOf, type Reading } from "./figures.ts";

const round = (reference: number, judged: number, better: Reading["better"] = "more"): Reading => {
  return { name: "a", unit: "b", better, values: [reference, judged] };
};

describe("a verdict", () => {
  it.each([
    [[111, 120, 300], "more", "better"],
    [[111, 120, 300], "less", "worse"],
    [[90, 80, 10], "more", "worse"],
    [[90, 80, 10], "less", "better"],
    [[109, 200, 300], "more", "unclear"],
    [[91, 50, 50], "more", "unclear"],
    [[50, 200, 200], "more", "unclear"],
    [[100, 100, 111], "more", "unclear"],
    [[91, 100, 109], "more", "level"],
    [[200, 200], "more", undefined],
  ] as const)("on starts with %j against 100, where %s is better, is %s", (values, better, verdict) => {
    expect(figuresOf(values.map((value) => [round(100, value, better)]))[0]?.verdict).toBe(verdict);
  });

  it.each([
    [0, 0, "level"],
    [0, 2, "worse"],
    [2, 0, "better"],
  ])("on counts of %i and %i is %s", (reference, judged, verdict) => {
    const start = [round(reference, judged, "less")];
    expect(figuresOf([start, start, start])[0]?.verdict).toBe(verdict);
  });
});

it.each([
  [[94], 1],
  [[96], 0],
  [[94, 96], 0],
  [[94, 50, 94], 1],
])("starts with %j against 100 leave %i figures that may end as worse", (values, count) => {
  const starts = values.map((value) => [round(100, value)]);
  expect(alwaysWorse(starts, 1.05)).toHaveLength(count);
});

describe("a ratio", () => {
  it("compares within each round, so a machine that changes its speed does not move it", () => {
    const [figure] = figuresOf([[round(100, 200), round(10, 20), round(50, 1)]]);
    expect(figure).toMatchObject({ values: [50, 20], ratio: [2, 0.02, 2] });
  });

  it("has an interval that spans the starts, however many rounds agree", () => {
    const start = (ratio: number) => Array.from({ length: 50 }, () => round(1, ratio));
    expect(figuresOf([start(2), start(2), start(3)])[0]?.ratio).toEqual([2, 2, 3]);
  });

  // From the table of the binomial distribution: the ranks whose interval covers the median with at least 95 %.
  it.each([
    [9, 2, 8],
    [30, 10, 21],
    [100, 40, 61],
  ])("of %i rounds has the interval from rank %i to rank %i", (count, low, high) => {
    const rounds = Array.from({ length: count }, (_, at) => round(1, count - at));
    expect(figuresOf([rounds])[0]?.ratio).toEqual([(count + 1) / 2, low, high]);
  });
});

it("drops a quantity that one start lacks, and marks one for which any round was cold", () => {
  const figures = figuresOf([[round(1, 1), { ...round(1, 1), unit: "p99" }], [{ ...round(1, 1), isCold: true }]]);
  expect(figures).toMatchObject([{ unit: "b", isCold: true }]);
});
