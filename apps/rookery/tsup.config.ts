import { cp, mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { defineConfig } from "tsup";
import { buildVersion } from "./build-version.mjs";

interface Target {
  readonly types: string;
  readonly default: string;
}

/**
 * Writes the entry points. `rookery/client` re-exports `@rookery/client`, so a project that imports both has one copy.
 */
async function writeEntryPoints(): Promise<void> {
  const manifest = JSON.parse(await readFile("package.json", "utf8"));
  for (const [entry, target] of Object.entries<Target & { require?: Target }>(manifest.exports)) {
    if (entry === "./package.json") continue;
    const sibling = `"@rookery/${entry.slice(2)}"`;
    const reExport = `export * from ${sibling};\n`;
    await mkdir(dirname(target.default), { recursive: true });
    await writeFile(target.default, reExport);
    await writeFile(target.types, reExport);
    if (target.require === undefined) continue;
    await writeFile(target.require.default, `module.exports = require(${sibling});\n`);
    await writeFile(target.require.types, reExport);
  }
}

export default defineConfig({
  entry: ["src/cli.ts"],
  format: "esm",
  outExtension: () => ({ js: ".mjs" }),
  // main.js, which starts cli.mjs, and the package.json that makes it CommonJS.
  publicDir: "launcher",
  target: "es2022",
  sourcemap: true,
  clean: true,
  define: { BUILD_VERSION: JSON.stringify(buildVersion("../..")) },
  async onSuccess() {
    // The console's page, which the admin port serves.
    await cp("../console/dist", "dist/console", { recursive: true });
    await writeEntryPoints();
  },
});
