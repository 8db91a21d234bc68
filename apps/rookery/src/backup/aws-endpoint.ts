/** The standard AWS settings that decide where requests go, and whom they trust. Each is honoured or refused. */
import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import type { S3Options } from "@rookery/backup";
import { expanded, type Section } from "./aws-files.ts";
import { type Environment, hostOf } from "./proxy.ts";
import { Refusal } from "./refusal.ts";

type Endpoint = Pick<S3Options, "endpoint" | "addressingStyle" | "useFips" | "useDualStack" | "useAccelerate">;

/** @throws {@link Refusal} for a value that is invalid, or a combination that Amazon's SDKs refuse too. */
export function endpointOf(bucket: string, profile: Section, env: Environment): Endpoint {
  const isOn = (key: string, variable?: string) => {
    // Compose files and charts often set a variable to nothing. The SDK takes that for unset.
    const [name, value] = variable && env[variable] ? [variable, env[variable]] : [key, profile[key]];
    return value === undefined ? undefined : oneOf(name, value, ["true", "false"]) === "true";
  };
  const endpoint = isOn("ignore_configured_endpoint_urls", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
    ? undefined
    : env.AWS_ENDPOINT_URL_S3 || env.AWS_ENDPOINT_URL || profile["s3.endpoint_url"] || profile.endpoint_url;
  const style = oneOf("addressing_style", profile["s3.addressing_style"] ?? "auto", ["auto", "path", "virtual"]);
  oneOf("signature_version", profile["s3.signature_version"] ?? "s3v4", ["s3v4", "v4"]);
  const useFips = isOn("use_fips_endpoint", "AWS_USE_FIPS_ENDPOINT");
  const useDualStack =
    isOn("use_dualstack_endpoint", "AWS_USE_DUALSTACK_ENDPOINT") ?? isOn("s3.use_dualstack_endpoint");
  const useAccelerate = isOn("s3.use_accelerate_endpoint");
  const isAddress = endpoint !== undefined && isIP(hostOf(checked(endpoint))) !== 0;
  if (endpoint !== undefined && (useFips || useDualStack || useAccelerate)) {
    const name = useFips
      ? "AWS_USE_FIPS_ENDPOINT"
      : useDualStack
        ? "AWS_USE_DUALSTACK_ENDPOINT"
        : "use_accelerate_endpoint";
    throw new Refusal(
      `${name} selects one of Amazon's endpoints, and AWS_ENDPOINT_URL names another. Remove one of the two settings.`,
    );
  }
  if (useAccelerate && (useFips || style === "path" || bucket.includes(".")))
    throw new Refusal(
      "use_accelerate_endpoint works neither with FIPS, nor with addressing_style = path, nor with dots in the bucket's name.",
    );
  // An IP address has no subdomains, so the AWS CLI uses the path there too.
  return {
    endpoint,
    addressingStyle: style === "auto" || isAddress ? undefined : style,
    useFips,
    useDualStack,
    useAccelerate,
  };
}

/** The certificates that replace the system's CAs. Undefined if none are configured. @throws {@link Refusal} */
export async function caBundleOf(profile: Section, env: Environment): Promise<string | undefined> {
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

/** @throws {@link Refusal} */
export function attemptsOf(profile: Section, env: Environment): number | undefined {
  const text = env.AWS_MAX_ATTEMPTS || profile.max_attempts;
  if (text === undefined || /^[1-9]\d{0,5}$/.test(text)) return text === undefined ? undefined : Number(text);
  throw new Refusal("AWS_MAX_ATTEMPTS and max_attempts must be positive integers.");
}

function oneOf<Value extends string>(name: string, text: string, values: readonly Value[]): Value {
  const value = values.find((one) => one === text.toLowerCase());
  if (value === undefined) throw new Refusal(`The AWS setting ${name} must be ${values.join(" or ")}.`);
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
