/**
 * Builds what a git URL installs: `npm install rookery@git+https://…`. npm and yarn run this as the script `prepare`,
 * in a clone with the root's own dependencies. pnpm runs `prepare` after every install of the workspace, where there is
 * nothing to do, and `prepack` for a git URL.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { buildVersion } from "../../apps/rookery/build-version.mjs";

const { npm_config_user_agent = "", npm_lifecycle_event } = process.env;
if (npm_config_user_agent.startsWith("pnpm/") && npm_lifecycle_event === "prepare") process.exit(0);

const root = fileURLToPath(new URL("../..", import.meta.url));
process.chdir(root);
if (!existsSync("node_modules/esbuild")) installForGlobal();
const out = "dist-git";
rmSync(out, { recursive: true, force: true });

/** Our packages by the names that import them, each with its source. */
const sources = new Map(
  readdirSync("packages").flatMap((directory) => {
    const { name, exports } = JSON.parse(readFileSync(join("packages", directory, "package.json"), "utf8"));
    return Object.entries(exports)
      .filter(([, conditions]) => conditions["@rookery/source"] !== undefined)
      .map(([path, conditions]) => [name + path.slice(1), join("packages", directory, conditions["@rookery/source"])]);
  }),
);

// npm shows these lines only with --foreground-scripts.
console.error("Building Rookery (1/3): the libraries");
const { build } = await import("esbuild");
const { withConst } = await import("../../keep-const.mjs");
const manifest = JSON.parse(readFileSync("package.json", "utf8"));
/** @type {import("esbuild").BuildOptions} */
const options = {
  bundle: true,
  splitting: true,
  platform: "node",
  format: "esm",
  target: "es2022",
  logLevel: "warning",
  alias: Object.fromEntries([...sources].map(([name, path]) => [name, `./${path}`])),
  external: [...Object.keys(manifest.dependencies), "kerberos", "vitest"],
};
const entries = Object.fromEntries(
  Object.keys(manifest.exports)
    .filter((path) => path !== "./package.json")
    .map((path) => [path.slice(2), /** @type {string} */ (sources.get(`@rookery${path.slice(1)}`))]),
);
/** The server looks for this entry beside its own chunk. */
const worker = { "io-worker": "packages/server/src/net/threads/io-worker.ts" };
await buildModules({ ...options, entryPoints: { ...entries, ...worker }, outdir: join(out, "lib") });
for (const [path, conditions] of Object.entries(manifest.exports)) {
  if (conditions.require !== undefined) await buildCommonJs(path.slice(2), conditions);
}
console.error("Building Rookery (2/3): the server and its console");
await buildModules({
  ...options,
  entryPoints: { cli: "apps/rookery/src/cli.ts", ...worker },
  outdir: join(out, "bin"),
  outExtension: { ".js": ".mjs" },
  define: { BUILD_VERSION: JSON.stringify(buildVersion(root)) },
  // The ES modules of the AWS SDK, as in packages/backup/tsup.config.ts.
  conditions: ["module"],
  mainFields: ["module", "main"],
});
cpSync("apps/rookery/launcher", join(out, "bin"), { recursive: true });
await buildConsole(join(out, "bin", "console"));

console.error("Building Rookery (3/3): the types");
// Declarations name our packages; here they are files beside each other.
const paths = Object.fromEntries([...sources].map(([name, path]) => [name, [`./${path}`]]));
writeFileSync(
  "tsconfig.git.json",
  JSON.stringify({
    extends: "./tsconfig.base.json",
    compilerOptions: {
      noEmit: false,
      emitDeclarationOnly: true,
      declaration: true,
      // What is committed was checked. Without this, whoever installs waits twice as long.
      noCheck: true,
      customConditions: [],
      paths,
      rootDir: ".",
      outDir: `${out}/types`,
    },
    files: Object.values(entries),
  }),
);
execFileSync(process.execPath, ["node_modules/typescript/bin/tsc", "-p", "tsconfig.git.json"], { stdio: "inherit" });
rmSync("tsconfig.git.json");
const { writeGeneratedTypes } = await import("../../packages/protocol/generated-types.mjs");
await writeGeneratedTypes(join(out, "types/packages/protocol/src/peer/gen"));
for (const path of filesBelow(join(out, "types"))) {
  const text = readFileSync(path, "utf8");
  writeFileSync(
    path,
    text.replace(/(["'])(@rookery\/[\w/-]+)\1/g, (match, quote, name) => {
      const source = sources.get(name);
      if (source === undefined) return match;
      const target = relative(dirname(path), join(out, "types", source.replace(/\.ts$/, ".js"))).replaceAll("\\", "/");
      return quote + (target.startsWith(".") ? target : `./${target}`) + quote;
    }),
  );
}

/**
 * Installs this script's dependencies for `npm install --global`. Up to some 11.x, npm treats the clone as a global
 * package (npm/cli#8440): it links the clone and installs none of its dependencies. It runs this script for that link,
 * and again for the package.
 */
function installForGlobal() {
  const { npm_config_global, npm_config_global_prefix = "", npm_execpath = "", _PACOTE_NO_PREPARE_ } = process.env;
  if (npm_config_global !== "true") return;
  if (_PACOTE_NO_PREPARE_) process.exit(0);
  const directory = process.platform === "win32" ? "node_modules" : "lib/node_modules";
  rmSync(join(npm_config_global_prefix, directory, "rookery-workspace"), { force: true });
  const flags = ["--global=false", "--ignore-scripts", "--include=dev", "--no-save", "--no-audit", "--no-fund"];
  execFileSync(process.execPath, [npm_execpath, "install", ...flags], { stdio: "inherit" });
}

/**
 * The chunks with our packages' code keep their `const`, as in the packages' own builds.
 *
 * @param {import("esbuild").BuildOptions} buildOptions
 */
async function buildModules(buildOptions) {
  const { metafile } = await build({ ...buildOptions, metafile: true });
  for (const [path, { inputs }] of Object.entries(metafile.outputs)) {
    if (!Object.keys(inputs).some((input) => input.startsWith("packages/"))) continue;
    writeFileSync(path, withConst(readFileSync(path, "utf8")));
  }
}

/**
 * One file for loaders whose `require` cannot load an ES module, such as Jest's. Its types are those of the ES module.
 *
 * @param {string} name
 * @param {{ types: string, require: { types: string, default: string } }} conditions
 */
async function buildCommonJs(name, { types, require: target }) {
  await build({
    ...options,
    format: "cjs",
    splitting: false,
    supported: { "dynamic-import": false },
    // As in packages/server/tsup.config.ts.
    logOverride: { "empty-import-meta": "silent" },
    plugins: [
      {
        name: "the recipes share the program's client",
        setup: (plugin) =>
          plugin.onResolve({ filter: /^@rookery\/client$/ }, () => ({ path: "./client.cjs", external: true })),
      },
    ],
    entryPoints: [/** @type {string} */ (entries[name])],
    outfile: target.default,
  });
  const declarations = relative(dirname(target.types), types)
    .replaceAll("\\", "/")
    .replace(/\.d\.ts$/, ".js");
  // As in packages/client/tsup.config.ts.
  writeFileSync(target.types, `// @ts-ignore\nexport * from "${declarations}";\n`);
}

/**
 * The console's page, which vite builds otherwise.
 *
 * @param {string} directory
 */
async function buildConsole(directory) {
  const assets = join(directory, "assets");
  await build({
    bundle: true,
    minify: true,
    format: "esm",
    target: "es2022",
    logLevel: "warning",
    jsx: "automatic",
    jsxImportSource: "preact",
    alias: options.alias,
    entryPoints: { index: "apps/console/src/main.tsx" },
    entryNames: "[name]-[hash]",
    outdir: assets,
  });
  cpSync("apps/console/src/icon.svg", join(assets, "icon.svg"));
  /** @param {string} end */
  const built = (end) => `console/assets/${readdirSync(assets).find((name) => name.endsWith(end))}`;
  const page = readFileSync("apps/console/index.html", "utf8")
    .replace("/src/icon.svg", built(".svg"))
    .replace("/src/main.tsx", built(".js"))
    .replace("</head>", `<link rel="stylesheet" href="${built(".css")}" /></head>`);
  writeFileSync(join(directory, "index.html"), page);
}

/** @param {string} directory @returns {string[]} */
function filesBelow(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(join(directory, entry.name)) : [join(directory, entry.name)],
  );
}
