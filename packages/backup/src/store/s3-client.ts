/** Sends signed requests to one bucket, and retries those that may succeed later. `s3-errors.ts` says which. */
import { createHash, getFips } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { BackupError } from "@rookery/zookeeper-files";
import type { AwsClient } from "aws4fetch";
import { adviceFor, errorIn, redirectOf, remedyFor } from "./s3-errors.ts";
import type { S3Credentials, S3Options } from "./s3-options.ts";
import { element } from "./xml.ts";

export const TRIES = 6;
/** The timeout of a request. It must allow the upload of one part over a slow link. */
const REQUEST_MS = 600_000;
const RETRY_DELAY_MS = 200;
/** The longest `Retry-After` that is obeyed. */
const RETRY_AFTER_MS_MAX = 60_000;
/** Credentials are renewed when they expire within this time. */
const RENEW_MS = 300_000;
/** The domains of Amazon's other partitions, by the beginning of their regions' names. Source: botocore 1.45. */
const PARTITIONS: readonly (readonly [prefix: string, domain: string])[] = [
  ["cn-", "amazonaws.com.cn"],
  ["eusc-", "amazonaws.eu"],
  ["us-iso-", "c2s.ic.gov"],
  ["us-isob-", "sc2s.sgov.gov"],
  ["eu-isoe-", "cloud.adc-e.uk"],
  ["us-isof-", "csp.hci.ic.gov"],
];
const DEFAULT_REGION = "us-east-1";

export interface S3Request {
  readonly method: "GET" | "PUT" | "POST" | "DELETE" | "HEAD";
  /** The object's key, with its prefix. */
  readonly key?: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string;
  /** Asks the server not to replace an object, if it supports that. */
  readonly onlyNew?: boolean;
  /** Statuses other than success that the caller handles. A missing bucket is always an error. */
  readonly expected?: readonly number[];
  /** Whether a response with status 200 is complete. S3 may send that status before it knows the result. */
  readonly isComplete?: (text: string, headers: Headers) => boolean;
  /** The error for a response that is still incomplete after all retries. */
  readonly incomplete?: (server: string) => string;
  /** The caller streams the body of a successful response. */
  readonly isStreamed?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** A cleanup request, which the bucket's own signal does not abort. */
  readonly isCleanup?: boolean;
}

export interface S3Response {
  readonly status: number;
  readonly headers: Headers;
  /** Empty if the body is streamed. */
  readonly text: string;
  readonly body: Response["body"];
}

export class S3Client {
  readonly #name: string;
  readonly #options: S3Options;
  #region: string;
  #signer: { readonly aws: AwsClient; readonly credentials: S3Credentials } | undefined;
  #hasConditions = true;

  /** @param name - The bucket's name in error messages. */
  constructor(name: string, options: S3Options) {
    this.#name = name;
    this.#options = options;
    this.#region = options.region ?? DEFAULT_REGION;
  }

  get #base(): string {
    const { bucket, endpoint, addressingStyle, useFips, useDualStack, useAccelerate } = this.#options;
    const region = this.#region;
    const service = useAccelerate ? "s3-accelerate" : useFips ? "s3-fips" : "s3";
    const [, domain = "amazonaws.com"] = PARTITIONS.find(([prefix]) => region.startsWith(prefix)) ?? [];
    const labels = [service, useDualStack && "dualstack", !useAccelerate && region, domain];
    const server = endpoint?.replace(/\/+$/, "") ?? `https://${labels.filter(Boolean).join(".")}`;
    // A certificate for *.s3.amazonaws.com does not hold for a bucket with dots in its name. Old buckets may also have
    // underscores and capitals, which a host name cannot.
    const isHostName = /^[a-z0-9-]+$/.test(bucket);
    const style = endpoint !== undefined ? (addressingStyle ?? "path") : isHostName ? addressingStyle : "path";
    return style === "path" ? `${server}/${bucket}` : server.replace("//", `//${bucket}.`);
  }

  /** @throws {@link BackupError} `REFUSED` or `UNREACHABLE`. */
  async send(request: S3Request): Promise<S3Response> {
    const own = request.isCleanup === true ? undefined : this.#options.signal;
    const signal = AbortSignal.any([request.signal, own].filter((one) => one !== undefined));
    const headers = { ...request.headers, ...checksumsOf(request) };
    let url = this.#urlOf(request);
    let isRenewed = false;
    for (let failures = 0; ; failures++) {
      signal.throwIfAborted();
      const { attemptsMax = TRIES } = this.#options;
      const mayRetry = failures + 1 < attemptsMax;
      // A redirect or another region is no retry, and is followed even with a single attempt.
      const isLast = !mayRetry && failures + 1 >= TRIES;
      const isConditional = request.onlyNew === true && this.#hasConditions;
      const signed = await this.#sign(url, request, isConditional ? { ...headers, "if-none-match": "*" } : headers);
      let response: S3Response;
      try {
        response = await this.#exchange(signed, request, signal);
      } catch (error) {
        signal.throwIfAborted();
        if (!mayRetry) throw this.unreachable(error);
        await this.pause(failures, signal);
        continue;
      }
      const { status, text } = response;
      const error = errorIn(status, text);
      const isSuccess = status < 300 && !/<Error[\s>]/.test(text);
      // mutation: s3-incomplete-response
      if (isSuccess && request.isComplete?.(text, response.headers) !== false) return response;
      const remedy = isSuccess ? "retry" : remedyFor(error, isConditional);
      if (remedy === "none" && request.expected?.includes(status) && error.code !== "NoSuchBucket") return response;
      const moved = status === 307 ? redirectOf(url, response.headers.get("location")) : undefined;
      if (isLast || (remedy === "retry" && !mayRetry))
        throw isSuccess ? this.#incomplete(request) : this.refused(response);
      if (moved !== undefined) {
        url = moved;
      } else if (this.#adoptRegion(response)) {
        url = this.#urlOf(request);
      } else if (remedy === "retry") {
        await this.pause(failures, signal, Number(response.headers.get("retry-after")) * 1000 || 0);
      } else if (remedy === "drop condition") {
        this.#hasConditions = false;
      } else if (remedy === "renew credentials" && !isRenewed) {
        isRenewed = true;
        this.#signer = undefined;
      } else {
        throw this.refused(response);
      }
    }
  }

  /** Without a configured region, switches to the one that the server names. Returns whether it did. */
  #adoptRegion(response: S3Response): boolean {
    const region = regionIn(response) ?? "";
    if (this.#options.region !== undefined || ![301, 400].includes(response.status)) return false;
    // The region becomes a part of the host name.
    if (region === this.#region || !/^[a-z]+(-[a-z]+)+-\d+$/.test(region)) return false;
    this.#region = region;
    this.#signer = undefined;
    return true;
  }

  /** Waits before the next attempt, with exponential backoff. */
  async pause(failures: number, signal = this.#options.signal, askedMs = 0): Promise<void> {
    const ownMs = (this.#options.retryDelayMs ?? RETRY_DELAY_MS) * 2 ** failures * (0.5 + Math.random() / 2);
    const ms = Math.min(Math.max(ownMs, askedMs), RETRY_AFTER_MS_MAX);
    if (ms > 0) await sleep(ms, undefined, { signal }).catch(() => signal?.throwIfAborted());
  }

  /**
   * The error for a refusal. The response may echo the request, so only its reason is quoted, with credentials
   * redacted.
   */
  refused(response: S3Response): BackupError {
    const region = this.#region;
    const error = errorIn(response.status, response.text);
    let { message } = error;
    for (const secret of Object.values(this.#signer?.credentials ?? {})) {
      if (typeof secret === "string" && secret !== "") message = message.replaceAll(secret, "…");
    }
    const home = regionIn(response) ?? region;
    const advice = home === region ? adviceFor(error) : `The bucket is in the region ${home}, and not in ${region}.`;
    const reason = `${error.code}${message && `: ${message}`}`;
    return new BackupError("REFUSED", `${this.#name}: the server refuses (${reason}).${advice ? ` ${advice}` : ""}`);
  }

  unreachable(cause: unknown): BackupError {
    const { origin } = new URL(this.#base);
    const { cause: deeper, message } = cause as Error;
    const why = deeper instanceof Error ? deeper.message || (deeper as NodeJS.ErrnoException).code : message;
    return new BackupError("UNREACHABLE", `${this.#name}: ${origin} cannot be reached (${why}).`, { cause });
  }

  #incomplete({ incomplete = (server) => `${server} gives an incomplete response.` }: S3Request): BackupError {
    return new BackupError("REFUSED", `${this.#name}: ${incomplete(new URL(this.#base).origin)}`);
  }

  #urlOf({ key = "", query = {} }: S3Request): URL {
    const pairs = Object.entries(query).map(([name, value]) => `${name}=${encoded(value)}`);
    return new URL(
      `${this.#base}/${key.split("/").map(encoded).join("/")}${pairs.length > 0 ? "?" : ""}${pairs.join("&")}`,
    );
  }

  async #exchange(signed: Request, { isStreamed }: S3Request, signal: AbortSignal): Promise<S3Response> {
    const init = { redirect: "manual", signal: AbortSignal.any([signal, AbortSignal.timeout(REQUEST_MS)]) } as const;
    const response = await (this.#options.fetch ?? fetch)(signed, init);
    this.#options.onProgress?.();
    const { status, headers, ok } = response;
    return isStreamed === true && ok
      ? { status, headers, text: "", body: response.body }
      : { status, headers, text: await response.text(), body: null };
  }

  async #sign(url: URL, { method, body }: S3Request, headers: Record<string, string>): Promise<Request> {
    const { expiresMs = Number.POSITIVE_INFINITY } = this.#signer?.credentials ?? {};
    if (this.#signer === undefined || expiresMs - Date.now() <= RENEW_MS) {
      const { AwsClient } = await import("aws4fetch");
      const credentials = await this.#options.credentials();
      const { accessKeyId, secretAccessKey, sessionToken } = credentials;
      const keys = { accessKeyId, secretAccessKey, ...(sessionToken !== undefined && { sessionToken }) };
      this.#signer = { aws: new AwsClient({ ...keys, region: this.#region, service: "s3" }), credentials };
    }
    const content = body === undefined ? {} : { body: body as NonNullable<RequestInit["body"]> };
    return this.#signer.aws.sign(url, { method, headers, ...content });
  }
}

function regionIn({ headers, text }: S3Response): string | undefined {
  return headers.get("x-amz-bucket-region") ?? element(text, "Region");
}

/**
 * Object Lock demands a checksum besides that of the signature. Content-MD5 is the one that all vendors know. FIPS mode
 * has no MD5.
 */
function checksumsOf({ method, body = "" }: S3Request): Record<string, string> {
  const sha256 = { "x-amz-content-sha256": createHash("sha256").update(body).digest("hex") };
  if (method !== "PUT" || getFips() === 1) return sha256;
  return { ...sha256, "content-md5": createHash("md5").update(body).digest("base64") };
}

/** Percent-encodes as signatures do (RFC 3986), so that the server sees the text that was signed. */
function encoded(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);
}
