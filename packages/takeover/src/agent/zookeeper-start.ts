/**
 * The last step of a rollback: sees that ZooKeeper really starts, and takes the vote again if it does not.
 * **Invariant** (T5): a vote comes back only if ZooKeeper's files are as they were handed over. ZooKeeper writes an epoch or a transaction
 * before it acknowledges it, so it has then promised nothing that Rookery's disk lacks.
 */
import { stat } from "node:fs/promises";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { zooKeeperFiles } from "@rookery/backup";
import type { Disks } from "../host.ts";
import { isAlone, type Settings } from "../settings.ts";
import { TakeoverError } from "../takeover-error.ts";
import { block, epochOf, fenceEpoch, lift } from "../zookeeper/fence.ts";
import { type TakeoverRecord, writeRecord } from "./stage-file.ts";
import { startOld } from "./take-vote.ts";

const ATTEMPTS = 3;
const LOOK_MS = 250;
/** How long ZooKeeper may load, and how long a start command may take to bring forth a process that this host can see. */
const LOAD_MS = 600_000;
const APPEAR_MS = 120_000;

/** What ZooKeeper changes when it joins a leader or serves. @param epochs - Accepted and current. Default: those in the files. */
export async function fingerprintOf(settings: Settings, epochs?: readonly number[]): Promise<string> {
  const { logs, snapshots } = await zooKeeperFiles(settings);
  const files = [...logs, ...snapshots].map(async ({ path }) => {
    const found = await stat(path).catch(() => undefined);
    return `${basename(path)} ${found?.size} ${found?.mtimeMs}`;
  });
  const written = async () => [await epochOf(settings, "acceptedEpoch"), await epochOf(settings, "currentEpoch")];
  return [...(isAlone(settings) ? [] : (epochs ?? (await written()))), ...(await Promise.all(files))].join(", ");
}

/**
 * Starts ZooKeeper, and resolves when it has loaded its data. Where Rookery cannot start it, that is left to the operator.
 * @throws {@link TakeoverError} `NOT_STARTED`.
 */
export async function startAndAwait(disks: Disks, record: TakeoverRecord, signal?: AbortSignal): Promise<void> {
  const { old } = disks;
  if (old.isUp === undefined || !old.canStart(record.launch)) return startOld(disks, record);
  for (let attempt = 1; ; attempt++) {
    const failure = await startOnce(disks, record, signal);
    if (failure === undefined) return;
    if (attempt === ATTEMPTS) throw notStarted(failure);
  }
}

/** Resolves to the stage `taken` with the fence in place, or to `returning` without it if ZooKeeper has used the vote. */
export async function reclaim(disks: Disks, record: TakeoverRecord): Promise<TakeoverRecord> {
  const { files, settings, old } = disks;
  if (record.isReclaiming !== true && (await hasGoneOn(settings, record))) return record;
  // Without this, a crash would leave a fence in the stage `returning`, which says that ZooKeeper has never run.
  // mutation: record-reclaim-first
  await writeRecord(files, settings.dataDir, { ...record, isReclaiming: true });
  await block(disks);
  await old.stop();
  await fenceEpoch(disks);
  const ended = { ...record, isReclaiming: undefined };
  // A supervisor may have started ZooKeeper since the first look.
  // mutation: reclaim-only-unused
  if (await hasGoneOn(settings, record)) {
    await lift(disks);
    await writeRecord(files, settings.dataDir, ended);
    return ended;
  }
  const taken = { ...ended, stage: "taken", handedOver: undefined } as const;
  await writeRecord(files, settings.dataDir, taken);
  return taken;
}

/** Also true for the record of an earlier release, which cannot show the opposite. */
async function hasGoneOn(settings: Settings, { handedOver }: TakeoverRecord): Promise<boolean> {
  return handedOver !== (await fingerprintOf(settings));
}

/** Resolves to how the process has failed, if it has. */
async function startOnce(
  { old, settings }: Disks,
  record: TakeoverRecord,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const { launch, handedOver } = record;
  let failure: string | undefined;
  if (!(await old.isRunning()))
    await old.start(launch, (why) => {
      failure = why;
    });
  const isVisible = launch !== undefined && launch.isContained !== true;
  const beganMs = performance.now();
  for (let hasRun = false; failure === undefined; await sleep(LOOK_MS, undefined, { signal })) {
    if (await old.isUp?.()) return undefined;
    if (handedOver !== undefined && (await hasGoneOn(settings, record))) return undefined;
    const runs = (await old.find()) !== undefined;
    if (hasRun && !runs) return failure ?? "its process has ended";
    // A standalone server shows that it has loaded only by its files.
    if (runs && handedOver === undefined && isAlone(settings)) return undefined;
    hasRun = runs;
    const limitMs = isVisible && !runs ? APPEAR_MS : LOAD_MS;
    if (performance.now() - beganMs > limitMs) throw notStarted(`it was not up within ${limitMs / 1000} s`);
  }
  return failure;
}

function notStarted(why: string): TakeoverError {
  return new TakeoverError("NOT_STARTED", `ZooKeeper did not start: ${why.replace(/\.$/, "")}.`);
}
