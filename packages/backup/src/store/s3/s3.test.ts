/** Tests the handling of S3's responses. tools/interop/places runs the object store suite against a real server. */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, describe, expect, it } from "vitest";
import { withoutAwsSettings } from "../../../test/aws-environment.ts";
import { bytesOf } from "../../../test/world.ts";
import type { ObjectStore } from "../object-store.ts";
import { s3Bucket } from "./s3.ts";
import type { S3Options } from "./s3-options.ts";

type Answer = (asked: IncomingMessage, answer: ServerResponse, body: Buffer) => void;

const COMPLETED = "<CompleteMultipartUploadResult></CompleteMultipartUploadResult>";

withoutAwsSettings();

let server: Server | undefined;

afterEach(() => {
  server?.closeAllConnections();
  server?.close();
});

/** A bucket on a server that answers as `answer` says. `asked` has the requests in order. */
async function bucketOn(
  answer: Answer,
  more: Partial<S3Options> = {},
): Promise<{ readonly store: ObjectStore; readonly asked: string[] }> {
  const asked: string[] = [];
  server = createServer(async (request, response) => {
    // The SDK names the operation in a parameter.
    request.url = request.url?.replace(/[?&]x-id=\w+/, "");
    asked.push(`${request.method} ${request.url}`);
    answer(request, response, await bytesOf(request));
  });
  await new Promise<void>((resolve) => server?.listen(0, "127.0.0.1", resolve));
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const credentials = () => ({ accessKeyId: "the-key", secretAccessKey: "the-secret" });
  return { store: s3Bucket({ bucket: "b", prefix: "at/", endpoint, credentials, retryDelayMs: 0, ...more }), asked };
}

async function* one(text: string): AsyncGenerator<Buffer, void> {
  yield Buffer.from(text);
}

function error(code: string, message: string): string {
  return `<?xml version="1.0"?><Error><Code>${code}</Code><Message>${message}</Message><StringToSign>the-secret</StringToSign></Error>`;
}

// Each has an HTTP client of its own.
describe.each([false, true])("an S3 bucket with useAwsSettings: %s", (useAwsSettings) => {
  const bucket = (answer: Answer, more?: Partial<S3Options>) => bucketOn(answer, { useAwsSettings, ...more });

  it("an S3 refusal is reported with its reason and the bucket's location, and without credentials", async () => {
    const { store } = await bucket((_asked, answer) => {
      answer.writeHead(403, { "x-amz-bucket-region": "eu-central-1" });
      answer.end(error("AccessDenied", "the-key may not &lt;list&gt;"));
    });
    const refusal = (await store.list().catch((reason: Error) => reason)) as Error;
    expect(refusal).toMatchObject({ code: "REFUSED" });
    expect(refusal.message).toBe(
      "s3://b/at: the server refuses (AccessDenied: … may not <list>). The bucket is in the region eu-central-1, and not in us-east-1.",
    );
  });

  it.each([
    [undefined, "eu-central-1", 2, "listed"],
    ["eu-west-1", "eu-central-1", 1, "REFUSED"],
    [undefined, "elsewhere.example/", 1, "REFUSED"],
  ])(
    "a listing with the region %s, at a server that names %s, takes %i requests and is %s",
    async (region, home, count, end) => {
      const { store, asked } = await bucket(
        ({ headers }, answer) =>
          headers.authorization?.includes(`/${home}/s3/`)
            ? answer.end("<ListBucketResult></ListBucketResult>")
            : answer.writeHead(400, { "x-amz-bucket-region": home }).end(error("AuthorizationHeaderMalformed", "")),
        { region },
      );
      const outcome = await store.list().then(
        () => "listed",
        ({ code }) => code,
      );
      expect([asked.length, outcome]).toEqual([count, end]);
    },
  );

  it("a write is retried if the server is busy, and recognises its own object after a lost response", async () => {
    let writer: string | undefined;
    let tries = 0;
    const { store, asked } = await bucket(({ method, headers, socket }, answer) => {
      if (method === "HEAD")
        answer.writeHead(writer === undefined ? 404 : 200, { "x-amz-meta-writer": writer ?? "" }).end();
      else if (method === "GET") answer.end("text");
      else if (tries++ === 0) answer.writeHead(503).end(error("SlowDown", ""));
      else if (writer !== undefined) answer.writeHead(412).end(error("PreconditionFailed", ""));
      else {
        expect(headers["if-none-match"]).toBe("*");
        writer = `${headers["x-amz-meta-writer"]}`;
        socket.destroy();
      }
    });
    await store.write("a b+c", one("text"));
    expect(asked).toEqual(["HEAD", "PUT", "PUT", "PUT", "HEAD", "GET"].map((method) => `${method} /b/at/a%20b%2Bc`));
  });

  it("a download resumes where the connection was cut", async () => {
    const { store } = await bucket(({ headers }, answer) => {
      const [, from = "0"] = /bytes=(\d+)-/.exec(`${headers.range}`) ?? [];
      const rest = "0123456789".slice(Number(from));
      answer.writeHead(from === "0" ? 200 : 206, { "content-length": rest.length });
      if (rest.length <= 4) answer.end(rest);
      else answer.write(rest.slice(0, 4), () => answer.destroy());
    });
    expect((await bytesOf(store.read("a"))).toString()).toBe("0123456789");
    expect((await bytesOf(store.read("a", 3))).toString()).toBe("3456789");
  });

  it("a write aborts the uploads of dead writers, and spares those of live writers and other programs", async () => {
    const now = Date.now();
    const time = (agoMs: number) => new Date(now - agoMs).toISOString();
    const uploads = { "rookery-dead": 90, "rookery-slow": 90, "rookery-young": 5, film: 90, "rookery-x/film": 90 };
    const { store, asked } = await bucket(
      ({ method, url = "" }, answer, body) => {
        const xml = (text: string) => answer.end(text);
        if (method === "HEAD") answer.writeHead(404).end();
        else if (method === "GET" && url.includes("uploads")) {
          const listed = Object.entries(uploads).map(
            ([id, minutes]) =>
              `<Upload><Key>at/${id}</Key><UploadId>${id}</UploadId><Initiated>${time(minutes * 60_000)}</Initiated></Upload>`,
          );
          xml(`<ListMultipartUploadsResult>${listed.join("")}</ListMultipartUploadsResult>`);
        } else if (method === "GET" && !url.includes("?")) answer.end("two parts");
        else if (method === "GET") {
          const minutes = url.includes("slow") ? 1 : 80;
          xml(`<ListPartsResult><Part><LastModified>${time(minutes * 60_000)}</LastModified></Part></ListPartsResult>`);
        } else if (method === "DELETE") answer.writeHead(204).end();
        else if (url.includes("uploads")) xml("<R><UploadId>own</UploadId></R>");
        else answer.writeHead(200, { etag: `"${body.length}"` }).end(COMPLETED);
      },
      { partBytes: 4 },
    );
    await store.write("a", one("two parts"));
    expect(asked.filter((line) => line.startsWith("DELETE"))).toEqual([
      "DELETE /b/at/rookery-dead?uploadId=rookery-dead",
    ]);
  });

  it("a multipart upload needs no permission to list unfinished uploads", async () => {
    const { store, asked } = await bucket(
      ({ method, url = "" }, answer) => {
        if (method === "GET" && !url.includes("?")) answer.end("two parts");
        else if (method === "GET") answer.writeHead(403).end(error("AccessDenied", ""));
        else if (method === "HEAD") answer.writeHead(404).end();
        else
          answer
            .writeHead(200, { etag: "1" })
            .end(url.includes("uploads") ? "<R><UploadId>own</UploadId></R>" : COMPLETED);
      },
      { partBytes: 4 },
    );
    await store.write("a", one("two parts"));
    expect(asked.slice(-2)).toEqual(["POST /b/at/a?uploadId=own", "GET /b/at/a"]);
  });

  it("a truncated listing is retried", async () => {
    const listing = "<ListBucketResult><Contents><Key>at/a</Key><Size>3</Size></Contents></ListBucketResult>";
    let tries = 0;
    const { store } = await bucket((_asked, answer) => {
      if (tries++ > 0) answer.end(listing);
      else answer.write(listing.slice(0, 20), () => answer.destroy());
    });
    expect(await store.list()).toEqual([{ name: "a", bytes: 3 }]);
  });

  it.each([
    "<html>Please log in</html>",
    "<ListBucketResult><IsTruncated>true</IsTruncated><NextMarker>a</NextMarker></ListBucketResult>",
  ])("this response is not accepted as a complete listing: %s", async (text) => {
    const { store } = await bucket((_asked, answer) => answer.end(text));
    await expect(store.list()).rejects.toThrow("returned an incomplete listing");
  });

  it("a request to a silent server is aborted by its signal", async () => {
    const stop = new AbortController();
    const { store } = await bucket(() => stop.abort(new Error("enough")), { signal: stop.signal });
    await expect(store.list()).rejects.toThrow("enough");
    await expect(bytesOf(store.read("a"))).rejects.toThrow("enough");
  });
});

it("leaves Content-Length to fetch, and sends the length that it has signed", async () => {
  const given: (string | null)[] = [];
  let sent: IncomingMessage["headers"] = {};
  const { store } = await bucketOn(
    ({ method, headers }, answer) => {
      if (method === "PUT") sent = headers;
      answer.writeHead(method === "HEAD" ? 404 : 200).end("data");
    },
    {
      fetch(request, init) {
        if (request.method === "PUT") given.push(request.headers.get("content-length"));
        return fetch(request, init);
      },
    },
  );
  await store.write("a", one("data"));
  expect(given).toEqual([null]);
  expect(sent).toMatchObject({ "content-length": "4", authorization: expect.stringContaining(";content-length;") });
});
