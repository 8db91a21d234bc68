/**
 * Decodes text files: UTF-8, UTF-16 from Notepad and PowerShell, and ISO-8859-1 from old editors.
 */

export interface TextFile {
  readonly text: string;
  /**
   * The lines, from 1, that have bytes outside UTF-8. Those bytes were read as ISO-8859-1, as ZooKeeper reads whole
   * files.
   */
  readonly latin1Lines?: readonly number[];
  /** The file is UTF-8 with a byte-order mark, which `text` lacks. */
  readonly hasBom?: true;
}

/**
 * UTF-16 is recognised by its byte-order mark, or by zero bytes, which UTF-8 text lacks. An invalid UTF-8 byte is
 * decoded by itself, so that it affects no other character.
 */
export function decodeText(bytes: Uint8Array): TextFile {
  const order = utf16Order(bytes);
  if (order !== undefined) return { text: decodeUtf16(bytes, order) };
  const bom = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? ({ hasBom: true } as const) : {};
  try {
    return { text: new TextDecoder("utf-8", { fatal: true }).decode(bytes), ...bom };
  } catch {
    const latin1Lines: number[] = [];
    // Latin-1 has a character for each byte, and no byte of a multi-byte UTF-8 character is a line end.
    const lines = Buffer.from(bytes)
      .toString("latin1")
      .split(/(?<=\r\n|\n|\r(?!\n))/);
    const texts = lines.map((line, at) => {
      if (/[\x80-\xff]/.test(line.replace(UTF8_LETTERS, ""))) latin1Lines.push(at + 1);
      return line.replace(UTF8_LETTERS, (letter) => Buffer.from(letter, "latin1").toString("utf8"));
    });
    return { text: texts.join("").replace(/^\ufeff/, ""), latin1Lines, ...bom };
  }
}

/** Matches UTF-8 characters of two to four bytes, decoded as Latin-1. */
const UTF8_LETTERS =
  /[\xc2-\xdf][\x80-\xbf]|\xe0[\xa0-\xbf][\x80-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]{2}|\xed[\x80-\x9f][\x80-\xbf]|\xf0[\x90-\xbf][\x80-\xbf]{2}|[\xf1-\xf3][\x80-\xbf]{3}|\xf4[\x80-\x8f][\x80-\xbf]{2}/g;

export type Order = "little" | "big";

export function utf16Order(bytes: Uint8Array): Order | undefined {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "little";
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return "big";
  // Latin letters, which most of a configuration is, have a zero as their high byte.
  let even = 0;
  let odd = 0;
  for (let at = 0; at < bytes.length; at++) {
    if (bytes[at] !== 0) continue;
    if (at % 2 === 0) even++;
    else odd++;
  }
  if (4 * Math.max(even, odd) <= bytes.length) return undefined;
  return odd > even ? "little" : "big";
}

/** Not every Node can decode the big-endian kind, so its bytes are swapped first. */
function decodeUtf16(bytes: Uint8Array, order: Order): string {
  const own = Buffer.from(bytes.subarray(0, bytes.length - (bytes.length % 2)));
  if (order === "big") own.swap16();
  return new TextDecoder("utf-16le").decode(own);
}
