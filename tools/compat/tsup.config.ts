import { defineConfig } from "tsup";

export default defineConfig({
  entry: { main: "src/main.ts" },
  external: ["age-encryption"],
  format: "esm",
  target: "es2022",
  removeNodeProtocol: false,
  clean: true,
});
