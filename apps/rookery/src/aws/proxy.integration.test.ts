/** The built command behind a proxy. Proxy, bucket and STS are mocks on loopback, and instance metadata is disabled. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import http, { type IncomingMessage, type RequestListener, type Server } from "node:http";
import https from "node:https";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { fileURLToPath } from "node:url";
import { createAuthority, issue, toPem } from "@rookery/credentials";
import { Process } from "@rookery/testkit/process";
import { describe, expect, it, onTestFinished } from "vitest";
import { useRookery } from "../../test/processes.ts";
import { fetchThrough } from "./proxy-fetch.ts";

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

describe.each(["http", "https"])("an %s request through a proxy", (scheme) => {
  async function send(listener: RequestListener, init: RequestInit, signal?: AbortSignal) {
    const { port } = await listen(scheme, REMOTE, listener);
    const proxy = await startProxy("http", port);
    const request = new Request(`${scheme}://${REMOTE}:${port}/key`, init);
    return fetchThrough(new URL(proxy.url), request, signal, toPem(ca.certificate));
  }

  it("a proxied request carries a large body in both directions, with its length", async () => {
    const body = Buffer.alloc(8 << 20, "part");
    const echo: RequestListener = (request, response) =>
      request.pipe(response.writeHead(200, { etag: request.headers["content-length"] }));
    const response = await send(echo, { method: "PUT", body });
    expect(response.headers.get("etag")).toBe(`${body.length}`);
    expect(body.equals(Buffer.from(await response.arrayBuffer()))).toBe(true);
  });

  it("a proxied response is complete although it is read after the server has closed", async () => {
    const body = Buffer.alloc(100_000, "part");
    let closed: Promise<unknown> | undefined;
    const response = await send((request, response) => {
      closed = once(request.socket, "close");
      response.end(body);
    }, {});
    await closed;
    expect(body.equals(Buffer.from(await response.arrayBuffer()))).toBe(true);
  });

  it("a proxied response may have no body", async () => {
    expect((await send((_, response) => response.writeHead(204).end(), { method: "DELETE" })).status).toBe(204);
  });

  it("a proxied request fails if the response is truncated", async () => {
    let cut = () => {};
    const response = await send((_, response) => {
      response.write("half");
      cut = () => response.destroy();
    }, {});
    cut();
    await expect(response.text()).rejects.toThrow();
  });

  it("a proxied request is aborted by its signal", async () => {
    const stopping = new AbortController();
    await expect(send(() => stopping.abort(), {}, stopping.signal)).rejects.toThrow("aborted");
  });
});

it("a request is aborted by its signal while the proxy does not answer CONNECT", async () => {
  const stopping = new AbortController();
  const { server, port } = await listen("http", "127.0.0.1", () => {});
  const closed = once(server, "connect").then(([, socket]) => {
    stopping.abort();
    return once(socket.resume(), "end").finally(() => socket.destroy());
  });
  const request = new Request(`https://${REMOTE}:${port}/key`);
  await expect(fetchThrough(new URL(`http://127.0.0.1:${port}`), request, stopping.signal)).rejects.toThrow("aborted");
  await closed;
});
