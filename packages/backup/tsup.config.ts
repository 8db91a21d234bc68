import { copyFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig } from "tsup";

/** The development dependencies that are bundled into lazily loaded files of dist. */
const INCLUDED = [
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
  // Only the browser code of the SDK imports bowser. That code is dropped, but the file for its import would stay.
  external: ["vitest", "bowser"],
  // Amazon's SDK is bundled, in files that only a bucket loads. Its packages depend on each other through ranges, so a
  // range or a pin of ours would still install releases that have dropped our oldest Node. These options select their
  // ES modules.
  esbuildOptions(options) {
    options.conditions = ["module"];
    options.mainFields = ["module", "main"];
  },
  async onSuccess() {
    await copyFile("node_modules/@aws-sdk/client-s3/LICENSE", "dist/THIRD-PARTY-aws-sdk.txt");
    // The dependencies of age-encryption are installed beside it.
    const modules = join(dirname(fileURLToPath(import.meta.resolve("age-encryption"))), "../..");
    for (const name of INCLUDED)
      await copyFile(join(modules, name, "LICENSE"), `dist/THIRD-PARTY-${name.replace("/", "-").replace("@", "")}.txt`);
  },
});
