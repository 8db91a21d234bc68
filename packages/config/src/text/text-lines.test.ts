import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { textLines } from "./text-lines.ts";

async function linesOf(bytes: Buffer, chunkBytes: number): Promise<(string | [string])[]> {
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, at) =>
    bytes.subarray(at * chunkBytes, (at + 1) * chunkBytes),
  );
  const lines: (string | [string])[] = [];
  for await (const { text, isLatin1 } of textLines(Readable.from(chunks))) lines.push(isLatin1 ? [text] : text);
  return lines;
}

const TEXT = "create /a Köln\r\n\r\nset /a 🐦\nget /a\rquit";

it.each([
  ["UTF-8", Buffer.from(TEXT)],
  ["UTF-8 with a byte-order mark", Buffer.from(`\ufeff${TEXT}`)],
  ["UTF-16 from PowerShell", Buffer.from(`\ufeff${TEXT}`, "utf16le")],
  ["UTF-16 without a byte-order mark", Buffer.from(TEXT, "utf16le")],
  ["big-endian UTF-16", Buffer.from(`\ufeff${TEXT}`, "utf16le").swap16()],
])("`textLines` reads %s, in chunks of any size", async (_, bytes) => {
  for (const size of [1, 3, 1000])
    expect(await linesOf(bytes, size)).toEqual(["create /a Köln", "", "set /a 🐦", "get /a", "quit"]);
});

it("`textLines` marks a line that is not UTF-8", async () => {
  expect(await linesOf(Buffer.from("ls /\nget /Köln\n", "latin1"), 4)).toEqual(["ls /", ["get /Köln"]]);
});
