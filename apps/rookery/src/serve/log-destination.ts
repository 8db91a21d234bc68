/**
 * How to write to standard error without waiting for its reader. A file has no reader, and is written at once, so that
 * it has the audit line of every acknowledged write even if the process is killed.
 */
import { writeSync } from "node:fs";

/** Returns the number of bytes written. Throws `EAGAIN` if a reader has to read first. */
export type Destination = (bytes: Buffer) => number;

const STANDARD_ERROR = 2;

/** Node has this handle for a pipe, a socket and a terminal. No public function makes a descriptor non-blocking. */
interface StreamHandle {
  setBlocking?(isBlocking: boolean): void;
}

export function standardError(): Destination {
  // On Windows, `writeSync` has no non-blocking mode.
  if (process.platform === "win32") return (bytes) => writeSync(STANDARD_ERROR, bytes);
  const { isTTY, _handle: handle } = process.stderr as NodeJS.WriteStream & { readonly _handle?: StreamHandle };
  return (bytes) => {
    // All processes that have the descriptor share its mode. Starting one of them, or its exit, can make it blocking.
    handle?.setBlocking?.(false);
    try {
      return writeSync(STANDARD_ERROR, bytes);
    } finally {
      // A shell may read from the same descriptor.
      if (isTTY) handle?.setBlocking?.(true);
    }
  };
}
