/** Compressed data, in the format of Curator's default GzipCompressionProvider: one gzip member (RFC 1952). */
import { gunzipSync, gzipSync } from "node:zlib";
import { CoordinationError } from "../errors.ts";
import type { GetResult } from "../types.ts";
import { ownBytes } from "./bytes.ts";

/** The offset of the gzip header's OS byte. Curator writes 255 for "unknown", and Node the system that it runs on. */
const OS_BYTE_OFFSET = 9;

/** Synchronous, so that calls keep their order. */
export function compress(data: Uint8Array): Buffer {
  const compressed = gzipSync(data);
  compressed[OS_BYTE_OFFSET] = 0xff;
  return compressed;
}

/** Null data stays null. @throws CoordinationError `MARSHALLING_ERROR`, `REPLY_TOO_LARGE` */
export function decompress(result: GetResult, path: string, bytesMax: number): GetResult {
  if (result.data.length === 0) return result;
  try {
    return { ...result, data: ownBytes(gunzipSync(result.data, { maxOutputLength: bytesMax })) };
  } catch (cause) {
    const about = { path, operation: "getData", cause };
    if ((cause as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE")
      throw new CoordinationError(
        "REPLY_TOO_LARGE",
        `${path} decompresses to more than replyBytesMax, ${bytesMax}`,
        about,
      );
    throw new CoordinationError("MARSHALLING_ERROR", `${path} has no gzip data: ${(cause as Error).message}`, about);
  }
}
