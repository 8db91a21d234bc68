import { KEEP_CONST } from "@rookery/bundle";
import { defineConfig } from "tsup";

export default defineConfig({
  entry: ["src/index.ts", "src/suites.ts", "src/internal.ts"],
  format: "esm",
  target: "es2022",
  sourcemap: true,
  plugins: [KEEP_CONST],
  clean: true,
  external: ["vitest"],
});
