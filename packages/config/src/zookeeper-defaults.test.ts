/** The files in test/zookeeper-defaults are read from ZooKeeper's jars by tools/interop/defaults/run.sh. */
import { readFileSync } from "node:fs";
import { DEFAULT_OPTIONS } from "@rookery/server/internal";
import { describe, expect, it } from "vitest";
import { ENSEMBLE_DEFAULTS } from "./settings/ensemble.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTING_KEYS, SETTINGS, toOptions } from "./settings.ts";

/** Defaults that differ on purpose. None of them deletes data or grants access to it. */
const DIFFERENT: Readonly<Record<string, string>> = {
  "4lw.commands.whitelist": "ruok, mntr and isro are on for probes; they show no znode",
  "admin.serverAddress": "the admin server is on loopback until somebody opens it",
  "client.certReload": "a withdrawn certificate must stop working without a restart",
  sslQuorumReloadCertFiles: "a withdrawn certificate must stop working without a restart",
  extendedTypesEnabled: "TTL znodes can be created; only a client that asks for one gets one",
  initLimit: "ZooKeeper has no default, and refuses to start",
  syncLimit: "ZooKeeper has no default, and refuses to start",
  "jvm.pause.monitor": "it only logs",
};

/** Defaults that ZooKeeper 3.10 has changed. An upgrade of Rookery must neither close a port nor delete znodes. */
const CHANGED_IN_3_10 = ["admin.enableServer", "znode.container.maxNeverUsedIntervalMs"];

/** Keys whose default the jars do not state as a constant. */
const NOT_IN_THE_JARS: readonly (string | RegExp)[] = [
  // Required, or derived from other settings.
  /^(clientPort|clientPortAddress|secureClientPortAddress|dataDir|dataLogDir|peerType)$/,
  // Left to the JVM.
  /^ssl\.(quorum\.)?(protocol|enabledProtocols|ciphersuites|crl|ocsp)$/,
  "java.security.krb5.conf",
  // In the optional jar of the Prometheus provider.
  /^metricsProvider\./,
  // Read by a computed name, or compared with one word.
  /^kerberos\.remove(Host|Realm)FromPrincipal$/,
  /^(authProvider|admin\.enableServer|audit\.impl\.class|SASLAuthenticationProvider\.superPassword)$/,
  // Initial values of fields.
  /^multiRead\./,
  // Not a key of Apache ZooKeeper's server.
  "clickhouseExtensions",
];

function defaultsOf(version: string): ReadonlyMap<string, string> {
  const text = readFileSync(new URL(`../test/zookeeper-defaults/${version}.properties`, import.meta.url), "utf8");
  return new Map([...text.matchAll(/^([^#=\n]+)=(.+)$/gm)].map(([, key = "", value = ""]) => [key, value]));
}

const settingOf = (key: string): Setting => SETTINGS[key as keyof typeof SETTINGS];
const SHARED = SETTING_KEYS.filter((key) => settingOf(key).ours !== true);

/** The options of a server, with the defaults filled in. */
function optionsOf(values: Parameters<typeof toOptions>[0]): object {
  const { server, ensemble } = toOptions(values);
  return {
    server: { ...DEFAULT_OPTIONS, ...server, tls: { ...DEFAULT_OPTIONS.tls, ...server.tls } },
    ensemble: {
      ...ENSEMBLE_DEFAULTS,
      ...ensemble,
      tls: { ...DEFAULT_OPTIONS.tls, checkClientHostNames: true, ...ensemble.tls },
    },
  };
}

describe.each(["3.8.6", "3.9.5", "3.10.0"])("the defaults, compared with ZooKeeper %s", (version) => {
  const theirs = defaultsOf(version);
  const changed = version === "3.10.0" ? CHANGED_IN_3_10 : [];
  const compared = SHARED.filter((key) => theirs.has(key) && !(key in DIFFERENT) && !changed.includes(key));

  // kills mutation: keep-unused-containers
  it("a server without settings has the options that ZooKeeper's defaults would give it", () => {
    expect(SHARED.filter((key) => theirs.has(key)).length).toBeGreaterThan(86);
    const values = Object.fromEntries(
      compared.map((key) => {
        const parsed = settingOf(key).schema.safeParse(theirs.get(key) as string);
        if (!parsed.success) throw new Error(`ZooKeeper's default of ${key} is rejected`);
        return [key, parsed.data];
      }),
    );
    expect(optionsOf({})).toEqual(optionsOf(values));
  });

  it("the documented defaults are ZooKeeper's", () => {
    const documented = (key: string) => {
      const [first, betweenServers] = settingOf(key).fallback.split(/; (\w+) between servers/);
      return (key.startsWith("ssl.quorum.") && betweenServers) || first;
    };
    expect(compared.map((key) => `${key}=${documented(key)}`)).toEqual(
      compared.map((key) => `${key}=${theirs.get(key)}`),
    );
  });
});

it("every default of a ZooKeeper key is compared, or exempt with a reason", () => {
  const theirs = defaultsOf("3.10.0");
  const isExcused = (key: string) =>
    NOT_IN_THE_JARS.some((one) => (one instanceof RegExp ? one.test(key) : one === key));
  const isUnset = (key: string) => settingOf(key).fallback.startsWith("none");
  expect(SHARED.filter((key) => !theirs.has(key) && !isUnset(key) && !isExcused(key))).toEqual([]);
  expect(Object.keys(DIFFERENT).filter((key) => theirs.get(key) === settingOf(key).fallback)).toEqual([]);
});
