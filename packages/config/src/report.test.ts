import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { readerOf } from "../test/files.ts";
import { configure } from "./configuration.ts";
import type { ConfigurationInput } from "./input.ts";
import { formatConfiguration, formatProblems } from "./report.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTING_KEYS, SETTINGS, variableOf } from "./settings.ts";

/** Settings can lead to no other files. */
const read: ConfigurationInput["read"] = () => ({ text: undefined, missing: true, reason: "it does not exist" });

describe("the report of invalid settings", () => {
  it("each invalid setting is reported with its key, value, location and allowed values", () => {
    const outcome = configure({
      read,
      flags: { clientPort: "70000" },
      variables: { ROOKERY_STRICT_CONFIG: "true" },
      file: { path: "zoo.cfg", text: 'tikTime=2000\nDigestAuthenticationProvider.superDigest=hunter2\na="\\u00zz' },
    });
    expect(outcome.ok ? "" : plain(formatProblems(outcome.problems))).toBe(
      `4 settings are invalid, so the server cannot start:

  (zoo.cfg:3)
    \\u must be followed by four hexadecimal digits (a plain backslash is \\\\)
  DigestAuthenticationProvider.superDigest = (hidden)  (zoo.cfg:2)
    must be NAME:DIGEST, the digest in base64 (28 characters with SHA1), not a password
  clientPort = "70000"  (flag --client-port)
    must be a port number from 0 to 65535
  tikTime = "2000"  (zoo.cfg:1)
    is not a setting: did you mean tickTime?

\`rookery settings\` describes every setting.`,
    );
  });
});

describe("the effective settings", () => {
  const PROMETHEUS = "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider";
  const KEYS = "ssl.keyStore.location=server.pem";
  it.each([
    ["clientPort", "2181", ""],
    ["clientPort", "none", `secureClientPort=2281\n${KEYS}`],
    ["admin.serverPort", "8080", ""],
    ["admin.serverPort", "none", "admin.enableServer=false"],
    ["metricsProvider.httpPort", "7000", PROMETHEUS],
    ["metricsProvider.httpPort", "7000 (default; closed", ""],
    ["metricsProvider.httpPort", "none", `${PROMETHEUS}\nmetricsProvider.httpsPort=7001\nmetricsProvider.${KEYS}`],
  ])("the default of %s is shown as %s with the settings %j", (key, shown, text) => {
    const outcome = configure({ read, flags: {}, variables: {}, file: { path: "zoo.cfg", text } });
    const report = outcome.ok ? formatConfiguration(outcome.configuration) : formatProblems(outcome.problems);
    expect(report).toContain(`# ${key}: ${shown}`);
  });

  it("the effective settings print as a configuration file, with origins and without secrets", () => {
    const outcome = configure({
      read,
      flags: { dataDir: "my\\data" },
      variables: { ROOKERY_TICK_TIME: "2000" },
      file: {
        path: "zoo.cfg",
        text: "initLimit=5\nDigestAuthenticationProvider.superDigest=super:ikIaKsbtGweaHnb/jKn7OHqbunM=",
      },
    });
    if (!outcome.ok) throw new Error("refused");
    const text = formatConfiguration(outcome.configuration);
    expect(text).toContain("# flag --data-dir\ndataDir=my\\\\data\n");
    expect(text).toContain("# variable ROOKERY_TICK_TIME\ntickTime=2000\n");
    expect(text).toContain("# clientPort: 2181 (default)\n");
    expect(text).toContain("# DigestAuthenticationProvider.superDigest: hidden (zoo.cfg:2)\n");
    expect(text).toContain("# initLimit=5 (zoo.cfg:1) has no effect: this server is standalone\n");
    expect(text).not.toContain("c2VjcmV0");
    expect(configure({ read, flags: {}, variables: {}, file: { path: "again", text } })).toMatchObject({
      ok: true,
      configuration: { values: { dataDir: "my\\data", tickTime: 2000 } },
    });
  });
});

describe("a secret", () => {
  const secrets = SETTING_KEYS.filter((key) => (SETTINGS[key] as Setting).secret === true);
  /** The server's report of its settings. The admin port gets the same text. */
  function input(more: Partial<ConfigurationInput>): string {
    const outcome = configure({ read, flags: {}, variables: {}, file: undefined, ...more });
    return outcome.ok ? formatConfiguration(outcome.configuration) : formatProblems(outcome.problems);
  }

  it("secret settings are marked as secret", () => {
    expect(secrets).toEqual(
      SETTING_KEYS.filter((key) => /password$|^takeover\.(credentials|login|jvmFlags)$|superDigest$/i.test(key)),
    );
  });

  it.each(secrets)("the secret %s is never shown, from any source, valid or not", (key) => {
    for (const value of ["hunter2", "super:xQJmxLMiHGwaqBvst5y6rkB6HQs="]) {
      const texts = [
        input({ flags: { [key]: value } }),
        input({ variables: { [variableOf(key)]: value } }),
        input({ variables: { SERVER_JVMFLAGS: `-Dzookeeper.${key}=${value}` } }),
        input({ file: { path: "zoo.cfg", text: `${key}=${value}` } }),
        input({ file: { path: "zoo.cfg", text: `zookeeper.${key}=${value}\n${key}=${value}x` } }),
      ];
      expect(texts.filter((text) => text.includes(value))).toEqual([]);
      expect(texts.filter((text) => text.includes(key))).toEqual(texts);
    }
  });

  it("a secret is hidden if its key is misspelt, or a backslash joins it to another setting", () => {
    const strict = "strictConfig=true\n";
    const texts = [
      input({ file: { path: "zoo.cfg", text: `${strict}ssl.keyStore.pasword=hunter2` } }),
      input({ file: { path: "zoo.cfg", text: strict }, variables: { ROOKERY_SSL_KEYSTORE_PASSWORD: "hunter2" } }),
      input({ file: { path: "zoo.cfg", text: "tickTime=2000\\\nssl.keyStore.password=hunter2" } }),
      input({ file: { path: "zoo.cfg", text: "dataDir=/data\\\n  ssl.keyStore.password = hunter2" } }),
      input({
        file: {
          path: "zoo.cfg",
          text: "snapCount=9\\\nssl.keyStore.password=hunter2\\\nssl.trustStore.password=hunter2",
        },
      }),
    ];
    for (const text of texts) expect(text).toMatch(/hidden/);
    expect(texts.join("\n")).not.toContain("hunter2");
  });
});

describe("startup warnings", () => {
  it("warnings are printed with the effective settings, which stay a valid configuration file", () => {
    const text = "tickTime=1\ntickTime=2\ncolour=blue\nflushDelay=5";
    const outcome = configure({ read, flags: {}, variables: {}, file: { path: "zoo.cfg", text } });
    if (!outcome.ok) throw new Error("refused");
    expect(formatConfiguration(outcome.configuration).split("\n").slice(0, 2)).toEqual([
      "# Warning: tickTime is set twice: zoo.cfg:2 overrides zoo.cfg:1",
      "# Warning: colour is not a setting and has no effect (zoo.cfg:3)",
    ]);
    expect(formatConfiguration(outcome.configuration)).toContain(
      "# flushDelay=5 (zoo.cfg:4) has no effect: writes that arrive during a flush share the next one, without a delay\n",
    );
  });
});

describe("a secret", () => {
  it("a secret is hidden under any key", () => {
    const text = "secureClientPort=1\nssl.keyStore.password=hunter2\nmetricsProvider.ssl.keyStore.password=hunter2";
    const flags = { "ssl.quorum.trustStore.password": "hunter2" };
    const outcome = configure({ read, flags, variables: {}, file: { path: "zoo.cfg", text } });
    if (!outcome.ok) throw new Error("refused");
    expect(formatConfiguration(outcome.configuration)).not.toContain("hunter2");
    const wrong = configure({ read, flags, variables: {}, file: { path: "zoo.cfg", text: `${text}\nssl.ocsp=soon` } });
    expect(wrong.ok || formatProblems(wrong.problems)).not.toContain("hunter2");
  });
});

describe("the effective settings of an ensemble", () => {
  it("an ensemble's settings print as an equivalent file that needs no dynamic file", () => {
    const lines = "server.1=a:1:2;2181\nserver.2=b:1:2\nserver.3=c:1:2\nweight.2=2\n";
    const reading = readerOf({ "/data/myid": "1", "/dyn": lines });
    const input = { flags: { dataDir: "/data" }, variables: { ROOKERY_DYNAMIC_CONFIG_FILE: "/dyn" } };
    const first = configure({ ...input, read: reading, file: undefined });
    if (!first.ok) throw new Error(JSON.stringify(first.problems));
    const text = formatConfiguration(first.configuration);
    expect(text).toContain(`# ${resolve("/data/myid")}\nmyid=1\n`);
    expect(text).toContain("# /dyn:1\nserver.1=a:1:2;2181\n");
    expect(text).toContain("# /dyn:1\nclientPort=2181\n");
    const again = configure({ flags: {}, variables: {}, read: reading, file: { path: "again", text } });
    expect(again).toMatchObject({ ok: true, configuration: { ensemble: first.configuration.ensemble } });
  });
});

function plain(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours are made of them
  return text.replace(/\x1b\[\d+m/g, "");
}
