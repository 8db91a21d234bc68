/**
 * Runs every command that reads the directory of a stopped server on the archives, and checks that it changes nothing
 * there.
 */
import { createHash } from "node:crypto";
import { lstatSync, readdirSync, readlinkSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import type { Context } from "../context.ts";
import type { Release } from "../releases.ts";
import type { Check } from "../runner.ts";
import { type Archive, archivesOf, unpack, whySkipped } from "./archive.ts";

const ZEROS = Buffer.alloc(1 << 20);

export function readOnlyChecks(releases: readonly Release[]): Check[] {
  return releases
    .flatMap(archivesOf)
    .filter(({ kind }) => kind === "folders" || kind === "alone")
    .map((archive) => ({
      name: `read-only/${archive.name}`,
      isExhaustive: true,
      skipped: whySkipped(archive),
      run: (context) => read(context, archive),
    }));
}

async function read(context: Context, archive: Archive): Promise<void> {
  const ids = await unpack(context, archive);
  // Of an ensemble, one server is enough.
  const data = `${ids[0]}`;
  const snapshot = () => describe(context.directory, [...ids.map(String), archive.disk ?? []].flat());
  const before = await snapshot();
  for (const args of [
    ["state", data, "--json"],
    ["log", data],
    ["verify", data],
    ["backup", "-", "--data-dir", data],
    ["export", "exported", "--data-dir", data, "--without-newer-writes"],
  ]) {
    context.step = `rookery ${args[0]}`;
    const { status, stderr } = await context.run(args);
    // A torn log is printed up to the tear, and the exit code reports it.
    if (status !== 0 && !(args[0] === "log" && archive.name.endsWith("/torn")))
      context.report(`ended with ${status}: ${stderr}`);
    const after = await snapshot();
    const changed = [...before, ...after].filter((line) => !before.includes(line) || !after.includes(line));
    if (changed.length > 0)
      throw new Error(`changed ${[...new Set(changed.map((line) => line.split("\t")[0]))].join(", ")}`);
  }
}

/** A line for each path and each one below it, with all that a write could change. */
async function describe(parent: string, names: readonly string[]): Promise<string[]> {
  const lines: string[] = [];
  for (const path of names.map((name) => join(parent, name))) {
    const stat = lstatSync(path);
    const content = stat.isFile() ? await hashOf(path) : stat.isSymbolicLink() ? readlinkSync(path) : "";
    lines.push([path, stat.mode, stat.ino, stat.size, stat.mtimeMs, stat.ctimeMs, content].join("\t"));
    if (stat.isDirectory()) lines.push(...(await describe(path, readdirSync(path))));
  }
  return lines;
}

/**
 * Log segments are mostly zeros, which are much cheaper to compare than to hash. Each non-zero block is hashed with its
 * offset.
 */
async function hashOf(path: string): Promise<string> {
  await using file = await open(path);
  const hash = createHash("sha256");
  const buffer = Buffer.allocUnsafe(ZEROS.length);
  for (let offset = 0; ;) {
    const block = buffer.subarray(0, (await file.read(buffer, 0, buffer.length, offset)).bytesRead);
    if (block.length === 0) return hash.digest("hex");
    if (!block.equals(ZEROS)) hash.update(`${offset}:`).update(block);
    offset += block.length;
  }
}
