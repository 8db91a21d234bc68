/**
 * Runs start scripts in bash, and decides whether it has run them to their end. The scripts' output is never shown,
 * because it may contain passwords.
 */
import type { SpawnSyncOptions } from "node:child_process";
import { existsSync, lstatSync, readFileSync, type Stats, statSync } from "node:fs";
import type { Finding } from "../../input.ts";
import { errorIn } from "./bash-errors.ts";
import type { Script, ScriptContext, Variables } from "./context.ts";
import { refusal } from "./refusal.ts";

/** The wanted variables after each script, or why the start is refused. */
export type Run = { readonly stages: readonly Variables[]; readonly findings: readonly Finding[] };
type User = { readonly uid: number; readonly gid: number };

/**
 * Runs the program from stdin and relays its output, so that a background process of a script holds none of our pipes.
 * The program has a shell of its own, because an error in arithmetic ends a subshell.
 *
 * The output has the program's error messages, the values that it writes to descriptor 97, and the end marker `zoo.`.
 * Zero bytes separate them, since no variable can hold one.
 */
const RELAY = String.raw`
exec 3< <("$BASH" --norc -c 'IFS= read -r -d "" zoo_program; eval "$zoo_program"' "$0" start 97>&1 2>&1 >/dev/null; printf '\0zoo.\0')
while IFS= read -r -d '' zoo_record <&3; do printf '%s\0' "$zoo_record"; [ "$zoo_record" != zoo. ] || break; done`;
/** Matches `\0zoo=-Xmx1g\0`, and captures the value. */
const VALUE_RECORD = /\0zoo=([^\0]*)\0/g;
/** Matches `\0zoo=-Xmx1g\0` and `\0zoo.\0`. */
const ANY_RECORD = /\0zoo[=.][^\0]*\0/g;
/** Matches each number in `1000 27`, as `id -G` prints them. */
const GROUP_ID = /\d+/g;
const GROUP_OF_NOBODY = 65_534;
const OUTPUT_BYTES_MAX = 16 << 20;

/** @param names - The variables whose values are wanted. */
export function runInBash(scripts: readonly Script[], names: readonly string[], context: ScriptContext): Run {
  const refuse = (why: string, isTransient = false): Run => ({
    stages: [],
    findings: [refusal(scripts.map(({ path }) => path).join(), why, isTransient)],
  });
  const files = filesOf(scripts);
  const [owner, otherOwner] = context.runsAsOwner ? ownersBesideRoot(files) : [];
  // A shell has one user, and neither of two may get the rights of the other.
  if (otherOwner !== undefined)
    return refuse(`would share a shell with scripts of the users ${owner} and ${otherOwner}`);
  const user = owner === undefined ? undefined : userOf(owner, files, context.timeoutMs);

  const { output, errorCode } = execute(programOf(scripts, names), user, context);
  if (errorCode === "ETIMEDOUT") return refuse(`did not finish within ${context.timeoutMs / 1000} s`, true);
  if (errorCode === "ENOENT") return refuse("needs bash, which is not installed");
  if (errorCode !== undefined)
    return refuse(`cannot be run in bash (${errorCode})`, errorCode === "EAGAIN" || errorCode === "ENOMEM");

  const stages = stagesIn(output, scripts, names);
  const error = errorIn(output.replace(ANY_RECORD, "\n"));
  if (stages !== undefined && error === undefined) return { stages, findings: [] };
  return refuse(error ?? "ended the shell, as exit, exec and set -e do");
}

/** A link counts like its target, because its owner has chosen what runs. */
function filesOf(scripts: readonly Script[]): Stats[] {
  return scripts.filter(({ path }) => existsSync(path)).flatMap(({ path }) => [statSync(path), lstatSync(path)]);
}

function ownersBesideRoot(files: readonly Stats[]): Set<number> {
  return new Set(files.map(({ uid }) => uid).filter((uid) => uid !== 0));
}

/** The shell gets one group: a script's if the user is in it, and otherwise the user's primary group, or nobody's. */
function userOf(uid: number, files: readonly Stats[], timeoutMs: number): User {
  const { stdout } = spawn("id", ["-G", `${uid}`], { timeout: timeoutMs });
  const groups = `${stdout}`.match(GROUP_ID)?.map(Number) ?? [];
  const groupOfScript = groups.find((group) => files.some(({ gid }) => gid === group));
  return { uid, gid: groupOfScript ?? groups[0] ?? GROUP_OF_NOBODY };
}

/** Sources each script, and prints the variables after it. */
function programOf(scripts: readonly Script[], names: readonly string[]): string {
  // A script may have turned on `set -u`, or defined a function with the name printf.
  const values = names.map((name) => `"\${${name}-}"`).join(" ");
  const report = `builtin printf '\\0zoo=%s\\0' ${values} >&97`;
  return ["exec </dev/null", ...scripts.flatMap((script) => [sourcing(script), report])].join("\n");
}

function sourcing({ path, text }: Script): string {
  // Bash cannot take the file itself if it has a BOM, CRLF or another encoding. It then reads the text from a pipe.
  const isUsable = existsSync(path) && readFileSync(path, "utf8") === text;
  // BASH_SOURCE would name that pipe, so zoo_file stands in for it.
  const pipe = `<(builtin printf %s ${quote(text.replaceAll("BASH_SOURCE", "zoo_file"))})`;
  const source = isUsable ? quote(path) : pipe;
  // ZooKeeper's zkEnv.sh turns ZOOCFG from a name into a path before it runs java.env.
  const config = path.endsWith("/java.env") ? `ZOOCFG=$ZOOCFGDIR/\${ZOOCFG##*/}` : "";
  // A script may have redirected its errors, so one that fails is parsed once more.
  const check = `case $? in 0) ;; *) "$BASH" -O extglob -n ${source} 2>&97 ;; esac`;
  return `${config} zoo_file=${quote(path)}; . ${source}\n${check}`;
}

function quote(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

function execute(program: string, user: User | undefined, { given, timeoutMs }: ScriptContext) {
  const options = {
    // `bash-errors.ts` knows the messages only in English.
    env: { ...given, LANGUAGE: "en" },
    // In a session of its own, bash has no terminal to read from, and can be killed with its children.
    detached: true,
    timeout: timeoutMs,
    ...user,
  };
  const bash = (words: readonly string[], input = "") =>
    spawn("bash", ["--norc", "-c", ...words], { ...options, input });
  // The scripts see `$0` and `$1` as under `zkServer.sh start`.
  const { pid, stdout, error } = bash([RELAY, `${given.ZOOBINDIR}/zkServer.sh`], program);
  const errorCode = (error as NodeJS.ErrnoException | undefined)?.code;
  const mayHaveLeftChildren = errorCode !== undefined && pid > 0;
  if (mayHaveLeftChildren) bash([`kill -KILL -- -${pid}`]);
  return { output: `${stdout}`, errorCode };
}

/** Undefined if the shell did not get to report the variables after each script. */
function stagesIn(output: string, scripts: readonly Script[], names: readonly string[]): Variables[] | undefined {
  const values = [...output.matchAll(VALUE_RECORD)].map(([, value]) => value);
  if (values.length !== scripts.length * names.length) return undefined;
  return scripts.map(() => Object.fromEntries(names.map((name) => [name, values.shift()])));
}

/** A start without scripts does not load the module for child processes. */
function spawn(command: string, words: readonly string[], options: SpawnSyncOptions) {
  const { spawnSync } = process.getBuiltinModule("node:child_process");
  return spawnSync(command, words, { maxBuffer: OUTPUT_BYTES_MAX, killSignal: "SIGKILL", ...options });
}
