/** No mistake in a security setting leaves a server less protected than its operator meant it to be. */
import { describe, expect, it } from "vitest";
import { configure, configureSome } from "./configuration.ts";
import type { ConfigurationInput } from "./input.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTING_KEYS, SETTINGS, variableOf } from "./settings.ts";
import { isPropertyName } from "./system-properties.ts";

type Files = Readonly<Record<string, string>>;

function inputOf(text: string, variables: Files = {}, files: Files = {}, flags: Files = {}): ConfigurationInput {
  const read: ConfigurationInput["read"] = (path) => {
    const found = files[path];
    return found === undefined ? { text: undefined, missing: true, reason: "it does not exist" } : { text: found };
  };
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
  "java.env": (key, value) => inputOf("", {}, { "/conf/java.env": `JVMFLAGS="${flagOf(key, value)}"` }),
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
  it("an invalid security setting stops the start, unless the server is stricter for it", () => {
    const started: string[] = [];
    for (const key of MARKED) {
      const { schema, security, bare } = settingOf(key);
      // Any text is a path or a password. Those are checked when the file is opened.
      const invalid = ["ture", ", ,"].find((text) => !schema.safeParse(text).success);
      // ZooKeeper ignores the other names too.
      if (invalid === undefined || (/OPTS|env/.test(source) && !isPropertyName(`zookeeper.${key}`))) continue;
      const outcome = configure(given(key, invalid));
      const value = outcome.ok ? outcome.configuration.values[key] : undefined;
      const isOff = security === "permits" && bare !== undefined && (value === false || value === "no");
      const isVerified = /hostnameVerification$/i.test(key) && value === true;
      if (!isOff && !isVerified && !refused(given(key, invalid)).includes(key)) started.push(key);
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
    "that is unknown, or that no client could use, stops the start: %j",
    (lines) => expect(enforcing(lines)).toEqual(["enforce.auth.schemes"]),
  );

  it.each(["digest,sasl", "token\nauthProvider.1=tokens"])("that may work does not: %j", (lines) =>
    expect(enforcing(lines)).toEqual([]),
  );

  it("of SASL needs credentials for clients in the JAAS file", () => {
    const text = "sessionRequireClientSASLAuth=true\njava.security.auth.login.config=/jaas";
    const files = { "/jaas": 'server { a.DigestLoginModule required user_a="b"; };' };
    expect(refused(inputOf(text, {}, files))).toEqual(["sessionRequireClientSASLAuth"]);
  });
});

describe("a protection", () => {
  it.each(["variable", "zoo.cfg", "JVMFLAGS", "KAFKA_OPTS"])("with a misspelt key in %s stops the start", (source) => {
    expect(refused(SOURCES[source]?.("enforce.auth.enable", "true") as ConfigurationInput)).toHaveLength(1);
    expect(refused(SOURCES[source]?.("enforce.auth.enable", "false") as ConfigurationInput)).toEqual([]);
  });

  it.each([
    'if [ -e /jaas ]; then JVMFLAGS="-Dzookeeper.ssl.crl=true"; fi',
    'JVMFLAGS="-Dzookeeper.ssl.crl=$(cat /switch)"',
    "JVMFLAGS=-Dzookeeper.ssl.crl=false\n[ -e /lists ] && JVMFLAGS=-Dzookeeper.ssl.crl=true",
  ])("that only a shell could know stops the start until another source sets it: %j", (script) => {
    const files = { "/conf/java.env": script };
    expect(refused(inputOf("", {}, files))).toEqual(["ssl.crl"]);
    expect(refused(inputOf("ssl.crl=false", {}, files))).toEqual([]);
  });

  it.each(["no", "Off", "0"])("that is switched off with %s stays off, as in ZooKeeper", (value) => {
    const outcome = configure(inputOf(`enforce.auth.enabled=${value}`));
    expect(outcome.ok && outcome.configuration.values["enforce.auth.enabled"]).toBe(false);
  });

  it.each([
    ["-Dzookeeper.ssl.hostnameVerification=false", "", []],
    ["-Dzookeeper.ssl.keyStore.password=0", "", ["ssl.keyStore.password"]],
    ["-Djava.security.krb5.conf=/k", "", []],
    ["-Djava.security.krb5.conf=/k", "java.security.auth.login.config=/jaas", ["java.security.krb5.conf"]],
  ])("under a condition stops the start only if the server needs it: %s %j", (flag, text, keys) => {
    const files = { "/conf/java.env": `[ -e /k ] && JVMFLAGS=${flag}`, "/jaas": "" };
    expect(refused(inputOf(text, {}, files))).toEqual(keys);
  });

  it("that this server lacks is not dropped from a JVM's flags", () => {
    const key = "ssl.x509.clientCertIdType";
    expect(refused(inputOf("", { JVMFLAGS: flagOf(key, "SAN") }))).toEqual([key]);
  });

  it("is not dropped for a command that starts no server", () => {
    const input = inputOf("", { JVMFLAGS: flagOf("admin.forceHttps", "yes") });
    expect(configureSome(input, ["admin.forceHttps"]).problems).toHaveLength(1);
  });
});

it.each([
  ["/etc/krb5.conf", ["java.security.auth.login.config"]],
  ["/included", []],
])("of the Kerberos configuration, only the main file must be readable: %s", (closed, keys) => {
  const input = inputOf("java.security.auth.login.config=/jaas", undefined, {
    "/jaas": 'Server { a.Krb5LoginModule required useKeyTab=true keyTab="/k" principal="zookeeper/h"; };',
    "/etc/krb5.conf": "include /included\n[libdefaults]\ndefault_realm = R",
  });
  const read: ConfigurationInput["read"] = (path) =>
    path === closed ? { text: undefined, missing: false, reason: "permission is denied" } : input.read(path);
  expect(refused({ ...input, read })).toEqual(keys);
});
