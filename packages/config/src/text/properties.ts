/**
 * Parses zoo.cfg exactly as `java.util.Properties` does, since existing files rely on that. It does not interpret keys.
 * Every entry keeps its line number and original text for error messages.
 *
 * Source: OpenJDK 17, java.util.Properties, LineReader and load0; `properties.integration.test.ts` compares with it
 * where there is a JVM.
 */
import { isUndecoded, NOT_TEXT } from "@rookery/credentials/internal";

/** One `key = value`, in file order. If a key is there twice, the later entry counts. */
export interface PropertyEntry {
  readonly key: string;
  readonly value: string;
  /** The line in which the entry begins, from 1. */
  readonly line: number;
  /** The value as it is written in the file, with its lines joined. */
  readonly raw: string;
  /** The lines that a backslash has joined to the first, without their indentation. */
  readonly joined: readonly string[];
}

/** A line that cannot be read. The caller must refuse the file. */
export interface PropertyProblem {
  readonly line: number;
  readonly message: string;
}

export interface Properties {
  readonly entries: readonly PropertyEntry[];
  readonly problems: readonly PropertyProblem[];
}

export function parseProperties(text: string): Properties {
  const entries: PropertyEntry[] = [];
  const problems: PropertyProblem[] = [];
  for (const { text: logical, line, joints } of logicalLines(text)) {
    const { keyEnd, valueStart } = split(logical);
    const key = unescaped(logical.slice(0, keyEnd));
    const value = unescaped(logical.slice(valueStart));
    if (isUndecoded(logical)) problems.push({ line, message: `The file ${NOT_TEXT}` });
    else if (key === undefined || value === undefined) {
      problems.push({ line, message: "\\u must be followed by four hexadecimal digits (a plain backslash is \\\\)" });
    } else {
      const joined = joints.map((joint, at) => logical.slice(joint, joints[at + 1]));
      entries.push({ key, value, line, raw: logical.slice(valueStart), joined });
    }
  }
  return { entries, problems };
}

interface LogicalLine {
  readonly text: string;
  readonly line: number;
  /** The offset in the text of each continuation line. */
  readonly joints: readonly number[];
}

/** Joins lines where one ends in an odd number of backslashes, and leaves out comments and blank lines. */
function* logicalLines(text: string): Generator<LogicalLine> {
  let at = 0;
  let natural = 1;
  let start = 1;
  let collected = "";
  let joints: number[] = [];
  let skipWhitespace = true;
  let continued = false;
  let backslash = false;
  while (at < text.length) {
    const c = text[at++] as string;
    const ends = c === "\n" || c === "\r";
    const line = natural;
    // Java asks this before it takes the second half of \r\n. So a last line of a lone backslash is an empty key if \n
    // or \r ends it, and nothing if \r\n does.
    const more = at < text.length;
    if (ends) {
      if (c === "\r" && text[at] === "\n") at += 1;
      natural += 1;
    }
    if (skipWhitespace) {
      if (isBlank(c) || (ends && !continued)) continue;
      skipWhitespace = false;
      continued = false;
    }
    // Java looks at what it has collected, and not at where the line began. So # and ! also begin a comment after a
    // line of a lone backslash.
    if (collected === "" && (c === "#" || c === "!")) {
      while (at < text.length && text[at] !== "\n" && text[at] !== "\r") at += 1;
      skipWhitespace = true;
      continue;
    }
    if (!ends) {
      if (collected === "") start = line;
      collected += c;
      backslash = c === "\\" && !backslash;
    } else if (collected === "") {
      skipWhitespace = true;
    } else if (backslash && more) {
      collected = collected.slice(0, -1);
      joints.push(collected.length);
      skipWhitespace = true;
      continued = true;
      backslash = false;
    } else {
      yield { text: backslash ? collected.slice(0, -1) : collected, line: start, joints };
      collected = "";
      joints = [];
      skipWhitespace = true;
      backslash = false;
    }
  }
  if (collected !== "") yield { text: backslash ? collected.slice(0, -1) : collected, line: start, joints };
}

/** A key ends at the first `=`, `:` or blank without a backslash before it; blanks and one separator are skipped. */
function split(line: string): { readonly keyEnd: number; readonly valueStart: number } {
  let keyEnd = 0;
  let backslash = false;
  for (; keyEnd < line.length; keyEnd += 1) {
    const c = line[keyEnd] as string;
    if (!backslash && (isSeparator(c) || isBlank(c))) break;
    backslash = c === "\\" && !backslash;
  }
  let valueStart = keyEnd;
  let separated = false;
  for (; valueStart < line.length; valueStart += 1) {
    const c = line[valueStart] as string;
    if (isBlank(c)) continue;
    if (separated || !isSeparator(c)) break;
    separated = true;
  }
  return { keyEnd, valueStart };
}

/** Resolves escapes. Undefined for a malformed `\u`. A backslash before any other letter is dropped. */
function unescaped(text: string): string | undefined {
  if (!text.includes("\\")) return text;
  let out = "";
  for (let at = 0; at < text.length; at += 1) {
    if (text[at] !== "\\") {
      out += text[at];
      continue;
    }
    at += 1;
    const c = text[at] ?? "";
    if (c === "u") {
      const digits = text.slice(at + 1, at + 5);
      if (!/^[0-9a-fA-F]{4}$/.test(digits)) return undefined;
      out += String.fromCharCode(Number.parseInt(digits, 16));
      at += 4;
    } else {
      out += ESCAPES[c] ?? c;
    }
  }
  return out;
}

const ESCAPES: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f" };

function isBlank(c: string): boolean {
  return c === " " || c === "\t" || c === "\f";
}

function isSeparator(c: string): boolean {
  return c === "=" || c === ":";
}
