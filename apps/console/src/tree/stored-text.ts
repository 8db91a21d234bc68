/**
 * Text as editors store it. A text field knows neither encodings, nor byte order marks, nor carriage returns. So these
 * are taken off for the field, and put back when its text is saved.
 */
type Encoding = "UTF-8" | "UTF-16LE" | "UTF-16BE" | "Windows-1252";

export interface StoredText {
  /** Without a byte order mark, and with a line feed for each line end. */
  readonly text: string;
  readonly encoding: Encoding;
  readonly hasMark: boolean;
  /** The end of each line but the last, as stored. */
  readonly lineEnds: readonly string[];
}

const BOM = "\ufeff";
const LINE_END = /\r\n|\r|\n/g;
// biome-ignore lint/suspicious/noControlCharactersInRegex: a text field would drop or hide them
const CONTROL = /[\x00-\x08\x0b\x0c\x0e-\x1f\x7f\ufeff]/;
/** The character of each byte. A byte that the code page leaves out has a control character, so it is no text. */
const WINDOWS_1252 = Array.from(
  { length: 256 },
  (_, byte) => "€\0‚ƒ„…†‡ˆ‰Š‹Œ\0Ž\0\0‘’“”•–—˜™š›œ\0žŸ"[byte - 0x80] ?? String.fromCharCode(byte),
);

/** Undefined if the bytes are no text. */
export function storedText(data: Uint8Array): StoredText | undefined {
  const [first, second] = data;
  const unicode =
    first === 0xff && second === 0xfe ? "UTF-16LE" : first === 0xfe && second === 0xff ? "UTF-16BE" : "UTF-8";
  try {
    return textOf(new TextDecoder(unicode, { fatal: true, ignoreBOM: true }).decode(data), unicode);
  } catch {
    // Nearly all bytes are characters of the code page. Its languages are mostly ASCII, and random bytes are not.
    if (data.filter((byte) => byte > 0x7f).length > data.length / 3) return undefined;
    return textOf(Array.from(data, (byte) => WINDOWS_1252[byte]).join(""), "Windows-1252");
  }
}

function textOf(whole: string, encoding: Encoding): StoredText | undefined {
  const hasMark = whole.startsWith(BOM);
  const text = hasMark ? whole.slice(1) : whole;
  if (CONTROL.test(text)) return undefined;
  return { text: text.replace(LINE_END, "\n"), encoding, hasMark, lineEnds: text.match(LINE_END) ?? [] };
}

/** How a text is stored, in the words of an editor's status line. Undefined for plain UTF-8 with line feeds. */
export function formatOf({ encoding, hasMark, lineEnds }: StoredText): string | undefined {
  const ends = [...new Set(lineEnds)].map((end) => end.replace("\r", "CR").replace("\n", "LF"));
  if (encoding === "UTF-8" && !hasMark && ends.every((end) => end === "LF")) return undefined;
  return `${encoding}${hasMark ? " with BOM" : ""}${ends.length > 0 ? `, ${ends.join(" and ")}` : ""}`;
}

/**
 * The bytes of an edited text, stored in the way of the text before it.
 * @throws Error that names a character which the encoding does not have.
 */
export function storeLike(before: StoredText, edited: string): Uint8Array {
  const text = (before.hasMark ? BOM : "") + withLineEnds(before, edited);
  if (before.encoding === "UTF-8") return new TextEncoder().encode(text);
  if (before.encoding === "Windows-1252")
    return Uint8Array.from(text, (character) => {
      const byte = character < "\x80" ? character.charCodeAt(0) : WINDOWS_1252.indexOf(character);
      if (byte < 0) throw new Error(`This text is stored as Windows-1252, which has no “${character}”.`);
      return byte;
    });
  const units = new DataView(new ArrayBuffer(2 * text.length));
  for (let at = 0; at < text.length; at++) units.setUint16(2 * at, text.charCodeAt(at), before.encoding === "UTF-16LE");
  return new Uint8Array(units.buffer);
}

/**
 * A text may mix its line ends. A line that was there keeps its end, and any other line ends like the one whose place
 * it takes.
 */
function withLineEnds({ text, lineEnds }: StoredText, edited: string): string {
  if (new Set(lineEnds).size <= 1) return edited.replaceAll("\n", lineEnds[0] ?? "\n");
  const old = text.split("\n");
  const lines = edited.split("\n");
  const added = lines.length - old.length;
  const places = new Map(old.map((line, at) => [line, at]));
  let head = 0;
  while (head < lines.length && lines[head] === old[head]) head++;
  let tail = lines.length;
  while (tail > head && lines[tail - 1] === old[tail - 1 - added]) tail--;
  let from = -1;
  let end = "";
  return lines
    .map((line, at) => {
      if (at === lines.length - 1) return line;
      if (at >= tail) from = at - added;
      else from = old[from + 1] === line ? from + 1 : (places.get(line) ?? from + 1);
      // A line feed directly after a carriage return would merge two line ends into one.
      if (end !== "\r" || line !== "" || lineEnds[from] !== "\n") end = lineEnds[from] ?? (end || "\n");
      return line + end;
    })
    .join("");
}
