import { defineConfig } from "tsup";

export default defineConfig({
  entry: { main: "src/main.ts", worker: "src/api/worker.ts" },
  external: ["age-encryption", "typescript"],
  format: "esm",
  target: "es2022",
  removeNodeProtocol: false,
  clean: true,
});
