/** The settings of the variables that begin with ROOKERY_. */

import { closest } from "@rookery/protocol/internal";
import { type Assignment, type ConfigurationInput, type SourceItem, warning } from "../input.ts";
import { typed, unknownKey } from "../keys.ts";
import { NUMBERED, NUMBERED_KEYS, SETTING_KEYS, type SettingKey, variableOf } from "../settings.ts";
import { ZOOKEEPER_KEYS } from "../zookeeper-keys.ts";
import { numberedLine } from "./flags.ts";

/** A variable that belongs to no setting. */
export const CONFIG_VARIABLE = "ROOKERY_CONFIG";
/** Set by `rookery dev`: the server stops when the process that started it is gone. */
export const DEV_VARIABLE = "ROOKERY_DEV";

export function* fromVariables({ variables }: ConfigurationInput): Generator<SourceItem> {
  const byVariable = new Map<string, SettingKey>(SETTING_KEYS.map((key) => [variableOf(key), key]));
  const numbered = NUMBERED_KEYS.map((family) => NUMBERED[family].variable);
  for (const [name, value] of Object.entries(variables)) {
    // Compose files and shells say "unset" with an empty variable.
    if (!name.startsWith("ROOKERY_") || value === undefined || value === "") continue;
    if (name === CONFIG_VARIABLE || name === DEV_VARIABLE) continue;
    // Kubernetes tells every container about every service, in variables: a service called rookery-client becomes
    // ROOKERY_CLIENT_PORT=tcp://10.0.0.7:2181.
    if (/^(tcp|udp|sctp):\/\//.test(value) || /_(SERVICE_(HOST|PORT)(_\w+)?|PORT_\d+_(TCP|UDP|SCTP)_\w+)$/.test(name))
      continue;
    const key = byVariable.get(name);
    const given: Assignment = { key: key ?? name, ...typed(value), place: `variable ${name}`, source: "variable" };
    const family = NUMBERED_KEYS.find((family) => NUMBERED[family].variable === name);
    if (family !== undefined) {
      for (const text of given.value.split(/[\s,]+/)) if (text !== "") yield numberedLine(family, text, given);
    } else if (key !== undefined) yield given;
    else yield otherVariable(given, [...byVariable.keys(), CONFIG_VARIABLE, ...numbered]);
  }
}

/** Other programs may have variables with names like ours. So only a name that looks like a typing error counts as one. */
function otherVariable(given: Assignment, known: readonly string[]): SourceItem {
  const zookeeper = ZOOKEEPER_KEYS.find((key) => variableOf(key) === given.key);
  if (zookeeper !== undefined) return { ...given, key: zookeeper };
  const bare = (name: string) => name.slice("ROOKERY_".length);
  const near = closest(bare(given.key), known.map(bare));
  return near === undefined
    ? warning("VARIABLE_UNKNOWN", `${given.place} is not a setting and has no effect`)
    : unknownKey(given, `ROOKERY_${near}`);
}
