/**
 * The location and the credentials of a bucket, from `s3://BUCKET/PREFIX`, the `AWS_` environment variables and the
 * shared files in `~/.aws/`. Credentials are never printed. Roles and single sign-on are in `aws-providers.ts`.
 */
import type { S3Credentials, S3Options } from "@rookery/backup";
import { attemptsOf, caBundleOf, endpointOf } from "./aws-endpoint.ts";
import { profileOf, readSharedFiles, type Section } from "./aws-files.ts";
import { fromProviders, type ProviderRequest } from "./aws-providers.ts";
import type { Environment } from "./proxy.ts";
import { fetchWith } from "./proxy-fetch.ts";
import { Refusal } from "./refusal.ts";

/** What the settings are read from. */
export interface AwsSources {
  readonly env: Environment;
  /** Resolves to what the command prints. */
  run(command: string): Promise<string>;
  /** Asks Amazon's credential providers. */
  provide(request: ProviderRequest): Promise<S3Credentials>;
}

const AWS_SOURCES: AwsSources = {
  env: process.env,
  run,
  provide: fromProviders,
};

/** @throws {@link Refusal} if the target is not one, or the settings contradict each other. */
export async function bucketAt(
  target: string,
  sources: AwsSources = AWS_SOURCES,
  signal?: AbortSignal,
): Promise<S3Options> {
  const [, bucket, key = ""] = /^s3:\/\/([a-z0-9][a-z0-9._-]{1,62})(?:\/(.*))?$/i.exec(target) ?? [];
  // Other programs accept credentials in the URL, so the message hides them.
  if (bucket === undefined)
    throw new Refusal(
      `${target.replace(/\/\/.*@/, "//…@")} is not a valid bucket URL: use s3://BUCKET or s3://BUCKET/PREFIX.`,
    );
  const prefix = key === "" || key.endsWith("/") ? key : `${key}/`;
  const { env } = sources;
  const settings = await profileIn(env);
  const endpoint = endpointOf(bucket, settings, env);
  const ca = await caBundleOf(settings, env);
  const region = env.AWS_REGION || env.AWS_DEFAULT_REGION || settings.region;
  const request = { profile: settings.profile as string, region, env, ca, signal };
  return {
    bucket,
    prefix,
    region,
    ...endpoint,
    attemptsMax: attemptsOf(settings, env),
    credentials: () => credentialsFrom(settings, sources, request),
    fetch: (signed, init) => fetchWith({ env, ca }, signed, init),
  };
}

async function credentialsFrom(
  settings: Section,
  { env, run, provide }: AwsSources,
  request: ProviderRequest,
): Promise<S3Credentials> {
  const { AWS_ACCESS_KEY_ID: own, AWS_SECRET_ACCESS_KEY: secret, AWS_SESSION_TOKEN: sessionToken } = env;
  if (own && secret) return { accessKeyId: own, secretAccessKey: secret, sessionToken: sessionToken || undefined };
  const {
    aws_access_key_id: accessKeyId,
    aws_secret_access_key: secretAccessKey,
    credential_process: command,
  } = settings;
  // The keys of such a profile serve only to assume its role.
  if (settings.role_arn && (settings.source_profile || settings.credential_source || settings.web_identity_token_file))
    return provide(request);
  if (accessKeyId && secretAccessKey) return { accessKeyId, secretAccessKey, sessionToken: settings.aws_session_token };
  if (command !== undefined) return credentialsIn(await run(command));
  return provide(request);
}

/** What a `credential_process` prints. An error never shows any of it. */
function credentialsIn(json: string): S3Credentials {
  let printed: { AccessKeyId?: unknown; SecretAccessKey?: unknown; SessionToken?: unknown; Expiration?: unknown } = {};
  try {
    printed = JSON.parse(json) ?? {};
  } catch {
    // Refused below, without the parser's message, which would quote the output.
  }
  const {
    AccessKeyId: accessKeyId,
    SecretAccessKey: secretAccessKey,
    SessionToken: sessionToken,
    Expiration: end,
  } = printed;
  if (typeof accessKeyId !== "string" || typeof secretAccessKey !== "string")
    throw new Refusal("The credential_process in ~/.aws/config printed no AccessKeyId and SecretAccessKey in JSON.");
  const expiresMs = typeof end === "string" ? Date.parse(end) : Number.NaN;
  return {
    accessKeyId,
    secretAccessKey,
    sessionToken: typeof sessionToken === "string" ? sessionToken : undefined,
    expiresMs: Number.isNaN(expiresMs) ? undefined : expiresMs,
  };
}

async function profileIn(env: Environment): Promise<Section> {
  const profile = env.AWS_PROFILE || env.AWS_DEFAULT_PROFILE || "default";
  const settings = profileOf(profile, await readSharedFiles(env));
  if (settings === undefined && profile !== "default")
    throw new Refusal(`AWS_PROFILE is ${profile}, and neither ~/.aws/config nor ~/.aws/credentials has that profile.`);
  return { ...settings, profile };
}

/** Runs a command in a shell, as Amazon's tools do. It inherits standard error. */
async function run(command: string): Promise<string> {
  const { startProgram } = await import("@rookery/server/internal");
  return new Promise((resolve, reject) => {
    const child = startProgram(command, [], { shell: true, stdio: ["ignore", "pipe", "inherit"] });
    let text = "";
    child.stdout?.on("data", (chunk) => {
      text += chunk;
    });
    child.on("error", reject);
    child.on("close", (code) => {
      if (code === 0) resolve(text);
      else reject(new Refusal(`The credential_process in ~/.aws/config exited with ${code}.`));
    });
  });
}
