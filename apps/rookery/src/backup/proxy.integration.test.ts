/** The built command behind a proxy. Proxy, bucket and STS are mocks on loopback, and instance metadata is disabled. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import http, { type IncomingMessage, type RequestListener, type Server } from "node:http";
import https from "node:https";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { pipeline, Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { s3Bucket } from "@rookery/backup";
import { createAuthority, issue, toPem } from "@rookery/credentials";
import { Process } from "@rookery/testkit/process";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { useRookery } from "../../test/processes.ts";

const MAIN = fileURLToPath(new URL("../../dist/main.js", import.meta.url));
/** A loopback address that is not exempt from the proxy. Nothing listens there: the mock proxy uses 127.0.0.1. */
const REMOTE = "127.0.0.2";
const PROXY_CREDENTIALS = `Basic ${Buffer.from("ann:hidden@1").toString("base64")}`;
const KEYS = { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "hidden" };
const at = useRookery();

const validity = { from: new Date(Date.now() - 86_400_000), to: new Date(Date.now() + 86_400_000) };
const ca = createAuthority({ commonName: "test CA", ...validity });

async function listen(scheme: string, host: string, listener: RequestListener) {
  const { key, certificate } = issue(ca, { commonName: "mock", hosts: [host], ...validity });
  const tls = { key: key.export({ type: "pkcs8", format: "pem" }), cert: toPem(certificate) };
  const server: Server = scheme === "https" ? https.createServer(tls, listener) : http.createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { server, port: (server.address() as AddressInfo).port };
}

/** A proxy that wants a password, and passes everything to one port. */
async function startProxy(scheme: string, port: number) {
  const requests: string[] = [];
  const admits = ({ method, url, headers }: IncomingMessage) => {
    requests.push(`${method} ${url}`);
    return headers["proxy-authorization"] === PROXY_CREDENTIALS;
  };
  const proxy = await listen(scheme, "127.0.0.1", (request, response) => {
    if (!admits(request)) return void response.writeHead(407).end();
    const { method, url: path, headers } = request;
    const forwarded = http.request({ host: "127.0.0.1", port, method, path, headers }, (answer) =>
      pipeline(answer, response.writeHead(answer.statusCode ?? 0, answer.headers), () => {}),
    );
    pipeline(request, forwarded, () => {});
  });
  proxy.server.on("connect", (request, socket) => {
    socket.on("error", () => {});
    if (!admits(request)) return void socket.end("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, connect(port, "127.0.0.1"), socket, () => {});
  });
  return { requests, url: `${scheme}://ann:hidden%401@127.0.0.1:${proxy.port}` };
}

/** STS and an empty bucket. `signers` has the access key of each request to the bucket. */
async function startAws(scheme: string, certifiedHost = REMOTE) {
  const signers: string[] = [];
  const { port } = await listen(scheme, certifiedHost, async (request, response) => {
    const action = new URLSearchParams(Buffer.concat(await request.toArray()).toString()).get("Action");
    if (action === null) {
      signers.push(/Credential=(\w+)/.exec(request.headers.authorization ?? "")?.[1] ?? "");
      return void response.end("<ListBucketResult></ListBucketResult>");
    }
    const keys = "<AccessKeyId>role</AccessKeyId><SecretAccessKey>hidden</SecretAccessKey>";
    response.end(
      `<${action}Response><${action}Result><Credentials>${keys}</Credentials></${action}Result></${action}Response>`,
    );
  });
  return { port, signers, endpoint: `${scheme}://${REMOTE}:${port}` };
}

function file(name: string, text: string): string {
  writeFileSync(join(at.directory, name), text);
  return join(at.directory, name);
}

async function verify(endpoint: string, variables: Record<string, string>): Promise<string> {
  const inherited = Object.keys(process.env).filter((name) => /^AWS_|_proxy$/i.test(name));
  const env = {
    ...Object.fromEntries(inherited.map((name) => [name, undefined])),
    HOME: at.directory,
    NODE_EXTRA_CA_CERTS: file("ca.pem", toPem(ca.certificate)),
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_ENDPOINT_URL: endpoint,
    AWS_REGION: "eu-west-1",
    ...variables,
  };
  const command = new Process([process.execPath, MAIN, "verify", "s3://backups/zk/"], { cwd: at.directory, env });
  await command.ended;
  expect(command.stderr).not.toMatch(/hidden|Warning/);
  return command.stderr;
}

describe("a command that uses a bucket", () => {
  it.each([
    ["https", "http", /^CONNECT 127\.0\.0\.2:\d+$/],
    ["https", "https", /^CONNECT 127\.0\.0\.2:\d+$/],
    ["http", "http", /^(GET|POST) http:\/\/127\.0\.0\.2:\d+\//],
    ["http", "https", /^(GET|POST) http:\/\/127\.0\.0\.2:\d+\//],
  ])("a command reaches STS and S3 over %s through an %s proxy", async (scheme, proxyScheme, line) => {
    const aws = await startAws(scheme);
    const proxy = await startProxy(proxyScheme, aws.port);
    const problem = await verify(aws.endpoint, {
      [`${scheme.toUpperCase()}_PROXY`]: proxy.url,
      AWS_ROLE_ARN: "arn:aws:iam::123456789012:role/backup",
      AWS_WEB_IDENTITY_TOKEN_FILE: file("token", "hidden"),
    });
    expect(problem).toContain("contains neither backups");
    expect(aws.signers).toEqual(["role"]);
    expect(proxy.requests).toEqual([expect.stringMatching(line), expect.stringMatching(line)]);
  });

  it.each([false, true])("a command trusts only AWS_CA_BUNDLE, for STS and S3; with a proxy: %s", async (hasProxy) => {
    const aws = await startAws("https", hasProxy ? REMOTE : "127.0.0.1");
    const endpoint = hasProxy ? aws.endpoint : `https://127.0.0.1:${aws.port}`;
    const route = { HTTPS_PROXY: hasProxy ? (await startProxy("http", aws.port)).url : "" };
    const role = {
      AWS_ROLE_ARN: "arn:aws:iam::123456789012:role/backup",
      AWS_WEB_IDENTITY_TOKEN_FILE: file("token", "hidden"),
    };
    const bundle = { NODE_EXTRA_CA_CERTS: "", AWS_CA_BUNDLE: file("bundle.pem", toPem(ca.certificate)) };
    expect(await verify(endpoint, { ...route, ...role, ...bundle })).toContain("contains neither backups");
    const other = file("other.pem", toPem(createAuthority({ commonName: "other CA", ...validity }).certificate));
    expect(await verify(endpoint, { ...route, ...KEYS, AWS_CA_BUNDLE: other, AWS_MAX_ATTEMPTS: "1" })).toContain(
      "certificate",
    );
    expect(aws.signers).toEqual(["role"]);
  });

  it("a role is assumed at a configured endpoint, despite AWS settings that cannot apply to it", async () => {
    const aws = await startAws("http");
    const problem = await verify(`http://127.0.0.1:${aws.port}`, {
      AWS_ROLE_ARN: "arn:aws:iam::123456789012:role/backup",
      AWS_WEB_IDENTITY_TOKEN_FILE: file("token", "hidden"),
      AWS_USE_DUALSTACK_ENDPOINT: "true",
      AWS_USE_FIPS_ENDPOINT: "true",
      AWS_CA_BUNDLE: "absent.pem",
    });
    expect(problem).toContain("contains neither backups");
    expect(aws.signers).toEqual(["role"]);
  });

  it("the bucket's certificate is verified inside the proxy's tunnel", async () => {
    const aws = await startAws("https", "127.0.0.1");
    const proxy = await startProxy("http", aws.port);
    expect(await verify(aws.endpoint, { ...KEYS, HTTPS_PROXY: proxy.url })).toContain("does not match certificate");
    expect(aws.signers).toEqual([]);
  });

  it("a proxy's refusal is reported without its password", async () => {
    const aws = await startAws("https");
    const proxy = await startProxy("http", aws.port);
    const problem = await verify(aws.endpoint, { ...KEYS, HTTPS_PROXY: proxy.url.replace("ann", "bob") });
    expect(problem).toMatch(/through the proxy http:\/\/127\.0\.0\.1:\d+: Proxy response \(407\)/);
  });
});

/** A bucket in this process, with these settings and no others. */
function bucketWith(endpoint: string, variables: Record<string, string>, signal?: AbortSignal) {
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of Object.keys(process.env).filter((one) => /^AWS_|_proxy$/i.test(one))) vi.stubEnv(name, undefined);
  const own = {
    HOME: at.directory,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_CA_BUNDLE: file("ca", toPem(ca.certificate)),
  };
  for (const [name, value] of Object.entries({ ...KEYS, ...own, ...variables })) vi.stubEnv(name, value);
  return s3Bucket({ bucket: "backups", useAwsSettings: true, endpoint, signal, retryDelayMs: 0 });
}

describe.each(["http", "https"])("a bucket over %s through a proxy", (scheme) => {
  async function bucketThat(listener: RequestListener, signal?: AbortSignal) {
    const { port } = await listen(scheme, REMOTE, listener);
    const { url } = await startProxy("http", port);
    return bucketWith(`${scheme}://${REMOTE}:${port}`, { [`${scheme.toUpperCase()}_PROXY`]: url }, signal);
  }

  it("a large object passes the proxy in both directions, with its length", async () => {
    const body = Buffer.alloc(8 << 20, "part");
    let stored: { readonly bytes: Buffer; readonly length: string | undefined } | undefined;
    const bucket = await bucketThat(async (request, response) => {
      if (request.method === "PUT")
        stored = { bytes: Buffer.concat(await request.toArray()), length: request.headers["content-length"] };
      response.writeHead(stored === undefined ? 404 : 200).end(request.method === "GET" ? stored?.bytes : "");
    });
    // A write reads the object back.
    await bucket.write("key", Readable.from([body]));
    expect([stored?.length, stored?.bytes.equals(body)]).toEqual([`${body.length}`, true]);
  });

  it("a proxied download is complete although it is read after the server has closed", async () => {
    const body = Buffer.alloc(100_000, "part");
    const closed: Promise<unknown>[] = [];
    const bucket = await bucketThat((request, response) => {
      closed.push(once(request.socket, "close"));
      response.setHeader("connection", "close").end(body);
    });
    const chunks: Uint8Array[] = [];
    for await (const chunk of bucket.read("key")) {
      await closed[0];
      chunks.push(chunk);
    }
    expect([closed.length, body.equals(Buffer.concat(chunks))]).toEqual([1, true]);
  });

  it("a proxied response may have no body", async () => {
    const bucket = await bucketThat((_, response) => response.writeHead(204).end());
    await expect(bucket.remove("key")).resolves.toBeUndefined();
  });

  it("a proxied download resumes if the response is truncated", async () => {
    let cut = () => {};
    const bucket = await bucketThat(({ headers }, response) => {
      if (headers.range === "bytes=4-") return void response.writeHead(206).end(" and half");
      response.write("half");
      cut = () => response.destroy();
    });
    let text = "";
    for await (const chunk of bucket.read("key")) {
      text += Buffer.from(chunk);
      cut();
    }
    expect(text).toBe("half and half");
  });

  it("a proxied request is aborted by its signal", async () => {
    const stopping = new AbortController();
    await expect((await bucketThat(() => stopping.abort(), stopping.signal)).list()).rejects.toThrow("aborted");
  });
});

it("a request is aborted by its signal while the proxy does not answer CONNECT", async () => {
  const stopping = new AbortController();
  const { server, port } = await listen("http", "127.0.0.1", () => {});
  const closed = once(server, "connect").then(([, socket]) => {
    stopping.abort();
    return once(socket.resume(), "end").finally(() => socket.destroy());
  });
  const bucket = bucketWith(`https://${REMOTE}:${port}`, { HTTPS_PROXY: `127.0.0.1:${port}` }, stopping.signal);
  await expect(bucket.list()).rejects.toThrow("aborted");
  await closed;
});

it("a proxy's answer to CONNECT never counts as the bucket's", async () => {
  const { server, port } = await listen("http", "127.0.0.1", () => {});
  server.on("connect", (_, socket) => socket.on("error", () => {}).end("HTTP/1.1 404 Not Found\r\n\r\n"));
  const bucket = bucketWith(`https://${REMOTE}:${port}`, { HTTPS_PROXY: `127.0.0.1:${port}` });
  await expect(bucket.remove("key")).rejects.toThrow("Proxy response (404)");
});

it.each([
  ["~/none.pem", "AWS_CA_BUNDLE names ~/none.pem, which cannot be read"],
  [MAIN, "has no certificate"],
])("the CA bundle %s stops requests over TLS, and no others", async (AWS_CA_BUNDLE, reason) => {
  const { port } = await startAws("http");
  await expect(bucketWith(`https://127.0.0.1:${port}`, { AWS_CA_BUNDLE }).list()).rejects.toThrow(reason);
  expect(await bucketWith(`http://127.0.0.1:${port}`, { AWS_CA_BUNDLE }).list()).toEqual([]);
});
