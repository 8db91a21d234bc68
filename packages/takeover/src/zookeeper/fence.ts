/**
 * Keeps a ZooKeeper server from starting on its directories (T1). Two files do that, one in each directory:
 *
 * - An invalid last log. It can be written while the server runs, since no file of the server changes for it.
 * - Text in `currentEpoch`, where a server of an ensemble expects a number. It holds also if the disk of the log is not
 *   mounted.
 *
 * `version-2` is never renamed or removed: a server without it would start with an empty tree, and vote.
 */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { BLOCKING_LOG } from "@rookery/zookeeper-files/internal";
import type { Disks } from "../host.ts";
import { isStandalone, type Settings } from "../settings.ts";
import { codeOf, refusal } from "../takeover-error.ts";

type Directories = Pick<Disks, "settings" | "files">;

const BLOCKING_TEXT = "Rookery has taken the vote of this server. `rookery takeover return` gives it back.\n";
/** ZooKeeper quotes this text in its log when it refuses to start. */
const FENCED = /^0 \(Rookery has taken the vote of this server in epoch (\d+)\)/;

export function snapshotDirectory({ dataDir }: Settings): string {
  return join(dataDir, "version-2");
}

export function logDirectory({ dataDir, dataLogDir = dataDir }: Settings): string {
  return join(dataLogDir, "version-2");
}

export async function block({ settings, files }: Directories): Promise<void> {
  const path = join(logDirectory(settings), BLOCKING_LOG);
  if (!existsSync(path)) await files.write(path, BLOCKING_TEXT);
}

export function unblock({ settings, files }: Directories): Promise<void> {
  return files.remove(join(logDirectory(settings), BLOCKING_LOG));
}

/** The server must have stopped. */
export async function fenceEpoch({ settings, files }: Directories): Promise<void> {
  if (isStandalone(settings) || FENCED.test(await epochText(settings, "currentEpoch"))) return;
  const epoch = await epochOf(settings, "currentEpoch");
  const text = `0 (Rookery has taken the vote of this server in epoch ${epoch})\n`;
  await files.write(join(snapshotDirectory(settings), "currentEpoch"), text);
}

/** @param epoch - The server's `currentEpoch`. Default: the one that it had. */
export async function unfenceEpoch({ settings, files }: Directories, epoch?: number): Promise<void> {
  const [, had] = FENCED.exec(await epochText(settings, "currentEpoch")) ?? [];
  if (had !== undefined) await files.write(join(snapshotDirectory(settings), "currentEpoch"), `${epoch ?? had}`);
}

export function isBlocked(settings: Settings): boolean {
  return existsSync(join(logDirectory(settings), BLOCKING_LOG));
}

export async function isFenced(settings: Settings): Promise<boolean> {
  return isBlocked(settings) || FENCED.test(await epochText(settings, "currentEpoch"));
}

/** The epoch as ZooKeeper has last written it. 0 if it has written none. */
export async function epochOf(settings: Settings, name: "currentEpoch" | "acceptedEpoch"): Promise<number> {
  const text = await epochText(settings, name);
  const [, digits] = FENCED.exec(text) ?? /^(\d{1,10})\s*$/.exec(text) ?? [];
  if (digits === undefined) throw refusal(`${join(snapshotDirectory(settings), name)} holds no number.`);
  return Number(digits);
}

async function epochText(settings: Settings, name: string): Promise<string> {
  try {
    return await readFile(join(snapshotDirectory(settings), name), "utf8");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return "0";
    throw error;
  }
}
