/**
 * The settings among the flags that ZooKeeper's JVM would have got: from variables, and from the scripts beside
 * zoo.cfg. Source: bin/zkEnv.sh and bin/zkServer.sh of ZooKeeper, and Kafka's zookeeper-server-start.sh.
 */
import { dirname, join, resolve } from "node:path";
import { closest } from "@rookery/protocol/internal";
import { KERBEROS_PROPERTIES } from "@rookery/server/internal";
import { type Assignment, type ConfigurationInput, note, problem, type SourceItem, warning } from "../input.ts";
import { isSetting, isSwitch, securityOf, typed, wouldProtect } from "../keys.ts";
import { listOfKey } from "../settings/sasl.ts";
import { SETTING_KEYS } from "../settings.ts";
import { checkIgnoredName, isPropertyName, meansOff } from "../system-properties.ts";
import { jaasFilePath, propertyOf, wordsOf } from "../text/jvm-flags.ts";
import { classifyZookeeperKey } from "../zookeeper-keys.ts";
import { gathered } from "./file.ts";
import { readScripts, type ShellAssignment, UNKNOWN } from "./script.ts";

/** In the order of the JVM's command line, where the last one wins. */
const VARIABLES = [
  ...["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "KAFKA_OPTS", "EXTRA_ARGS"],
  ...["SERVER_JVMFLAGS", "JVMFLAGS", "_JAVA_OPTIONS"],
];
const SCRIPTS = ["zookeeper-env.sh", "java.env"];

/** Every setting may be given in these variables. Elsewhere only ZooKeeper's system properties count. */
const EXPLICIT_ORIGINS = ["variable SERVER_JVMFLAGS", "variable JVMFLAGS"];
/** Properties that nearly every start script sets, for the Java server's logging. */
const OF_LOGGING = /^zookeeper\.(log|tracelog|root|console|jmx)\./;

const NEEDS_SHELL =
  "depends on a condition or a command, and scripts are parsed, not executed: set it in zoo.cfg, or remove it from the script";

interface Flag {
  readonly word: string;
  readonly place: string;
}

const JAAS_FILE = "java.security.auth.login.config";
const KRB5_CONF = "java.security.krb5.conf";

/** The system properties that a JVM would have, as far as they can be known. The JAAS file may refer to them. */
export function jvmProperties(input: ConfigurationInput): ReadonlyMap<string, string> {
  return propertiesIn(flagsOf(input).flags);
}

function propertiesIn(flags: readonly Flag[]): ReadonlyMap<string, string> {
  const known = flags.map(({ word }) => (word.includes(UNKNOWN) ? undefined : propertyOf(word)));
  return new Map(known.filter((property) => property !== undefined));
}

function flagsOf({ file, variables, read }: ConfigurationInput) {
  const directory = dirname(file?.path ?? "");
  // Our zkEnv.sh names the directory whose scripts it has sourced. Their settings are then in the environment.
  const wereRun = variables.ZOOENVDIR !== undefined && resolve(variables.ZOOENVDIR) === resolve(directory);
  const paths = file === undefined || wereRun ? [] : SCRIPTS.map((name) => join(directory, name));
  const { assignments, unread } = readScripts(paths, { ZOOCFGDIR: resolve(directory), ...variables }, read);
  return { assignments, unread, flags: VARIABLES.flatMap((name) => flagsIn(name, variables[name] ?? "", assignments)) };
}

/** @param stronger - The items of the sources that take precedence. */
export function* fromJvm(input: ConfigurationInput, stronger: readonly SourceItem[] = []): Generator<SourceItem> {
  const { assignments, unread, flags } = flagsOf(input);
  const overriding = new Map(stronger.flatMap((item) => ("type" in item ? [] : [[item.key, item.value]])));
  const jaasFile = overriding.get(JAAS_FILE) ?? propertiesIn(flags).get(JAAS_FILE);
  const jaas = (jaasFile && input.read(resolve(jaasFilePath(jaasFile))).text) || "";
  const isForJaas = (name: string) =>
    jaas.includes(`\${${name}}`) || (jaas !== "" && Object.values<string>(KERBEROS_PROPERTIES).includes(name));
  const given = new Map<string, Assignment>();
  const unused: Flag[] = [];
  for (const flag of flags) {
    const [name, value] = propertyOf(flag.word) ?? ["", ""];
    const key = name.replace(/^zookeeper\./, "");
    const one: Assignment = { key, ...typed(value), place: flag.place, source: "jvm" };
    const setting = listOfKey(key) ?? key;
    if (flag.word.includes(UNKNOWN)) unused.push(flag);
    else if (!isSetting(setting)) {
      if (name !== key && classifyZookeeperKey(key, one.value)?.type === "refuse") given.set(key, one);
      else if (name !== key && isMisspeltProtection(one)) given.set(key, one);
      else if (!isForJaas(name)) unused.push(flag);
    } else if (isPropertyName(name)) given.set(key, one);
    else if (!EXPLICIT_ORIGINS.includes(flag.place)) unused.push(flag);
    else if (yield* checkIgnoredName(`-D${name}`, one)) given.set(key, one);
  }
  yield* gathered([...given.values()]);

  const certain = new Set(flags.map(({ word }) => word));
  const uncertain = uncertainFlags(assignments).filter(({ word }) => !certain.has(word));
  const needShell = [...unused.filter(({ word }) => word.includes(UNKNOWN)), ...uncertain]
    .map((flag) => ({ ...flag, word: flag.word.replace(/=.*/s, ""), value: propertyOf(flag.word)?.[1] ?? "" }))
    .filter(({ word }) => (word.includes(UNKNOWN) ? !word.startsWith("-X") : isMissed(word)))
    .filter(({ word }) => !given.get(word.replace(/^-D(zookeeper\.)?/, ""))?.place.startsWith("variable "));
  for (const { word, value, place } of needShell) {
    const name = word.slice("-D".length);
    const bare = name.replace(/^zookeeper\./, "");
    const key = listOfKey(bare) ?? bare;
    // No protection is lost with a flag that turns one off, or that only a JAAS file would use.
    const isSpare = (isSwitch(key) && meansOff(value)) || (key === KRB5_CONF && jaasFile === undefined);
    if (securityOf(key) === "restricts" && isPropertyName(name) && !overriding.has(key) && !isSpare)
      yield problem({ key, value: "…", place, source: "jvm" }, NEEDS_SHELL);
  }
  if (needShell.length + unread.length > 0) {
    const what = [...named(needShell), ...unread].join("; ");
    yield warning(
      "JVM_SCRIPT_NOT_RUN",
      `scripts are parsed, not executed; move to zoo.cfg what these would set: ${what}`,
    );
  }
  const idle = unused.filter(({ word }) => word.startsWith("-") && !word.includes(UNKNOWN));
  if (idle.length === 0) return;
  const text = `these JVM flags have no effect: ${named(idle).join("; ")}`;
  yield idle.some(({ word }) => isMissed(word)) ? warning("JVM_FLAGS_IGNORED", text) : note("JVM_FLAGS_IGNORED", text);
}

/** The flags of a variable: those of the environment, and then those that the scripts leave in it. */
function flagsIn(variable: string, inherited: string, assignments: readonly ShellAssignment[]): readonly Flag[] {
  const places = new Map(wordsOf(inherited).map((word) => [word, `variable ${variable}`]));
  let words: readonly string[] = [];
  for (const { name, value, place, certain } of assignments) {
    if (name !== variable || !certain) continue;
    words = wordsOf(value);
    for (const word of words) if (!places.has(word)) places.set(word, place);
  }
  return [...wordsOf(inherited), ...words].map((word) => ({ word, place: places.get(word) ?? "" }));
}

/** Flags that a script sets under a condition. They may be collected in a variable of any name. */
function uncertainFlags(assignments: readonly ShellAssignment[]): readonly Flag[] {
  return assignments
    .filter(({ name, certain }) => !certain && name !== "CLIENT_JVMFLAGS")
    .flatMap(({ value, place }) => wordsOf(value).map((word) => ({ word, place })))
    .filter(({ word }) => word.startsWith("-D"));
}

function isMisspeltProtection({ key, value }: Assignment): boolean {
  return classifyZookeeperKey(key, value) === undefined && wouldProtect(closest(key, SETTING_KEYS), value);
}

/** Whether a flag is meant for the server itself, and not for the JVM or a library. */
function isMissed(word: string): boolean {
  const [name = ""] = propertyOf(word) ?? [];
  return isSetting(name) || (name.startsWith("zookeeper.") && !OF_LOGGING.test(name));
}

/** The flags by location, without their values, which may be passwords. */
function named(flags: readonly Flag[]): readonly string[] {
  const names = new Map<string, Set<string>>();
  for (const { word, place } of flags) {
    const name = word.startsWith("-") ? word.replace(/=.*/s, "").replaceAll(UNKNOWN, "…") : "…";
    names.set(place, (names.get(place) ?? new Set<string>()).add(name));
  }
  return [...names].map(([place, all]) => `${[...all].join(" ")} (${place})`);
}
