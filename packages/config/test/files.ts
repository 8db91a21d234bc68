import { resolve } from "node:path";
import type { ConfigurationInput } from "../src/input.ts";

/** Reads these texts by their paths. As in a file system, `/a` and `C:\a` are one file on Windows. */
export function readerOf(files: Readonly<Record<string, string>>): ConfigurationInput["read"] {
  const texts = new Map(Object.entries(files).map(([path, text]) => [resolve(path), text]));
  return (path) => {
    const text = texts.get(resolve(path));
    return text === undefined ? { text, missing: true, reason: "it does not exist" } : { text };
  };
}
