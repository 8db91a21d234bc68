/** Runs every command that reads the directory of a stopped server on the archives, and checks that it changes nothing there. */
import { createHash } from "node:crypto";
import { createReadStream, lstatSync, readdirSync, readlinkSync } from "node:fs";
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
  const paths = () => pathsBelow(context.directory, [...ids.map(String), archive.disk ?? []].flat());
  const [metadata, contents] = [paths().map(metadataOf), await contentsOf(paths())];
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
    expectUnchanged(metadata, paths().map(metadataOf));
  }
  // A write through a memory map may leave the timestamps as they were. Log segments are large, so they are hashed only once more.
  context.step = "after all commands";
  expectUnchanged(contents, await contentsOf(paths()));
}

/** Each line begins with a path and a tab. */
function expectUnchanged(before: readonly string[], after: readonly string[]): void {
  const changed = [...before, ...after].filter((line) => !before.includes(line) || !after.includes(line));
  if (changed.length > 0)
    throw new Error(`changed ${[...new Set(changed.map((line) => line.split("\t")[0]))].join(", ")}`);
}

function pathsBelow(parent: string, names: readonly string[]): string[] {
  return names
    .map((name) => join(parent, name))
    .flatMap((path) => [path, ...(lstatSync(path).isDirectory() ? pathsBelow(path, readdirSync(path)) : [])]);
}

function metadataOf(path: string): string {
  const stat = lstatSync(path);
  const target = stat.isSymbolicLink() ? readlinkSync(path) : "";
  return [path, stat.mode, stat.ino, stat.size, stat.mtimeMs, stat.ctimeMs, target].join("\t");
}

async function contentsOf(paths: readonly string[]): Promise<string[]> {
  const lines: string[] = [];
  for (const path of paths.filter((one) => lstatSync(one).isFile())) {
    const hash = createHash("sha256");
    for await (const chunk of createReadStream(path, { highWaterMark: 1 << 20 })) hash.update(chunk);
    lines.push(`${path}\t${hash.digest("hex")}`);
  }
  return lines;
}
