/** Sizes, ages and patterns as people type them. */
import { Failure } from "./failure.ts";

/** Reads a condition for sizes, such as `+10k`, `-1M` or `0`. */
export function sizeTest(text: string): (bytes: number) => boolean {
  const { sign, number, unit } = /^(?<sign>[+-]?)(?<number>\d+)(?<unit>[kmg]?)b?$/i.exec(text)?.groups ?? {};
  if (number === undefined)
    throw new Failure(`-size must be bytes such as +10k, -1M or 0, not "${text}"`, {
      hint: "+ is for more, - for less.",
    });
  const bytes = Number(number) * 1024 ** ["", "k", "m", "g"].indexOf((unit ?? "").toLowerCase());
  if (sign === "+") return (length) => length > bytes;
  return sign === "-" ? (length) => length < bytes : (length) => length === bytes;
}

const AGES: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };

/** Reads an age, such as `90s`, `10m`, `2h` or `7d`. */
export function durationMs(text: string, option: string): number {
  const [, number, unit = ""] = /^(\d+)([smhdw])$/.exec(text) ?? [];
  if (number === undefined) throw new Failure(`${option} must be an age such as 90s, 10m, 2h or 7d, not "${text}"`);
  return Number(number) * (AGES[unit] as number);
}

/** Turns a pattern with `*` and `?` into a regular expression. */
export function globPattern(text: string): RegExp {
  const source = text
    .replace(/[\\^$.+()[\]{}|/]/g, "\\$&")
    .replaceAll("*", ".*")
    .replaceAll("?", ".");
  return new RegExp(`^${source}$`, "su");
}
