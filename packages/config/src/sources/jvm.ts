/**
 * The settings among the flags that ZooKeeper's JVM would have got: from variables, and from the scripts beside
 * zoo.cfg. Source: bin/zkEnv.sh and bin/zkServer.sh of ZooKeeper, and Kafka's zookeeper-server-start.sh.
 */
import { resolve } from "node:path";
import { KERBEROS_PROPERTIES } from "@rookery/credentials/internal";
import { type Assignment, type ConfigurationInput, note, problem, type SourceItem, warning } from "../input.ts";
import { cleanValue, isRemoved, misspeltProtection, unknownKey } from "../keys.ts";
import { isProtective, PROTECTIVE_KEYS } from "../protections.ts";
import { listOfKey } from "../settings/sasl.ts";
import { isSetting } from "../settings.ts";
import { checkIgnoredName, checkMisread, isPropertyName, jvmFlagOf, weakens } from "../system-properties.ts";
import { argumentsOf, faultOfFlag, jaasFilePath, propertyOf, quotedWordsOf, wordsOf } from "../text/jvm-flags.ts";
import { classifyZookeeperKey } from "../zookeeper-keys.ts";
import { mergeNumberedLists } from "./file.ts";
import type { Flag } from "./scripts/context.ts";
import { evaluateScripts } from "./scripts/evaluate.ts";

/** In the order of the JVM's command line, where the last one wins. */
const VARIABLES = [
  "JAVA_TOOL_OPTIONS",
  "JDK_JAVA_OPTIONS",
  "KAFKA_OPTS",
  "EXTRA_ARGS",
  "SERVER_JVMFLAGS",
  "JVMFLAGS",
  "_JAVA_OPTIONS",
];
/** Java itself splits these into words, and removes quotes. */
const JAVA_VARIABLE = /_OPTIONS$/;

/** Every setting that is not protective may be given in these. Elsewhere only ZooKeeper's system properties count. */
const EXPLICIT_ORIGINS = ["variable SERVER_JVMFLAGS", "variable JVMFLAGS"];
/** Properties that nearly every start script sets, for the Java server's logging. */
const LOGGING_PROPERTIES = /^zookeeper\.(log|auditlog|tracelog|root|console|jmx)\./;

/**
 * The command line that a JVM would have, its system properties, and what was found while it was put together.
 */
export function jvmOf(input: ConfigurationInput, scripts: "run" | "ignored" | "unneeded", timeoutMs = 20_000) {
  const expand = (pattern: RegExp, split: typeof wordsOf) => (flag: Flag) => {
    const [, path] = pattern.exec(flag.word) ?? [];
    if (path === undefined || scripts === "unneeded") return [flag];
    const file = input.read(resolve(path));
    if (file.text !== undefined) return flagsOf(split(file.text), path);
    return [{ ...flag, fault: `The file of JVM options ${path} cannot be read: ${file.reason}` }];
  };
  const flagsIn = (variable: string, value: string, place: string) =>
    flagsOf(JAVA_VARIABLE.test(variable) ? wordsOf(value) : wordsOfShell(value), place)
      .flatMap(expand(/^@([^@].*)/, argumentsOf))
      .flatMap(expand(/^-XX:VMOptionsFile=(.+)/, wordsOf));
  const inherited = VARIABLES.flatMap((name) => flagsIn(name, input.variables[name] ?? "", `variable ${name}`));
  const evaluation = { inherited, isIgnored: scripts === "ignored", names: VARIABLES, flagsIn, timeoutMs };
  const { flags, findings } =
    scripts === "unneeded" || input.file === undefined
      ? { flags: inherited, findings: [] }
      : evaluateScripts(input.file, input, evaluation);
  const faults = flags.flatMap(({ place, fault }) =>
    fault === undefined ? [] : [problem({ key: "", value: "", place, source: "file" }, fault)],
  );
  const properties = new Map(flags.map(({ word }) => propertyOf(word)).filter((property) => property !== undefined));
  return { flags, properties, findings: [...findings, ...faults] };
}

function flagsOf(words: readonly string[], place: string): Flag[] {
  return words.map((word, at) => {
    const fault = faultOfFlag(word, at, words);
    return { word, place, ...(fault !== undefined && { fault: `Word ${at + 1} of these JVM flags ${fault}` }) };
  });
}

/** A shell passes the quotes in a variable on to Java. They are removed here, unless that would weaken a protection. */
function wordsOfShell(value: string): readonly string[] {
  return quotedWordsOf(value).flatMap((word) => {
    const words = wordsOf(word);
    return word.startsWith("-D") && words.some(weakens) ? word : words;
  });
}

/** @param path - The JAAS file that a source with higher precedence names. */
export function* fromJvm(input: ConfigurationInput, jvm = jvmOf(input, "unneeded"), path = ""): Generator<SourceItem> {
  yield* jvm.findings;
  const jaasFile = path || jvm.properties.get("java.security.auth.login.config");
  const jaas = (jaasFile && input.read(resolve(jaasFilePath(jaasFile))).text) || "";
  const isForJaas = (name: string) =>
    jaas.includes(`\${${name}}`) || (jaas !== "" && Object.values<string>(KERBEROS_PROPERTIES).includes(name));
  const given = new Map<string, Assignment>();
  const unused: Flag[] = [];
  for (const flag of jvm.flags) {
    const [name, value] = propertyOf(flag.word) ?? ["", ""];
    const key = name.replace(/^zookeeper\./, "");
    const one: Assignment = { key, ...cleanValue(value), place: flag.place, source: "jvm" };
    const setting = listOfKey(key) ?? key;
    if (isRemoved(key)) given.set(key, one);
    else if (!isSetting(setting)) {
      const near = isForJaas(name) || !mayBeMisspelt(name) ? undefined : misspeltProtection(name);
      const buried = protectiveFlagIn(flag.word);
      if (near !== undefined)
        yield unknownKey({ ...one, key: `-D${name}` }, near, jvmFlagOf(near) ?? `${near} in zoo.cfg`);
      else if (buried !== undefined) {
        const wrong = { ...one, key: buried, value: "", near: buried.replace(/^-D(zookeeper\.)?/, ""), secret: true };
        yield problem(
          wrong,
          `is in a malformed JVM flag: write ${buried}=VALUE, with a plain dash, as a word of its own`,
        );
      } else if (name !== key && classifyZookeeperKey(key, one.value)?.type === "refuse") given.set(key, one);
      else if (flag.word.startsWith("-") && !isForJaas(name)) unused.push(flag);
    } else if (isPropertyName(name)) {
      const checked = checkMisread(one, one.value === value);
      if ("type" in checked) yield checked;
      else given.set(key, checked);
    } else if (!EXPLICIT_ORIGINS.includes(flag.place) && !isProtective(setting)) unused.push(flag);
    else if (yield* checkIgnoredName(`-D${name}`, one)) given.set(key, one);
  }
  yield* mergeNumberedLists([...given.values()]);
  if (unused.length === 0) return;
  const text = `these JVM flags have no effect: ${describeFlags(unused).join("; ")}`;
  yield unused.some(isServerFlag) ? warning("JVM_FLAGS_IGNORED", text) : note("JVM_FLAGS_IGNORED", text);
}

/** The properties of other programs, such as `cluster.id`, may resemble a setting by chance. */
function mayBeMisspelt(name: string): boolean {
  return /^(zo|java\.security\.)/i.test(name) && !LOGGING_PROPERTIES.test(name);
}

/** The flag of a protective setting whose property a word assigns, as after an en dash or a missing space. */
function protectiveFlagIn(word: string): string | undefined {
  return PROTECTIVE_KEYS.flatMap((key) => jvmFlagOf(key) ?? []).find((flag) =>
    ["=", ":"].some((sign) => word.includes(`${flag.slice("-D".length)}${sign}`)),
  );
}

/** Whether a flag is meant for the server itself, and not for the JVM or a library. */
function isServerFlag({ word }: Flag): boolean {
  const [name = "", value = ""] = propertyOf(word) ?? [];
  // From 3.10 on, this is ZooKeeper's default of ssl.crl.
  if (name === "com.sun.net.ssl.checkRevocation") return value.toLowerCase() === "true";
  return isSetting(name) || (name.startsWith("zookeeper.") && !LOGGING_PROPERTIES.test(name));
}

/** The flags by location, without their values, which may be passwords. */
function describeFlags(flags: readonly Flag[]): readonly string[] {
  const names = new Map<string, Set<string>>();
  for (const { word, place } of flags)
    names.set(place, (names.get(place) ?? new Set<string>()).add(word.replace(/=.*/s, "")));
  return [...names].map(([place, all]) => `${[...all].join(" ")} (${place})`);
}
