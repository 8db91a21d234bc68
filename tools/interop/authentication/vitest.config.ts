import { defineConfig } from "vitest/config";

const conditions = ["@rookery/source"];

/** Of `run.sh` beside it, which says where the programs are. */
export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    include: ["authentication/*.interop.ts"],
    fileParallelism: false,
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
});
