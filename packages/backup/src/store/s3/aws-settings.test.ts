import { execFileSync } from "node:child_process";
import { rmSync, symlinkSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { setAwsEnvironment, withoutAwsSettings } from "../../../test/aws-environment.ts";
import { credentialsOf } from "./aws-credentials.ts";
import { readProfile } from "./aws-settings.ts";
import { s3Bucket } from "./s3.ts";

withoutAwsSettings();

const KEYS = { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret" };

/** The requests of a listing, which never leave the process. */
async function listing(env: Record<string, string>, files: Record<string, string>, status = 200, bucket = "backups") {
  setAwsEnvironment(env, files);
  const requests: { url: string; key: string | undefined; region: string | undefined; token: string | null }[] = [];
  const fetch = async ({ url, headers }: Request) => {
    const [, key, region] = /Credential=(\w+)\/\d+\/([\w-]+)/.exec(headers.get("authorization") ?? "") ?? [];
    requests.push({ url: url.replace(/\/?\?.*/, ""), key, region, token: headers.get("x-amz-security-token") });
    return new Response("<ListBucketResult></ListBucketResult>", { status });
  };
  const listed = s3Bucket({ bucket, useAwsSettings: true, fetch, retryDelayMs: 0 }).list();
  await (status === 200 ? listed : expect(listed).rejects.toThrow(`${status}`));
  return requests;
}

describe("the AWS profile", () => {
  const FILES = {
    ".aws/config":
      "[default]\nregion = us-west-2\n\n[profile nightly]\n# far away\nregion=eu-west-1\nservices = own\n[services own]\ns3 =\n  endpoint_url = http://127.0.0.1:9000\n",
    ".aws/credentials":
      "[default]\r\naws_access_key_id = d\r\naws_secret_access_key = e\r\n[nightly]\naws_access_key_id=n\naws_secret_access_key=a=b+/==\naws_session_token = t\n",
  };
  const NIGHTLY = { url: "http://127.0.0.1:9000/backups", key: "n", region: "eu-west-1", token: "t" };

  it.each([
    [{}, { url: "https://backups.s3.us-west-2.amazonaws.com", key: "d", region: "us-west-2", token: null }],
    [{ AWS_PROFILE: "nightly" }, NIGHTLY],
    [{ AWS_DEFAULT_PROFILE: "nightly" }, NIGHTLY],
    [
      { AWS_PROFILE: "nightly", ...KEYS },
      { ...NIGHTLY, key: "key", token: null },
    ],
    [
      { AWS_PROFILE: "nightly", AWS_REGION: "eu-central-1", AWS_ENDPOINT_URL: "https://minio.example.com:9000" },
      { ...NIGHTLY, url: "https://minio.example.com:9000/backups", region: "eu-central-1" },
    ],
  ])("a bucket's location and keys come from the environment %j, and then from the profile", async (env, request) => {
    expect(await listing(env, FILES)).toEqual([request]);
  });

  it.each([
    [{ AWS_REGION: "eu-west-1", AWS_DEFAULT_REGION: "other" }, ".aws/config", "[default]\nregion=other"],
    [{ AWS_REGION: "", AWS_DEFAULT_REGION: "eu-west-1" }, ".aws/config", "[default]\nregion=other"],
    [{ AWS_REGION: "", AWS_PROFILE: "", AWS_ENDPOINT_URL: "" }, ".aws/config", "[default]\nregion=eu-west-1"],
    [{}, ".aws/config", "[profile default]\nregion=eu-west-1"],
    [{}, ".aws/config", "[default]\n  output = json\n  region = eu-west-1 # indented"],
    [{}, ".aws/credentials", "[default]\nregion=eu-west-1"],
    [{ AWS_PROFILE: "ops" }, ".aws/config", '[profile "ops"]\nregion=eu-west-1'],
    [{ AWS_CONFIG_FILE: "~/aws.ini" }, "aws.ini", "[default]\nregion=eu-west-1"],
    [{}, ".aws/config", "\ufeff[default] # main\r\nregion = eu-west-1 # Ireland\r\n[other]\r\nregion=other"],
    [
      {},
      ".aws/config",
      "[default]\nregion=eu-west-1\n[profile night backup]\nregion=other\n[profile büro]\nRegion=other",
    ],
  ])("a bucket's region follows from %j and %s with %j", async (env, path, text) => {
    expect(await listing({ ...KEYS, ...env }, { [path]: text })).toMatchObject([{ region: "eu-west-1" }]);
  });

  it.each([
    ["", "[default]\nregion=eu-west-1\n[other]# old\nregion=other", "Line 3 of ~/.aws/config"],
    ["", "[default]\nregion=eu-west-1\n[team #2]\nregion=other", "Line 3 of ~/.aws/config"],
    ["", "\ufeff[ default ]\nendpoint_url=http://minio", "Line 1 of ~/.aws/config"],
    ["ops", "\n[profile  ops]\nendpoint_url=http://minio", "Line 2 of ~/.aws/config"],
    ["", "[default]\nendpoint_url=http://minio\n[profile default]\nregion=other", "Line 3 of ~/.aws/config repeats"],
    ["", "[profile default]\nregion=other\n[default]\nendpoint_url=http://minio", "Line 1 of ~/.aws/config repeats"],
    ["", "[default]\r\n  cli_pager =\r\n  endpoint_url=http://minio", "Line 2 of ~/.aws/config has an indented"],
    ["", "[default]\n s3 = # own\n  a = b\n endpoint_url=http://minio", "Line 2 of ~/.aws/config has an indented"],
    ["", "[default]\nEndpoint_URL=http://minio", "Write Endpoint_URL of the AWS profile default in lower case"],
    [
      "",
      "[default]\nservices=own store\n[services own store]\ns3=\n endpoint_url=http://minio",
      "no section [services",
    ],
    ["night backup", "[profile night backup]\nregion=eu-west-1", "Rename the AWS profile"],
    ["büro", "[profile büro]\nregion=eu-west-1", "Rename the AWS profile"],
    ["none", "", "neither ~/.aws/config nor ~/.aws/credentials has that profile"],
  ])("the profile %j in %j, which the SDK would misread, is refused", async (AWS_PROFILE, text, reason) => {
    await expect(listing({ ...KEYS, AWS_PROFILE }, { ".aws/config": text })).rejects.toThrow(reason);
  });

  it("a profile's keys may come through a pipe", async ({ skip }) => {
    skip(process.platform === "win32", "Windows has no mkfifo");
    const pipe = join(temporaryDirectory("rookery-pipe-"), "credentials");
    execFileSync("mkfifo", [pipe]);
    setAwsEnvironment({ AWS_SHARED_CREDENTIALS_FILE: pipe });
    const [profile] = await Promise.all([readProfile(), writeFile(pipe, FILES[".aws/credentials"])]);
    // Like the pipe of `<(COMMAND)`, it has nothing for a second reader.
    rmSync(pipe);
    expect(await credentialsOf(profile, "eu-west-1")).toMatchObject({ accessKeyId: "d", secretAccessKey: "e" });
  });
});

describe("a bucket without useAwsSettings", () => {
  it("a bucket ignores the AWS settings of its process, and uses the global fetch", async () => {
    const env = {
      AWS_PROFILE: "none",
      AWS_REGION: "eu-west-1",
      AWS_ENDPOINT_URL: "http://127.0.0.1:1",
      AWS_USE_FIPS_ENDPOINT: "true",
      AWS_S3_USE_ARN_REGION: "perhaps",
      HTTPS_PROXY: "127.0.0.1:1",
    };
    setAwsEnvironment({ ...KEYS, ...env }, { ".aws/config": "[ default ]\nuse_dualstack_endpoint = true" });
    const fetch = vi.spyOn(globalThis, "fetch");
    onTestFinished(() => fetch.mockRestore());
    fetch.mockImplementation(async () => new Response("<ListBucketResult></ListBucketResult>"));
    await s3Bucket({ bucket: "backups", credentials: () => ({ accessKeyId: "own", secretAccessKey: "s" }) }).list();
    const [{ url, headers }] = fetch.mock.lastCall as [Request];
    expect(new URL(url).host).toBe("backups.s3.us-east-1.amazonaws.com");
    expect(headers.get("authorization")).toContain("Credential=own/");
  });

  it("a bucket without credentials is refused", () => {
    expect(() => s3Bucket({ bucket: "backups" })).toThrow("needs credentials, or useAwsSettings");
  });
});

describe("the standard settings of AWS", () => {
  const OWN = { AWS_ENDPOINT_URL: "https://minio.example.com:9000" };
  async function requested(env: Record<string, string>, config = "", status = 200, name = "backups") {
    const files = { ".aws/config": `[default]\n${config}` };
    return (await listing({ ...KEYS, AWS_REGION: "us-east-2", ...env }, files, status, name)).map(({ url }) => url);
  }

  const ACCELERATE = "s3 =\n  use_accelerate_endpoint = true";
  const DUAL_STACK = { AWS_USE_DUALSTACK_ENDPOINT: "true" };

  // botocore 1.45 chooses the same URLs, except that it refuses acceleration beside an endpoint.
  it.each([
    [{}, "", "backups.s3.us-east-2.amazonaws.com"],
    [{ AWS_USE_FIPS_ENDPOINT: "true" }, "", "backups.s3-fips.us-east-2.amazonaws.com"],
    [{ AWS_USE_FIPS_ENDPOINT: "false" }, "use_fips_endpoint = true", "backups.s3.us-east-2.amazonaws.com"],
    [
      { AWS_USE_DUALSTACK_ENDPOINT: "TRUE" },
      "use_fips_endpoint = true",
      "backups.s3-fips.dualstack.us-east-2.amazonaws.com",
    ],
    [{}, "s3 =\n  use_accelerate_endpoint = true", "backups.s3-accelerate.amazonaws.com"],
    [{}, "s3 =\n  addressing_style = path", "s3.us-east-2.amazonaws.com/backups"],
    [OWN, "", "minio.example.com:9000/backups"],
    [OWN, "s3 =\n  addressing_style = virtual", "backups.minio.example.com:9000"],
    [{ AWS_ENDPOINT_URL: "https://127.0.0.1" }, "s3 =\n  addressing_style = virtual", "127.0.0.1/backups"],
    [{ ...OWN, AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "true" }, "", "backups.s3.us-east-2.amazonaws.com"],
    [{ ...OWN, ...DUAL_STACK, AWS_USE_FIPS_ENDPOINT: "true" }, ACCELERATE, "minio.example.com:9000/backups"],
    [OWN, "s3 =\n  signature_version = s3", "minio.example.com:9000/backups"],
    [{}, "services = x\ns3 =\n  endpoint_url = https://a\n[services x]\ns3 =\n  endpoint_url = https://b", "b/backups"],
    [
      { AWS_USE_DUALSTACK_ENDPOINT: "false" },
      "s3 =\n  use_dualstack_endpoint = true",
      "backups.s3.dualstack.us-east-2.amazonaws.com",
    ],
    [DUAL_STACK, "s3 =\n  use_dualstack_endpoint = false", "backups.s3.dualstack.us-east-2.amazonaws.com"],
    [DUAL_STACK, ACCELERATE, "backups.s3-accelerate.dualstack.amazonaws.com"],
    [{}, `${ACCELERATE}\n  addressing_style = path`, "backups.s3-accelerate.amazonaws.com"],
    [{ AWS_REGION: "fips-us-gov-west-1" }, "", "backups.s3-fips.us-gov-west-1.amazonaws.com"],
    [{ ...DUAL_STACK, AWS_REGION: "aws-global" }, "", "backups.s3.dualstack.us-east-1.amazonaws.com"],
    [{ ...DUAL_STACK, AWS_REGION: "eusc-de-east-1" }, "", "backups.s3.dualstack.eusc-de-east-1.amazonaws.eu"],
    [{ AWS_REGION: "cn-north-1" }, "", "backups.s3.cn-north-1.amazonaws.com.cn"],
    [{ AWS_REGION: "us-iso-east-1" }, "", "backups.s3.us-iso-east-1.c2s.ic.gov"],
    [{ AWS_REGION: "us-isob-east-1" }, "", "backups.s3.us-isob-east-1.sc2s.sgov.gov"],
    [{ AWS_REGION: "eu-isoe-west-1" }, "", "backups.s3.eu-isoe-west-1.cloud.adc-e.uk"],
    [{ AWS_REGION: "us-isof-south-1" }, "", "backups.s3.us-isof-south-1.csp.hci.ic.gov"],
  ])("the AWS settings %j with %j select %s", async (env, config, url) => {
    expect(await requested(env, config)).toEqual([`https://${url}`]);
  });

  it.each(["a.b", "Old_Name"])("the bucket %s is addressed in path style at Amazon", async (name) => {
    const urls = await requested({}, "s3 =\n  addressing_style = virtual", 200, name);
    expect(urls).toEqual([`https://s3.us-east-2.amazonaws.com/${name}`]);
  });

  it.each([
    [{ AWS_USE_FIPS_ENDPOINT: "yes" }, "", 'AWS_USE_FIPS_ENDPOINT cannot be "yes"'],
    [{}, "s3 =\n  addressing_style = host", 'addressing_style cannot be "host"'],
    [{ AWS_MAX_ATTEMPTS: "0" }, "", 'AWS_MAX_ATTEMPTS cannot be "0"'],
    [{ AWS_USE_FIPS_ENDPOINT: "true" }, ACCELERATE, "Accelerate cannot be used with FIPS"],
    [{ AWS_REGION: "cn-north-1", AWS_USE_FIPS_ENDPOINT: "true" }, "", "does not support FIPS"],
    [{ AWS_ENDPOINT_URL: "minio:9000" }, "", /^AWS_ENDPOINT_URL must be an address/],
    [{ AWS_ENDPOINT_URL: "https://ann:hidden@minio" }, "", /^AWS_ENDPOINT_URL must be an address(?!.*hidden)/],
  ])("the AWS settings %j with %j are refused", async (env, config, reason) => {
    await expect(requested(env, config)).rejects.toThrow(reason);
  });

  it("the AWS settings limit the attempts of a request", async () => {
    expect(await requested({}, "", 503)).toHaveLength(6);
    expect(await requested({ AWS_MAX_ATTEMPTS: "2" }, "", 503)).toHaveLength(2);
    expect(await requested({}, "max_attempts = 8", 503)).toHaveLength(8);
  });

  it("the shared AWS files are optional if the home directory is inaccessible", async ({ skip }) => {
    skip(process.platform === "win32", "Windows lets no ordinary user create a symbolic link");
    // Permissions would not keep root out.
    const loop = join(temporaryDirectory("rookery-home-"), "loop");
    symlinkSync(loop, loop);
    expect(await requested({ HOME: loop })).toHaveLength(1);
  });
});
