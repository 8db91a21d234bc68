/**
 * Takes the vote of one ZooKeeper server, and releases it again. **Invariant** (T1): a vote is ZooKeeper's or Rookery's, never both.
 * The stage is written down before each change of the owner, so a crash between any two steps is met again and finds the same.
 */
import { firstEpoch, type LogTail } from "@rookery/backup";
import type { StorageEngine } from "@rookery/storage";
import type { Disks } from "../host.ts";
import { refusal } from "../takeover-error.ts";
import { block, epochOf, fenceEpoch, lift } from "../zookeeper/fence.ts";
import { identityOf } from "./initial-import.ts";
import { appendRest, tailBehind } from "./live-copy.ts";
import { type Base, isBlank, type TakeoverRecord, writeRecord } from "./stage-file.ts";

/** Does all that can be done while ZooKeeper serves. From here on, only {@link release} lets it start again. */
export async function beginTaking(disks: Disks, record: TakeoverRecord): Promise<TakeoverRecord> {
  const launch = (await disks.old.find())?.launch ?? record.launch;
  const taking = { ...record, stage: "taking", launch } as const;
  await writeRecord(disks.files, disks.settings.dataDir, taking);
  await block(disks);
  return taking;
}

/** Stops ZooKeeper for good. */
export async function stopForGood(disks: Disks): Promise<void> {
  await block(disks);
  await disks.old.stop(true);
  await fenceEpoch(disks);
}

/**
 * Makes the engine a founder's disk, with all that the stopped server had. That of a blank voter stays empty.
 * @param tail - Where a copy has read up to. Without it, the place is looked for.
 */
export async function found(disks: Disks, engine: StorageEngine, base: Base, tail?: LogTail): Promise<void> {
  // A second time would forget what the member has promised since.
  // mutation: take-vote-once
  if (engine.meta.belongs) return;
  const { settings } = disks;
  const [current, accepted] = [await epochOf(settings, "currentEpoch"), await epochOf(settings, "acceptedEpoch")];
  // mutation: copy-log-tail
  if (!isBlank(base)) await appendRest(engine, tail ?? (await tailBehind(engine, settings)), current);
  // Epochs leap ahead, by the same amount on all servers. ZooKeeper servers that somebody starts from old copies then turn away every client
  // that has been at Rookery.
  const ahead = firstEpoch(Number(BigInt(base.mark.zxid) >> 32n), base.mark.timeMs) - 1;
  const acceptedEpoch = Math.max(ahead, accepted, engine.log.last.epoch);
  await engine.writeMeta({
    ...engine.meta,
    ...identityOf(settings, base),
    acceptedEpoch,
    acceptedLeader: 0,
    belongs: true,
  });
}

/** Whether the disk has promised an epoch to a leader of Rookery's. Its vote can then only go back together with its log. */
export function hasPromised({ meta }: StorageEngine): boolean {
  return meta.acceptedLeader !== 0;
}

/**
 * Treats a member whose data was removed or restored like one that has begun with an empty disk. The earlier data may have promised an epoch,
 * so the vote must not go back by itself with ZooKeeper's old files. Call it before the member starts, since a new disk comes to belong, too.
 */
export async function noteLostData(
  { files, settings }: Disks,
  engine: StorageEngine,
  record: TakeoverRecord,
): Promise<TakeoverRecord> {
  if (record.stage !== "taken" || record.base === undefined || engine.meta.belongs) return record;
  const emptied = { ...record, base: undefined, order: undefined };
  await writeRecord(files, settings.dataDir, emptied);
  return emptied;
}

/**
 * Gives the vote back to ZooKeeper as it was, and starts it. The member must have stopped. The engine is a copy again, if it was one.
 * @param engine - Undefined if there is no copy.
 */
export async function release(
  disks: Disks,
  engine: StorageEngine | undefined,
  record: TakeoverRecord,
): Promise<TakeoverRecord> {
  const { files, settings } = disks;
  // mutation: no-release-after-promise
  if (engine !== undefined && hasPromised(engine))
    throw refusal(
      "This server has followed a leader of Rookery's, so ZooKeeper's old data is out of date. Use `rookery takeover return`.",
    );
  await writeRecord(files, settings.dataDir, { ...record, stage: "releasing" });
  if (engine !== undefined) {
    await engine.writeMeta({ ...engine.meta, founders: [], belongs: false });
    // ZooKeeper's next election may cut the end of its log.
    if (engine.log.last.index > engine.state.applied.index) await engine.log.truncate(engine.state.applied.index);
  }
  await lift(disks);
  await startOld(disks, record);
  // ZooKeeper may now acknowledge writes behind the mark, so this server can never be blank under it again (T4).
  // mutation: blank-is-no-copy
  const kept = { ...record, base: isBlank(record.base) ? undefined : record.base, secret: undefined };
  const following = { ...kept, stage: "following", order: undefined, doneWith: record.order } as const;
  await writeRecord(files, settings.dataDir, following);
  return following;
}

/** Starts ZooKeeper, unless it runs. A start that fails is the operator's to mend: the vote is ZooKeeper's in any case. */
export async function startOld({ old, logger }: Disks, { launch }: TakeoverRecord): Promise<void> {
  if (await old.isRunning()) return;
  const tell = (why: string) =>
    logger.warn({ why }, "the vote is ZooKeeper's again, and ZooKeeper does not run: start it");
  if (old.canStart(launch)) await old.start(launch, tell);
  else tell("takeover.startCommand is not set");
}
