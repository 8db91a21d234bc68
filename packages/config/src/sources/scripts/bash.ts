/** Runs start scripts in bash. Their output may contain passwords, and is never shown. */
import { existsSync, lstatSync, readFileSync, statSync } from "node:fs";

export type Script = { readonly path: string; readonly text: string };
export type Variables = Readonly<Record<string, string | undefined>>;
/** The variables after each script, unless the line at `obstacle` hides them. If `isExact`, bash would agree. */
export type Values = { readonly stages: readonly Variables[]; readonly isExact: boolean; readonly obstacle?: string };
/** `cut` says why bash has no result, as the rest of a sentence. `failed` has the places of commands that failed. */
type Run = { isTransient?: boolean; failed?: string; uid?: number | undefined } & ({ cut: string } | Finished);
type Finished = Values & { cut?: undefined };

/**
 * Runs the program from stdin and relays its output, so that a background process of a script holds none of our pipes.
 * The program has a shell of its own, because an error in arithmetic ends a subshell.
 */
const RELAY = String.raw`
exec 3< <("$BASH" --norc -c 'IFS= read -r -d "" zoo_program; eval "$zoo_program"' "$0" start 97>&1 2>&1 >/dev/null; printf '\0zoo.\0')
while IFS= read -r -d '' zoo_record <&3; do printf '%s\0' "$zoo_record"; [ "$zoo_record" != zoo. ] || break; done`;
const READS = /(^|[\s;&|\\])(\.|source)\s|(?<!<)<(?!<)/;

export function runInBash(scripts: Script[], given: Variables, names: string[], timeout: number, asOwner = false): Run {
  const files = scripts.flatMap(({ path }) => (existsSync(path) ? [statSync(path), lstatSync(path)] : []));
  const [uid, other] = asOwner ? new Set(files.map((file) => file.uid).filter(Boolean)) : [];
  if (other !== undefined) return { cut: `would share a shell with scripts of the users ${uid} and ${other}` };
  const groups = uid ? `${spawn("id", ["-G", `${uid}`], { timeout }).stdout}`.match(/\d+/g)?.map(Number) : undefined;
  const gid = groups?.find((group) => files.some((file) => file.gid === group)) ?? groups?.[0] ?? 65_534;
  // In a session of its own, bash has no terminal to read from, and can be killed with its children.
  const options = { env: { ...given, LANGUAGE: "en" }, detached: true, timeout, ...(uid && { uid, gid }) };
  const bash = (words: string[], input = "") => spawn("bash", ["--norc", "-c", ...words], { ...options, input });
  const report = `builtin printf '\\0zoo=%s\\0' ${names.map((name) => `"\${${name}-}"`).join(" ")} >&97`;
  const program = ["exec </dev/null", ...scripts.flatMap((script) => [sourcing(script), report])].join("\n");
  const { pid, stdout, error } = bash([RELAY, `${given.ZOOBINDIR}/zkServer.sh`], program);
  const { code } = (error ?? {}) as NodeJS.ErrnoException;
  if (code && pid > 0) bash([`kill -KILL -- -${pid}`]);
  if (code === "ETIMEDOUT") return { cut: `did not finish within ${timeout / 1000} s`, isTransient: true };
  if (code === "ENOENT") return { cut: "needs bash, which is not installed" };
  if (code) return { cut: `cannot be run in bash (${code})`, isTransient: code === "EAGAIN" || code === "ENOMEM" };

  const values = [...`${stdout}`.matchAll(/\0zoo=([^\0]*)\0/g)].map(([, value]) => value);
  const output = `${stdout}`.replace(/\0zoo[=.][^\0]*\0/g, "\n");
  if (values.length !== scripts.length * names.length) return { cut: "ended the shell, as exit, exec and set -e do" };
  const stages = scripts.map(() => Object.fromEntries(names.map((name) => [name, values.shift()])));
  return checked(output, scripts, { stages, isExact: true, uid });
}

/** Bash cannot take the file itself if it has a BOM, CRLF or another encoding. */
function sourcing({ path, text }: Script): string {
  const quote = (word: string) => `'${word.replaceAll("'", "'\\''")}'`;
  const isUsable = existsSync(path) && readFileSync(path, "utf8") === text;
  const source = isUsable ? quote(path) : `<(builtin printf %s ${quote(text.replaceAll("BASH_SOURCE", "zoo_file"))})`;
  const config = path.endsWith("/java.env") ? `ZOOCFG=$ZOOCFGDIR/\${ZOOCFG##*/}` : "";
  return `${config} zoo_file=${quote(path)}; . ${source}`;
}

/** Bash continues after a file that it cannot read or parse, and the flags in that file would be lost. */
function checked(output: string, scripts: readonly Script[], values: Run): Run {
  const failed = new Set<string>();
  for (const [, file = "", line, message = ""] of output.matchAll(/^(?:(.+?): line (\d+)|.+?): (.*)/gm)) {
    const isFile = line && existsSync(file) && statSync(file).isFile() && !file.endsWith("/zkServer.sh");
    const place = isFile ? `${file}:${line}` : `${scripts.map(({ path }) => path)}`;
    const texts = isFile ? [readFileSync(file, "utf8")] : scripts.map(({ text }) => text);
    const isRead =
      file.endsWith("/zkServer.sh") || texts.some((text) => READS.test(`${text.split("\n")[Number(line) - 1]}`));
    const isSyntax = /^(syntax error(?! at)|unexpected EOF)/.test(message) && !/: (eval|-c)$/.test(file);
    if (line && isSyntax) return { cut: `has a syntax error at ${place}` };
    if (line && isRead && message.endsWith("Permission denied")) return { cut: `cannot read a file at ${place}` };
    if (line || /Permission denied|No such file/.test(message)) failed.add(place);
  }
  return { ...values, failed: [...failed].join(", ") };
}

/** A start without scripts does not load the module for child processes. */
function spawn(command: string, words: readonly string[], options: object) {
  const { spawnSync } = process.getBuiltinModule("node:child_process");
  return spawnSync(command, words, { maxBuffer: 16 << 20, killSignal: "SIGKILL", ...options });
}
