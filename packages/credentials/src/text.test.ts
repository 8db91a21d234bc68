import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { readKrb5Conf } from "./kerberos/krb5-conf.ts";
import { readJaas } from "./logins/jaas.ts";
import { decodeText, isUndecoded, passwordIn, textLines } from "./text.ts";

type Save = (text: string) => Buffer;

async function linesOf(bytes: Buffer, chunkBytes: number): Promise<string[]> {
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, at) =>
    bytes.subarray(at * chunkBytes, (at + 1) * chunkBytes),
  );
  const lines: string[] = [];
  for await (const line of textLines(Readable.from(chunks))) lines.push(line);
  return lines;
}

describe.each<[string, Save]>([
  ["UTF-8", (text) => Buffer.from(text)],
  ["UTF-8 with a byte-order mark", (text) => Buffer.from(`\ufeff${text}`)],
  ["UTF-16 from PowerShell", (text) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["big-endian UTF-16", (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
])("text in %s", (_, saved) => {
  const text = "create /a Köln\r\n\r\nset /a 🐦\u2028b\nget /a\rquit";

  it("is decoded as a file, and as a password without its newline", () => {
    expect(decodeText(saved(text)).text).toBe(text);
    expect(passwordIn(saved(" pässword \r\n"))).toBe(" pässword ");
  });

  it.each([1, 3, 1000])("is decoded as a stream in chunks of %i bytes", async (size) => {
    expect(await linesOf(saved(text), size)).toEqual(["create /a Köln", "", "set /a 🐦\u2028b", "get /a", "quit"]);
    expect(await linesOf(saved("x"), size)).toEqual(["x"]);
  });
});

describe.each<[string, Save, number]>([
  ["Latin-1", (text) => Buffer.from(text, "latin1"), 2],
  ["UTF-16 without a byte-order mark", (text) => Buffer.from(text, "utf16le"), 1],
])("text in %s", (_, saved, line) => {
  it("is not guessed at, in a password or at the end of a stream", async () => {
    expect(passwordIn(saved("pässword"))).toBeUndefined();
    expect((await linesOf(saved("set /a café"), 4)).map(isUndecoded)).toEqual([true]);
  });

  it("is refused in a JAAS file, with its line", () => {
    for (const option of ['user_ann="pässword"', "user_ann=pässword", 'user_jörg="x"']) {
      const { text } = decodeText(saved(`Server {\n  Module required ${option};\n};`));
      expect(() => readJaas(text)).toThrow(new RegExp(`^line ${line}: .*save it as UTF-8$`));
    }
  });

  it("is refused in a value of krb5.conf", () => {
    const files = { read: () => decodeText(saved("[libdefaults]\ndefault_realm = KÖLN")), list: () => [] };
    expect(() => readKrb5Conf("krb5.conf", files)).toThrow(/^krb5\.conf.*save it as UTF-8$/);
  });
});

it("Latin-1 in a comment does no harm", () => {
  const saved = (text: string) => decodeText(Buffer.from(text, "latin1"));
  expect(readJaas(saved("// é\nServer { /* é */ Module required; };").text).has("Server")).toBe(true);
  const files = { read: () => saved("# é\n[libdefaults]\ndefault_realm = A # é"), list: () => [] };
  expect([...readKrb5Conf("krb5.conf", files)]).toEqual([["libdefaults default_realm", ["A"]]]);
});
