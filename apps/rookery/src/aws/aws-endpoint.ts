/**
 * The standard AWS settings that decide where requests go, and whom they trust, with botocore's precedence. Other
 * programs share them, so one that cannot apply is ignored. Only a demand for security that cannot be met is refused.
 */
import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import type { S3Options } from "@rookery/backup";
import { Refusal } from "../stored-data/refusal.ts";
import { expanded, type Section } from "./aws-files.ts";
import { type Environment, hostOf } from "./proxy.ts";

export interface AwsSettings {
  readonly profile: Section;
  readonly env: Environment;
  readonly warn: (message: string) => void;
}

type Endpoint = Pick<
  S3Options,
  "region" | "endpoint" | "addressingStyle" | "useFips" | "useDualStack" | "useAccelerate"
>;

/** The regions of the partitions that have no Transfer Acceleration. */
const NOT_ACCELERATED = /^(cn|eusc|us-gov|(us|eu)-iso[a-z]?)-/;

/** @throws {@link Refusal} */
export function endpointOf(bucket: string, settings: AwsSettings): Endpoint {
  const { profile, env, warn } = settings;
  const named = env.AWS_REGION || env.AWS_DEFAULT_REGION || profile.region;
  const endpoint = configuredUrlOf("s3", settings);
  const style = oneOf(settings, "s3.addressing_style", undefined, ["auto", "path", "virtual"]);
  const addressingStyle = style === "auto" ? undefined : style;
  const variant = variantOf(settings);
  if (endpoint !== undefined) {
    // An IP address has no subdomains, so the AWS CLI uses the path there too.
    const isAddress = isIP(hostOf(checked(endpoint))) !== 0;
    return { region: named, endpoint, addressingStyle: isAddress ? undefined : addressingStyle };
  }
  // `aws-global` and `fips-us-east-1` are names of endpoints, which older tools take for regions.
  const region = named === "aws-global" ? undefined : named?.replace(/^fips-|-fips$/, "");
  const useFips = variant.useFips || /^fips-|-fips$/.test(named ?? "");
  if (useFips && region?.startsWith("cn-"))
    throw new Refusal(`AWS_USE_FIPS_ENDPOINT is set, and S3 has no FIPS endpoint in ${region}.`);
  const useDualStack = isOn(settings, "s3.use_dualstack_endpoint") || variant.useDualStack;
  if (isOn(settings, "s3.use_accelerate_endpoint")) {
    if (!useFips && !/[^a-z0-9-]/.test(bucket) && !NOT_ACCELERATED.test(region ?? ""))
      return { region, useDualStack, useAccelerate: true };
    warn("use_accelerate_endpoint is ignored: it does not work with FIPS, in this region, or with this bucket's name.");
  }
  return { region, addressingStyle, useFips, useDualStack };
}

/** Which of Amazon's endpoints of STS to use. Its client refuses both variants beside a configured endpoint. */
export function stsVariantOf(settings: AwsSettings): Variant {
  return configuredUrlOf("sts", settings) === undefined ? variantOf(settings) : { useFips: false, useDualStack: false };
}

export interface Variant {
  readonly useFips: boolean;
  readonly useDualStack: boolean;
}

function variantOf(settings: AwsSettings): Variant {
  return {
    useFips: isOn(settings, "use_fips_endpoint", "AWS_USE_FIPS_ENDPOINT"),
    useDualStack: isOn(settings, "use_dualstack_endpoint", "AWS_USE_DUALSTACK_ENDPOINT"),
  };
}

function configuredUrlOf(service: "s3" | "sts", settings: AwsSettings): string | undefined {
  const { profile, env } = settings;
  if (isOn(settings, "ignore_configured_endpoint_urls", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")) return undefined;
  const fromEnvironment = env[`AWS_ENDPOINT_URL_${service.toUpperCase()}`] || env.AWS_ENDPOINT_URL;
  return fromEnvironment || profile[`${service}.endpoint_url`] || profile.endpoint_url;
}

/** The certificates that replace the system's CAs. Undefined if none are configured. @throws {@link Refusal} */
export async function caBundleOf({ profile, env }: AwsSettings): Promise<string | undefined> {
  const path = env.AWS_CA_BUNDLE || profile.ca_bundle;
  if (path === undefined) return undefined;
  const name = `${env.AWS_CA_BUNDLE ? "AWS_CA_BUNDLE" : "ca_bundle"} names ${path}`;
  const text = await readFile(expanded(path, env), "utf8").catch(({ code }: NodeJS.ErrnoException) => {
    throw new Refusal(`${name}, which cannot be read (${code}).`);
  });
  if (!/-----BEGIN (TRUSTED )?CERTIFICATE-----/.test(text))
    throw new Refusal(`${name}, which has no certificate in PEM format.`);
  return text;
}

export function attemptsOf({ profile, env, warn }: AwsSettings): number | undefined {
  const text = env.AWS_MAX_ATTEMPTS || profile.max_attempts;
  if (text === undefined) return undefined;
  if (/^[1-9]\d{0,5}$/.test(text)) return Number(text);
  warn(
    `The AWS setting ${env.AWS_MAX_ATTEMPTS ? "AWS_MAX_ATTEMPTS" : "max_attempts"} is ignored: it must be a positive integer.`,
  );
  return undefined;
}

function isOn(settings: AwsSettings, key: string, variable?: string): boolean {
  return oneOf(settings, key, variable, ["true", "false"]) === "true";
}

function oneOf<Value extends string>(
  { profile, env, warn }: AwsSettings,
  key: string,
  variable: string | undefined,
  values: readonly Value[],
): Value | undefined {
  // Compose files and charts often set a variable to the empty string, which the SDK treats as unset.
  const [name, text] = variable && env[variable] ? [variable, env[variable]] : [key, profile[key]];
  const value = values.find((one) => one === text?.toLowerCase());
  if (text !== undefined && value === undefined)
    warn(`The AWS setting ${name} is ignored: it must be ${values.join(" or ")}.`);
  return value;
}

function checked(endpoint: string): URL {
  const url = URL.canParse(endpoint) ? new URL(endpoint) : undefined;
  if (url === undefined || !["http:", "https:"].includes(url.protocol))
    throw new Refusal("AWS_ENDPOINT_URL must be an address such as https://minio.example.com:9000.");
  if (url.username !== "" || url.password !== "")
    throw new Refusal(
      "AWS_ENDPOINT_URL contains credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead.",
    );
  return url;
}
