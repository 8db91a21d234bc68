/** The settings of the command line. */

import { type Assignment, type ConfigurationInput, problem, type SourceItem } from "../input.ts";
import { cleanValue, isRemoved } from "../keys.ts";
import { flagOf, NUMBERED, NUMBERED_KEYS, type NumberedKey, SETTING_KEYS, SETTINGS } from "../settings.ts";

export function* fromFlags({ flags, numberedFlags }: ConfigurationInput): Generator<SourceItem> {
  for (const key of SETTING_KEYS) {
    const flag = flags[key];
    if (flag === undefined) continue;
    const text = flag === true ? (SETTINGS[key].bare ?? "") : flag;
    yield { key, ...cleanValue(text), place: `flag ${flagOf(key)}`, source: "flag" };
  }
  for (const [key, flag] of Object.entries(flags)) {
    if (isRemoved(key) && flag !== undefined)
      yield { key, value: `${flag}`, place: `flag ${flagOf(key)}`, source: "flag" };
  }
  for (const family of NUMBERED_KEYS) {
    for (const text of numberedFlags?.[family] ?? [])
      yield numberedLine(family, text, { place: `flag ${NUMBERED[family].flag}`, source: "flag" });
  }
}

/**
 * Reads one numbered setting of a flag or a variable, such as `1=host:2888:3888`. Container images write `server.1=…`.
 */
export function numberedLine(
  family: NumberedKey,
  text: string,
  { place, source }: Pick<Assignment, "place" | "source">,
): SourceItem {
  const { value: line } = cleanValue(text);
  const at = line.indexOf("=");
  const number = line.slice(0, Math.max(at, 0)).trim();
  const key = number.startsWith(`${family}.`) ? number : `${family}.${number}`;
  const given: Assignment = { key, ...cleanValue(line.slice(at + 1)), place, source };
  if (family === "server" && /;\s*(server\.)?\d+=/.test(given.value))
    return problem(given, "names several servers: separate them with spaces or commas");
  return at >= 0 ? given : problem({ ...given, key: family }, `must be N=…, as ${NUMBERED[family].example}`);
}
