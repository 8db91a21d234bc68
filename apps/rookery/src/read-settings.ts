/** Hands the files and the environment of this process to `configuration.ts`. */
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { slipIn, unquoted } from "./as-typed.ts";
import { type Configuration, configure } from "./configuration.ts";
import { holdsData } from "./data-folder.ts";
import { complain, explain } from "./messages.ts";
import type { FileRead, Said } from "./said.ts";
import { CONFIG_VARIABLE } from "./sources/variables.ts";
import { codeOf, REASONS } from "./start-failure.ts";
import { decodeText, type TextFile } from "./text-file.ts";

export interface SettingsRequest {
  readonly flags: Said["flags"];
  readonly numberedFlags: Said["numberedFlags"];
  readonly configPath: string | undefined;
  readonly isOutsider?: Said["isOutsider"];
}

export type ReadSettings = Configuration & { readonly file: Said["file"] };

/** The settings from flags, variables and a file. Undefined if they cannot be used; the operator has been told why then. */
export async function configurationOf({
  flags,
  numberedFlags = {},
  configPath: said,
  isOutsider,
}: SettingsRequest): Promise<ReadSettings | undefined> {
  const configPath = unquoted(said ?? process.env[CONFIG_VARIABLE] ?? "") || undefined;
  let file: Said["file"];
  if (configPath !== undefined) {
    const read = await readConfig(configPath);
    if (read === undefined) return undefined;
    file = { path: configPath, ...read };
  }
  const variables = process.env;
  const outcome = configure({ flags, numberedFlags, variables, file, read: readIfThere, holdsData, isOutsider });
  if (outcome.ok) return { ...outcome.configuration, file };
  complain(explain(outcome.problems));
  return undefined;
}

async function readConfig(path: string): Promise<TextFile | undefined> {
  try {
    return decodeText(await readFile(path));
  } catch (error) {
    const reason = REASONS[codeOf(error)] ?? (error as Error).message;
    const slip = slipIn(path);
    complain(`The configuration file ${path} cannot be read: ${reason}${slip === undefined ? "" : `; ${slip}`}.`);
    return undefined;
  }
}

/** Reads a file that a setting names. */
function readIfThere(path: string): FileRead {
  try {
    return decodeText(readFileSync(path));
  } catch (error) {
    const reason = REASONS[codeOf(error)] ?? (error as Error).message;
    return { text: undefined, missing: codeOf(error) === "ENOENT", reason };
  }
}
