/** Where backups are: files on this machine, directories of backups, and buckets; encrypted or not. */

import { readFileSync } from "node:fs";
import { stat } from "node:fs/promises";
import { basename, dirname } from "node:path";
import {
  BackupDirectory,
  encryptedStore,
  localDirectory,
  type ObjectStore,
  type Part,
  s3Bucket,
} from "@rookery/backup";
import { decodeText } from "@rookery/config/internal/text";
import { Refusal } from "../stored-data/refusal.ts";

export const IS_BACKUP = /\.backup(\.\w+)*$/;

/** The encryption keys from the command line. */
export interface Keys {
  /** Public keys for new backups. */
  readonly encryptTo?: readonly string[] | undefined;
  /** The file with the secret keys. */
  readonly identity?: string | undefined;
}

/** Opens the directory or bucket that a user names. */
export async function storeAt(
  target: string,
  { encryptTo, identity }: Keys = {},
  signal?: AbortSignal,
  onProgress?: () => void,
): Promise<ObjectStore> {
  const store = isBucket(target)
    ? s3Bucket({ ...bucketAt(target), useAwsSettings: true, signal, onProgress })
    : localDirectory(target, { onProgress });
  return encryptedStore(store, {
    recipients: encryptTo ?? [],
    identities: identity === undefined ? [] : keysIn(identity),
  });
}

export function isBucket(target: string): boolean {
  return target.startsWith("s3://");
}

function bucketAt(target: string): { readonly bucket: string; readonly prefix: string } {
  const [, bucket, key = ""] = /^s3:\/\/([a-z0-9][a-z0-9._-]{1,62})(?:\/(.*))?$/i.exec(target) ?? [];
  // Other programs accept credentials in the URL, so the message hides them.
  if (bucket === undefined)
    throw new Refusal(
      `${target.replace(/\/\/.*@/, "//…@")} is not a valid bucket URL: use s3://BUCKET or s3://BUCKET/PREFIX.`,
    );
  return { bucket, prefix: key === "" || key.endsWith("/") ? key : `${key}/` };
}

/** Refuses an address that would be taken for a path: the backup would stay on this machine, and nobody would know. */
export function checkTarget(target: string): void {
  if (!/^[a-z][a-z0-9+.-]+:\/\//i.test(target) || (isBucket(target) && !IS_BACKUP.test(target))) return;
  // The address may contain credentials, so it is not repeated.
  throw new Refusal(
    "Unsupported backup target. Specify a file, a directory, s3://BUCKET/PREFIX/, or - for standard output.",
  );
}

/** Whether the name is that of a directory or a bucket, or ends like one. */
export async function isDirectoryName(target: string): Promise<boolean> {
  if (isBucket(target)) return !IS_BACKUP.test(target);
  if (/[/\\]$/.test(target)) return true;
  // A synchronous call on a file server that hangs would stop the timer of a backup's deadline.
  return stat(target).then(
    (facts) => facts.isDirectory(),
    (error: NodeJS.ErrnoException) =>
      ["ENOENT", "ENOTDIR"].includes(error.code ?? "") ? false : Promise.reject(error),
  );
}

/** A file of a backup, compressed or not, encrypted or not. */
export function partAt(path: string, keys: Keys = {}, signal?: AbortSignal): Part {
  return {
    name: path,
    async *open() {
      yield* new BackupDirectory(await storeAt(dirname(path), keys, signal)).part({ name: basename(path) }).open();
    },
  };
}

/** Reads a file as `age-keygen` writes it: one key per line, and comments. */
function keysIn(path: string): string[] {
  // If the argument is the key itself, an error about the missing file would print it.
  if (/AGE-SECRET-KEY-/i.test(path))
    throw new Refusal(
      "--identity takes the path of the key file, not the secret key itself, which other users could see in the process list.",
    );
  const lines = decodeText(readFileSync(path)).text.split(/\r?\n/);
  const keys = lines.map((line) => line.trim()).filter((line) => line !== "" && !line.startsWith("#"));
  if (keys.length === 0) throw new Refusal(`${path} contains no secret key. Generate one with age-keygen.`);
  return keys;
}
