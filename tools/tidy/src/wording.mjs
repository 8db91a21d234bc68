/**
 * Flags phrases in documents and messages that have an established term in our field. Ambiguous words, such as "order",
 * are left to review.
 */
import ts from "typescript";

/** @type {readonly (readonly [RegExp, string])[]} */
const TERMS = [
  [/\bfolders?\b/, "directory"],
  [/\bway\s+back\b/, "rollback"],
  [/\blogin\s+files?\b/, "JAAS file"],
  [/\banew\b/, "start over, or again"],
  [/\ba\s+server\s+alone\b|\bruns\s+alone\b/, "standalone server"],
  [/\bset\s+aside\b/, "dead-letter queue, or reserve"],
  [/\bmend(?:s|ed|ing)?\b/, "fix"],
  [/\bunfit\b|\bfit\s+(?:to\s+lead|again)\b/, "healthy, unhealthy"],
  [/\b(?:no|little|enough|free|makes?)\s+room\b|\broom\s+on\b/, "disk space, or capacity"],
  [/\bdamaged\b/, "corrupt"],
  [/\bcannot\s+be\s+had\b/, "is unavailable"],
  [/\bstood\s+still\b/, "was paused"],
  [/\bfor\s+good\b/, "permanently"],
];
const ANY_TERM = new RegExp(TERMS.map(([phrase]) => phrase.source).join("|"), "i");

/** Text in a document that is exempt: code, link targets, and quoted program output. */
const VERBATIM = /^ *```[\s\S]*?^ *```|^ {4}\S.*|`[^`\n]+`|\]\([^)\s]*\)|"[^"\n]+"/gm;
/** Names in a message or a script: quoted code, flags, paths, keys and shell variables. */
const NAMES = /`[^`\n]+`|(?:--|[$./{])[\w-]+/g;
/** A string that is one name, such as a JSON key or an error code. The placeholder of a usage line is text. */
const ONE_NAME = /^["'`](?!FOLDER)(?:[a-z][\w.-]*|[A-Z_]+)["'`]$/;

/** @param {string} path from the root @returns {boolean} whether users read the file, or its string literals */
export function isReadByUsers(path) {
  if (/^\.changeset\/|CHANGELOG\.md$|\.api\.md$/.test(path)) return false;
  if (path.endsWith(".md")) return true;
  if (/^packaging\/|^packages\/admin\/monitoring\//.test(path)) return true;
  return /^(?:packages\/[^/]+|apps\/(?!bench|docs)[^/]+)\/src\/.*(?<!\.test)\.(?:tsx?|html)$/.test(path);
}

/** @param {ReadonlyMap<string, string>} files path from the root → content @returns {readonly string[]} */
export function usualTerms(files) {
  return [...files]
    .filter(([, content]) => ANY_TERM.test(content))
    .flatMap(([path, content]) => {
      const prose = proseOf(path, content);
      return TERMS.flatMap(([phrase, term]) =>
        [...prose.matchAll(new RegExp(phrase, "gi"))].map(({ 0: found, index }) => {
          const line = prose.slice(0, index).split("\n").length;
          return `${path}:${line}: for "${found.replace(/\s+/g, " ")}", use the usual term: ${term}`;
        }),
      );
    });
}

/** What users read of a file, on its original lines. @param {string} path @param {string} content */
function proseOf(path, content) {
  if (path.endsWith(".md")) return content.replace(VERBATIM, blank);
  return (/\.tsx?$/.test(path) ? literalsOf(path, content) : content).replace(NAMES, blank);
}

/** Blanks everything but string literals, templates and JSX text. @param {string} path @param {string} source */
function literalsOf(path, source) {
  const file = ts.createSourceFile(path, source, ts.ScriptTarget.Latest);
  let kept = "";
  let end = 0;
  /** @param {ts.Node} node */
  const visit = (node) => {
    if (!ts.isStringLiteral(node) && !ts.isTemplateLiteralToken(node) && !ts.isJsxText(node)) {
      ts.forEachChild(node, visit);
      return;
    }
    const start = node.getStart(file);
    const literal = source.slice(start, node.end);
    if (ONE_NAME.test(literal)) return;
    kept += `${blank(source.slice(end, start))} ${ts.isJsxText(node) ? literal : literal.slice(1, -1)} `;
    end = node.end;
  };
  visit(file);
  return kept;
}

/** Keeps the line breaks, so that line numbers hold. @param {string} text */
function blank(text) {
  return text.replace(/[^\n]+/g, "_");
}
