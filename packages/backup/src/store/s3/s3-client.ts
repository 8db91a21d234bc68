/**
 * Amazon's client for one bucket. It signs, chooses the endpoint and retries. This file adds the checks for incomplete
 * responses, the quirks of vendors, and our errors. It is loaded at the first request, and the SDK with it.
 */
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  ListPartsCommand,
  PutObjectCommand,
  S3Client,
  type S3ClientConfig,
  UploadPartCommand,
} from "@aws-sdk/client-s3";
import { BackupError } from "@rookery/zookeeper-files";
import type { HttpRequest } from "@smithy/core/protocols";
import { ConfiguredRetryStrategy } from "@smithy/core/retry";
import { FetchHttpHandler } from "@smithy/fetch-http-handler";
import { credentialsOf } from "./aws-credentials.ts";
import { NO_SETTINGS, type Profile, readProfile, regionOf, s3SettingsOf } from "./aws-settings.ts";
import { originOf, requestHandlerOf } from "./request-handler.ts";
import {
  adviceFor,
  hasExpired,
  isTransient,
  redirectOf,
  regionIn,
  rejectsConditions,
  type SdkError,
} from "./s3-errors.ts";
import { backoffMs, type S3Options } from "./s3-options.ts";

const COMMANDS = {
  list: ListObjectsV2Command,
  get: GetObjectCommand,
  head: HeadObjectCommand,
  put: PutObjectCommand,
  delete: DeleteObjectCommand,
  uploads: ListMultipartUploadsCommand,
  parts: ListPartsCommand,
  create: CreateMultipartUploadCommand,
  part: UploadPartCommand,
  complete: CompleteMultipartUploadCommand,
  abort: AbortMultipartUploadCommand,
};

export type Operation = keyof typeof COMMANDS;
type Command<Name extends Operation> = InstanceType<(typeof COMMANDS)[Name]>;
export type Input<Name extends Operation> = Omit<Command<Name>["input"], "Bucket">;
/** `date` is the time of the response by the server's clock. */
export type Output<Name extends Operation> = Awaited<
  ReturnType<ReturnType<Command<Name>["resolveMiddleware"]>>
>["output"] & {
  readonly date?: string;
};

export interface SendOptions<Name extends Operation> {
  readonly signal?: AbortSignal | undefined;
  /** A cleanup request, which the bucket's own signal does not abort. */
  readonly isCleanup?: boolean;
  /** Whether a response with status 200 is complete. S3 may send that status before it knows the result. */
  readonly isComplete?: (output: Output<Name>, xml: string) => boolean;
  /** What the server has done if the response is still incomplete after all retries. */
  readonly incomplete?: string;
}

export class BucketClient {
  readonly #name: string;
  readonly #options: S3Options;
  readonly #profile: Profile;
  /** Without a configured region, the server's first answer names it. */
  readonly #mayMove: boolean;
  #region: string;
  #sdk: S3Client;
  #hasConditions = true;
  /** For error messages: where the last request went, and what they must not show. */
  #origin = "the server";
  #secrets: readonly (string | undefined)[] = [];

  /** @param name - The bucket's name in error messages. */
  static async open(name: string, options: S3Options): Promise<BucketClient> {
    // The SDK announces on standard error which versions of Node its later releases will drop. cron would mail that
    // after each backup.
    process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= "true";
    return new BucketClient(name, options, options.useAwsSettings === true ? await readProfile() : NO_SETTINGS);
  }

  private constructor(name: string, options: S3Options, profile: Profile) {
    const region = options.region ?? regionOf(profile);
    this.#name = name;
    this.#options = options;
    this.#profile = profile;
    this.#mayMove = region === undefined;
    this.#region = region ?? "us-east-1";
    this.#sdk = this.#newSdk();
  }

  /** @throws {@link BackupError} `REFUSED` or `UNREACHABLE`, whose cause has the response's `status` and `code`. */
  async send<Name extends Operation>(
    name: Name,
    input: Input<Name>,
    how: SendOptions<Name> = {},
  ): Promise<Output<Name>> {
    const own = how.isCleanup === true ? undefined : this.#options.signal;
    const abortSignal = AbortSignal.any([how.signal, own].filter((one) => one !== undefined));
    const isConditional = "IfNoneMatch" in input;
    for (let renewals = 0; ;) {
      abortSignal.throwIfAborted();
      const hadConditions = this.#hasConditions;
      const fields = { ...input, Bucket: this.#options.bucket, ...(!hadConditions && { IfNoneMatch: undefined }) };
      try {
        return (await this.#sdk.send(this.#command(name, fields, how), { abortSignal })) as Output<Name>;
      } catch (thrown) {
        abortSignal.throwIfAborted();
        if (thrown instanceof BackupError) throw thrown;
        const error = thrown as SdkError;
        // No attempt was made, as for FIPS in a region that has no such endpoint.
        if (error.$response === undefined && error.$retryable === undefined)
          throw new BackupError("REFUSED", `${this.#name}: no request is possible (${error.message}).`);
        const isMoved = this.#mayMove && [301, 400].includes(error.$response?.statusCode ?? 0);
        const home = (isMoved && regionIn(error)) || this.#region;
        if (isConditional && hadConditions && rejectsConditions(error)) this.#hasConditions = false;
        // A request may meet both another region and expired credentials. A new client asks for credentials again.
        else if ((home !== this.#region || hasExpired(error)) && renewals++ < 2) {
          this.#region = home;
          this.#sdk = this.#newSdk();
        } else throw this.errorFor(error, how.incomplete);
      }
    }
  }

  /** A response may echo the request, so only its reason is quoted, with credentials redacted. */
  errorFor(cause: SdkError, incomplete = "gives an incomplete response"): BackupError {
    const status = cause.$response?.statusCode;
    const fail = (code: "REFUSED" | "UNREACHABLE", text: string) => {
      const redacted = this.#secrets.reduce<string>((all, one) => (one ? all.replaceAll(one, "…") : all), text);
      return new BackupError(code, `${this.#name}: ${redacted}`, { cause: { status, code: cause.Code } });
    };
    if (status === undefined)
      return fail("UNREACHABLE", `${this.#origin} cannot be reached (${cause.message || cause.code}).`);
    if (status < 300) return fail("REFUSED", `${this.#origin} ${incomplete}.`);
    const home = regionIn(cause) ?? this.#region;
    const advice =
      home === this.#region ? adviceFor(cause) : `The bucket is in the region ${home}, and not in ${this.#region}.`;
    // Without a message in the response, the SDK makes one up.
    const reason = cause.Code === undefined ? status : `${cause.Code}: ${cause.message}`.replace(": UnknownError", "");
    return fail("REFUSED", `the server refuses (${reason}).${advice ? ` ${advice}` : ""}`);
  }

  #newSdk(): S3Client {
    const {
      useAwsSettings,
      fetch = useAwsSettings === true ? undefined : globalThis.fetch,
      retryDelayMs,
      signal,
      credentials = () => credentialsOf(this.#profile, this.#region, signal),
    } = this.#options;
    const settings = s3SettingsOf(this.#profile, this.#options);
    return new S3Client({
      ...settings,
      profile: this.#profile.name,
      region: this.#region,
      // `auto` would ask the instance metadata service.
      defaultsMode: "standard",
      // The SDK would read these from the environment and the profile.
      authSchemePreference: [],
      useArnRegion: false,
      disableS3ExpressSessionAuth: false,
      retryStrategy: new ConfiguredRetryStrategy(settings.maxAttempts, (retry) => backoffMs(retry - 1, retryDelayMs)),
      requestHandler: fetch ? fetchHandlerOf(fetch) : requestHandlerOf(this.#profile),
      // Many vendors reject the SDK's newer checksums, and proxies mishandle `Expect`.
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
      expectContinueHeader: false,
      credentials: async () => {
        const { expiresMs, ...keys } = await credentials();
        this.#secrets = [keys.accessKeyId, keys.secretAccessKey, keys.sessionToken];
        return { ...keys, expiration: expiresMs === undefined ? undefined : new Date(expiresMs) };
      },
    } as S3ClientConfig);
  }

  /** All commands have one shape, so that of one stands for the others. */
  #command<Name extends Operation>(name: Name, input: object, { isComplete }: SendOptions<Name>) {
    const command = new (COMMANDS[name] as typeof HeadObjectCommand)(input as Command<"head">["input"]);
    // Around the retries: the SDK follows no temporary redirect.
    command.middlewareStack.add(
      (next) => (args) => {
        const request = args.request as HttpRequest;
        const from = new URL(request.path, originOf(request));
        this.#origin = from.origin;
        return next(args).catch((error: SdkError) => {
          const to = error.$response?.statusCode === 307 && redirectOf(from, error.$response.headers.location);
          if (!to) throw error;
          request.headers.host = to.host;
          Object.assign(request, { hostname: to.hostname, port: Number(to.port) || undefined, path: to.pathname });
          return next(args);
        });
      },
      { step: "build", priority: "low" },
    );
    // Within each attempt.
    command.middlewareStack.add(
      (next) => async (args) => {
        try {
          const result = await next(args);
          const $response = result.response as { body: unknown; headers: Record<string, string> };
          const xml = $response.body instanceof Uint8Array ? Buffer.from($response.body).toString() : "";
          const output = Object.assign(result.output as object, { date: $response.headers.date }) as Output<Name>;
          this.#options.onProgress?.();
          // mutation: s3-incomplete-response
          if (isComplete?.(output, xml) !== false) return result;
          throw Object.assign(new Error("incomplete response"), { $response });
        } catch (error) {
          const isFinal = error instanceof BackupError || !isTransient(error as SdkError);
          throw isFinal ? error : Object.assign(error as SdkError, { $retryable: {} });
        }
      },
      { step: "deserialize", priority: "high" },
    );
    return command;
  }
}

function fetchHandlerOf(fetch: NonNullable<S3Options["fetch"]>): FetchHttpHandler {
  const customFetch = (request: Request) => {
    // `fetch` sets this header itself. That of Node 20 adds it to ours, and undici 7 refuses the two values.
    request.headers.delete("content-length");
    return fetch(request, { redirect: "manual", signal: request.signal });
  };
  return new FetchHttpHandler({ customFetch: customFetch as typeof globalThis.fetch });
}
