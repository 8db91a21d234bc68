/** The files that a JAAS file and krb5.conf lead to. */
import { readdirSync, readFileSync } from "node:fs";
import { decodeText } from "../text.ts";

export interface Files {
  /** A file's text, or why there is none. */
  read(path: string): { readonly text: string | undefined; readonly missing?: boolean; readonly reason?: string };
  /** The names in a directory, without its subdirectories. Undefined if it exists and cannot be read. */
  list(directory: string): readonly string[] | undefined;
}

export const REAL_FILES: Files = {
  read(path) {
    try {
      return decodeText(readFileSync(path));
    } catch (error) {
      const { code = "unknown error" } = error as NodeJS.ErrnoException;
      return { text: undefined, missing: code === "ENOENT", reason: code };
    }
  },
  list(directory) {
    try {
      return readdirSync(directory, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? [] : [one.name]));
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === "ENOENT" ? [] : undefined;
    }
  },
};
