/**
 * Ties a log in another directory to its data directory. The link `log` has only a path, and that path may since have
 * been given to another server's log, or be shared with a copy of the data directory.
 *
 * - Each segment's header has the first nonce of its data directory. Releases up to 1.3 wrote 0 there, and ignore it.
 * - The log's file `owner` has the path of its data directory. Only the path tells a copy from its original.
 */
import { promises as fs } from "node:fs";
import { isAbsolute, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { StorageError } from "@rookery/storage";
import { replaceFile } from "@rookery/storage/internal";
import { decodeSegmentHeader, SEGMENT_HEADER_BYTES } from "../log/record.ts";
import { segmentNumberOf } from "../log/segment-names.ts";
import { realFiles } from "./files.ts";
import { MetaFile } from "./meta.ts";
import { UnwrittenFiles } from "./unwritten-files.ts";

export const OWNER = "owner";

/**
 * Checks that the log to which a data directory links is its own. Call it before you move or remove that log. A
 * directory without such a log passes.
 * @throws {@link StorageError} `UNUSABLE` if the log belongs to another data directory, or to the original of which
 * this one is a copy.
 */
export async function checkLogOwner(directory: string): Promise<void> {
  const link = join(directory, "log");
  const log = await fs.realpath(link).catch(() => undefined);
  if (log !== undefined && (await fs.lstat(link)).isSymbolicLink()) await refuseOthersLog(directory, log, "write");
}

/**
 * @param log - The directory of the log, without links.
 * @param use - A copy may read its original's log while that is as it was when the copy was made.
 */
export async function refuseOthersLog(directory: string, log: string, use: "read" | "write"): Promise<void> {
  const own = await recordOf(directory);
  const original = await otherUserOf(directory, log);
  const theirs = original === undefined ? undefined : await recordOf(original);
  const nonce = (await nonceOf(log)) || theirs?.logNonce;
  if (nonce && own?.logNonce && nonce !== own.logNonce) {
    throw new StorageError(
      "UNUSABLE",
      `${directory} cannot be used: ${log} holds the log of another data directory. ${relinkAdvice(directory)} Nothing was changed.`,
    );
  }
  if (original === undefined) return;
  // A start removes the clean-shutdown marker before it writes to the log.
  const clean = own?.record.clean;
  if (use === "read" && clean !== undefined && isDeepStrictEqual(clean, theirs?.record.clean)) return;
  const link = join(directory, "log");
  throw new StorageError(
    "UNUSABLE",
    `${directory} is a copy of ${original}, whose log is in ${log}. Copy the log, too, while both servers are stopped: ` +
      `rm ${link}; cp -r ${log} ${link}. Nothing was changed.`,
  );
}

export function relinkAdvice(directory: string): string {
  return `If its log was moved out of dataLogDir or with it, link to the new place: ln -sfn MOVED_LOG ${join(directory, "log")}.`;
}

/** Without the file, a copy is not recognised. But a full disk is no reason to refuse the log. */
export async function writeOwner(directory: string, log: string): Promise<void> {
  const own = await fs.realpath(directory);
  if (own === (await fs.readFile(join(log, OWNER), "utf8").catch(() => undefined))) return;
  await replaceFile(join(log, OWNER), own).catch(() => {});
}

/** The data directory that the log names, if that is another one and still links to the log. */
async function otherUserOf(directory: string, log: string): Promise<string | undefined> {
  const owner = await fs.readFile(join(log, OWNER), "utf8").catch(() => "");
  // Earlier releases did not flush the file, so a power cut may have left it empty or full of zeros.
  if (!isAbsolute(owner) || log !== (await fs.realpath(join(owner, "log")).catch(() => undefined))) return undefined;
  // A container may see the same directory under another path.
  const [a, b] = await Promise.all([fs.stat(owner), fs.stat(directory)]);
  return a.dev === b.dev && a.ino === b.ino ? undefined : owner;
}

/** Undefined if the meta record cannot be read. Opening the directory reports why. */
async function recordOf(directory: string): Promise<MetaFile | undefined> {
  const record = await MetaFile.read(new UnwrittenFiles(realFiles), join(directory, "meta")).catch(() => undefined);
  await record?.close();
  return record;
}

/** The nonce in the newest segment that has one, or 0. */
async function nonceOf(log: string): Promise<number> {
  const names = (await fs.readdir(log).catch(() => [])).filter((name) => segmentNumberOf(name) !== undefined);
  for (const name of names.sort().reverse()) {
    const block = Buffer.alloc(SEGMENT_HEADER_BYTES);
    // The server that owns the log may be removing the segment.
    const file = await fs.open(join(log, name), "r").catch(() => undefined);
    await file?.read(block, 0, block.length, 0).finally(() => file.close());
    const nonce = decodeSegmentHeader(block)?.nonce;
    if (nonce) return nonce;
  }
  return 0;
}
