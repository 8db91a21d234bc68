/** Prints any number of lines at the speed of their reader. */
import type { Writable } from "node:stream";
import { standardOutput } from "../stored-data/standard-output.ts";

/** A write for each line would take most of the time. */
const CHUNK_CHARS = 32 * 1024;

/**
 * Ends early if the reader has gone, as `head` does. The lines before an error of `lines` are printed.
 * @throws The system's other errors, such as `ENOSPC`.
 */
export async function printLines(lines: AsyncIterable<string>, output: Writable = standardOutput()): Promise<void> {
  let chunk = "";
  let written = Promise.resolve();
  let failure: NodeJS.ErrnoException | null | undefined;
  const flush = (): Promise<void> => {
    const text = chunk;
    chunk = "";
    if (text === "" || failure) return written;
    written = new Promise((resolve) => {
      output.write(text, (error) => {
        failure ??= error;
        resolve();
      });
    });
    return written;
  };
  let chars = 0;
  try {
    for await (const line of lines) {
      // With a filter, the next line may be minutes away.
      if (chunk === "") setImmediate(flush);
      chunk += `${line}\n`;
      chars += line.length + 1;
      if (chars >= CHUNK_CHARS) {
        await flush();
        chars = 0;
      }
      if (failure) break;
    }
  } finally {
    await flush();
  }
  if (failure && failure.code !== "EPIPE") throw failure;
}
