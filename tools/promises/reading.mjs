/**
 * Runs every command that reads the folder of a stopped server on each stored folder, and looks whether a byte there has changed. The folders
 * are of each earlier format, and of each kind of end: stopped, killed, torn, and short behind a `reconfig`.
 */
import { execFile, execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const here = dirname(fileURLToPath(import.meta.url));
const main = resolve("apps/rookery/dist/main.js");
const scratch = mkdtempSync(join(tmpdir(), "promises-reading-"));
process.on("exit", () => rmSync(scratch, { recursive: true, force: true }));
const exported = join(scratch, "exported");
const hasSqlite = await import("node:sqlite").then(
  () => true,
  () => false,
);

// Engines are looked for from where a command runs.
const packages = join(scratch, "node_modules", "@rookery");
mkdirSync(packages, { recursive: true });
symlinkSync(resolve("packages/storage-sqlite"), join(packages, "storage-sqlite"));

const COMMANDS = [
  (folder) => ["state", folder, "--json"],
  (folder) => ["log", folder],
  (folder) => ["verify", folder],
  (folder) => ["backup", "-", "--data-dir", folder],
  (folder) => ["export", exported, "--data-dir", folder],
];

/** A line for each name below `folder`, with all that a write could change. */
function contents(folder) {
  return readdirSync(folder, { recursive: true })
    .sort()
    .map((name) => {
      const path = join(folder, name);
      const { mode, ino, size, mtimeMs, ctimeMs } = lstatSync(path);
      const read = (mode & 0o170000) === 0o100000 ? () => readFileSync(path) : () => "";
      const bytes = (mode & 0o170000) === 0o120000 ? readlinkSync(path) : read();
      return [name, mode, ino, size, mtimeMs, ctimeMs, createHash("sha256").update(bytes).digest("hex")].join(" ");
    });
}

let changes = 0;
let read = 0;
async function look(archive, about) {
  const folder = join(scratch, "folders");
  mkdirSync(folder);
  execFileSync("tar", ["-xJf", archive, "-C", folder]);
  if (about.disk !== undefined) {
    rmSync(join(folder, "1", "log"));
    symlinkSync(join(folder, about.disk, "log"), join(folder, "1", "log"));
  }
  // Of an ensemble, one server does.
  for (const id of readdirSync(folder)
    .filter((name) => /^\d+$/.test(name))
    .slice(0, 1)) {
    read++;
    const before = contents(folder);
    for (const command of COMMANDS) {
      const words = command(join(folder, id));
      const env = { ...process.env, NODE_OPTIONS: "--no-warnings" };
      // A log whose end is torn is printed up to there, and the command says so with a 1.
      const { code = 0, stderr } = await promisify(execFile)(process.execPath, [main, ...words], {
        env,
        cwd: scratch,
        encoding: "buffer",
        maxBuffer: 1 << 28,
      }).catch((error) => error);
      if (code !== 0 && !(words[0] === "log" && /torn/.test(archive))) {
        changes++;
        console.log(`${archive}: server ${id}: rookery ${words[0]} ends with ${code}: ${stderr}`);
      }
      const after = contents(folder);
      const changed = [...new Set([...before, ...after])].filter(
        (line) => !before.includes(line) || !after.includes(line),
      );
      if (changed.length > 0) {
        changes++;
        const names = new Set(changed.map((line) => line.split(" ")[0]));
        console.log(`${archive}: server ${id}: rookery ${words[0]} has changed ${[...names].join(", ")}`);
      }
      rmSync(exported, { recursive: true, force: true });
    }
  }
  rmSync(folder, { recursive: true });
}

const begun = Date.now();
for (const set of ["data", "ed334a1/data"]) {
  for (const name of readdirSync(join(here, set)).filter((name) => name.endsWith(".tar.xz"))) {
    const archive = join(here, set, name);
    const about = JSON.parse(readFileSync(archive.replace(".tar.xz", ".jsonl"), "utf8").split("\n", 1)[0]);
    const isData = about.kind === undefined || about.kind === "folders";
    if (isData && (about.engine === undefined || hasSqlite)) await look(archive, about);
  }
}
const took = `${Math.round((Date.now() - begun) / 1000)} s`;
console.log(
  changes === 0 ? `ok, ${read} folders were read and are as they were, ${took}` : `${changes} changes, ${took}`,
);
process.exit(changes === 0 ? 0 : 1);
