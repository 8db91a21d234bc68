/**
 * UTF-8 text as editors store it. A text field knows neither byte order marks nor carriage returns. So these are taken
 * off for the field, and put back when its text is saved.
 */
export interface StoredText {
  /** Without a byte order mark, and with a line feed for each line end. */
  readonly text: string;
  readonly hasMark: boolean;
  /** The end of each line but the last, as stored. */
  readonly lineEnds: readonly string[];
}

const BOM = "\ufeff";
const LINE_END = /\r\n|\r|\n/g;
// biome-ignore lint/suspicious/noControlCharactersInRegex: a text field would drop or hide them
const CONTROL = /[\x00-\x08\x0b\x0c\x0e-\x1f\x7f\ufeff]/;

/** Undefined if the bytes are not UTF-8 text. */
export function storedText(data: Uint8Array): StoredText | undefined {
  try {
    return textOf(new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(data));
  } catch {
    return undefined;
  }
}

function textOf(whole: string): StoredText | undefined {
  const hasMark = whole.startsWith(BOM);
  const text = hasMark ? whole.slice(1) : whole;
  if (CONTROL.test(text)) return undefined;
  return { text: text.replace(LINE_END, "\n"), hasMark, lineEnds: text.match(LINE_END) ?? [] };
}

/** How a text is stored, in the words of an editor's status line. Undefined for plain UTF-8 with line feeds. */
export function formatOf({ hasMark, lineEnds }: StoredText): string | undefined {
  const ends = [...new Set(lineEnds)].map((end) => end.replace("\r", "CR").replace("\n", "LF"));
  if (!hasMark && ends.every((end) => end === "LF")) return undefined;
  return `UTF-8${hasMark ? " with BOM" : ""}${ends.length > 0 ? `, ${ends.join(" and ")}` : ""}`;
}

/** The bytes of an edited text, stored in the way of the text before it. */
export function storeLike(before: StoredText, edited: string): Uint8Array {
  return new TextEncoder().encode((before.hasMark ? BOM : "") + withLineEnds(before, edited));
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
