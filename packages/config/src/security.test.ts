/** A mistake in a protective setting stops the start, and no line makes a server admit more than ZooKeeper would. */

import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { readerOf } from "../test/files.ts";
import { configure, configureSome } from "./configuration.ts";
import type { ConfigurationInput } from "./input.ts";
import { formatConfiguration, formatProblems } from "./report.ts";
import type { Setting } from "./settings/setting.ts";
import { SETTING_KEYS, SETTINGS, type SettingKey, variableOf } from "./settings.ts";
import { jvmFlagOf } from "./system-properties.ts";
import { decodeText } from "./text/index.ts";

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

/** What the operator is told. Empty if the server starts. */
function refusal(input: ConfigurationInput): string {
  const outcome = configure(input);
  return outcome.ok ? "" : formatProblems(outcome.problems);
}

const settingOf = (key: SettingKey): Setting => SETTINGS[key];
const PROTECTIVE = SETTING_KEYS.filter((key) => settingOf(key).protection !== "none");

/** A value that the setting allows. */
function allowedValue(key: SettingKey): string {
  const { schema, choices = [] } = settingOf(key);
  const texts = ["1", "a:b", `a:${"b".repeat(27)}=`, "TLSv1.3", "SHA1", "http://a", "DEFAULT", "a/b", "a".repeat(16)];
  const value = [...choices, ...texts].find((text) => schema.safeParse(text).success);
  if (value === undefined) throw new Error(`no value for ${key}`);
  return value;
}

interface Source {
  /** How the source spells a key. Undefined if the setting cannot be given there. */
  readonly nameOf: (key: SettingKey) => string | undefined;
  readonly inputOf: (name: string, value: string) => ConfigurationInput;
  readonly placeOf: (name: string) => string;
}

const inJvm = (variable: string): Source => ({
  nameOf: jvmFlagOf,
  inputOf: (name, value) => inputOf("", { [variable]: `'${name}=${value}'` }),
  placeOf: () => `variable ${variable}`,
});
const ZOO_CFG: Source = {
  nameOf: (key) => key,
  inputOf: (name, value) => inputOf(`tickTime=2000\n${name}=${value}`),
  placeOf: () => "/conf/zoo.cfg:2",
};
/** The command line's parser refuses unknown flags, so a flag can only have a wrong value. */
const FLAG: Source = {
  nameOf: (key) => key,
  inputOf: (name, value) => inputOf("", {}, {}, { [name]: value }),
  placeOf: () => "flag --",
};
const SOURCES: Readonly<Record<string, Source>> = {
  "zoo.cfg": ZOO_CFG,
  "a variable": {
    nameOf: variableOf,
    inputOf: (name, value) => inputOf("", { [name]: value }),
    placeOf: (name) => `variable ${name}`,
  },
  JVMFLAGS: inJvm("JVMFLAGS"),
  KAFKA_OPTS: inJvm("KAFKA_OPTS"),
  "an argument file": {
    nameOf: jvmFlagOf,
    inputOf: (name, value) => inputOf("", { JVMFLAGS: "@/options" }, { "/options": `'${name}=${value}'` }),
    placeOf: () => "/options",
  },
};

type Slip = readonly [name: string, value: string];

/** The slips that start a server, or whose refusal lacks the place or the reason. */
function overlooked(source: Source, reason: RegExp, slipsOf: (key: SettingKey, name: string) => readonly Slip[]) {
  const slips = PROTECTIVE.flatMap((key) => {
    const name = source.nameOf(key);
    return name === undefined ? [] : slipsOf(key, name);
  });
  expect(slips.length).toBeGreaterThan(10);
  return slips.filter(([name, value]) => {
    const text = refusal(source.inputOf(name, value));
    return !text.includes(`(${source.placeOf(name)}`) || !reason.test(text);
  });
}

it("every setting about authentication, access, TLS or flushing is protective", () => {
  const isAbout = (key: string) => /auth|sasl|ssl|acl|https|secure|super|credentials|forceSync|autocreate/i.test(key);
  const unmarked = SETTING_KEYS.filter((key) => isAbout(key) || /Access|SASL|TLS/.test(settingOf(key).group)).filter(
    (key) => !PROTECTIVE.includes(key) && !/handshake/i.test(key),
  );
  expect(unmarked).toEqual([]);
});

describe.each(Object.entries({ ...SOURCES, "a flag": FLAG }))("from %s", (title, source) => {
  it("an invalid security setting stops the start", () => {
    const slipsOf = (key: SettingKey, name: string): readonly Slip[] => {
      const { schema, bare } = settingOf(key);
      // An empty variable sets nothing.
      const empty = bare === undefined || title === "a variable" ? [] : [""];
      const texts = [bare === "yes" ? "true" : "yes", "ture", ", ,", ...empty];
      // Any text is a path or a password. Those are checked when the file is opened.
      return texts.filter((text) => !schema.safeParse(text).success).map((text) => [name, text]);
    };
    expect(overlooked(source, /must be|is one name/, slipsOf)).toEqual([]);
  });

  it("a comment after the value of a protective setting stops the start", () => {
    const slipsOf = (key: SettingKey, name: string): readonly Slip[] =>
      settingOf(key).secret ? [] : [[name, `${allowedValue(key)} # since the audit`]];
    expect(overlooked(source, /not a comment/, slipsOf)).toEqual([]);
  });

  it.each<readonly [SettingKey, string]>([
    ["java.security.auth.login.config", "/none"],
    ["sessionRequireClientSASLAuth", "true"],
    ["enforce.auth.enabled", "true"],
    ["enforce.auth.schemes", "sasl"],
  ])("%s=%s stops the start when it cannot take effect", (key, value) => {
    expect(refused(source.inputOf(source.nameOf(key) ?? "", value))).toEqual([key]);
  });
});

describe.each(Object.entries(SOURCES))("a key in %s", (_, source) => {
  it("a misspelt key of a protective setting stops the start", () => {
    const slipsOf = (key: SettingKey, name: string): readonly Slip[] => {
      const last = name.slice(-1);
      const otherCase = last === last.toLowerCase() ? last.toUpperCase() : last.toLowerCase();
      return ["", "q", otherCase].map((ending) => [name.slice(0, -1) + ending, allowedValue(key)]);
    };
    expect(overlooked(source, /did you mean/, slipsOf)).toEqual([]);
  });

  it("an unrelated unknown key starts, and so does a misspelt one that protects nothing", () => {
    for (const key of ["our.team", "maxCnxnz"]) {
      const name = source.nameOf(key as SettingKey) ?? "";
      expect(refusal(source.inputOf(name, "1")), name).toBe("");
    }
  });
});

describe("a line that ZooKeeper ignores", () => {
  const IGNORED = /has no effect in ZooKeeper under this name: write /;

  it("a protective key with the prefix of a system property is refused in zoo.cfg", () => {
    expect(overlooked(ZOO_CFG, IGNORED, (key) => [[`zookeeper.${key}`, allowedValue(key)]])).toEqual([]);
  });

  it.each(["JVMFLAGS", "KAFKA_OPTS"])(
    "a protective key under another name than ZooKeeper's is refused in %s",
    (name) => {
      const slipsOf = (key: SettingKey) =>
        [`-D${key}`, `-Dzookeeper.${key}`]
          .filter((flag) => flag !== jvmFlagOf(key))
          .map((flag): Slip => [flag, allowedValue(key)]);
      expect(overlooked({ ...inJvm(name), nameOf: (key) => key }, IGNORED, slipsOf)).toEqual([]);
    },
  );

  it("the refusal says how to write the setting", () => {
    expect(refusal(inputOf("zookeeper.ssl.clientAuth=none"))).toContain("write ssl.clientAuth in zoo.cfg");
    expect(refusal(inputOf("", { JVMFLAGS: "-DskipACL=yes" }))).toContain("write -Dzookeeper.skipACL");
    expect(refusal(inputOf("", { JVMFLAGS: "-Dzookeeper.sslQuorum=true" }))).toContain("write sslQuorum in zoo.cfg");
  });

  it.each([
    "-Dzookeeper.enforceQuota",
    "zookeper.enforceQuota",
    "ROOKERY_SSL_QUORUM_CLIENT_AUTH",
    "--session-require-client-sasl-auth",
    "authprovider.sasl",
  ])("a protective key that is written as %s is refused in zoo.cfg", (name) => {
    expect(refusal(inputOf(`${name}=true`))).toContain("did you mean");
  });

  it.each([
    'forceSync="no"',
    "ssl.clientAuth='none'",
    'allowSaslFailedClients="true"',
    'superUser.1="ann"',
    "skipACL=yes\u00a0",
    "\u200bskipACL=yes",
    "\ufeffskipACL=yes",
    "superUser=ann,bob",
    "kerberos.removeRealmFromPrincipal=TRUE",
  ])("%j is refused, since ZooKeeper does not read it as it seems", (text) => {
    const file = { path: "zoo.cfg", ...decodeText(Buffer.from(text)) };
    expect(refusal({ ...inputOf(""), file })).toContain("(zoo.cfg:1)");
  });

  it("quotes and a byte-order mark are removed where that weakens nothing", () => {
    const file = { path: "zoo.cfg", ...decodeText(Buffer.from('\ufeffenforceQuota="true"\nforceSync=no ')) };
    expect(configure({ ...inputOf(""), file })).toMatchObject({
      configuration: { values: { enforceQuota: true, forceSync: "no" } },
    });
  });

  it("a JAAS file in zoo.cfg does not replace the one that ZooKeeper reads", () => {
    const key = "java.security.auth.login.config";
    const naming = (path: string) => inputOf(`${key}=/empty`, { JVMFLAGS: `-D${key}=${path}` });
    expect([refused(naming("/other")), refused(naming("/empty"))]).toEqual([[key], []]);
  });

  it("several superusers are shown as lines that a start accepts", () => {
    const outcome = configure(inputOf("", { ROOKERY_SUPER_USER: "ann,bob" }));
    const text = outcome.ok ? formatConfiguration(outcome.configuration) : "";
    expect(configure(inputOf(text))).toMatchObject({ configuration: { values: { superUser: ["ann", "bob"] } } });
  });
});

describe("a protective setting inside other text", () => {
  const PROPERTY = "zookeeper.enforceQuota=true";

  it.each(["\u2013D", "D", "-d", "--D", "-D ", "-Xmx1g-D"])("a JVM flag that begins with %j is refused", (start) => {
    expect(refused(inputOf("", { JVMFLAGS: `${start}${PROPERTY}` }))).toEqual(["-Dzookeeper.enforceQuota"]);
  });

  it.each(["export ", "autopurge.purgeInterval=1", "dataDir=/data"])(
    "a line that begins with %j is refused",
    (start) => {
      expect(refusal(inputOf(`${start}enforceQuota=true`))).toContain("has enforceQuota in its value");
    },
  );

  it("the flags of other programs, the takeover's flags and a subject with a number sign start", () => {
    const JVMFLAGS = "-Dcluster.id=a -Dclustered=true -Dsolr.clusterId=a -Dzookeeper.auditlog.file=a";
    const text = `takeover.jvmFlags=-D${PROPERTY}\nX509AuthenticationProvider.superUser=CN=Team #1,O=a`;
    expect(refusal(inputOf(text, { JVMFLAGS }))).toBe("");
  });
});

describe("half of a protection", () => {
  const ENSEMBLE = "myid=1\nserver.1=a:1:2;3\nserver.2=b:1:2;3";
  const PROMETHEUS = "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider";

  it.each([
    ["enforce.auth.schemes=sasl", "enforce.auth.enabled=false"],
    ["admin.needClientAuth=true", "admin.forceHttps=true"],
    ["admin.needClientAuth=true\nadmin.portUnification=true", "admin.forceHttps=false"],
    ["audit.file=/audit", "audit.enable=true"],
    ["ssl.keyStore.location=/k", "secureClientPort=2281"],
    ["ssl.keyStore.location=/k", "admin.forceHttps=true"],
    ["ssl.clientAuth=need", "client.portUnification=true"],
    ["ssl.crlFiles=/crl", "server.1=a:1:2;;2281"],
    [`ssl.quorum.keyStore.location=/k\n${ENSEMBLE}`, "sslQuorum=true"],
    [`ssl.quorum.trustStore.location=/t\n${ENSEMBLE}`, "sslQuorum=false"],
    [`ssl.quorum.keyStore.location=/k\n${ENSEMBLE}`, "portUnification=true"],
    [`metricsProvider.ssl.keyStore.location=/k\n${PROMETHEUS}`, "metricsProvider.httpsPort=7443"],
  ])("%j is refused, and starts with %s", (half, rest) => {
    expect(refusal(inputOf(half))).toMatch(/\(\/conf\/zoo.cfg:1\)\n +has no effect without/);
    expect(refusal(inputOf(`${half}\n${rest}`))).toBe("");
  });

  it("a JAAS section that is named must exist", () => {
    const text = "java.security.auth.login.config=/empty\nsasl.serverconfig=None";
    expect(refused(inputOf(text))).toEqual(["sasl.serverconfig"]);
  });

  it("Java's switch for revocation checks needs a source of revocations", () => {
    const variables = { JVMFLAGS: "-Dcom.sun.net.ssl.checkRevocation=true" };
    const text = "secureClientPort=2281\nssl.keyStore.location=/k";
    expect(refusal(inputOf(text, variables))).toContain("set ssl.crlFiles");
    expect(refusal(inputOf(`${text}\nssl.crlFiles=/crl`, variables))).toBe("");
  });

  it("a backslash must not join a protective line to the one before", () => {
    expect(refusal(inputOf("our.path=C:\\\nenforceQuota=true"))).toContain('"enforceQuota=true" a part of our.path');
    expect(refusal(inputOf("our.path=C:\\\nmaxCnxns=1"))).toBe("");
  });
});

describe("a required scheme", () => {
  const enforcing = (lines: string) => inputOf(`enforce.auth.enabled=true\nenforce.auth.schemes=${lines}`);

  it.each(["Digest", "x509,kerberos", "sasl", "x509"])(
    "a required scheme that is unknown, or that no client could use, stops the start: %j",
    (lines) => expect(refused(enforcing(lines))).toEqual(["enforce.auth.schemes"]),
  );

  it.each(["digest", "ip", "super,digest", "token,ip\nauthProvider.1=tokens"])(
    "a required scheme that every client passes stops the start, which names sasl: %j",
    (lines) => expect(refusal(enforcing(lines))).toMatch(/keeps nobody out.* Require sasl/),
  );

  it.each(["x509,sasl\nsecureClientPort=1\nssl.keyStore.location=/k", "token\nauthProvider.1=tokens"])(
    "a required scheme that may work is accepted: %j",
    (lines) => expect(refused(enforcing(lines))).toEqual([]),
  );

  it("requiring SASL needs credentials for clients in the JAAS file", () => {
    const text = "sessionRequireClientSASLAuth=true\njava.security.auth.login.config=/jaas";
    const files = { "/jaas": 'server { a.DigestLoginModule required user_a="b"; };' };
    expect(refused(inputOf(text, {}, files))).toEqual(["sessionRequireClientSASLAuth"]);
  });
});

describe("a protection", () => {
  it("a misspelt key never shows its secret", () => {
    for (const key of PROTECTIVE.filter((key) => settingOf(key).secret)) {
      for (const name of [key.replace(/(ass|red|ig)(?!.*\.)/, "x"), `zookeeper.${key}`]) {
        expect(refusal(inputOf(`${name}=hunter2`)), name).toContain("(hidden)");
      }
    }
  });

  it.each([
    "secureClientPort=2281\nssl.keyStore.location=/k\nssl.protocol=SSL",
    "java.security.auth.login.config=/jaas\nsessionRequireClientSASLAuth=true\nquorum.auth.enableSasl=true",
    "secureClientPort=2281\nssl.keyStore.location=/k\nssl.keyStore.password=a # b",
  ])("an unusual but valid protection does not stop the start: %j", (text) => {
    const jaas = 'Client { a required keyTab=/k; };\nServer { a.DigestLoginModule required user_a="b"; };';
    expect(refused(inputOf(text, {}, { "/jaas": jaas }))).toEqual([]);
  });

  it("an unsupported protection among a JVM's flags is not silently dropped", () => {
    const key = "ssl.x509.clientCertIdType";
    expect(refused(inputOf("", { JVMFLAGS: `-Dzookeeper.${key}=SAN` }))).toEqual([key]);
  });

  it("a protection is not dropped for a command that starts no server", () => {
    const input = inputOf("", { JVMFLAGS: "-Dzookeeper.enforce.auth.schemes=," });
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
