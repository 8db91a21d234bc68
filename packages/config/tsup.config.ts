import { copyFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { defineConfig } from "tsup";

const { resolve } = createRequire(import.meta.url);

export default defineConfig({
  entry: ["src/index.ts", "src/text/index.ts", "src/internal.ts"],
  format: "esm",
  target: "es2022",
  sourcemap: true,
  clean: true,
  async onSuccess() {
    // zod is a development dependency so that only the parts in use are bundled. Loading all of it takes a tenth of a
    // server's start.
    await copyFile(join(dirname(resolve("zod")), "LICENSE"), "dist/THIRD-PARTY-zod.txt");
  },
});
