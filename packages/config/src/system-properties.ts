/**
 * How ZooKeeper reads settings. It parses some keys of zoo.cfg itself, and refuses invalid values for them. Every other
 * key becomes the system property `zookeeper.KEY`, where any value is accepted. Source:
 * QuorumPeerConfig.parseProperties.
 */
import { type Assignment, type Finding, ignoredSetting, warning } from "./input.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTINGS, type SettingKey } from "./settings.ts";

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

export const DISABLES_ACLS = /^(zookeeper\.)?(skipACL|IPAuthenticationProvider\.usexforwardedfor)$/;

/** Switches that only one exact value toggles, and the meaning of every other value. */
const SWITCH_FALLBACKS: Partial<Record<SettingKey, string>> = {
  skipACL: "no",
  leaderServes: "yes",
  forceSync: "yes",
  "admin.enableServer": "true",
};

/** Whether a system property of this name has an effect in ZooKeeper, given that it names a setting. */
export function isPropertyName(name: string): boolean {
  const key = name.replace(/^zookeeper\./, "");
  return !isParsed(key) && (key.startsWith("fsync.") || UNPREFIXED.test(key) === (key === name));
}

/**
 * Checks a setting under a name that ZooKeeper ignores, and returns whether it applies. It does, unless it would
 * disable ACLs that ZooKeeper enforced.
 */
export function* checkIgnoredName(name: string, given: Assignment): Generator<Finding, boolean> {
  const { key, place } = given;
  if (DISABLES_ACLS.test(key)) {
    const reason = `ZooKeeper also ignores this name, so ACLs stay enforced. The key in zoo.cfg is ${key}`;
    yield ignoredSetting({ ...given, key: name }, reason);
    return false;
  }
  yield warning(
    "SETTING_PREFIXED",
    `${name} takes effect here, though ZooKeeper ignores it: write ${key} in zoo.cfg, or remove it (${place})`,
  );
  return true;
}

/**
 * What ZooKeeper makes of a value that its setting does not allow: another value, or the default if `value` is
 * undefined. Undefined if ZooKeeper does not start with it, or would do what this server cannot.
 */
export function asJavaReads(key: SettingKey, text: string): { readonly value: string | undefined } | undefined {
  const { ours, bare, numeric, security }: Setting = SETTINGS[key];
  if (ours === true || (isParsed(key) && key !== "metricsProvider.exportJvmInfo")) return undefined;
  // Java reads "yes" as false. A typo must not disable certificate verification.
  if (/hostnameVerification$/i.test(key)) return { value: "true" };
  if (bare !== undefined) return { value: SWITCH_FALLBACKS[key] ?? "false" };
  if (text === "") return { value: undefined };
  if (numeric !== true || security !== undefined || /^[+-]?\d+$/.test(text)) return undefined;
  return { value: /^0x[\da-f]+$/i.test(text) ? `${Number(text)}` : undefined };
}

function isParsed(key: string): boolean {
  return PARSED_KEYS.includes(key) || PARSED_FAMILIES.test(key);
}
