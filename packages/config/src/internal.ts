/** What the `rookery` command needs beyond the public interface. It may change in any release. */

export { configureSome } from "./configuration.ts";
export { dynamicFileOf, keepingTlsAddress, staticTextOf } from "./dynamic-config.ts";
export { isSecret } from "./input.ts";
export { reference } from "./reference.ts";
export { describeIgnored } from "./report.ts";
export { type EnsembleMember, type EnsembleOptions, idOf, joined, ownOf } from "./server-line.ts";
export { DEFAULT_DATA_DIR, DEFAULT_ENGINE } from "./settings/general.ts";
export { inBytes } from "./settings/kinds.ts";
export { listOfKey, namesX509 } from "./settings/sasl.ts";
export type { Setting } from "./settings/setting.ts";
export { flagOf, isSetting, NUMBERED, NUMBERED_KEYS, SETTING_KEYS, SETTINGS } from "./settings.ts";
export { CONFIG_VARIABLE, DEV_VARIABLE, fromVariables } from "./sources/environment.ts";
export { fromFile } from "./sources/file.ts";
export { fromJvm } from "./sources/jvm.ts";
export { isPropertyName } from "./system-properties.ts";
export { likelyMistakeIn, unquoted } from "./text/as-typed.ts";
