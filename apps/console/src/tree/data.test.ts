import { describe, expect, it } from "vitest";
import { bestForm, bytesIn, fromBytes, fromEditorText, pretty, toEditorText } from "./data.ts";

const text = (value: string) => ({ form: "text", value }) as const;

describe("a znode's data", () => {
  it("JSON data is formatted without changing its numbers, keys or strings", () => {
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
  });

  it("JSON is edited as it is stored, and saved as it was typed", () => {
    const stored = text('{"id": 7, "port": 80}');
    expect(toEditorText(stored, "JSON")).toBe(stored.value);
    for (const typed of [stored.value, "no JSON", '{\n  "id": 7\n}\n'])
      expect(fromEditorText(typed, "JSON", stored)).toEqual(text(typed));
  });

  it("the hexadecimal form converts back to the same bytes", () => {
    const data = fromBytes(Uint8Array.from({ length: 300 }, (_, at) => at & 255));
    expect(fromEditorText(toEditorText(data, "hex"), "hex")).toEqual(data);
  });

  it("invalid input is rejected with the position of the error", () => {
    expect(() => fromEditorText("0g", "hex")).toThrow("“g” is no hexadecimal digit.");
    expect(() => fromEditorText("012", "hex")).toThrow("A byte has two digits: one is missing.");
  });

  it("data opens in the most informative form", () => {
    expect(bestForm(text('{"a":1}'))).toBe("JSON");
    expect(bestForm(text("12"))).toBe("text");
    expect(bestForm({ form: "base64", value: "AA==" })).toBe("hex");
  });
});

describe("text from Windows", () => {
  const edited = (before: Buffer, edit: (text: string) => string) => {
    const data = fromBytes(before);
    const form = bestForm(data);
    return Buffer.from(bytesIn(fromEditorText(edit(toEditorText(data, form)), form, data)));
  };

  it.each<[string, (text: string) => Buffer]>([
    ["UTF-8", (text) => Buffer.from(text)],
    ["UTF-8 with a mark", (text) => Buffer.from(`\ufeff${text}`)],
  ])("saving text changes only the edited part, in %s", (_, stored) => {
    const before = stored('{\r\n\t"größe": "5 €"\r\n}\r\n');
    expect(bestForm(fromBytes(before))).toBe("JSON");
    const after = edited(before, (text) => text.replace('5 €"', '6 €",\n\t"b": 1'));
    expect(after).toEqual(stored('{\r\n\t"größe": "6 €",\r\n\t"b": 1\r\n}\r\n'));
  });

  it("saving text with mixed line endings keeps the ending of each line", () => {
    const before = Buffer.from("a\r\n\nb\r\n\r\nc\rd\n\ne");
    const after = (edit: (text: string) => string) => edited(before, edit).toString();
    expect(after((text) => text)).toBe(before.toString());
    expect(after((text) => text.replace("a", "A").replace("e", "E"))).toBe("A\r\n\nb\r\n\r\nc\rd\n\nE");
    expect(after((text) => text.replace("a\n", ""))).toBe("\nb\r\n\r\nc\rd\n\ne");
    expect(after((text) => text.replace("d\n", ""))).toBe("a\r\n\nb\r\n\r\nc\r\re");
  });

  it("text that is not UTF-8 is shown as binary", () => {
    for (const data of [Buffer.from("café", "latin1"), Buffer.from("\ufeffcafé", "utf16le")])
      expect(bestForm(fromBytes(data))).toBe("hex");
  });

  it("binary data is not mistaken for text", () => {
    for (const hex of ["fffe00d8", "e9f0a141", "0d0a00", "6162636481"])
      expect(bestForm(fromBytes(Buffer.from(hex, "hex")))).toBe("hex");
  });
});
