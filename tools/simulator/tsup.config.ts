import { defineConfig } from "tsup";

/** The core is bundled from its sources, so that a run tests what is written and not what was built. */
export default defineConfig({
  entry: ["src/simulate.ts", "src/mutate.ts"],
  format: "esm",
  target: "node20",
  sourcemap: true,
  clean: true,
  // No run opens a bucket, so its libraries need not be bundled.
  external: ["tsup", "typescript", "vitest", "undici", /^@(aws-sdk|smithy)\//],
  esbuildOptions(options) {
    options.conditions = ["@rookery/source"];
  },
});
