/**
 * Reads Java's JAAS files, in which ZooKeeper names its users, passwords and keytabs:
 * `Section { module flag name=value …; … };`. What Java refuses is refused here, too, except numbers without quotes.
 */
import { sep } from "node:path";
import { isUndecoded, NOT_TEXT } from "../text.ts";

/** One login module of a section. */
export interface JaasModule {
  readonly module: string;
  readonly flag: string;
  readonly options: ReadonlyMap<string, string>;
}

/**
 * Says what is wrong with a JAAS file, and in which line. The message never contains values, because they may be
 * passwords.
 */
export class JaasError extends Error {
  override readonly name = "JaasError";
  readonly line: number;

  constructor(line: number, message: string) {
    super(`line ${line}: ${message}`);
    this.line = line;
  }
}

const FLAGS = ["required", "requisite", "sufficient", "optional"];
const BYTES_MAX = 1 << 20;
const UNDECODED = `the file ${NOT_TEXT}`;

interface Token {
  readonly text: string | undefined;
  readonly sign: string | undefined;
  readonly line: number;
  readonly quoted?: true;
  /** Why the text at this place is no token. */
  readonly fault?: string;
}

/**
 * Returns the sections that have modules, by name. Throws {@link JaasError}.
 *
 * @param property - Returns what `${name}` in a value stands for; undefined if there is no such Java property.
 * @param used - The sections that the caller needs. Another section is left out if it has a fault. The default is all.
 */
export function readJaas(
  text: string,
  property: (name: string) => string | undefined = () => undefined,
  used?: readonly string[],
): ReadonlyMap<string, readonly JaasModule[]> {
  if (text.length > BYTES_MAX) throw new JaasError(1, `the file is longer than ${BYTES_MAX} characters`);
  const tokens = tokensOf(text);
  const end: Token = { text: undefined, sign: undefined, line: lineAt(text, text.trimEnd().length) };
  let at = 0;
  const next = (): Token => tokens[at] ?? end;
  const expected = (what: string): never => {
    const { line, sign, fault } = next();
    if (fault !== undefined) throw new JaasError(line, fault);
    const found = sign ?? (next() === end ? "the end of the file" : "a word");
    throw new JaasError(line, `expected ${what}, found ${found}`);
  };
  const word = (what: string): string => {
    const found = next().text;
    if (found === undefined) return expected(what);
    at++;
    return found;
  };
  const sign = (wanted: string, where: string): void => {
    if (next().sign !== wanted) expected(`${wanted} ${where}`);
    at++;
  };
  const value = (option: string): string => {
    const { line } = next();
    const given = word(`the value of ${option}`);
    // Java leaves `${{…}}` as it is.
    const expanded = given.replace(/\$\{\{.*?(?:\}\}|$)|\$\{([^}]*)\}/gs, (all, name?: string) => {
      const found = name === undefined ? all : name === "/" ? sep : property(name);
      if (found === undefined) {
        const what = /^user_|password/i.test(option) ? "what $ begins" : all;
        throw new JaasError(line, `${what} refers to a Java property that is not set`);
      }
      return found;
    });
    // An unset shell variable must not become an empty password.
    if (expanded === "" && given !== "")
      throw new JaasError(line, "a value consists of Java properties that are empty");
    return expanded;
  };
  const entry = (): JaasModule => {
    const module = word("the class of a login module");
    const { line } = next();
    const flag = word(FLAGS.join(", ")).toLowerCase();
    if (!FLAGS.includes(flag)) throw new JaasError(line, `expected one of ${FLAGS.join(", ")}`);
    const options = new Map<string, string>();
    while (next().text !== undefined) {
      const name = word("the name of an option");
      // A password with blanks and without quotes reads as if its second word were the next option, and so does a
      // second password after the first. Such a name must not be reported.
      const isSafe = options.size === 0 || (tokens[at - 2]?.quoted === true && name.startsWith("user_"));
      sign("=", isSafe ? `after ${name}` : "after the name of an option, or quotes around a value with spaces");
      options.set(name, value(name));
    }
    sign(";", "after the last option of a login module");
    return { module, flag, options };
  };

  const sections = new Map<string, readonly JaasModule[]>();
  while (next() !== end) {
    const { line } = next();
    const name = word("the name of a section");
    const isUsed = used?.includes(name) ?? true;
    const modules: JaasModule[] = [];
    sign("{", `after ${name}`);
    const first = at;
    try {
      while (next().sign !== "}") modules.push(entry());
    } catch (error) {
      // A section that is not closed, or a misplaced quote, must not hide the section after it.
      const isEnd = ({ sign, text }: Token) => sign === "{" || sign === "}" || /(?<!\$)\{/.test(text ?? "");
      at = tokens.findIndex((token, index) => index >= first && isEnd(token));
      if (isUsed || next().sign !== "}") throw error;
      modules.length = 0;
    }
    sign("}", "");
    sign(";", `after the } of ${name}`);
    if (isUsed && sections.has(name)) throw new JaasError(line, `section ${name} is defined twice`);
    if (modules.length > 0) sections.set(name, modules);
  }
  return sections;
}

function tokensOf(text: string): readonly Token[] {
  const pattern = /\s+|\/\/.*|\/\*[\s\S]*?\*\/|"((?:[^"\\\r\n]|\\[^\r\n])*)"|([\w$*.\-\u0080-\uffff]+)|([{}=;])/y;
  const tokens: Token[] = [];
  let line = 1;
  while (pattern.lastIndex < text.length) {
    const from = pattern.lastIndex;
    const match = pattern.exec(text);
    if (match === null) {
      tokens.push({ text: undefined, sign: undefined, line, fault: unexpected(text[from] as string) });
      pattern.lastIndex = from + 1;
      continue;
    }
    const [all, quoted, bare, sign] = match;
    if (isUndecoded(quoted ?? bare ?? "")) tokens.push({ text: undefined, sign: undefined, line, fault: UNDECODED });
    else if (quoted !== undefined) tokens.push({ text: unescaped(quoted), sign: undefined, line, quoted: true });
    else if (bare !== undefined) tokens.push({ text: bare, sign: undefined, line });
    else if (sign !== undefined) tokens.push({ text: undefined, sign, line });
    line += all.split(/\r\n|\n|\r/).length - 1;
  }
  return tokens;
}

function unexpected(sign: string): string {
  if (isUndecoded(sign)) return UNDECODED;
  if (sign === '"') return "unterminated string";
  if (sign === "#") return "a comment begins with // here, not with #";
  return `${JSON.stringify(sign)} must be in double quotes`;
}

function lineAt(text: string, at: number): number {
  return text.slice(0, at).split(/\r\n|\n|\r/).length;
}

const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  t: "\t",
  r: "\r",
  b: "\b",
  f: "\f",
  a: "\x07",
  v: "\v",
};

/** Reads escapes as Java's StreamTokenizer does. */
function unescaped(text: string): string {
  return text.replace(/\\([0-3]?[0-7]{1,2}|[\s\S])/g, (_, code: string) =>
    /^[0-7]/.test(code) ? String.fromCharCode(Number.parseInt(code, 8)) : (ESCAPES[code] ?? code),
  );
}
