/**
 * `rookery certs`: generates a test CA, and certificates for servers and clients. It also writes the lines for zoo.cfg
 * and for Java's clients. A second run renews the certificates and keeps the CA. For production, use your
 * organisation's CA.
 */

import { createPrivateKey, randomBytes, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import type { CertificateOptions, Credential } from "@rookery/credentials";
import { makeDirectory, replaceFile } from "@rookery/storage/internal";
import picocolors from "picocolors";
import { INVALID_INVOCATION } from "../exit-codes.ts";

export interface CertsRequest {
  readonly dir: string;
  /** Names and addresses of a standalone server. */
  readonly hosts: readonly string[];
  /** The servers of an ensemble, each as `N=host`. More names of the same server follow behind commas. */
  readonly servers: readonly string[];
  readonly clients: readonly string[];
  readonly days: number;
}

export const CERTS_DAYS_MAX = 3650;
const ORGANIZATION = "Rookery trial";
const DAY_MS = 86_400_000;
const OWN_HOSTS = ["localhost", "127.0.0.1", "::1"];

type CredentialsModule = typeof import("@rookery/credentials");

/** One certificate, and the files that hold it. */
interface IssuedCertificate {
  readonly what: string;
  readonly files: readonly string[];
}

/** Resolves to the exit code. */
export async function certs(request: CertsRequest): Promise<number> {
  const servers = request.servers.map((text) => /^(\d{1,3})=([^\s,]+(?:,[^\s,]+)*)$/.exec(text));
  const wrong =
    request.servers.find((_, at) => servers[at] === null) ?? request.clients.find((name) => !isFileName(name));
  if (wrong !== undefined) {
    process.stderr.write(
      `rookery: ${wrong} is neither N=HOST, for a server, nor a client name of letters, digits, - and _\n`,
    );
    return INVALID_INVOCATION;
  }
  const directory = resolve(request.dir);
  try {
    const members = servers.flatMap((match) =>
      match === null ? [] : [{ id: match[1] ?? "", hosts: (match[2] ?? "").split(",") }],
    );
    printSummary(directory, await issueAll(directory, request, members));
    return 0;
  } catch (error) {
    process.stderr.write(`rookery: cannot create certificates in ${directory}: ${(error as Error).message}\n`);
    return 1;
  }
}

interface Member {
  readonly id: string;
  readonly hosts: readonly string[];
}

async function issueAll(
  directory: string,
  { hosts, clients, days }: CertsRequest,
  members: readonly Member[],
): Promise<readonly IssuedCertificate[]> {
  const maker = await import("@rookery/credentials");
  await makeDirectory(directory, 0o700);
  const authority = await loadOrCreateCa(directory, maker);
  const password = await loadOrCreatePassword(directory);
  const made: IssuedCertificate[] = [{ what: "CA certificate, for trust stores", files: ["ca.pem", "truststore.p12"] }];
  await writeAtomically(directory, "truststore.p12", await maker.trustPkcs12([authority.certificate], password));
  const validity = { from: new Date(Date.now() - DAY_MS), to: new Date(Date.now() + days * DAY_MS) };
  const issue = async (name: string, wanted: Pick<CertificateOptions, "commonName" | "hosts">) => {
    const credential = maker.issue(authority, { ...validity, ...wanted });
    const { cert, key } = maker.pemPair(credential);
    await writeAtomically(directory, `${name}.pem`, key + cert);
    return credential;
  };
  const wanted = members.length > 0 ? members : [{ id: "", hosts: [...hosts] }];
  for (const { id, hosts: own } of wanted) {
    const name = id === "" ? "server" : `server-${id}`;
    const [first = "localhost"] = own;
    const credential = await issue(name, { commonName: first, hosts: [...new Set([...own, ...OWN_HOSTS])] });
    // For a ZooKeeper server beside this one.
    await writeAtomically(
      directory,
      `${name}.p12`,
      await maker.keyPkcs12(credential, [authority.certificate], name, password),
    );
    await writeAtomically(directory, `${name}.cfg`, serverLines(directory, name, id !== ""));
    made.push({ what: `Server ${id}`.trim(), files: [`${name}.pem`, `${name}.p12`, `${name}.cfg`] });
  }
  for (const name of clients) {
    // The subject has only a common name, since zkCli takes a comma in an ACL for the end of an entry.
    const credential = await issue(name, { commonName: name });
    await writeAtomically(
      directory,
      `${name}.p12`,
      await maker.keyPkcs12(credential, [authority.certificate], name, password),
    );
    await writeAtomically(directory, `${name}.properties`, clientLines(directory, name));
    made.push({ what: `Client ${name}`, files: [`${name}.pem`, `${name}.p12`, `${name}.properties`] });
  }
  return made;
}

/** The existing CA, so that the certificates that it has signed stay valid. Creates one if there is none. */
async function loadOrCreateCa(directory: string, maker: CredentialsModule): Promise<Credential> {
  const [certificate, key] = await Promise.all(["ca.pem", "ca.key"].map((name) => readIfThere(join(directory, name))));
  if (certificate !== undefined && key !== undefined) {
    return { certificate: Buffer.from(new X509Certificate(certificate).raw), key: createPrivateKey(key) };
  }
  if (certificate !== undefined) throw new Error("ca.pem exists without ca.key: choose another directory with --dir");
  const validity = { from: new Date(Date.now() - DAY_MS), to: new Date(Date.now() + CERTS_DAYS_MAX * DAY_MS) };
  const made = maker.createAuthority({
    commonName: `${ORGANIZATION} authority`,
    organization: ORGANIZATION,
    ...validity,
  });
  await writeAtomically(directory, "ca.key", maker.pemPair(made).key);
  await writeAtomically(directory, "ca.pem", maker.toPem(made.certificate));
  return made;
}

/** The password of the PKCS12 files, since Java demands one. */
async function loadOrCreatePassword(directory: string): Promise<string> {
  const there = await readIfThere(join(directory, "password"));
  if (there !== undefined) return there.trim();
  const password = randomBytes(18).toString("base64url");
  await writeAtomically(directory, "password", `${password}\n`);
  return password;
}

async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/**
 * Writes a file atomically, since a server may be reading it. Only the owner may read it, except for the CA
 * certificate.
 */
async function writeAtomically(directory: string, name: string, content: string | Buffer): Promise<void> {
  await replaceFile(join(directory, name), content, name === "ca.pem" ? 0o644 : 0o600);
}

function serverLines(directory: string, name: string, ensemble: boolean): string {
  const stores = (prefix: string) => `${prefix}.keyStore.location=${join(directory, `${name}.pem`)}
${prefix}.trustStore.location=${join(directory, "ca.pem")}
`;
  const clients = `# For clients: TLS on a port of its own. Leave out clientPort to have no other.
secureClientPort=2281
${stores("ssl")}`;
  const servers = `
# Among the servers. To switch an ensemble that runs without: portUnification=true on all, one by one, then sslQuorum=true on all, one
# by one, then take portUnification away.
sslQuorum=true
${stores("ssl.quorum")}`;
  return escaped(ensemble ? clients + servers : clients);
}

/** The properties for `zkCli.sh -client-configuration` and for Java's clients. */
function clientLines(directory: string, name: string): string {
  const store = (kind: string, file: string) => `zookeeper.ssl.${kind}.location=${join(directory, file)}
zookeeper.ssl.${kind}.passwordPath=${join(directory, "password")}
`;
  return escaped(`zookeeper.client.secure=true
zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
${store("keyStore", `${name}.p12`)}${store("trustStore", "truststore.p12")}`);
}

/** Escapes backslashes for Java's format of properties. */
function escaped(text: string): string {
  return text.replaceAll("\\", "\\\\");
}

function printSummary(directory: string, made: readonly IssuedCertificate[]): void {
  const { bold, dim } = picocolors;
  const short = relative(process.cwd(), directory);
  const shown = short !== "" && !short.startsWith("..") ? short : directory;
  const lines = made.map(
    ({ what, files }) => `  ${bold(what)}\n${files.map((file) => `    ${join(shown, file)}`).join("\n")}`,
  );
  const [, server] = made;
  const config = join(shown, server?.files[2] ?? "server.cfg");
  process.stdout.write(`${lines.join("\n")}

${dim("The .cfg files are lines for zoo.cfg; a .properties file is for zkCli.sh -client-configuration.")}
${dim(`Keep ${join(shown, "ca.key")} secret: it can issue a certificate for any client.`)}

Try it:  rookery serve --config ${config}
`);
}

function isFileName(name: string): boolean {
  return (
    /^[\w-]{1,64}$/.test(name) && !["ca", "password", "truststore"].includes(name) && !/^server(-\d+)?$/.test(name)
  );
}
