/**
 * Wraps comments at the formatter's width, which Biome does not do. `pnpm tidy` reports what `pnpm fix` rewrites with
 * `node tools/tidy/src/comment-width.mjs [PATH…]`.
 *
 * Only prose is wrapped, and only in a paragraph that has a long line. Code blocks, tables, directives and comments
 * that share a line with code stay as they are, and are not reported.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import ts from "typescript";
import { root } from "./published.mjs";

/** @type {number} */
const WIDTH = JSON.parse(readFileSync(join(root, "biome.json"), "utf8")).formatter.lineWidth;

/** Tools read these, and need them on one line. */
const DIRECTIVE = /^(biome-ignore|@ts-|@import\b|(kills )?mutation:|[#/])/;
/** A blank line, a table row, a ruler, or columns that are aligned by spaces. */
const LAYOUT = /^$|^\||──|\S {2,}\S/;
const LIST_ITEM = /^([-*]|\d+\.) /;
/** Starts a line of its own, even after a full line. */
const PARAGRAPH = /^(@[a-zA-Z]+( |$)|\*\*|(Sources?|Layout|Invariant):)/;
/** Stays with the word before it: it would be read as markup at the start of a line, or is part of a citation. */
const NO_LINE_START = /^([-*+>|#]|\d+\.|(biome-ignore|@ts-|@import|@\w+\/|mutation:|§|\/|\*\*|```).*)$/;
/** Stays with the word after it. */
const NO_LINE_END = /(^| )(@[a-zA-Z]+( \{.*\})?|RFC|kills)$/;

/** Whether a file is source that people edit. Generated code is not. @param {string} path */
export function hasWrappedComments(path) {
  return /\.[cm]?[jt]sx?$/.test(path) && !/(^|\/)gen\//.test(path);
}

/** @param {ReadonlyMap<string, string>} sources path from the root → text @returns {readonly string[]} */
export function commentsFit(sources, width = WIDTH) {
  return [...sources].flatMap(([path, text]) => {
    const wrapped = wrapComments(path, text, width).split("\n");
    const at = text.split("\n").findIndex((line, index) => line !== wrapped[index]);
    return at < 0 ? [] : [`${path}:${at + 1}: a comment is wider than ${width} columns; run \`pnpm fix\``];
  });
}

/** @param {string} path Its extension selects the syntax. @param {string} text @returns {string} */
export function wrapComments(path, text, width = WIDTH) {
  // Parsing is the expensive part, and most files need none.
  if (!text.split("\n").some((line) => line.length > width && /^ *(\/[/*]|\*)/.test(line))) return text;
  let result = text;
  for (const { pos, end, indent } of commentsOf(path, text).reverse())
    result = result.slice(0, pos) + wrapComment(text.slice(pos, end), indent, width) + result.slice(end);
  return result;
}

/**
 * The comments that have their lines to themselves, in order. Consecutive `//` lines count as one. The parser finds
 * them, so text that only looks like a comment, in a string or in JSX, is left out.
 * @param {string} path @param {string} text
 */
function commentsOf(path, text) {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest);
  /** @type {{ pos: number, end: number, indent: string }[]} */
  const comments = [];
  /** @param {ts.Node} node */
  const visit = (node) => {
    if (ts.isJSDoc(node) || ts.isJsxText(node)) return;
    if (!ts.isToken(node)) return node.getChildren(file).forEach(visit);
    for (const { pos, end } of ts.getLeadingCommentRanges(text, node.pos) ?? []) {
      const indent = text.slice(text.lastIndexOf("\n", pos) + 1, pos);
      if (indent.trim() !== "" || (text[end] ?? "\n") !== "\n") continue;
      const last = comments.at(-1);
      const isRun = last !== undefined && text.startsWith("//", last.pos) && last.indent === indent;
      if (isRun && text.slice(last.end, pos + 2) === `\n${indent}//`) last.end = end;
      else comments.push({ pos, end, indent });
    }
  };
  visit(file);
  return comments;
}

/** @param {string} comment @param {string} indent @param {number} width */
function wrapComment(comment, indent, width) {
  const lines = `${indent}${comment}`.split("\n");
  if (lines.every((line) => line.length <= width)) return comment;
  if (comment.startsWith("//")) return wrapLines(lines, `${indent}// `, width).join("\n").slice(indent.length);
  const prefix = `${indent} * `;
  const [, open, only] = /^(\/\*\*?) (.*) \*\/$/.exec(comment) ?? [];
  if (only === undefined) return wrapLines(lines, prefix, width).join("\n").slice(indent.length);
  if (DIRECTIVE.test(only) || LAYOUT.test(only)) return comment;
  return [open, ...wrapLines([prefix + only], prefix, width), `${indent} */`].join("\n");
}

/** Lines without the prefix stay as they are. @param {string[]} lines @param {string} prefix @param {number} width */
function wrapLines(lines, prefix, width) {
  /** @type {{ lines: string[], hang?: string }[]} `hang` indents continuation lines. Only prose has it. */
  const paragraphs = [];
  let isFenced = false;
  for (const line of lines) {
    const body = line.startsWith(prefix) && !line.endsWith("*/") ? line.slice(prefix.length) : "";
    const content = body.trimStart();
    const lead = " ".repeat(body.length - content.length);
    const last = paragraphs.at(-1);
    const isFence = content.startsWith("```");
    const marker = LIST_ITEM.exec(content)?.[0];
    if (isFence) isFenced = !isFenced;
    if (isFence || isFenced || DIRECTIVE.test(content) || LAYOUT.test(content)) paragraphs.push({ lines: [line] });
    else if (marker !== undefined) paragraphs.push({ lines: [line], hang: lead + " ".repeat(marker.length) });
    else if (last?.hang !== undefined && continues(last.lines.at(-1) ?? "", last.hang, lead, content, width))
      last.lines.push(line);
    // Other indented text is a code block, unless it is a further sentence of a list item or a tag.
    else if (lead !== "" && lead !== last?.hang) paragraphs.push({ lines: [line] });
    else paragraphs.push({ lines: [line], hang: /^@\w+ /.test(content) ? `${lead}  ` : lead });
  }
  return paragraphs.flatMap(({ lines, hang }) =>
    hang === undefined || lines.every((line) => line.length <= width) ? lines : fill(lines, prefix, hang, width),
  );
}

/**
 * Whether a line continues the paragraph. A break after a sentence is deliberate if the next word would have fitted.
 * @param {string} before @param {string} hang @param {string} lead @param {string} content @param {number} width
 */
function continues(before, hang, lead, content, width) {
  if (PARAGRAPH.test(content)) return false;
  if (!/[.:?!]$/.test(before)) return lead.length <= hang.length;
  return lead === hang && `${before} ${wordsOf(content)[0]}`.length > width;
}

/** @param {string[]} lines @param {string} prefix @param {string} hang @param {number} width */
function fill(lines, prefix, hang, width) {
  const bodies = lines.map((line) => line.slice(prefix.length));
  const [first, ...words] = wordsOf(bodies.map((body) => body.trim()).join(" "));
  const filled = [];
  let line = `${prefix}${/^ */.exec(bodies[0] ?? "")?.[0]}${first}`;
  for (const word of words) {
    if (line.length + 1 + word.length <= width) line += ` ${word}`;
    else {
      filled.push(line);
      line = `${prefix}${hang}${word}`;
    }
  }
  return [...filled, line];
}

/** Splits where a line may break: not within a code span, a link or a type. @param {string} text */
function wordsOf(text) {
  /** @type {string[]} */
  const words = [];
  for (const word of text.match(/(`[^`]*`|\S)+/g) ?? []) {
    const last = words.at(-1);
    const bare = last?.replace(/`[^`]*`/g, "") ?? "";
    const isInBraces = bare.split("{").length > bare.split("}").length;
    if (last !== undefined && (isInBraces || NO_LINE_END.test(last) || NO_LINE_START.test(word)))
      words[words.length - 1] = `${last} ${word}`;
    else words.push(word);
  }
  return words;
}

/** The sources that git does not ignore, by their path from the root. @param {readonly string[]} [below] */
export function editedSources(below = []) {
  const listing = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", ...below];
  return new Map(
    execFileSync("git", listing, { cwd: root, encoding: "utf8" })
      .split("\0")
      .filter((path) => hasWrappedComments(path) && existsSync(join(root, path)))
      .map((path) => [path, readFileSync(join(root, path), "utf8")]),
  );
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const [path, text] of editedSources(process.argv.slice(2))) {
    const wrapped = wrapComments(path, text);
    if (wrapped !== text) writeFileSync(join(root, path), wrapped);
  }
}
