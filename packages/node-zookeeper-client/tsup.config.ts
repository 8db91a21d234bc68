import { mkdir, writeFile } from "node:fs/promises";
import { defineConfig } from "tsup";

/**
 * Both formats share one set of declarations, so that a class is one type in a project that mixes them. With
 * `"module": "node16"`, TypeScript resolves this import but reports it (TS1479).
 */
const COMMONJS_TYPES = '// @ts-ignore\nexport * from "./index.js";\n';

const NAMES = "ACL, CreateMode, Event, Exception, Id, Permission, State, createClient";

/** The declarations of each file below `lib/`. `src/bundle.ts` has the values. */
const LIB = {
  ...Object.fromEntries(
    NAMES.split(", ", 7).map((name) => [name, `import { ${name} } from "../index.cjs";\nexport = ${name};`]),
  ),
  ConnectionManager: "export declare const STATES: Readonly<Record<string, number>>;",
  Path: "export declare function validate(path: string): void;",
  Transaction: 'import type { Transaction } from "../index.cjs";\nexport = Transaction;',
};

// The package is CommonJS, as the one that it replaces. The ES module only wraps it, so that `State.EXPIRED` is one
// object in a process.
export default defineConfig({
  entry: { index: "src/bundle.ts" },
  format: "cjs",
  target: "es2022",
  sourcemap: true,
  clean: true,
  // A plain object, because users' tests replace `createClient`, and esbuild's exports are read-only.
  footer: { js: "module.exports = module.exports.default;" },
  async onSuccess() {
    const wrapper = [
      // Node cannot require an ES module that another import is still loading, so the client is loaded first.
      'import "@rookery/client";',
      'import zookeeper from "./index.cjs";',
      `export const { ${NAMES} } = zookeeper;`,
      "export default zookeeper;\n",
    ];
    await writeFile("dist/index.js", wrapper.join("\n"));
    await writeFile("dist/index.d.cts", COMMONJS_TYPES);
    await mkdir("dist/lib", { recursive: true });
    for (const [name, declarations] of Object.entries(LIB)) {
      await writeFile(`dist/lib/${name}.cjs`, `module.exports = require("../index.cjs").lib.${name};\n`);
      await writeFile(`dist/lib/${name}.d.cts`, `${declarations}\n`);
    }
  },
});
