/** What a page does in a browser: search, and the contents folded on small screens. All else works without it. */
import { type Entry, Search } from "../search.ts";

declare global {
  /** Set by `search.js`, which is loaded when somebody begins to search. */
  var searchEntries: readonly Entry[] | undefined;
}

const root = document.documentElement.dataset.root ?? ".";

const contents = document.querySelector<HTMLDetailsElement>(".contents");
const isWide = matchMedia("(min-width: 900px)");
const fold = (): void => {
  if (contents !== null) contents.open = isWide.matches;
};
isWide.addEventListener("change", fold);
fold();
// The navigation is longer than the window, and scrolls by itself.
const current = contents?.querySelector<HTMLElement>("[aria-current]");
if (contents && current && current.offsetTop > contents.clientHeight * 0.8)
  contents.scrollTop = current.offsetTop - contents.clientHeight / 2;

const search = document.querySelector<HTMLElement>(".search");
const input = search?.querySelector("input");
const found = search?.querySelector<HTMLElement>(".found");
if (search && input && found) begin(search, input, found);

function begin(search: HTMLElement, input: HTMLInputElement, found: HTMLElement): void {
  search.hidden = false;
  let loading: Promise<Search> | undefined;
  const load = (): Promise<Search> => {
    loading ??= loadSearch();
    return loading;
  };
  const show = async (): Promise<void> => {
    const query = input.value.trim();
    const results = query === "" ? [] : (await load()).find(query);
    // Another letter was typed while the search was loading.
    if (query !== input.value.trim()) return;
    found.hidden = query === "";
    found.replaceChildren(...(results.length === 0 ? ["No results."] : results.map(resultOf(query))));
  };
  input.addEventListener("focus", load);
  input.addEventListener("input", show);
  document.addEventListener("click", ({ target }) => {
    // A result may be on this page.
    if (!search.contains(target as Node) || found.contains(target as Node)) found.hidden = true;
  });
  document.addEventListener("keydown", (event) => {
    const links = [...found.querySelectorAll("a")];
    const at = links.indexOf(document.activeElement as HTMLAnchorElement);
    if (event.key === "/" && document.activeElement !== input) input.focus();
    else if (event.key === "Escape" && !found.hidden) found.hidden = true;
    else if (!search.contains(document.activeElement)) return;
    else if (event.key === "ArrowDown") links[at + 1]?.focus();
    else if (event.key === "ArrowUp") (links[at - 1] ?? input).focus();
    else if (event.key === "Enter" && document.activeElement === input) links[0]?.click();
    else return;
    event.preventDefault();
  });
}

async function loadSearch(): Promise<Search> {
  const script = document.createElement("script");
  script.src = `${root}/search.js`;
  await new Promise((resolve, reject) => {
    script.addEventListener("load", resolve);
    script.addEventListener("error", reject);
    document.head.append(script);
  });
  return new Search(globalThis.searchEntries ?? []);
}

function resultOf(query: string): (entry: Entry) => HTMLAnchorElement {
  return ({ url, page, heading, text }) => {
    const link = document.createElement("a");
    link.href = `${root}/${url}`;
    const title = document.createElement("b");
    title.textContent = heading === page || heading === "" ? page : `${page}: ${heading}`;
    const excerpt = document.createElement("span");
    excerpt.textContent = excerptOf(text, query);
    link.append(title, excerpt);
    return link;
  };
}

/** The text around the first word that was looked for. */
function excerptOf(text: string, query: string): string {
  const lower = text.toLowerCase();
  const places = query
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word.length > 2)
    .map((word) => lower.indexOf(word))
    .filter((place) => place >= 0);
  const from = Math.max(0, Math.min(...places, text.length) === text.length ? 0 : Math.min(...places) - 40);
  const begin = from === 0 ? 0 : text.indexOf(" ", from) + 1;
  return `${begin === 0 ? "" : "… "}${text.slice(begin, begin + 140)}${text.length > begin + 140 ? " …" : ""}`;
}
