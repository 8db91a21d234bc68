/**
 * Converts a znode's data to three display forms, and back. Typed text becomes the same bytes again, or an error that
 * says where it is invalid.
 */
import type { Bytes } from "@rookery/admin/internal/console";
import { storedText, storeLike } from "./stored-text.ts";

export type Form = "text" | "JSON" | "hex";

/** Bytes that the page shows of one znode; more can be downloaded. */
export const SHOWN_MAX = 256 * 1024;
const HEX_ROW = 16;

export function bytesIn({ form, value }: Bytes): Uint8Array<ArrayBuffer> {
  if (form === "text") return new TextEncoder().encode(value);
  return Uint8Array.from(atob(value), (character) => character.charCodeAt(0));
}

export function fromBytes(data: Uint8Array): Bytes {
  let text = "";
  for (let at = 0; at < data.length; at += 8192) text += String.fromCharCode(...data.subarray(at, at + 8192));
  return { form: "base64", value: btoa(text) };
}

/** The data as a text field takes it. Undefined if it is no text. */
function textIn(data: Bytes): string | undefined {
  return data.form === "text" ? data.value : storedText(bytesIn(data))?.text;
}

/** The forms in which the data can be shown. */
export function formsOf(data: Bytes): readonly Form[] {
  const text = textIn(data);
  if (text === undefined) return ["hex"];
  return isJson(text) ? ["text", "JSON", "hex"] : ["text", "hex"];
}

/** The most informative form: JSON if the data is an object or an array, text if it can be typed. */
export function bestForm(data: Bytes): Form {
  const text = textIn(data);
  if (text === undefined) return "hex";
  return /^\s*[[{]/.test(text) && isJson(text) ? "JSON" : "text";
}

/**
 * With a line for each value; undefined if it is no JSON. Numbers and strings stay as they were written: a parser would
 * round some.
 */
export function pretty(text: string): string | undefined {
  return isJson(text) ? respaced(text) : undefined;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

const STRING = /"(?:[^"\\]|\\.)*"/y;

/** Changes only the whitespace of valid JSON. */
function respaced(text: string): string {
  let out = "";
  let depth = 0;
  const line = () => `\n${"  ".repeat(depth)}`;
  for (let at = 0; at < text.length; at++) {
    const character = text[at] as string;
    if (character === '"') {
      STRING.lastIndex = at;
      const [string] = STRING.exec(text) ?? [character];
      out += string;
      at += string.length - 1;
    } else if (character === "{" || character === "[") {
      let next = at + 1;
      while (text[next]?.trim() === "") next++;
      if (text[next] === "}" || text[next] === "]") {
        out += character + text[next];
        at = next;
        continue;
      }
      depth++;
      out += character + line();
    } else if (character === "}" || character === "]") {
      depth--;
      out += line() + character;
    } else if (character === ",") out += character + line();
    else if (character === ":") out += ": ";
    else if (character.trim() !== "") out += character;
  }
  return out;
}

/** Rows as `hexdump -C` shows them: the offset, sixteen bytes, and their text. */
export function hexRows(
  data: Uint8Array,
  perRow = HEX_ROW,
): readonly { readonly at: string; readonly hex: string; readonly text: string }[] {
  const rows = [];
  for (let at = 0; at < data.length; at += perRow) {
    const part = [...data.subarray(at, at + perRow)];
    rows.push({
      at: at.toString(16).padStart(6, "0"),
      hex: part.map((byte) => byte.toString(16).padStart(2, "0")).join(" "),
      text: part.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : "·")).join(""),
    });
  }
  return rows;
}

/** For a text field: hex has its bytes in rows of sixteen. Text and JSON are as stored. */
export function toEditorText(data: Bytes, form: Form): string {
  if (form === "hex")
    return hexRows(bytesIn(data))
      .map(({ hex }) => hex)
      .join("\n");
  return textIn(data) ?? "";
}

/** The beginning of the data in its most readable form, for a conflict. */
export function excerptOf(data: Bytes | undefined, form: Form = "text"): string {
  if (data === undefined) return "(the ACL does not allow you to read it)";
  return toEditorText(data, textIn(data) === undefined ? "hex" : form).slice(0, SHOWN_MAX) || "(no data)";
}

/**
 * @param before - The stored data. Its byte order mark and line ends are kept.
 * @throws Error with a message for the user.
 */
export function fromEditorText(text: string, form: Form, before?: Bytes): Bytes {
  const stored = before === undefined || form === "hex" ? undefined : storedText(bytesIn(before));
  const saved = (value: string): Bytes =>
    stored === undefined || before?.form === "text" ? { form: "text", value } : fromBytes(storeLike(stored, value));
  if (form !== "hex") return saved(text);
  const digits = text.replace(/\s/g, "");
  const wrong = /[^0-9a-f]/i.exec(digits);
  if (wrong !== null) throw new Error(`“${wrong[0]}” is no hexadecimal digit.`);
  if (digits.length % 2 !== 0) throw new Error("A byte has two digits: one is missing.");
  return fromBytes(Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16)));
}
