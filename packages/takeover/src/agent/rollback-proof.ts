/**
 * Checks that ZooKeeper can load the data of a rollback. The limits are those of ZooKeeper's command line, not of
 * Rookery's settings.
 */
import type { ZkDigest } from "@rookery/zookeeper-files/internal";
import type { Disks, Loaded, TestClient } from "../host.ts";
import type { Settings } from "../settings.ts";
import { refusal } from "../takeover-error.ts";
import { type Capacity, capacityOf, withFlags } from "../zookeeper/launch.ts";
import { configOf } from "../zookeeper/test-load.ts";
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
  // The operator turns the test load off when the start command no longer does what was recorded.
  if (launch === undefined || launch.isContained === true || (triesLoad === false && startCommand !== undefined))
    return undefined;
  return withFlags(launch, jvmFlags);
}

type Loader = (snapshot: string, signal: AbortSignal, client?: TestClient) => Promise<Loaded>;

/** Undefined if no ZooKeeper can be started for a test load. */
function loaderOf({ settings, old }: Disks, record: TakeoverRecord): Loader | undefined {
  if (settings.triesLoad === false) return undefined;
  // mutation: test-load-in-sidecar
  if (settings.hasTestLoadSidecar === true) return old.tryLoadInSidecar?.bind(old);
  const launch = nextLaunch(settings, record);
  return launch && old.tryLoad?.bind(old, launch);
}

export function canTryLoad(disks: Disks, record: TakeoverRecord): boolean {
  return loaderOf(disks, record) !== undefined;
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

/**
 * @throws {@link TakeoverError} `REFUSED` unless ZooKeeper loads the snapshot, then holds the same tree, and admits the
 *   client.
 */
export async function proveLoad(
  disks: Disks,
  record: TakeoverRecord,
  { path, znodes, digest }: Written,
  signal: AbortSignal,
  client: TestClient | undefined,
): Promise<void> {
  const { settings } = disks;
  const loaded = await loaderOf(disks, record)?.(path, signal, client);
  if (loaded === undefined) return;
  if (loaded.znodes !== znodes)
    throw refusal(
      `In the test load, ZooKeeper kept ${loaded.znodes} of ${znodes} znodes. Check its flags and its zoo.cfg.`,
    );
  if (settings.comparesDigests && loaded.digest !== undefined && !digest.matches(loaded.digest))
    throw refusal("In the test load, ZooKeeper's digest differed from Rookery's.");
}
