import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { readerOf } from "../test/files.ts";
import { configure } from "./configuration.ts";
import { formatConfiguration } from "./report.ts";
import { propertyOf, wordsOf } from "./text/jvm-flags.ts";

const DIGEST = "org.apache.zookeeper.server.auth.DigestLoginModule";
const KERBEROS = "com.sun.security.auth.module.Krb5LoginModule";
const PROVIDER = "org.apache.zookeeper.server.auth.SASLAuthenticationProvider";
const USERS = `Server { ${DIGEST} required user_super="hunter2" user_bob="bobsecret"; };`;

function outcome(text: string, files: Readonly<Record<string, string>> = {}, variables = {}) {
  return configure({
    flags: {},
    variables,
    file: { path: "zoo.cfg", text },
    read: readerOf(files),
    list: (directory) => Object.keys(files).flatMap((path) => path.split(`${directory}/`).slice(1)),
  });
}

function accepted(...input: Parameters<typeof outcome>) {
  const result = outcome(...input);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.configuration;
}

function refused(...input: Parameters<typeof outcome>): readonly string[] {
  const result = outcome(...input);
  return result.ok ? [] : result.problems.map(({ place, key, message }) => `${place} | ${key} | ${message}`);
}

describe("a JAAS file", () => {
  it("a JAAS file defines the users, in a configuration as container images write it", () => {
    const text = `authProvider.1=${PROVIDER}\njaasLoginRenew=3600000\nsuperUser=super`;
    const variables = { JVMFLAGS: "-Xmx1g -Djava.security.auth.login.config=/conf/zoo_jaas.conf" };
    const { logins, origins } = accepted(text, { "/conf/zoo_jaas.conf": USERS }, variables);
    expect([...(logins.sasl?.users ?? [])]).toEqual([
      ["super", "hunter2"],
      ["bob", "bobsecret"],
    ]);
    expect(logins.sasl?.superUsers).toEqual(["super"]);
    expect(logins.providers).toEqual([]);
    expect(origins.get("java.security.auth.login.config")?.place).toBe("variable JVMFLAGS");
  });

  it("a JAAS file defines client and peer credentials, as Bitnami's image writes it", () => {
    const sections = {
      Client: 'username="app" password="apppass"',
      Server: 'user_app="apppass" user_ops="opspass"',
      QuorumServer: 'user_peer="peerpass"',
      QuorumLearner: 'username="peer" password="peerpass"',
    };
    const jaas = Object.entries(sections)
      .map(([name, options]) => `${name} {\n    ${DIGEST} required\n    ${options};\n};\n`)
      .join("\n");
    const text = `tickTime=2000
initLimit=10
syncLimit=5
authProvider.1=${PROVIDER}
requireClientAuthScheme=sasl
quorum.auth.enableSasl=true
quorum.auth.learnerRequireSasl=true
quorum.auth.serverRequireSasl=true
quorum.auth.learner.saslLoginContext=QuorumLearner
quorum.auth.server.saslLoginContext=QuorumServer
server.1=zk1:2888:3888;2181
server.2=zk2:2888:3888;2181
server.3=zk3:2888:3888;2181`;
    const file = "/opt/bitnami/zookeeper/conf/zoo_jaas.conf";
    const variables = { JVMFLAGS: `-Djava.security.auth.login.config=${file}`, ROOKERY_MYID: "1" };
    const { logins, warnings } = accepted(text, { [file]: jaas }, variables);
    expect(logins.sasl?.users).toEqual(new Map(Object.entries({ app: "apppass", ops: "opspass" })));
    expect(logins.peers).toEqual({
      server: { users: new Map([["peer", "peerpass"]]) },
      learner: { user: "peer", password: "peerpass" },
      demanded: true,
    });
    expect(warnings).toEqual([expect.stringContaining("requireClientAuthScheme enforces nothing")]);
  });

  it("a JAAS file may name Kafka's login module, whose users ZooKeeper reads by itself", () => {
    const jaas =
      'Server { org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_admin="pw"; };';
    const { logins } = accepted("java.security.auth.login.config=/jaas", { "/jaas": jaas });
    expect(logins.sasl?.users).toEqual(new Map([["admin", "pw"]]));
  });

  it("SASL between servers is enabled step by step", () => {
    const [may, log, must] = ["enableSasl", "learnerRequireSasl", "serverRequireSasl"].map(
      (key) => `quorum.auth.${key}=true`,
    );
    const servers = "server.1=a:1:2;3\nserver.2=b:1:2;3";
    const step = (...lines: readonly (string | undefined)[]) =>
      refused([...lines, servers].join("\n"), {}, { ROOKERY_MYID: "1" });
    expect(step(log)).toEqual(["zoo.cfg:1 | quorum.auth.learnerRequireSasl | needs quorum.auth.enableSasl=true"]);
    expect(step(may, must)[0]).toContain("needs quorum.auth.learnerRequireSasl=true");
    expect(step(may)[0]).toContain("needs java.security.auth.login.config");
  });

  it("a JAAS file names the server's keytab, in a configuration as Ambari writes it", () => {
    const server = `Server {
      ${KERBEROS} required
      useKeyTab=true
      storeKey=true
      useTicketCache=false
      keyTab="/etc/security/keytabs/zk.service.keytab"
      principal="zookeeper/c6401.ambari.apache.org";
    };`;
    const text = [
      "java.security.auth.login.config=/conf/zookeeper_jaas.conf",
      "kerberos.removeHostFromPrincipal=true",
      "kerberos.removeRealmFromPrincipal=true",
      "security.auth_to_local=RULE:[2:$1](rm)s/.*/yarn/ DEFAULT",
    ].join("\n");
    const krb5 = "[libdefaults]\n  default_realm = EXAMPLE.COM\n";
    const { logins } = accepted(text, { "/conf/zookeeper_jaas.conf": server, "/etc/krb5.conf": krb5 });
    expect(logins.sasl).toMatchObject({
      kerberos: {
        principal: "zookeeper/c6401.ambari.apache.org@EXAMPLE.COM",
        keytab: resolve("/etc/security/keytabs/zk.service.keytab"),
      },
      naming: { defaultRealm: "EXAMPLE.COM", removeHost: true, removeRealm: true },
    });
  });

  const REALM = "[libdefaults]\ndefault_realm = R\n";
  it.each([
    ['keyTab="file:///k"', REALM, ""],
    ['keyTab="FILE:/k"', REALM, ""],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the file says so
    ['keyTab="${/}${keytab.file}"', REALM, "-Dkeytab.file=k"],
    ["", `${REALM}default_keytab_name = FILE:/none FILE:/k /other`, ""],
    ['keyTab="/k"', "includedir /krb5.d", ""],
    ['keyTab="/k"', "[LibDefaults]\n#default_realm = OLD\ndefault_realm = 'R'", ""],
    ['keyTab="/k"', `[appdefaults]\ndefault_realm = OTHER\n${REALM}`, ""],
    ['keyTab="/k"', "", "-Djava.security.krb5.realm=R -Djava.security.krb5.kdc=a:b"],
  ])("the keytab and the realm are found as in Java: %j %j %s", (option, krb5, flags) => {
    const jaas = `Server { ${KERBEROS} required useKeyTab=TRUE ${option} principal="zookeeper/h"; };`;
    const files = { "/jaas": jaas, "/etc/krb5.conf": krb5, "/krb5.d/realm.conf": REALM, "/k": "" };
    const { logins, notes } = accepted("java.security.auth.login.config=/jaas", files, { JVMFLAGS: flags });
    expect(logins.sasl).toMatchObject({
      kerberos: { principal: "zookeeper/h@R", keytab: resolve("/k") },
      naming: { defaultRealm: "R" },
    });
    expect(notes).toEqual([]);
  });

  it("a missing include of krb5.conf gets a warning on a server with Kerberos, and on no other", () => {
    const kerberos = `Server { ${KERBEROS} required useKeyTab=true keyTab="/k" principal="zookeeper/h"; };`;
    const warningsWith = (jaas: string) =>
      accepted("java.security.auth.login.config=/jaas", {
        "/jaas": jaas,
        "/etc/krb5.conf": `include /policy\n${REALM}`,
      }).warnings;
    expect(warningsWith(kerberos)).toEqual([expect.stringMatching(/permitted_enctypes.*: \/policy$/)]);
    expect(warningsWith(USERS)).toEqual([]);
  });

  it.each(["=/a b", "file:/a b", "file:///a%20b", "=file://localhost/a%20b"])(
    "the JAAS file may be named as %s",
    (name) => {
      expect(accepted(`java.security.auth.login.config=${name}`, { "/a b": USERS }).logins.sasl?.users?.size).toBe(2);
    },
  );

  it("the passwords of a JAAS file are never shown", () => {
    const input = ["java.security.auth.login.config=/jaas", "SASLAuthenticationProvider.superPassword=hunter3"];
    const configuration = accepted(input.join("\n"), { "/jaas": USERS });
    expect(configuration.logins.sasl?.users?.get("super")).toBe("hunter3");
    expect(formatConfiguration(configuration)).not.toMatch(/hunter|bobsecret/);
  });

  it("ACLs with the scheme sasl need no JAAS file", () => {
    expect(accepted(`authProvider.1=${PROVIDER}`).logins.sasl).toMatchObject({ superUsers: [], admitFailed: false });
    expect(accepted("tickTime=2000").logins.sasl).toBeUndefined();
  });

  it("an unusable JAAS file stops the start, with the reason", () => {
    const input = "java.security.auth.login.config=/jaas";
    const place = "zoo.cfg:1 | java.security.auth.login.config |";
    const server = (module: string) => ({ "/jaas": `Server { ${module}; };` });
    expect(refused(input)).toEqual([`${place} cannot be read: it does not exist`]);
    expect(refused(input, { "/jaas": 'Server { x required user_a="hunter2" }' })).toEqual([
      `${place} is not a valid JAAS file: line 1: expected ; after the last option of a login module, found }`,
    ]);
    expect(refused(input, server(`${KERBEROS} required principal="zookeeper/h@R"`))).toEqual([
      `${place} Server: a server needs a keytab to accept tickets: set useKeyTab=true and keyTab="FILE"`,
    ]);
    expect(refused(input, server(`${KERBEROS} required useKeyTab=true keyTab="/k"`))[0]).toContain("has no principal=");
    expect(refused(input, server("com.example.Ldap required"))[0]).toContain("cannot be loaded");
    expect(refused(`${input}\nsasl.serverconfig=Other\nstrictConfig=true`, { "/jaas": USERS })).toEqual([
      "zoo.cfg:2 | sasl.serverconfig | is not in the JAAS file /jaas, which has Server",
    ]);
    expect(refused("sasl.serverconfig=Other\nstrictConfig=true")).toEqual([]);
    expect(refused("sessionRequireClientSASLAuth=true")).toEqual([
      "zoo.cfg:1 | sessionRequireClientSASLAuth | needs java.security.auth.login.config, which defines the credentials",
    ]);
  });
});

describe("authentication providers and super users", () => {
  it("providers and super users may have a line each, and a provider may be a package", () => {
    const lines = [`authProvider.1=${PROVIDER}`, "authProvider.2=@example/tokens", "superUser=a", "superUser.2=b/c@D"];
    const { logins, values } = accepted(lines.join("\n"));
    expect(logins.providers).toEqual(["@example/tokens"]);
    expect(values.superUser).toEqual(["a", "b/c@D"]);
  });

  it("a Java class is refused as an authentication provider", () => {
    expect(refused("authProvider.7=com.example.Mine")[0]).toContain("a Java class cannot be loaded");
  });
});

describe("a JVM's flags", () => {
  it("JVM flags are split and unquoted as by a shell", () => {
    expect(wordsOf(`-Xmx1g -Da=1 "-Db=two words" -Dc='3 4' -Dd -De=x=y`).map(propertyOf).filter(Boolean)).toEqual([
      ["a", "1"],
      ["b", "two words"],
      ["c", "3 4"],
      ["d", ""],
      ["e", "x=y"],
    ]);
  });

  it("zoo.cfg overrides JVM flags, and flags that are no settings are ignored", () => {
    const variables = {
      SERVER_JVMFLAGS: "-Dzookeeper.superUser=a -Dzookeeper.superUser.1=b -Dcom.sun.x=1 -Djute.maxbuffer=4096",
    };
    const { values, warnings } = accepted("jute.maxbuffer=8192", {}, variables);
    expect(values).toEqual({ superUser: ["a", "b"], "jute.maxbuffer": 8192 });
    expect(warnings).toEqual([]);
  });
});
