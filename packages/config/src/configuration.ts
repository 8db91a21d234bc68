/**
 * Resolves the effective settings. Each source in `sources/` yields a list, and one pass picks the values with the
 * highest precedence. Overridden values are validated too. All problems are reported at once, each with its key, value,
 * location and the allowed values. `read-settings.ts` reads the files and the environment.
 */

import { closest } from "@rookery/protocol/internal";
import { checkEnforcedSchemes, crossCheck } from "./cross-checks.ts";
import { checkDataDirectory, checkLogDirectory } from "./data-directory.ts";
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
import { familyOf, isRemoved, isSetting, removedKey, securityOf, unknownKey, wouldProtect } from "./keys.ts";
import { type Ensemble, resolveEnsemble } from "./resolve-ensemble.ts";
import { Selection } from "./selection.ts";
import { NUMBERED_KEYS, SETTING_KEYS, type SettingKey, type Values, variableOf } from "./settings.ts";
import { fromVariables } from "./sources/environment.ts";
import { fromFile } from "./sources/file.ts";
import { fromFlags } from "./sources/flags.ts";
import { fromJvm, jvmOf } from "./sources/jvm.ts";
import { isPropertyName } from "./system-properties.ts";
import { classifyZookeeperKey, ZOOKEEPER_KEYS } from "./zookeeper-keys.ts";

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
  const names = new Set<string | undefined>(keys.flatMap((key) => [key, variableOf(key)]));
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
  const jvm = jvmOf(input, keys.some(isOpen) ? scripts : "unneeded", given);
  const list = [...fromJvm(input, jvm, given.get("java.security.auth.login.config")), ...stronger];
  return { list, properties: jvm.properties };
}

/**
 * An invalid value causes only a warning if it is among a JVM's flags, where scripts may set anything, and security
 * does not depend on it. So does one that ZooKeeper never reads, because it has no key store or JAAS file to apply it
 * to.
 */
function isIgnorable({ key, near, source }: Problem, values: Values): boolean {
  if (values.strictConfig === true || source === "flag" || source === "variable" || isRemoved(key)) return false;
  const [, store] = /^(ssl\.(?:quorum\.)?)/.exec(key) ?? [];
  const needed = key === "security.auth_to_local" ? "java.security.auth.login.config" : `${store}keyStore.location`;
  if (isSetting(key) && isSetting(needed) && values[needed] === undefined) return true;
  return source === "jvm" && securityOf(near ?? key) === undefined;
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
    else if (isSetting(heard.key)) yield* chosen.offer(heard.key, heard);
    else if (familyOf(heard.key) !== undefined) lines.push(heard);
    else yield removedKey(heard) ?? classifyOtherKey(heard);
  }
  yield* checkDataDirectory(input, chosen);
  yield* checkLogDirectory(chosen);
  const { ensemble, numbered } = yield* resolveEnsemble(input, lines, chosen);
  const logins = yield* resolveSasl(input, chosen, properties, ensemble !== undefined);
  yield* crossCheck(chosen, ensemble !== undefined);
  yield* checkEnforcedSchemes(chosen, logins);
  return { values: chosen.values, origins: chosen.origins, ensemble, numbered, logins };
}

function classifyOtherKey(given: Assignment): Finding {
  const verdict = classifyZookeeperKey(given.key, given.value);
  if (verdict === undefined) {
    const numbered = NUMBERED_KEYS.map((family) => `${family}${/\.\d+$/.exec(given.key)?.[0] ?? ".N"}`);
    return unknownKey(given, closest(given.key, [...SETTING_KEYS, ...ZOOKEEPER_KEYS, ...numbered]));
  }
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
  // If the key of the data directory is misspelt, the server must not use the default directory instead. ZooKeeper has
  // never started with our variables, so the server does not start without a protection that is misspelt there.
  const isRefused = ({ near, value, source }: Problem) => {
    const meant = SETTING_KEYS.find((key) => near === key || near === variableOf(key));
    const isUnprotected = source === "variable" && wouldProtect(meant, value) && values[meant] === undefined;
    return strictConfig === true || isUnprotected || (dataDir === undefined && meant === "dataDir");
  };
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
