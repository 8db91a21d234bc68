/** `rookery backup`: writes a backup to a file, to a backup directory, or to standard output. */

import { stat } from "node:fs/promises";
import { relative } from "node:path";
import { pipeline } from "node:stream/promises";
import { BackupDirectory, backUp, type Run, type Verified } from "@rookery/backup";
import { Check, checked, compressed, zxidText } from "@rookery/backup/internal";
import { sizeText } from "@rookery/protocol/internal/size-text";
import { isServed } from "../control/control.ts";
import { writeNewFile } from "../stored-data/new-file.ts";
import { Progress } from "../stored-data/progress.ts";
import { Refusal } from "../stored-data/refusal.ts";
import { openSource, type Source, type SourceServer } from "../stored-data/source.ts";
import { standardOutput } from "../stored-data/standard-output.ts";
import { recordAttempt, recordBackup } from "./last-backup.ts";
import { checkTarget, isBucket, isDirectoryName, partAt, storeAt } from "./location.ts";
import { othersNote } from "./other-ensembles.ts";
import { unlessStalled, type Watched } from "./stall.ts";

export interface BackupRequest extends SourceServer {
  /** A file, a directory, or `-` for standard output. */
  readonly target: string;
  readonly incremental: boolean;
  /** With `incremental`: the age of the newest full backup at which another is taken. */
  readonly fullEveryMs?: number | undefined;
  readonly compress: boolean;
  /** How many full backups stay in the directory. Undefined keeps all. */
  readonly keep: number | undefined;
  /** In place of `keep`: the span of time that stays restorable. It implies `incremental`. */
  readonly keepMs?: number | undefined;
  /** Public keys. The backup can be decrypted with the secret key of any of them. */
  readonly encryptTo?: readonly string[];
  readonly signal: AbortSignal;
}

export interface Outcome {
  /** What was done. Empty if the backup itself went to standard output. */
  readonly line: string;
  /** Why the backup may not have what its user expects. It was written all the same. */
  readonly problem: string | undefined;
  /** What the user should know, although nothing has failed. */
  readonly note?: string | undefined;
}

interface Written extends Outcome {
  /** When the newest gap in a backup directory ends; 0 if an incremental backup has found none. */
  readonly gapMs?: number | undefined;
  /** Describes that gap, if it ends with this backup. */
  readonly newGap?: string | undefined;
}

export async function backup(request: BackupRequest): Promise<Outcome> {
  const { directory, target, signal } = request;
  const act = (watched: Watched) => write(request, watched);
  // The reader of standard output sets the pace, and may pause for as long as it likes.
  const outcome: Written = await (target === "-"
    ? act({ signal, onProgress() {} })
    : unlessStalled(`The backup to ${target}`, signal, act));
  // The directory of a stopped server stays as it is. A backup after a gap has the newest data, so it counts.
  if (outcome.problem === undefined && (await isServed(directory).catch(() => false)))
    await recordBackup(directory, outcome.gapMs);
  const problems = [outcome.problem, outcome.newGap].filter((text) => text !== undefined);
  return { ...outcome, problem: problems.join("\n") || undefined };
}

/**
 * Makes the alert on the age of backups fire until one has succeeded. Call it before anything can fail, since a command
 * that is killed records nothing.
 */
export async function expectBackups(directory: string): Promise<void> {
  if (await isServed(directory).catch(() => false)) await recordAttempt(directory);
}

async function write(request: BackupRequest, { signal, onProgress }: Watched): Promise<Written> {
  const { target, fullEveryMs, compress, keep, keepMs, encryptTo = [] } = request;
  const incremental = request.incremental || keepMs !== undefined;
  checkTarget(target);
  if (fullEveryMs !== undefined && !incremental)
    throw new Refusal("--full-every requires --incremental: without it, every backup is a full backup.");
  if (incremental && keep !== undefined && fullEveryMs === undefined)
    throw new Refusal(
      `--incremental --keep ${keep} takes no full backups, so it never prunes. Give a span of time, such as --keep 14d, or add --full-every 24h. If another command takes the full backups and prunes, omit --keep here.`,
    );
  const toDirectory = await isDirectoryName(target);
  if (!toDirectory && (incremental || keep !== undefined)) {
    throw new Refusal("--incremental and --keep require a backup directory as the target.");
  }
  if (!toDirectory && encryptTo.length > 0) {
    throw new Refusal(
      "--encrypt-to requires a backup directory or a bucket. For a single file: rookery backup - | age -r KEY > FILE",
    );
  }
  const progress = new Progress("backing up");
  if (target === "-") return toStandardOutput(request, compress, progress, signal);
  if (!toDirectory) {
    const path = compress && !target.endsWith(".gz") ? `${target}.gz` : target;
    return toFile(request, path, progress, { signal, onProgress });
  }
  const add = (bytes: number, share?: number) => {
    progress.add(bytes, share);
    onProgress();
  };
  const opened: Source[] = [];
  try {
    const run = await backUp(
      new BackupDirectory(await storeAt(target, { encryptTo }, signal, onProgress)),
      async (after) => {
        // A stopped server's directory can be opened only once at a time.
        await opened.pop()?.close();
        const source = await openSource(request, after, signal);
        opened.push(source);
        return source.bytes;
      },
      { incremental, fullEveryMs, compress, keep, keepMs, signal, onProgress: add },
    );
    const others = (keep ?? keepMs) === undefined ? undefined : othersNote(run.others ?? [], target);
    const source = opened.at(-1);
    const note = [source?.note, others].filter((line) => line !== undefined).join("\n") || undefined;
    const { line, problem } = outcomeOf(run, target, progress, source?.online === true);
    return {
      line,
      problem: source?.problem ?? problem,
      note,
      newGap: gapText(run),
      gapMs: run.gap?.untilMs ?? (incremental ? 0 : undefined),
    };
  } finally {
    await opened.pop()?.close();
  }
}

/** Only the run whose full backup ends a gap reports it. */
function gapText({ gap, backup }: Run): string | undefined {
  if (gap === undefined || gap.untilMs !== backup.sinceMs) return undefined;
  return (
    `The backup was written, but the backups have a gap. No point in time between ${new Date(gap.sinceMs).toISOString()} and ${new Date(gap.untilMs).toISOString()} can be restored, ` +
    "because this server's log does not have those writes. Another server's next incremental backup may close the gap. " +
    "To avoid gaps, back up more often, or raise logBytesMax and give the log its disk space."
  );
}

function outcomeOf(run: Run, target: string, progress: Progress, online: boolean): Outcome {
  const { backup, verified, whyFull, removed, isCurrent, isLonger } = run;
  const path = `${target.replace(/[/\\]+$/, "")}/${backup.name}`;
  const why = whyFull === undefined ? "" : ` Took a full backup: ${whyFull}`;
  const gone =
    removed.length === 0 ? "" : ` Removed ${removed.length} older ${removed.length === 1 ? "file" : "files"}.`;
  const line = `${summary(verified, path, backup.bytes, progress)}${why}${gone}`;
  if (!isCurrent)
    return {
      line: `${line}${stoppedNote(verified, online)}`,
      problem: isLonger && !online ? undefined : unconfirmedWarning(verified),
    };
  if (isLonger) return { line, problem: undefined };
  return {
    line,
    problem: `A restore from ${target} will not use this backup: other backups there have later timestamps. Check the servers' clocks, and run rookery verify.`,
  };
}

async function toFile(server: SourceServer, path: string, progress: Progress, watched: Watched): Promise<Outcome> {
  const { signal, onProgress } = watched;
  const source = await openSource(server, undefined, signal);
  const check = new Check("The backup");
  try {
    const bytes = counted(source.bytes, check, progress, onProgress);
    // Verify the file before it is renamed into place.
    await writeNewFile(path, bytes, (draft) => verifyDraft(draft, progress, onProgress), signal);
  } finally {
    await source.close();
  }
  const verified = check.finish();
  const line = `${summary(verified, path, (await stat(path)).size, progress)}${stoppedNote(verified, source.online)}`;
  return { line, ...remarksOn(source, verified) };
}

async function verifyDraft(draft: string, progress: Progress, onProgress: () => void): Promise<void> {
  progress.begin("checking");
  for await (const _ of counted(partAt(draft).open(), new Check(draft), progress, onProgress));
}

async function toStandardOutput(
  server: SourceServer,
  compress: boolean,
  progress: Progress,
  signal: AbortSignal,
): Promise<Outcome> {
  const { stdout } = process;
  if (stdout.isTTY) {
    throw new Refusal(
      "Standard output is a terminal, which would corrupt the backup. Redirect it to a file or a pipe, and omit -t from docker exec, kubectl exec and ssh.",
    );
  }
  const source = await openSource(server, undefined, signal);
  const check = new Check("The backup");
  try {
    const bytes = counted(source.bytes, check, progress);
    const output = standardOutput();
    await pipeline(compress ? compressed(bytes) : bytes, output, { signal, end: output !== stdout });
  } finally {
    progress.end();
    await source.close();
  }
  return { line: "", ...remarksOn(source, check.finish()) };
}

function remarksOn({ online, note, problem }: Source, verified: Verified): Omit<Outcome, "line"> {
  return { problem: online && !isComplete(verified) ? unconfirmedWarning(verified) : problem, note };
}

/** Passes a backup on, and checks and counts it. */
export async function* counted(
  bytes: AsyncIterable<Uint8Array>,
  check: Check,
  progress: Progress,
  onProgress: () => void = () => {},
): AsyncGenerator<Uint8Array> {
  for await (const chunk of checked(bytes, check)) {
    progress.add(chunk.length, check.share.value);
    onProgress();
    yield chunk;
  }
}

function summary({ kind, end, rows, entries }: Verified, path: string, bytes: number, progress: Progress): string {
  const what = kind === "full" ? `${rows} records` : `${entries} ${entries === 1 ? "change" : "changes"}`;
  return `Backed up ${what} up to zxid ${zxidText(end)} to ${isBucket(path) ? path : relative("", path) || path} (${sizeText(bytes)}, ${progress.end()}).`;
}

/** Whether the backup has everything that was acknowledged before it was asked for. */
function isComplete({ takenMs, untilMs = takenMs }: Verified): boolean {
  return untilMs >= takenMs;
}

/**
 * A note on how recent the backup of a stopped member is. That is no problem, since the operator knows that the server
 * is stopped.
 */
function stoppedNote(verified: Verified, online: boolean): string {
  return online || isComplete(verified) ? "" : ` Its last change was at ${timeText(verified)}.`;
}

function unconfirmedWarning(verified: Verified): string {
  return `No leader confirmed this backup. It contains this server's data, last changed at ${timeText(verified)}. Other servers may have acknowledged later writes: back up one of them if it is available.`;
}

function timeText({ takenMs, untilMs = takenMs }: Verified): string {
  return new Date(untilMs).toISOString();
}
