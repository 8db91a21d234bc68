/**
 * The settings of the server whose data a command reads or creates. They are resolved as `rookery serve` resolves them.
 */
import { resolve } from "node:path";
import { DEFAULT_DATA_DIR } from "@rookery/config/internal";
import { valuesOf } from "../read-settings.ts";

/** The flags of a command that override settings of the server. */
export interface ServerFlags {
  readonly config?: string;
  readonly dataDir?: string;
  readonly storageEngine?: string;
  readonly myid?: number;
}

export interface ServerSettings {
  /** The data directory, as an absolute path. */
  readonly directory: string;
  readonly logDirectory?: string | undefined;
  readonly storageEngine?: string | undefined;
  readonly sid?: number | undefined;
}

/**
 * For a data directory that exists, and so knows its engine and id. Undefined if the settings cannot be used; the
 * reason was printed then.
 */
export async function settingsToRead({ config, dataDir }: ServerFlags): Promise<ServerSettings | undefined> {
  if (dataDir !== undefined) return { directory: resolve(dataDir) };
  const request = { flags: {}, numberedFlags: {}, configPath: config, isMyidOptional: true };
  const values = await valuesOf(request, ["dataDir", "dataLogDir"]);
  return values && { directory: resolve(values.dataDir ?? DEFAULT_DATA_DIR), logDirectory: values.dataLogDir };
}

/**
 * For a new data directory, from which `serve` must start with the same settings. Undefined as in
 * {@link settingsToRead}.
 */
export async function settingsToCreate(given: ServerFlags): Promise<ServerSettings | undefined> {
  const { config, dataDir, storageEngine, myid } = given;
  const flags = {
    ...(dataDir !== undefined && { dataDir }),
    ...(storageEngine !== undefined && { storageEngine }),
    ...(myid !== undefined && { myid: `${myid}` }),
  };
  // A directory that is given by flag may be a copy for inspection, which needs no server id.
  const isMyidOptional = dataDir !== undefined;
  const request = { flags, numberedFlags: {}, configPath: config, isMyidOptional };
  const values = await valuesOf(request, ["dataDir", "storageEngine", "myid"]);
  if (values === undefined) return undefined;
  const directory = resolve(values.dataDir ?? DEFAULT_DATA_DIR);
  return { directory, storageEngine: values.storageEngine, sid: myid ?? values.myid };
}
