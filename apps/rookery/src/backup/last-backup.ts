/**
 * When a server was last backed up, and when its backups last had a gap. The command records each as the time of a file
 * in the data directory, and the server reports them.
 */
import { lstat, open, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";

const FILE = "last-backup";
const GAP_FILE = "last-backup-gap";
const POLL_MS = 2000;

/**
 * Records the time of a backup. The backup is valid without that, so a full disk or a missing permission is no error.
 * The alert on the backup's age then fires.
 * @param gapMs - When the newest gap ends, or 0 if there is none. Undefined leaves that record as it is.
 */
export async function recordBackup(directory: string, gapMs?: number): Promise<void> {
  try {
    if (gapMs === 0) await rm(join(directory, GAP_FILE), { force: true });
    else if (gapMs !== undefined) await replaceEmptyFile(join(directory, GAP_FILE), new Date(gapMs));
    await replaceEmptyFile(join(directory, FILE));
  } catch {}
}

/** If no backup has succeeded yet, records one in the first second of 1970, so that the alert on its age fires. */
export async function recordAttempt(directory: string): Promise<void> {
  const path = join(directory, FILE);
  await lstat(path)
    .catch(() => replaceEmptyFile(path, new Date(1000)))
    .catch(() => {});
}

/**
 * Root may run this in a directory of the server's user, so it must not follow a symbolic link. A rename also replaces
 * the file of another user.
 */
async function replaceEmptyFile(path: string, time?: Date): Promise<void> {
  const draft = `${path}.new`;
  await rm(draft, { force: true });
  const file = await open(draft, "wx");
  try {
    if (time !== undefined) await file.utimes(time, time);
  } finally {
    await file.close();
  }
  await rename(draft, path);
}

/** Both times are in seconds since 1970, and 0 if there was none. */
export interface LastBackup {
  seconds(): number;
  gapSeconds(): number;
  stop(): void;
}

/** Polls, so that a scrape never waits for the disk. */
export function watchLastBackup(directory: string): LastBackup {
  let seconds = 0;
  let gapSeconds = 0;
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const secondsOf = async (name: string) => {
    const facts = await stat(join(directory, name)).catch(() => undefined);
    return Math.floor((facts?.mtimeMs ?? 0) / 1000);
  };
  const poll = async () => {
    seconds = await secondsOf(FILE);
    gapSeconds = await secondsOf(GAP_FILE);
    if (!isStopped) timer = setTimeout(poll, POLL_MS).unref();
  };
  void poll();
  return {
    seconds: () => seconds,
    gapSeconds: () => gapSeconds,
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}
