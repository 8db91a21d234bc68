/** Whether ZooKeeper can hold what a rollback gives it. ZooKeeper's command line decides, not Rookery's settings. */
import type { ZkDigest } from "@rookery/zookeeper-files";
import type { Disks } from "../host.ts";
import type { Settings } from "../settings.ts";
import { refusal } from "../takeover-error.ts";
import { type Capacity, capacityOf, withFlags } from "../zookeeper/launch.ts";
import { configOf } from "../zookeeper/trial-load.ts";
import type { Launch, TakeoverRecord } from "./stage-file.ts";

const UNKNOWN: Launch = { command: [], folder: "", variables: {}, output: undefined, unit: undefined };

/** What a snapshot holds. */
export interface Written {
  readonly path: string;
  readonly znodes: number;
  readonly digest: ZkDigest;
}

/** The command line with which ZooKeeper will start. Undefined if this host cannot know it, or cannot run it. */
function nextLaunch({ jvmFlags, triesLoad, startCommand }: Settings, { launch }: TakeoverRecord): Launch | undefined {
  // The operator turns the trial off when the start command no longer does what was recorded.
  if (launch === undefined || launch.isContained === true || (triesLoad === false && startCommand !== undefined))
    return undefined;
  return withFlags(launch, jvmFlags);
}

export function canTryLoad({ settings, old }: Disks, record: TakeoverRecord): boolean {
  return old.tryLoad !== undefined && settings.triesLoad !== false && nextLaunch(settings, record) !== undefined;
}

export async function capacityFor(settings: Settings, record: TakeoverRecord): Promise<Capacity> {
  const launch = nextLaunch(settings, record);
  // mutation: zookeepers-own-limits
  if (launch !== undefined) return capacityOf(launch, await configOf(launch));
  // In a pod, both images get the same environment variables and files.
  const flags = [`-Djute.maxbuffer=${settings.frameBytesMax}`, ...(settings.jvmFlags ?? [])];
  const { frameBytesMax, hasTtl } = capacityOf(withFlags(record.launch ?? UNKNOWN, flags), "");
  return { frameBytesMax, hasTtl: hasTtl || settings.hasTtl };
}

/** @throws {@link TakeoverError} `REFUSED` unless ZooKeeper loads the snapshot, and then holds the same tree. */
export async function proveLoad(
  disks: Disks,
  record: TakeoverRecord,
  { path, znodes, digest }: Written,
  signal: AbortSignal,
): Promise<void> {
  const { settings, old } = disks;
  const launch = canTryLoad(disks, record) ? nextLaunch(settings, record) : undefined;
  const loaded = launch && (await old.tryLoad?.(launch, path, signal));
  if (loaded === undefined) return;
  if (loaded.znodes !== znodes)
    throw refusal(`In a trial, ZooKeeper kept ${loaded.znodes} of ${znodes} znodes. Check its flags and its zoo.cfg.`);
  if (settings.comparesDigests && loaded.digest !== undefined && !digest.matches(loaded.digest))
    throw refusal("In a trial, ZooKeeper's tree had another digest than Rookery's.");
}
