/**
 * Keeps objects in a bucket of Amazon S3, or of a server that speaks its protocol. **Invariant**: a write succeeds only
 * after the object was read back and had the bytes that were given. A status of 200 proves nothing.
 */
import { createHash, getFips, type Hash, randomBytes } from "node:crypto";
import { posix } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { BackupError } from "@rookery/zookeeper-files";
import type { ObjectStore, StoredObject } from "../object-store.ts";
import { untilAborted } from "../until-aborted.ts";
import type { BucketClient, Input, Operation, Output, SendOptions } from "./s3-client.ts";
import { backoffMs, type S3Options } from "./s3-options.ts";

/**
 * A part is held in memory, and a backup must fit into 128 MiB. Some servers want all parts but the last to have the
 * same size.
 */
const PART_BYTES = 32 << 20;
const PARTS_MAX = 10_000;
/** A multipart upload without a new part for this long was abandoned. */
const UPLOAD_ABANDONED_MS = 3_600_000;
/** Matches the names of backups. A listing of uploads also has those of other programs and of subdirectories. */
const IS_OWN_UPLOAD = /^rookery-[^/]*$/;
/** How long a failed write tries to remove its parts. A later write removes what is left. */
const CLEANUP_TIMEOUT_MS = 5000;
/** How often an object is read back, or a download is resumed without progress. */
const TRIES = 6;

/** @throws {@link BackupError} `REFUSED` for a prefix that leads out of the bucket. */
export function s3Bucket(options: S3Options): ObjectStore {
  if (options.credentials === undefined && options.useAwsSettings !== true)
    throw new TypeError("a bucket needs credentials, or useAwsSettings: true");
  return new S3Bucket(options);
}

/** One write of one object. */
interface Write {
  readonly name: string;
  readonly key: string;
  /** Identifies this write in the metadata of the object. */
  readonly writer: string;
  /** The hash of all bytes read from the source so far. */
  readonly hash: Hash;
  readonly signal: AbortSignal | undefined;
}

class S3Bucket implements ObjectStore {
  readonly name: string;
  readonly #options: S3Options;
  readonly #normalized: string;
  #client: Promise<BucketClient> | undefined;
  #prefix: string | undefined;

  constructor(options: S3Options) {
    const { bucket, prefix = "" } = options;
    this.#options = options;
    this.name = `s3://${bucket}/${prefix}`.replace(/\/$/, "");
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
    const first = (await parts.next()).value as Part;
    if (!first.isLast) return this.#upload(write, first, parts);
    const object = { Key: key, ...bodyOf(first), Metadata: { writer: write.writer }, IfNoneMatch: "*" };
    await this.#create(write, () => this.#send("put", object, { signal }));
  }

  async remove(name: string): Promise<void> {
    await this.#send("delete", { Key: (await this.#prefixInUse()) + name }).catch(unless(404));
  }

  #open(): Promise<BucketClient> {
    this.#client ??= import("./s3-client.ts").then(({ BucketClient }) => BucketClient.open(this.name, this.#options));
    return this.#client;
  }

  async #send<Name extends Operation>(name: Name, input: Input<Name>, how?: SendOptions<Name>): Promise<Output<Name>> {
    return (await this.#open()).send(name, input, how);
  }

  async #pause(failures: number, signal = this.#options.signal): Promise<void> {
    const ms = backoffMs(failures, this.#options.retryDelayMs);
    if (ms > 0) await sleep(ms, undefined, { signal }).catch(() => signal?.throwIfAborted());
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
    const isKept = mayBeKept && Boolean((await this.#list(prefix).catch(unless(400)))?.length);
    this.#prefix = isKept ? prefix : this.#normalized;
    return this.#prefix;
  }

  async #list(prefix: string): Promise<readonly StoredObject[]> {
    const found: StoredObject[] = [];
    const tokens = new Set([""]);
    // The newest backups sort last, so a truncated listing would make a restore return older data.
    const isComplete = ({ IsTruncated, NextContinuationToken = "" }: Output<"list">, xml: string) =>
      /<\/ListBucket\w*>/.test(xml) && !(IsTruncated === true && tokens.has(NextContinuationToken));
    const incomplete = "returned an incomplete listing. It must be an S3 server that supports ListObjectsV2";
    const query = { Prefix: prefix, Delimiter: "/", MaxKeys: this.#options.listedAtOnce };
    for (let token: string | undefined; ;) {
      const page = await this.#send("list", { ...query, ContinuationToken: token }, { isComplete, incomplete });
      for (const { Key = "", Size } of page.Contents ?? []) {
        if (Key !== prefix && Key.startsWith(prefix))
          found.push({ name: Key.slice(prefix.length), bytes: Number(Size) });
      }
      if (page.IsTruncated !== true) return found;
      token = page.NextContinuationToken as string;
      tokens.add(token);
    }
  }

  async *#read(name: string, from: number, signal?: AbortSignal): AsyncGenerator<Uint8Array, void> {
    const Key = (await this.#prefixInUse()) + name;
    let at = from;
    for (let failures = 0; ; failures++) {
      const Range = at === 0 ? undefined : `bytes=${at}-`;
      const object = await this.#send("get", { Key, Range }, { signal }).catch((error) => {
        if (hasStatus(error, 404)) throw new BackupError("MISSING", `${this.name}/${name} does not exist.`);
        return unless(416)(error);
      });
      // The offset is at the end of the object.
      if (object === undefined) return;
      const before = at;
      // A server may ignore the range, and send all.
      let skip = object.$metadata.httpStatusCode === 206 ? 0 : at;
      try {
        for await (const received of object.Body as AsyncIterable<Uint8Array>) {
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
        if (failures >= TRIES) throw (await this.#open()).errorFor(error as Error);
        await this.#pause(failures, signal);
      }
    }
  }

  /** Sends an object as a multipart upload. */
  async #upload(write: Write, first: Part, rest: AsyncIterable<Part>): Promise<void> {
    const { name, key: Key, writer, signal } = write;
    // The cleanup needs extra permissions, whose absence must not fail a backup.
    await this.#removeDeadUploads().catch((error: BackupError) => {
      if (error.code !== "REFUSED") throw error;
    });
    const hasId = ({ UploadId }: Output<"create">) => Boolean(UploadId);
    const { UploadId } = await this.#send("create", { Key, Metadata: { writer } }, { signal, isComplete: hasId });
    try {
      const Parts: { PartNumber: number; ETag: string | undefined }[] = [];
      const send = async (part: Part) => {
        if (Parts.length === PARTS_MAX)
          throw new BackupError(
            "TOO_LARGE",
            `${name} exceeds the object size limit of ${this.name}: back up to a directory.`,
          );
        const PartNumber = Parts.length + 1;
        const isComplete = ({ ETag }: Output<"part">) => ETag !== undefined;
        const { ETag } = await this.#send(
          "part",
          { Key, UploadId, PartNumber, ...bodyOf(part) },
          { signal, isComplete },
        );
        Parts.push({ PartNumber, ETag });
      };
      await send(first);
      for await (const part of rest) await send(part);
      const isComplete = (_: unknown, xml: string) => /<CompleteMultipartUpload/.test(xml);
      const how = { signal, isComplete, incomplete: `does not confirm the upload of ${name}` };
      await this.#create(write, () =>
        this.#send("complete", { Key, UploadId, MultipartUpload: { Parts }, IfNoneMatch: "*" }, how),
      );
    } catch (error) {
      await this.#send("abort", { Key, UploadId }, cleanup()).catch(() => {});
      throw error;
    }
  }

  /** Sends the request that creates the object, and verifies the object. */
  async #create(write: Write, send: () => Promise<unknown>): Promise<void> {
    const { name, writer } = write;
    // Some servers do not know the condition, and would replace the object.
    if ((await this.#writerOf(write)) !== undefined) throw this.#exists(name);
    try {
      await send();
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
      if (failures > 0) await this.#pause(failures - 1, signal);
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
    await this.#send("delete", { Key: key }, cleanup()).catch(() => {});
    throw new BackupError("DAMAGED", `The server accepted ${path}, but returns other bytes than were written.`);
  }

  /** The id of the write that created an object. Undefined if no such object is visible. */
  async #writerOf({ key, signal }: Write): Promise<string | undefined> {
    // A missing object gives 403 if the right to list is limited to a prefix. A response to HEAD has no body that would
    // distinguish that from other errors, so the write itself reports them.
    const object = await this.#send("head", { Key: key }, { signal }).catch(unless(400, 403, 404));
    return object && (object.Metadata?.writer ?? "");
  }

  async #removeDeadUploads(): Promise<void> {
    const prefix = await this.#prefixInUse();
    const { Uploads = [], date = "" } = await this.#send("uploads", { Prefix: prefix });
    const beforeMs = (Date.parse(date) || Date.now()) - UPLOAD_ABANDONED_MS;
    for (const { Key = "", UploadId, Initiated } of Uploads) {
      if (!Key.startsWith(prefix) || !IS_OWN_UPLOAD.test(Key.slice(prefix.length))) continue;
      if (Number(Initiated) <= beforeMs && (await this.#lastPartMs({ Key, UploadId })) <= beforeMs)
        await this.#send("abort", { Key, UploadId }).catch(unless(404));
    }
  }

  /** When an upload got its last part. 0 if it never got one. */
  async #lastPartMs(upload: Input<"parts">): Promise<number> {
    let lastMs = 0;
    for (let marker = 0; ;) {
      const page = await this.#send("parts", { ...upload, PartNumberMarker: `${marker}` }).catch(unless(404));
      for (const { LastModified = 0 } of page?.Parts ?? []) lastMs = Math.max(lastMs, Number(LastModified));
      const next = Number(page?.NextPartNumberMarker);
      if (page?.IsTruncated !== true || !(next > marker)) return lastMs;
      marker = next;
    }
  }

  #exists(name: string): BackupError {
    return new BackupError("EXISTS", `${this.name}/${name} exists already, and was not overwritten.`);
  }
}

interface Part {
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
}

/**
 * Splits a stream into at least one part of this size. The last one may be smaller. All parts share one buffer, so that
 * an upload takes the memory of one.
 */
async function* inParts(bytes: AsyncIterable<Uint8Array>, partBytes: number): AsyncGenerator<Part, void> {
  const part = Buffer.allocUnsafe(partBytes);
  let length = 0;
  for await (const chunk of bytes) {
    for (let at = 0; at < chunk.length;) {
      if (length === partBytes) {
        yield { bytes: part, isLast: false };
        length = 0;
      }
      const taken = chunk.subarray(at, at + partBytes - length);
      part.set(taken, length);
      length += taken.length;
      at += taken.length;
    }
  }
  yield { bytes: part.subarray(0, length), isLast: true };
}

/**
 * Object Lock demands a checksum besides that of the signature. Content-MD5 is the one that all vendors know. FIPS mode
 * has no MD5.
 */
function bodyOf({ bytes }: Part) {
  return { Body: bytes, ContentMD5: getFips() === 1 ? undefined : createHash("md5").update(bytes).digest("base64") };
}

function cleanup() {
  return { isCleanup: true, signal: AbortSignal.timeout(CLEANUP_TIMEOUT_MS) };
}

/** A missing bucket is always an error. */
function hasStatus({ cause }: Error, status: number): boolean {
  const refusal = cause as { readonly status?: number; readonly code?: string } | undefined;
  return refusal?.status === status && refusal.code !== "NoSuchBucket";
}

/** Throws an error again, unless it is a refusal with one of these statuses. */
function unless(...statuses: readonly number[]): (error: Error) => undefined {
  return (error) => {
    if (!statuses.some((status) => hasStatus(error, status))) throw error;
  };
}
