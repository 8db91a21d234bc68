/** No mistake in a security setting passes silently, or makes a server admit more than ZooKeeper would. */

import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { readerOf } from "../test/files.ts";
import { configure, configureSome } from "./configuration.ts";
import type { ConfigurationInput } from "./input.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTING_KEYS, SETTINGS, variableOf } from "./settings.ts";
import { isPropertyName } from "./system-properties.ts";

type Files = Readonly<Record<string, string>>;

function inputOf(text: string, variables: Files = {}, files: Files = {}, flags: Files = {}): ConfigurationInput {
  const read = readerOf({ "/empty": "", ...files });
  return { flags, variables, file: { path: "/conf/zoo.cfg", text }, read };
}

/** The keys that stop the start. */
function refused(input: ConfigurationInput): readonly string[] {
  const outcome = configure(input);
  return outcome.ok ? [] : outcome.problems.map(({ key }) => key);
}

const flagOf = (key: string, value: string) => `'-D${key.startsWith("java.") ? "" : "zookeeper."}${key}=${value}'`;

const SOURCES: Readonly<Record<string, (key: string, value: string) => ConfigurationInput>> = {
  flag: (key, value) => inputOf("", {}, {}, { [key]: value }),
  variable: (key, value) => inputOf("", { [variableOf(key)]: value }),
  "zoo.cfg": (key, value) => inputOf(`${key}=${value}`),
  JVMFLAGS: (key, value) => inputOf("", { JVMFLAGS: flagOf(key, value) }),
  KAFKA_OPTS: (key, value) => inputOf("", { KAFKA_OPTS: flagOf(key, value) }),
  "@file": (key, value) => inputOf("", { JVMFLAGS: "@/options" }, { "/options": flagOf(key, value) }),
};
const IN_USE = {
  "ssl.keyStore.location": "/k",
  "ssl.quorum.keyStore.location": "/k",
  "java.security.auth.login.config": "/empty",
};
const settingOf = (key: (typeof SETTING_KEYS)[number]): Setting => SETTINGS[key];
const MARKED = SETTING_KEYS.filter((key) => settingOf(key).security !== undefined);

it("every setting about authentication, access or TLS is marked", () => {
  const isAbout = (key: string) => /auth|sasl|ssl|acl|https|secure|super|credentials/i.test(key);
  const unmarked = SETTING_KEYS.filter((key) => isAbout(key) || /Access|SASL|TLS/.test(settingOf(key).group)).filter(
    (key) => !MARKED.includes(key) && !/handshake/i.test(key),
  );
  expect(unmarked).toEqual([]);
});

describe.each(Object.entries(SOURCES))("from %s", (source, given) => {
  it("an invalid security setting stops the start, or has the effect that it has in ZooKeeper", () => {
    const started: string[] = [];
    for (const key of MARKED) {
      const { schema, bare } = settingOf(key);
      // Any text is a path or a password. Those are checked when the file is opened.
      const invalid = ["ture", ", ,"].find((text) => !schema.safeParse(text).success);
      // ZooKeeper ignores the other names too.
      if (invalid === undefined || (/OPTS|@/.test(source) && !isPropertyName(`zookeeper.${key}`))) continue;
      const input = given(key, invalid);
      const outcome = configure({ ...input, flags: { ...IN_USE, ...input.flags } });
      const { values = {}, warnings = [] } = outcome.ok ? outcome.configuration : {};
      const isOff = bare !== undefined && (values[key] === false || values[key] === "no");
      const isVerified = /hostnameVerification$/i.test(key) && values[key] === true;
      const isAsInZooKeeper = (isOff || isVerified) && warnings.some((text) => text.includes(key));
      if (!isAsInZooKeeper && (outcome.ok || !outcome.problems.some((one) => one.key === key))) started.push(key);
      expect(refused({ ...input, flags: { ...input.flags, strictConfig: true } })).toContain(key);
    }
    expect(started).toEqual([]);
  });

  it.each([
    ["java.security.auth.login.config", "/none"],
    ["sessionRequireClientSASLAuth", "true"],
    ["enforce.auth.enabled", "true"],
  ])("%s=%s stops the start when it cannot take effect", (key, value) => {
    expect(refused(given(key, value))).toEqual([key]);
  });
});

describe("a required scheme", () => {
  const enforcing = (lines: string) => refused(inputOf(`enforce.auth.enabled=true\nenforce.auth.schemes=${lines}`));

  it.each(["Digest", "digest,kerberos", "sasl", "x509", "digest\nDigestAuthenticationProvider.enabled=false"])(
    "a required scheme that is unknown, or that no client could use, stops the start: %j",
    (lines) => expect(enforcing(lines)).toEqual(["enforce.auth.schemes"]),
  );

  it.each(["digest,sasl", "token\nauthProvider.1=tokens"])("a required scheme that may work is accepted: %j", (lines) =>
    expect(enforcing(lines)).toEqual([]),
  );

  it("requiring SASL needs credentials for clients in the JAAS file", () => {
    const text = "sessionRequireClientSASLAuth=true\njava.security.auth.login.config=/jaas";
    const files = { "/jaas": 'server { a.DigestLoginModule required user_a="b"; };' };
    expect(refused(inputOf(text, {}, files))).toEqual(["sessionRequireClientSASLAuth"]);
  });
});

describe("a protection", () => {
  it.each(["variable", "zoo.cfg", "KAFKA_OPTS"])(
    "a protection with a misspelt key in %s is refused or gets a warning",
    (source) => {
      const outcome = configure(SOURCES[source]?.("enforce.auth.enable", "true") as ConfigurationInput);
      expect(outcome.ok).toBe(source !== "variable");
      expect(JSON.stringify(outcome)).toMatch(/did you mean \w*enforce.auth.enabled/i);
    },
  );

  it.each(["", "no", "Off", "0"])(
    "a protection whose switch is %j stays off with a warning, as in ZooKeeper",
    (value) => {
      expect(configure(inputOf(`enforce.auth.enabled=${value}`))).toMatchObject({
        configuration: { values: { "enforce.auth.enabled": false }, notices: [{ code: "SETTING_COERCED" }] },
      });
    },
  );

  it.each([
    "ssl.keyStore.location=/k\nssl.protocol=SSL",
    "ssl.clientAuth=maybe\nssl.quorum.protocol=none\nsecurity.auth_to_local=RULE:",
    "java.security.auth.login.config=/jaas\nsessionRequireClientSASLAuth=true\nquorum.auth.enableSasl=true",
    "java.security.auth.login.config=/jaas\nsasl.serverconfig=None",
  ])("an invalid security setting without effect does not stop the start: %j", (text) => {
    const jaas = 'Client { a required keyTab=/k; };\nServer { a.DigestLoginModule required user_a="b"; };';
    expect(refused(inputOf(text, {}, { "/jaas": jaas }))).toEqual([]);
  });

  it("an unsupported protection among a JVM's flags is not silently dropped", () => {
    const key = "ssl.x509.clientCertIdType";
    expect(refused(inputOf("", { JVMFLAGS: flagOf(key, "SAN") }))).toEqual([key]);
  });

  it("a protection is not dropped for a command that starts no server", () => {
    const input = inputOf("", { JVMFLAGS: flagOf("enforce.auth.schemes", ",") });
    expect(configureSome(input, ["enforce.auth.schemes"]).problems).toHaveLength(1);
  });
});

it.each(["/etc/krb5.conf", "/included"])("every file of the Kerberos configuration must be readable: %s", (closed) => {
  const input = inputOf("java.security.auth.login.config=/jaas", undefined, {
    "/jaas": 'Server { a.Krb5LoginModule required useKeyTab=true keyTab="/k" principal="zookeeper/h"; };',
    "/etc/krb5.conf": "include /included\n[libdefaults]\ndefault_realm = R",
    "/included": "",
  });
  const read: ConfigurationInput["read"] = (path) =>
    path === resolve(closed) ? { text: undefined, missing: false, reason: "permission is denied" } : input.read(path);
  expect([refused(input), refused({ ...input, read })]).toEqual([[], ["java.security.auth.login.config"]]);
});
