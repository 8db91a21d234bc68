import { defineConfig } from "tsup";

export default defineConfig({
  entry: ["src/index.ts", "src/internal.ts", "src/console/api.ts"],
  format: "esm",
  target: "es2022",
  sourcemap: true,
  clean: true,
});
