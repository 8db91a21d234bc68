/** Says what a stopped server has lost together with files of its log. */
import { existsSync } from "node:fs";
import { readlink } from "node:fs/promises";
import { join } from "node:path";
import { zxidText } from "@rookery/backup/internal";
import type { StorageEngine } from "@rookery/storage";
import type { Loss } from "./losses.ts";

/** False only if the log is intact, or an orderly stop has recorded that nothing followed what is left. */
export function mayLackWrites({ recovery: { logLost }, log }: StorageEngine): boolean {
  return logLost !== undefined && logLost.knownEnd?.index !== log.last.index;
}

/** Undefined if the log is intact. */
export function lostLogText(directory: string, engine: StorageEngine): string | undefined {
  const { recovery, log } = engine;
  if (recovery.logLost === undefined) return undefined;
  const missing = `Files of the log of ${directory} are missing.`;
  const kept = zxidText(log.last);
  if (!mayLackWrites(engine))
    return `${missing} No write of this server is lost: its state has all of them, up to zxid ${kept}.`;
  const { knownEnd } = recovery.logLost;
  return knownEnd === undefined
    ? `${missing} This server's writes after zxid ${kept} are lost, if there were any. Usually those are its last five seconds.`
    : `${missing} This server's writes after zxid ${kept}, up to ${zxidText(knownEnd)}, are lost.`;
}

/** The acknowledged writes that may be missing with files of the log. */
export async function logLosses(directory: string, engine: StorageEngine): Promise<readonly Loss[]> {
  if (!mayLackWrites(engine)) return [];
  const unmounted = await unmountedLogText(directory, engine);
  if (unmounted !== undefined) return [{ text: unmounted }];
  const text = `${lostLogText(directory, engine)} Put the files back, or use a server that has its log.`;
  return [{ text, acceptedBy: "withoutLog" }];
}

/**
 * The objection to going on without a log whose link leads nowhere. That may only mean that its disk is not mounted.
 */
export async function unmountedLogText(directory: string, engine: StorageEngine): Promise<string | undefined> {
  if (!mayLackWrites(engine)) return undefined;
  const link = join(directory, "log");
  const target = await readlink(link).catch(() => undefined);
  if (target === undefined || existsSync(link)) return undefined;
  return (
    `The log of ${directory} is in ${target}, which is not there, and it may hold acknowledged writes. Mount that disk, or link to the moved log: ` +
    `ln -sfn MOVED_LOG ${link}. If the log is permanently lost, remove the link, and run this command again: rm ${link}.`
  );
}
