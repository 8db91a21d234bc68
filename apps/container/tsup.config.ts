import { defineConfig } from "tsup";

export default defineConfig({
  entry: ["src/main.ts", "src/close-root.ts", "src/keytool.ts"],
  format: "esm",
  target: "es2022",
  clean: true,
});
