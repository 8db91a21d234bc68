import { writeFile } from "node:fs/promises";
import { defineConfig } from "tsup";

/**
 * Both formats share one set of declarations, so that a class is one type in a project that mixes them. With
 * `"module": "node16"`, TypeScript resolves this import but reports it (TS1479).
 */
const COMMONJS_TYPES = '// @ts-ignore\nexport * from "./index.js";\n';

export default defineConfig([
  // The builds run in parallel, so this one must not clean the other's files.
  {
    entry: ["src/index.ts", "src/internal.ts"],
    format: "esm",
    target: "es2022",
    sourcemap: true,
    clean: ["!**/*.{cjs,cts,txt}"],
  },
  // For loaders whose `require` cannot load an ES module, such as Jest's. See ARCHITECTURE.md, "Module formats".
  {
    entry: ["src/index.ts"],
    format: "cjs",
    target: "es2022",
    onSuccess: () => writeFile("dist/index.d.cts", COMMONJS_TYPES),
  },
]);
