/** What `npm install rookery@git+URL` gives: the imports of the root's package.json, with their names and types, and the command. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { Facts } from "./facts.mjs";
import { describe } from "./packages.mjs";

/** `packaged`: what the packages have by their own names. */
export async function gitInstall(facts, folder, packaged) {
  const section = "git install";
  // A copy, built by the script that npm runs for a git URL. Its dependencies are those that are installed here.
  const copy = join(folder, "rookery");
  const files = execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
    maxBuffer: 1 << 28,
  })
    .toString()
    .split("\0");
  for (const file of files) {
    if (!/^(apps\/(rookery|console)\/|packages\/|tools\/git-install\/|[^/]+$)/.test(file) || /\.test\.tsx?$/.test(file))
      continue;
    mkdirSync(dirname(join(copy, file)), { recursive: true });
    try {
      cpSync(file, join(copy, file));
    } catch (error) {
      if (error.code !== "ENOENT") throw error;
    }
  }
  symlinkSync(resolve("node_modules"), join(copy, "node_modules"));
  const manifest = JSON.parse(readFileSync(join(copy, "package.json"), "utf8"));
  const script = /^node (\S+)$/.exec(manifest.scripts?.prepare ?? "")?.[1];
  if (script === undefined) return facts.add(section, "npm has nothing to run that builds it");
  const built = spawn(process.execPath, [script], {
    cwd: copy,
    env: { ...process.env, npm_config_user_agent: "npm/10.0.0 node" },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let said = "";
  for (const stream of [built.stdout, built.stderr])
    stream.on("data", (chunk) => {
      said += chunk;
    });
  const [code] = await once(built, "close");
  facts.add(section, `its build ends with ${code}`);
  if (code !== 0) return facts.add(section, said.slice(0, 500));

  // As a program has it: installed beside that program, imported by name.
  const user = join(folder, "user");
  mkdirSync(join(user, "node_modules"), { recursive: true });
  symlinkSync(copy, join(user, "node_modules", "rookery"));
  const names = Object.keys(manifest.exports).map((path) => `rookery${path.slice(1)}`);
  facts.add(section, ...names.map((name) => `import ${name}`));
  const importable = names.filter((name) => !name.endsWith("/conformance"));
  writeFileSync(
    join(user, "all.mjs"),
    `for (const name of ${JSON.stringify(importable)}) for (const key of Object.keys(await import(name))) console.log(name + " " + key);\n`,
  );
  const run = spawn(process.execPath, ["all.mjs"], { cwd: user, stdio: ["ignore", "pipe", "pipe"] });
  let out = "";
  run.stdout.on("data", (chunk) => {
    out += chunk;
  });
  run.stderr.on("data", (chunk) => {
    said += chunk;
  });
  await once(run, "close");
  const values = new Set(out.split("\n"));
  const entries = Object.entries(manifest.exports).map(([path, { types }]) => ({
    name: `rookery${path.slice(1)}`,
    types: join(copy, types),
  }));
  const declared = new Facts();
  describe(createRequire(resolve("package.json"))("typescript"), declared, (name) => name, entries);
  // A name a line, if all that the package of the same name says of it is here, too.
  for (const { name } of entries) {
    const here = declared.sections.get(name) ?? new Set();
    const lacking = new Set();
    const named = new Set();
    for (const line of packaged.sections.get(`package @${name}`) ?? []) {
      const of = /^(?:value |type |new )?(\w+)/.exec(line)?.[1];
      named.add(of);
      if (line.startsWith("value ") ? !values.has(`${name} ${of}`) : !here.has(line)) lacking.add(of);
    }
    facts.add(`git install, ${name}`, ...[...named].filter((of) => !lacking.has(of)));
  }
  const [[command, file]] = Object.entries(manifest.bin);
  const version = execFileSync(process.execPath, [join(copy, file), "--version"]).toString();
  if (/^\d+\.\d+\.\d+/.test(version)) facts.add(section, `command ${command}`);
}
