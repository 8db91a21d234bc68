/**
 * The variables after start scripts, as far as their text shows them. `unfinished.ts` states the rules, whose numbers
 * are cited here. This is no interpreter: where a command may decide a flag, there is no result.
 */
import { type Assignment, type Command, commandsOf, VARIABLE } from "./commands.ts";
import type { Script, Variables } from "./context.ts";

export interface PlainValues {
  /** The variables after each script that ends before the obstacle. */
  readonly stages: readonly Variables[];
  /** No command was left out, so bash would agree. */
  readonly isExact: boolean;
  /** The file and line of the first command that leaves the flags unknown. */
  readonly obstacle?: string;
}

/** Stands for a value that only bash could know. No variable can hold this character. */
const UNKNOWN = "\0";

/** Matches the three parts of `'a'"b"c`. It captures each kind without its quotes. */
const PART = /'([^']*)'|"((?:\\.|[^"\\])*)"|([^'"]+)/gs;
/** Matches `\$` and `$A`. It captures the escaped character, and then what {@link VARIABLE} captures. */
const EXPANSION = new RegExp(String.raw`\\([$\x60"\\])|${VARIABLE}`, "g");
/** Matches `$A` and `${A}`, but not `${A:=b}`, which also assigns. */
const READ_OF_VARIABLE = /\$(\w+)|\$\{(\w+)\}/g;
/** Matches in `ZOOCFGDIR=/a` and in `${ZOOCFGDIR:=/a}`. */
const SETS_CONFIG_DIRECTORY = /\bZOOCFGDIR:?=/;

/** @param names - The variables of flags. */
export function plainValues(scripts: readonly Script[], given: Variables, names: readonly string[]): PlainValues {
  const commandsByScript = scripts.map(commandsOf);
  const leftOut = commandsByScript.flat().filter(({ isPlain }) => !isPlain);
  const variables = new KnownVariables(given, names, leftOut);
  const { isExact } = variables;
  const stages: Variables[] = [];
  for (const commands of commandsByScript) {
    for (const command of commands) {
      variables.follow(command);
      if (leavesFlagsUnknown(command, names, variables)) return { stages, isExact, obstacle: command.place };
    }
    stages.push(variables.snapshot());
  }
  return { stages, isExact };
}

/** Rule 2. The variables must have followed the command. */
function leavesFlagsUnknown(command: Command, names: readonly string[], variables: KnownVariables): boolean {
  if (command.isOpaque) return true;
  // ZOOCFGDIR decides which java.env runs.
  const decisive = SETS_CONFIG_DIRECTORY.test(command.text) ? [...names, "ZOOCFGDIR"] : names;
  const named = namesIn(command.text).filter((name) => decisive.includes(name));
  if (!command.isPlain) return named.length > 0;
  return named.some((name) => variables.isUnknown(name));
}

/** Follows the plain assignments (rule 1), and marks the values that are unknown (rule 3). */
class KnownVariables {
  readonly isExact: boolean;
  private readonly values: Map<string, string | undefined>;
  /** The variables that a command which is left out may set or reject, wherever in the scripts it stands. */
  private readonly doubtful: ReadonlySet<string>;
  /** What the scripts had set before the latest command that was left out. The shell may have ended there. */
  private readonly atPossibleEnd = new Map<string, string | undefined>();

  constructor(
    private readonly given: Variables,
    private readonly flagVariables: readonly string[],
    leftOut: readonly Command[],
  ) {
    this.isExact = leftOut.length === 0;
    // Bash sets UID itself.
    this.values = new Map(Object.entries({ UID: `${process.getuid?.()}`, ...given }));
    this.doubtful = new Set(leftOut.flatMap((command) => doubtfulNamesIn(command, given)));
  }

  follow(command: Command): void {
    if (!command.isPlain) this.markPossibleEnd();
    for (const assignment of command.assignments) this.assign(assignment);
  }

  isUnknown(name: string): boolean {
    return this.textOf(name).includes(UNKNOWN);
  }

  snapshot(): Variables {
    return Object.fromEntries(this.values);
  }

  private markPossibleEnd(): void {
    for (const [name, value] of this.values) {
      if (value !== this.given[name]) this.atPossibleEnd.set(name, value);
    }
  }

  private assign({ name, appends, value }: Assignment): void {
    const prefix = appends ? this.textOf(name) : "";
    const next = prefix + this.unquote(value);
    // Complete words are compared, so that `@options.dev` does not pass for `@options`.
    const nextWords = wordsOf(next);
    const dropsWord = wordsOf(this.atPossibleEnd.get(name)).some((word) => !nextWords.includes(word));
    this.values.set(name, dropsWord ? UNKNOWN : next);
  }

  private unquote(value: string): string {
    return value.replace(PART, (_, singleQuoted?: string, doubleQuoted?: string, unquoted = "") => {
      if (singleQuoted !== undefined) return singleQuoted;
      return this.expand(doubleQuoted ?? unquoted);
    });
  }

  private expand(text: string): string {
    return text.replace(EXPANSION, (_, escaped?: string, bareName?: string, bracedName = "", fallback?: string) => {
      if (escaped !== undefined) return escaped;
      return this.expandVariable(bareName ?? bracedName, fallback);
    });
  }

  private expandVariable(name: string, fallback: string | undefined): string {
    if (this.doubtful.has(name)) return UNKNOWN;
    const text = this.textOf(name);
    if (text !== "") return text;
    if (fallback !== undefined) return fallback;
    // A script may have ended just because this variable is missing. But `JVMFLAGS="$JVMFLAGS …"` usually begins so.
    const mayBeEmpty = this.isExact || this.flagVariables.includes(name);
    return mayBeEmpty ? "" : UNKNOWN;
  }

  private textOf(name: string): string {
    return this.values.get(name) ?? "";
  }
}

/**
 * A command may set any variable that it names, as `read SITE` does. Reading a variable does not change it. But a
 * script may have ended because the environment has the wrong value, as in `[ "$SITE" = eu ] || exit`. So the read of
 * an environment variable counts too, unless it is one of ZooKeeper's own, such as ZOOCFGDIR.
 */
function doubtfulNamesIn(command: Command, given: Variables): string[] {
  const withoutHarmlessReads = command.text.replace(READ_OF_VARIABLE, (_, bareName?: string, bracedName = "") => {
    const name: string = bareName ?? bracedName;
    const mayBeRejected = name in given && !name.startsWith("ZOO");
    return mayBeRejected ? ` ${name} ` : " ";
  });
  return namesIn(withoutHarmlessReads);
}

/** Whatever could be a variable's name: `unset`, `v` and `A` in `unset -v A`. */
function namesIn(text: string): string[] {
  return text.match(/\w+/g) ?? [];
}

/** Finds `-Da=b` and `@options` in `-Da=b @options`. */
function wordsOf(value = ""): string[] {
  return value.match(/\S+/g) ?? [];
}
