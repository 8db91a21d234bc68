/**
 * The standard AWS settings, from the environment and the profile in `~/.aws/`. The SDK parses the files, but knows
 * fewer settings than the AWS CLI, and skips a value that it does not understand. Here such a value is refused, since
 * the backups would go to another place, or without FIPS.
 */
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { BackupError } from "@rookery/zookeeper-files";
import { getHomeDir, loadSharedConfigFiles } from "@smithy/core/config";
import type { S3Options } from "./s3-options.ts";

/** A nested setting has a name such as `s3.addressing_style`. */
type Section = Readonly<Record<string, string | undefined>>;

export interface Profile {
  readonly name: string;
  /** The environment variables, which win over the settings. */
  readonly env: Section;
  readonly settings: Section;
  /** The section that the profile's `services` names. */
  readonly services: Section;
  /** The `credential_process` of each profile. */
  readonly programs: readonly string[];
}

export const NO_SETTINGS: Profile = { name: "default", env: {}, settings: {}, services: {}, programs: [] };

/** The lines that the SDK reads otherwise than the AWS CLI, each with its remedy. */
const MISREAD: readonly (readonly [RegExp, string])[] = [
  // It drops a title with stray spaces, and adds the keys below `[a]# b` or `[a #b]` to the profile above.
  [
    /^[ \t]*\[(\s|[^\]\n]*\s[\s\]#;]|[^\]\n]*\]\S)/m,
    "must be a title such as [profile NAME], without further spaces or text",
  ],
  // It nests all further indented keys below this one, however little they are indented.
  [/^[ \t]+[\w.-]+[ \t]*=([ \t]+[#;].*|[ \t]*)$/m, "has an indented key without a value. Remove or unindent it"],
  // It drops `[default]`, wherever that is.
  [
    /^(?=[ \t]*\[profile\s["']?default["']?\])((?<=^[ \t]*\[default\][\s\S]*)|(?=[\s\S]*^[ \t]*\[default\]))/m,
    "repeats the profile [default]. Merge the two sections",
  ],
];

/** @throws {@link BackupError} `REFUSED` if the profile is missing, or would be misread. */
export async function readProfile(): Promise<Profile> {
  const { env } = process;
  const name = env.AWS_PROFILE || env.AWS_DEFAULT_PROFILE || "default";
  if (/[^\w@+.%:/-]/.test(name)) refuse(`Rename the AWS profile "${name}": use only A-Z, a-z, 0-9 and _-@+.%:/.`);
  await checkFile(env.AWS_CONFIG_FILE || "~/.aws/config");
  await checkFile(env.AWS_SHARED_CREDENTIALS_FILE || "~/.aws/credentials");
  const { configFile, credentialsFile } = await loadSharedConfigFiles({ ignoreCache: true });
  const settings = { ...configFile[name], ...credentialsFile[name] };
  if (name !== "default" && Object.keys(settings).length === 0)
    refuse(`AWS_PROFILE is ${name}, and neither ~/.aws/config nor ~/.aws/credentials has that profile.`);
  const capitalized = Object.keys(settings).find((key) => key !== key.toLowerCase());
  if (capitalized !== undefined) refuse(`Write ${capitalized} of the AWS profile ${name} in lower case.`);
  const services = settings.services === undefined ? {} : configFile[`services.${settings.services}`];
  if (services === undefined)
    refuse(`~/.aws/config has no section [services ${settings.services}] without spaces in its name.`);
  const sections = [...Object.values(configFile), ...Object.values(credentialsFile)];
  return { name, env, settings, services, programs: sections.flatMap((section) => section.credential_process ?? []) };
}

/** A file may be missing, or in a directory that this user may not enter, as for the AWS CLI. */
async function checkFile(path: string): Promise<void> {
  if (!(await stat(expanded(path)).catch(() => undefined))?.isFile()) return;
  const text = (await readSetting(path, "The AWS settings are in")).replace(/^\ufeff/, "");
  for (const [pattern, remedy] of MISREAD) {
    const at = text.search(pattern);
    if (at !== -1) refuse(`Line ${text.slice(0, at).split("\n").length} of ${path} ${remedy}.`);
  }
}

/** Where a service is reached. Amazon's FIPS and dual-stack endpoints do not apply beside a configured one. */
export function endpointOf(service: "s3" | "sts", profile: Profile, options: Partial<S3Options> = {}) {
  const { env, settings, services } = profile;
  const key = `${service}.endpoint_url`;
  const fromEnvironment = env[`AWS_ENDPOINT_URL_${service.toUpperCase()}`] || env.AWS_ENDPOINT_URL;
  const isIgnored = isOn(profile, "ignore_configured_endpoint_urls");
  const configured = fromEnvironment || services[key] || settings[key] || settings.endpoint_url;
  const endpoint = options.endpoint ?? (isIgnored ? undefined : configured);
  if (endpoint !== undefined && !(/^https?:\/\/[^@]+$/i.test(endpoint) && URL.canParse(endpoint)))
    refuse("AWS_ENDPOINT_URL must be an address such as https://minio.example.com:9000, without credentials.");
  const isAmazon = endpoint === undefined;
  const isDualStack = isOn(profile, "use_dualstack_endpoint") || isOn(profile, `${service}.use_dualstack_endpoint`);
  return {
    endpoint,
    useFipsEndpoint: isAmazon && (options.useFips ?? isOn(profile, "use_fips_endpoint")),
    useDualstackEndpoint: isAmazon && (options.useDualStack ?? isDualStack),
  };
}

/** The configuration of the SDK's client. Options win over settings. */
export function s3SettingsOf(profile: Profile, options: S3Options) {
  const { endpoint, ...variants } = endpointOf("s3", profile, options);
  const style = options.addressingStyle ?? settingOf(profile, "s3.addressing_style", /^(auto|path|virtual)$/);
  const isAccelerated = !endpoint && (options.useAccelerate ?? isOn(profile, "s3.use_accelerate_endpoint"));
  return {
    ...variants,
    ...(endpoint !== undefined && { endpoint }),
    ignoreConfiguredEndpointUrls: true,
    useAccelerateEndpoint: isAccelerated,
    forcePathStyle: endpoint === undefined ? style === "path" && !isAccelerated : style !== "virtual",
    maxAttempts: options.attemptsMax ?? Number(settingOf(profile, "max_attempts", /^[1-9]\d{0,5}$/) ?? 6),
  };
}

/** `aws-global` is the name of an endpoint, which older tools take for a region. */
export function regionOf({ env, settings }: Profile): string | undefined {
  const region = env.AWS_REGION || env.AWS_DEFAULT_REGION || settings.region;
  return region === "aws-global" ? undefined : region;
}

/** The certificates that replace the system's CAs. Undefined if none are configured. */
export async function caBundleOf({ env, settings }: Profile): Promise<string | undefined> {
  const path = env.AWS_CA_BUNDLE || settings.ca_bundle;
  if (path === undefined) return undefined;
  const subject = `${env.AWS_CA_BUNDLE ? "AWS_CA_BUNDLE" : "ca_bundle"} names`;
  const text = await readSetting(path, subject);
  if (!/-----BEGIN (TRUSTED )?CERTIFICATE-----/.test(text))
    refuse(`${subject} ${path}, which has no certificate in PEM format.`);
  return text;
}

function isOn(profile: Profile, key: string): boolean {
  return settingOf(profile, key, /^(true|false)$/) === "true";
}

/** Compose files and charts often set an environment variable to the empty string, which counts as unset. */
function settingOf({ env, settings }: Profile, key: string, valid: RegExp): string | undefined {
  const variable = `AWS_${key.toUpperCase()}`;
  const value = (env[variable] || settings[key])?.toLowerCase();
  if (value !== undefined && !valid.test(value))
    refuse(`The AWS setting ${env[variable] ? variable : key} cannot be "${value}". Correct or remove it.`);
  return value;
}

function readSetting(path: string, subject: string): Promise<string> {
  return readFile(expanded(path), "utf8").catch(({ code }) =>
    refuse(`${subject} ${path}, which cannot be read (${code}).`),
  );
}

function expanded(path: string): string {
  return path.startsWith("~/") ? join(getHomeDir(), path.slice(2)) : path;
}

function refuse(message: string): never {
  throw new BackupError("REFUSED", message);
}
