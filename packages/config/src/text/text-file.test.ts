import { describe, expect, it } from "vitest";
import { decodeText } from "./text-file.ts";

describe("a text file", () => {
  const text = "dataDir=/dät\r\n# €\r\n";

  it("a text file is decoded as Notepad, PowerShell and others save it", () => {
    const utf16 = Buffer.from(text, "utf16le");
    const forms = {
      "UTF-8": Buffer.from(text),
      "UTF-8 with a byte-order mark": Buffer.from(`\ufeff${text}`),
      "UTF-16, little-endian": Buffer.from(`\ufeff${text}`, "utf16le"),
      "UTF-16, big-endian": Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
      "UTF-16 without a mark": utf16,
      "UTF-16, big-endian, without a mark": Buffer.from(utf16).swap16(),
    };
    for (const [form, bytes] of Object.entries(forms)) {
      const bom = form === "UTF-8 with a byte-order mark" ? { hasBom: true } : {};
      expect(decodeText(bytes), form).toEqual({ text, ...bom });
    }
    expect(decodeText(Buffer.from("1\r\n", "utf16le"))).toEqual({ text: "1\r\n" });
    expect(decodeText(Buffer.alloc(0))).toEqual({ text: "" });
  });

  it("only bytes that are not UTF-8 are decoded as ISO-8859-1, and their lines are reported", () => {
    const bytes = Buffer.concat([
      Buffer.from("# caf\xe9\r\n", "latin1"),
      Buffer.from("dataDir=/dät\n"),
      Buffer.from("a=\xe4", "latin1"),
      Buffer.from("€ä\r"),
    ]);
    expect(decodeText(bytes)).toEqual({ text: "# café\r\ndataDir=/dät\na=ä€ä\r", latin1Lines: [1, 3] });
  });
});
