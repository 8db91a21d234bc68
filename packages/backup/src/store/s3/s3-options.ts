/** The options and credentials of a bucket. */

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
  /** When the credentials expire. They are renewed before that. */
  readonly expiresMs?: number | undefined;
}

export interface S3Options {
  readonly bucket: string;
  /**
   * Take each option that is left out from the standard AWS settings, in the environment and `~/.aws/`. They include
   * the credentials, the proxy and the CA bundle. Default false.
   */
  readonly useAwsSettings?: boolean | undefined;
  /** What the keys of all objects begin with, such as `backups/`. It is normalized like a path. Default "". */
  readonly prefix?: string | undefined;
  /** Without a region, the first request is for `us-east-1`, and the server's answer names the bucket's region. */
  readonly region?: string | undefined;
  /** The address of a server that speaks S3, such as `https://minio.example.com:9000`. The default is Amazon's. */
  readonly endpoint?: string | undefined;
  /**
   * Where the bucket's name goes: into the path, or into the host name. By default it is in the path with an
   * `endpoint`. At Amazon it is always in the path if it has dots, underscores or capitals.
   */
  readonly addressingStyle?: "path" | "virtual" | undefined;
  /** Use Amazon's FIPS, dual-stack or Transfer Acceleration endpoints. They have no effect with an `endpoint`. */
  readonly useFips?: boolean | undefined;
  readonly useDualStack?: boolean | undefined;
  readonly useAccelerate?: boolean | undefined;
  /** How often a request is sent at most. Default 6. */
  readonly attemptsMax?: number | undefined;
  /** The part size of a multipart upload: at least 5 MiB. An object has at most 10,000 parts. Default 32 MiB. */
  readonly partBytes?: number;
  /** The page size of listings. The default is the server's, usually 1,000. */
  readonly listedAtOnce?: number;
  /** Called before the first request, and again when the credentials expire. Required without `useAwsSettings`. */
  readonly credentials?: () => S3Credentials | Promise<S3Credentials>;
  /** Aborts every request, including those that list, read and remove. */
  readonly signal?: AbortSignal | undefined;
  /** Called for each response, and for each part of an object that was read or verified. */
  readonly onProgress?: (() => void) | undefined;
  /**
   * Sends a signed request. The default is the global `fetch`, or with `useAwsSettings` a client that knows the proxy
   * and the CA bundle.
   */
  readonly fetch?: (request: Request, init: Pick<RequestInit, "redirect" | "signal">) => Promise<Response>;
  /** The wait before the first retry. It doubles with each of the five retries. Default 200. */
  readonly retryDelayMs?: number;
}

/** The wait before the next attempt: an exponential backoff with jitter. */
export function backoffMs(retries: number, firstMs = 200): number {
  return Math.min(firstMs * 2 ** Math.min(retries, 20) * (0.5 + Math.random() / 2), 60_000);
}
