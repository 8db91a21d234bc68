import { expect, it } from "vitest";
import { layOut, rowsOf } from "./table.ts";

it("lays out a line for each figure, and names a situation once", () => {
  const rows = rowsOf([
    { name: "reads", unit: "ops/s", better: "more", values: [110.2, 1100.4], ratio: [10, 9, 11], verdict: "better" },
    { name: "reads", unit: "errors", better: "less", values: [0, 1.234], isCold: true },
  ]);
  expect(layOut(rows).split("\n")).toEqual([
    "reads   ops/s  110  1,100  10.00 (9.00–11.00)            better",
    "       errors    0   1.23                      too few starts †",
    "",
  ]);
});
