import { describe, expect, it } from "vitest";
import { bestForm, bytesIn, fromBytes, pretty, typed, untyped } from "./data.ts";

const text = (value: string) => ({ form: "text", value }) as const;

describe("a znode's data", () => {
  it("is shown as JSON without a change of its numbers, keys or strings", () => {
    const written = '{"id":12345678901234567890,"a":[ ],"a":{"b":1.0},"s":"x: {\\"y\\", [z]"}';
    const shown = pretty(written) as string;
    expect(shown.split("\n")).toEqual([
      "{",
      '  "id": 12345678901234567890,',
      '  "a": [],',
      '  "a": {',
      '    "b": 1.0',
      "  },",
      '  "s": "x: {\\"y\\", [z]"',
      "}",
    ]);
    expect(untyped(shown, "JSON", text(written))).toEqual(text(written.replace("[ ]", "[]")));
    expect(untyped(shown, "JSON", text("{\n}"))).toEqual(text(shown));
  });

  it("comes back as the same bytes from hexadecimal digits", () => {
    const data = fromBytes(Uint8Array.from({ length: 300 }, (_, at) => at & 255));
    expect(untyped(typed(data, "hex"), "hex")).toEqual(data);
  });

  it("says where it cannot be saved", () => {
    expect(() => untyped("0g", "hex")).toThrow("“g” is no hexadecimal digit.");
    expect(() => untyped("012", "hex")).toThrow("A byte has two digits: one is missing.");
    expect(() => untyped("{", "JSON")).toThrow("This is not valid JSON");
  });

  it("opens in the form that says most", () => {
    expect(bestForm(text('{"a":1}'))).toBe("JSON");
    expect(bestForm(text("12"))).toBe("text");
    expect(bestForm({ form: "base64", value: "AA==" })).toBe("hex");
  });
});

describe("text from Windows", () => {
  const edited = (before: Buffer, edit: (text: string) => string) => {
    const data = fromBytes(before);
    const form = bestForm(data);
    return Buffer.from(bytesIn(untyped(edit(typed(data, form)), form, data)));
  };

  it.each<[string, (text: string) => Buffer]>([
    ["UTF-8", (text) => Buffer.from(text)],
    ["UTF-8 with a mark", (text) => Buffer.from(`\ufeff${text}`)],
    ["UTF-16LE", (text) => Buffer.from(`\ufeff${text}`, "utf16le")],
    ["UTF-16BE", (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
    ["Windows-1252", (text) => Buffer.from(text.replace("€", "\x80"), "latin1")],
  ])("changes only where it is edited, as %s", (_, stored) => {
    const before = stored('{\r\n\t"größe": "5 €"\r\n}\r\n');
    expect(bestForm(fromBytes(before))).toBe("JSON");
    const after = edited(before, (text) => text.replace('5 €"', '6 €",\n\t"b": 1'));
    expect(after).toEqual(stored('{\r\n\t"größe": "6 €",\r\n\t"b": 1\r\n}\r\n'));
  });

  it("keeps the end of each line where ends are mixed", () => {
    const before = Buffer.from("a\r\n\nb\r\n\r\nc\rd\n\ne");
    const after = (edit: (text: string) => string) => edited(before, edit).toString();
    expect(after((text) => text)).toBe(before.toString());
    expect(after((text) => text.replace("a", "A").replace("e", "E"))).toBe("A\r\n\nb\r\n\r\nc\rd\n\nE");
    expect(after((text) => text.replace("a\n", ""))).toBe("\nb\r\n\r\nc\rd\n\ne");
    expect(after((text) => text.replace("d\n", ""))).toBe("a\r\n\nb\r\n\r\nc\r\re");
  });

  it("is not saved with a character that its encoding lacks", () => {
    expect(() => edited(Buffer.from("café", "latin1"), () => "чай")).toThrow("Windows-1252, which has no “ч”");
  });

  it("is told from bytes that are no text", () => {
    for (const hex of ["fffe00d8", "e9f0a141", "0d0a00", "6162636481"])
      expect(bestForm(fromBytes(Buffer.from(hex, "hex")))).toBe("hex");
  });
});
