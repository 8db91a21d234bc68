/**
 * The repository's own rules: import direction, manifest fields, and the entries of ARCHITECTURE.md. Each check is a
 * pure function that returns its problems. `tidy.mjs` reads the files and runs the checks.
 */

/**
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} [version]
 * @property {boolean} [private]
 * @property {string} [description]
 * @property {string} [license]
 * @property {string} [type]
 * @property {unknown} [sideEffects]
 * @property {{ readonly node?: string }} [engines]
 * @property {readonly string[]} [files]
 * @property {string} [main]
 * @property {string} [types]
 * @property {string} [packageManager]
 * @property {Readonly<Record<string, unknown>>} [bin]
 * @property {Readonly<Record<string, string | Readonly<Record<string, string>>>>} [exports]
 * @property {Readonly<Record<string, string>>} [scripts]
 * @property {Readonly<Record<string, string>>} [dependencies]
 * @property {Readonly<Record<string, string>>} [devDependencies]
 * @property {Readonly<Record<string, string>>} [peerDependencies]
 *
 * @typedef {object} Member one package, app or tool
 * @property {string} directory as `packages/tree`
 * @property {Manifest} manifest
 * @property {string | undefined} readme
 * @property {ReadonlyMap<string, string>} sources path within the directory → text, for .ts, .mts and .mjs
 */

/** Who may use whom (ARCHITECTURE.md, "Bird's-eye view"). Apps and tools stand on top and may use every package. */
const MAY_USE = new Map(
  Object.entries({
    protocol: [],
    consensus: [],
    storage: [],
    credentials: [],
    "storage-lmdb": ["storage"],
    "storage-sqlite": ["storage"],
    tree: ["storage", "protocol"],
    server: ["consensus", "credentials", "tree", "storage", "protocol"],
    admin: ["server", "client", "recipes", "storage", "protocol"],
    client: ["protocol"],
    recipes: ["client"],
    "node-zookeeper-client": ["client"],
    config: ["server", "credentials", "storage-lmdb", "protocol"],
    shell: ["client", "recipes", "config", "credentials", "server", "protocol"],
    "zookeeper-files": ["consensus", "tree", "storage", "protocol"],
    backup: ["zookeeper-files", "consensus", "tree", "storage", "protocol"],
    takeover: [
      "backup",
      "zookeeper-files",
      "client",
      "consensus",
      "credentials",
      "server",
      "tree",
      "storage",
      "protocol",
    ],
  }),
);

/** The tools that others import: tests, and whatever is not published. */
const SHARED_TOOLS = ["tools/stage", "tools/testkit"];

/** A step of the packages' builds. It is in no package, because the build for a git URL runs it without pnpm. */
const BUILD_STEP = "../../keep-const.mjs";

/** The siblings that a package may import for types only, so that positions, entries and messages are defined once. */
const MAY_NAME_TYPES_OF = new Map(Object.entries({ consensus: ["protocol"], storage: ["protocol"] }));

/** The allowed dependencies of published packages. Each needs a reason, because users install and trust it. */
const MAY_DEPEND_ON = new Map(
  Object.entries({
    "storage-lmdb": ["lmdb"],
    // Routes and their HTTP: no dependencies of their own, and the console's client is typed by them.
    admin: ["@hono/node-server", "hono"],
    // Cron expressions with time zones and summer time. It has no dependencies, and runs on Node, Bun and Deno.
    recipes: ["croner"],
    // Terminal colours that honour NO_COLOR, in one small file.
    shell: ["picocolors"],
    // undici is Node's own HTTP client, without dependencies. It reaches S3, also through a proxy, and is loaded only then.
    backup: ["undici"],
    rookery: ["commander", "picocolors", "pino", "zod"],
  }),
);

/** Dependencies whose undocumented behaviour we rely on. Users must get the version that is tested. */
const PINNED = [
  // storage-lmdb parses its pages, and calls `use()` on its read transactions.
  "lmdb",
];

/** @typedef {{ readonly from: string, readonly line: number, readonly typesOnly: boolean }} Import */

/**
 * Every module a source names. Statements begin a line, as the formatter has it.
 * @param {string} text
 * @returns {readonly Import[]}
 */
export function importsOf(text) {
  const found = [];
  const pattern =
    /^\s*(?:import|export)\s(?:[\w*{}\s,$]+?\sfrom\s+)?["']([^"'\n]+)["']|\bimport\s*\(\s*["']([^"'\n]+)["']\s*\)/gm;
  for (const match of text.matchAll(pattern)) {
    const from = match[1] ?? match[2] ?? "";
    const line = text.slice(0, match.index + match[0].length).split("\n").length;
    found.push({ from, line, typesOnly: /^\s*(?:import|export)\s+type\s/.test(match[0]) });
  }
  return found;
}

/**
 * Imports point down, and reach a sibling only through its entry points.
 * @param {readonly Member[]} members
 * @returns {readonly string[]}
 */
export function importDirection(members) {
  const problems = [];
  const names = new Map(members.map((member) => [member.manifest.name, member]));
  for (const { directory, sources, manifest } of members) {
    const [shelf, name = ""] = directory.split("/");
    const allowed = shelf === "packages" ? MAY_USE.get(name) : undefined;
    if (shelf === "packages" && allowed === undefined) {
      problems.push(`${directory}: say in tools/tidy/src/checks.mjs which packages it may use`);
      continue;
    }
    for (const [path, text] of sources) {
      for (const { from, line, typesOnly } of importsOf(text)) {
        const where = `${directory}/${path}:${line}`;
        if (path === "tsup.config.ts" && from === BUILD_STEP) continue;
        if (from.startsWith(".")) {
          if (leaves(path, from)) problems.push(`${where}: ${from} leaves its package: import the package by name`);
          continue;
        }
        const target = names.get(
          from
            .split("/")
            .slice(0, from.startsWith("@") ? 2 : 1)
            .join("/"),
        );
        if (target === undefined || target.manifest.name === manifest.name) continue;
        if (SHARED_TOOLS.includes(target.directory) && (isTest(path) || manifest.private === true)) continue;
        if (!target.directory.startsWith("packages/"))
          problems.push(`${where}: nothing may import ${target.directory}`);
        const short = target.directory.split("/")[1] ?? "";
        if (typesOnly && MAY_NAME_TYPES_OF.get(name)?.includes(short)) continue;
        if (allowed !== undefined && !isTest(path) && !allowed.includes(short)) {
          const list = allowed.length === 0 ? "nothing of ours" : allowed.join(", ");
          problems.push(`${where}: ${name} may use ${list}, not ${short}`);
        }
      }
    }
  }
  return problems;
}

/**
 * What every manifest must say.
 * @param {readonly Member[]} members
 * @param {Manifest} root
 * @returns {readonly string[]}
 */
export function manifests(members, root) {
  const problems = [];
  const ours = new Set(members.map(({ manifest }) => manifest.name));
  for (const { directory, manifest, readme } of members) {
    const where = `${directory}/package.json`;
    /** @param {boolean} ok @param {string} problem */
    const must = (ok, problem) => {
      if (!ok) problems.push(`${where}: ${problem}`);
    };
    const short = directory.split("/")[1] ?? "";
    must((manifest.description ?? "") !== "", "description is missing");
    must(manifest.license === root.license, `license must be ${root.license}`);
    must(manifest.type === "module", 'type must be "module"');
    for (const [name, range] of Object.entries(manifest.devDependencies ?? {})) {
      must(
        range === "catalog:" || range.startsWith("workspace:"),
        `devDependency ${name}: put its version into pnpm-workspace.yaml and write "catalog:"`,
      );
    }
    if (manifest.private === true) continue;
    must(manifest.version !== undefined, "version is missing");
    must(manifest.engines?.node === root.engines?.node, `engines.node must be "${root.engines?.node}", as at the root`);
    must(
      (manifest.files ?? []).includes("dist") && (manifest.files ?? []).includes("src"),
      "files must hold dist and src",
    );
    const isBinary = manifest.bin !== undefined;
    must(isBinary || manifest.exports === undefined || manifest.sideEffects === false, "sideEffects must be false");
    for (const script of ["build", "types"]) {
      must(manifest.scripts?.[script] !== undefined, `script ${script} is missing`);
    }
    must(manifest.scripts?.prepack !== undefined, "script prepack is missing, which refuses to pack what is not built");
    const own = manifest.exports?.["./package.json"];
    must(
      manifest.exports === undefined || (typeof own === "object" && own.default === "./package.json"),
      'exports must have "./package.json": tools of users read it',
    );
    for (const entry of isBinary ? Object.keys(root.exports ?? {}) : []) {
      must(
        formatsOf(manifest, entry) === formatsOf(root, entry),
        `exports["${entry}"] must give ${formatsOf(root, entry)}, as it does after an install from a git URL`,
      );
    }
    // The binary's entry points only re-export those of its siblings.
    for (const [entry, conditions] of Object.entries(isBinary ? {} : (manifest.exports ?? {}))) {
      // A pattern stands for generated files, which have no source.
      if (entry === "./package.json" || entry.includes("*")) continue;
      must(
        /^@rookery\/source (require )?types default$/.test(Object.keys(conditions).join(" ")),
        `exports["${entry}"] must give @rookery/source, types, default, in that order`,
      );
    }
    const entry = manifest.exports?.["."];
    must(
      typeof entry !== "object" || (manifest.main === entry.default && manifest.types === entry.types),
      "main and types must be those of exports, for the older resolutions of TypeScript",
    );
    const allowed = MAY_DEPEND_ON.get(short) ?? [];
    for (const [name, range] of Object.entries(manifest.dependencies ?? {})) {
      // siblings.mjs checks these.
      if (ours.has(name)) continue;
      must(allowed.includes(name), `dependency ${name} is not among those agreed on (tools/tidy/src/checks.mjs)`);
      if (PINNED.includes(name)) must(/^\d+\.\d+\.\d+$/.test(range), `dependency ${name} must be an exact version`);
      else must(range.startsWith("^"), `dependency ${name} must be a ^ range, so that users can share it`);
    }
    if (readme === undefined) problems.push(`${directory}: README.md is missing`);
    else if (!readme.startsWith(`# ${manifest.name}\n`)) {
      problems.push(`${directory}/README.md: must open with "# ${manifest.name}"`);
    }
  }
  return problems;
}

/** Such as "require, types, default". @param {Manifest} manifest @param {string} entry */
function formatsOf({ exports = {} }, entry) {
  return Object.keys(exports[entry] ?? {}).join(", ");
}

/**
 * npm installs the root from a git URL and has no catalogs. So the root repeats the catalog's versions and the
 * published packages' ranges.
 *
 * @param {readonly Member[]} members
 * @param {Manifest} root
 * @param {string} workspace text of pnpm-workspace.yaml
 * @returns {readonly string[]}
 */
export function versionsAgree(members, root, workspace) {
  const catalog = new Map(
    [...workspace.matchAll(/^ {2}"?([^":\s]+)"?: ([\d.]+)$/gm)].map(([, name = "", version = ""]) => [name, version]),
  );
  const published = new Map(
    members
      .filter(({ manifest }) => manifest.private !== true)
      .flatMap(({ manifest }) => Object.entries(manifest.dependencies ?? {})),
  );
  const differing = [...Object.entries(root.devDependencies ?? {})].filter(
    ([name, version]) => (catalog.get(name) ?? version) !== version,
  );
  const needed = [...published].filter(
    ([name, range]) => !range.startsWith("workspace:") && root.dependencies?.[name] !== range,
  );
  return [
    ...differing.map(([name]) => `package.json: ${name} must have the catalog's version, ${catalog.get(name)}`),
    ...needed.map(
      ([name, range]) => `package.json: needs the dependency ${name} ${range}, for who installs from a git URL`,
    ),
  ];
}

/** Modules that start processes. */
const SPAWNING =
  /^node:child_process$|^@rookery\/(stage\/compile|testkit\/(process|server|zookeeper))$|\/(test|support)\/processes\.ts$/;

/** Unit tests start no process. @param {readonly Member[]} members @returns {readonly string[]} */
export function testTiers(members) {
  return members.flatMap(({ directory, sources }) =>
    [...sources]
      .filter(([path]) => /(?<!\.integration|\.soak)\.test\.ts$/.test(path))
      .filter(([, text]) => importsOf(text).some(({ from }) => SPAWNING.test(from)))
      .map(([path]) => `${directory}/${path} starts processes: rename it to *.integration.test.ts`),
  );
}

/**
 * ARCHITECTURE.md must mention every package, app and tool.
 * @param {readonly Member[]} members
 * @param {string | undefined} map
 * @returns {readonly string[]}
 */
export function mapNamesAll(members, map) {
  if (map === undefined) return ["ARCHITECTURE.md is missing"];
  return members
    .filter(({ directory }) => !map.includes(directory))
    .map(({ directory }) => `ARCHITECTURE.md does not mention ${directory}`);
}

/**
 * Links between documents must resolve, and documents must name the pinned version of pnpm.
 *
 * @param {ReadonlyMap<string, string>} documents path from the root → text
 * @param {(path: string) => boolean} exists
 * @param {Manifest} root
 * @returns {readonly string[]}
 */
export function documentsHold(documents, exists, root) {
  const problems = [];
  const pinned = /^(pnpm@[\d.]+)/.exec(root.packageManager ?? "")?.[1];
  for (const [path, text] of documents) {
    const directory = path.split("/").slice(0, -1);
    for (const [, link = ""] of text.replace(/^```[\s\S]*?^```/gm, "").matchAll(/\]\(([^)#\s]+)(?:#[^)\s]*)?\)/g)) {
      if (/^[a-z]+:/.test(link)) continue;
      const target = new URL(link, `file:///${directory.map((part) => `${part}/`).join("")}`).pathname.slice(1);
      if (!exists(decodeURIComponent(target))) problems.push(`${path}: the link to ${link} leads nowhere`);
    }
    for (const [mentioned] of text.matchAll(/pnpm@\d[\d.]*\d/g)) {
      if (mentioned !== pinned) problems.push(`${path}: says ${mentioned}, but package.json pins ${pinned}`);
    }
  }
  return problems;
}

/** @param {string} path @param {string} from */
function leaves(path, from) {
  const depth = path.split("/").length - 1;
  let up = 0;
  let deepest = 0;
  for (const part of from.split("/")) {
    if (part === "..") up += 1;
    else if (part !== ".") up -= 1;
    deepest = Math.max(deepest, up);
  }
  return deepest > depth;
}

/** @param {string} path */
export function isTest(path) {
  return path.endsWith(".test.ts") || path.startsWith("test/");
}
