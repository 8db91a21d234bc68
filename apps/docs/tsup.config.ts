import { defineConfig } from "tsup";

export default defineConfig([
  { entry: ["src/build.ts"], format: "esm", target: "es2022", clean: true, external: ["typedoc", /^@rookery\//] },
  // What a page runs in a browser: one file, with all that it needs.
  {
    entry: { site: "src/browser/main.ts" },
    format: "iife",
    platform: "browser",
    target: "es2022",
    minify: true,
    noExternal: [/.*/],
    outExtension: () => ({ js: ".js" }),
  },
]);
