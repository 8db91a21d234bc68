/**
 * Collects what programs may rely on, and compares it with what the release had (`promised.txt`). `--write` makes that file, which is
 * for the release's own checkout. Names of parts may follow: packages, commands, alone, ensemble, git.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { claim } from "../data/servers.mjs";
import { alone } from "./alone.mjs";
import { commands } from "./commands.mjs";
import { ensemble } from "./ensemble.mjs";
import { Facts } from "./facts.mjs";
import { gitInstall } from "./git-install.mjs";
import { packages } from "./packages.mjs";

const here = dirname(fileURLToPath(import.meta.url));
const begun = Date.now();
const scratch = realpathSync(mkdtempSync(join(tmpdir(), "promises-programs-")));
process.on("exit", () => rmSync(scratch, { recursive: true, force: true }));
const writes = process.argv.includes("--write");
/** Parts that need what another one has made. */
const NEEDS = { alone: ["commands"], git: ["packages"] };
const only = process.argv
  .slice(2)
  .filter((word) => !word.startsWith("--"))
  .flatMap((word) => [...(NEEDS[word] ?? []), word]);
await claim(26_440, 50);

const found = new Facts();
const failed = [];
async function part(name, collect) {
  if (only.length > 0 && !only.includes(name)) return;
  const from = Date.now();
  try {
    await collect();
  } catch (error) {
    failed.push(
      `programs: ${name}: could not be looked at to its end: ${String(error.message).replaceAll(scratch, "").replace(/\s+/g, " ").slice(0, 400)}`,
    );
  }
  if (process.env.PROMISES_TIMES !== undefined) console.error(`programs: ${name} took ${Date.now() - from} ms`);
}
const folder = (name) => {
  const path = join(scratch, name);
  mkdirSync(path);
  return path;
};
const files = folder("commands");
await part("commands", () => commands(found, files));
await Promise.all([
  part("alone", () => alone(found, folder("alone"), files)).then(() =>
    part("ensemble", () => ensemble(found, folder("ensemble"))),
  ),
  part("packages", () => packages(found)).then(() => part("git", () => gitInstall(found, folder("git"), found))),
]);

const file = join(here, "promised.txt");
if (writes) {
  // What is not there each time is no promise: run it several times.
  const before = existsSync(file) ? Facts.parse(readFileSync(file, "utf8")) : found;
  const both = new Facts();
  if (only.length > 0)
    for (const [section, lines] of before.sections) if (!found.sections.has(section)) both.add(section, ...lines);
  for (const [section, lines] of found.sections) {
    const kept = [...lines].filter((line) => before.sections.get(section)?.has(line));
    for (const line of new Set([...lines, ...(before.sections.get(section) ?? [])]))
      if (!kept.includes(line)) console.log(`not each time: ${section}: ${line}`);
    if (kept.length > 0) both.add(section, ...kept);
  }
  for (const line of failed) console.log(line);
  writeFileSync(file, `${both}`);
  console.log(`${[...both.sections.values()].reduce((sum, lines) => sum + lines.size, 0)} lines written`);
  process.exit(failed.length);
}
const promised = Facts.parse(readFileSync(file, "utf8"));
let breaks = failed.length;
let kept = 0;
for (const line of failed) console.log(line);
for (const [section, lines] of promised.sections) {
  const there = found.sections.get(section);
  if (there === undefined && only.length > 0) continue;
  const trouble =
    there === undefined
      ? "is gone"
      : [...there].find((line) => /^(has no declarations|cannot be imported|value cannot be imported)/.test(line));
  if (trouble !== undefined) {
    breaks += lines.size;
    console.log(`programs: ${section} ${trouble}`);
    continue;
  }
  const gone = [...lines].filter((line) => !there?.has(line) && !/ needs \w+$/.test(line));
  // A type that callers make may need less than before, and not more.
  const needed = [...(there ?? [])].filter(
    (line) => / needs \w+$/.test(line) && !lines.has(line) && lines.has(`type ${line.split(" ")[0]}`),
  );
  const texts = [...gone.map((line) => `"${line}" is gone`), ...needed.map((line) => `"${line}" is new`)];
  kept += lines.size - gone.length;
  breaks += texts.length;
  for (const text of texts.slice(0, 12)) console.log(`programs: ${section}: ${text}`);
  if (texts.length > 12) console.log(`programs: ${section}: … and ${texts.length - 12} more`);
}
const took = `${((Date.now() - begun) / 1000).toFixed(0)} s`;
console.log(breaks === 0 ? `programs: ok, ${kept} promises hold, ${took}` : `programs: ${breaks} breaks, ${took}`);
process.exit(breaks === 0 ? 0 : 1);
