/**
 * Brings the state's file into the page cache after a start, in large reads beside the event loop. Otherwise each page
 * would block the loop for one disk access when it is first needed.
 */
import { memoryLimit } from "@rookery/storage/internal";
import { type Files, withFile } from "../directory/files.ts";

/** A page fault may have to wait behind one such read. */
const CHUNK_BYTES = 512 * 1024;

/** The check of the state reads a smaller file soon enough. */
const BYTES_MIN = 8 * 1024 * 1024;

/** The largest file that is worth reading: the pages of a larger one would push each other out again. */
export function warmBytesMax(): number {
  return memoryLimit() / 2;
}

/** Never rejects: a read error is reported by the request that needs the page. */
export async function warm(files: Files, path: string, bytesMax: number, isWanted: () => boolean): Promise<void> {
  try {
    const size = await files.size(path);
    if (size > bytesMax || size <= BYTES_MIN) return;
    const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    await withFile(files, path, async (file) => {
      for (let at = 0; at < size && isWanted(); at += CHUNK_BYTES) await file.read(chunk, at);
    });
  } catch {}
}
