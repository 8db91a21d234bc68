/**
 * Decides at each start whether the disk budget keeps space for a copy of the state, on a file system that retains
 * extents.
 *
 * Releases up to 1.1 let a state fill such a disk. Asking for that space at once would stop the writes of a server that
 * was upgraded. So the rule begins at the first start that has ample space, and the meta record remembers it: a restart
 * on a full disk must not lift it.
 */
import type { MetaFile } from "../directory/meta.ts";
import type { Logger } from "../logger.ts";
import { RETAINED_PER_STATE_BYTE } from "./budget.ts";

/**
 * The rule begins with space for this many copies, so the state can grow by almost half before it reaches the limit.
 */
const COPIES_AT_FIRST = 2;

export interface CopySpace {
  readonly directory: string;
  readonly isNew: boolean;
  readonly usedBytes: number;
  readonly freeBytes: number;
  readonly lowBytes: number;
}

export async function keepsCopySpace(meta: MetaFile, space: CopySpace, logger: Logger | undefined): Promise<boolean> {
  if (meta.record.keepsCopySpace === true) return true;
  const { directory, isNew, usedBytes, freeBytes, lowBytes } = space;
  const neededBytes = Math.ceil(COPIES_AT_FIRST * RETAINED_PER_STATE_BYTE * usedBytes) + lowBytes;
  // mutation: upgrade-keeps-writing
  if (isNew || freeBytes >= neededBytes) {
    await meta.write({ keepsCopySpace: true });
    return true;
  }
  logger?.warn(
    { code: "COPY_SPACE_MISSING", folder: directory, freeBytes, neededBytes },
    `${directory} is on btrfs, and has too little disk space to reserve a copy of the state; if the disk fills, deletes may fail too. Provide ${neededBytes} free bytes, and restart`,
  );
  return false;
}
