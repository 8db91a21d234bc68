/** Hands the files and the environment of this process to `configuration.ts`. */

import { existsSync, readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { ConfigurationInput, FileRead, SettingKey, TextFile, Values } from "@rookery/config";
import { type Configuration, configure, formatProblems } from "@rookery/config";
import { CONFIG_VARIABLE, configureSome, likelyMistakeIn, unquoted } from "@rookery/config/internal";
import { decodeText, REAL_FILES } from "@rookery/credentials/internal";
import picocolors from "picocolors";
import { holdsData } from "./data-directory.ts";
import { codeOf, colour, printError, REASONS } from "./errors.ts";
import { FAILED, INVALID_INVOCATION } from "./exit-codes.ts";

export interface SettingsRequest {
  readonly flags: ConfigurationInput["flags"];
  readonly numberedFlags: ConfigurationInput["numberedFlags"];
  readonly configPath: string | undefined;
  readonly isOutsider?: ConfigurationInput["isOutsider"];
  readonly isServer?: ConfigurationInput["isServer"];
  readonly isMyidOptional?: ConfigurationInput["isMyidOptional"];
}

export type ReadSettings = Configuration & {
  readonly file: ConfigurationInput["file"];
  readonly sources?: ConfigurationInput;
};

/**
 * The settings from flags, variables and a file. Undefined if they cannot be used; the reason has then been printed.
 */
export async function configurationOf(request: SettingsRequest): Promise<ReadSettings | undefined> {
  const read = await configurationOrExitCode(request);
  return typeof read === "number" ? undefined : read;
}

/** As {@link configurationOf}. The exit code tells a service manager whether a restart may help. */
export async function configurationOrExitCode(request: SettingsRequest): Promise<ReadSettings | number> {
  const given = await sourcesOf(request);
  if (given === undefined) return INVALID_INVOCATION;
  const outcome = configure(given);
  if (outcome.ok) return { ...outcome.configuration, file: given.file, sources: given };
  printError(formatProblems(outcome.problems, picocolors.createColors(colour(process.stderr))));
  return outcome.problems.some(({ isTransient }) => isTransient) ? FAILED : INVALID_INVOCATION;
}

/**
 * As {@link configurationOf}, for a command that uses only these settings, and does not care about mistakes in the
 * others.
 */
export async function valuesOf<Key extends SettingKey>(
  request: SettingsRequest,
  keys: readonly Key[],
): Promise<Pick<Values, Key> | undefined> {
  const sources = await sourcesOf(request);
  if (sources === undefined) return undefined;
  const { values, problems } = configureSome(sources, keys);
  if (problems.length === 0) return values;
  printError(formatProblems(problems, picocolors.createColors(colour(process.stderr))));
  return undefined;
}

/** All sources of settings, unchecked. Undefined if the file cannot be read; the reason has then been printed. */
export async function sourcesOf(request: SettingsRequest): Promise<ConfigurationInput | undefined> {
  const { flags, numberedFlags = {}, isOutsider, isServer, isMyidOptional } = request;
  const configPath = unquoted(request.configPath ?? process.env[CONFIG_VARIABLE] ?? "") || undefined;
  let file: ConfigurationInput["file"];
  if (configPath !== undefined) {
    const read = await readConfig(configPath);
    if (read === undefined) return undefined;
    file = { path: configPath, ...read };
  }
  const variables = process.env;
  return {
    flags,
    numberedFlags,
    variables,
    file,
    read: readIfThere,
    list: REAL_FILES.list,
    holdsData: (directory) => holdsData(directory) || existsSync(join(directory, "version-2")),
    isOutsider,
    isServer,
    isMyidOptional,
  };
}

async function readConfig(path: string): Promise<TextFile | undefined> {
  try {
    return decodeText(await readFile(path));
  } catch (error) {
    const reason = REASONS[codeOf(error)] ?? (error as Error).message;
    const mistake = likelyMistakeIn(path);
    printError(
      `The configuration file ${path} cannot be read: ${reason}${mistake === undefined ? "" : `; ${mistake}`}.`,
    );
    return undefined;
  }
}

/** Reads a file that a setting names. */
export function readIfThere(path: string): FileRead {
  try {
    return decodeText(readFileSync(path));
  } catch (error) {
    const reason = REASONS[codeOf(error)] ?? (error as Error).message;
    return { text: undefined, missing: codeOf(error) === "ENOENT", reason };
  }
}
