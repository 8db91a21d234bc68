import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { s3Bucket } from "@rookery/backup";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { beforeEach, describe, expect, it } from "vitest";
import { type AwsSources, bucketAt } from "./aws-settings.ts";

let warnings: string[] = [];
beforeEach(() => {
  warnings = [];
});

/** The files are in a new home directory. No provider is asked. */
function sources(env: Record<string, string>, files: Record<string, string> = {}, printed = ""): AwsSources {
  const home = temporaryDirectory("rookery-home-");
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    writeFileSync(join(home, path), text);
  }
  return {
    env: { HOME: home, ...env },
    run: async () => printed,
    provide: async ({ profile }) => ({ accessKeyId: `provided for ${profile}`, secretAccessKey: "" }),
    warn: (message) => void warnings.push(message),
  };
}

const KEYS = { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret" };

describe("the location of a bucket", () => {
  it("a bucket's location comes from the target and the AWS environment variables", async () => {
    const env = { ...KEYS, AWS_REGION: "eu-central-1", AWS_ENDPOINT_URL: "https://minio.example.com:9000" };
    const { credentials, fetch: _, ...place } = await bucketAt("s3://backups/rookery", sources(env));
    expect(place).toEqual({
      bucket: "backups",
      prefix: "rookery/",
      region: "eu-central-1",
      endpoint: "https://minio.example.com:9000",
    });
    expect(await credentials()).toEqual({ accessKeyId: "key", secretAccessKey: "secret" });
  });

  it("a bucket's location comes from the profile in the shared AWS files", async () => {
    const files = {
      ".aws/config":
        "[default]\nregion = us-west-2\n\n[profile nightly]\n# far away\nregion=eu-west-1\nservices = own\n[services own]\ns3 =\n  endpoint_url = http://127.0.0.1:9000\n",
      ".aws/credentials":
        "[default]\r\nAWS_ACCESS_KEY_ID = d\r\naws_secret_access_key = e\r\n[nightly]\naws_access_key_id=n\naws_secret_access_key=a=b+/==\naws_session_token = t\n",
    };
    const first = await bucketAt("s3://backups", sources({}, files));
    expect(first).toMatchObject({ prefix: "", region: "us-west-2" });
    expect(first.endpoint).toBeUndefined();
    expect(await first.credentials()).toMatchObject({ accessKeyId: "d", secretAccessKey: "e" });
    const other = await bucketAt("s3://backups", sources({ AWS_PROFILE: "nightly" }, files));
    expect(other).toMatchObject({ region: "eu-west-1", endpoint: "http://127.0.0.1:9000" });
    expect(await other.credentials()).toEqual({ accessKeyId: "n", secretAccessKey: "a=b+/==", sessionToken: "t" });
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
    [{}, ".aws/config", "[ default ]\r\nregion = eu-west-1 # Ireland\r\n[other]\r\nregion=other"],
    [{ AWS_PROFILE: "ops" }, ".aws/config", "[profile  ops]\nRegion=eu-west-1"],
    [{}, ".aws/config", "\ufeff[default]#main\nregion=eu-west-1\n[other]# old\nregion=other"],
    [{}, ".aws/config", "[default]\nregion=eu-west-1\n[team #2]\nregion=other\n[profile default]\noutput=json"],
    [{ AWS_PROFILE: "ops", AWS_REGION: "eu-west-1" }, ".aws/config", "[profile ops]"],
    [{ AWS_PROFILE: "büro" }, ".aws/config", "[profile büro]\nregion=eu-west-1"],
  ])("a bucket's region follows from %j and %s with %j", async (env, path, text) => {
    expect((await bucketAt("s3://backups", sources(env, { [path]: text }))).region).toBe("eu-west-1");
  });

  it("an AWS profile may have a space in its name", async () => {
    const files = {
      ".aws/config":
        "[profile night backup]\nservices = own store\naws_access_key_id=old\n[services own store]\ns3 =\n  style =\n  endpoint_url = http://127.0.0.1:9000\nsso-oidc =\n  endpoint_url = http://other\n",
      ".aws/credentials":
        "[night backup]\n#aws_session_token=old\naws_access_key_id=n\naws_secret_access_key=s\n[default]\naws_session_token=d\n",
    };
    const { endpoint, credentials } = await bucketAt("s3://backups", sources({ AWS_PROFILE: "night backup" }, files));
    expect(endpoint).toBe("http://127.0.0.1:9000");
    expect(await credentials()).toEqual({ accessKeyId: "n", secretAccessKey: "s" });
  });

  it("credential_process provides credentials, and its output is never shown", async () => {
    const files = { ".aws/config": "[default]\ncredential_process = get --it\n" };
    const printed = { Version: 1, AccessKeyId: "k", SecretAccessKey: "s", Expiration: "2026-01-31T12:00:00Z" };
    const { credentials } = await bucketAt("s3://backups", sources({}, files, JSON.stringify(printed)));
    expect(await credentials()).toMatchObject({ accessKeyId: "k", expiresMs: Date.UTC(2026, 0, 31, 12) });
    const broken = await bucketAt("s3://backups", sources({}, files, "SecretAccessKey=hidden"));
    const error = await Promise.resolve(broken.credentials()).catch((reason: Error) => reason.message);
    expect(error).toMatch(/^The credential_process .* printed no AccessKeyId/);
    expect(error).not.toContain("hidden");
  });

  it("roles are left to Amazon's providers, unless the environment has access keys", async () => {
    const files = {
      ".aws/credentials": "[ops]\naws_access_key_id=a\naws_secret_access_key=b\nrole_arn=r\nsource_profile=ops",
    };
    const keyOf = async (env: Record<string, string>) =>
      (await (await bucketAt("s3://b12", sources(env, files))).credentials()).accessKeyId;
    expect(await keyOf({})).toBe("provided for default");
    expect(await keyOf({ AWS_DEFAULT_PROFILE: "ops" })).toBe("provided for ops");
    expect(await keyOf({ AWS_PROFILE: "ops", ...KEYS })).toBe("key");
  });

  it("missing or invalid bucket settings are refused with the reason", async () => {
    await expect(bucketAt("s3://", sources({}))).rejects.toThrow("use s3://BUCKET or s3://BUCKET/PREFIX");
    await expect(bucketAt("s3://b12", sources({ AWS_PROFILE: "none" }))).rejects.toThrow("neither");
    for (const endpoint of ["minio:9000", "https://ann:hidden@minio"]) {
      const error = await bucketAt("s3://b12", sources({ AWS_ENDPOINT_URL: endpoint })).catch(
        (reason: Error) => reason,
      );
      expect((error as Error).message).toMatch(/^AWS_ENDPOINT_URL/);
      expect((error as Error).message).not.toContain("hidden");
    }
  });
});

describe("the standard settings of AWS", () => {
  const OWN = { AWS_ENDPOINT_URL: "https://minio.example.com:9000" };
  /** The URLs of a listing's requests, which never leave the process. */
  async function requested(
    env: Record<string, string>,
    config = "",
    status = 200,
    name = "backups",
  ): Promise<string[]> {
    const given = sources({ ...KEYS, AWS_REGION: "us-east-2", ...env }, { ".aws/config": `[default]\n${config}` });
    const urls: string[] = [];
    const fetch = async ({ url }: Request) => {
      urls.push(url.replace(/\/?\?.*/, ""));
      return new Response("<ListBucketResult></ListBucketResult>", { status });
    };
    const bucket = s3Bucket({ ...(await bucketAt(`s3://${name}`, given)), fetch, retryDelayMs: 0 });
    await bucket.list().catch(() => {});
    return urls;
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
    expect(warnings).toEqual([]);
  });

  it.each(["a.b", "Old_Name"])("the bucket %s is addressed in path style at Amazon", async (name) => {
    const urls = await requested({}, "s3 =\n  addressing_style = virtual", 200, name);
    expect(urls).toEqual([`https://s3.us-east-2.amazonaws.com/${name}`]);
  });

  it.each([
    [{ AWS_USE_FIPS_ENDPOINT: "yes" }, "", "must be true or false", "s3.us-east-2"],
    [{}, "s3 =\n  addressing_style = host", "addressing_style is ignored", "s3.us-east-2"],
    [{ AWS_MAX_ATTEMPTS: "0" }, "", "positive integer", "s3.us-east-2"],
    [{ AWS_USE_FIPS_ENDPOINT: "true" }, ACCELERATE, "use_accelerate_endpoint is ignored", "s3-fips.us-east-2"],
    [{ AWS_REGION: "us-gov-west-1" }, ACCELERATE, "use_accelerate_endpoint is ignored", "s3.us-gov-west-1"],
  ])("the AWS settings %j with %j cause a warning", async (env, config, warning, host) => {
    expect(await requested(env, config)).toEqual([`https://backups.${host}.amazonaws.com`]);
    expect(warnings).toEqual([expect.stringContaining(warning)]);
  });

  it("an endpoint without TLS needs no CA bundle", async () => {
    expect(await requested({ AWS_ENDPOINT_URL: "http://minio", AWS_CA_BUNDLE: "~/none.pem" })).toHaveLength(1);
  });

  it.each([
    [{ AWS_REGION: "cn-north-1", AWS_USE_FIPS_ENDPOINT: "true" }, "", "no FIPS endpoint in cn-north-1"],
    [{ ...OWN, AWS_CA_BUNDLE: "~/none.pem" }, "", "cannot be read"],
    [{ AWS_CA_BUNDLE: "~/none.pem" }, "", "AWS_CA_BUNDLE names ~/none.pem, which cannot be read"],
    [{}, "ca_bundle = ~/.aws/config", "has no certificate"],
  ])("the AWS settings %j with %j are refused", async (env, config, reason) => {
    await expect(requested(env, config)).rejects.toThrow(reason);
  });

  it("the AWS settings limit the attempts of a request", async () => {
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
