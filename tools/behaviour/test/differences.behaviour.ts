import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const read = (name: string) => readFileSync(join(import.meta.dirname, name), "utf8");
const idsIn = (text: string, pattern: RegExp) => new Set([...text.matchAll(pattern)].map(([, id]) => id));

test("DIFFERENCES.md has an id for exactly the differences that the tests state", () => {
  const sources = readdirSync(import.meta.dirname).map(read);
  const tested = idsIn(sources.join(""), /\bdiffers\(\s*"([\w-]+)"/g);
  expect(idsIn(read("../DIFFERENCES.md"), /^\| \*\*[^|]+\*\* \(([\w-]+)\) \|/gm)).toEqual(tested);
});
