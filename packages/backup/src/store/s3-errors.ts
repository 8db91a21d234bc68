/**
 * What an error response of S3 means, and what to do about it.
 * Source: Amazon S3 API Reference, "Error responses" and CompleteMultipartUpload; User Guide, "Conditional writes".
 */
import { element } from "./xml.ts";

export interface S3Error {
  readonly status: number;
  /** Such as `AccessDenied`. The status, if the response has no code. */
  readonly code: string;
  readonly message: string;
}

export type Remedy = "retry" | "renew credentials" | "drop condition" | "none";

/** Transient errors, whose status may be below 500. A wrong checksum means that bytes changed in transit. */
const TRANSIENT: ReadonlySet<string> = new Set([
  "InternalError",
  "ServiceUnavailable",
  "SlowDown",
  "RequestTimeout",
  "RequestLimitExceeded",
  "Throttling",
  "ThrottlingException",
  "KMS.ThrottlingException",
  "OperationAborted",
  "ConditionalRequestConflict",
  "IncompleteBody",
  "BadDigest",
  "XAmzContentSHA256Mismatch",
]);
const EXPIRED: ReadonlySet<string> = new Set(["ExpiredToken", "TokenRefreshRequired", "InvalidToken"]);

const ADVICE: Readonly<Record<string, string>> = {
  AccessDenied: "The credentials need permission to list the bucket, and to read, write and delete its objects.",
  ExpiredToken: "The session token has expired.",
  InvalidAccessKeyId: "The access key id is unknown there.",
  InvalidObjectState: "The object is archived: restore it in the bucket first.",
  NoSuchBucket: "Make the bucket first.",
  NoSuchUpload: "The upload was aborted, perhaps by a lifecycle rule. Try again.",
  RequestTimeTooSkewed: "Set this machine's clock.",
  SignatureDoesNotMatch: "The secret access key is wrong.",
};

export function errorIn(status: number, text: string): S3Error {
  return { status, code: element(text, "Code") ?? `${status}`, message: element(text, "Message") ?? "" };
}

/** @param isConditional - Whether the request had `If-None-Match`, which some vendors reject. */
export function remedyFor({ status, code, message }: S3Error, isConditional: boolean): Remedy {
  const isUnsupported = status === 501 || code === "NotImplemented";
  if (isConditional && (isUnsupported || (status === 400 && /if-none-match|conditional/i.test(message))))
    return "drop condition";
  if (EXPIRED.has(code)) return "renew credentials";
  if (isUnsupported) return "none";
  return status >= 500 || status === 408 || status === 429 || TRANSIENT.has(code) ? "retry" : "none";
}

export function adviceFor({ code }: S3Error): string | undefined {
  return Object.hasOwn(ADVICE, code) ? ADVICE[code] : undefined;
}

/**
 * Where a temporary redirect leads, if the request may follow it. It carries a session token, so it stays with the same
 * provider.
 */
export function redirectOf(from: URL, location: string | null): URL | undefined {
  if (location === null || !URL.canParse(location, from.href)) return undefined;
  const to = new URL(location, from);
  const isAmazon = ({ hostname }: URL) => /(^|\.)s3[.-]([\w-]+\.)?amazonaws\.com(\.cn)?$/.test(hostname);
  return to.protocol === from.protocol && (to.hostname === from.hostname || (isAmazon(from) && isAmazon(to)))
    ? to
    : undefined;
}
