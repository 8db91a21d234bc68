/**
 * Fills an empty data folder. Everything is made in a folder within it, and moved up when it is complete. No server starts while that inner
 * folder is there. So nobody is served half a tree, whenever the process or the machine dies.
 */

import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { STATE_TABLES } from "@rookery/server";
import { sidOf } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";
import { makeDirectory, replaceFile } from "@rookery/storage/internal";
import { lockFolder } from "@rookery/storage-lmdb";
import { DRAFT } from "../data-directory.ts";
import { openEngine } from "../engine.ts";
import { syncFolder } from "./new-file.ts";
import { Refusal } from "./refusal.ts";

/** A file in the inner folder. It has the names of what is moved up, one per line. */
const MOVED = "moved";
/**
 * The size of the log's segments while the folder is filled. Zeroing larger ones would take most of the time. The server goes on with
 * segments of its own size.
 */
export const SEGMENT_BYTES = 4 << 20;
/** Names that may be in a folder that counts as empty. Operators and file systems put them there. */
const HARMLESS = ["myid", "initialize", "lost+found", "lock", DRAFT];

/**
 * @param said - The id of the server that the folder is for, if somebody has said it. The folder then gets a file myid, without which no server of an
 *   ensemble starts.
 * @param make - Fills the engine, which is new.
 * @param storageEngine - The package that keeps the data. Undefined stands for the default one.
 */
export async function fillFolder<T>(
  folder: string,
  said: number | undefined,
  make: (engine: StorageEngine) => Promise<T>,
  storageEngine?: string,
): Promise<T> {
  await makeDirectory(folder, 0o750);
  // A running server or another restore may hold the lock.
  const lock = await lockFolder(folder);
  try {
    const written = await idIn(folder);
    if (said !== undefined && written !== undefined && said !== written)
      throw new Refusal(`${join(folder, "myid")} contains ${written}, but --myid is ${said}. Correct the wrong one.`);
    const made = await fill(folder, sidOf(said ?? written ?? 1), make, storageEngine);
    if (said !== undefined && written === undefined) await replaceFile(join(folder, "myid"), `${said}\n`);
    return made;
  } finally {
    await lock.release();
  }
}

async function fill<T>(
  folder: string,
  sid: number,
  make: (engine: StorageEngine) => Promise<T>,
  storageEngine: string | undefined,
): Promise<T> {
  const draft = join(folder, DRAFT);
  // An earlier attempt may not have finished. Remove what it moved up.
  const moved = await readFile(join(draft, MOVED), "utf8").catch(() => "");
  for (const name of moved.split("\n").filter((one) => one !== "")) {
    await rm(join(folder, name), { recursive: true, force: true });
  }
  const others = (await readdir(folder)).filter((name) => !HARMLESS.includes(name));
  if (others.length > 0) {
    throw new Refusal(
      `${folder} is not empty: it contains ${others.slice(0, 5).join(", ")}. Choose a new directory with --data-dir, or move the old data away.`,
    );
  }
  await rm(draft, { recursive: true, force: true });
  await mkdir(draft, { mode: 0o750 });
  await syncFolder(folder);
  let made: T;
  try {
    const engine = await openEngine(storageEngine, {
      folder: draft,
      tables: STATE_TABLES,
      sid,
      segmentBytes: SEGMENT_BYTES,
    });
    try {
      made = await make(engine);
    } finally {
      await engine.close();
    }
  } catch (error) {
    await rm(draft, { recursive: true, force: true });
    throw error;
  }
  const names = (await readdir(draft)).filter((name) => !HARMLESS.includes(name));
  await writeFile(join(draft, MOVED), names.join("\n"), { flush: true } as object);
  await syncFolder(draft);
  for (const name of names) await rename(join(draft, name), join(folder, name));
  await syncFolder(folder);
  // The last step. From here on this is a data folder like any other.
  await rm(draft, { recursive: true, force: true });
  await rm(join(folder, "initialize"), { force: true });
  await syncFolder(folder);
  return made;
}

/** The id of the server that a folder is for, as its myid says. Undefined without one: such a folder is for server 1, which a server alone is. */
async function idIn(folder: string): Promise<number | undefined> {
  const text = await readFile(join(folder, "myid"), "utf8").catch(() => "");
  return /^\s*\d{1,10}\s*(?:[\r\n]|$)/.test(text) ? Number.parseInt(text, 10) : undefined;
}
