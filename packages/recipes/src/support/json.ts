/** JSON and text that refuse what they would change. */
import { isUtf8 } from "node:buffer";

/** A string or a number of a valid JSON text. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** A number without an exponent and with at most 15 digits is always exact. */
const MAY_BE_INEXACT = /\d(?:[\d.]{15}|[eE])/;
const DECIMAL = /^[+-]?(?=\.?\d)(\d*)\.?(\d*)(?:e([+-]?\d+))?$/i;

/** @throws TypeError if the bytes are not UTF-8. */
export function exactText(data: Uint8Array): string {
  if (!isUtf8(data)) throw new TypeError("it is not UTF-8");
  return Buffer.from(data.buffer, data.byteOffset, data.length).toString();
}

/** Whether UTF-8 can hold the text: it has no half of a surrogate pair. */
export function isWellFormed(text: string): boolean {
  return !/\p{Surrogate}/u.test(text);
}

/** Whether this is a decimal number that keeps its value when it is read as a `number` and written again. */
export function isExactNumber(text: string): boolean {
  const given = magnitudeOf(text);
  return given !== undefined && given === magnitudeOf(String(Number(text)));
}

/** The same for all spellings of one absolute value. */
function magnitudeOf(text: string): string | undefined {
  const [match, integer = "", fraction = "", exponent = "0"] = DECIMAL.exec(text) ?? [];
  if (match === undefined) return undefined;
  const digits = integer + fraction;
  const first = digits.search(/[1-9]/);
  if (first < 0) return "0";
  let end = digits.length;
  while (digits[end - 1] === "0") end--;
  return `${digits.slice(first, end)}e${Number(exponent) + integer.length - first}`;
}

/** @throws SyntaxError; TypeError for a number that would be rounded, such as a 64-bit id. */
export function parseExact(text: string): unknown {
  const value: unknown = JSON.parse(text);
  checkNumbers(text);
  return value;
}

/** @param text - Valid JSON. @throws TypeError for a number that would be rounded. */
export function checkNumbers(text: string): void {
  // `JSON.parse` shows a number's source text only from Node 21 on.
  for (const [token] of MAY_BE_INEXACT.test(text) ? text.matchAll(TOKEN) : []) {
    if (!token.startsWith('"') && !isExactNumber(token))
      throw new TypeError(`the number ${token.slice(0, 40)} would become ${Number(token)}: store it as a string`);
  }
}

/** A property that is undefined is left out. @throws TypeError that names the part which JSON cannot hold. */
export function stringifyExact(value: unknown): string {
  const problem = problemOf(value, []);
  if (problem === undefined) return JSON.stringify(value);
  throw new TypeError(`JSON cannot hold ${problem.what}${problem.at && ` at ${problem.at}`}`);
}

function problemOf(value: unknown, above: object[]): { readonly what: string; readonly at: string } | undefined {
  const what = flawOf(value, above);
  if (what !== undefined) return { what, at: "" };
  if (typeof value !== "object" || value === null) return undefined;
  const isArray = Array.isArray(value);
  above.push(value);
  for (const key of Object.keys(value)) {
    const part = (value as Record<string, unknown>)[key];
    const problem = part === undefined && !isArray ? undefined : problemOf(part, above);
    if (problem !== undefined) return { what: problem.what, at: `${isArray ? `[${key}]` : `.${key}`}${problem.at}` };
  }
  above.pop();
  return undefined;
}

/** What is wrong with the value itself, apart from its parts. */
function flawOf(value: unknown, above: readonly object[]): string | undefined {
  if (value === null || typeof value === "string" || typeof value === "boolean") return undefined;
  if (typeof value === "number") return Number.isFinite(value) ? undefined : String(value);
  if (typeof value !== "object") return value === undefined ? "undefined" : `a ${typeof value}`;
  if (above.includes(value)) return "a circular reference";
  if (Array.isArray(value))
    return Object.keys(value).length === value.length ? undefined : "an array with holes or named properties";
  // `Object.prototype` may be that of another realm, as under Jest.
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null)
    return `an instance of ${prototype.constructor?.name || "a class"}`;
  return undefined;
}
