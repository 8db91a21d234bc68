/**
 * Turns the bytes of a user's file into text, by the WHATWG Encoding Standard: UTF-8, unless a byte-order mark says
 * UTF-16. Nothing is guessed. Other bytes become U+FFFD or NUL, and whoever parses the text refuses them outside
 * comments.
 */
import { getBOMEncoding, legacyHookDecode, TextDecoder } from "@exodus/bytes/encoding-lite.js";

/** Completes a sentence that begins with a text for which {@link isUndecoded} holds. */
export const NOT_TEXT = "has bytes that are not UTF-8 text: save it as UTF-8";

export function isUndecoded(text: string): boolean {
  return text.includes("\ufffd") || text.includes("\0");
}

/** `hasBom` says that the file begins with UTF-8's byte-order mark, which `text` lacks. */
export function decodeText(bytes: Uint8Array): { readonly text: string; readonly hasBom?: true } {
  return { text: legacyHookDecode(bytes), ...(getBOMEncoding(bytes) === "utf-8" && { hasBom: true }) };
}

/** The password in a file. One trailing newline is removed, as in ZooKeeper. Undefined if it is not text. */
export function passwordIn(bytes: Uint8Array): string | undefined {
  const { text } = decodeText(bytes);
  return isUndecoded(text) ? undefined : text.replace(/\r?\n$/, "");
}

/** Yields each line of a stream as soon as it is complete, so that a program can interact through a pipe. */
export async function* textLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<string, void, undefined> {
  let rest = "";
  let isAfterReturn = false;
  for await (const text of decodeStream(input)) {
    if (text === "") continue;
    const lines = (isAfterReturn ? text.replace(/^\n/, "") : text).split(/\r\n|\n|\r/);
    isAfterReturn = text.endsWith("\r");
    lines[0] = rest + lines[0];
    rest = lines.pop() as string;
    yield* lines;
  }
  if (rest !== "") yield rest;
}

async function* decodeStream(input: AsyncIterable<Uint8Array>): AsyncGenerator<string, void, undefined> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let head = Buffer.alloc(0);
  for await (const chunk of input) {
    // UTF-16's mark has two bytes.
    const bytes = decoder === undefined ? Buffer.concat([head, chunk]) : chunk;
    if (decoder === undefined && bytes.length < 2) head = Buffer.from(bytes);
    else {
      decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? "utf-8");
      yield decoder.decode(bytes, { stream: true });
    }
  }
  yield decoder?.decode() ?? legacyHookDecode(head);
}
