import { expect, it } from "vitest";
import { sizeText } from "./size-text.ts";

it.each([
  [0, "0 B"],
  [12.4, "12 B"],
  [999, "999 B"],
  [1000, "1 KiB"],
  [1536, "1.5 KiB"],
  [102_297, "99.9 KiB"],
  [102_399, "100 KiB"],
  [1_023_900, "1 MiB"],
  [512 * 2 ** 20, "512 MiB"],
  [1e9, "954 MiB"],
  [2 ** 63, "8192 PiB"],
])("%d bytes are written as %s", (bytes, text) => {
  expect(sizeText(bytes)).toBe(text);
});
