/** Markdown to HTML: headings with the ids that they have on GitHub, coloured code, tables that fit the screen. */
import GithubSlugger from "github-slugger";
import highlighter from "highlight.js/lib/common";
import { Marked, type Token, type Tokens } from "marked";

/** A heading and what stands below it, up to the next one. */
export interface Section {
  /** The heading's id; empty for what stands above the first one. */
  readonly id: string;
  readonly depth: number;
  readonly heading: string;
  readonly html: string;
  /** What it says, without the heading. */
  readonly text: string;
}

/** @param linkTo - Where a link or picture of the page leads on the site. Undefined leaves its text alone. */
export function sectionsOf(markdown: string, linkTo: (link: string) => string | undefined): readonly Section[] {
  const slugger = new GithubSlugger();
  const marked = new Marked({
    renderer: {
      link({ href, tokens }) {
        const target = linkTo(href);
        const text = this.parser.parseInline(tokens);
        return target === undefined ? text : `<a href="${escapeHtml(target)}">${text}</a>`;
      },
      image({ href, text }) {
        return `<img src="${escapeHtml(linkTo(href) ?? href)}" alt="${escapeHtml(text)}" loading="lazy">`;
      },
      codespan({ text }) {
        return `<code${text.length <= UNBROKEN_CODE_CHARS ? ' class="short"' : ""}>${escapeHtml(text)}</code>`;
      },
      code({ text, lang }) {
        const language = lang?.split(" ")[0] ?? "";
        const html = highlighter.getLanguage(language)
          ? highlighter.highlight(text, { language }).value
          : escapeHtml(text);
        return `<pre tabindex="0" data-language="${escapeHtml(language)}"><code>${html}</code></pre>\n`;
      },
    },
  });
  return partsOf(marked.lexer(markdown)).map(({ heading, below }) => {
    const html = marked.parser([...below]).replace(/<table>[\s\S]*?<\/table>/g, responsive);
    if (heading === undefined) return { id: "", depth: 0, heading: "", html, text: textOf(html) };
    const title = marked.parser([{ ...heading, type: "paragraph" } as Tokens.Paragraph]).replace(/^<p>|<\/p>\s*$/g, "");
    const id = slugger.slug(textOf(title));
    const tag = `h${heading.depth}`;
    return {
      id,
      depth: heading.depth,
      heading: textOf(title),
      text: textOf(html),
      html: `<${tag} id="${id}">${title} <a class="here" href="#${id}" aria-label="Link to this heading">#</a></${tag}>\n${html}`,
    };
  });
}

/**
 * A table of numbers keeps its columns, and scrolls by itself. A table of prose becomes a list of rows with labelled
 * cells where its columns would be a few words wide: on a phone, or on any screen if it has many columns and much text.
 */
function responsive(table: string): string {
  if (table.includes('align="right"')) return `<div class="table" tabindex="0">${table}</div>`;
  const labels = [...table.matchAll(/<th\b[^>]*>([\s\S]*?)<\/th>/g)].map(([, cell = ""]) => textOf(cell));
  let cells = 0;
  const labelled = table.replace(/<td\b([^>]*)>([\s\S]*?)<\/td>/g, (_, attributes: string, cell: string) => {
    const column = cells++ % labels.length;
    const label = column === 0 || labels.length === 2 ? "" : ` data-label="${escapeHtml(labels[column] ?? "")}"`;
    return `<td${attributes}${label}>${cell === "" ? "" : `<span>${cell}</span>`}</td>`;
  });
  const rowLength = textOf(table).length / (1 + cells / labels.length);
  const isDense = labels.length >= 7 || (labels.length >= 4 && rowLength > DENSE_ROW_CHARS);
  return `<div class="table prose${isDense ? " dense" : ""}" tabindex="0">${labelled}</div>`;
}

/** Above this, four columns wrap after two or three words on a desktop. */
const DENSE_ROW_CHARS = 150;
/** Code of this length fits the narrowest column of a phone. */
const UNBROKEN_CODE_CHARS = 26;

interface Part {
  readonly heading: Tokens.Heading | undefined;
  readonly below: Token[];
}

function partsOf(tokens: readonly Token[]): readonly Part[] {
  const parts: Part[] = [{ heading: undefined, below: [] }];
  for (const token of tokens) {
    if (token.type === "heading") parts.push({ heading: token as Tokens.Heading, below: [] });
    else parts.at(-1)?.below.push(token);
  }
  return parts.filter(({ heading, below }) => heading !== undefined || below.some(({ type }) => type !== "space"));
}

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** What HTML says to a reader. */
function textOf(html: string): string {
  return html
    .replace(/<!--[\s\S]*?-->/g, "")
    .replace(/<\/?(?:td|th|tr|p|li|pre|br|div)\b[^>]*>/g, " ")
    .replace(/<[^>]+>/g, "")
    .replace(/&#(x?)([\da-f]+);/gi, (_, hex: string, code: string) =>
      String.fromCodePoint(Number.parseInt(code, hex === "" ? 10 : 16)),
    )
    .replace(/&(lt|gt|quot|amp);/g, (_, name: string) => ({ lt: "<", gt: ">", quot: '"' })[name] ?? "&")
    .replace(/\s+/g, " ")
    .trim();
}
