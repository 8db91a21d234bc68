import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { connect as connectPlain, type Socket } from "node:net";
import { type ConnectionOptions, connect } from "node:tls";
import {
  type Credential,
  createAuthority,
  issue,
  pemPair,
  revocationList,
  toPem,
  trustPkcs12,
} from "@rookery/credentials";
import { openMemoryEngine } from "@rookery/storage";
import { RawClient } from "@rookery/testkit/client";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { TestCertificates, validity } from "../../test/certificates.ts";
import { type ServerOptions, STATE_TABLES, startServer, type TlsOptions } from "../index.ts";
import { SILENT } from "../logger.ts";
import { RUNTIME } from "../runtime.ts";
import { TlsIdentity } from "./key-store-reloader.ts";

const certificates = new TestCertificates();
afterAll(() => certificates[Symbol.dispose]());
const { authority } = certificates;
const ca = toPem(authority.certificate);
const serverStore = certificates.store(
  "server.pem",
  certificates.issue({ commonName: "server", hosts: ["localhost", "127.0.0.1"] }),
);
const client = certificates.issue({ commonName: "client", organization: "Trial" });
const ioThreads = Number(process.env.ROOKERY_IO_THREADS ?? 0);
const TLS: TlsOptions = { keyStore: serverStore, trustStore: `${certificates.directory}/ca.pem` };

async function serve(tls: TlsOptions = {}, options: Partial<ServerOptions> = {}) {
  const warnings: string[] = [];
  const logger = {
    ...SILENT,
    warn: (fields: object, message: string) => warnings.push(`${message} ${JSON.stringify(fields)}`),
  };
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const all = {
    clientPort: 0,
    secureClientPort: 0,
    fourLetterWords: "*",
    ioThreads,
    tls: { ...TLS, ...tls },
    ...options,
  } as const;
  const server = await startServer(engine, all, logger);
  /** An I/O thread closes a connection before the main thread logs why. */
  const logs = (pattern: RegExp) => expect.poll(() => warnings.join("\n")).toMatch(pattern);
  return { server, logs, port: server.secureAddress?.port ?? 0, [Symbol.asyncDispose]: () => server.stop() };
}

/** Returns everything that the server sends before it closes. A reset counts as an end. */
async function answerTo(socket: Socket, text: string | Buffer): Promise<string> {
  let answer = "";
  socket.on("data", (chunk) => {
    answer += chunk.toString("latin1");
  });
  socket.on("error", () => {});
  socket.write(text);
  await new Promise((resolve) => socket.once("close", resolve));
  return answer;
}

function ask(port: number, by: Credential | undefined, text: string | Buffer = "ruok", more: ConnectionOptions = {}) {
  return answerTo(connect({ port, ca, host: "127.0.0.1", ...(by && pemPair(by)), ...more }), text);
}

/** Opens a session, asks for its own identities, and closes the session. */
const WHO_AM_I = Buffer.concat([
  frame(Buffer.concat([ints(0, 0, 0, 30_000, 0, 0, 16), Buffer.alloc(17)])),
  frame(ints(1, 107)),
  frame(ints(2, -11)),
]);
function ints(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [at, value] of values.entries()) bytes.writeInt32BE(value, 4 * at);
  return bytes;
}
function frame(body: Buffer): Buffer {
  return Buffer.concat([ints(body.length), body]);
}

/** The test polls the files itself. */
const UNTIMED: typeof RUNTIME = { ...RUNTIME, every: () => ({ stop() {} }) };

describe("TLS for clients", () => {
  it("a server serves the plain and the secure port, and identifies a client by its certificate", async () => {
    await using both = await serve();
    expect(await ask(both.port, client)).toBe("imok");
    expect(await answerTo(connectPlain(both.server.address.port), "ruok")).toBe("imok");
    expect(await ask(both.port, client, WHO_AM_I)).toContain("x509\0\0\0\x11CN=client,O=Trial");
    expect(await ask(both.port, client, "conf")).toContain(`secureClientPort=${both.port}\n`);
  });

  it("the secure port may be the only port", async () => {
    await using only = await serve({}, { clientPort: -1 });
    expect(only.server.address).toEqual(only.server.secureAddress);
    expect(await ask(only.port, client, "conf")).toContain("clientPort=-1\n");
  });

  it("TLS may share a port with plain connections", async () => {
    await using one = await serve({}, { clientPortUnification: true, secureClientPort: undefined });
    const { port } = one.server.address;
    expect(await ask(port, client)).toBe("imok");
    expect(await answerTo(connectPlain(port), "ruok")).toBe("imok");
    expect(await answerTo(connectPlain(port), WHO_AM_I)).not.toContain("x509");
  });

  it("connections beyond the limit on TLS handshakes are closed and counted", async () => {
    await using one = await serve({}, { outstandingHandshakesMax: 1 });
    const silent = connectPlain(one.port, "127.0.0.1");
    await once(silent, "connect");
    expect(await answerTo(connectPlain(one.port, "127.0.0.1"), "ruok")).toBe("");
    const metrics = () => answerTo(connectPlain(one.server.address.port), "mntr");
    expect(await metrics()).toContain("zk_outstanding_tls_handshake\t1\n");
    silent.end("this is no handshake");
    // The connection beyond the bound counts, too.
    await expect.poll(metrics).toContain("zk_unsuccessful_handshake\t2\n");
    expect(await metrics()).toContain("zk_tls_handshake_exceeded\t1\n");
    silent.destroy();
  });

  it("the certificate of the X.509 super user has every permission", async () => {
    await using server = await serve({}, { x509SuperUser: "CN=client,O=Trial" });
    expect(await ask(server.port, client, WHO_AM_I)).toContain("super");
  });

  it("where client certificates are optional, a client without one is served, and a bad one is still refused", async () => {
    const stranger = certificates.issue(
      { commonName: "x" },
      createAuthority({ commonName: "Other", ...validity(-1, 9) }),
    );
    await using wants = await serve({ clientAuth: "want" });
    expect(await ask(wants.port, undefined)).toBe("imok");
    expect(await ask(wants.port, stranger)).toBe("");
    expect(await ask(wants.port, createAuthority({ commonName: "self", ...validity(-1, 9) }))).toBe("");
    await wants.logs(/no CA in the trust store.*self-signed: add it to the trust store/s);
    await using asksNobody = await serve({ clientAuth: "none" });
    expect(await ask(asksNobody.port, stranger)).toBe("imok");
  });

  const revoked = certificates.issue({ commonName: "revoked" });
  const selfSigned = createAuthority({ commonName: "self", ...validity(-1, 9) });
  const elsewhere = certificates.issue({ commonName: "elsewhere", hosts: ["10.1.2.3"] });
  const here = certificates.issue({ commonName: "here", hosts: ["127.0.0.1"] });
  const crl = certificates.file("crl.pem", revocationList(authority, [revoked], validity(-1, 9)));
  it.each<[what: string, by: Credential | undefined, reason: RegExp]>([
    ["no certificate", undefined, /presented no certificate, and one is required \(clientAuth=need\)/],
    [
      "an expired one",
      certificates.issue({ commonName: "old", ...validity(-9, -1) }),
      /has expired .*renew it.*CN=old/,
    ],
    [
      "one of tomorrow",
      certificates.issue({ commonName: "new", ...validity(1, 2) }),
      /not valid yet: check both clocks/,
    ],
    ["one of another authority", certificates.issue({ commonName: "x" }, selfSigned), /no CA in the trust store/],
    ["a revoked one", revoked, /has been revoked/],
    ["one for another address", elsewhere, /does not match its address 127.0.0.1/],
  ])("the secure port refuses a client with %s, and the log says why", async (_, by, reason) => {
    await using strict = await serve({ revocationLists: [crl], checkClientHostNames: true });
    expect(await ask(strict.port, here)).toBe("imok");
    expect(await ask(strict.port, by)).toBe("");
    await strict.logs(reason);
  });

  it("the secure port refuses invalid, truncated and silent handshakes, and goes on", async () => {
    await using server = await serve();
    expect(await answerTo(connectPlain(server.port), "ruok")).toBe("");
    expect(await answerTo(connectPlain(server.port), Buffer.from("160301000501000000ff", "hex"))).not.toContain("imok");
    const leaver = connectPlain(server.port);
    await new Promise((resolve) => leaver.write(Buffer.from("16030102000100", "hex"), resolve));
    // A connection that is reset before its thread has it is not logged. One of these comes after it on that thread.
    // On Windows, a reset also discards the bytes that the server has not read yet.
    const later = Array.from({ length: 2 * ioThreads + 1 }, () => RawClient.open(server.server.address.port));
    const clients = await Promise.all(later);
    leaver.resetAndDestroy();
    for (const one of clients) one.drop();
    await server.logs(/disconnected during the handshake/);
    await server.logs(/does not speak TLS/);
    expect(await ask(server.port, client)).toBe("imok");
    await expect.poll(() => ask(server.port, client, "mntr")).toContain("zk_outstanding_tls_handshake\t0\n");
    // Who does speak may be heard late on a busy machine, so only this one meets a server without patience.
    await using impatient = await serve({ detectionMs: 50 });
    expect(await answerTo(connectPlain(impatient.port), "")).toBe("");
    await impatient.logs(/sent nothing/);
  });

  it("the secure port uses the configured TLS versions and cipher suites", async () => {
    await using old = await serve({ cipherSuites: ["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"] });
    const socket = connect({ port: old.port, ca, host: "127.0.0.1", ...pemPair(client) });
    await once(socket, "secureConnect");
    expect([socket.getProtocol(), socket.getCipher().standardName]).toEqual([
      "TLSv1.2",
      "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
    ]);
    socket.destroy();
    expect(await ask(old.port, client, "ruok", { minVersion: "TLSv1.3" })).toBe("");
    await old.logs(/none of the enabled TLS versions/);
  });

  it("clients without a certificate are counted", async () => {
    await using server = await serve({ clientAuth: "want" });
    const plain = connectPlain(server.server.address.port);
    await once(plain, "connect");
    expect(await ask(server.port, client, "mntr")).toContain("zk_non_mtls_local_conn_count\t1\n");
    expect(await ask(server.port, undefined, "mntr")).toContain("zk_non_mtls_local_conn_count\t2\n");
    plain.destroy();
  });

  it("a TLS connection counts against the limits before its handshake", async () => {
    await using server = await serve({}, { maxClientConnections: 1 });
    const silent = connectPlain(server.port);
    await once(silent, "connect");
    expect(await ask(server.port, client)).toBe("");
    silent.destroy();
    await vi.waitFor(async () => expect(await ask(server.port, client)).toBe("imok"));
  });

  it("changed certificates are reloaded, also behind a symbolic link, and the old ones stay if the new ones are bad", async () => {
    const name = (commonName: string) => certificates.issue({ commonName, hosts: ["127.0.0.1"] });
    const link = `${certificates.directory}/link.pem`;
    const pointTo = (target: string) => {
      // Windows lets no ordinary user create a symbolic link, so the file itself is replaced there.
      if (process.platform === "win32") copyFileSync(target, `${link}.new`);
      else symlinkSync(target, `${link}.new`);
      renameSync(`${link}.new`, link);
    };
    pointTo(certificates.store("first.pem", name("first")));
    await using server = await serve({ keyStore: link });
    const shown = async () => {
      const socket = connect({ port: server.port, ca, host: "127.0.0.1", ...pemPair(client) });
      await once(socket, "secureConnect");
      const { CN } = socket.getPeerCertificate().subject;
      return { CN, socket };
    };
    const before = await shown();
    expect(before.CN).toBe("first");
    pointTo(certificates.store("second.pem", name("second")));
    await vi.waitFor(
      async () => {
        const { CN, socket } = await shown();
        socket.destroy();
        expect(CN).toBe("second");
      },
      { interval: 100 },
    );
    expect(await answerTo(before.socket, "ruok")).toBe("imok");
    writeFileSync(`${certificates.directory}/bad.pem`, "not a certificate");
    pointTo(`${certificates.directory}/bad.pem`);
    await server.logs(/stay in use.*link.pem cannot be used/);
    expect(await ask(server.port, client)).toBe("imok");
  });

  it("the server's trust store replaces the general one for clients, and is reloaded", async () => {
    const clients = createAuthority({ commonName: "Clients", ...validity(-1, 99) });
    const app = certificates.issue({ commonName: "app" }, clients);
    const serverTrustStore = `${certificates.directory}/clients.p12`;
    writeFileSync(serverTrustStore, await trustPkcs12([clients.certificate], "own"));
    const serverTrustStorePasswordPath = certificates.file("clients.password", "own\n");
    await using server = await serve({ serverTrustStore, serverTrustStorePasswordPath });
    expect([await ask(server.port, app), await ask(server.port, client)]).toEqual(["imok", ""]);
    writeFileSync(serverTrustStore, await trustPkcs12([], "own"));
    await expect.poll(() => ask(server.port, app), { interval: 100 }).toBe("");
    expect(await ask(server.port, client)).toBe("");
  });

  it("the server's trust store needs no general one, and never falls back to it", async () => {
    await using server = await serve({ trustStore: undefined, serverTrustStore: TLS.trustStore });
    expect(await ask(server.port, client)).toBe("imok");
    await expect(serve({ serverTrustStore: `${certificates.directory}/absent` })).rejects.toThrow("does not exist");
  });

  it("a server stops trusting the last CA when it is removed from the trust store", async () => {
    const trustStore = `${certificates.directory}/withdrawn.p12`;
    writeFileSync(trustStore, await trustPkcs12([authority.certificate], "secret"));
    await using server = await serve({ trustStore, trustStorePassword: "secret" });
    expect(await ask(server.port, client)).toBe("imok");
    writeFileSync(trustStore, await trustPkcs12([], "secret"));
    await expect.poll(() => ask(server.port, client), { interval: 100 }).toBe("");
  });

  it("a missing key store does not keep a withdrawn CA trusted", async () => {
    const keyStore = certificates.store("vanishing.pem", certificates.issue({ commonName: "own" }));
    const trustStore = certificates.file("replaced.pem", toPem(authority.certificate));
    const warn = vi.fn();
    const identity = await TlsIdentity.open("clients", { keyStore, trustStore }, UNTIMED, { ...SILENT, warn });
    const successor = createAuthority({ commonName: "Successor", ...validity(-1, 99) });
    rmSync(keyStore);
    writeFileSync(trustStore, toPem(successor.certificate));
    await identity.poll();
    expect(identity.material.trust.anchors.map(({ x509 }) => x509.subject)).toEqual(["CN=Successor"]);
    expect(identity.material.certificate.subject).toBe("CN=own");
    expect(JSON.stringify(warn.mock.calls)).toContain("vanishing.pem cannot be read");
  });

  it("a reload that failed is repeated after a minute, though no file has changed", async () => {
    const keyStore = certificates.store("retried.pem", certificates.issue({ commonName: "first" }));
    let nowMs = Date.now();
    const identity = await TlsIdentity.open("clients", { keyStore }, { ...UNTIMED, wallMs: () => nowMs }, SILENT);
    const onChange = vi.fn().mockImplementationOnce(() => {
      throw new Error("too many open files");
    });
    identity.onChange = onChange;
    certificates.store("retried.pem", certificates.issue({ commonName: "the second" }));
    await identity.poll();
    await identity.poll();
    expect(onChange).toHaveBeenCalledTimes(1);
    nowMs += 60_000;
    await identity.poll();
    expect(onChange).toHaveBeenCalledTimes(2);
  });

  it("a server presents the valid one of several certificates, and the next when that expires", async () => {
    const day = (n: number) => new Date(Date.UTC(2030, 0, n));
    const pairs = Object.entries({ expired: 1, next: 20, present: 10 }).map(([commonName, from]) =>
      pemPair(issue(authority, { commonName, from: day(from), to: day(from + 12) })),
    );
    const keyStore = `${certificates.directory}/several.pem`;
    writeFileSync(keyStore, pairs.map(({ key, cert }) => key + cert).join(""));
    let today = 15;
    const identity = await TlsIdentity.open("clients", { keyStore }, { ...RUNTIME, wallMs: () => +day(today) }, SILENT);
    onTestFinished(() => identity.close());
    const shown = () => new X509Certificate(`${identity.material.context.cert}`).subject;
    expect(shown()).toBe("CN=present");
    today = 25;
    await identity.poll();
    expect(shown()).toBe("CN=next");
  });

  it("a server does not start with TLS files that it cannot use, and names them", async () => {
    await expect(serve({ keyStore: `${certificates.directory}/none.pem` })).rejects.toThrow(
      /none.pem cannot be read: it does not exist/,
    );
    await expect(serve({ keyStore: `${certificates.directory}/ca.pem` })).rejects.toThrow(/ca.pem has no private key/);
    await expect(serve({ cipherSuites: ["TLS_NONE"] })).rejects.toThrow(/has no cipher suite TLS_NONE/);
  });

  it("no public CA is trusted where no trust store is configured", async () => {
    await using server = await serve({ trustStore: undefined });
    await server.logs(/no client can connect over TLS: set ssl.trustStore.location/);
    expect(await ask(server.port, client)).toBe("");
  });
});
