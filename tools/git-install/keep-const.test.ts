import { expect, it } from "vitest";
import { withConst } from "../../keep-const.mjs";

it("declares a top-level variable as const if only its contents change", () => {
  const uses = "function f() { var c = 3; a.x = b[0] = -b; a[0]++; for (const d of a) g(d); }";
  expect(withConst(`var a = [];\nexport var b = 2;\n${uses}`)).toBe(`const a = [];\nexport const b = 2;\n${uses}`);
});

it.each([
  "a = 2",
  "a += 2",
  "a ??= 2",
  "a >>>= 2",
  "a++",
  "--(a)",
  "[, a] = g()",
  "[...a] = g()",
  "({ a } = g())",
  "({ b: [a = 1] } = g())",
  "for (a of g());",
  "for (a in g());",
])("keeps a variable that a function changes with %s", (statement) => {
  const code = `var a = 1;\nfunction f() { ${statement} }`;
  expect(withConst(code)).toBe(code);
});

it("keeps a variable without a value, and text that looks like a declaration", () => {
  const code = "var a;\nvar b = 1, c;\ng(`\nvar d = 1;`);";
  expect(withConst(code)).toBe(code);
});
