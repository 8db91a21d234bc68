/**
 * The location and the credentials of a bucket, from `s3://BUCKET/PREFIX`, the `AWS_` environment variables and the
 * shared files in `~/.aws/`. Credentials are never printed. Roles and single sign-on are in `aws-providers.ts`.
 */
import type { S3Credentials, S3Options } from "@rookery/backup";
import { printError } from "../errors.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { attemptsOf, caBundleOf, endpointOf, stsVariantOf } from "./aws-endpoint.ts";
import { profileOf, readSharedFiles, type Section } from "./aws-files.ts";
import { fromProviders, type ProviderRequest } from "./aws-providers.ts";
import { runCredentialProcess } from "./credential-process.ts";
import { type Environment, usesTls } from "./proxy.ts";
import { fetchWith } from "./proxy-fetch.ts";

/** What the settings are read from. */
export interface AwsSources {
  readonly env: Environment;
  /** Resolves to what the command prints. */
  run(command: string, signal: AbortSignal | undefined): Promise<string>;
  /** Asks Amazon's credential providers. */
  provide(request: ProviderRequest): Promise<S3Credentials>;
  readonly warn: (message: string) => void;
}

/** The warnings that were printed. A command reads the settings for each file that it opens, and warns only once. */
const warned = new Set<string>();

const AWS_SOURCES: AwsSources = {
  env: process.env,
  run: runCredentialProcess,
  provide: fromProviders,
  warn(message) {
    if (!warned.has(message)) printError(message);
    warned.add(message);
  },
};

/** @throws {@link Refusal} if the target is not one, or the settings cannot be met. */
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
  const { env, warn } = sources;
  const profile = await profileIn(env);
  const settings = { profile, env, warn };
  const endpoint = endpointOf(bucket, settings);
  const ca = usesTls(endpoint.endpoint, env) ? await caBundleOf(settings) : undefined;
  const provide = async () =>
    sources.provide({
      profile: profile.profile as string,
      region: endpoint.region,
      ...stsVariantOf(settings),
      env,
      // The roles of containers and instances need no TLS, so only a request that does may fail for the CAs.
      readCa: () => caBundleOf(settings),
      signal,
    });
  return {
    bucket,
    prefix,
    ...endpoint,
    attemptsMax: attemptsOf(settings),
    credentials: () => credentialsFrom(profile, sources, provide, signal),
    fetch: (signed, init) => fetchWith({ env, ca }, signed, init),
  };
}

async function credentialsFrom(
  settings: Section,
  { env, run }: AwsSources,
  provide: () => Promise<S3Credentials>,
  signal: AbortSignal | undefined,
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
    return provide();
  if (accessKeyId && secretAccessKey) return { accessKeyId, secretAccessKey, sessionToken: settings.aws_session_token };
  if (command !== undefined) return credentialsIn(await run(command, signal));
  return provide();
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
