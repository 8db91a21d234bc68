/**
 * Translates the patterns and replacements of `java.util.regex` to JavaScript. The dialects read the same text
 * differently, so nothing is copied: the pattern is parsed, and each part is generated again. What cannot be given
 * Java's exact meaning is refused.
 */

export interface JavaPattern {
  /** As `Matcher.matches`. */
  matches(text: string): boolean;
  /** Returns `Matcher.replaceFirst` or `replaceAll`. Throws a readable `Error` for an invalid replacement. */
  replacer(replacement: string, all: boolean): (text: string) => string;
}

/** Throws an `Error` whose message is a noun phrase, such as "an unclosed group". */
export function javaPattern(pattern: string): JavaPattern {
  const parser = new Parser(pattern);
  const source = parser.parse();
  const whole = new RegExp(`^(?:${source})$`, "u");
  return {
    matches: (text) => whole.test(text),
    replacer(replacement, all) {
      const found = new RegExp(source, all ? "gu" : "u");
      const template = templateOf(replacement, parser.groups);
      return (text) => text.replace(found, template);
    },
  };
}

/** The name of each capturing group, if it has one. Group N is at index N - 1, and is `gN` in the translation. */
type Groups = readonly (string | undefined)[];

/** A reference takes as many digits as name an existing group. Source: Matcher.appendReplacement. */
function templateOf(replacement: string, groups: Groups): string {
  const reference = (group: number) => (group === 0 ? "$&" : `$<g${group}>`);
  return replacement.replace(/\\([\s\S])|\$(\d+)|\$\{(\w+)\}|[\\$]/g, (all, escaped, digits, name) => {
    if (escaped !== undefined) return escaped === "$" ? "$$" : escaped;
    if (groups.includes(name) && name !== undefined) return reference(groups.indexOf(name) + 1);
    let length = digits?.length ?? 0;
    while (length > 0 && Number(digits.slice(0, length)) > groups.length) length--;
    if (length === 0) throw new Error(`${all} in its replacement, which refers to no group`);
    return reference(Number(digits.slice(0, length))) + digits.slice(length);
  });
}

/** A translated part of a pattern. */
interface Part {
  readonly source: string;
  readonly canBeEmpty: boolean;
  /** Its capturing groups, and those of them that take part in every match. */
  readonly groups: readonly number[];
  readonly certain: readonly number[];
}

const ANY = String.raw`[\s\S]`;
const LINE_END = String.raw`[\n\r\u0085\u2028\u2029]`;
/** Java's `$` also matches before a final line terminator. */
const END = String.raw`(?:$|(?=\r\n$)|(?!(?<=\r)\n)(?=${LINE_END}$))`;
const ANCHORS: Readonly<Record<string, string>> = { A: "^", z: "$", Z: END, b: "\\b", B: "\\B" };
const CONTROLS: Readonly<Record<string, number>> = { t: 9, n: 10, f: 12, r: 13, a: 7, e: 27 };
const SPACE = String.raw`\t-\r `;
const CLASSES: Readonly<Record<string, string>> = {
  d: "0-9",
  w: String.raw`\w`,
  s: SPACE,
  h: String.raw` \t\u00a0\u1680\u180e\u2000-\u200a\u202f\u205f\u3000`,
  v: String.raw`\n-\r\u0085\u2028\u2029`,
};
/** The POSIX classes cover only ASCII. */
const PROPERTIES = new Map(
  Object.entries({
    Lower: "a-z",
    Upper: "A-Z",
    Alpha: "a-zA-Z",
    Digit: "0-9",
    Alnum: "a-zA-Z0-9",
    XDigit: "0-9a-fA-F",
    Punct: String.raw`!-\/:-@\[-\x60\{-~`,
    Graph: "!-~",
    Print: " -~",
    Blank: String.raw` \t`,
    Space: SPACE,
    Cntrl: String.raw`\x00-\x1f\x7f`,
    ASCII: String.raw`\x00-\x7f`,
  }),
);
const CATEGORY = /^(?:Is)?(L[ultmo]?|M[nce]?|N[dlo]?|P[cdseifo]?|S[mcko]?|Z[slp]?)$/;

class Parser {
  readonly groups: (string | undefined)[] = [];
  private rest: string;
  private ignoresCase = false;
  private dotMatchesAll = false;
  private isBehind = false;
  private atomics = 0;

  constructor(pattern: string) {
    const hex = (sign: string) => `\\x{${codeOf(sign).toString(16)}}`;
    this.rest = pattern.replace(/\\Q([\s\S]*?)(?:\\E|$)|\\[\s\S]/g, (all, quoted?: string) =>
      quoted === undefined ? all : [...quoted].map(hex).join(""),
    );
  }

  parse(): string {
    const { source } = this.alternatives([]);
    if (this.rest !== "") throw new Error("an unmatched )");
    return source;
  }

  /** Consumes what `expected` matches. It must be anchored at the start. */
  private take(expected: RegExp): RegExpExecArray | undefined {
    const match = expected.exec(this.rest) ?? undefined;
    this.rest = this.rest.slice(match?.[0].length ?? 0);
    return match;
  }

  /** @param set - The groups that have certainly matched before this point. */
  private alternatives(set: readonly number[]): Part {
    const all = [this.sequence(set)];
    while (this.take(/^\|/)) all.push(this.sequence(set));
    return {
      source: all.map(({ source }) => source).join("|"),
      canBeEmpty: all.some(({ canBeEmpty }) => canBeEmpty),
      groups: all.flatMap(({ groups }) => groups),
      certain: all.length === 1 ? all.flatMap(({ certain }) => certain) : [],
    };
  }

  private sequence(set: readonly number[]): Part {
    let whole = partOf("", true);
    while (!/^($|[|)])/.test(this.rest)) {
      const flags = this.take(/^\(\?([is]*)(?:-([is]*))?\)/);
      if (flags !== undefined) {
        this.setFlags(flags);
        continue;
      }
      const next = this.quantified(this.atom([...set, ...whole.certain]));
      whole = {
        source: whole.source + next.source,
        canBeEmpty: whole.canBeEmpty && next.canBeEmpty,
        groups: [...whole.groups, ...next.groups],
        certain: [...whole.certain, ...next.certain],
      };
    }
    return whole;
  }

  private setFlags([, on = "", off = ""]: readonly string[]): void {
    this.ignoresCase = (this.ignoresCase || on.includes("i")) && !off.includes("i");
    this.dotMatchesAll = (this.dotMatchesAll || on.includes("s")) && !off.includes("s");
  }

  private quantified(part: Part): Part {
    const match = this.take(/^([?*+]|\{(\d{1,4})(?:,(\d{0,4}))?\})([?+]?)/);
    if (match === undefined) return part;
    const [, count, least = count === "+" ? "1" : "0", most, mode] = match;
    if (most && Number(most) < Number(least)) throw new Error(`the empty range ${count}`);
    if (this.isBehind) throw new Error("a quantifier in a lookbehind");
    const isOptional = Number(least) === 0;
    let source = `(?:${part.source})${count}${mode === "?" ? "?" : ""}`;
    // JavaScript rejects a repetition that matches nothing, and forgets the groups of earlier repetitions.
    if (count === "?") source = mode === "?" ? `(?:|${part.source})` : `(?:${part.source}|)`;
    else if (part.canBeEmpty) throw new Error("a repetition of something that can be empty");
    else if (part.certain.length < part.groups.length) throw new Error("an optional group inside a repetition");
    // Java does not always restore an inner group when it gives up a repetition.
    else if (part.groups.length > (part.source.startsWith("(?<g") ? 1 : 0))
      throw new Error("a capturing group inside a repeated group");
    const repeated = {
      ...part,
      source,
      canBeEmpty: isOptional || part.canBeEmpty,
      certain: isOptional ? [] : part.certain,
    };
    if (mode !== "+") return repeated;
    // Java backtracks into no single repetition either.
    if (count !== "?" && part.source.startsWith("(?:")) throw new Error("a possessive repetition of a group");
    return this.atomic(repeated);
  }

  /** JavaScript has no atomic groups, but it never backtracks into a lookahead. */
  private atomic(part: Part): Part {
    if (part.groups.length > 0 || this.isBehind) throw new Error("an atomic part with a group, or in a lookbehind");
    const name = `a${this.atomics++}`;
    return partOf(`(?:(?=(?<${name}>${part.source}))\\k<${name}>)`, part.canBeEmpty);
  }

  private atom(set: readonly number[]): Part {
    if (this.take(/^\(/)) return this.group(set);
    if (this.take(/^\[/)) return partOf(this.characterClass());
    if (this.take(/^\./)) return partOf(this.dotMatchesAll ? ANY : `[^${LINE_END.slice(1)}`);
    if (this.take(/^\^/)) return partOf("^", true);
    if (this.take(/^\$/)) return partOf(END, true);
    const [, anchor] = this.take(/^\\([AzZB]|b(?!\{g))/) ?? [];
    if (anchor !== undefined) return partOf(ANCHORS[anchor] as string, true);
    const [reference, number, name] = this.take(/^\\(?:([1-9])(?!\d)|k<(\w+)>)/) ?? [];
    if (reference !== undefined) {
      const group = number === undefined ? this.groups.indexOf(name) + 1 : Number(number);
      // A reference to a group without a match fails in Java, and matches in JavaScript.
      if (!set.includes(group) || this.ignoresCase || this.isBehind) throw new Error(`the back reference ${reference}`);
      return partOf(`\\k<g${group}>`, true);
    }
    if (/^[?*+{]/.test(this.rest)) throw new Error(`a misplaced ${this.rest[0]}`);
    const named = this.namedClass();
    if (named !== undefined) return partOf(named);
    const code = this.character();
    return partOf(this.range(code, code));
  }

  private group(set: readonly number[]): Part {
    const { ignoresCase, dotMatchesAll, isBehind } = this;
    const flags = this.take(/^\?([is]*)(?:-([is]*))?:/);
    const [, kind, name] = (flags === undefined && this.take(/^\?(?:(<?[=!]|>)|<([a-zA-Z][a-zA-Z0-9]*)>)/)) || [];
    if (flags !== undefined) this.setFlags(flags);
    else if (kind === undefined && name === undefined && this.rest.startsWith("?"))
      throw new Error(`the group or flag (${this.rest.slice(0, 2)}`);
    if (name !== undefined && this.groups.includes(name)) throw new Error(`two groups named ${name}`);
    const number = flags === undefined && kind === undefined ? this.groups.push(name) : undefined;
    this.isBehind ||= kind?.startsWith("<") === true;
    const inner = this.alternatives(set);
    if (!this.take(/^\)/)) throw new Error("an unclosed group");
    Object.assign(this, { ignoresCase, dotMatchesAll, isBehind });
    if (number !== undefined) {
      const [groups, certain] = [inner.groups, inner.certain].map((list) => [number, ...list]) as [number[], number[]];
      return { ...inner, source: `(?<g${number}>${inner.source})`, groups, certain };
    }
    if (kind === undefined) return { ...inner, source: `(?:${inner.source})` };
    if (kind === ">") return this.atomic(inner);
    // Java keeps what such a group has captured, even after it has backtracked.
    if (inner.groups.length > 0) throw new Error("a capturing group in a lookahead or lookbehind");
    return partOf(`(?${kind}${inner.source})`, true);
  }

  /** After the `[`. Unions, intersections and negations become lookaheads on one character. */
  private characterClass(): string {
    const negation = this.take(/^\^/) === undefined ? "=" : "!";
    const operands = [this.union(true)];
    while (this.take(/^&&/)) operands.push(this.union(false));
    this.take(/^\]/);
    return `(?${negation}${operands.map((union) => `(?=${union})`).join("")})${ANY}`;
  }

  private union(isFirst: boolean): string {
    const members: string[] = [];
    let nested = 0;
    // A bracket at the very start is a literal.
    while (!/^(\]|&&)/.test(this.rest) || (isFirst && members.length === 0 && this.rest.startsWith("]"))) {
      if (this.rest === "") throw new Error("an unclosed character class");
      if (!isFirst && this.rest.startsWith("&")) break;
      const isNested = this.take(/^\[/) !== undefined;
      if (isNested) nested++;
      members.push(isNested ? this.characterClass() : this.member());
    }
    // Releases of Java disagree about these.
    const isMixed = !isFirst && nested > 0 && nested < members.length;
    if (members.length === 0 || isMixed || !/^(\]|&&)/.test(this.rest)) throw new Error("an ambiguous && in a class");
    return members.join("|");
  }

  /** A named class, a character or a range. At either end of a range, `\v` is one character. Source: Pattern.escape. */
  private member(): string {
    const named = this.rest.startsWith("\\v-") ? undefined : this.namedClass();
    if (named !== undefined) return named;
    const bound = () => (this.take(/^\\v/) ? codeOf("\v") : this.character());
    const from = bound();
    const to = this.take(/^-(?![[\]])/) === undefined ? from : bound();
    if (to < from) throw new Error("an empty range of characters");
    return this.range(from, to);
  }

  /** Java ignores the case of ASCII letters only. */
  private range(from: number, to: number): string {
    const ranges = [[from, to]];
    if (this.ignoresCase)
      ranges.push([Math.max(from, 65) + 32, Math.min(to, 90) + 32], [Math.max(from, 97) - 32, Math.min(to, 122) - 32]);
    const text = ([low = 0, high = 0]: number[]) =>
      low > high ? "" : `\\u{${low.toString(16)}}-\\u{${high.toString(16)}}`;
    return `[${ranges.map(text).join("")}]`;
  }

  /** Such as `\d` or `\p{Alpha}`. Undefined if something else follows. */
  private namedClass(): string | undefined {
    const match = this.take(/^\\(?:([dwshvDWSHV])|([pP])(?:\{([^}]*)\}|(\w)))/);
    if (match === undefined) return undefined;
    const [all, short, letter = short as string, braced, name = braced ?? ""] = match;
    const [, category] = CATEGORY.exec(name) ?? [];
    const members = short ? CLASSES[short.toLowerCase()] : (PROPERTIES.get(name) ?? (category && `\\p{${category}}`));
    const hasCase = /^(Lower|Upper|(Is)?L[ult])$/.test(name);
    if (members === undefined || (hasCase && this.ignoresCase)) throw new Error(`the class ${all}`);
    return `[${letter === letter.toUpperCase() ? "^" : ""}${members}]`;
  }

  private character(): number {
    const [, octal] = this.take(/^\\0([0-3][0-7]{2}|[0-7]{1,2})/) ?? [];
    if (octal !== undefined) return Number.parseInt(octal, 8);
    const [hex] =
      this.take(/^\\(?:x[\da-fA-F]{2}|x\{(?:10|[\da-fA-F])?[\da-fA-F]{1,4}\}|u(?![dD][89a-fA-F])[\da-fA-F]{4})/) ?? [];
    if (hex !== undefined) return Number.parseInt(hex.replace(/[\\xu{}]/g, ""), 16);
    const [, control] = this.take(/^\\([tnfrae])/) ?? [];
    if (control !== undefined) return CONTROLS[control] as number;
    const [, escaped, plain = escaped] = this.take(/^(?:\\([^a-zA-Z\d])|([^\\]))/u) ?? [];
    if (plain === undefined)
      throw new Error(this.rest === "" ? "an unexpected end" : `the escape ${this.rest.slice(0, 2)}`);
    return codeOf(plain);
  }
}

function partOf(source: string, canBeEmpty = false): Part {
  return { source, canBeEmpty, groups: [], certain: [] };
}

function codeOf(sign: string): number {
  return sign.codePointAt(0) as number;
}
