import { expect, it } from "vitest";
import { siteOf, withAbsoluteLinks } from "./links.mjs";

const FILES = ["apps/docs/a.md", "packages/client", "packages/recipes/b.md", "packages/recipes/c.png"];
const REPOSITORY = { site: "https://host.example/o/r", commit: "abc", exists: (path: string) => FILES.includes(path) };

it.each([
  ["[a](../../apps/docs/a.md#part)", "[a](https://host.example/o/r/blob/abc/apps/docs/a.md#part)"],
  ["[`x[]`](../client)", "[`x[]`](https://host.example/o/r/blob/abc/packages/client)"],
  ["[b](b.md)", "[b](https://host.example/o/r/blob/abc/packages/recipes/b.md)"],
  ["![c](c.png)", "![c](https://host.example/o/r/raw/abc/packages/recipes/c.png)"],
])("a packed README has %s as %s", (link, absolute) => {
  expect(withAbsoluteLinks(`${link}, ${link}`, "packages/recipes/README.md", REPOSITORY)).toBe(
    `${absolute}, ${absolute}`,
  );
});

it.each(["[a](#part)", "[a](https://other.example/b.md)", "handlers[type](event)"])("%s stays as it is", (text) => {
  expect(withAbsoluteLinks(text, "packages/recipes/README.md", REPOSITORY)).toBe(text);
});

it("the repository's address is required, in the form that npm keeps", () => {
  expect(siteOf({ url: "git+https://host.example/o/r.git" })).toBe("https://host.example/o/r");
  expect(() => siteOf(undefined)).toThrow("npm pkg set repository");
  expect(() => siteOf({ url: "git@host.example:o/r.git" })).toThrow("npm pkg set repository");
});
