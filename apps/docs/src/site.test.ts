import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { sourcesIn } from "./files.ts";
import { documentOf, type Page, readSite, type Sources } from "./site.ts";

/** A repository with these files alone. */
function sourcesOf(files: Readonly<Record<string, string>>): Sources {
  const namesIn = (directory: string) =>
    Object.keys(files)
      .filter((path) => path.startsWith(`${directory}/`))
      .map((path) => path.slice(directory.length + 1));
  return {
    read: (path) => (files[path] === undefined ? undefined : Buffer.from(files[path])),
    list: (path) => (namesIn(path).length === 0 ? undefined : namesIn(path)),
  };
}

describe("the site", () => {
  const repository = sourcesIn(fileURLToPath(new URL("../../../", import.meta.url)));
  const site = readSite(repository);

  it("has no link that leads nowhere, on any page or to any heading", () => {
    expect(site.dead).toEqual([]);
  });

  it("has a place of its own for each page and file", () => {
    const urls = [...site.pages.map(({ url }) => url), ...site.files.keys()];
    expect(urls.filter((url, at) => urls.indexOf(url) !== at)).toEqual([]);
  });

  it("has every page of the manual, and what it points at", () => {
    const sources = site.pages.map(({ source }) => source);
    expect(sources).toContain("apps/docs/pages/deploy.md");
    expect(sources).toContain("apps/rookery/CONFIGURATION.md");
    expect([...site.files.keys()]).toContain("packages/admin/monitoring/alerts.yml");
  });

  it("allows git URLs wherever it installs from one, since npm 12 refuses them by default", () => {
    const installs = site.pages.flatMap(({ source }) => {
      const text = String(repository.read(source) ?? "");
      return text.match(/(?:^npm config set .*\n)?.*npm install .*git\+.*/gm) ?? [];
    });
    expect(installs.length).toBeGreaterThan(0);
    // A project must keep the setting, or its next `npm ci` fails.
    const allowed = /npm install --global --allow-git=root |^npm config set allow-git=root --location=project\n/;
    expect(installs.filter((install) => !allowed.test(install))).toEqual([]);
  });

  it("groups its navigation by what a reader wants to do", () => {
    const [navigation = ""] =
      /<nav aria-label="Contents">[\s\S]*?<\/nav>/.exec(documentOf(site, site.pages[0] as Page)) ?? [];
    const groups = ["Get started", "Concepts", "Operate", "Guides", "Develop", "Reference"];
    expect(navigation.match(/(?<=<h2>)[^<]+/g)).toEqual(groups);
  });

  it("shows the way to every page that the index lists, from wherever one is", () => {
    const client = site.pages.find(({ source }) => source === "packages/client/README.md") as Page;
    const document = documentOf(site, client);
    expect(document).toContain('<a href="../../deploy.html">Deploy</a>');
    expect(document).toContain('<a href="../../packages/client/index.html" aria-current="page">');
  });
});

describe("a page of the site", () => {
  const index = "apps/docs/pages/index.md";

  it("names links to missing files and headings, and keeps their text", () => {
    const site = readSite(
      sourcesOf({
        [index]: "# A\n\n[gone](gone.md) [b](b.md#there) [c](b.md#not-there)",
        "apps/docs/pages/b.md": "# B\n## There",
      }),
    );
    expect(site.dead).toEqual([`${index}: gone.md`, `${index}: b.md#not-there`]);
    expect(documentOf(site, site.pages[0] as Page)).toContain('<p>gone <a href="b.html#there">b</a>');
  });

  it("has a generated reference in the place of its comment", () => {
    const site = readSite(sourcesOf({ [index]: "# A\n\n<!-- generated: list -->\n" }), { list: "## Item" });
    expect(site.pages[0]?.sections.map(({ id }) => id)).toEqual(["a", "item"]);
  });

  it("lists what is in a directory that has no README", () => {
    const site = readSite(sourcesOf({ [index]: "# A\n\n[logs](../logs)", "apps/docs/logs/one.txt": "1" }));
    expect(site.dead).toEqual([]);
    expect(documentOf(site, site.pages[1] as Page)).toContain('<a href="one.txt">one.txt</a>');
    expect([...site.files.keys()]).toEqual(["apps/docs/logs/one.txt"]);
  });

  it("shows what looks like HTML in code as it was written", () => {
    const site = readSite(sourcesOf({ [index]: "# A `<T>`\n\n```text\ncat <in >out\n```\n" }));
    const document = documentOf(site, site.pages[0] as Page);
    expect(document).toContain("cat &lt;in &gt;out");
    expect(site.pages[0]?.title).toBe("A <T>");
  });

  it("labels the cells of a table of prose, so that its rows can be stacked, and leaves a table of numbers alone", () => {
    const htmlOf = (table: string) => readSite(sourcesOf({ [index]: table })).pages[0]?.sections[0]?.html;
    expect(htmlOf("| A | B | C |\n| - | - | - |\n| a | b | c |")).toContain('<td data-label="C"><span>c</span></td>');
    expect(htmlOf("| A | B | C |\n| - | - | -: |\n| a | b | 1 |")).not.toContain("data-label");
    expect(htmlOf(`| A | B | C | D |\n| - | - | - | - |\n| a | b | c | ${"word ".repeat(80)}|`)).toContain("dense");
  });

  it("gives headings the ids that they have on GitHub", () => {
    const site = readSite(sourcesOf({ [index]: "# A\n\n## What's new? `x.y`\n\n## Again\n\n## Again" }));
    expect(site.pages[0]?.sections.map(({ id }) => id)).toEqual(["a", "whats-new-xy", "again", "again-1"]);
  });
});
