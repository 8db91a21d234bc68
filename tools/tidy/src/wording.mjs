/** Flags phrases in documents that have an established term in our field. Words with a legitimate second sense, such as "room", are left to review. */

/** @type {readonly (readonly [RegExp, string])[]} */
const TERMS = [
  [/\bfolders?\b/, "directory"],
  [/\bway\s+back\b/, "rollback"],
  [/\blogin\s+files?\b/, "JAAS file"],
  [/\banew\b/, "start over, or again"],
  [/\ba\s+server\s+alone\b|\bruns\s+alone\b/, "standalone server"],
  [/\bset\s+aside\b/, "dead-letter queue, or reserve"],
  [/\bmend(?:s|ed|ing)?\b/, "fix"],
  [/\bunfit\b/, "unhealthy"],
];

/** Text that is not ours to word: code, link targets, and quoted program output. */
const VERBATIM = /^ *```[\s\S]*?^ *```|^ {4}\S.*|`[^`\n]+`|\]\([^)\s]*\)|"[^"\n]+"/gm;
/** A table whose first column quotes messages. */
const MESSAGES = /^\| Message \|.*\n(?:\|.*\n?)+/gm;
/** A generated document repeats the program's own texts. */
const GENERATED = /^<!-- Made by /;

/** @param {ReadonlyMap<string, string>} documents path from the root → text @returns {readonly string[]} */
export function usualTerms(documents) {
  return [...documents]
    .filter(([, text]) => !GENERATED.test(text))
    .flatMap(([path, text]) => {
      const prose = text.replace(MESSAGES, (table) => table.replace(/^\|[^|]*/gm, "")).replace(VERBATIM, blank);
      return TERMS.flatMap(([phrase, term]) =>
        [...prose.matchAll(new RegExp(phrase, "gi"))].map(({ 0: found, index }) => {
          const line = prose.slice(0, index).split("\n").length;
          return `${path}:${line}: for "${found.replace(/\s+/g, " ")}", use the usual term: ${term}`;
        }),
      );
    });
}

/** Keeps the line breaks, so that line numbers hold. @param {string} text */
function blank(text) {
  return text.replace(/[^\n]+/g, "_");
}
