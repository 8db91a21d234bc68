/**
 * Credentials from Amazon's own provider chain: a profile's role, single sign-on, a web identity token (EKS), and the
 * role of a container or an EC2 instance. The providers are loaded only when a bucket is used without access keys.
 */
import { Readable } from "node:stream";
import type { S3Credentials } from "@rookery/backup";
import { Refusal } from "../stored-data/refusal.ts";
import type { Variant } from "./aws-endpoint.ts";
import { runProviders } from "./credential-process.ts";
import { type Environment, usesTls } from "./proxy.ts";
import { fetchWith } from "./proxy-fetch.ts";

export interface ProviderRequest extends Variant {
  readonly env: Environment;
  /** Reads the CAs that replace the system's. */
  readonly readCa: () => Promise<string | undefined>;
  readonly profile: string;
  /** The region of STS. */
  readonly region: string | undefined;
  readonly signal: AbortSignal | undefined;
}

/** A request of the SDK's clients. */
interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query?: Record<string, string>;
  readonly headers: Record<string, string>;
  readonly body?: string | Uint8Array;
}

/** The providers' clients have no timeout of their own. */
const REQUEST_MS = 20_000;

/** @throws {@link Refusal} */
export async function fromProviders(asked: ProviderRequest): Promise<S3Credentials> {
  const { profile, region, useFips, useDualStack, signal } = asked;
  // The SDK announces on standard error which versions of Node its later releases will drop. cron would mail that after
  // each backup.
  process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= "true";
  const { defaultProvider } = await import("@aws-sdk/credential-provider-node");
  // STS and single sign-on use this handler. The providers for containers and instances have their own, without a
  // proxy.
  const requestHandler = { handle: (request: SdkRequest) => send(request, asked) };
  const clientConfig = {
    requestHandler,
    useFipsEndpoint: useFips,
    useDualstackEndpoint: useDualStack,
    ...(region !== undefined && { region }),
  };
  try {
    const provide = defaultProvider({ profile, clientConfig, ignoreCache: true });
    const { accessKeyId, secretAccessKey, sessionToken, expiration } = await runProviders(provide, profile, signal);
    return { accessKeyId, secretAccessKey, sessionToken, expiresMs: expiration?.getTime() };
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof Refusal) throw error;
    const { name, message } = error as Error;
    const [reason = ""] = message.split("\n");
    throw new Refusal(
      `There are no credentials for S3 (profile ${profile}; ${name}: ${reason.replace(/\.$/, "")}). Set AWS_ACCESS_KEY_ID and ` +
        "AWS_SECRET_ACCESS_KEY, configure the profile in ~/.aws/, or give the pod, container or instance an IAM role.",
    );
  }
}

async function send(
  { method, protocol, hostname, port, path, query, headers, body }: SdkRequest,
  { env, readCa }: ProviderRequest,
) {
  const url = new URL(`${protocol}//${hostname}${port === undefined ? "" : `:${port}`}${path}`);
  url.search = `${new URLSearchParams(query)}`;
  const request = new Request(url, { method, headers, body: body ?? null, redirect: "manual" });
  const ca = usesTls(url.href, env) ? await readCa() : undefined;
  const signal = AbortSignal.timeout(REQUEST_MS);
  const response = await fetchWith({ env, ca }, request, { signal }).catch(
    // The SDK retries by the error's code, which `fetch` has in the cause.
    (error: Error) => Promise.reject(error.cause ?? error),
  );
  const received = Readable.from(Buffer.from(await response.arrayBuffer()));
  return { response: { statusCode: response.status, headers: Object.fromEntries(response.headers), body: received } };
}
