import { copyFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig } from "tsup";

/** The development dependencies that are bundled into lazily loaded files of dist. */
const INCLUDED = [
  "aws4fetch",
  "age-encryption",
  "@noble/ciphers",
  "@noble/curves",
  "@noble/hashes",
  "@noble/post-quantum",
  "@scure/base",
];

export default defineConfig({
  entry: ["src/index.ts", "src/internal.ts", "src/suites.ts"],
  format: "esm",
  target: "es2022",
  sourcemap: true,
  clean: true,
  external: ["vitest"],
  async onSuccess() {
    for (const name of INCLUDED) {
      // The dependencies of age-encryption are installed beside it.
      const [own] = ["aws4fetch", "age-encryption"].filter((one) => name === one);
      const main = fileURLToPath(import.meta.resolve(own ?? "age-encryption"));
      const directory = own === undefined ? join(dirname(main), "../..", name) : join(dirname(main), "..");
      await copyFile(join(directory, "LICENSE"), `dist/THIRD-PARTY-${name.replace("/", "-").replace("@", "")}.txt`);
    }
  },
});
