/**
 * Decides which start scripts run, as whom, which flags apply, and when the start stops. A script runs in other
 * surroundings than under ZooKeeper, so its result is checked against the flags that its text names.
 */
import { type Finding, problem, warning } from "../../input.ts";
import { DISABLES_ACLS } from "../../system-properties.ts";
import { propertyOf } from "../../text/jvm-flags.ts";
import { defaultOfSwitch, effectOf, keyOf } from "./protection.ts";

/** A word of a JVM's command line. `fault` says why the file of options that it names cannot be read. */
export type Flag = { readonly word: string; readonly place: string; readonly fault?: string };

/** A flag in a script's text. */
export interface NamedFlag {
  readonly name: string;
  /** Undefined if only a shell could know it. */
  readonly value: string | undefined;
  /** The file and line. */
  readonly place: string;
  /**
   * Bash would not reach it: its line passes on a missing file whose presence the script tests, or it names a missing
   * JAAS file, with which ZooKeeper does not start.
   */
  readonly isUnreached?: boolean;
}

/** Debian's `environment` has a shell of its own, so that its ZOOCFGDIR does not reach ZooKeeper's scripts. */
export type Shell = "debian" | "zookeeper";

export interface Script {
  readonly path: string;
  readonly shell: Shell;
  /**
   * The scripts of a shell run in the order `first`, `redirected`, `last`. `redirected` is the java.env in the
   * ZOOCFGDIR that the first has set. `included` is another user's file, at which root's run has halted.
   */
  readonly role: "first" | "redirected" | "last" | "included";
  /** The file, and each symbolic link that leads to it. */
  readonly entries: readonly { readonly owner: number; readonly isInOpenDirectory: boolean }[];
  readonly isWritableByAll: boolean;
  /** Why the script cannot be read. */
  readonly unreadable?: string | undefined;
  /** The flags in its text, and in the files that it names. */
  readonly named: readonly NamedFlag[];
  /** A script that it includes, and that cannot be read. */
  readonly unreadableInclude?: string | undefined;
}

/** What became of one script in bash. */
export interface Stage {
  readonly path: string;
  /** All flags of the shell's variables afterwards. Undefined if the shell did not get to report them. */
  readonly flags: readonly Flag[] | undefined;
  /** Why it was not run to its end, as the rest of a sentence. */
  readonly cut?: string | undefined;
  /** Another attempt may get further. */
  readonly isTransient?: boolean | undefined;
  /** The places of commands that failed. */
  readonly failed: readonly string[];
}

export interface Situation {
  /** In the order in which they run. */
  readonly scripts: readonly Script[];
  readonly isIgnored: boolean;
  /** Our zkEnv.sh has run ZooKeeper's scripts, so their flags are among the inherited ones. */
  readonly isSourced: boolean;
  readonly caller: number | undefined;
  readonly configOwner: number | undefined;
  /** The flags in this process's environment variables. */
  readonly inherited: readonly Flag[];
  /** The values from the sources that override JVM flags, by key. */
  readonly settings: ReadonlyMap<string, string>;
  readonly runs: Readonly<Partial<Record<Shell, readonly Stage[]>>>;
}

export type Decision =
  /** Run these scripts, as the caller unless there is a `uid`, and ask again with the result. */
  | { readonly type: "run"; readonly shell: Shell; readonly scripts: readonly Script[]; readonly uid?: number }
  /** The start stops if one of the findings is a problem. */
  | { readonly type: "done"; readonly flags: readonly Flag[]; readonly findings: readonly Finding[] };

type Ran = Script & Stage;

export function decide(situation: Situation): Decision {
  const { scripts, inherited, caller, runs } = situation;
  const ran: Record<Shell, readonly Ran[]> = { debian: [], zookeeper: [] };
  for (const shell of ["debian", "zookeeper"] as const) {
    const all = scripts.filter((script) => script.shell === shell);
    const admitted = all.filter((script) => standingOf(script, situation) === "admitted");
    const runnable = admitted.filter(({ role }) => role !== "included");
    if (runnable.length === 0) continue;
    const owners = admitted.flatMap(({ entries }) => entries.map(({ owner }) => owner));
    const [uid, other] = caller === 0 ? new Set(owners.filter((owner) => owner !== 0)) : [];
    const barred = all.find((script) => script.role === "included" && !admitted.includes(script));
    const obstacle =
      other === undefined
        ? barred && `needs ${barred.path}, which is not run`
        : `would share a shell with scripts of the users ${uid} and ${other}`;
    const stages = obstacle === undefined ? runs[shell] : [];
    if (stages === undefined) return { type: "run", shell, scripts: runnable, ...(uid !== undefined && { uid }) };
    const unrun = { flags: undefined, cut: obstacle, failed: [] };
    ran[shell] = runnable.map((script) => ({
      ...script,
      ...(stages.find(({ path }) => path === script.path) ?? unrun),
    }));
  }
  const flags = [...flagsOf(ran.debian, []), ...flagsOf(ran.zookeeper, inherited)];
  return { type: "done", flags, findings: [...findingsOf(situation, [...ran.debian, ...ran.zookeeper], flags)] };
}

function standingOf(script: Script, { isSourced, isIgnored, caller, configOwner }: Situation) {
  if (isSourced && script.shell === "zookeeper") return "sourced";
  if (isIgnored) return "ignored";
  if (script.unreadable !== undefined) return "unreadable";
  const trusted = [0, caller, configOwner];
  const isStrangers = script.entries.some(
    ({ owner, isInOpenDirectory }) => isInOpenDirectory && !trusted.includes(owner),
  );
  return isStrangers ? "stranger" : "admitted";
}

/** The command line after the scripts of one shell. */
function flagsOf(ran: readonly Ran[], inherited: readonly Flag[]): readonly Flag[] {
  const originOf = ({ word }: Flag) =>
    inherited.some((flag) => flag.word === word)
      ? -1
      : ran.findIndex(({ flags }) => flags?.some((flag) => flag.word === word));
  const placed = (flag: Flag) =>
    (ran[originOf(flag)]?.flags ?? inherited).findLast(({ word }) => word === flag.word) ?? flag;
  const final = ran.findLast(({ flags }) => flags !== undefined)?.flags?.map(placed) ?? inherited;
  // A script that overwrites a variable removes only those flags of another origin that would disable ACLs.
  const overwritten = [
    ...inherited,
    ...(ran.find(({ role }) => role === "redirected")?.flags?.map(placed) ?? []),
  ].filter((flag) => !final.includes(flag) && !DISABLES_ACLS.test(propertyOf(flag.word)?.[0] ?? ""));
  // The rest of a script might have withdrawn what its beginning allows.
  const computed = [...overwritten, ...final].filter(
    (flag) => ran[originOf(flag)]?.cut === undefined || effectOfFlag(flag) !== "weakens",
  );
  const literal = ran.flatMap((script, at) => {
    const isComputed = (name: string) =>
      computed.some(
        (flag) => propertyOf(flag.word)?.[0] === name && originOf(flag) >= at && effectOfFlag(flag) !== "weakens",
      );
    return literalsOf(script).flatMap(({ name, value, place }) =>
      value === undefined || isComputed(name) ? [] : [{ word: `-D${name}=${value}`, place }],
    );
  });
  return [...computed, ...literal];
}

/** The flags that stand in for a script that was cut short. A protection that it names with two values has none. */
function literalsOf({ cut, named }: Ran): readonly NamedFlag[] {
  if (cut === undefined) return [];
  const usable = named.filter(({ name, value, isUnreached }) => !isUnreached && effectOf(name, value) !== "weakens");
  return usable.map((flag) => {
    const { name, value } = flag;
    const isOpen = effectOf(name, value) === "protects" && defaultOfSwitch(name) === undefined;
    return isOpen && usable.some((other) => other.name === name && other.value !== value)
      ? { ...flag, value: undefined }
      : flag;
  });
}

function* findingsOf(situation: Situation, ran: readonly Ran[], flags: readonly Flag[]): Generator<Finding> {
  const { scripts, settings } = situation;
  const properties = new Map(flags.map(({ word }) => propertyOf(word)).filter((property) => property !== undefined));
  const isOff = ({ name, value }: NamedFlag) => {
    const effective = settings.get(keyOf(name)) ?? properties.get(name) ?? defaultOfSwitch(name) ?? "";
    return effectOf(name, value) === "protects" && effectOf(name, effective) !== "protects";
  };
  /** Nothing overrides the flag, so the script alone would have turned this protection on. */
  const isLost = (flag: NamedFlag) => isOff(flag) && !settings.has(keyOf(flag.name));

  for (const script of scripts) {
    const { path, unreadable } = script;
    const standing = standingOf(script, situation);
    if (standing === "ignored") {
      yield warning("JVM_SCRIPT_NOT_RUN", `ignoreEnvScripts is set, so this script is not run: ${path}`);
    } else if (standing === "unreadable" && script.shell === "debian") {
      // A file of this name may as well be a systemd unit's EnvironmentFile, which only root needs to read.
      yield warning("JVM_SCRIPT_UNREADABLE", `this file cannot be read, so any JAVA_OPTS in it are missing: ${path}`);
    } else if (standing === "unreadable") {
      yield refusal(path, `cannot be read: ${unreadable}. It may configure authentication: fix it`);
    } else if (standing === "stranger") {
      const why = "belongs to another user, in a directory that everybody can write to";
      yield warning("JVM_SCRIPT_UNTRUSTED", `another user's script is not run: ${path} ${why}`);
      for (const { name, place } of script.named.filter(isLost))
        yield refusal(place, `names the protection ${name}, but ${why}. Change its owner, remove it`);
    } else if (standing === "admitted" && script.isWritableByAll) {
      yield warning(
        "JVM_SCRIPT_WRITABLE",
        `every user can change this script, which the server runs: chmod o-w ${path}`,
      );
    }
  }
  for (const script of ran) {
    const { path, cut, failed, named, unreadableInclude, isTransient } = script;
    if (failed.length > 0)
      yield warning(
        "JVM_SCRIPT_COMMAND_FAILED",
        `a command of a script failed; run the script in bash to see why: ${failed.join(", ")}`,
      );
    if (cut === undefined) continue;
    if (unreadableInclude !== undefined)
      yield refusal(
        path,
        `includes ${unreadableInclude}, which cannot be read. It may configure authentication: fix it`,
      );
    for (const { name, place } of literalsOf(script).filter(isLost))
      yield refusal(
        place,
        `${cut}, so the value of ${name} is unknown. Fix it, set ${keyOf(name)} in zoo.cfg`,
        isTransient,
      );
    const missing = named.filter(({ name }) => !properties.has(name));
    const leftOut = missing.length === 0 ? "" : `; left out: ${listOf(missing)}`;
    yield warning("JVM_SCRIPT_INCOMPLETE", `only the literal flags of a script apply: ${path} ${cut}${leftOut}`);
  }
  const off = scripts.flatMap(({ named }) => named).filter(isOff);
  if (off.length > 0)
    yield warning("JVM_SCRIPT_PROTECTION_OFF", `a script names a protection that is not in force: ${listOf(off)}`);
}

function effectOfFlag({ word }: Flag) {
  const [name = "", value] = propertyOf(word) ?? [];
  return effectOf(name, value);
}

/** Without the values, which may be passwords. */
function listOf(flags: readonly NamedFlag[]): string {
  return [...new Set(flags.map(({ name, place }) => `-D${name} (${place})`))].join(", ");
}

function refusal(place: string, reason: string, isTransient = false): Finding {
  const where = { key: "", value: "", place, source: "file", ...(isTransient && { isTransient }) } as const;
  return problem(where, `The script ${reason}, or set ignoreEnvScripts=true`);
}
