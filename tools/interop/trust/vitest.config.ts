import { defineConfig } from "vitest/config";

const conditions = ["@rookery/source"];

/** Of `run.sh` beside it. */
export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: { include: ["trust/*.interop.ts"] },
});
