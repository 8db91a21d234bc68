/**
 * Fills an empty data directory. Everything is staged in a subdirectory, and moved up when it is complete. No server
 * starts while that subdirectory exists, so a crash at any point never leaves a partial tree to be served.
 */

import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { decodeText } from "@rookery/config/internal/text";
import { STATE_TABLES } from "@rookery/server";
import { sidOf } from "@rookery/server/internal";
import type { StorageEngine } from "@rookery/storage";
import { isFileManagerMetadata, makeDirectory, replaceFile, syncDirectory } from "@rookery/storage/internal";
import { lockDirectory } from "@rookery/storage-lmdb/internal";
import { STAGING_DIRECTORY } from "../data-directory.ts";
import { openEngine } from "../engine.ts";
import { Refusal } from "./refusal.ts";

/** The file in the staging directory that lists the names being moved up, one per line. */
const MOVED = "moved";
/**
 * The size of the log's segments while the directory is filled. Zeroing larger ones would take most of the time. The
 * server goes on with segments of its own size.
 */
export const SEGMENT_BYTES = 4 << 20;
/** Names that may be in a directory that counts as empty. Operators and file systems put them there. */
const IGNORED_NAMES = ["myid", "initialize", "lost+found", "lock", STAGING_DIRECTORY];

/**
 * @param givenSid - The id of the server that the directory is for, if it was given. The directory then gets a file
 *   myid, without which no server of an ensemble starts.
 * @param make - Fills the engine, which is new.
 * @param storageEngine - The package that keeps the data. Undefined means the default one.
 * @param recovery - The directory was a server's, whose data has been moved aside. Its operator's other files stay.
 */
export async function fillDirectory<T>(
  directory: string,
  givenSid: number | undefined,
  make: (engine: StorageEngine) => Promise<T>,
  storageEngine?: string,
  recovery?: { readonly formerSid: number },
): Promise<T> {
  await makeDirectory(directory, 0o750);
  // A running server or another restore may hold the lock.
  const lock = await lockDirectory(directory);
  try {
    const written = await checkedMyidIn(directory, givenSid);
    const sid = sidOf(givenSid ?? written ?? recovery?.formerSid ?? 1);
    const made = await fill(directory, sid, make, storageEngine, recovery === undefined);
    if (givenSid !== undefined && written === undefined) await replaceFile(join(directory, "myid"), `${givenSid}\n`);
    return made;
  } finally {
    await lock.release();
  }
}

/** Refuses what {@link fillDirectory} would refuse, and changes nothing. It spares long work before that call. */
export async function checkNewDirectory(directory: string, givenSid: number | undefined): Promise<void> {
  if (!existsSync(directory)) return;
  await checkedMyidIn(directory, givenSid);
  await refuseUnlessEmpty(directory);
}

async function checkedMyidIn(directory: string, givenSid: number | undefined): Promise<number | undefined> {
  const written = await myidIn(directory);
  if (givenSid === undefined || written === undefined || givenSid === written) return written;
  throw new Refusal(
    `${join(directory, "myid")} contains ${written}, but --myid is ${givenSid}. Correct the wrong one.`,
  );
}

async function refuseUnlessEmpty(directory: string): Promise<void> {
  const ignored = [...IGNORED_NAMES, ...(await movedUpIn(directory))];
  const others = (await readdir(directory)).filter((name) => !ignored.includes(name) && !isFileManagerMetadata(name));
  if (others.length === 0) return;
  throw new Refusal(
    `${directory} is not empty: it contains ${others.slice(0, 5).join(", ")}. Choose a new directory with --data-dir, or move the old data away, together with its log in dataLogDir (if set).`,
  );
}

async function movedUpIn(directory: string): Promise<readonly string[]> {
  const moved = await readFile(join(directory, STAGING_DIRECTORY, MOVED), "utf8").catch(() => "");
  return moved.split("\n").filter((name) => name !== "");
}

async function fill<T>(
  directory: string,
  sid: number,
  make: (engine: StorageEngine) => Promise<T>,
  storageEngine: string | undefined,
  mustBeEmpty: boolean,
): Promise<T> {
  const draft = join(directory, STAGING_DIRECTORY);
  // An earlier attempt may not have finished. Remove what it moved up.
  for (const name of await movedUpIn(directory)) await rm(join(directory, name), { recursive: true, force: true });
  if (mustBeEmpty) await refuseUnlessEmpty(directory);
  await rm(draft, { recursive: true, force: true });
  await mkdir(draft, { mode: 0o750 });
  await syncDirectory(directory);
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
  const names = (await readdir(draft)).filter((name) => !IGNORED_NAMES.includes(name));
  await writeFile(join(draft, MOVED), names.join("\n"), { flush: true } as object);
  await syncDirectory(draft);
  for (const name of names) await rename(join(draft, name), join(directory, name));
  await syncDirectory(directory);
  // The last step. From here on this is a data directory like any other.
  await rm(draft, { recursive: true, force: true });
  await rm(join(directory, "initialize"), { force: true });
  await syncDirectory(directory);
  return made;
}

/**
 * The id of the server that a directory is for, as its myid says. Undefined without one: such a directory is for server
 * 1, which a standalone server is.
 */
export async function myidIn(directory: string): Promise<number | undefined> {
  const { text } = decodeText(await readFile(join(directory, "myid")).catch(() => Buffer.alloc(0)));
  return /^\s*\d{1,10}\s*(?:[\r\n]|$)/.test(text) ? Number.parseInt(text, 10) : undefined;
}
