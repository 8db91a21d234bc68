/**
 * The manual as a site: every page that the index leads to, wherever in the repository it lies, with links between them
 * that hold. Nothing here reads or writes files but what `Sources` gives.
 */
import { posix } from "node:path";
import { escapeHtml, type Section, sectionsOf } from "./markdown.ts";
import { settingsAsSections } from "./references/settings.ts";
import type { Entry } from "./search.ts";

export interface Sources {
  /** A file of the repository; undefined when there is none, or when it is a directory. */
  read(path: string): Buffer | undefined;
  /** What is in a directory; undefined when there is none. */
  list(path: string): readonly string[] | undefined;
}

export interface Page {
  /** In the repository. */
  readonly source: string;
  /** On the site. */
  readonly url: string;
  readonly title: string;
  readonly sections: readonly Section[];
}

export interface Site {
  readonly pages: readonly Page[];
  /** What pages show or offer beside other pages, by its place on the site. */
  readonly files: ReadonlyMap<string, Buffer>;
  /** Links that lead nowhere, each with its page. */
  readonly dead: readonly string[];
}

const MANUAL = "apps/docs/pages/";
const INDEX = `${MANUAL}index.md`;

/** @param generated - Markdown that replaces the comment `<!-- generated: NAME -->` in a page, by name. */
export function readSite(sources: Sources, generated: Readonly<Record<string, string>> = {}): Site {
  const pages: Page[] = [];
  const files = new Map<string, Buffer>();
  const dead: string[] = [];
  const anchors: { readonly from: string; readonly to: string; readonly id: string; readonly link: string }[] = [];
  const waiting = [INDEX];
  const known = new Set(waiting);
  for (let source = waiting.shift(); source !== undefined; source = waiting.shift()) {
    const from = source;
    const url = urlOf(from);
    const linkTo = (link: string): string | undefined => {
      if (/^[a-z]+:/.test(link)) return link;
      const [path = "", id = ""] = link.split("#");
      const target = path === "" ? from : pathOf(posix.join(posix.dirname(from), path), sources);
      if (target === undefined) {
        dead.push(`${from}: ${link}`);
        return undefined;
      }
      if (id !== "") anchors.push({ from, to: target, id, link });
      if (!target.endsWith(".md")) files.set(urlOf(target), sources.read(target) as Buffer);
      else if (!known.has(target)) {
        known.add(target);
        waiting.push(target);
      }
      const way = posix.relative(posix.dirname(url), urlOf(target));
      return id === "" ? way : `${way}#${id}`;
    };
    const written = sources.read(from)?.toString() ?? listingOf(posix.dirname(from), sources);
    const markdown = written.replace(/^<!-- generated: (\w+) -->$/gm, (comment, name) => generated[name] ?? comment);
    const sections = sectionsOf(settingsAsSections(markdown), linkTo);
    pages.push({ source: from, url, title: sections.find(({ depth }) => depth === 1)?.heading ?? from, sections });
  }
  const ids = new Map(pages.map((page) => [page.source, new Set(page.sections.map(({ id }) => id))]));
  for (const { from, to, id, link } of anchors) {
    if (ids.get(to)?.has(id) === false) dead.push(`${from}: ${link}`);
  }
  return { pages, files, dead };
}

/** A directory stands for its README, or for a list of what is in it. */
function pathOf(path: string, sources: Sources): string | undefined {
  if (sources.read(path) !== undefined) return path;
  return sources.list(path) && posix.join(path, "README.md");
}

function listingOf(directory: string, sources: Sources): string {
  const names = sources.list(directory) ?? [];
  return `# ${directory}\n\n${names.map((name) => `- [${name}](${encodeURI(name)})`).join("\n")}\n`;
}

function urlOf(source: string): string {
  const path = source.startsWith(MANUAL) ? source.slice(MANUAL.length) : source;
  // The repository's own README is no index: the manual's is.
  if (path.endsWith(".md")) return path.replace(/(?<=\/)README\.md$/, "index.md").replace(/\.md$/, ".html");
  // Browsers show text, and save sources.
  return /\.(?:svg|png|yml|json|txt)$/.test(path) ? path : `${path}.txt`;
}

/** What the search finds. Changelogs describe earlier releases, so they would give outdated answers. */
export function entriesOf({ pages }: Site): readonly Entry[] {
  return pages
    .filter(({ source }) => source !== INDEX && !source.endsWith("CHANGELOG.md"))
    .flatMap(({ source, url, title, sections }) =>
      sections.map(({ id, depth, heading, text }) => ({
        url: id === "" ? url : `${url}#${id}`,
        page: title,
        heading,
        text,
        weight: weightOf(source, depth),
      })),
    );
}

/**
 * The manual counts for more than what lies elsewhere. Specifications and the entries of generated references count for
 * less.
 */
function weightOf(source: string, depth: number): number {
  if (source.startsWith(MANUAL)) return depth > 1 && /\/(?:commands|metrics)\.md$/.test(source) ? 0.5 : 2;
  return /(?:SPECIFICATION|DESIGN|ARCHITECTURE)\.md$|^tools\//.test(source) ? 0.5 : 1;
}

/** The navigation: the index's headings, each with the links in the first column of its table. */
function contentsOf({ pages }: Site): readonly { readonly title: string; readonly links: readonly string[] }[] {
  const index = pages.find(({ source }) => source === INDEX) as Page;
  return index.sections
    .filter(({ depth }) => depth === 2)
    .map(({ heading, html }) => ({
      title: escapeHtml(heading),
      links: [...html.matchAll(/<tr>\s*<td>([\s\S]*?)<\/td>/g)].flatMap(
        ([, cell = ""]) => cell.match(/<a .*?<\/a>/g) ?? [],
      ),
    }));
}

/** The whole document of a page. */
export function documentOf(site: Site, page: Page): string {
  const root = posix.relative(posix.dirname(page.url), ".") || ".";
  const contents = contentsOf(site)
    .map(({ title, links }) => {
      const items = links.map((link) => {
        const [, url = ""] = /href="([^"]*)"/.exec(link) ?? [];
        const marked = url === page.url ? ' aria-current="page"' : "";
        return `<li>${link.replace(/href="([^"]*)"/, `href="${root}/${url}"${marked}`)}</li>`;
      });
      return `<h2>${title}</h2><ul>${items.join("")}</ul>`;
    })
    .join("\n");
  const parts = page.sections.filter(({ depth }) => depth === 2);
  const here = parts.map(({ id, heading }) => `<li><a href="#${id}">${escapeHtml(heading)}</a></li>`).join("");
  const title = page.source === INDEX ? page.title : `${page.title} – Rookery`;
  return `<!doctype html>
<html lang="en" data-root="${root}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(title)}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="${root}/site.css">
<script defer src="${root}/site.js"></script>
</head>
<body>
<a class="skip" href="#page">Skip to content</a>
<header>
<a class="name" href="${root}/index.html">Rookery</a>
<div class="search" role="search" hidden>
<input type="search" placeholder="Search" aria-label="Search the manual" aria-keyshortcuts="/" autocomplete="off" spellcheck="false">
<div class="found" aria-live="polite" hidden></div>
</div>
</header>
<div class="columns">
<details class="contents" open><summary>Contents</summary><nav aria-label="Contents">${contents}</nav></details>
<main id="page">
${page.sections.map(({ html }) => html).join("")}
<footer>Source: <code>${escapeHtml(page.source)}</code></footer>
</main>
<nav class="here" aria-label="On this page">${parts.length < 2 ? "" : `<h2>On this page</h2><ul>${here}</ul>`}</nav>
</div>
</body>
</html>
`;
}
