/** The settings of the variables that begin with ROOKERY_. */

import { closest } from "@rookery/protocol/internal";
import {
  type Assignment,
  type ConfigurationInput,
  type Finding,
  ignoredSetting,
  problem,
  type SourceItem,
  warning,
} from "../input.ts";
import { cleanValue, unknownKey } from "../keys.ts";
import type { NumberedKey } from "../settings.ts";
import { NUMBERED, NUMBERED_KEYS, SETTING_KEYS, type SettingKey, variableOf } from "../settings.ts";
import { ZOOKEEPER_KEYS } from "../zookeeper-keys.ts";
import { numberedLine } from "./flags.ts";

/** Names the configuration file. It belongs to no setting. */
export const CONFIG_VARIABLE = "ROOKERY_CONFIG";
/** Set by `rookery dev`: the server stops when the process that started it is gone. */
export const DEV_VARIABLE = "ROOKERY_DEV";

/** The shell's connect string. A server ignores it. */
const CONNECT_VARIABLE = "ROOKERY_CONNECT_STRING";
/**
 * The deprecated name of both `ROOKERY_MEMBERS` and `ROOKERY_CONNECT_STRING`. The form of its value shows which is
 * meant.
 */
const SERVERS_VARIABLE = "ROOKERY_SERVERS";
const ADDRESS = String.raw`(?:[\w.+-]+(?::/{2}[\w.-]+)?|\[[\w:.%]+\])(?::\d+)?`;
const CONNECT_STRING = new RegExp(String.raw`^${ADDRESS}(?:\s*,\s*${ADDRESS})*(?:/.*)?$`);

export function* fromVariables({ variables }: ConfigurationInput): Generator<SourceItem> {
  const byVariable = new Map<string, SettingKey>(SETTING_KEYS.map((key) => [variableOf(key), key]));
  const numbered = NUMBERED_KEYS.map((family) => NUMBERED[family].variable);
  for (const [name, value] of Object.entries(variables)) {
    // Compose files and shells use an empty variable for "unset".
    if (!name.startsWith("ROOKERY_") || value === undefined || value === "") continue;
    if (name === CONFIG_VARIABLE || name === DEV_VARIABLE || name === CONNECT_VARIABLE) continue;
    // Kubernetes describes every service to every container in environment variables: a service called rookery-client
    // becomes ROOKERY_CLIENT_PORT=tcp://10.0.0.7:2181.
    if (/^(tcp|udp|sctp):\/\//.test(value) || /_(SERVICE_(HOST|PORT)(_\w+)?|PORT_\d+_(TCP|UDP|SCTP)_\w+)$/.test(name))
      continue;
    const key = byVariable.get(name);
    const given: Assignment = { key: key ?? name, ...cleanValue(value), place: `variable ${name}`, source: "variable" };
    const family = NUMBERED_KEYS.find((family) => NUMBERED[family].variable === name);
    if (name === SERVERS_VARIABLE) yield* fromServersVariable(given, variables);
    else if (family !== undefined) yield* numberedLines(family, given);
    else if (key !== undefined) yield given;
    else
      yield otherVariable(given, [
        ...byVariable.keys(),
        CONFIG_VARIABLE,
        CONNECT_VARIABLE,
        SERVERS_VARIABLE,
        ...numbered,
      ]);
  }
}

function numberedLines(family: NumberedKey, given: Assignment): readonly SourceItem[] {
  const texts = given.value.split(/[\s,]+/).filter((text) => text !== "");
  return texts.map((text) => numberedLine(family, text, given));
}

function fromServersVariable(given: Assignment, variables: ConfigurationInput["variables"]): readonly SourceItem[] {
  const { variable } = NUMBERED.server;
  if (CONNECT_STRING.test(given.value))
    return [ignoredSetting(given, `it is a connect string for the shell. Rename it to ${CONNECT_VARIABLE}`)];
  const isGiven = /[^\s,]/.test(cleanValue(variables[variable] ?? "").value);
  return isGiven ? [ignoredSetting(given, `${variable} takes precedence`)] : numberedLines("server", given);
}

/**
 * For a server without server lines. A connect string with several addresses may be a mistaken list of members, and
 * ignoring it would start several standalone servers in place of one ensemble.
 */
export function* refuseAddressList({ variables }: ConfigurationInput): Generator<Finding> {
  const { value } = cleanValue(variables[SERVERS_VARIABLE] ?? "");
  if (!CONNECT_STRING.test(value) || !value.includes(",")) return;
  const { variable, example } = NUMBERED.server;
  yield problem(
    { key: SERVERS_VARIABLE, value, place: `variable ${SERVERS_VARIABLE}`, source: "variable" },
    `is a connect string, not a list of server lines. For the shell, rename it to ${CONNECT_VARIABLE}. ` +
      `For an ensemble, set ${variable}="${example} 2=…"`,
  );
}

/**
 * Other programs may have variables with names like ours. So only a name that looks like a typing error counts as one.
 */
function otherVariable(given: Assignment, known: readonly string[]): SourceItem {
  const zookeeper = ZOOKEEPER_KEYS.find((key) => variableOf(key) === given.key);
  if (zookeeper !== undefined) return { ...given, key: zookeeper };
  const bare = (name: string) => name.slice("ROOKERY_".length);
  const near = closest(bare(given.key), known.map(bare));
  return near === undefined
    ? warning("VARIABLE_UNKNOWN", `${given.place} is not a setting and has no effect`)
    : unknownKey(given, `ROOKERY_${near}`);
}
