import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { COPIES, withVersion } from "./versions.mjs";

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
const { version } = JSON.parse(read("apps/rookery/package.json"));

describe("the binary's version", () => {
  it.each(Object.entries(COPIES))("stands in %s, as `pnpm release:version` leaves it", (path, copy) => {
    expect(new Set(read(path).match(copy))).toEqual(new Set([version]));
  });

  it("gets the date of its change, and keeps it until the next", () => {
    const path = "packages/server/src/report/version.ts";
    const copy = COPIES[path] as RegExp;
    const changed = withVersion(read(path), copy, "99.1.2", new Date("2031-02-03T04:05:06Z"));
    expect(changed).toContain('PACKAGE_VERSION = "99.1.2";');
    expect(changed).toContain('VERSIONED_AT = "2031-02-03 04:05 UTC";');
    expect(withVersion(changed, copy, "99.1.2", new Date("2032-01-01T00:00:00Z"))).toBe(changed);
  });
});
