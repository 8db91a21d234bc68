import { KEEP_CONST } from "@rookery/bundle";
import { defineConfig } from "tsup";

export default defineConfig({
  entry: ["src/index.ts"],
  format: "esm",
  target: "es2022",
  sourcemap: true,
  plugins: [KEEP_CONST],
  clean: true,
});
