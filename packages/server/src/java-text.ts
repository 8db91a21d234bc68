/** Prints numbers and times as Java does, because programs that read the four-letter words were written for that. */

/** A 64-bit value in hexadecimal, without leading zeros. The two halves may be signed. */
export function hex64(high: number, low: number): string {
  const digits = hex32(high) + hex32(low);
  return digits.slice(high === 0 ? 8 + Math.min(7, Math.clz32(low) >> 2) : Math.clz32(high) >> 2);
}

/** `toString(16)` takes several times as long, and a report has such a number in each line. */
function hex32(value: number): string {
  const digit = (shift: number) => HEX_DIGITS.charCodeAt((value >>> shift) & 15);
  return String.fromCharCode(digit(28), digit(24), digit(20), digit(16), digit(12), digit(8), digit(4), digit(0));
}

const HEX_DIGITS = "0123456789abcdef";

/** Prints a number as Java's Double.toString does. */
export function javaDouble(value: number): string {
  const size = Math.abs(value);
  if (size === 0 || (size >= 1e-3 && size < 1e7)) return withPoint(String(value));
  const [digits, exponent] = value.toExponential().split("e") as [string, string];
  return `${withPoint(digits)}E${Number(exponent)}`;
}

/** Prints an average with at most four decimals. Source: ZooKeeper 3.9, AvgMinMaxCounter. */
export function javaAverage(value: number): string {
  return javaDouble(Math.round(value * 1e4) / 1e4);
}

/** Prints a time as Java's Date.toString does, always in UTC. */
export function javaDate(wallMs: number): string {
  // For example "Sun, 22 Nov 2026 16:12:58 GMT".
  const [day, date, month, year, time] = new Date(wallMs).toUTCString().split(/,? /) as [
    string,
    string,
    string,
    string,
    string,
  ];
  return `${day} ${month} ${date} ${time} UTC ${year}`;
}

function withPoint(digits: string): string {
  return digits.includes(".") ? digits : `${digits}.0`;
}

/** A session's id for the log, as clients print it. The id is negative for a server whose own id is above 127. */
export function sessionText(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}
