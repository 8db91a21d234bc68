/** For each client configuration: as whom do zkCli and `rookery shell` get into ZooKeeper? */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: JAAS files refer to system properties
import { run } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { expect, it } from "vitest";
import {
  ALIAS,
  DIRECTORY,
  JAVA,
  KRB5_CONF,
  kerberosSection,
  kerberosTool,
  keytabOf,
  OTHER_SERVICE,
  SERVICE,
  SESSION_KEYS,
  serve,
  USERS,
  useRealms,
  write,
} from "./stand.ts";

useRealms();

const client = (principal: string, options?: string) => kerberosSection("Client", principal, options);
const CACHE = `useTicketCache=true ticketCache="${DIRECTORY}/tickets"`;
const CACHED = `Client { com.sun.security.auth.module.Krb5LoginModule required doNotPrompt=true ${CACHE}; };`;

const krb5 = (name: string, line: string) =>
  `java.security.krb5.conf=${write(`${name}.conf`, `include ${DIRECTORY}/realms.conf\n[libdefaults]\n${line}\n`)}`;

/** The JAAS file, system properties, and who gets in. */
const ROWS: Readonly<Record<string, readonly [jaas: string, properties: readonly string[], gets: string | undefined]>> =
  {
    "a keytab": [client(USERS.alice), [], USERS.alice],
    "a keytab in a property, and no realm": [
      client("alice", 'keyTab="${k}"'),
      [`k=${keytabOf(USERS.alice)}`],
      USERS.alice,
    ],
    "a ticket cache": [CACHED, [], USERS.kafka],
    "a ticket cache before a missing keytab": [
      client(USERS.kafka, `${CACHE} storeKey=false keyTab="${DIRECTORY}/none"`),
      [],
      USERS.kafka,
    ],
    "a user of a trusted realm": [client(USERS.bob), [], USERS.bob],
    "a user two realms away": [client(USERS.carol), [], USERS.carol],
    "a user of a sibling domain": [client(USERS.sibling), [], USERS.sibling],
    "a path that only the client's [capaths] has": [client(USERS.outsider), [], USERS.outsider],
    "a referral to the server's realm": [
      client(USERS.bob),
      [krb5("corp", "default_realm = CORP.TEST"), "zookeeper.server.principal=zookeeper/alias.home.test"],
      USERS.bob,
    ],
    "a session key that the client does not permit": [
      client(USERS.alice),
      [krb5("aes", "default_tgs_enctypes = aes256-cts"), `zookeeper.server.principal=${SESSION_KEYS["aes128-cts"]}`],
      undefined,
    ],
    "the server's alias": [client(USERS.alice), [`zookeeper.server.principal=${ALIAS}`], USERS.alice],
    "another service": [client(USERS.alice), [`zookeeper.server.principal=${OTHER_SERVICE}`], undefined],
    "another section": [kerberosSection("Ops", USERS.alice), ["zookeeper.sasl.clientconfig=Ops"], USERS.alice],
    "a section that is missing": [client(USERS.alice), ["zookeeper.sasl.clientconfig=Ops"], undefined],
  };

it("both shells get in as the same user with each configuration", { timeout: 900_000 }, async () => {
  kerberosTool("kinit", ["-c", `${DIRECTORY}/tickets`, "-kt", keytabOf(USERS.kafka), USERS.kafka]);
  const properties = ["zookeeper.sessionRequireClientSASLAuth=true"];
  const port = await serve("zookeeper", { jaas: kerberosSection("Server", SERVICE), properties });
  // The address resolves back to localhost, which is the host of the server's principal.
  const words = ["-server", `127.0.0.1:${port}`, "whoami"];
  const userIn = ({ stdout }: { readonly stdout: string }) => /^sasl: (.*)/m.exec(stdout)?.[1];
  for (const [name, [jaas, own, gets]] of Object.entries(ROWS)) {
    const files = [
      `java.security.krb5.conf=${KRB5_CONF}`,
      `java.security.auth.login.config=${write("client.conf", jaas)}`,
    ];
    const flags = [...files, ...own].map((property) => `-D${property}`);
    const zkCli = userIn(await run([...JAVA, ...flags, "org.apache.zookeeper.ZooKeeperMain", ...words]));
    const shell = userIn(await run(rookeryCommand(["shell", ...words]), { env: { CLIENT_JVMFLAGS: flags.join(" ") } }));
    expect.soft({ zkCli, shell }, name).toEqual({ zkCli: gets, shell: gets });
  }
});
