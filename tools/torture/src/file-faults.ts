/** Does to the files of a running server what cleanup jobs, logrotate and rsync do. */
import { copyFile, type FileHandle, open, readdir, rename, rm, stat, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Stream } from "@rookery/stage/chance";
import type { Member } from "./ensemble.ts";

const TOUCHES: readonly ((path: string) => Promise<void>)[] = [
  (path) => rm(path),
  (path) => truncate(path),
  async (path) => truncate(path, (await stat(path)).size >> 1),
  (path) => writeFile(`${path}.1`, "").then(() => rename(`${path}.1`, path)),
  (path) => copyFile(path, `${path}.1`).then(() => rename(`${path}.1`, path)),
];

export interface Touched {
  /** Whether the server has closed every touched segment. It keeps the active one open until the trim. */
  isLeft(): Promise<boolean>;
  close(): Promise<void>;
}

export async function touchFiles({ dataDirectory, pid }: Member, chance: Stream): Promise<Touched> {
  const log = join(dataDirectory, "log");
  const names = (await readdir(log)).filter((name) => /\.(log|wal)$/.test(name));
  const share = chance.one([0.5, 1]);
  /** They stay open here, so that no other file gets their inodes. */
  const segments: FileHandle[] = [];
  for (const path of [...names.map((name) => join(log, name)), join(dataDirectory, "meta")]) {
    if (!chance.happens(share)) continue;
    try {
      if (/[0-9a-f]{12}[^/]*$/.test(path)) segments.push(await open(path));
      await chance.one(TOUCHES)(path);
    } catch (error) {
      // The server has trimmed it meanwhile.
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    }
  }
  const touched = await Promise.all(segments.map((file) => file.stat()));
  return {
    async isLeft() {
      const descriptors = await readdir(`/proc/${pid}/fd`).catch(() => []);
      const used = await Promise.all(descriptors.map((name) => stat(`/proc/${pid}/fd/${name}`).catch(() => undefined)));
      return !used.some((file) => touched.some(({ dev, ino }) => file?.dev === dev && file.ino === ino));
    },
    close: async () => void (await Promise.all(segments.map((file) => file.close()))),
  };
}
