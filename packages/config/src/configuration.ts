/**
 * Resolves the effective settings. Each source in `sources/` yields a list, and one pass picks the values with the
 * highest precedence. Overridden values are validated too. All problems are reported at once, each with its key, value,
 * location and the allowed values. `read-settings.ts` reads the files and the environment.
 */

import { isUndecoded, NOT_TEXT } from "@rookery/credentials/internal";
import { crossCheck } from "./cross-checks.ts";
import { checkProtections } from "./incomplete-protections.ts";
import {
  type Assignment,
  type ConfigurationInput,
  type Finding,
  ignoredSetting,
  isSecret,
  type Notice,
  type Problem,
  problem,
} from "./input.ts";
import { resolveSasl, type SaslConfiguration } from "./jaas.ts";
import { familyOf, isRemoved, misspeltProtection, removedKey, suggestionFor, unknownKey } from "./keys.ts";
import { checkPaths } from "./paths.ts";
import { isProtective } from "./protections.ts";
import { type Ensemble, resolveEnsemble } from "./resolve-ensemble.ts";
import { Selection } from "./selection.ts";
import { isSetting, SETTING_KEYS, type SettingKey, type Values } from "./settings.ts";
import { fromVariables } from "./sources/environment.ts";
import { fromFile } from "./sources/file.ts";
import { fromFlags } from "./sources/flags.ts";
import { fromJvm, jvmOf } from "./sources/jvm.ts";
import { isOnlyProperty, isPropertyName } from "./system-properties.ts";
import { classifyZookeeperKey } from "./zookeeper-keys.ts";

export interface Configuration {
  readonly values: Values;
  /** Where the value of each key comes from. */
  readonly origins: ReadonlyMap<SettingKey, Assignment>;
  /** Undefined for a standalone server. */
  readonly ensemble: Ensemble | undefined;
  /** The effective server.N, weight.N and group.N lines. */
  readonly numbered: readonly Assignment[];
  /** ZooKeeper's keys that have no effect here. */
  readonly withoutEffect: readonly Assignment[];
  readonly warnings: readonly string[];
  /** Logged at the level info. */
  readonly notes: readonly string[];
  /** The warnings and notes with their log codes. */
  readonly notices: readonly Notice[];
  readonly logins: SaslConfiguration;
}

export type Outcome =
  | { readonly ok: true; readonly configuration: Configuration }
  | { readonly ok: false; readonly problems: readonly Problem[] };

export function configure(input: ConfigurationInput): Outcome {
  return outcomeOf(sourcesOf(input), input);
}

/**
 * The values of some settings, for a command that starts no server. Mistakes in other settings do not concern it. A
 * misspelt name of one of these settings does, and so do a removed name and a source that cannot be read.
 */
export function configureSome(
  input: ConfigurationInput,
  keys: readonly SettingKey[],
): { readonly values: Values; readonly problems: readonly Problem[] } {
  const names = new Set<string | undefined>(keys);
  // A problem without a key is one of a file: a line that cannot be parsed, or a missing myid.
  const isUsed = ({ key, near }: Problem) => key === "" || isRemoved(key) || names.has(key) || names.has(near);
  const { findings, settled } = settleAll(sourcesOf(input, keys), input);
  const { problems } = byKind(findings, settled.values);
  return {
    values: settled.values,
    problems: problems.filter((each) => isUsed(each) && !isIgnorable(each, settled.values)),
  };
}

type Sources = ReturnType<typeof sourcesOf>;

/** Lists the values in ascending precedence. The scripts run only if they can decide one of the `keys`. */
function sourcesOf(input: ConfigurationInput, keys: readonly SettingKey[] = SETTING_KEYS) {
  const stronger = [...fromFile(input), ...fromVariables(input), ...fromFlags(input)];
  const given = new Map(stronger.flatMap((item) => ("type" in item ? [] : [[item.key, item.value]])));
  const isOpen = (key: string) => !given.has(key) && (isPropertyName(key) || isPropertyName(`zookeeper.${key}`));
  const scripts = given.get("ignoreEnvScripts")?.toLowerCase() === "true" ? "ignored" : "run";
  const jvm = jvmOf(input, keys.some(isOpen) ? scripts : "unneeded");
  const list = [...fromJvm(input, jvm, given.get("java.security.auth.login.config")), ...stronger];
  return { list, properties: jvm.properties };
}

/**
 * An invalid value causes only a warning if it is among a JVM's flags, where scripts may set anything, and no
 * protection depends on it. Without its `dataDir`, a server would serve an empty tree.
 */
function isIgnorable({ key, near, source }: Problem, values: Values): boolean {
  const isVital = key === "dataDir" || isRemoved(key) || isProtective(near ?? key);
  return source === "jvm" && values.strictConfig !== true && !isVital;
}

function settleAll(sources: Sources, input: ConfigurationInput) {
  const findings: Finding[] = [];
  const steps = settle(sources, input);
  let step = steps.next();
  for (; step.done !== true; step = steps.next()) findings.push(step.value);
  return { findings, settled: step.value };
}

function outcomeOf(sources: Sources, input: ConfigurationInput): Outcome {
  const { list } = sources;
  const { findings, settled } = settleAll(sources, input);
  const { values } = settled;
  const { problems, ...otherFindings } = byKind(findings, values);
  if (problems.length === 0) return { ok: true, configuration: { ...settled, ...otherFindings } };
  const rest = list.map((heard) => {
    if ("type" in heard) return heard;
    const wrong = problems.find(({ key, source }) => key === heard.key && source === heard.source);
    return wrong === undefined || !isIgnorable(wrong, values) ? heard : ignoredSetting(heard, wrong.message);
  });
  return rest.every((heard, at) => heard === list[at])
    ? { ok: false, problems }
    : outcomeOf({ ...sources, list: rest }, input);
}

type Settled = Omit<Configuration, "withoutEffect" | "warnings" | "notes" | "notices">;

function* settle({ list, properties }: Sources, input: ConfigurationInput): Generator<Finding, Settled> {
  const chosen = new Selection();
  const lines: Assignment[] = [];
  for (const heard of list) {
    if ("type" in heard) yield heard;
    else if (isUndecoded(heard.value)) yield problem({ ...heard, secret: true }, NOT_TEXT);
    else if (isSetting(heard.key)) {
      yield* checkOverriddenProperty(chosen.origins.get(heard.key), heard);
      yield* chosen.offer(heard.key, heard);
    } else if (familyOf(heard.key) !== undefined) lines.push(heard);
    else yield removedKey(heard) ?? classifyOtherKey(heard);
  }
  yield* checkPaths(input, chosen);
  const { ensemble, numbered } = yield* resolveEnsemble(input, lines, chosen);
  const logins = yield* resolveSasl(input, chosen, properties, ensemble !== undefined);
  yield* crossCheck(chosen, ensemble !== undefined);
  yield* checkProtections(chosen, ensemble, logins, properties);
  return { values: chosen.values, origins: chosen.origins, ensemble, numbered, logins };
}

/** A line of zoo.cfg that ZooKeeper ignores must not replace the JAAS file or krb5.conf that it uses. */
function* checkOverriddenProperty(before: Assignment | undefined, given: Assignment): Generator<Finding> {
  const { key, source, value } = given;
  if (before?.source !== "jvm" || source !== "file" || before.value === value) return;
  if (isOnlyProperty(key) && isProtective(key))
    yield problem(given, `contradicts -D${key} (${before.place}), which is the one that ZooKeeper reads: remove one`);
}

function classifyOtherKey(given: Assignment): Finding {
  const verdict = classifyZookeeperKey(given.key, given.value);
  if (verdict === undefined || misspeltProtection(given.key) !== undefined)
    return unknownKey(given, suggestionFor(given.key));
  if (verdict.type === "refuse") return problem({ ...given, secret: isSecret(given.key) }, verdict.message);
  if (verdict.type === "warn") return { ...verdict.warning, text: `${verdict.warning.text} (${given.place})` };
  const { type: _, ...why } = verdict;
  return ignoredSetting({ ...given, ...why });
}

function byKind(findings: readonly Finding[], values: Values) {
  const { strictConfig, dataDir } = values;
  const problems: Problem[] = [];
  const doubts: Problem[] = [];
  const withoutEffect: Assignment[] = [];
  const notices: Notice[] = [];
  // If the key of the data directory is misspelt, the server must not use the default directory instead.
  const isRefused = ({ near }: Problem) => strictConfig === true || (dataDir === undefined && near === "dataDir");
  for (const finding of findings) {
    if (finding.type === "problem") problems.push(finding.problem);
    else if (finding.type === "idle") withoutEffect.push(finding.given);
    else if (finding.type === "doubt" && isRefused(finding.problem)) doubts.push(finding.problem);
    else notices.push(finding.type === "doubt" ? finding.warning : finding);
  }
  const texts = (kind: Notice["type"]) => notices.filter(({ type }) => type === kind).map(({ text }) => text);
  return {
    problems: [...problems, ...doubts],
    withoutEffect,
    warnings: texts("warning"),
    notes: texts("note"),
    notices,
  };
}
