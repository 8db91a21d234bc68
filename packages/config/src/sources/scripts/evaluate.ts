/**
 * The JVM flags that the start scripts beside zoo.cfg set. Bash runs them, except a stranger's. If it does not reach
 * their end, plain assignments count, and any other line that touches the flags stops the start.
 */
import { existsSync, lstatSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { hostname } from "node:os";
import { basename, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { type ConfigurationInput, type Finding, type NamedFile, problem, warning } from "../../input.ts";
import { DISABLES_ACLS } from "../../system-properties.ts";
import { propertyOf } from "../../text/jvm-flags.ts";
import { runInBash, type Script } from "./bash.ts";
import { INCLUDE, plainValues } from "./plain.ts";
import { changedProperty, effectOf, protectionsOff } from "./protection.ts";

/** A word of a JVM's command line. `fault` says why the file of options that it names cannot be read. */
export type Flag = { readonly word: string; readonly place: string; readonly fault?: string };

export interface Evaluation {
  /** The variables in which ZooKeeper's scripts leave flags, and the flags that they have in this process. */
  readonly names: readonly string[];
  readonly inherited: readonly Flag[];
  /** The values from the sources that override JVM flags, by key. */
  readonly settings: ReadonlyMap<string, string>;
  readonly isIgnored: boolean;
  readonly flagsIn: (variable: string, value: string, place: string) => readonly Flag[];
  readonly timeoutMs: number;
}

export function evaluateScripts(file: NamedFile, input: ConfigurationInput, evaluation: Evaluation) {
  const [{ variables, read }, { settings, flagsIn, timeoutMs }] = [input, evaluation];
  // As their owner, scripts may silently lose flags. That would not even guard a server, whose modules they can name.
  const asOwner = process.geteuid?.() === 0 && !input.isServer;
  const directory = resolve(dirname(file.path));
  // The installation is taken to be the parent of the configuration directory, which need not have a bin/ any more.
  const bin = variables.ZOOBINDIR || ([join(directory, "../bin")].find(existsSync) ?? directory);
  const fixed = { ZOOBINDIR: bin, ZOOBIN: bin, ZOOKEEPER_PREFIX: `${bin}/..`, JAVA_OPTS: undefined };
  const given = { ZOOCFGDIR: directory, ZOOCFG: basename(file.path), HOSTNAME: hostname(), ...variables, ...fixed };
  const [findings, seen]: [Finding[], Script[]] = [[], []];
  const unfinished: { place: string; why: string; isTransient: boolean }[] = [];

  // Debian's script has a shell of its own, so that its ZOOCFGDIR does not reach ZooKeeper's scripts.
  const debian = flagsAfter(admitted(join(directory, "environment"), ["JAVA_OPTS"]), ["JAVA_OPTS"], []);
  const own = ["zookeeper-env.sh", "java.env"].flatMap((name) => admitted(join(directory, name)));
  const flags = [...debian, ...flagsAfter(own, evaluation.names, evaluation.inherited)];
  const changed = changedProperty(flags);
  for (const { place, why, isTransient } of changed ? unfinished : [])
    findings.push(refusal(place, `${why}, and -D${changed} has two values`, isTransient));
  const off = seen.flatMap((script) => [...protectionsOff(script, flags, settings)]).join(", ");
  if (off)
    findings.push(warning("JVM_SCRIPT_PROTECTION_OFF", `a script names a protection that is not in force: ${off}`));
  return { flags, findings };

  /** The files that a script includes by a literal path, or from its own directory. */
  function includedBy({ path, text }: Script): Script[] {
    return [...text.replace(/^\s*#.*/gm, "").matchAll(INCLUDE)]
      .map(([, word = ""]) => resolve(dirname(path), word.replace(/["';]/g, "").replace(/^\$\{?ZOOCFGDIR\}?/, ".")))
      .filter((at) => existsSync(at) && statSync(at).isFile() && statSync(at).size > 0)
      .map((at) => ({ path: at, text: read(at).text ?? "" }));
  }

  function skipped(finding: Finding): Script[] {
    findings.push(finding);
    return [];
  }

  /** The script at this path, if it is to be run. Our zkEnv.sh names the directory whose scripts it has sourced. */
  function admitted(path: string, names = evaluation.names): Script[] {
    const [isDebians, stats] = [basename(path) === "environment", existsSync(path) ? statSync(path) : undefined];
    const found = stats?.isFile() === false ? undefined : read(path);
    if (found === undefined || (found.text === undefined && found.missing)) return [];
    const script = { path, text: found.text?.replace(/^\uFEFF|\r$|\0/gm, "") ?? "" };
    // Other programs have files with the name `environment` too, and only root needs to read that of a systemd unit.
    if (isDebians && found.text !== undefined && !/JAVA_OPTS|-Dzookeeper\./.test(script.text)) return [];
    seen.push(script, ...includedBy(script));
    if (!isDebians && variables.ZOOENVDIR && resolve(variables.ZOOENVDIR) === directory) return [];

    if (evaluation.isIgnored)
      return skipped(warning("JVM_SCRIPT_NOT_RUN", `ignoreEnvScripts is set, so this script is not run: ${path}`));
    if (found.text === undefined && isDebians)
      return skipped(
        warning("JVM_SCRIPT_UNREADABLE", `this file cannot be read, so any JAVA_OPTS in it are missing: ${path}`),
      );
    if (found.text === undefined) return skipped(refusal(path, `cannot be read: ${found.reason}`));
    if (stats && isStrangers(path, file.path)) {
      const why = "belongs to another user, in a directory that everybody can write to";
      const mayProtect = plainValues([script], given, names).obstacle || /@|VMOptionsFile/.test(script.text);
      if (mayProtect || !protectionsOff(script, evaluation.inherited, settings).next().done)
        return skipped(refusal(path, why));
      return skipped(warning("JVM_SCRIPT_UNTRUSTED", `another user's script is not run: ${path} ${why}`));
    }
    if (process.getuid && (stats?.mode ?? 0) & 0o002)
      findings.push(
        warning("JVM_SCRIPT_WRITABLE", `every user can change this script, which the server runs: chmod o-w ${path}`),
      );
    return [script];
  }

  /** The command line after scripts that share a shell. `moved` is the java.env in a ZOOCFGDIR that the first sets. */
  function flagsAfter(scripts: Script[], names: readonly string[], before: readonly Flag[], moved?: Script): Flag[] {
    if (scripts.length === 0) return [...before];
    const run = runInBash(scripts, given, [...names, "ZOOCFGDIR", "PWD"], timeoutMs, asOwner);
    const { stages, isExact, obstacle } = run.cut === undefined ? run : plainValues(scripts, given, names);
    const next = resolve(stages[0]?.PWD ?? "", stages[0]?.ZOOCFGDIR ?? directory);
    const isMoved = ![given.ZOOCFGDIR, directory].map(realOf).includes(realOf(next));
    const [added] = isMoved && !moved && scripts[0]?.path.endsWith(".sh") ? admitted(join(next, "java.env")) : [];
    if (added) return flagsAfter(scripts.toSpliced(1, 0, added), names, before, added);
    const paths = scripts.map(({ path }) => path);
    if (obstacle) findings.push(refusal(obstacle, `${run.cut}, and this line may decide a JVM flag`, run.isTransient));
    if (run.cut)
      findings.push(warning("JVM_SCRIPT_INCOMPLETE", `only the literal flags of a script apply: ${paths} ${run.cut}`));
    if (run.uid && scripts.some(({ text }) => text.search(INCLUDE) >= 0))
      findings.push(warning("JVM_SCRIPT_RUN_AS_OWNER", `root runs a script with includes as its owner: ${paths}`));
    if (run.failed) findings.push(warning("JVM_SCRIPT_COMMAND_FAILED", `a command of a script failed: ${run.failed}`));

    const lists = stages.map((stage, at) => names.flatMap((name) => flagsIn(name, stage[name] ?? "", `${paths[at]}`)));
    const origins = new Map([...before, ...lists.flat()].reverse().map((flag) => [flag.word, flag]));
    const propertyIn = ({ word }: Flag) => propertyOf(word) ?? (["", ""] as const);
    // A script that overwrites a variable removes only those flags of another origin that would disable ACLs.
    const kept = [...before, ...((moved && lists[1]) ?? [])].filter((flag) => !DISABLES_ACLS.test(propertyIn(flag)[0]));
    const all = [...kept, ...(lists.at(-1) ?? [])].map((flag) => origins.get(flag.word) ?? flag);
    // The commands that were left out may be the condition for weakening a protection, or for changing one.
    if (!isExact) unfinished.push({ place: `${paths}`, why: `${run.cut}`, isTransient: run.isTransient === true });
    const counts = (flag: Flag) => isExact || before.includes(flag) || effectOf(...propertyIn(flag)) !== "weakens";
    return all.filter((flag, at) => counts(flag) && all.lastIndexOf(flag) === at);
  }
}

function refusal(place: string, why: string, isTransient = false): Finding {
  const message = `The script ${why}. Fix it, or move its settings into zoo.cfg and set ignoreEnvScripts=true`;
  return problem({ key: "", value: "", place, source: "file", ...(isTransient && { isTransient }) }, message);
}

const realOf = (path: string): string => (existsSync(path) ? realpathSync(path) : path);

/** zkEnv.sh has the same rule. */
function isStrangers(script: string, config: string): boolean {
  const trusted = [0, process.geteuid?.(), existsSync(config) && statSync(config).uid];
  const isOpen = (path: string) => (statSync(dirname(path)).mode & 0o002) !== 0;
  const entries = [...linksOn(basename(script), dirname(script)), realOf(script)];
  return entries.some((path) => isOpen(path) && !trusted.includes(lstatSync(path).uid));
}

/** Every link that the system follows for a path, which must exist. */
function linksOn(path: string, directory: string): string[] {
  const names = isAbsolute(path) ? path.split(sep) : [directory, ...path.split(sep)];
  const steps = names.map((_, last) => names.slice(0, last + 1).join(sep)).slice(1);
  return steps.flatMap((at) => (lstatSync(at).isSymbolicLink() ? [at, ...linksOn(readlinkSync(at), dirname(at))] : []));
}
