/** For tests: three servers that accept only TLS with a SASL password, and the operator's way to them. */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { freePort, HOST } from "@rookery/testkit/ports";
import { outputOf, until } from "@rookery/testkit/process";
import { planEnsemble, rookeryCommand, type Server } from "@rookery/testkit/server";
import { onTestFinished } from "vitest";

const MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule required";
const OPERATOR_PASSWORD = "operator-secret";

/** Replaces a file atomically, as the tools that distribute secrets do. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
}

/** @param passwords - The service's entries in the servers' JAAS file. */
export async function startSecuredEnsemble(directory: string, passwords: string) {
  const certs = join(directory, "certs");
  const hosts = [1, 2, 3].flatMap((id) => ["--server", `${id}=${HOST}`]);
  await outputOf(rookeryCommand(["certs", "--dir", certs, ...hosts, "--client", "service", "--client", "ops"]));
  const jaas = join(directory, "server-jaas.conf");
  const setPasswords = (entries: string) =>
    replaceFile(jaas, `Server { ${MODULE} user_ops="${OPERATOR_PASSWORD}" ${entries}; };\n`);
  setPasswords(passwords);

  const operatorJaas = join(directory, "ops-jaas.conf");
  writeFileSync(operatorJaas, `Client { ${MODULE} username="ops" password="${OPERATOR_PASSWORD}"; };\n`);
  const properties = readFileSync(join(certs, "ops.properties"), "utf8");
  writeFileSync(join(directory, "ops.properties"), `${properties}java.security.auth.login.config=${operatorJaas}\n`);

  const servers = await planEnsemble(3, { directory });
  onTestFinished(async () => void (await Promise.all(servers.map((server) => server.discard()))));
  const adminPorts = new Map<Server, number>();
  for (const [at, server] of servers.entries()) {
    adminPorts.set(server, await freePort());
    const stores = ["ssl", "ssl.quorum"].flatMap((prefix) => [
      [`${prefix}.keyStore.location`, join(certs, `server-${at + 1}.pem`)],
      [`${prefix}.trustStore.location`, join(certs, "ca.pem")],
    ]);
    server.configure({
      ...Object.fromEntries(stores),
      clientPort: undefined,
      clientPortAddress: undefined,
      secureClientPort: server.port,
      secureClientPortAddress: HOST,
      sslQuorum: true,
      "java.security.auth.login.config": jaas,
      sessionRequireClientSASLAuth: true,
      "admin.enableServer": true,
      "admin.serverPort": adminPorts.get(server),
    });
    server.start();
  }

  const ask = (server: Server, path: string) => fetch(`http://${HOST}:${adminPorts.get(server)}${path}`);
  const isReady = async (server: Server) => (await ask(server, "/readyz").catch(() => undefined))?.ok === true;
  const monitor = async (server: Server) =>
    (await (await ask(server, "/commands/monitor")).json()) as Readonly<Record<string, unknown>>;
  /** Resolves when all servers are ready, and each knows that one may fail. */
  const healthy = () =>
    until(
      "three healthy servers",
      servers.map((server) => server.process),
      async () =>
        (await Promise.all(servers.map(isReady))).every(Boolean) &&
        (await Promise.all(servers.map(monitor))).every((metrics) => metrics.failure_tolerance === 1),
    );
  await healthy();

  const addresses = servers.map(({ address }) => address).join();
  const pem = readFileSync(join(certs, "ops.pem"));
  const tls = { ca: readFileSync(join(certs, "ca.pem")), key: pem, cert: pem };
  const sasl = { user: "ops", password: OPERATOR_PASSWORD };
  const acl = ["service", "ops"].map((id) => ({ scheme: "sasl", id, perms: 31 }));
  return {
    servers,
    addresses,
    certs,
    setPasswords,
    isReady,
    monitor,
    healthy,
    /** A client with the operator's certificate, and by default with the operator's password. */
    connect: (options: Parameters<typeof connect>[1] = {}) => connect(addresses, { tls, sasl, acl, ...options }),
  };
}
