/** Runs every command that reads the directory of a stopped server on the archives, and checks that it changes nothing there. */
import { createHash } from "node:crypto";
import { lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import type { Context } from "../context.ts";
import type { Release } from "../releases.ts";
import type { Check } from "../runner.ts";
import { type Archive, archivesOf, unpack, whySkipped } from "./archive.ts";

export function readOnlyChecks(releases: readonly Release[]): Check[] {
  return releases
    .flatMap(archivesOf)
    .filter(({ kind }) => kind === "folders" || kind === "alone")
    .map((archive) => ({
      name: `read-only/${archive.name}`,
      skipped: whySkipped(archive),
      run: (context) => read(context, archive),
    }));
}

async function read(context: Context, archive: Archive): Promise<void> {
  const ids = await unpack(context, archive);
  // Of an ensemble, one server is enough.
  const data = `${ids[0]}`;
  const snapshot = () =>
    [...ids.map(String), archive.disk ?? []].flat().flatMap((name) => describe(context.path(name)));
  const before = snapshot();
  for (const args of [
    ["state", data, "--json"],
    ["log", data],
    ["verify", data],
    ["backup", "-", "--data-dir", data],
    ["export", "exported", "--data-dir", data],
  ]) {
    context.step = `rookery ${args[0]}`;
    const { status, stderr } = await context.run(args);
    // A torn log is printed up to the tear, and the exit code reports it.
    if (status !== 0 && !(args[0] === "log" && archive.name.endsWith("/torn")))
      context.report(`ended with ${status}: ${stderr}`);
    const after = snapshot();
    const changed = [...before, ...after].filter((line) => !before.includes(line) || !after.includes(line));
    if (changed.length > 0)
      throw new Error(`changed ${[...new Set(changed.map((line) => line.split("\t")[0]))].join(", ")}`);
  }
}

/** A line for the path and for each one below it, with all that a write could change. */
function describe(path: string): string[] {
  const stat = lstatSync(path);
  const content = stat.isFile() ? readFileSync(path) : stat.isSymbolicLink() ? readlinkSync(path) : "";
  const hash = createHash("sha256").update(content).digest("hex");
  const below = stat.isDirectory() ? readdirSync(path).flatMap((name) => describe(join(path, name))) : [];
  return [[path, stat.mode, stat.ino, stat.size, stat.mtimeMs, stat.ctimeMs, hash].join("\t"), ...below];
}
