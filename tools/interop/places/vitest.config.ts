import { defineConfig } from "vitest/config";

const conditions = ["@rookery/source"];

/** Of `run.sh` beside it, which starts the server. */
export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: { include: ["places/*.interop.ts"], fileParallelism: false, hookTimeout: 180_000 },
});
