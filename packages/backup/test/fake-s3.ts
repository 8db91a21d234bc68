/**
 * A bucket of S3 in memory, without sockets. It has Object Lock, so it demands checksums. `s3-faults.ts` makes it fail.
 */
import { createHash } from "node:crypto";
import type { ObjectStore } from "../src/store/object-store.ts";
import { s3Bucket } from "../src/store/s3/s3.ts";
import type { S3Options } from "../src/store/s3/s3-options.ts";

export type Operation =
  "list" | "get" | "head" | "put" | "delete" | "uploads" | "create" | "part" | "complete" | "abort";

export interface Call {
  readonly operation: Operation;
  readonly key: string;
  readonly query: URLSearchParams;
  readonly headers: Headers;
  readonly body: Buffer;
  readonly url: string;
}

/** Intercepts a request. `serve` passes it to the bucket. */
export type Interceptor = (call: Call, serve: (call?: Call) => Response) => Response | Promise<Response>;

export class FakeS3 {
  readonly objects: Map<string, Buffer>;
  readonly uploads = new Map<string, { readonly writer: string; readonly parts: Buffer[] }>();
  intercept: Interceptor = (_call, serve) => serve();
  readonly #writers = new Map<string, string>();
  #uploadCount = 0;

  constructor(objects = new Map<string, Buffer>()) {
    this.objects = objects;
  }

  /** A new client. Its session token counts how often it has asked for credentials. */
  open(options: Partial<S3Options> = {}): ObjectStore {
    let tokens = 0;
    return s3Bucket({
      bucket: "b",
      endpoint: "http://127.0.0.1:9000",
      retryDelayMs: 0,
      credentials: () => ({ accessKeyId: "the-key", secretAccessKey: "the-secret", sessionToken: `token-${++tokens}` }),
      fetch: async (request) => {
        const call = await callOf(request);
        return this.intercept(call, (changed = call) => this.#serve(changed));
      },
      ...options,
    });
  }

  #serve(call: Call): Response {
    const { operation, key, query, headers, body } = call;
    const writer = headers.get(WRITER) ?? "";
    const id = query.get("uploadId") ?? "";
    const upload = this.uploads.get(id);
    if (id !== "" && upload === undefined) return s3Error(404, "NoSuchUpload");
    const md5 = createHash("md5").update(body).digest("base64");
    if ((operation === "put" || operation === "part") && headers.get("content-md5") !== md5)
      return s3Error(400, headers.has("content-md5") ? "BadDigest" : "InvalidRequest");
    if (headers.get("if-none-match") === "*" && this.objects.has(key)) return s3Error(412, "PreconditionFailed");
    switch (operation) {
      case "list":
        return this.#list(query);
      case "get":
      case "head":
        return this.#get(call);
      case "put":
        this.objects.set(key, body);
        this.#writers.set(key, writer);
        return new Response();
      case "delete":
      case "abort":
        if (operation === "abort") this.uploads.delete(id);
        else this.objects.delete(key);
        return new Response(null, { status: 204 });
      case "uploads":
        return new Response("<ListMultipartUploadsResult></ListMultipartUploadsResult>");
      case "create":
        this.uploads.set(`${++this.#uploadCount}`, { writer, parts: [] });
        return new Response(`<Result><UploadId>${this.#uploadCount}</UploadId></Result>`);
      case "part":
        if (upload !== undefined) upload.parts[Number(query.get("partNumber")) - 1] = body;
        return new Response(null, { headers: { etag: `"${md5}"` } });
      case "complete":
        this.objects.set(key, Buffer.concat(upload?.parts ?? []));
        this.#writers.set(key, upload?.writer ?? "");
        this.uploads.delete(id);
        return new Response("  <CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>");
    }
  }

  #get({ operation, key, headers }: Call): Response {
    const bytes = this.objects.get(key);
    if (bytes === undefined)
      return operation === "head" ? new Response(null, { status: 404 }) : s3Error(404, "NoSuchKey");
    if (operation === "head") return new Response(null, { headers: { [WRITER]: this.#writers.get(key) ?? "" } });
    const [, from] = /^bytes=(\d+)-$/.exec(headers.get("range") ?? "") ?? [];
    if (from === undefined) return new Response(bytes);
    return Number(from) < bytes.length
      ? new Response(bytes.subarray(Number(from)), { status: 206 })
      : s3Error(416, "InvalidRange");
  }

  #list(query: URLSearchParams): Response {
    const prefix = query.get("prefix") ?? "";
    const after = query.get("continuation-token") ?? "";
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(prefix) && key > after).sort();
    const page = keys.slice(0, Number(query.get("max-keys") ?? 1000));
    const listed = page
      .filter((key) => !key.includes("/", prefix.length))
      .map((key) => `<Contents><Key>${escaped(key)}</Key><Size>${this.objects.get(key)?.length}</Size></Contents>`);
    const more = `<IsTruncated>true</IsTruncated><NextContinuationToken>${escaped(page.at(-1) ?? "")}</NextContinuationToken>`;
    return new Response(
      `<ListBucketResult>${page.length < keys.length ? more : ""}${listed.join("")}</ListBucketResult>`,
    );
  }
}

const WRITER = "x-amz-meta-writer";

export function s3Error(status: number, code: string, message = ""): Response {
  return new Response(`<?xml version="1.0"?><Error><Code>${code}</Code><Message>${message}</Message></Error>`, {
    status,
  });
}

function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}

async function callOf(request: Request): Promise<Call> {
  const { method, headers, url } = request;
  const { pathname, searchParams: query } = new URL(url);
  const key = decodeURIComponent(pathname.slice("/b/".length));
  const isUpload = query.has("uploadId");
  const operations: Readonly<Record<string, Operation>> = {
    GET: key !== "" ? "get" : query.has("uploads") ? "uploads" : "list",
    HEAD: "head",
    PUT: isUpload ? "part" : "put",
    POST: isUpload ? "complete" : "create",
    DELETE: isUpload ? "abort" : "delete",
  };
  const body = Buffer.from(await request.arrayBuffer());
  return { operation: operations[method] as Operation, key, query, headers, body, url };
}
