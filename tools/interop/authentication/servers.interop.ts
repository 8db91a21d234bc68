/** For each row: does the server start, who gets in, and under which identity? */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: JAAS files refer to system properties
import { execFileSync } from "node:child_process";
import { copyFileSync, readFileSync, rmSync, truncateSync, utimesSync } from "node:fs";
import { type ConnectOptions, connect, isCoordinationError } from "@rookery/client";
import { type Credential, createAuthority, issue, pemPair, readKeyStore, toPem } from "@rookery/credentials";
import { fromKdc, GssapiCaller, Keytab } from "@rookery/credentials/internal";
import { expect, it } from "vitest";
import {
  ALIAS,
  capaths,
  DIRECTORY,
  KRB5_CONF,
  kerberosSection,
  keytabOf,
  OTHER_SERVICE,
  SERVICE,
  SESSION_KEYS,
  type SetUp,
  serve,
  type Target,
  USERS,
  useRealms,
  write,
} from "./stand.ts";

useRealms();

const days = (from: number, to: number) => ({
  from: new Date(Date.now() + from * 86_400_000),
  to: new Date(Date.now() + to * 86_400_000),
});
const authority = createAuthority({ commonName: "ca", ...days(-900, 900) });
const strangeAuthority = createAuthority({ commonName: "other", ...days(-900, 900) });

function withTicket(principal: string, service = SERVICE, lateMs = 0): ConnectOptions {
  // The client may ask for RC4, so that the server decides.
  const krb5Conf = write("client.conf", `include ${KRB5_CONF}\n[libdefaults]\nallow_weak_crypto = true\n`);
  const fetch = fromKdc({ keytab: new Keytab(keytabOf(principal), principal), krb5Conf }, Date.now);
  const begin = async () => new GssapiCaller(await fetch(service), Date.now() - lateMs);
  return { sasl: { mechanism: "GSSAPI", begin } };
}

function withCertificate(by: Credential, validity = days(-1, 9)): ConnectOptions {
  const own = issue(by, { commonName: "ann", organization: "Example", ...validity });
  return { tls: { ca: readFileSync(`${DIRECTORY}/servers.pem`), ...pemPair(own) } };
}

const CLIENTS = {
  anonymous: () => ({}),
  digest: () => ({ auth: [{ scheme: "digest", credentials: "ann:secret" }] }),
  password: () => ({ sasl: { user: "ann", password: "secret" } }),
  "wrong password": () => ({ sasl: { user: "ann", password: "guess" } }),
  "mail address": () => ({ sasl: { user: "ann@example.org", password: "secret" } }),
  alice: () => withTicket(USERS.alice),
  kafka: () => withTicket(USERS.kafka),
  bob: () => withTicket(USERS.bob),
  namesake: () => withTicket(USERS.namesake),
  carol: () => withTicket(USERS.carol),
  sibling: () => withTicket(USERS.sibling),
  outsider: () => withTicket(USERS.outsider),
  "alice with AES-128": () => withTicket(USERS.alice, SESSION_KEYS["aes128-cts"]),
  "alice with RC4": () => withTicket(USERS.alice, SESSION_KEYS["arcfour-hmac"]),
  "alice a minute late": () => withTicket(USERS.alice, SERVICE, 60_000),
  "alice ten minutes late": () => withTicket(USERS.alice, SERVICE, 600_000),
  "alice by the alias": () => withTicket(USERS.alice, ALIAS),
  "alice for another service": () => withTicket(USERS.alice, OTHER_SERVICE),
  certificate: () => withCertificate(authority),
  "expired certificate": () => withCertificate(authority, days(-9, -1)),
  "strange certificate": () => withCertificate(strangeAuthority),
} satisfies Record<string, () => ConnectOptions>;
type Client = keyof typeof CLIENTS;

/** The identities of a client that may read, other than its address. */
async function identityOf(port: number, client: Client): Promise<string> {
  const options: ConnectOptions = CLIENTS[client]();
  try {
    // A TLS port gives no reason, so a refusal shows only as a timeout.
    await using session = await connect(`127.0.0.1:${port}`, {
      ...options,
      connectTimeoutMs: options.tls ? 15_000 : 60_000,
    });
    await session.exists("/");
    const identities = (await session.whoAmI()).filter(({ scheme }) => scheme !== "ip");
    return identities.map(({ scheme, id }) => `${scheme}:${id}`).join(" ") || "anonymous";
  } catch (error) {
    // A ticket that this client could not get says nothing about the server.
    if (!isCoordinationError(error) || /cannot authenticate to/.test(error.message)) throw error;
    return REFUSED;
  }
}

const REFUSED = "refused";
const NO_START = "no start";
type Answers = Partial<Record<Client, string>> | typeof NO_START;

interface Row extends SetUp {
  /** Makes files before the start. */
  readonly before?: () => unknown;
  /** Changes files after alice or ann has got in. */
  readonly change?: (port: number) => unknown;
  readonly gets: Answers;
  /** The title in DIFFERENCES.md, and what Rookery answers instead. */
  readonly differs?: readonly [title: string, rookery: Answers];
}

const ALICE = { alice: `sasl:${USERS.alice}` };
const KEYTAB = keytabOf(SERVICE);
const jaas = kerberosSection("Server", SERVICE);
const withOptions = (options: string, principal = SERVICE) => kerberosSection("Server", principal, options);
const users = (options: string) =>
  `Server { org.apache.zookeeper.server.auth.DigestLoginModule required ${options}; };`;
const ANN = users('user_ann="secret"');
const SHORT = ["kerberos.removeHostFromPrincipal=true", "kerberos.removeRealmFromPrincipal=true"];
const rules = (text: string) => ({ jaas, lines: [...SHORT, `security.auth_to_local=${text}`] });
const realmIn = (krb5: string) => ({
  jaas: withOptions(`keyTab="${KEYTAB}"`, "zookeeper/localhost"),
  krb5,
  lines: SHORT,
});
const REQUIRED = "zookeeper.sessionRequireClientSASLAuth=true";
const HOME = "[libdefaults]\ndefault_realm = HOME.TEST\n";
const INVALID = "An invalid security setting";
const SLIP = "A mistake in a protective setting";

/** A row in which the keytab changes while the server runs. */
function changing(change: (keytab: string) => void): Omit<Row, "gets"> {
  const keytab = `${DIRECTORY}/changing.keytab`;
  return {
    jaas: withOptions(`keyTab="${keytab}"`),
    before() {
      copyFileSync(KEYTAB, keytab);
      // Java compares the times of modification.
      utimesSync(keytab, 1000, 1000);
    },
    async change(port) {
      expect(await identityOf(port, "alice")).toBe(ALICE.alice);
      change(keytab);
    },
  };
}

/** A row whose key store has a self-signed certificate for each range of days, in this order. */
function keyStore(type: "PKCS12" | "JKS", ...validities: readonly [from: number, to: number][]): Omit<Row, "gets"> {
  const store = `${DIRECTORY}/server.${type.toLowerCase()}`;
  const trust = [`ssl.trustStore.location=${DIRECTORY}/ca.pem`, "ssl.trustStore.type=PEM"];
  return {
    hasTls: true,
    lines: [`ssl.keyStore.location=${store}`, `ssl.keyStore.type=${type}`, "ssl.keyStore.password=changeit", ...trust],
    async before() {
      write("ca.pem", toPem(authority.certificate));
      rmSync(store, { force: true });
      for (const [at, [from, to]] of validities.entries()) {
        const key = `-alias key-${at} -dname CN=server-${at} -keyalg RSA -ext san=ip:127.0.0.1 -storepass changeit -keypass changeit`;
        const validity = `-startdate ${from < 0 ? from : `+${from}`}d -validity ${to - from}`;
        execFileSync(
          "keytool",
          ["-genkeypair", "-keystore", store, "-storetype", type, ...`${key} ${validity}`.split(" ")],
          { stdio: "pipe" },
        );
      }
      const { entries } = await readKeyStore(readFileSync(store), "changeit");
      write("servers.pem", entries.flatMap(({ chain }) => chain.map(toPem)).join(""));
    },
  };
}
const BY_CERTIFICATE = { certificate: "x509:CN=ann,O=Example" };

const ROWS: Readonly<Record<string, Row>> = {
  "realms: no rules": {
    jaas,
    gets: {
      ...ALICE,
      anonymous: "anonymous",
      kafka: `sasl:${USERS.kafka}`,
      bob: `sasl:${USERS.bob}`,
      carol: `sasl:${USERS.carol}`,
      "alice by the alias": ALICE.alice,
      "alice for another service": REFUSED,
      password: REFUSED,
    },
  },
  "realms: only local users lose their realm": {
    jaas,
    lines: SHORT,
    properties: [REQUIRED],
    gets: { anonymous: REFUSED, alice: "sasl:alice", kafka: "sasl:kafka", namesake: `sasl:${USERS.namesake}` },
  },
  "realms: the default realm is not the server's": {
    jaas,
    krb5: "[libdefaults]\ndefault_realm = CORP.TEST\n[domain_realm]\nlocalhost = HOME.TEST\n",
    lines: SHORT,
    gets: { ...ALICE, namesake: "sasl:alice" },
  },
  "realms: unchecked paths through the parent domain and in [capaths]": {
    jaas,
    gets: { sibling: `sasl:${USERS.sibling}`, outsider: `sasl:${USERS.outsider}` },
  },
  "realms: unchecked paths that krb5.conf does not allow": {
    jaas,
    krb5: `${HOME}${capaths("EU.TEST", ".")}`,
    gets: { carol: `sasl:${USERS.carol}`, sibling: `sasl:${USERS.sibling}`, outsider: `sasl:${USERS.outsider}` },
    differs: ["Paths between Kerberos realms", { carol: `sasl:${USERS.carol}`, sibling: REFUSED, outsider: REFUSED }],
  },
  "rules: a quoted realm": {
    ...rules(String.raw`RULE:[1:$1@$0](.*@\QCORP.TEST\E$)s/@\QCORP.TEST\E$// DEFAULT`),
    gets: { alice: "sasl:alice", bob: "sasl:bob", carol: `sasl:${USERS.carol}` },
  },
  "rules: the whole match, and no DEFAULT": {
    ...rules("RULE:[1:$1]s/.+/user-$0/"),
    gets: { alice: "sasl:user-alice", bob: "sasl:user-bob", kafka: `sasl:${USERS.kafka}` },
    differs: [
      "Kerberos principals that no rule fits",
      { alice: "sasl:user-alice", bob: "sasl:user-bob", kafka: REFUSED },
    ],
  },
  "rules: a result that is not simple": {
    ...rules("RULE:[1:$1@$0]s/CORP/HOME/ DEFAULT"),
    gets: { namesake: `sasl:${USERS.namesake}` },
  },
  "rules: one that cannot be translated": {
    ...rules("RULE:[1:$1]s/(?x)a/e/"),
    gets: { alice: "sasl:elice" },
    differs: ["Patterns of auth_to_local", NO_START],
  },
  "rules: a malformed one": { ...rules("RULE:[1:$1]s/a/b"), gets: { alice: REFUSED }, differs: [INVALID, NO_START] },

  "keytab: a URL": { jaas: withOptions(`keyTab="file://${KEYTAB}"`), gets: ALICE },
  "keytab: with its type, and TRUE": { jaas: withOptions(`keyTab="FILE:${KEYTAB}" useKeyTab=TRUE`), gets: ALICE },
  "keytab: in system properties": {
    jaas: withOptions('keyTab="${directory}${/}${name}"'),
    properties: [`directory=${DIRECTORY}`, `name=${KEYTAB.slice(DIRECTORY.length + 1)}`],
    gets: ALICE,
  },
  "keytab: the default of krb5.conf": {
    jaas: withOptions(""),
    krb5: `${HOME}default_keytab_name = FILE:${KEYTAB}\n`,
    gets: ALICE,
  },
  "keytab: in the home directory": {
    jaas: withOptions(""),
    before: () => write("home/krb5.keytab", readFileSync(KEYTAB)),
    properties: [`user.home=${DIRECTORY}/home`],
    gets: ALICE,
  },
  "keytab: with the keys of another service too": {
    jaas: withOptions(`keyTab="${DIRECTORY}/both.keytab"`),
    before: () =>
      write("both.keytab", Buffer.concat([readFileSync(keytabOf(OTHER_SERVICE)), readFileSync(KEYTAB).subarray(2)])),
    gets: { ...ALICE, "alice for another service": REFUSED },
  },
  "keytab: missing": { jaas: withOptions(`keyTab="${DIRECTORY}/none"`), gets: NO_START },
  "keytab: of another principal": { jaas: withOptions(`keyTab="${keytabOf(OTHER_SERVICE)}"`), gets: NO_START },
  "keytab: the key is removed": {
    ...changing((keytab) => copyFileSync(keytabOf(OTHER_SERVICE), keytab)),
    gets: { alice: REFUSED },
  },
  "keytab: the file is deleted": { ...changing(rmSync), gets: { alice: REFUSED } },
  "keytab: the file is emptied": { ...changing((keytab) => truncateSync(keytab, 0)), gets: { alice: REFUSED } },
  "keytab: the file is cut off": { ...changing((keytab) => truncateSync(keytab, 30)), gets: ALICE },
  "keytab: the file is overwritten": { ...changing(() => write("changing.keytab", "revoked\n")), gets: ALICE },

  "krb5.conf: the realm in an included directory": {
    ...realmIn(`includedir ${DIRECTORY}/conf.d\n`),
    before: () => [write("conf.d/realm.conf", HOME), write("conf.d/a.conf~", HOME.replace("HOME", "OLD"))],
    gets: { alice: "sasl:alice" },
  },
  "krb5.conf: the realm in quotes, below comments and another section": {
    ...realmIn(
      '[appdefaults]\ndefault_realm = CORP.TEST\n[LibDefaults]\n; default_realm = OLD\ndefault_realm = "HOME.TEST"\n',
    ),
    gets: { alice: "sasl:alice", namesake: `sasl:${USERS.namesake}` },
  },
  "krb5.conf: the realm and the principal in system properties": {
    jaas: withOptions(`keyTab="${KEYTAB}" isInitiator=false`, "nobody"),
    krb5: "",
    lines: SHORT,
    properties: [
      "java.security.krb5.realm=HOME.TEST",
      "java.security.krb5.kdc=127.0.0.1",
      "sun.security.krb5.principal=zookeeper/localhost",
    ],
    gets: { alice: "sasl:alice" },
  },

  "krb5.conf: permitted_enctypes": {
    jaas,
    krb5: `${HOME}permitted_enctypes = aes256-cts-hmac-sha1-96\nallow_weak_crypto = true\n`,
    gets: { ...ALICE, "alice with AES-128": REFUSED, "alice with RC4": REFUSED },
  },
  "krb5.conf: permitted_enctypes with RC4": {
    jaas,
    krb5: `${HOME}permitted_enctypes = aes256-cts aes128-cts rc4-hmac\nallow_weak_crypto = true\n`,
    gets: { "alice with AES-128": ALICE.alice, "alice with RC4": ALICE.alice },
  },
  "krb5.conf: allow_weak_crypto is off": {
    jaas,
    krb5: `${HOME}permitted_enctypes = aes256-cts rc4-hmac\nallow_weak_crypto = false\n`,
    gets: { ...ALICE, "alice with RC4": REFUSED },
  },
  "krb5.conf: no policy": {
    jaas,
    gets: { "alice a minute late": ALICE.alice, "alice ten minutes late": REFUSED, "alice with RC4": REFUSED },
  },
  "krb5.conf: a small clockskew": {
    jaas,
    krb5: `${HOME}clockskew = 45\n`,
    gets: { ...ALICE, "alice a minute late": REFUSED },
  },
  "krb5.conf: a large clockskew": {
    jaas,
    krb5: `${HOME}clockskew = 900\n`,
    gets: { "alice ten minutes late": ALICE.alice },
  },

  "JAAS: passwords": {
    jaas: users('user_ann="secret" "user_ann@example.org"="secret"'),
    properties: [REQUIRED],
    gets: {
      anonymous: REFUSED,
      password: "sasl:ann",
      "wrong password": REFUSED,
      "mail address": "sasl:ann@example.org",
    },
  },
  "JAAS: a password in a system property": {
    jaas: users('user_ann="${ann}"'),
    properties: ["ann=secret", REQUIRED],
    gets: { anonymous: REFUSED, password: "sasl:ann" },
  },
  "JAAS: a system property that is not set": {
    jaas: users('user_ann="${ann}"'),
    properties: [REQUIRED],
    gets: NO_START,
  },
  "JAAS: a system property that is empty": { jaas: users('user_ann="${ann}"'), properties: ["ann="], gets: NO_START },
  "JAAS: a syntax error": { jaas: ANN.slice(0, -4), properties: [REQUIRED], gets: NO_START },
  "JAAS: a file that is missing": { properties: [`java.security.auth.login.config=${DIRECTORY}/none`], gets: NO_START },
  "JAAS: a named section that is missing": {
    jaas: ANN,
    properties: ["zookeeper.sasl.serverconfig=Other"],
    gets: { anonymous: "anonymous", password: REFUSED },
    differs: [SLIP, NO_START],
  },
  "JAAS: no section for the clients that must authenticate": {
    jaas: ANN.replace("Server", "Other"),
    properties: [REQUIRED],
    gets: { anonymous: REFUSED, password: REFUSED },
    differs: [INVALID, NO_START],
  },
  "JAAS: a user is removed while the server runs": {
    before: () => write("changing.conf", ANN),
    properties: [`java.security.auth.login.config=${DIRECTORY}/changing.conf`, "zookeeper.fips-mode=false"],
    async change(port) {
      write("changing.conf", users('user_ben="other"'));
      // ZooKeeper never notices, so this wait must end by itself.
      for (let left = 20; left > 0 && (await identityOf(port, "password")) !== REFUSED; left--)
        await new Promise((resolve) => setTimeout(resolve, 500));
    },
    gets: { password: "sasl:ann" },
    differs: ["A changed JAAS file", { password: REFUSED }],
  },

  "settings: a required scheme": {
    lines: ["enforce.auth.enabled=true", "enforce.auth.schemes=digest"],
    gets: { anonymous: REFUSED, digest: "digest:ann" },
    differs: ["Requiring digest or ip", NO_START],
  },
  "settings: an unknown scheme": {
    lines: ["enforce.auth.enabled=true", "enforce.auth.schemes=Digest"],
    gets: NO_START,
  },
  "settings: faults in what is not used": {
    jaas: `${ANN}\nClient { no.such.Module required; };`,
    lines: ["quorum.auth.enableSasl=true"],
    gets: { anonymous: "anonymous", password: "sasl:ann" },
  },
  "settings: an empty switch": {
    jaas: ANN,
    lines: ["sessionRequireClientSASLAuth="],
    gets: { anonymous: "anonymous" },
    differs: [SLIP, NO_START],
  },
  "settings: a system property's name in zoo.cfg": {
    jaas: ANN,
    lines: ["zookeeper.allowSaslFailedClients=true"],
    gets: { "wrong password": REFUSED },
    differs: ["Lines that ZooKeeper ignores", NO_START],
  },
  "settings: a misspelt value": {
    jaas: ANN,
    properties: ["zookeeper.sessionRequireClientSASLAuth=yes"],
    gets: { anonymous: "anonymous" },
    differs: [SLIP, NO_START],
  },
  "settings: a misspelt key": {
    jaas: ANN,
    lines: ["sessionRequireClientSaslAuth=true"],
    gets: { anonymous: "anonymous" },
    differs: [SLIP, NO_START],
  },

  "key store: one key": {
    ...keyStore("PKCS12", [-1, 9]),
    gets: { ...BY_CERTIFICATE, "expired certificate": REFUSED, "strange certificate": REFUSED },
  },
  "key store: an expired key first": { ...keyStore("PKCS12", [-400, -35], [-1, 9]), gets: BY_CERTIFICATE },
  "key store: a valid key between a future and an expired one": {
    ...keyStore("JKS", [5, 400], [-1, 9], [-400, -35]),
    gets: BY_CERTIFICATE,
  },
};

async function answersOf(target: Target, row: Row): Promise<Answers> {
  await row.before?.();
  const port = await serve(target, row);
  if (port === undefined) return NO_START;
  await row.change?.(port);
  const answers: Answers = {};
  const clients = row.gets === NO_START ? ["anonymous" as const] : (Object.keys(row.gets) as Client[]);
  for (const client of clients) answers[client] = await identityOf(port, client);
  return answers;
}

const DIFFERENCES = readFileSync(new URL("../../behaviour/DIFFERENCES.md", import.meta.url), "utf8");

it.each(Object.entries(ROWS))("%s", async (_, row) => {
  const [title, rookery = row.gets] = row.differs ?? [];
  const seen = { zookeeper: await answersOf("zookeeper", row), rookery: await answersOf("rookery", row) };
  expect(seen).toEqual({ zookeeper: row.gets, rookery });
  if (title !== undefined) expect(DIFFERENCES.includes(`| **${title}** |`), title).toBe(true);
});
