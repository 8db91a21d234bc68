/** A release is a directory named after its commit. README.md describes what it contains. */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const REPOSITORY = fileURLToPath(new URL("../../..", import.meta.url));
export const RELEASES = join(REPOSITORY, "tools/compat/releases");

export interface Release {
  readonly commit: string;
  readonly directory: string;
  /** Absent for the releases before 1.2.0, which have no tag. */
  readonly version?: string;
  /** The newest storage format that it reads. */
  readonly format: number;
  readonly hasChart?: boolean;
  /**
   * Whether an earlier release has the same storage format. `--quick` then leaves its archives and its upgrade to that
   * one, unless this is the previous release.
   */
  readonly repeatsFormat?: boolean;
  /** Whether the checkout follows this release. Most users upgrade from it. */
  readonly isPrevious?: boolean;
}

export function readReleases(parent: string): Release[] {
  const program = join(REPOSITORY, "tools/release/src/previous-release.mjs");
  const previous = execFileSync(process.execPath, [program, parent], { encoding: "utf8" }).trim();
  return readdirSync(parent, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && /^[0-9a-f]{7,40}$/.test(entry.name))
    .map(({ name }) => ({
      ...JSON.parse(readFileSync(join(parent, name, "release.json"), "utf8")),
      commit: name,
      directory: join(parent, name),
      isPrevious: name === previous,
    }));
}

/** The names of the release's files in one of its subdirectories, without the extension. */
export function filesOf({ directory }: Release, subdirectory: string, extension: string): string[] {
  const path = join(directory, subdirectory);
  const names = existsSync(path) ? readdirSync(path).sort() : [];
  return names.filter((name) => name.endsWith(extension)).map((name) => name.slice(0, -extension.length));
}
