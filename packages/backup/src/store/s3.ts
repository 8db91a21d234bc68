/**
 * Keeps objects in a bucket of Amazon S3, or of a server that speaks its protocol. **Invariant**: a write succeeds only
 * after the object was read back and had the bytes that were given. A status of 200 proves nothing.
 */
import { createHash, type Hash, randomBytes } from "node:crypto";
import { posix } from "node:path";
import { BackupError } from "@rookery/zookeeper-files";
import type { ObjectStore, StoredObject } from "./object-store.ts";
import { S3Client, type S3Request, TRIES } from "./s3-client.ts";
import type { S3Options } from "./s3-options.ts";
import { untilAborted } from "./until-aborted.ts";
import { element, elements } from "./xml.ts";

/** Some servers want all parts but the last to have the same size. */
const PART_BYTES = 32 << 20;
const PARTS_MAX = 10_000;
/** A multipart upload without a new part for this long was abandoned. */
const UPLOAD_ABANDONED_MS = 3_600_000;
/** Matches the names of backups. A listing of uploads also has those of other programs and of subdirectories. */
const IS_OWN_UPLOAD = /^rookery-[^/]*$/;
/** How long a failed write tries to remove its parts. A later write removes what is left. */
const CLEANUP_TIMEOUT_MS = 5000;
/** The metadata header that identifies the write that created an object. */
const WRITER = "x-amz-meta-writer";

/** @throws {@link BackupError} `REFUSED` for a prefix that leads out of the bucket. */
export function s3Bucket(options: S3Options): ObjectStore {
  return new S3Bucket(options);
}

/** One write of one object. */
interface Write {
  readonly name: string;
  readonly key: string;
  readonly writer: string;
  /** The hash of all bytes read from the source so far. */
  readonly hash: Hash;
  readonly signal: AbortSignal | undefined;
}

class S3Bucket implements ObjectStore {
  readonly name: string;
  readonly #options: S3Options;
  readonly #client: S3Client;
  readonly #normalized: string;
  #prefix: string | undefined;

  constructor(options: S3Options) {
    const { bucket, prefix = "" } = options;
    this.#options = options;
    this.name = `s3://${bucket}/${prefix}`.replace(/\/$/, "");
    this.#client = new S3Client(this.name, options);
    // A URL drops "." and ".." from a key, and many servers drop empty segments. A listing of the prefix as given would
    // then miss the objects.
    this.#normalized = posix.normalize(`./${prefix}x`).slice(0, -1);
    if (this.#normalized.startsWith("../"))
      throw new BackupError("REFUSED", `${this.name} leads out of the bucket: remove ".." from the prefix.`);
  }

  async list(): Promise<readonly StoredObject[]> {
    return this.#list(await this.#prefixInUse());
  }

  async *read(name: string, from = 0): AsyncGenerator<Uint8Array, void> {
    yield* this.#read(name, from);
  }

  async write(name: string, bytes: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    const key = (await this.#prefixInUse()) + name;
    const hash = createHash("sha256");
    const write = { name, key, writer: randomBytes(16).toString("hex"), hash, signal };
    const hashed = (async function* () {
      for await (const chunk of signal === undefined ? bytes : untilAborted(bytes, signal)) {
        hash.update(chunk);
        yield chunk;
      }
    })();
    const parts = inParts(hashed, this.#options.partBytes ?? PART_BYTES);
    const first = await parts.next();
    const second = first.done === true ? first : await parts.next();
    if (second.done === true) {
      const body = first.done === true ? new Uint8Array(0) : first.value;
      await this.#create(write, { method: "PUT", headers: { [WRITER]: write.writer }, body });
    } else {
      await this.#upload(write, [first.value as Uint8Array, second.value], parts);
    }
  }

  async remove(name: string): Promise<void> {
    await this.#client.send({ method: "DELETE", key: (await this.#prefixInUse()) + name, expected: [404] });
  }

  /**
   * The normalized prefix. But Amazon keeps empty segments, so a prefix with "//" that has objects already stays as it
   * is.
   */
  async #prefixInUse(): Promise<string> {
    if (this.#prefix !== undefined) return this.#prefix;
    const { prefix = "" } = this.#options;
    const mayBeKept = prefix !== this.#normalized && !/(^|\/)\.\.?\//.test(prefix);
    // MinIO refuses such a prefix with 400.
    const isKept = mayBeKept && (await this.#list(prefix, [400])).length > 0;
    this.#prefix = isKept ? prefix : this.#normalized;
    return this.#prefix;
  }

  async #list(prefix: string, expected: readonly number[] = []): Promise<readonly StoredObject[]> {
    const found: StoredObject[] = [];
    const tokens = new Set<string>();
    const nextIn = (text: string) =>
      element(text, "IsTruncated") === "true" ? (element(text, "NextContinuationToken") ?? "") : undefined;
    // The newest backups sort last, so a truncated listing would make a restore return older data.
    const isComplete = (text: string) => {
      const token = nextIn(text);
      return /<\/ListBucket\w*>/.test(text) && (token === undefined || (token !== "" && !tokens.has(token)));
    };
    const incomplete = (server: string) =>
      `${server} returned an incomplete listing. It must be an S3 server that supports ListObjectsV2.`;
    let next: string | undefined;
    do {
      const query: Record<string, string> = { "list-type": "2", prefix, delimiter: "/" };
      if (this.#options.listedAtOnce !== undefined) query["max-keys"] = `${this.#options.listedAtOnce}`;
      if (next !== undefined) query["continuation-token"] = next;
      const { text } = await this.#client.send({ method: "GET", query, expected, isComplete, incomplete });
      for (const object of elements(text, "Contents")) {
        const key = element(object, "Key") ?? "";
        if (key !== prefix && key.startsWith(prefix))
          found.push({ name: key.slice(prefix.length), bytes: Number(element(object, "Size")) });
      }
      next = nextIn(text);
      if (next !== undefined) tokens.add(next);
    } while (next !== undefined);
    return found;
  }

  async *#read(name: string, from: number, signal?: AbortSignal): AsyncGenerator<Uint8Array, void> {
    const key = (await this.#prefixInUse()) + name;
    let at = from;
    for (let failures = 0; ; failures++) {
      const headers = at === 0 ? {} : { range: `bytes=${at}-` };
      const request = { method: "GET", key, headers, expected: [404, 416], isStreamed: true, signal } as const;
      const { status, body } = await this.#client.send(request);
      if (status === 404) throw new BackupError("MISSING", `${this.name}/${name} does not exist.`);
      // The offset is at the end of the object.
      if (status === 416) return;
      const before = at;
      // A server may ignore the range, and send all.
      let skip = status === 206 ? 0 : at;
      try {
        for await (const received of body ?? []) {
          const chunk = received.subarray(skip);
          skip -= received.length - chunk.length;
          at += chunk.length;
          this.#options.onProgress?.();
          if (chunk.length > 0) yield chunk;
        }
        return;
      } catch (error) {
        // The connection was cut. Objects are immutable, so the download can resume.
        if (at > before) failures = 0;
        if (failures >= TRIES) throw this.#client.unreachable(error);
        await this.#client.pause(failures, signal);
      }
    }
  }

  /** Sends an object as a multipart upload. */
  async #upload(write: Write, begun: readonly Uint8Array[], rest: AsyncIterable<Uint8Array>): Promise<void> {
    const { name, key, writer, signal } = write;
    // The cleanup needs extra permissions, whose absence must not fail a backup.
    await this.#removeDeadUploads().catch((error: BackupError) => {
      if (error.code !== "REFUSED") throw error;
    });
    const { text } = await this.#client.send({
      method: "POST",
      key,
      query: { uploads: "" },
      headers: { [WRITER]: writer },
      signal,
      isComplete: (text) => Boolean(element(text, "UploadId")),
    });
    const uploadId = element(text, "UploadId") as string;
    try {
      const tags: string[] = [];
      const send = async (body: Uint8Array) => {
        if (tags.length === PARTS_MAX)
          throw new BackupError(
            "TOO_LARGE",
            `${name} exceeds the object size limit of ${this.name}: back up to a directory.`,
          );
        const query = { partNumber: `${tags.length + 1}`, uploadId };
        const isComplete = (_: string, headers: Headers) => headers.has("etag");
        const { headers } = await this.#client.send({ method: "PUT", key, query, body, isComplete, signal });
        tags.push(headers.get("etag") as string);
      };
      for (const part of begun) await send(part);
      for await (const part of rest) await send(part);
      const listed = tags.map((tag, at) => `<Part><PartNumber>${at + 1}</PartNumber><ETag>${tag}</ETag></Part>`);
      await this.#create(write, {
        method: "POST",
        query: { uploadId },
        body: `<CompleteMultipartUpload>${listed.join("")}</CompleteMultipartUpload>`,
        isComplete: (text) => /<\/CompleteMultipartUpload\w*>|<CompleteMultipartUpload\w*[^>]*\/>/.test(text),
        incomplete: (server) => `${server} does not confirm the upload of ${name}.`,
      });
    } catch (error) {
      await this.#cleanUp({ method: "DELETE", key, query: { uploadId } });
      throw error;
    }
  }

  /** Sends the request that creates the object, and verifies the object. */
  async #create(write: Write, request: S3Request): Promise<void> {
    const { name, key, writer, signal } = write;
    // Some servers do not know the condition, and would replace the object.
    if ((await this.#writerOf(write)) !== undefined) throw this.#exists(name);
    try {
      await this.#client.send({ ...request, key, onlyNew: true, signal });
    } catch (error) {
      if (!(error instanceof BackupError)) throw error;
      // If the response to an attempt was lost, the retry finds that the object exists, or that the upload is gone.
      const found = await this.#writerOf(write).catch(() => undefined);
      if (found !== writer) throw found === undefined ? error : this.#exists(name);
    }
    // mutation: s3-read-back
    await this.#readBack(write, write.hash.digest("hex"));
  }

  /** @throws {@link BackupError} unless the object can be read, and has this SHA-256. */
  async #readBack(write: Write, sha256: string): Promise<void> {
    const { name, key, writer, signal } = write;
    let isMissing = false;
    // Some servers show a new object only after a while, and a proxy may cut a response without a trace.
    for (let failures = 0; failures < TRIES; failures++) {
      if (failures > 0) await this.#client.pause(failures - 1, signal);
      const hash = createHash("sha256");
      try {
        for await (const chunk of this.#read(name, 0, signal)) hash.update(chunk);
        if (hash.digest("hex") === sha256) return;
        isMissing = false;
      } catch (error) {
        if ((error as BackupError).code !== "MISSING") throw error;
        isMissing = true;
      }
    }
    const path = `${this.name}/${name}`;
    if (isMissing) throw new BackupError("MISSING", `The server accepted ${path}, but does not have it.`);
    // Without conditional writes, a writer that came at the same time may have replaced it.
    const found = await this.#writerOf(write).catch(() => undefined);
    if (found && found !== writer) throw this.#exists(name);
    // Remove the corrupt object, or it would be listed as a backup.
    await this.#cleanUp({ method: "DELETE", key });
    throw new BackupError("DAMAGED", `The server accepted ${path}, but returns other bytes than were written.`);
  }

  async #cleanUp(request: S3Request): Promise<void> {
    await this.#client
      .send({ ...request, isCleanup: true, signal: AbortSignal.timeout(CLEANUP_TIMEOUT_MS) })
      .catch(() => {});
  }

  /** The id of the write that created an object. Undefined if no such object is visible. */
  async #writerOf({ key, signal }: Write): Promise<string | undefined> {
    // A missing object gives 403 if the right to list is limited to a prefix. A response to HEAD has no body that would
    // distinguish that from other errors, so the write itself reports them.
    const { status, headers } = await this.#client.send({ method: "HEAD", key, expected: [400, 403, 404], signal });
    return status >= 400 ? undefined : (headers.get(WRITER) ?? "");
  }

  async #removeDeadUploads(): Promise<void> {
    const prefix = await this.#prefixInUse();
    const { text, headers } = await this.#client.send({ method: "GET", query: { uploads: "", prefix } });
    const nowMs = timeOf(headers.get("date"), Date.now());
    for (const upload of elements(text, "Upload")) {
      const key = element(upload, "Key") ?? "";
      const uploadId = element(upload, "UploadId") ?? "";
      if (!key.startsWith(prefix) || !IS_OWN_UPLOAD.test(key.slice(prefix.length))) continue;
      if (nowMs - timeOf(element(upload, "Initiated"), nowMs) < UPLOAD_ABANDONED_MS) continue;
      if (nowMs - (await this.#lastPartMs(key, uploadId)) < UPLOAD_ABANDONED_MS) continue;
      await this.#client.send({ method: "DELETE", key, query: { uploadId }, expected: [404] });
    }
  }

  /** When an upload got its last part. 0 if it never got one. */
  async #lastPartMs(key: string, uploadId: string): Promise<number> {
    let lastMs = 0;
    for (let marker = 0; ; ) {
      const query = { uploadId, "part-number-marker": `${marker}` };
      const { text } = await this.#client.send({ method: "GET", key, query, expected: [404] });
      for (const part of elements(text, "Part")) lastMs = Math.max(lastMs, timeOf(element(part, "LastModified"), 0));
      const next = Number(element(text, "NextPartNumberMarker"));
      if (element(text, "IsTruncated") !== "true" || !(next > marker)) return lastMs;
      marker = next;
    }
  }

  #exists(name: string): BackupError {
    return new BackupError("EXISTS", `${this.name}/${name} exists already, and was not overwritten.`);
  }
}

/** Splits a stream into parts of this size. The last one may be smaller. */
async function* inParts(bytes: AsyncIterable<Uint8Array>, partBytes: number): AsyncGenerator<Uint8Array, void> {
  let part = Buffer.allocUnsafe(partBytes);
  let length = 0;
  for await (const chunk of bytes) {
    for (let at = 0; at < chunk.length; ) {
      const taken = chunk.subarray(at, at + partBytes - length);
      part.set(taken, length);
      length += taken.length;
      at += taken.length;
      if (length < partBytes) continue;
      yield part;
      // The consumer may still use the previous buffer.
      part = Buffer.allocUnsafe(partBytes);
      length = 0;
    }
  }
  if (length > 0) yield part.subarray(0, length);
}

function timeOf(text: string | null | undefined, otherwise: number): number {
  const ms = Date.parse(text ?? "");
  return Number.isNaN(ms) ? otherwise : ms;
}
