/** Corrupts a record of an engine whose format the suite does not know. */
import { readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";

/**
 * Flips a bit wherever a file below the directory holds the text. Resolves with false if there is no file, as for an
 * engine in memory.
 * @throws Error if there are files and none holds the text, since the case would then pass without testing anything.
 */
export async function corruptFiles(directory: string, text: string): Promise<boolean> {
  const { files, places } = await flipInFiles(directory, Buffer.from(text));
  if (files > 0 && places === 0)
    throw new Error("no file of this engine holds a value as it was written: pass the suite the option `damage`");
  return files > 0;
}

/** Flips a bit wherever a file below the directory holds these bytes. Counts the files, and the places changed. */
export async function flipInFiles(directory: string, mark: Buffer): Promise<{ files: number; places: number }> {
  let files = 0;
  let places = 0;
  for (const name of await readdir(directory, { recursive: true })) {
    const path = join(directory, name);
    if (!(await stat(path)).isFile()) continue;
    files++;
    const bytes = await readFile(path);
    if (!bytes.includes(mark)) continue;
    for (let at = bytes.indexOf(mark); at >= 0; at = bytes.indexOf(mark, at + 1), places++)
      bytes.writeUInt8(bytes.readUInt8(at) ^ 4, at);
    await writeFile(path, bytes);
  }
  return { files, places };
}
