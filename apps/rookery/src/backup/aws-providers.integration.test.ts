/**
 * Amazon's credential providers in the built command. Every endpoint is a mock on the loopback address, and instance
 * metadata is switched off.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { Process } from "@rookery/testkit/process";
import { describe, expect, it, onTestFinished } from "vitest";
import { useRookery } from "../../test/processes.ts";

/** Another installation's command can be tried with ROOKERY_MAIN. */
const { ROOKERY_MAIN: MAIN = fileURLToPath(new URL("../../dist/main.js", import.meta.url)) } = process.env;
const ROLE = "arn:aws:iam::123456789012:role/backup";
const at = useRookery();

/** STS, single sign-on, a container's agent and an empty bucket in one. Each access key names its origin. */
async function mock() {
  const signers: string[] = [];
  const server = createServer(async (request, response) => {
    const { url = "", headers } = request;
    const form = new URLSearchParams(Buffer.concat(await request.toArray()).toString());
    const signer = /Credential=([\w-]+)/.exec(headers.authorization ?? "")?.[1];
    const end = new Date(Date.now() + 3_600_000);
    const action = form.get("Action");
    const json = (value: object) =>
      response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(value));
    if (action !== null && form.get("RoleArn") !== ROLE) {
      response
        .writeHead(403)
        .end("<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not yours</Message></Error></ErrorResponse>");
    } else if (action !== null) {
      const key = `<AccessKeyId>sts-${form.get("WebIdentityToken") ?? signer}</AccessKeyId><SecretAccessKey>hidden</SecretAccessKey>`;
      const credentials = `<Credentials>${key}<SessionToken>session</SessionToken><Expiration>${end.toISOString()}</Expiration></Credentials>`;
      response.end(`<${action}Response><${action}Result>${credentials}</${action}Result></${action}Response>`);
    } else if (url === "/container") {
      json({
        AccessKeyId: `container-${headers.authorization}`,
        SecretAccessKey: "hidden",
        Token: "session",
        Expiration: end,
      });
    } else if (url.startsWith("/federation/credentials")) {
      const accessKeyId = `sso-${headers["x-amz-sso_bearer_token"]}`;
      json({
        roleCredentials: { accessKeyId, secretAccessKey: "hidden", sessionToken: "session", expiration: end.getTime() },
      });
    } else {
      signers.push(`${signer} ${headers["x-amz-security-token"]}`);
      response.end("<ListBucketResult></ListBucketResult>");
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, signers };
}

function file(name: string, text: string): string {
  const path = join(at.directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

async function verify(variables: (endpoint: string) => Record<string, string>) {
  const { endpoint, signers } = await mock();
  const inherited = Object.keys(process.env).filter((name) => /^AWS_|_proxy$/i.test(name));
  const endpoints = ["", "_S3", "_STS", "_SSO", "_SSO_OIDC", "_SIGNIN"].map((service) => [
    `AWS_ENDPOINT_URL${service}`,
    endpoint,
  ]);
  const env = {
    ...Object.fromEntries([...inherited.map((name) => [name, undefined]), ...endpoints]),
    HOME: at.directory,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_REGION: "eu-west-1",
    ...variables(endpoint),
  };
  const command = new Process([process.execPath, MAIN, "verify", "s3://backups/zk/"], { cwd: at.directory, env });
  await command.ended;
  expect(command.stderr).not.toContain("hidden");
  return { signers, problem: command.stderr };
}

describe("AWS credential providers", { timeout: 120_000 }, () => {
  const sources: Record<string, (endpoint: string) => Record<string, string>> = {
    "sts-pod": () => ({ AWS_ROLE_ARN: ROLE, AWS_WEB_IDENTITY_TOKEN_FILE: file("token", "pod") }),
    "container-agent": (endpoint) => ({
      AWS_CONTAINER_CREDENTIALS_FULL_URI: `${endpoint}/container`,
      AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file("token", "agent"),
    }),
    "sts-ann": () => {
      file(".aws/credentials", "[ann]\naws_access_key_id=ann\naws_secret_access_key=hidden\n");
      file(".aws/config", `[profile nightly]\nrole_arn=${ROLE}\nsource_profile=ann\n`);
      return { AWS_PROFILE: "nightly" };
    },
    "sso-ann": () => {
      const start = "https://sso.example.org/start";
      file(
        ".aws/config",
        `[default]\nsso_start_url=${start}\nsso_region=eu-west-1\nsso_account_id=1\nsso_role_name=backup\n`,
      );
      const token = { accessToken: "ann", expiresAt: new Date(Date.now() + 3_600_000) };
      file(`.aws/sso/cache/${createHash("sha1").update(start).digest("hex")}.json`, JSON.stringify(token));
      return {};
    },
  };

  it.each(Object.entries(sources))(
    "a bucket is accessed with the credentials of %s, and nothing else is printed",
    async (key, variables) => {
      const { signers, problem } = await verify(variables);
      expect(signers).toEqual([`${key} session`]);
      expect(problem.trim()).toMatch(/^[^\n]*contains neither backups nor a server's data\.$/);
    },
  );

  it("a refusal by STS is reported with its reason", async () => {
    const { signers, problem } = await verify(() => ({
      AWS_ROLE_ARN: `${ROLE}-of-others`,
      AWS_WEB_IDENTITY_TOKEN_FILE: file("token", "hidden"),
    }));
    expect([signers, problem]).toEqual([[], expect.stringMatching(/no credentials for S3 .*AccessDenied: Not yours/)]);
  });

  it("the error for missing AWS credentials lists their possible sources", async () => {
    expect((await verify(() => ({}))).problem).toMatch(/Set AWS_ACCESS_KEY_ID .* IAM role/);
  });
});

it("a server starts without loading the AWS credential providers", { timeout: 120_000 }, async () => {
  const loaded = file("loaded", "");
  const hooks = file(
    "hooks.mjs",
    `import { appendFileSync } from "node:fs";
    export async function load(url, context, next) {
      const module = await next(url, context);
      // A bundle names the files that it contains.
      const bundled = String(module.source).match(/node_modules.@(aws-sdk|smithy)/) ?? [];
      appendFileSync(${JSON.stringify(loaded)}, [url, ...bundled].join() + "\\n");
      return module;
    }`,
  );
  const register = file("register.mjs", `import { register } from "node:module"; register("${pathToFileURL(hooks)}");`);
  await at.start("--client-port=0", {
    NODE_OPTIONS: `--import=${pathToFileURL(register)}`,
    AWS_EC2_METADATA_DISABLED: "true",
  });
  const names = readFileSync(loaded, "utf8");
  expect(names).toContain("backup/dist/");
  expect(names).not.toMatch(/@aws-sdk|@smithy/);
});
