/** Bounds a file to which the server's output is redirected. The server does not own its descriptor, so the file is copied and truncated. */
import { copyFile, stat, truncate } from "node:fs/promises";

const BYTES_MAX = 64 * 2 ** 20;
const LOOK_MS = 10_000;

export function keepRotating(path: string): void {
  setTimeout(() => void rotate(path, BYTES_MAX).then(() => keepRotating(path)), LOOK_MS).unref();
}

/** Moves the content of a file above `bytesMax` to `path.1`. Without space for that, the content is dropped. Never rejects. */
export async function rotate(path: string, bytesMax: number): Promise<void> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined || found.size <= bytesMax) return;
  await copyFile(path, `${path}.1`).catch(() => {});
  await truncate(path).catch(() => {});
}
