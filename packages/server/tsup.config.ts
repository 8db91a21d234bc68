import { copyFile, writeFile } from "node:fs/promises";
import { defineConfig } from "tsup";
import { KEEP_CONST } from "../../keep-const.mjs";

/**
 * Both formats share one set of declarations, so that a class is one type in a project that mixes them. With
 * `"module": "node16"`, TypeScript resolves this import but reports it (TS1479).
 */
const COMMONJS_TYPES = '// @ts-ignore\nexport * from "./index.js";\n';

export default defineConfig([
  // The builds run side by side, so this one spares the other's files.
  {
    entry: {
      index: "src/index.ts",
      internal: "src/internal.ts",
      settings: "src/settings.ts",
      "testing/index": "src/testing/index.ts",
      // The I/O threads look for this file beside the chunk that starts them.
      "io-worker": "src/net/threads/io-worker.ts",
    },
    format: "esm",
    target: "es2022",
    sourcemap: true,
    plugins: [KEEP_CONST],
    clean: ["!**/*.{cjs,cts}", "!**/THIRD-PARTY*.txt"],
  },
  // For loaders whose `require` cannot load an ES module, such as Jest's. See ARCHITECTURE.md, "Module formats".
  {
    entry: { "testing/index": "src/testing/index.ts" },
    format: "cjs",
    target: "es2022",
    noExternal: [/^@rookery\//],
    esbuildOptions(options) {
      options.supported = { "dynamic-import": false };
      // Only the I/O threads read `import.meta`, and a test server has none.
      options.logOverride = { "empty-import-meta": "silent" };
    },
    async onSuccess() {
      await writeFile("dist/testing/index.d.cts", COMMONJS_TYPES);
      await copyFile("node_modules/@rookery/protocol/dist/peer/THIRD-PARTY.txt", "dist/testing/THIRD-PARTY.txt");
      const license = "THIRD-PARTY-exodus-bytes.txt";
      await copyFile(`node_modules/@rookery/credentials/dist/${license}`, `dist/testing/${license}`);
    },
  },
]);
