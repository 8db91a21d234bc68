/**
 * Where a bucket is, and who asks: `s3://BUCKET/PREFIX`, and what Amazon's own tools read, too. These are the variables AWS_… and the files
 * ~/.aws/credentials and ~/.aws/config. Nothing of it is ever printed. Roles and single sign-on are in `aws-providers.ts`.
 */
import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import type { S3Credentials, S3Options } from "@rookery/backup";
import { fromProviders, type ProviderRequest } from "./aws-providers.ts";
import { Refusal } from "./refusal.ts";

/** What the settings are read from. */
export interface AwsSources {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Resolves to undefined if there is no such file. */
  read(path: string): Promise<string | undefined>;
  /** Resolves to what the command prints. */
  run(command: string): Promise<string>;
  /** Asks Amazon's credential providers. */
  provide(request: ProviderRequest): Promise<S3Credentials>;
}

type Section = Readonly<Record<string, string>>;

const AWS_SOURCES: AwsSources = {
  env: process.env,
  read: (path) =>
    readFile(path, "utf8").catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT" || error.code === "ENOTDIR") return undefined;
      throw error;
    }),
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
  // Other programs accept credentials there. It must not be repeated.
  if (bucket === undefined)
    throw new Refusal(
      `${target.replace(/\/\/.*@/, "//…@")} is not a valid bucket URL: use s3://BUCKET or s3://BUCKET/PREFIX.`,
    );
  const prefix = key === "" || key.endsWith("/") ? key : `${key}/`;
  const { env } = sources;
  const settings = await profileIn(sources);
  const endpoint =
    env.AWS_ENDPOINT_URL_S3 ?? env.AWS_ENDPOINT_URL ?? settings["s3.endpoint_url"] ?? settings.endpoint_url;
  if (endpoint !== undefined) checkEndpoint(endpoint);
  const region = env.AWS_REGION ?? env.AWS_DEFAULT_REGION ?? settings.region;
  return {
    bucket,
    prefix,
    region,
    endpoint,
    credentials: () => credentialsFrom(settings, sources, { profile: settings.profile as string, region, signal }),
  };
}

function checkEndpoint(endpoint: string): void {
  const url = URL.canParse(endpoint) ? new URL(endpoint) : undefined;
  if (url === undefined || !["http:", "https:"].includes(url.protocol))
    throw new Refusal("AWS_ENDPOINT_URL must be an address such as https://minio.example.com:9000.");
  if (url.username !== "" || url.password !== "")
    throw new Refusal(
      "AWS_ENDPOINT_URL contains credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead.",
    );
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
  let said: { AccessKeyId?: unknown; SecretAccessKey?: unknown; SessionToken?: unknown; Expiration?: unknown } = {};
  try {
    said = JSON.parse(json) ?? {};
  } catch {
    // Below.
  }
  const {
    AccessKeyId: accessKeyId,
    SecretAccessKey: secretAccessKey,
    SessionToken: sessionToken,
    Expiration: end,
  } = said;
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

/** The settings of the profile, from both files. */
async function profileIn({ env, read }: AwsSources): Promise<Section> {
  const profile = env.AWS_PROFILE ?? env.AWS_DEFAULT_PROFILE ?? "default";
  const home = join(env.HOME ?? env.USERPROFILE ?? homedir(), ".aws");
  const config = sectionsOf((await read(env.AWS_CONFIG_FILE ?? join(home, "config"))) ?? "");
  const credentials = sectionsOf((await read(env.AWS_SHARED_CREDENTIALS_FILE ?? join(home, "credentials"))) ?? "");
  const [inConfig, inCredentials] = [
    config[profile === "default" ? profile : `profile ${profile}`],
    credentials[profile],
  ];
  if (inConfig === undefined && inCredentials === undefined && profile !== "default")
    throw new Refusal(`AWS_PROFILE is ${profile}, and neither ~/.aws/config nor ~/.aws/credentials has that profile.`);
  const services = config[`services ${inConfig?.services}`];
  return { ...services, ...inConfig, ...inCredentials, profile };
}

/** The sections of an INI file. A setting that is indented below another one gets the name of both, such as `s3.endpoint_url`. */
function sectionsOf(text: string): Readonly<Record<string, Section>> {
  const sections: Record<string, Record<string, string>> = {};
  let section: Record<string, string> = {};
  let above = "";
  for (const line of text.split(/\r?\n/)) {
    if (/^\s*(?:[#;]|$)/.test(line)) continue;
    const [, title] = /^\s*\[\s*([^\]]+?)\s*\]/.exec(line) ?? [];
    if (title !== undefined) {
      const name = title.replace(/\s+/g, " ");
      sections[name] ??= {};
      section = sections[name];
      continue;
    }
    const [, indent = "", key = "", value = ""] = /^(\s*)([^=\s]+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (key === "") continue;
    if (indent === "") above = key.toLowerCase();
    section[indent === "" ? above : `${above}.${key.toLowerCase()}`] = value.replace(/\s+[#;].*$/, "");
  }
  return sections;
}

/** Runs a command in a shell, as Amazon's tools do. What it says to standard error goes to ours. */
function run(command: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, { shell: true, stdio: ["ignore", "pipe", "inherit"] });
    let text = "";
    child.stdout.on("data", (piece) => {
      text += piece;
    });
    child.on("error", reject);
    child.on("close", (code) => {
      if (code === 0) resolve(text);
      else reject(new Refusal(`The credential_process in ~/.aws/config exited with ${code}.`));
    });
  });
}
