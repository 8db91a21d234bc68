/**
 * The descriptors of the process: whether it may open another file or socket, how many are left, and writes past Node's
 * streams.
 */
import { writeSync, writevSync } from "node:fs";
import type { Socket } from "node:net";
import { nextDescriptor } from "@rookery/storage/internal";

/** False only when the limit of the process or of the system is reached. */
export function canOpenFile(): boolean {
  try {
    nextDescriptor();
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code !== "EMFILE" && code !== "ENFILE";
  }
}

/**
 * The number of the socket's descriptor. The system gives out the lowest free one. Undefined where it has no such
 * numbers.
 */
export function descriptorOf(socket: Socket): number | undefined {
  const { _handle: handle } = socket as unknown as { readonly _handle?: { readonly fd?: number } | null };
  return handle?.fd;
}

/**
 * Hands bytes to the kernel, if none wait in the socket. Returns how many the kernel has taken. This call is cheaper
 * than `socket.write`. The caller gives the rest to `socket.write`, which also reports errors. The socket must have no
 * TLS.
 */
export function writeAtOnce(socket: Socket, bytes: Uint8Array | Uint8Array[]): number {
  const descriptor = socket.writableLength === 0 && socket.writable ? (descriptorOf(socket) ?? -1) : -1;
  if (descriptor < 0) return 0;
  try {
    return Array.isArray(bytes) ? writevSync(descriptor, bytes) : writeSync(descriptor, bytes);
  } catch {
    return 0;
  }
}
