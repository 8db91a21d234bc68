import { defineConfig } from "tsup";
import { KEEP_CONST } from "../../keep-const.mjs";

export default defineConfig({
  entry: ["src/index.ts", "src/suites.ts", "src/internal.ts"],
  format: "esm",
  target: "es2022",
  sourcemap: true,
  plugins: [KEEP_CONST],
  clean: true,
  external: ["vitest"],
});
