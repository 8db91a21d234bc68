/**
 * What an error of the SDK means, and what to do about it.
 * Source: Amazon S3 API Reference, "Error responses" and CompleteMultipartUpload; User Guide, "Conditional writes".
 */

/** The members that the SDK adds to an error. Those in capitals are from the response's XML. */
export interface SdkError extends NodeJS.ErrnoException {
  readonly $response?: { readonly statusCode: number; readonly headers: Record<string, string | undefined> };
  readonly $retryable?: object;
  readonly Code?: string;
  readonly Region?: string;
}

/** Transient errors that the SDK does not retry. A wrong checksum means that bytes changed in transit. */
const TRANSIENT: readonly unknown[] = [
  "KMS.ThrottlingException",
  "OperationAborted",
  "ConditionalRequestConflict",
  "IncompleteBody",
  "BadDigest",
  "XAmzContentSHA256Mismatch",
];
const EXPIRED: readonly unknown[] = ["ExpiredToken", "TokenRefreshRequired", "InvalidToken"];

const ADVICE: ReadonlyMap<unknown, string> = new Map([
  ["AccessDenied", "The credentials need permission to list the bucket, and to read, write and delete its objects."],
  ["ExpiredToken", "The session token has expired."],
  ["InvalidAccessKeyId", "The access key id is unknown there."],
  ["InvalidObjectState", "The object is archived: restore it in the bucket first."],
  ["NoSuchBucket", "Make the bucket first."],
  ["NoSuchUpload", "The upload was aborted, perhaps by a lifecycle rule. Try again."],
  ["RequestTimeTooSkewed", "Set this machine's clock."],
  ["SignatureDoesNotMatch", "The secret access key is wrong."],
]);

/** An error without a response, or with the status of a success, is a connection that failed or a truncated body. */
export function isTransient({ $response, Code }: SdkError): boolean {
  const status = $response?.statusCode ?? 0;
  return status < 300 || status === 408 || status > 501 || TRANSIENT.includes(Code);
}

export function hasExpired({ Code }: SdkError): boolean {
  return EXPIRED.includes(Code);
}

/** Some vendors reject `If-None-Match`. */
export function rejectsConditions({ $response, Code, message }: SdkError): boolean {
  const status = $response?.statusCode;
  return status === 501 || Code === "NotImplemented" || (status === 400 && /if-none-match|conditional/i.test(message));
}

/** The bucket's region, if the server names one. It may become a part of the host name. */
export function regionIn({ $response, Region }: SdkError): string | undefined {
  return /^[a-z0-9-]+$/.exec($response?.headers["x-amz-bucket-region"] ?? Region ?? "")?.[0];
}

export function adviceFor({ Code }: SdkError): string | undefined {
  return ADVICE.get(Code);
}

/**
 * Where a temporary redirect leads, if the request may follow it. It carries a session token, so it stays with the same
 * provider.
 */
export function redirectOf(from: URL, location: string | undefined): URL | undefined {
  if (location === undefined || !URL.canParse(location, from.href)) return undefined;
  const to = new URL(location, from);
  const isAmazon = ({ hostname }: URL) => /(^|\.)s3[.-]([\w-]+\.)?amazonaws\.com(\.cn)?$/.test(hostname);
  return to.protocol === from.protocol && (to.hostname === from.hostname || (isAmazon(from) && isAmazon(to)))
    ? to
    : undefined;
}
