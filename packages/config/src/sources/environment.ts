/** The settings of the variables that begin with ROOKERY_. */

import { closest } from "@rookery/protocol/internal";
import { type Assignment, type ConfigurationInput, type SourceItem, warning } from "../input.ts";
import { cleanValue, isRemoved, misspeltProtection, unknownKey } from "../keys.ts";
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
/** What the flag `--server` suggests as the name of its variable. */
const SERVER_VARIABLE = "ROOKERY_SERVER";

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
    if (family !== undefined) yield* numberedLines(family, given);
    else if (key !== undefined || isRemoved(name)) yield given;
    else
      yield otherVariable(given, [
        ...byVariable.keys(),
        CONFIG_VARIABLE,
        CONNECT_VARIABLE,
        SERVER_VARIABLE,
        ...numbered,
      ]);
  }
}

function numberedLines(family: NumberedKey, given: Assignment): readonly SourceItem[] {
  const texts = given.value.split(/[\s,]+/).filter((text) => text !== "");
  return texts.map((text) => numberedLine(family, text, given));
}

/**
 * Other programs may have variables with names like ours. So only a name that looks like a typing error counts as one.
 */
function otherVariable(given: Assignment, known: readonly string[]): SourceItem {
  const zookeeper = ZOOKEEPER_KEYS.find((key) => variableOf(key) === given.key);
  if (zookeeper !== undefined) return { ...given, key: zookeeper };
  const bare = (name: string) => name.slice("ROOKERY_".length);
  const near = closest(bare(given.key), known.map(bare));
  const spelling = near === bare(SERVER_VARIABLE) ? NUMBERED.server.variable : near && `ROOKERY_${near}`;
  const key = SETTING_KEYS.find((key) => variableOf(key) === spelling) ?? misspeltProtection(given.key);
  if (key !== undefined) return unknownKey(given, key, variableOf(key));
  if (spelling !== undefined) return unknownKey(given, spelling);
  return warning("VARIABLE_UNKNOWN", `${given.place} is not a setting and has no effect`);
}
