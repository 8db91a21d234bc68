import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

it("each guarantee of SECURITY.md names tests that exist", () => {
  const [, table = ""] = /\| Guarantee \| Test \|\n.*\n((?:\|.*\n)+)/.exec(read("SECURITY.md")) ?? [];
  for (const row of table.trimEnd().split("\n")) {
    const tests = [...row.matchAll(/\[([^\]]+)\]\(([^)]+\.(?:test|behaviour)\.ts)\)/g)];
    expect(tests.length, row).toBeGreaterThan(0);
    for (const [, name = "", path = ""] of tests) expect(read(path).includes(name), `${path}: ${name}`).toBe(true);
  }
});
