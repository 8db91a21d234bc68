/** Standard output for data that must arrive whole. */
import { createWriteStream, fstatSync } from "node:fs";
import type { Writable } from "node:stream";

/** If standard output is a file, Node's own stream ignores a short write, as on a disk that is filling up. */
export function standardOutput(): Writable {
  const { stdout } = process;
  if (stdout.fd === undefined || !fstatSync(stdout.fd).isFile()) return stdout;
  // The writer learns of an error through its callback or its pipeline.
  return createWriteStream("", { fd: stdout.fd, autoClose: false }).on("error", () => {});
}
