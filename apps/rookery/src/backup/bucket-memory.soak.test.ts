/** A backup to a bucket within the memory that capacity.md names. The bucket is a mock on the loopback address. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { connect } from "@rookery/client";
import { createAuthority, issue, toPem } from "@rookery/credentials";
import { type Cgroup, createCgroup, inCgroup } from "@rookery/testkit/cgroups";
import { NotRun, Process } from "@rookery/testkit/process";
import { expect, it, onTestFinished } from "vitest";
import { useRookery } from "../../test/processes.ts";

const MAIN = fileURLToPath(new URL("../../dist/main.js", import.meta.url));
const at = useRookery();

/** An empty bucket behind TLS that takes one multipart upload. */
async function startBucket() {
  const validity = { from: new Date(Date.now() - 86_400_000), to: new Date(Date.now() + 86_400_000) };
  const ca = createAuthority({ commonName: "test CA", ...validity });
  const { key, certificate } = issue(ca, { commonName: "mock", hosts: ["127.0.0.1"], ...validity });
  const tls = { key: key.export({ type: "pkcs8", format: "pem" }), cert: toPem(certificate) };
  const parts: Buffer[] = [];
  const server = createServer(tls, async (request, response) => {
    const body = Buffer.concat(await request.toArray());
    const { method, url = "" } = request;
    if (method === "HEAD") response.writeHead(404).end();
    else if (method === "PUT") response.writeHead(200, { etag: `${parts.push(body)}` }).end();
    else if (url.includes("list-type")) response.end("<ListBucketResult></ListBucketResult>");
    else if (url.includes("uploads")) response.end("<Result><UploadId>1</UploadId></Result>");
    else if (method === "POST") response.end("<CompleteMultipartUploadResult/>");
    else Readable.from(parts).pipe(response);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  writeFileSync(join(at.directory, "ca.pem"), toPem(ca.certificate));
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it("a backup of 200 MB to a bucket over TLS fits into 128 MiB", { timeout: 600_000 }, async (test) => {
  let cgroup: Cgroup;
  try {
    cgroup = createCgroup(`rookery-test-${process.pid}`, 128);
    onTestFinished(cgroup.remove);
  } catch (error) {
    if (error instanceof NotRun) return test.skip(error.message);
    throw error;
  }
  const { port } = await at.start("--client-port=0", "--data-dir=data");
  const client = await connect(`127.0.0.1:${port}`);
  for (let count = 0; count < 200; count++) await client.create(`/${count}`, randomBytes(1e6));
  await client.close();
  const inherited = Object.keys(process.env).filter((name) => /^AWS_|_proxy$/i.test(name));
  const env = {
    ...Object.fromEntries(inherited.map((name) => [name, undefined])),
    HOME: at.directory,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_ACCESS_KEY_ID: "key",
    AWS_SECRET_ACCESS_KEY: "secret",
    AWS_CA_BUNDLE: "ca.pem",
    AWS_ENDPOINT_URL: await startBucket(),
  };
  const command = inCgroup(cgroup, [process.execPath, MAIN, "backup", "s3://backups/", "--data-dir=data"]);
  const backup = new Process(command, { cwd: at.directory, env });
  expect([await backup.ended, backup.stdout + backup.stderr]).toMatchObject([
    { code: 0 },
    expect.stringContaining("(191 MiB"),
  ]);
});
