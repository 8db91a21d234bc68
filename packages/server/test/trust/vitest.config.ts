import { defineConfig } from "vitest/config";

const conditions = ["@rookery/source"];

/** Of `tools/interop/trust/run.sh`. */
export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: { include: ["test/trust/*.interop.ts"] },
});
