/**
 * How ZooKeeper reads settings. It parses some keys of zoo.cfg itself, and refuses invalid values for them. Every other
 * key becomes the system property `zookeeper.KEY`, where any value is accepted. Source:
 * QuorumPeerConfig.parseProperties.
 */
import { type Assignment, type Finding, isSecret, problem, type SourceItem, warning } from "./input.ts";
import { cleanValue } from "./keys.ts";
import { isProtective, isWeakening } from "./protections.ts";
import { listOfKey } from "./settings/sasl.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTINGS, type SettingKey } from "./settings.ts";
import { propertyOf } from "./text/jvm-flags.ts";

const PARSED_KEYS: readonly string[] = [
  "dataDir",
  "dataLogDir",
  "dynamicConfigFile",
  "tickTime",
  "initLimit",
  "syncLimit",
  "peerType",
  "clientPort",
  "clientPortAddress",
  "clientPortListenBacklog",
  "secureClientPort",
  "secureClientPortAddress",
  "maxClientCnxns",
  "minSessionTimeout",
  "maxSessionTimeout",
  "standaloneEnabled",
  "reconfigEnabled",
  "localSessionsEnabled",
  "localSessionsUpgradingEnabled",
  "quorumListenOnAllIPs",
  "sslQuorum",
  "portUnification",
  "sslQuorumReloadCertFiles",
];
const PARSED_FAMILIES = /^(quorum\.auth|jvm\.pause|metricsProvider)\./;

/** Properties that ZooKeeper reads without `zookeeper.` before them. It reads those of `fsync.` both ways. */
const UNPREFIXED = /^(jute|java|readonlymode|znode\.container)\./;

/** Whether a system property of this name has an effect in ZooKeeper, given that it names a setting. */
export function isPropertyName(name: string): boolean {
  const key = name.replace(/^zookeeper\./, "");
  return !isParsed(key) && (key.startsWith("fsync.") || UNPREFIXED.test(key) === (key === name));
}

/** Whether a word of a JVM's command line weakens a protection. */
export function weakens(word: string): boolean {
  const [name = "", value = ""] = propertyOf(word) ?? [];
  const key = name.replace(/^zookeeper\./, "");
  // ignoreEnvScripts is decided before any script runs.
  return (
    isPropertyName(name) && key !== "ignoreEnvScripts" && isWeakening(listOfKey(key) ?? key, cleanValue(value).value)
  );
}

/** Whether ZooKeeper reads a setting only from its JVM's flags. Here it may also stand in zoo.cfg. */
export function isOnlyProperty(key: string): boolean {
  return UNPREFIXED.test(key);
}

/** The JVM flag with which ZooKeeper reads a setting. Undefined if it reads the setting only from zoo.cfg. */
export function jvmFlagOf(key: string): string | undefined {
  const name = [`zookeeper.${key}`, key].find(isPropertyName);
  return name && `-D${name}`;
}

/**
 * Checks a setting under a name that ZooKeeper ignores, and returns whether it applies. A protective one is refused:
 * obeying it could open a server that ZooKeeper kept closed, and ignoring it could drop a protection.
 */
export function* checkIgnoredName(name: string, given: Assignment): Generator<Finding, boolean> {
  const { key, place, source } = given;
  const near = listOfKey(key) ?? key;
  if (isProtective(near)) {
    const flag = source === "jvm" ? jvmFlagOf(key) : undefined;
    const remedy = flag === undefined ? `write ${key} in zoo.cfg` : `write ${flag}`;
    const wrong = { ...given, key: name, near, secret: isSecret(key) };
    yield problem(wrong, `has no effect in ZooKeeper under this name: ${remedy} if you want it, or remove it`);
    return false;
  }
  yield warning(
    "SETTING_PREFIXED",
    `${name} takes effect here, though ZooKeeper ignores it: write ${key} in zoo.cfg, or remove it (${place})`,
  );
  return true;
}

/**
 * Refuses a setting that would weaken a protection here, and that ZooKeeper reads differently. It takes quotes and
 * invisible characters literally, and a list of superusers for one name.
 * @param isLiteral - Whether nothing was removed from the key or the value that ZooKeeper would have kept.
 */
export function checkMisread(given: Assignment, isLiteral: boolean): SourceItem {
  const near = listOfKey(given.key) ?? given.key;
  const refuse = (message: string) => problem({ ...given, near }, message);
  if (near === "superUser" && given.value.includes(","))
    return refuse("is one name in ZooKeeper: give each user a key of its own, as superUser.1 and superUser.2");
  if (isLiteral || given.value === "" || !isWeakening(near, given.value)) return given;
  return refuse("has quotes or invisible characters, which ZooKeeper takes literally: remove them, or the setting");
}

/**
 * What ZooKeeper makes of a value that its setting does not allow: another value, or the default if `value` is
 * undefined. Undefined if ZooKeeper does not start with it, would do what this server cannot, or would guess at a
 * protection.
 */
export function asJavaReads(key: SettingKey, text: string): { readonly value: string | undefined } | undefined {
  const { ours, bare, numeric }: Setting = SETTINGS[key];
  if (ours === true || (isParsed(key) && key !== "metricsProvider.exportJvmInfo")) return undefined;
  // Templates leave values empty.
  if (text === "" && bare === undefined) return { value: undefined };
  if (isProtective(key)) return undefined;
  // Only the exact value `no` turns leaderServes off.
  if (bare !== undefined) return { value: key === "leaderServes" ? "yes" : "false" };
  if (numeric !== true || /^[+-]?\d+$/.test(text)) return undefined;
  return { value: /^0x[\da-f]+$/i.test(text) ? `${Number(text)}` : undefined };
}

function isParsed(key: string): boolean {
  return PARSED_KEYS.includes(key) || PARSED_FAMILIES.test(key);
}
