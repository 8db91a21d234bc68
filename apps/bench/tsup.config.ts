import { defineConfig } from "tsup";

export default defineConfig({
  entry: ["src/main.ts", "src/client-worker.ts", "src/flood-worker.ts", "src/floor-server.ts", "src/probe.ts"],
  format: "esm",
  target: "es2022",
  sourcemap: true,
  clean: true,
});
