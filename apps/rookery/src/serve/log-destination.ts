/** How to write to standard error without blocking the event loop. That depends on what it is. */
import { write, writeSync } from "node:fs";
import { promisify } from "node:util";

export interface Destination {
  /** How many bytes of lines one write takes. */
  readonly batchBytes: number;
  /** Returns the number of bytes written. Throws `EAGAIN` if a reader has to read first. */
  writeSync(bytes: Buffer): number;
  /** Writes on the thread pool. Only a destination for which `writeSync` can block has it. */
  readonly write?: (bytes: Buffer) => Promise<number>;
}

const STANDARD_ERROR = 2;
/** Linux's PIPE_BUF. A pipe takes a write of up to this size completely or not at all, so no line is left in part. */
const ATOMIC_BYTES = 4096;
const FILE_BATCH_BYTES = 1 << 20;

/** Node has this handle for a pipe, a socket and a terminal. No public function makes a descriptor non-blocking. */
interface StreamHandle {
  setBlocking?(isBlocking: boolean): void;
}

export function standardError(): Destination {
  const { isTTY, _handle: handle } = process.stderr as NodeJS.WriteStream & { readonly _handle?: StreamHandle };
  if (handle?.setBlocking === undefined || process.platform === "win32") return blockingDestination();
  return {
    batchBytes: ATOMIC_BYTES,
    writeSync(bytes) {
      // All processes that have the descriptor share its mode. Starting one of them, or its exit, can make it blocking.
      handle.setBlocking?.(false);
      try {
        return writeSync(STANDARD_ERROR, bytes);
      } finally {
        // A shell may read from the same descriptor.
        if (isTTY) handle.setBlocking?.(true);
      }
    },
  };
}

/** A file has no non-blocking mode, and its disk may be frozen or hung. Nor has any destination on Windows. */
function blockingDestination(): Destination {
  const writeOnPool = promisify(write);
  return {
    batchBytes: FILE_BATCH_BYTES,
    writeSync: (bytes) => writeSync(STANDARD_ERROR, bytes),
    write: async (bytes) => (await writeOnPool(STANDARD_ERROR, bytes)).bytesWritten,
  };
}
