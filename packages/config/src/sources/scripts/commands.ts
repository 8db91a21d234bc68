/**
 * Splits a script's text into commands, and recognises the plain assignments among them. It knows quotations and where
 * a block ends, but follows no condition. In the patterns, `\x60` is a backtick, and `[^]` is any character.
 */
import type { Script } from "./context.ts";

export interface Assignment {
  readonly name: string;
  /** It is written with `+=`. */
  readonly appends: boolean;
  /** As it is written, with its quotes and variables. */
  readonly value: string;
}

export interface Command {
  /** The file and line. */
  readonly place: string;
  readonly text: string;
  /** It can set a variable without naming it. */
  readonly isOpaque: boolean;
  /** It is unconditional, and does nothing but assign or export text and variables. */
  readonly isPlain: boolean;
  /** Empty unless the command is plain. */
  readonly assignments: readonly Assignment[];
}

/** Matches from `<<END` or `<<-'END'` to the line `END`, but not `<<<word`. */
const HERE_DOCUMENT = String.raw`(?<!<)<<-?\s*['"\\]?(?<end>\w+)\b[^]*?\n\t*\k<end>$`;
/** Matches `'a b'`. */
const SINGLE_QUOTED = "'[^']*'";
/** Matches `"a \" b"`. */
const DOUBLE_QUOTED = String.raw`"(?:\\[^]|[^"\\])*"`;
/** Matches a command, such as `hostname`, with backticks around it. */
const BACKTICKED = String.raw`\x60[^\x60]*\x60`;
/** Matches `\;`, and a backslash with the line break behind it. */
const ESCAPED = String.raw`\\[^]`;
/** Any of those five. Within them, nothing ends a word or a command, or begins a comment. */
const QUOTED = [HERE_DOCUMENT, SINGLE_QUOTED, DOUBLE_QUOTED, BACKTICKED, ESCAPED].join("|");
const QUOTATION = new RegExp(QUOTED, "gm");

/** Matches `# note`, but nothing in `a#b`. A quotation such as `"a # b"` is captured, so that it can be kept. */
const COMMENT = new RegExp(String.raw`(${QUOTED})|(?<![^\s;])#.*`, "gm");
/** Matches `a && b` and `c` in `a && b; c`. A line that ends in `&&`, `||` or `|` continues on the next. */
const COMMAND = new RegExp(String.raw`(?=\S)(?:${QUOTED}|(?:&&|\|)\s*|[^\n;])+`, "gm");
/** Matches `export` and `A="b c"` in `export A="b c"`. */
const WORD = new RegExp(String.raw`(?:${QUOTED}|\S)+`, "gm");
/** Matches `JVMFLAGS`, but not `JVMFLAGS=a`. */
const NAME_ONLY = /^\w+$/;

/** Matches `$A`, `${A}` and `${A:-text}`. It captures the bare name, the name in braces, and the default. */
export const VARIABLE = String.raw`\$([a-zA-Z]\w*)\b|\$\{([a-zA-Z]\w*)(?::-([^"'\x60$\\}]*))?\}`;
/** Matches `"-Xmx1g $A"`, but not `"$(hostname)"`. */
const PLAIN_DOUBLE_QUOTED = String.raw`"(?:[^"$\x60\\]|${ESCAPED}|${VARIABLE})*"`;
/** Matches `-Da=$A' b'" $C"`, but not `~/a` or `$(a)`. */
const PLAIN_VALUE = String.raw`(?:${SINGLE_QUOTED}|${PLAIN_DOUBLE_QUOTED}|[\w./:,=+@%*-]|${VARIABLE})*`;
/** Matches `A=b` and `A+=" $B"`. It captures the name, the plus sign and the value. */
const ASSIGNMENT = new RegExp(String.raw`^([a-zA-Z_]\w*)(\+?)=(${PLAIN_VALUE})$`);

/** Matches the first word of `. file`, `source file`, `eval text` and `exec program`, but not of `exec 2>log`. */
const RUNS_OTHER_CODE = String.raw`\.|source|eval|exec(?! +[\d&]*[<>])`;
/** Matches `export $names` and `declare -x $`. A lone `$` stands for a quotation. */
const SETS_COMPUTED_NAME = String.raw`(export|declare|typeset|readonly|read|printf -v)( +\S+)*? +\$\S*`;
/** Matches either of those two as complete words, as in `test -f a && . a`. */
const OPAQUE = new RegExp(String.raw`(?<![^\s&|()])(${RUNS_OTHER_CODE}|${SETS_COMPUTED_NAME})(\s|$)`);
/** Matches `. a`, `then source a` and `; \eval a`, at the start of a command. It captures the argument. */
const INCLUDE = /(?:^|[;&|({]|\b(?:then|do|else))[ \t]*["'\\]?(?:\.|source|eval)["']?[ \t]+(\S+)/gm;

/** Matches `if` and `fi` at the start of a command, but not in `echo if` or `done=1`. It captures one that opens. */
const KEYWORD = /(?<=(?:^|[&|(){!]|\b(?:then|do|else))\s*)(?:(if|case|for|while|until|select)|fi|esac|done)(?![\w=-])/g;
/** Matches the three brackets of `f() {`. It captures one that opens. */
const BRACKET = /([({])|[)}]/g;
/** Matches the last word of `test -f a || return`. */
const RETURN = /\breturn\b/;

export function commandsOf(script: Script): Command[] {
  const code = script.text.replace(COMMENT, "$1");
  const commands: Command[] = [];
  let openBlocks = 0;
  let openBrackets = 0;
  let mayHaveReturned = false;
  for (const match of code.matchAll(COMMAND)) {
    const line = code.slice(0, match.index).split("\n").length;
    const text = match[0].replaceAll("\\\n", "");
    // A quotation holds no keyword. It becomes a `$`, because it may expand to anything, as a variable does.
    const syntax = text.replace(QUOTATION, "$");
    const isConditional = openBlocks > 0 || openBrackets > 0 || mayHaveReturned;
    const assignments = isConditional ? undefined : assignmentsOf(text);
    commands.push({
      place: `${script.path}:${line}`,
      text,
      // An include is also looked for in the raw text, in case a quotation was misread.
      isOpaque: OPAQUE.test(syntax) || hasInclude(text),
      isPlain: assignments !== undefined,
      assignments: assignments ?? [],
    });
    openBlocks = depthAfter(syntax, KEYWORD, openBlocks);
    openBrackets = depthAfter(syntax, BRACKET, openBrackets);
    mayHaveReturned ||= RETURN.test(syntax);
  }
  return commands;
}

/** The first argument of each `.`, `source` and `eval`, as it is written. */
export function includedWords(text: string): string[] {
  return [...text.matchAll(INCLUDE)].map(([, word = ""]) => word);
}

export function hasInclude(text: string): boolean {
  return includedWords(text).length > 0;
}

/** Undefined if the command does anything else than to assign and export plain values. */
function assignmentsOf(command: string): Assignment[] | undefined {
  const words = command.match(WORD) ?? [];
  const isExport = words[0] === "export";
  // The export of a name changes no value.
  const operands = isExport ? words.slice(1).filter((word) => !NAME_ONLY.test(word)) : words;
  const assignments: Assignment[] = [];
  for (const operand of operands) {
    const match = ASSIGNMENT.exec(operand);
    if (match === null) return undefined;
    const [, name = "", plus, value = ""] = match;
    assignments.push({ name, appends: plus === "+", value });
  }
  return assignments;
}

/** The depth never falls below 0, because a pattern of `case` closes a bracket that nothing has opened. */
function depthAfter(syntax: string, delimiters: RegExp, before: number): number {
  let depth = before;
  for (const [, opening] of syntax.matchAll(delimiters)) {
    depth = opening === undefined ? Math.max(0, depth - 1) : depth + 1;
  }
  return depth;
}
