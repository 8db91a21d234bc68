import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { type Mutation, parseMutations, readMutations, withKiller } from "./mutation/list.ts";
import { findMarkers, mutantOf, testsOf } from "./mutation/markers.ts";
import { rewrite, titleAfter } from "./mutation/rewrite.ts";

describe("the mutations", () => {
  const repository = fileURLToPath(new URL("../../..", import.meta.url));
  const mutations = readMutations(repository);
  const markers = findMarkers(repository);

  it("all still apply, and those that need a test have one", () => {
    for (const mutation of mutations) {
      expect.soft(() => mutantOf(mutation, markers), mutation.name).not.toThrow();
      if (mutation.test !== undefined) expect.soft(() => testsOf(mutation, markers), mutation.name).not.toThrow();
    }
  });

  it("use every marker", () => {
    const used = mutations.flatMap(({ edits }) => edits.map(({ marker }) => marker));
    expect(markers.map(({ name }) => name).filter((name) => !used.includes(name))).toEqual([]);
  });

  it.each([
    ["a | test", "changes nothing"],
    ["a\n  m: drop", "needs either"],
    ["a | test | seeds 1\n  m: drop", "needs either"],
    ["a | seeds 1..2 | hangs\n  m: drop", "`hangs` needs `test`"],
    ["a | seed 1\n  m: drop", "unknown field"],
    ["a | seeds 1,2\n  m: drop", "needs a range of seeds"],
    ["a | seeds 1..2 | swarm none\n  m: drop", "there is no swarm"],
    ["a | test\n  m drop", 'expected "marker: operator"'],
  ])("cannot be written as %j", (text, problem) => {
    expect(() => parseMutations(text)).toThrow(problem);
  });

  it.each([
    ["1..9", 7, "7,1..9"],
    ["803,1..9,20..90/10", 30, "30,1..9,20..90/10"],
    ["803,1..9", 803, "803,1..9"],
    ["7,1..9", 1, "1..9"],
  ])("with the seeds %s and the killer %i get the seeds %s", (before, killer, after) => {
    const list = (seeds: string) => `a (b) | seeds ${seeds} | rules I1\n  m: drop\na (b) c | seeds 1..9\n  m: drop\n`;
    expect(withKiller(list(before), parseMutations(list(before))[0] as Mutation, killer)).toBe(list(after));
  });

  it("have distinct names, by which their killers are written back", () => {
    const names = mutations.map(({ name }) => name);
    expect(names.filter((name, at) => names.indexOf(name) !== at)).toEqual([]);
  });
});

describe("an operator", () => {
  const around = (code: string) => `f(x && y);\n// mutation: m\n${code}\nf(x && y);`;
  const apply = (operator: string) => rewrite(around("if (a && b + 1 > c) f(a, b,);"), { marker: "m", operator });

  it.each([
    ["drop", "{}"],
    ["if false", "if (false) f(a, b,);"],
    ["$x && $y -> !$y", "if ((!(b + 1 > c))) f(a, b,);"],
    ["$f($x, $y) -> $f($y, c)", "if (a && b + 1 > c) (f(b, c));"],
    ["if ($x) $y; -> return $x;", "return (a && b + 1 > c);"],
  ])("changes only the marked code: %s", (operator, expected) => {
    expect(apply(operator)).toBe(around(expected));
  });

  it.each([
    ["$x || $y -> $x", "nothing at"],
    ["$x && $y -> $x.renamed", 'uses "renamed"'],
    ["$x && $y -> $z", 'uses "$z"'],
    ["$x && $y -> $x &&", "is not one expression"],
    ["delete", "is no operator"],
  ])("is rejected if it cannot give working code: %s", (operator, problem) => {
    expect(() => apply(operator)).toThrow(problem);
  });
});

it("selects a marked test by its title, whatever fills the placeholders", () => {
  expect(titleAfter('\nit.each([1])("has %i (or more)", () => {});', 0)).toBe("has .* \\(or more\\)");
});
