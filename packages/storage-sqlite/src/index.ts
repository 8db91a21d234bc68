/**
 * A storage engine for Rookery on SQLite: one file, and nothing to install. Slower than the default engine, and a small
 * example of a medium.
 */

import { randomBytes } from "node:crypto";
import { constants } from "node:fs";
import { copyFile, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EngineOptions, engineOn, type StorageEngine } from "@rookery/storage";
import { makeDirectory } from "@rookery/storage/internal";
import { assertStopped, DATA_FILES, openSqliteMedium } from "./medium.ts";

/** As every engine package exports it: `storageEngine=@rookery/storage-sqlite` in zoo.cfg. */
export async function openEngine({ folder: directory, ...options }: EngineOptions): Promise<StorageEngine> {
  await makeDirectory(directory);
  const medium = openSqliteMedium(directory, options.tables);
  try {
    return engineOn(medium, { ...options, drawNonce, every });
  } catch (error) {
    await medium.close();
    throw error;
  }
}

/**
 * Opens a copy of the data, and writes nothing to the directory. SQLite cannot read a database that was not closed
 * without writing.
 */
export async function readEngine({ folder: directory, ...options }: EngineOptions): Promise<StorageEngine> {
  assertStopped(directory);
  const copy = await mkdtemp(join(tmpdir(), "rookery-"));
  const remove = (): Promise<void> => rm(copy, { recursive: true, force: true });
  try {
    for (const name of DATA_FILES) {
      await copyFile(join(directory, name), join(copy, name), constants.COPYFILE_FICLONE).catch((error) => {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      });
    }
    const medium = openSqliteMedium(copy, options.tables);
    const closeMedium = medium.close.bind(medium);
    const close = async (): Promise<void> => {
      await closeMedium();
      await remove();
    };
    return engineOn(Object.assign(medium, { close }), { ...options, drawNonce });
  } catch (error) {
    await remove();
    throw error;
  }
}

/** 1 to 2^53−1. */
function drawNonce(): number {
  return Number(randomBytes(8).readBigUInt64LE() >> 11n) || 1;
}

function every(call: () => void): () => void {
  const timer = setInterval(call, SPACE_INTERVAL_MS);
  timer.unref();
  return () => clearInterval(timer);
}

const SPACE_INTERVAL_MS = 1000;
