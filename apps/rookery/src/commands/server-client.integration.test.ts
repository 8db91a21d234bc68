import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { createAuthority, issue, pemPair, toPem } from "@rookery/credentials";
import { STATE_TABLES, startServer } from "@rookery/server";
import { SILENT } from "@rookery/server/internal";
import { openMemoryEngine } from "@rookery/storage";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { openClientPort } from "./server-client.ts";

const MAIN = fileURLToPath(new URL("../../dist/main.js", import.meta.url));

afterEach(() => vi.unstubAllEnvs());

/** A server whose client port takes TLS, with a certificate for `host`. `isUnified`: it takes plaintext too. */
async function serve(host: string, isUnified: boolean) {
  const directory = testDirectory();
  const validity = { from: new Date(Date.now() - 86_400_000), to: new Date(Date.now() + 86_400_000) };
  const authority = createAuthority({ commonName: "Test", ...validity });
  const { cert, key } = pemPair(issue(authority, { commonName: host, hosts: [host], ...validity }));
  const [keyStore, trustStore, properties] = ["own.pem", "ca.pem", "ops.properties"].map((name) =>
    join(directory, name),
  ) as [string, string, string];
  writeFileSync(keyStore, cert + key);
  writeFileSync(trustStore, toPem(authority.certificate));
  const settings = ["zookeeper.client.secure=true", `zookeeper.ssl.trustStore.location=${trustStore}`];
  writeFileSync(properties, settings.join("\n"));
  const options = { clientPort: 0, tls: { keyStore, clientAuth: "none" } } as const;
  const ports = isUnified ? { clientPortUnification: true } : { secureClientPort: 0 };
  const server = await startServer(openMemoryEngine({ tables: STATE_TABLES }), { ...options, ...ports }, SILENT);
  onTestFinished(() => server.stop());
  const { port } = isUnified ? server.address : (server.secureAddress ?? server.address);
  return {
    credentials: { cert, key },
    trustStore,
    address: { host: "127.0.0.1", port },
    properties,
    jvmFlags: settings.map((line) => `-D${line}`).join(" "),
  };
}

it("a unified port is asked over TLS if the shell's settings say so", async () => {
  const { address, jvmFlags } = await serve("127.0.0.1", true);
  vi.stubEnv("CLIENT_JVMFLAGS", jvmFlags);
  expect(await openClientPort(address, false, {})).toMatchObject({
    isSecure: true,
    srvr: expect.stringContaining("Mode:"),
  });
});

it.each([
  ["reject the certificate", "zk1.example", "", /^TLS has failed/],
  ["cannot be loaded", "127.0.0.1", "-Dzookeeper.ssl.keyStore.location=/nowhere/own.pem", /nowhere/],
])("a unified port is not asked in plaintext if the shell's TLS settings %s", async (_, host, more, failure) => {
  const { address, jvmFlags } = await serve(host, true);
  vi.stubEnv("CLIENT_JVMFLAGS", `${jvmFlags} ${more}`);
  const opening = openClientPort(address, false, {});
  await expect(opening).rejects.toThrow(failure);
  await expect(opening).rejects.toThrow("If CLIENT_JVMFLAGS is meant for another port, unset it");
});

it("a rejected certificate is final with --client-configuration", async () => {
  const { address, properties, jvmFlags } = await serve("zk1.example", true);
  vi.stubEnv("CLIENT_JVMFLAGS", jvmFlags);
  await expect(openClientPort(address, false, { clientConfiguration: properties })).rejects.toMatchObject({
    kind: "tls",
  });
});

it.each([true, false])(
  "a TLS-only port reports the failure of TLS, whether it is known as one: %s",
  async (isKnown) => {
    const { address, jvmFlags } = await serve("zk1.example", false);
    vi.stubEnv("CLIENT_JVMFLAGS", jvmFlags);
    await expect(openClientPort(address, isKnown, {})).rejects.toThrow(/^TLS has failed: .*127\.0\.0\.1/);
  },
);

it("an admin port whose CA Node trusts answers, unless the shell's TLS settings cannot be loaded", async () => {
  const { credentials, trustStore } = await serve("127.0.0.1", true);
  const admin = createServer(credentials, (_, response) => response.end('{"error":null,"leader_id":2}'));
  await once(admin.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void admin.close());
  const url = `https://127.0.0.1:${(admin.address() as AddressInfo).port}`;
  const CLIENT_JVMFLAGS = "-Dzookeeper.ssl.keyStore.location=/nowhere/own.pem";
  const transfer = (env: NodeJS.ProcessEnv) =>
    promisify(execFile)(process.execPath, [MAIN, "transfer-leadership", url], { env });
  expect((await transfer({ NODE_EXTRA_CA_CERTS: trustStore })).stdout).toBe("server 2 is the leader\n");
  await expect(transfer({})).rejects.toMatchObject({ code: 1 });
  await expect(transfer({ CLIENT_JVMFLAGS, NODE_EXTRA_CA_CERTS: trustStore })).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining("/nowhere/own.pem"),
  });
});
