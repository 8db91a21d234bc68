/**
 * The variables after start scripts that bash has not run to their end. Only unconditional assignments of text and
 * known variables count. This is no interpreter: where another command may decide a flag, there is no result.
 */
import type { Script, Values, Variables } from "./bash.ts";

const QUOTED = String.raw`(?<!<)<<-?\s*['"\\]?(?<end>\w+)\b[^]*?\n\t*\k<end>$|'[^']*'|"(?:\\[^]|[^"\\])*"|\x60[^\x60]*\x60|\\[^]`;
const COMMENT = new RegExp(String.raw`(${QUOTED})|(?<![^\s;])#.*`, "gm");
const COMMAND = new RegExp(String.raw`(?=\S)(?:${QUOTED}|(?:&&|\|)\s*|[^\n;])+`, "gm");
const WORD = new RegExp(String.raw`(?:${QUOTED}|\S)+`, "gm");
const VARIABLE = String.raw`\$([a-zA-Z]\w*)\b|\$\{([a-zA-Z]\w*)(?::-([^"'\x60$\\}]*))?\}`;
const VALUE = String.raw`(?:'[^']*'|"(?:[^"$\x60\\]|\\[^]|${VARIABLE})*"|[\w./:,=+@%*-]|${VARIABLE})*`;
const ASSIGNMENT = new RegExp(String.raw`^([a-zA-Z_]\w*)(\+?)=(${VALUE})$`);
const PART = /'([^']*)'|"((?:\\.|[^"\\])*)"|([^'"]+)/gs;
const EXPANDED = new RegExp(String.raw`\\([$\x60"\\])|${VARIABLE}`, "g");
/** Commands that can set any variable. Quotations have been replaced with `$`. */
const OPAQUE =
  /(?<![^\s&|()])(\.|source|eval|exec(?! +[\d&]*[<>])|(export|declare|typeset|readonly|read|printf -v)( +\S+)*? +\$\S*)(\s|$)/;
/** An include at the start of a command. It is looked for in the raw text, in case a quotation was misread. */
export const INCLUDE = /(?:^|[;&|({]|\b(?:then|do|else))[ \t]*["'\\]?(?:\.|source|eval)["']?[ \t]+(\S+)/gm;
const KEYWORD = /(?<=(?:^|[&|(){!]|\b(?:then|do|else))\s*)(?:(if|case|for|while|until|select)|fi|esac|done)(?![\w=-])/g;
/** Stands for a value that only bash could know. No variable can hold this character. */
const UNKNOWN = "\0";

export function plainValues(scripts: readonly Script[], given: Variables, names: readonly string[]): Values {
  const parsed = scripts.map((script) => [...commandsOf(script)]);
  const others = parsed.flat().filter(({ assignments }) => assignments === undefined);
  // Reading a variable does not change it, but a script may have ended because the environment has the wrong value.
  const ifGiven = (_: string, bare?: string, name = `${bare}`) =>
    name in given && !/^ZOO/.test(name) ? ` ${name} ` : " ";
  const touched = new Set(others.flatMap(({ text }) => text.replace(/\$(\w+)|\$\{(\w+)\}/g, ifGiven).split(/\W/)));
  const values = new Map(Object.entries<string | undefined>({ UID: `${process.getuid?.()}`, ...given }));
  const [stages, earlier, isExact] = [[] as Variables[], new Map<string, string | undefined>(), others.length === 0];
  const expand = (_: string, escaped?: string, bare?: string, name = bare ?? "", fallback?: string) => {
    // A script may have ended just because this variable is missing.
    const missing = fallback ?? (isExact || names.includes(name) ? "" : UNKNOWN);
    return escaped ?? (touched.has(name) ? UNKNOWN : values.get(name) || missing);
  };
  const unquote = (_: string, literal?: string, quoted?: string, bare = quoted ?? "") =>
    literal ?? bare.replace(EXPANDED, expand);
  for (const commands of parsed) {
    for (const { place, text, isOpaque, assignments } of commands) {
      // Any other command may have ended the shell, so no later assignment may drop a word that was set by then.
      if (!assignments) for (const [name, value] of values) if (value !== given[name]) earlier.set(name, value);
      for (const [, name = "", appends, value = ""] of assignments ?? []) {
        const next = ((appends && values.get(name)) ?? "") + value.replace(PART, unquote);
        values.set(name, wordsOf(earlier.get(name)).every((word) => wordsOf(next).includes(word)) ? next : UNKNOWN);
      }
      // ZOOCFGDIR decides which java.env runs.
      const wanted = /\bZOOCFGDIR:?=/.test(text) ? [...names, "ZOOCFGDIR"] : names;
      const isLost = (name: string) => !assignments || values.get(name)?.includes(UNKNOWN);
      if (isOpaque || text.split(/\W/).some((word) => wanted.includes(word) && isLost(word)))
        return { stages, isExact, obstacle: place };
    }
    stages.push(Object.fromEntries(values));
  }
  return { stages, isExact };
}

const wordsOf = (value = ""): string[] => value.match(/\S+/g) ?? [];

function* commandsOf({ path, text: script }: Script) {
  const code = script.replace(COMMENT, "$1");
  let [blocks, brackets] = [0, 0];
  for (const { 0: lines, index } of code.matchAll(COMMAND)) {
    const text = lines.replaceAll("\\\n", "");
    const words = text.match(WORD) ?? [];
    const rest = words[0] === "export" ? words.slice(1).filter((word) => !/^\w+$/.test(word)) : words;
    const assignments = rest.map((word) => ASSIGNMENT.exec(word)).filter((match) => match !== null);
    const isPlain = blocks + brackets === 0 && assignments.length === rest.length;
    const bare = text.replace(new RegExp(QUOTED, "gm"), "$");
    for (const [, opens] of bare.matchAll(KEYWORD)) blocks = Math.max(0, blocks + (opens ? 1 : -1));
    for (const [, opens] of bare.matchAll(/([({])|[)}]/g)) brackets = Math.max(0, brackets + (opens ? 1 : -1));
    if (/\breturn\b/.test(bare)) blocks = Number.POSITIVE_INFINITY;
    const isOpaque = OPAQUE.test(bare) || text.search(INCLUDE) >= 0;
    const place = `${path}:${code.slice(0, index).split("\n").length}`;
    yield { place, text, isOpaque, assignments: isPlain ? assignments : undefined };
  }
}
