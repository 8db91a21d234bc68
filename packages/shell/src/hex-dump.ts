/** Shows bytes, sixteen per line, with the readable characters beside them. zkCli's `get -x` draws the same picture. */

const RULE = `+--------+${"-".repeat(49)}+${"-".repeat(16)}+`;
const HEAD = [
  `         +${"-".repeat(49)}+`,
  `         |${Array.from({ length: 16 }, (_, at) => `  ${at.toString(16)}`).join("")} |`,
  RULE,
];

/** An empty text if there are no bytes. */
export function hexDump(data: Uint8Array): string {
  if (data.length === 0) return "";
  const lines = [...HEAD];
  for (let from = 0; from < data.length; from += 16) {
    const part = data.subarray(from, from + 16);
    const hex = Array.from(part, (byte) => ` ${byte.toString(16).padStart(2, "0")}`).join("");
    const text = Array.from(part, (byte) => (byte > 0x1f && byte < 0x7f ? String.fromCharCode(byte) : ".")).join("");
    lines.push(`|${from.toString(16).padStart(8, "0")}|${hex.padEnd(48)} |${text.padEnd(16)}|`);
  }
  lines.push(RULE);
  return lines.join("\n");
}
