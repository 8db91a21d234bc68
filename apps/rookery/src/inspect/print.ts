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
  const flush = async (): Promise<boolean> => {
    const text = chunk;
    chunk = "";
    const error = await new Promise<NodeJS.ErrnoException | null | undefined>((resolve) => output.write(text, resolve));
    if (error && error.code !== "EPIPE") throw error;
    return !error;
  };
  try {
    for await (const line of lines) {
      chunk += `${line}\n`;
      if (chunk.length >= CHUNK_CHARS && !(await flush())) return;
    }
  } finally {
    if (chunk !== "") await flush();
  }
}
