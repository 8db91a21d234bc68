import { defineConfig } from "tsup";

export default defineConfig({
  entry: { main: "src/main.ts", "large-tree": "src/large-tree/main.ts" },
  format: "esm",
  target: "es2022",
  sourcemap: true,
  clean: true,
});
