/**
 * Reads the ASCII armor of age (`age --armor`) as a stream: base64 between two marker lines. The file's own MACs find
 * any change.
 */
import { ByteSource } from "@rookery/zookeeper-files/internal";

const BEGIN = "-----BEGIN AGE ENCRYPTED FILE-----";
const END = "-----END AGE ENCRYPTED FILE-----";
/** age allows this much whitespace around the armor. */
const WHITESPACE_BYTES_MAX = 1024;

/** The binary form of an age file, which may be armored or not. */
export async function* unarmored(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const source = new ByteSource(bytes);
  const start = (await source.peek(WHITESPACE_BYTES_MAX + BEGIN.length)).toString(
    "latin1",
    0,
    2 * WHITESPACE_BYTES_MAX,
  );
  if (!start.trimStart().startsWith(BEGIN)) return yield* source.rest();
  source.skip(start.indexOf(BEGIN) + BEGIN.length);
  let rest = "";
  for await (const chunk of source.rest()) {
    const text = rest + Buffer.from(chunk).toString("latin1").replace(/\s/g, "");
    const length = text.search(/[^A-Za-z0-9+/=]|$/) & ~3;
    if (length > 0) yield Buffer.from(text.slice(0, length), "base64");
    rest = text.slice(length);
    if (rest.length > END.length) break;
  }
  if (rest !== END.replaceAll(" ", "")) throw new Error(`its armor does not end with ${END}`);
}
