import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { ROOT } from "./common.mjs";
import { FULL } from "./full.mjs";
import { GATE } from "./gate.mjs";
import { digestsOf } from "./inputs.mjs";
import { commandOf, type Rule, select } from "./steps.mjs";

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

it("runs each integration test file once, in the gate or in the group slow", () => {
  const selected = [...GATE.steps, ...select(FULL.steps, ["slow"])].flatMap((step) => {
    const [, files] = /pnpm test:integration (.*)$/.exec(commandOf(step, { seed: 1, scale: 1 })) ?? [];
    if (files === undefined) return [];
    return execFileSync("bash", ["-c", `echo ${files}`], { cwd: ROOT, encoding: "utf8" })
      .trim()
      .split(" ");
  });
  const all = [...digestsOf(ROOT).keys()].filter((path) => path.endsWith(".integration.test.ts"));
  expect(selected.toSorted()).toEqual(all.toSorted());
});
