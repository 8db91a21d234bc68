/**
 * Keeps objects in a bucket of Amazon S3, or of a server that speaks its protocol. Each part of an object is sent with its SHA-256, which the
 * server compares. So an object that it has taken holds the bytes that were given.
 */
import { createHash, randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { AwsClient } from "aws4fetch";
import { BackupError } from "../backup-error.ts";
import type { ObjectStore, StoredObject } from "./object-store.ts";
import { untilAborted } from "./until-aborted.ts";
import { element, elements } from "./xml.ts";

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
  /** When they end. New ones are asked for in time. */
  readonly expiresMs?: number | undefined;
}

export interface S3Options {
  readonly bucket: string;
  /** What the keys of all objects begin with, such as `backups/`. Default "". */
  readonly prefix?: string | undefined;
  /** Default `us-east-1`. */
  readonly region?: string | undefined;
  /** The address of a server that speaks S3, such as `https://minio.example.com:9000`. The default is Amazon's. */
  readonly endpoint?: string | undefined;
  /** How large the parts are in which a large object is sent: at least 5 MiB. There are 10,000 at most. Default 32 MiB. */
  readonly partBytes?: number;
  /** How many objects one answer lists. The default is the server's, which is 1,000 mostly. */
  readonly listedAtOnce?: number;
  /** Called before the first request, and again when the credentials end. */
  readonly credentials: () => S3Credentials | Promise<S3Credentials>;
  /** Ends every request, also those that list, read and remove. */
  readonly signal?: AbortSignal | undefined;
}

/** Some servers want all parts but the last to have the same size. */
const PART_BYTES = 32 << 20;
const PARTS_MAX = 10_000;
/** A request whose answer takes longer than this fails. A part must get through a slow line in that time. */
const REQUEST_MS = 600_000;
const TRIES = 6;
const FIRST_PAUSE_MS = 200;
/** Credentials are replaced when they end within this time. */
const RENEW_MS = 300_000;
/** An unfinished upload that has got nothing for so long belongs to a writer that is dead. */
const UPLOAD_LIVES_MS = 3_600_000;
/** What backups are called. A listing of uploads also has those of other programs, and those in folders below. */
const IS_OWN_UPLOAD = /^rookery-[^/]*$/;
/** How long a write that has failed tries to take its parts away. A later write removes what is left. */
const TAKE_BACK_MS = 5000;
/** Marks an object with the write that made it. */
const WRITER = "x-amz-meta-writer";

export function s3Bucket(options: S3Options): ObjectStore {
  return new S3Bucket(options);
}

interface Asked {
  readonly method: "GET" | "PUT" | "POST" | "DELETE" | "HEAD";
  readonly key?: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string;
  /** Answers other than success that the caller knows what to do with. */
  readonly expected?: readonly number[];
  /** The caller reads the body piece by piece. Any other answer is whole when the caller gets it. */
  readonly isStreamed?: boolean;
  readonly signal?: AbortSignal | undefined;
}

class S3Bucket implements ObjectStore {
  readonly name: string;
  readonly #options: S3Options;
  readonly #prefix: string;
  readonly #base: string;
  #client: { readonly aws: AwsClient; readonly credentials: S3Credentials } | undefined;

  constructor(options: S3Options) {
    const { bucket, prefix = "", endpoint, region = DEFAULT_REGION } = options;
    this.#options = options;
    this.#prefix = prefix;
    this.name = `s3://${bucket}/${prefix}`.replace(/\/$/, "");
    // A certificate for *.s3.amazonaws.com does not hold for a bucket with dots in its name.
    if (endpoint !== undefined) this.#base = `${endpoint.replace(/\/+$/, "")}/${bucket}`;
    else if (bucket.includes(".")) this.#base = `https://s3.${region}.amazonaws.com/${bucket}`;
    else this.#base = `https://${bucket}.s3.${region}.amazonaws.com`;
  }

  async list(): Promise<readonly StoredObject[]> {
    const found: StoredObject[] = [];
    let next: string | undefined;
    do {
      const query: Record<string, string> = { "list-type": "2", prefix: this.#prefix, delimiter: "/" };
      if (this.#options.listedAtOnce !== undefined) query["max-keys"] = `${this.#options.listedAtOnce}`;
      if (next !== undefined) query["continuation-token"] = next;
      const text = await (await this.#ask({ method: "GET", query })).text();
      for (const object of elements(text, "Contents")) {
        const name = (element(object, "Key") ?? "").slice(this.#prefix.length);
        if (name !== "") found.push({ name, bytes: Number(element(object, "Size")) });
      }
      const hasMore = element(text, "IsTruncated") === "true";
      next = hasMore ? element(text, "NextContinuationToken") : undefined;
      // The newest backups stand last. With a part of the listing, a restore would give older data.
      if (!/<\/ListBucket\w*>/.test(text) || (hasMore && !next))
        throw new BackupError(
          "REFUSED",
          `${this.name}: ${new URL(this.#base).origin} gives no whole listing. It must be a server of S3 that knows ListObjectsV2.`,
        );
    } while (next !== undefined);
    return found;
  }

  async *read(name: string, from = 0): AsyncGenerator<Uint8Array, void> {
    let at = from;
    for (let failures = 0; ; failures++) {
      const headers = at === 0 ? {} : { range: `bytes=${at}-` };
      const answer = await this.#ask({ method: "GET", key: name, headers, expected: [404, 416], isStreamed: true });
      if (answer.status === 404) throw new BackupError("MISSING", `${this.name}/${name} does not exist.`);
      // Nothing is left behind this offset.
      if (answer.status === 416) return;
      const before = at;
      try {
        for await (const piece of answer.body ?? []) {
          at += piece.length;
          yield piece;
        }
        return;
      } catch (error) {
        // The connection has ended in the middle. An object never changes, so the rest of it can follow.
        if (at > before) failures = 0;
        if (failures >= TRIES) throw this.#unreachable(error);
        await pause(failures, this.#options.signal);
      }
    }
  }

  async write(name: string, bytes: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    const writer = randomBytes(16).toString("hex");
    const source = signal === undefined ? bytes : untilAborted(bytes, signal);
    const parts = inParts(source, this.#options.partBytes ?? PART_BYTES);
    const first = await parts.next();
    const second = first.done === true ? first : await parts.next();
    if (second.done === true) {
      const body = first.done === true ? new Uint8Array(0) : first.value;
      const headers = { ...ONLY_NEW, [WRITER]: writer };
      await this.#make(name, writer, { method: "PUT", key: name, headers, body, signal });
      return;
    }
    // This needs rights of its own, and a backup must not fail for want of them.
    await this.#removeDeadUploads().catch((error: BackupError) => {
      if (error.code !== "REFUSED") throw error;
    });
    const begun = await this.#ask({
      method: "POST",
      key: name,
      query: { uploads: "" },
      headers: { [WRITER]: writer },
      signal,
    });
    const uploadId = element(await begun.text(), "UploadId") ?? "";
    try {
      const tags: string[] = [];
      const send = async (body: Uint8Array) => {
        if (tags.length === PARTS_MAX)
          throw new BackupError("TOO_LARGE", `${name} is larger than ${this.name} takes: back up to a folder.`);
        const query = { partNumber: `${tags.length + 1}`, uploadId };
        const answer = await this.#ask({ method: "PUT", key: name, query, body, signal });
        tags.push(answer.headers.get("etag") ?? "");
      };
      await send(first.value as Uint8Array);
      await send(second.value);
      for await (const part of parts) await send(part);
      const listed = tags.map((tag, at) => `<Part><PartNumber>${at + 1}</PartNumber><ETag>${tag}</ETag></Part>`);
      const body = `<CompleteMultipartUpload>${listed.join("")}</CompleteMultipartUpload>`;
      await this.#make(name, writer, {
        method: "POST",
        key: name,
        query: { uploadId },
        headers: ONLY_NEW,
        body,
        signal,
      });
    } catch (error) {
      const late = AbortSignal.timeout(TAKE_BACK_MS);
      await this.#send({ method: "DELETE", key: name, query: { uploadId }, expected: [404], signal: late }).catch(
        () => {},
      );
      throw error;
    }
  }

  async remove(name: string): Promise<void> {
    await this.#ask({ method: "DELETE", key: name, expected: [404] });
  }

  /** Sends the request that makes an object appear. */
  async #make(name: string, writer: string, asked: Asked): Promise<void> {
    // Some servers do not know the condition, and would replace the object.
    if ((await this.#writerOf(name)) !== undefined) throw this.#exists(name);
    const answer = await this.#ask({ ...asked, expected: [409, 412, 404] });
    const text = await answer.text();
    // The end of an upload may be a success whose body has an error.
    if (answer.ok && element(text, "Code") === undefined) return;
    // If the answer to an earlier try was lost, this one finds the work of that one.
    const found = await this.#writerOf(name);
    if (found === writer) return;
    if (found !== undefined) throw this.#exists(name);
    throw this.#refused(answer.status, text);
  }

  /** The mark of the write that has made an object. Undefined if there is none of this name. */
  async #writerOf(name: string): Promise<string | undefined> {
    const answer = await this.#ask({ method: "HEAD", key: name, expected: [404] });
    return answer.status === 404 ? undefined : (answer.headers.get(WRITER) ?? "");
  }

  async #removeDeadUploads(): Promise<void> {
    const answer = await this.#ask({ method: "GET", query: { uploads: "", prefix: this.#prefix } });
    const nowMs = timeOf(answer.headers.get("date"), Date.now());
    for (const upload of elements(await answer.text(), "Upload")) {
      const key = (element(upload, "Key") ?? "").slice(this.#prefix.length);
      const uploadId = element(upload, "UploadId") ?? "";
      if (!IS_OWN_UPLOAD.test(key)) continue;
      if (nowMs - timeOf(element(upload, "Initiated"), nowMs) < UPLOAD_LIVES_MS) continue;
      if (nowMs - (await this.#lastPartMs(key, uploadId)) < UPLOAD_LIVES_MS) continue;
      await this.#ask({ method: "DELETE", key, query: { uploadId }, expected: [404] });
    }
  }

  /** When an upload got its last part. 0 if it never got one. */
  async #lastPartMs(key: string, uploadId: string): Promise<number> {
    let lastMs = 0;
    let marker: string | undefined = "0";
    while (marker !== undefined) {
      const query = { uploadId, "part-number-marker": marker };
      const answer = await this.#ask({ method: "GET", key, query, expected: [404] });
      const text = await answer.text();
      for (const part of elements(text, "Part")) lastMs = Math.max(lastMs, timeOf(element(part, "LastModified"), 0));
      marker = element(text, "IsTruncated") === "true" ? element(text, "NextPartNumberMarker") : undefined;
    }
    return lastMs;
  }

  #ask(asked: Asked): Promise<Response> {
    const signals = [asked.signal, this.#options.signal].filter((signal) => signal !== undefined);
    return this.#send({ ...asked, signal: signals.length > 1 ? AbortSignal.any(signals) : signals[0] });
  }

  /** Sends a request, and again after an answer that says that another try may help. */
  async #send(asked: Asked): Promise<Response> {
    const { method, key, query = {}, headers = {}, body, expected = [], isStreamed = false, signal } = asked;
    const url = new URL(key === undefined ? `${this.#base}/` : `${this.#base}/${encodeKey(this.#prefix + key)}`);
    for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
    const sha256 = createHash("sha256")
      .update(body ?? "")
      .digest("hex");
    for (let failures = 0; ; failures++) {
      signal?.throwIfAborted();
      const { aws } = await this.#signer();
      const request = await aws.sign(url, {
        method,
        headers: { ...headers, "x-amz-content-sha256": sha256 },
        ...(body !== undefined && { body: body as NonNullable<RequestInit["body"]> }),
      });
      const late = AbortSignal.timeout(REQUEST_MS);
      let answer: Response;
      try {
        answer = await fetch(request, {
          redirect: "manual",
          signal: signal === undefined ? late : AbortSignal.any([signal, late]),
        });
        if (!isStreamed && answer.body !== null) answer = new Response(await answer.arrayBuffer(), answer);
      } catch (error) {
        signal?.throwIfAborted();
        if (failures + 1 >= TRIES) throw this.#unreachable(error);
        await pause(failures, signal);
        continue;
      }
      if (answer.ok || expected.includes(answer.status)) return answer;
      const text = await answer.text().catch(() => "");
      if ((answer.status < 500 && answer.status !== 429) || failures + 1 >= TRIES) {
        const home = answer.headers.get("x-amz-bucket-region") ?? undefined;
        throw this.#refused(answer.status, text, home);
      }
      await pause(failures, signal);
    }
  }

  async #signer(): Promise<{ readonly aws: AwsClient }> {
    const { expiresMs = Number.POSITIVE_INFINITY } = this.#client?.credentials ?? {};
    if (this.#client !== undefined && expiresMs - Date.now() > RENEW_MS) return this.#client;
    const { AwsClient } = await import("aws4fetch");
    const credentials = await this.#options.credentials();
    const { accessKeyId, secretAccessKey, sessionToken } = credentials;
    const region = this.#options.region ?? DEFAULT_REGION;
    const keys = { accessKeyId, secretAccessKey, ...(sessionToken !== undefined && { sessionToken }) };
    this.#client = { aws: new AwsClient({ ...keys, region, service: "s3" }), credentials };
    return this.#client;
  }

  #exists(name: string): BackupError {
    return new BackupError("EXISTS", `${this.name}/${name} exists already, and stays as it is.`);
  }

  /** Says why a server refuses. Its answer may repeat what it was sent, so only the reason is taken from it, without the credentials. */
  #refused(status: number, text: string, home?: string): BackupError {
    const { region = DEFAULT_REGION } = this.#options;
    const code = element(text, "Code") ?? `${status}`;
    let said = element(text, "Message") ?? "";
    for (const secret of Object.values(this.#client?.credentials ?? {}))
      if (typeof secret === "string" && secret !== "") said = said.replaceAll(secret, "…");
    const advice =
      home !== undefined && home !== region
        ? ` The bucket is in the region ${home}, and not in ${region}.`
        : (ADVICE[code] ?? "");
    return new BackupError("REFUSED", `${this.name}: the server refuses (${code}${said && `: ${said}`}).${advice}`);
  }

  #unreachable(cause: unknown): BackupError {
    const { origin } = new URL(this.#base);
    const { cause: deeper, message } = cause as Error;
    const why = deeper instanceof Error ? deeper.message || (deeper as NodeJS.ErrnoException).code : message;
    return new BackupError("UNREACHABLE", `${this.name}: ${origin} cannot be reached (${why}).`, { cause });
  }
}

const DEFAULT_REGION = "us-east-1";
const ONLY_NEW = { "if-none-match": "*" };
const ADVICE: Readonly<Record<string, string>> = {
  AccessDenied: " The credentials need the rights to list the bucket, and to read, write and delete its objects.",
  NoSuchBucket: " Make the bucket first.",
  RequestTimeTooSkewed: " Set this machine's clock.",
  SignatureDoesNotMatch: " The secret access key is wrong.",
};

/** Yields what comes in parts of this size. The last one may be smaller. */
async function* inParts(bytes: AsyncIterable<Uint8Array>, partBytes: number): AsyncGenerator<Uint8Array, void> {
  let part = Buffer.allocUnsafe(partBytes);
  let length = 0;
  for await (const piece of bytes) {
    for (let at = 0; at < piece.length; ) {
      const taken = piece.subarray(at, at + partBytes - length);
      part.set(taken, length);
      length += taken.length;
      at += taken.length;
      if (length < partBytes) continue;
      yield part;
      // Whoever took that part may still use it.
      part = Buffer.allocUnsafe(partBytes);
      length = 0;
    }
  }
  if (length > 0) yield part.subarray(0, length);
}

function encodeKey(key: string): string {
  return key.split("/").map(encodeURIComponent).join("/");
}

function timeOf(text: string | null | undefined, otherwise: number): number {
  const ms = Date.parse(text ?? "");
  return Number.isNaN(ms) ? otherwise : ms;
}

/** Waits before the next try, longer each time. */
function pause(failures: number, signal?: AbortSignal): Promise<void> {
  const ms = FIRST_PAUSE_MS * 2 ** failures * (0.5 + Math.random() / 2);
  return sleep(ms, undefined, { signal }).catch(() => signal?.throwIfAborted());
}
