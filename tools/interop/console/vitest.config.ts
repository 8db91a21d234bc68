import { defineConfig } from "vitest/config";

/** The client is read from its sources. */
const conditions = ["@rookery/source"];

/** Of `run.sh`, which says where the browser and the server are. */
export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  // A hang is what this is for: a busy machine takes many times as long as a quiet one.
  test: {
    include: ["console/*.interop.ts"],
    testTimeout: 300_000,
    hookTimeout: 60_000,
    fileParallelism: false,
    expect: { poll: { timeout: 120_000 } },
  },
});
