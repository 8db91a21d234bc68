/** The ports for operators over TLS. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { request as plainRequest } from "node:http";
import { type RequestOptions, request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { digestId } from "@rookery/client";
import { createAuthority, issue, pemPair, toPem } from "@rookery/credentials";
import { openSecurePort, type SecurePortOptions, SILENT } from "@rookery/server/internal";
import { afterAll, describe, expect, it } from "vitest";
import { startMetricsServer } from "../src/server.ts";
import { run } from "./running.ts";

const directory = mkdtempSync(join(tmpdir(), "rookery-admin-tls-"));
afterAll(() => rmSync(directory, { recursive: true }));
const validity = { from: new Date(Date.now() - 86_400_000), to: new Date(Date.now() + 86_400_000) };
const authority = createAuthority({ commonName: "Trial", ...validity });
const ca = toPem(authority.certificate);
const own = pemPair(issue(authority, { commonName: "server", hosts: ["localhost", "127.0.0.1"], ...validity }));
const caller = pemPair(issue(authority, { commonName: "prometheus", ...validity }));
const stranger = pemPair(createAuthority({ commonName: "stranger", ...validity }));
const keyStore = join(directory, "server.pem");
const trustStore = join(directory, "ca.pem");
writeFileSync(keyStore, own.cert + own.key);
writeFileSync(trustStore, ca);

const open = (how: Partial<SecurePortOptions["tls"]>, plain = false) =>
  openSecurePort({ name: "the admin port", tls: { keyStore, trustStore, ...how }, plain }, SILENT);

function ask(port: number, path: string, how: RequestOptions | "plain" = {}): Promise<string> {
  const place = { host: "127.0.0.1", port, path, agent: false as const };
  return new Promise((resolve, reject) => {
    const call = how === "plain" ? plainRequest(place) : request({ ...place, ca, ...how });
    call.on("response", async (response) => {
      let text = "";
      for await (const chunk of response) text += chunk;
      resolve(text);
    });
    call.on("error", reject);
    call.end();
  });
}

describe("the admin port over TLS", () => {
  it("serves HTTPS and refuses plain HTTP", async () => {
    const { admin } = await run({}, { secure: await open({ clientAuth: "none" }) });
    const { port } = admin.address;
    expect(await ask(port, "/commands/ruok")).toContain('"error" : null');
    expect(await ask(port, "/readyz")).toBe("ok\n");
    await expect(ask(port, "/readyz", "plain")).rejects.toThrow();
  });

  it("has the expiry of its own certificate in the metrics", async () => {
    const secure = await open({ clientAuth: "none" });
    const { admin } = await run(
      {},
      {
        secure,
        certificateExpiryMs: () => secure.expiryMs?.() ?? 0,
        certificateRenewalMs: () => secure.renewalMs?.() ?? 0,
      },
    );
    const seconds = Math.floor(validity.to.getTime() / 1000);
    const metrics = await ask(admin.address.port, "/metrics");
    expect(metrics).toContain(`\ncertificate_expiry_timestamp_seconds ${seconds}\n`);
    const leadSeconds = seconds - Number(/^certificate_renewal_timestamp_seconds (\d+)/m.exec(metrics)?.[1]);
    expect(leadSeconds).toBeGreaterThan(0);
    expect(leadSeconds).toBeLessThanOrEqual(14 * 86_400);
  });

  it("serves HTTP and HTTPS on one port with port unification", async () => {
    const { admin } = await run({}, { secure: await open({ clientAuth: "none" }, true) });
    const { port } = admin.address;
    const both = [{}, "plain"] as const;
    expect(await Promise.all(both.map((how) => ask(port, "/livez", how)))).toEqual(["ok\n", "ok\n"]);
  });

  it("requires a trusted client certificate if clientAuth is need", async () => {
    const metrics = await startMetricsServer({
      address: "127.0.0.1",
      port: 0,
      secure: await open({ clientAuth: "need" }),
    });
    try {
      const { port } = metrics.address;
      expect(await ask(port, "/metrics", caller)).toContain("serving 0");
      await expect(ask(port, "/metrics")).rejects.toThrow();
      await expect(ask(port, "/metrics", stranger)).rejects.toThrow();
    } finally {
      await metrics.stop();
    }
  });

  it("identifies a caller by the certificate, and never by a name in the header", async () => {
    const of = (commonName: string) => pemPair(issue(authority, { commonName, ...validity }));
    const { admin, connect } = await run(
      {
        x509SuperUser: "CN=boss",
        superDigest: digestId("super:real"),
        secureClientPort: 0,
        tls: { keyStore, trustStore },
      },
      { secure: await open({ clientAuth: "want" }) },
    );
    const client = await connect();
    await client.addAuth("digest", "super:real");
    await client.setAcl("/", [{ scheme: "x509", id: "CN=prometheus", perms: 31 }]);
    const snapshot = (how: RequestOptions, authorization = "x509") =>
      ask(admin.address.port, "/commands/snapshot", { ...how, headers: { authorization } });
    // This server takes no snapshots, and reports that to authorised callers.
    for (const allowed of [caller, of("boss")]) expect(await snapshot(allowed)).toContain("not ready");
    expect(await snapshot(of("other"), "x509 CN=boss")).toContain("Not authorized");
    expect(await snapshot({}, "x509 CN=boss")).toContain("Not authenticated");
    await expect(snapshot(pemPair(createAuthority({ commonName: "boss", ...validity })))).rejects.toThrow();
  });

  it("names a caller only if the trust store for clients accepts its certificate too", async () => {
    const clients = createAuthority({ commonName: "Clients", ...validity });
    const both = join(directory, "both.pem");
    const serverTrustStore = join(directory, "clients.pem");
    writeFileSync(both, ca + toPem(clients.certificate));
    writeFileSync(serverTrustStore, toPem(clients.certificate));
    const answers = async (clientTls: SecurePortOptions["tls"]) => {
      const tls = { keyStore, trustStore: both };
      const secure = await openSecurePort({ name: "the admin port", tls, plain: false, clientTls }, SILENT);
      const { admin } = await run({ x509SuperUser: "CN=boss", secureClientPort: 0, tls }, { secure });
      const asked = [clients, authority].map((issuer) => {
        const boss = pemPair(issue(issuer, { commonName: "boss", ...validity }));
        return ask(admin.address.port, "/commands/snapshot", { ...boss, headers: { authorization: "x509" } });
      });
      return (await Promise.all(asked)).map((text) => /not ready|Not authenticated/.exec(text)?.[0]);
    };
    expect(await answers({ keyStore, trustStore, serverTrustStore })).toEqual(["not ready", "Not authenticated"]);
    const unusable = { keyStore, trustStore: join(directory, "none.pem") };
    expect(await answers(unusable)).toEqual(["Not authenticated", "Not authenticated"]);
  });

  it("does not open without a required trust store or key store", async () => {
    await expect(open({ trustStore: undefined, clientAuth: "need" })).rejects.toThrow("no trust store is configured");
    await expect(open({ keyStore: join(directory, "none.pem") })).rejects.toThrow("it does not exist");
  });
});
