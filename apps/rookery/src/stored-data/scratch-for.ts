/** Temporary files for a command that makes a directory. They go on the disk that is meant to hold the data. */
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { Scratch } from "@rookery/backup/internal";

/** @param target - Need not exist yet. */
export function scratchFor(target: string): Scratch {
  let directory = resolve(target);
  while (!existsSync(directory) && dirname(directory) !== directory) directory = dirname(directory);
  return new Scratch(directory);
}
