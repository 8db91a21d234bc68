import { defineConfig } from "tsup";

/** Bundles the churn test with the sources of our packages, so that it tests what is in the editor. */
export default defineConfig({
  entry: ["bench/churn.ts"],
  outDir: "node_modules/.bench",
  format: "esm",
  target: "node20",
  noExternal: [/^@rookery\//],
  clean: true,
  silent: true,
  esbuildOptions(options) {
    options.conditions = ["@rookery/source"];
  },
});
