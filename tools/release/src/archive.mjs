/**
 * Makes an archive of `pnpm pack` reproducible. pnpm fixes the order and the times of its files. But it resolves
 * `workspace:` versions concurrently, and writes the dependencies in the order in which that ends.
 */
import { gunzipSync, gzipSync } from "node:zlib";

const BLOCK = 512;
/** The offset of the gzip header's byte that names the operating system, and its value for "unknown" (RFC 1952). */
const OS_AT = 9;
const OS_UNKNOWN = 255;

/** The same archive, with its manifest's dependencies sorted by name. @param {Buffer} archive */
export function reproducible(archive) {
  const tar = gunzipSync(archive);
  // Each file has a ustar header, with its name at offset 0 and its size in octal at 124.
  for (let at = 0; at < tar.length && tar[at] !== 0;) {
    const size = Number.parseInt(tar.toString("latin1", at + 124, at + 136), 8);
    if (tar.toString("latin1", at, at + 100).startsWith("package/package.json\0"))
      sortDependencies(tar.subarray(at + BLOCK, at + BLOCK + size));
    at += BLOCK + Math.ceil(size / BLOCK) * BLOCK;
  }
  const packed = gzipSync(tar, { level: 9 });
  packed[OS_AT] = OS_UNKNOWN;
  return packed;
}

/**
 * Sorts in place, which keeps the size. The order of other keys, as in `exports`, has a meaning. @param {Buffer} json
 */
function sortDependencies(json) {
  const section = /("(?:dependencies|(?:dev|peer|optional)Dependencies)": \{\n)([^}]*)(\n *\})/g;
  json.write(
    json
      .toString()
      .replace(section, (_, open, lines, close) => `${open}${lines.split(",\n").sort().join(",\n")}${close}`),
  );
}
