/** Realms with their KDCs, and a server of either kind on the files of a test. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { freePort } from "@rookery/testkit/ports";
import { type Process, start, until } from "@rookery/testkit/process";
import { fourLetterWord, rookeryCommand } from "@rookery/testkit/server";
import { afterAll, beforeAll, onTestFinished } from "vitest";

export type Target = "zookeeper" | "rookery";

export const DIRECTORY = mkdtempSync(join(tmpdir(), "rookery-authentication-"));
export const KRB5_CONF = join(DIRECTORY, "krb5.conf");
const KDC_CONF = join(DIRECTORY, "kdc.conf");
export const JAVA = [
  "java",
  "-Xmx128m",
  "-XX:TieredStopAtLevel=1",
  "-XX:+UseSerialGC",
  "-cp",
  `${process.env.INTEROP_JARS}/*`,
] as const;
export const SERVICE = "zookeeper/localhost@HOME.TEST";
/** It has the key of `SERVICE`, as the names of one account have in Active Directory. */
export const ALIAS = "zookeeper/alias.home.test@HOME.TEST";
export const OTHER_SERVICE = "zookeeper/other.home.test@HOME.TEST";
export const USERS = {
  alice: "alice@HOME.TEST",
  kafka: "kafka/h1.home.test@HOME.TEST",
  bob: "bob@CORP.TEST",
  namesake: "alice@CORP.TEST",
  carol: "carol@FAR.TEST",
  sibling: "dave@EU.TEST",
  outsider: "erin@AWAY.TEST",
} as const;
/** They have the key of `SERVICE` too, and their tickets have these session keys. */
export const SESSION_KEYS = {
  "aes128-cts": "zookeeper/aes128.home.test@HOME.TEST",
  "arcfour-hmac": "zookeeper/rc4.home.test@HOME.TEST",
} as const;
const REALMS = ["HOME.TEST", "CORP.TEST", "FAR.TEST", "TEST", "EU.TEST", "AWAY.TEST"];
/** The realm of the users, and the realm that trusts it. */
const TRUSTS = ["CORP.TEST HOME.TEST", "FAR.TEST CORP.TEST", "AWAY.TEST CORP.TEST", "EU.TEST TEST", "TEST HOME.TEST"];
export const capaths = (from: string, through: string) => `[capaths]\n${from} = {\nHOME.TEST = ${through}\n}\n`;

export function write(name: string, content: string | Buffer): string {
  const path = join(DIRECTORY, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

export const keytabOf = (principal: string) => join(DIRECTORY, `${principal.replace("/", "_")}.keytab`);

export function kerberosTool(program: string, words: readonly string[], input = ""): void {
  const env = { ...process.env, KRB5_CONFIG: KDC_CONF, KRB5_KDC_PROFILE: KDC_CONF };
  execFileSync(program, words, { env, input, stdio: "pipe" });
}

function kadmin(realm: string, ...lines: readonly string[]): void {
  kerberosTool("kadmin.local", ["-r", realm], `${lines.join("\n")}\n`);
}

/**
 * Runs the KDCs for the tests of a file. `realms.conf` names them, and `krb5.conf` adds the default realm and paths.
 */
export function useRealms(): void {
  const kdcs: Process[] = [];
  afterAll(async () => {
    await Promise.all(kdcs.map((kdc) => kdc.kill()));
    rmSync(DIRECTORY, { recursive: true });
  });
  beforeAll(async () => {
    // The KDCs use only TCP: the test kit holds the UDP port of each number that it gives out.
    let text =
      "[libdefaults]\nudp_preference_limit = 1\ndns_lookup_kdc = false\ndns_lookup_realm = false\nrdns = false\n[realms]\n";
    for (const realm of REALMS) {
      const place = `127.0.0.1:${await freePort()}`;
      const files = `database_name = ${DIRECTORY}/${realm}\nkey_stash_file = ${DIRECTORY}/${realm}.stash`;
      const options = "reject_bad_transit = false\nhost_based_services = zookeeper";
      text += `${realm} = {\nkdc = ${place}\nkdc_listen = ""\nkdc_tcp_listen = ${place}\n${files}\n${options}\n}\n`;
    }
    write("realms.conf", text);
    const home = `[libdefaults]\ndefault_realm = HOME.TEST\n${text}${capaths("FAR.TEST", "CORP.TEST")}`;
    write("krb5.conf", `${home}${capaths("AWAY.TEST", "CORP.TEST")}`);
    // The KDCs know no path for EU.TEST and AWAY.TEST. Like Active Directory, they issue those tickets unchecked.
    const weak = "[libdefaults]\nallow_rc4 = true\npermitted_enctypes = aes rc4\n";
    write("kdc.conf", `${weak}${home}${capaths("EU.TEST", ".")}[domain_realm]\n.home.test = HOME.TEST\n`);
    const trusts = TRUSTS.map((pair) => `krbtgt/${pair.split(" ").reverse().join("@")}`);
    const aliases = [SERVICE, ALIAS, ...Object.values(SESSION_KEYS)];
    const principals = [...aliases, OTHER_SERVICE, ...Object.values(USERS)];
    for (const realm of REALMS) {
      kerberosTool("kdb5_util", ["create", "-s", "-r", realm, "-P", "master"]);
      const own = principals.filter((principal) => principal.endsWith(`@${realm}`));
      const key = (one: string) => (aliases.includes(one) ? "-pw shared -e aes256-cts:onlyrealm" : "-randkey");
      const sessionKeys = realm === "HOME.TEST" ? Object.entries(SESSION_KEYS) : [];
      kadmin(
        realm,
        ...trusts.filter((trust) => trust.split(/[/@]/).includes(realm)).map((trust) => `addprinc -pw trust ${trust}`),
        ...own.flatMap((one) => [`addprinc ${key(one)} ${one}`, `ktadd -k ${keytabOf(one)} -norandkey ${one}`]),
        ...sessionKeys.map(([type, service]) => `setstr ${service} session_enctypes ${type}`),
      );
      const kdc = start(["krb5kdc", "-n", "-r", realm], {
        env: { KRB5_CONFIG: KDC_CONF, KRB5_KDC_PROFILE: KDC_CONF },
      });
      kdcs.push(kdc);
      await kdc.waitFor(/starting/, { stream: "stderr" });
    }
  });
}

export function kerberosSection(name: string, principal: string, options = `keyTab="${keytabOf(principal)}"`): string {
  const module = "com.sun.security.auth.module.Krb5LoginModule required";
  return `${name} { ${module} useKeyTab=true storeKey=true doNotPrompt=true principal="${principal}" ${options}; };\n`;
}

export interface SetUp {
  readonly jaas?: string;
  /** Replaces krb5.conf. The KDCs are added. */
  readonly krb5?: string;
  /** Lines of zoo.cfg. */
  readonly lines?: readonly string[];
  /** System properties, as `name=value`. */
  readonly properties?: readonly string[];
  readonly hasTls?: boolean;
}

/** Resolves with the client port, which is the secure one if there is TLS. Undefined if the server does not start. */
export async function serve(target: Target, setUp: SetUp): Promise<number | undefined> {
  const { jaas, krb5, lines = [], properties = [], hasTls = false } = setUp;
  const port = await freePort();
  const securePort = await freePort();
  const tls = [
    `secureClientPort=${securePort}`,
    "secureClientPortAddress=127.0.0.1",
    "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
  ];
  const common = [`dataDir=${DIRECTORY}/${port}/data`, `clientPort=${port}`, "clientPortAddress=127.0.0.1"];
  const sasl = "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider";
  const all = [...common, "admin.enableServer=false", "preAllocSize=4096", sasl, ...(hasTls ? tls : []), ...lines];
  const config = write(`${port}/zoo.cfg`, all.map((line) => line.replaceAll("\\", "\\\\")).join("\n"));
  const conf = krb5 === undefined ? KRB5_CONF : write(`${port}/krb5.conf`, `include ${DIRECTORY}/realms.conf\n${krb5}`);
  const flags = [
    `java.security.krb5.conf=${conf}`,
    ...(jaas === undefined ? [] : [`java.security.auth.login.config=${write(`${port}/jaas.conf`, jaas)}`]),
    ...properties,
  ].map((property) => `-D${property}`);
  // ZooKeeper accepts passwords only outside its FIPS mode.
  const passwords = jaas?.includes("DigestLoginModule") ? ["-Dzookeeper.fips-mode=false"] : [];
  const server =
    target === "zookeeper"
      ? start([...JAVA, ...passwords, ...flags, "org.apache.zookeeper.server.quorum.QuorumPeerMain", config])
      : start(rookeryCommand(["serve", "--config", config]), { env: { SERVER_JVMFLAGS: flags.join(" ") } });
  onTestFinished(async () => void (await server.kill()));
  const isSettled = async () => !server.isRunning || /^Mode: /m.test(await fourLetterWord(port, "srvr", 2000));
  await until(`${target} to serve or to stop`, [], isSettled);
  if (!server.isRunning) return undefined;
  return hasTls ? securePort : port;
}
