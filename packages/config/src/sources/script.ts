/**
 * Runs `zookeeper-env.sh` and `java.env` in bash, with the variables that ZooKeeper's zkServer.sh and zkEnv.sh set. The
 * scripts' output is never shown, because it may contain passwords.
 */
import { existsSync, lstatSync, readFileSync, type Stats, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { type ConfigurationInput, type Finding, problem, warning } from "../input.ts";

/** `stats` is undefined for a script that only the caller's `read` knows. */
type Script = { readonly path: string; readonly text: string; readonly stats: Stats | undefined };
/** The values of the requested variables after the script at `path`. */
type Stage = { readonly type: "stage"; readonly path: string; readonly values: readonly string[] };

/**
 * Prints NUL-separated records: for each script its error messages, and then the variables. The loop at the end relays
 * them, so that a background process of a script holds none of our pipes.
 */
const driverFor = (names: readonly string[]) => String.raw`
for zoo_name in zoo_config zoo_file{0,1} zoo_text{0,1}; do IFS= read -r -d '' "$zoo_name"; done
zoo_report() { builtin printf '${"\\0zoo=%s".repeat(names.length)}\0' ${names.map((name) => `"\${${name}-}"`).join(" ")} >&97; }
exec 3< <(
  exec 97>&1 2>&1 >/dev/null </dev/null
  ZOOBIN=$ZOOBINDIR ZOOKEEPER_PREFIX=$ZOOBINDIR/.. zoo_directory=$ZOOCFGDIR
  if [ -n "$zoo_text0" ]; then . <(builtin printf %s "$zoo_text0"); elif [ -n "$zoo_file0" ]; then . "$zoo_file0"; fi
  zoo_report
  ZOOCFG=$ZOOCFGDIR/${"$"}{ZOOCFG:-$zoo_config}
  if [ "$ZOOCFGDIR" != "$zoo_directory" ] && [ -f "$ZOOCFGDIR/java.env" ]; then . "$ZOOCFGDIR/java.env"
  elif [ -n "$zoo_text1" ]; then . <(builtin printf %s "$zoo_text1"); elif [ -n "$zoo_file1" ]; then . "$zoo_file1"; fi
  zoo_report; builtin printf '\0zoo.\0' >&97
)
while IFS= read -r -d '' zoo_record <&3; do printf '%s\0' "$zoo_record"; [ "$zoo_record" != zoo. ] || break; done`;

/** Yields the values of the variables `names` after each script. Without scripts, no shell starts. */
export function* runScripts(
  { file, variables, read }: ConfigurationInput,
  names: readonly string[],
  { isIgnored = false, timeoutMs = 20_000 } = {},
): Generator<Finding | Stage> {
  const directory = resolve(dirname(file?.path ?? ""));
  // Our zkEnv.sh names the directory whose scripts it has sourced. Their settings are then in the environment.
  if (file === undefined || (variables.ZOOENVDIR && resolve(variables.ZOOENVDIR) === directory)) return;
  const paths = ["zookeeper-env.sh", "java.env"].map((name) => join(directory, name));
  const scripts: Script[] = [];
  for (const path of paths) {
    const stats = existsSync(path) ? statSync(path) : undefined;
    const found = stats?.isFile() === false ? undefined : read(path);
    if (found === undefined || (found.text === undefined && found.missing)) continue;
    if (isIgnored) yield warning("JVM_SCRIPT_NOT_RUN", `ignoreEnvScripts is set, so this script is not run: ${path}`);
    else if (found.text === undefined) yield failure(path, `cannot be read: ${found.reason}`);
    else scripts.push({ path, text: found.text, stats });
  }
  if (scripts.length === 0) return;
  for (const { path } of scripts.filter(({ stats }) => process.getuid && (stats?.mode ?? 0) & 0o002))
    yield warning("JVM_SCRIPT_WRITABLE", `every user can change this script, which the server runs: chmod o-w ${path}`);

  const all = scripts.map(({ path }) => path).join(" and ");
  const [uid, other] = process.geteuid?.() === 0 ? new Set(scripts.flatMap(ownersOf)) : [];
  if (other !== undefined) return yield failure(all, `belongs to the users ${uid} and ${other}, and can run as one`);
  // The installation is taken to be the parent of the configuration directory, which need not have a bin/ any more.
  const bin = variables.ZOOBINDIR || ([join(directory, "../bin")].find(existsSync) ?? directory);
  const slots = paths.map((path) => scripts.find((script) => script.path === path));
  const words = ["--norc", "-c", driverFor(names), `${bin}/zkServer.sh`, "start"];
  const { pid, stdout, error } = run("bash", words, {
    env: { ZOOCFGDIR: directory, ...variables, ZOOBINDIR: bin, LANGUAGE: "en" },
    input: `${[basename(file.path), ...slots.map((one) => one?.path), ...slots.map(convertedText)].join("\0")}\0`,
    // In a session of its own, bash has no terminal to read from, and can be killed with its children.
    detached: true,
    timeout: timeoutMs,
    killSignal: "SIGKILL",
    ...(uid !== undefined && { uid, gid: groupOf(uid, scripts) }),
  });
  const { code } = (error ?? {}) as NodeJS.ErrnoException;
  if (code !== undefined && pid > 0) killGroup(pid);
  const records = `${stdout ?? ""}`.split("\0");
  if (!records.includes("zoo.")) {
    const reason = code === "ETIMEDOUT" ? `did not finish within ${timeoutMs / 1000} s` : `failed in bash (${code})`;
    return yield failure(all, code === undefined ? "ended the shell, as exit, exec and set -e do" : reason);
  }
  for (const path of paths) {
    const start = records.findIndex((record) => record.startsWith("zoo="));
    yield* checkErrors(records.splice(0, start).join(""), path, read);
    yield { type: "stage", path, values: records.splice(0, names.length).map((record) => record.slice(4)) };
  }
}

/** Bash continues after a file that it cannot read or parse, and the flags in that file would be lost. */
function* checkErrors(errors: string, path: string, read: ConfigurationInput["read"]): Generator<Finding> {
  const failed = new Set<string>();
  for (const [, name = "", line, message = ""] of errors.matchAll(/^(?:(.+?): line (\d+)|.+?): (.*)/gm)) {
    const file = name.startsWith("/dev/fd/") ? path : name;
    // Other programs, and eval, also report line numbers. Their names are no files.
    const lines = line === undefined ? undefined : read(file).text?.split("\n");
    const isOwn = file.endsWith("/zkServer.sh");
    const place = lines === undefined || isOwn ? path : `${file}:${line}`;
    if (/^(syntax error|unexpected EOF)/.test(message) && lines !== undefined)
      return yield failure(place, "has a syntax error");
    const isInclude = isOwn || /(^|[\s;&|])(\.|source)\s/.test(lines?.[Number(line) - 1] ?? "");
    if (isInclude && message.endsWith("Permission denied"))
      return yield failure(place, "cannot be read by the user who runs it, or includes such a file");
    if (line !== undefined || /Permission denied|No such file/.test(message)) failed.add(place);
  }
  const text = `a command of a script failed; run the script in bash to see why: ${[...failed].join(", ")}`;
  if (failed.size > 0) yield warning("JVM_SCRIPT_COMMAND_FAILED", text);
}

function failure(place: string, reason: string): Finding {
  const message = `The script ${reason}. It may configure authentication: fix it, or set ignoreEnvScripts=true`;
  return problem({ key: "", value: "", place, source: "file" }, message);
}

/** The text for bash, if bash cannot take the file itself: because of a BOM, CRLF or another encoding. */
function convertedText(script: Script | undefined): string {
  const text = script?.text.replace(/^\uFEFF|\r$|\0/gm, "");
  if (script === undefined || (script.stats && readFileSync(script.path, "utf8") === text)) return "";
  return `zoo_source='${script.path.replaceAll("'", "'\\''")}'; ${text?.replaceAll("BASH_SOURCE", "zoo_source")}`;
}

/** The users other than root who decide what a script contains. */
function ownersOf({ path, stats }: Script): readonly number[] {
  return stats === undefined ? [] : [stats.uid, lstatSync(path).uid].filter((uid) => uid !== 0);
}

/** A script's group if the user is in it, and otherwise the user's primary group, or nobody's. */
function groupOf(uid: number, scripts: readonly Script[]): number {
  const groups = `${run("id", ["-G", `${uid}`], { timeout: 5000 }).stdout}`.match(/\d+/g)?.map(Number) ?? [];
  return groups.find((gid) => scripts.some(({ stats }) => stats?.gid === gid)) ?? groups[0] ?? 65_534;
}

/** Runs the scripts. A start without scripts does not load the module for child processes. */
function run(command: string, words: readonly string[], options: object) {
  return process.getBuiltinModule("node:child_process").spawnSync(command, words, options);
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, "SIGKILL");
  } catch {
    // All processes of the group have already exited.
  }
}
