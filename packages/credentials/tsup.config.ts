import { copyFile } from "node:fs/promises";
import { defineConfig } from "tsup";

export default defineConfig({
  entry: ["src/index.ts", "src/internal.ts"],
  format: "esm",
  target: "es2022",
  sourcemap: true,
  clean: true,
  // The decoder is bundled, because it is only an ES module, and the test server is also built as CommonJS.
  onSuccess: () => copyFile("node_modules/@exodus/bytes/LICENSE", "dist/THIRD-PARTY-exodus-bytes.txt"),
});
