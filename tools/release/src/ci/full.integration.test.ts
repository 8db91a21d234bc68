import { describe, expect, it } from "vitest";
import { ROOT } from "./common.mjs";
import { FULL } from "./full.mjs";
import { digestsOf } from "./inputs.mjs";
import type { Rule } from "./steps.mjs";

describe("the subjects", () => {
  const paths = [...digestsOf(ROOT).keys()];

  it("cover every source file of the product", () => {
    const isProduct = /^(packaging\/|(packages\/[^/]+|apps\/(rookery|console|container|examples))\/src\/)/;
    const product = paths.filter((path) => isProduct.test(path) && !/\.(md|test\.ts)$/.test(path));
    expect(product.length).toBeGreaterThan(500);
    const rules = FULL.steps.flatMap(({ subject = [] }) => subject);
    expect(product.filter((path) => !rules.some((rule) => rule(path)))).toEqual([]);
  });

  it("have no rule that names nothing, as after a renaming", () => {
    const isEmpty = (rule: Rule) => !paths.some(rule);
    const steps = FULL.steps.filter(({ isRequired, subject }) => !isRequired && (subject?.some(isEmpty) ?? true));
    expect(steps.map(({ name }) => name)).toEqual([]);
  });
});
