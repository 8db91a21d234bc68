/** One server's way through a takeover: finds its stage from its folder, and goes from each stage to the next. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { LogTail } from "@rookery/backup";
import { Attendant } from "./attendant.ts";
import { areAllZooKeeper, askOthers, beginMarking, makeMark } from "./blank.ts";
import { block, fenceEpoch, isFenced, snapshotFolder } from "./fence.ts";
import type { Disks, Host } from "./host.ts";
import { type Base, readRecord, removeRecord, type TakeoverRecord, writeRecord } from "./record.ts";
import { Seat } from "./seat.ts";
import { isAlone, othersAddresses } from "./settings.ts";
import { Shadow } from "./shadow.ts";
import { isEnsembleOurs } from "./srvr.ts";
import { codeOf, messageOf, refusal } from "./takeover-error.ts";
import { beginTaking, found, hasPromised, release, stopForGood } from "./vote.ts";
import { abandon, giveBack, removeOld } from "./way-back.ts";

/** How often a server without a vote looks at the others, in milliseconds. */
const WAIT_MS = 500;
/** The command that has given the order to release sees the status of a server in this time. */
const TOLD_MS = 2000;

const RETURNED =
  "The vote of this server is ZooKeeper's again, and Rookery's data here is out of date. `rookery takeover finish` removes it. After that a new takeover can begin.";

/**
 * Serves on the data of a ZooKeeper server, whatever is found there. Resolves to the exit code.
 * @param signal - Asks to stop. The host stops a member by itself.
 * @throws {@link TakeoverError} `REFUSED`, and what the engine throws.
 */
export async function runTakeover(host: Host, signal: AbortSignal): Promise<number> {
  const before = await recordOf(host);
  if (before?.stage === "returned") throw refusal(RETURNED);
  const seat = new Seat(host, signal, before ?? { stage: "reading", isAlone: isAlone(host.settings) });
  try {
    for (;;) {
      const code = await step(seat);
      if (code !== undefined) return code;
    }
  } catch (error) {
    if (signal.aborted && codeOf(error) === "ABORT_ERR") return 0;
    throw error;
  } finally {
    await seat.disconnect();
    await seat.closeEngine();
  }
}

/** Gives the vote of a server back that does not run, without asking the others. Resolves to the new stage. */
export async function giveBackHere(disks: Disks, how: "release" | "return"): Promise<TakeoverRecord["stage"]> {
  const written = await recordOf(disks);
  // After `finish` there is no record, and the member's data can still go back.
  if (written === undefined && (how === "release" || !disks.hasData()))
    throw refusal(`No takeover has begun in ${disks.settings.dataDir}.`);
  const record = written ?? { stage: "taken", isAlone: isAlone(disks.settings) };
  if (!mayBeTaken(record)) throw refusal("The vote of this server is ZooKeeper's already.");
  const engine = await disks.openEngine();
  try {
    const isOurs = record.stage === "returning" || hasPromised(engine);
    if (isOurs && how === "return") return (await giveBack(disks, engine, record, undefined)).stage;
    if (record.stage === "taken" && record.base === undefined && how === "return")
      throw refusal("This server has begun with an empty disk, and has no data yet that ZooKeeper could take.");
    return (await release(disks, engine, record)).stage;
  } finally {
    await engine.close();
  }
}

/** Removes the data of whichever side does not have the vote, and ends the takeover. The server does not run. */
export async function finishHere(disks: Disks): Promise<"Rookery" | "ZooKeeper"> {
  const { files, settings } = disks;
  const record = await readRecord(settings.dataDir);
  if (record === undefined) throw refusal(`No takeover has begun in ${settings.dataDir}.`);
  const isTaken = record.stage === "taken";
  if (!isTaken && mayBeTaken(record))
    throw refusal(`This server was stopped between two steps (${record.stage}). Run \`rookery serve\` first.`);
  if (isTaken) {
    const engine = await disks.openEngine();
    await engine.close();
    if (!hasPromised(engine))
      throw refusal("Rookery has never served with this vote. Use `rookery takeover release --here`.");
    await abandon(disks);
  } else {
    // The copy must not count any more when half of it is gone.
    await writeRecord(files, settings.dataDir, { ...record, base: undefined });
    await disks.removeData();
  }
  await removeOld(disks, isTaken);
  await removeRecord(files, settings.dataDir);
  return isTaken ? "Rookery" : "ZooKeeper";
}

function mayBeTaken({ stage }: TakeoverRecord): boolean {
  return stage !== "reading" && stage !== "following" && stage !== "returned";
}

async function recordOf({ settings }: Disks): Promise<TakeoverRecord | undefined> {
  const record = await readRecord(settings.dataDir);
  if (record === undefined || record.isAlone === isAlone(settings)) return record;
  const was = record.isAlone ? "ran alone" : "was one of an ensemble";
  throw refusal(
    `The server of ${settings.dataDir} ${was} when its takeover began. Start it with the same zoo.cfg until \`rookery takeover finish\`.`,
  );
}

/** Resolves to the exit code, or to undefined when another stage has begun. */
async function step(seat: Seat): Promise<number | undefined> {
  const { host, record } = seat;
  switch (record.stage) {
    case "reading":
      await begin(seat);
      return seat.signal.aborted && seat.record.stage === "reading" ? 0 : undefined;
    case "marking":
      await makeMark(seat);
      return seat.signal.aborted && seat.record.stage === "reading" ? 0 : undefined;
    case "following":
      return follow(seat);
    case "taking":
      return take(seat, undefined);
    case "taken":
      // Nothing may have removed the fence for good.
      await abandon(host);
      await block(host);
      await fenceEpoch(host);
      return attend(seat);
    case "releasing":
      seat.record = await release(host, record.base && (await seat.open()), record);
      return undefined;
    case "returning":
      seat.record = await giveBack(host, await seat.open(), record, undefined);
      return undefined;
    case "returned":
      host.say("The vote is ZooKeeper's again. Rookery stops.");
      return 0;
  }
}

/** The folder has ZooKeeper's data and nothing else. */
async function begin(seat: Seat): Promise<void> {
  const { host, signal } = seat;
  const { settings } = host;
  const { dataDir } = settings;
  if (await isFenced(settings)) {
    if (await isEnsembleOurs(host, othersAddresses(settings))) return joinEmpty(seat);
    throw refusal(
      `Rookery has taken the vote of ${dataDir} before, and its data is gone. ZooKeeper's old data must not vote again. ` +
        "Start this server when the others serve, and it takes the data from them. Otherwise restore a backup.",
    );
  }
  const following = { stage: "following" } as const;
  if (await host.old.isRunning()) return seat.write(following);
  if (isAlone(settings)) {
    if (!existsSync(join(snapshotFolder(settings), "currentEpoch"))) {
      seat.record = await beginTaking(host, seat.record);
      return;
    }
    throw refusal(
      `${dataDir} has the data of a server of an ensemble, and the settings name no other servers. Give it the ensemble's zoo.cfg, or use \`rookery import\`.`,
    );
  }
  if (await isEnsembleOurs(host, othersAddresses(settings))) return joinEmpty(seat);
  await seat.write({});
  await host.removeData();
  try {
    // Files without a mark are read to their end, too. So a tree that is too large shows on the first server, while ZooKeeper has a majority.
    const stored = await host.importBase("stored", signal).catch((error) => {
      if (codeOf(error) !== "STALE") throw error;
      return messageOf(error);
    });
    while (!signal.aborted && !(await choose(seat, stored))) await seat.pause(WAIT_MS);
  } catch (error) {
    if (seat.record.stage !== "reading" || codeOf(error) !== "REFUSED") throw error;
    await host.removeData();
    await removeRecord(host.files, dataDir);
    throw error;
  }
}

/**
 * Finds the next stage of a stopped server of an ensemble. Resolves to false while it must wait. Its vote stays ZooKeeper's meanwhile.
 * @param stored - The copy that its files have given, or why they give none.
 */
async function choose(seat: Seat, stored: Base | string): Promise<boolean> {
  const { host } = seat;
  const { dataDir } = host.settings;
  // ZooKeeper may have been started meanwhile. Only its replies tell whether the mark counts.
  if (await host.old.isRunning()) return seat.write({ stage: "following" }).then(() => true);
  const others = await askOthers(seat);
  if (typeof stored !== "string") {
    // A mark that nobody uses may be so old that the others' files no longer lead from it.
    if (areAllZooKeeper(others) && (await beginMarking(seat, others)) === undefined) return true;
    seat.record = await beginTaking(host, { ...seat.record, base: stored });
    return true;
  }
  if (await isEnsembleOurs(host, othersAddresses(host.settings))) return joinEmpty(seat).then(() => true);
  const why = await beginMarking(seat, others);
  if (why === undefined) return true;
  if (others.every((one) => one === undefined) && !(await doesAnyRun(host))) {
    throw refusal(
      `${dataDir} holds the data of a ZooKeeper ensemble that does not run. ${stored}\n` +
        `Start ZooKeeper, and Rookery follows it. Or move with a pause: rookery import ${dataDir} --data-dir NEW, or ZOO_IMPORT_FROM in the image.`,
    );
  }
  seat.trouble(
    `${stored} This server cannot make a mark: ${why}. It waits without a vote, until ZooKeeper is started here or the others are Rookery's.`,
  );
  return false;
}

/** Whether another server answers at all. It may be in an election, or wait for a majority. */
async function doesAnyRun(host: Host): Promise<boolean> {
  const answers = othersAddresses(host.settings).map((address) => host.ask(address, "srvr"));
  return (await Promise.allSettled(answers)).some(({ status }) => status === "fulfilled");
}

async function follow(seat: Seat): Promise<number | undefined> {
  const { host } = seat;
  // A reply of another server must not count as one of this host's.
  await seat.disconnect();
  const followed = await new Shadow(seat).follow();
  if (followed.next === "stop") return 0;
  if (followed.next === "join") return joinEmpty(seat).then(() => undefined);
  const { order, copy, view } = followed;
  seat.failure = undefined;
  seat.answer = undefined;
  try {
    await copy.commit();
    seat.record = await beginTaking(host, { ...seat.record, order: order.id });
  } catch (error) {
    return giveUp(seat, { ...seat.record, order: order.id }, error);
  }
  await seat.say("taking", order.id, view, 300).catch(() => {});
  return take(seat, copy.tail);
}

/** A late server may be a copy of one that has promised things since. So it gets a new disk, whose vote the leader exchanges for the old one. */
async function joinEmpty(seat: Seat): Promise<void> {
  seat.host.say("The other servers are Rookery's. This one stops ZooKeeper, and takes the data from them.");
  await seat.closeEngine();
  seat.record = await beginTaking(seat.host, { ...seat.record, base: undefined, order: undefined });
}

async function take(seat: Seat, tail: LogTail | undefined): Promise<number | undefined> {
  const { host, signal } = seat;
  try {
    const isFounded = seat.record.base !== undefined && (await seat.open()).meta.belongs;
    if (!isFounded) await stopForGood(host);
    if (seat.record.base === undefined) {
      await host.removeData();
      if (isAlone(host.settings)) await seat.write({ base: await host.importBase("end", signal) });
      // The new disk must not be removed again once it has promised something.
      else await seat.write({ stage: "taken" });
    }
    const { base } = seat.record;
    if (base !== undefined) await found(host, await seat.open(), base, tail);
  } catch (error) {
    // Without a copy there is nothing to follow with. An engine that does not open may have promised something.
    if (signal.aborted || (seat.record.base === undefined ? !isAlone(host.settings) : seat.engine === undefined))
      throw error;
    await giveUp(seat, seat.record, error);
    if (seat.record.doneWith !== undefined) return undefined;
    throw error;
  }
  return attend(seat);
}

/** The vote could not be taken. It goes back, and the others are told why. */
async function giveUp(seat: Seat, record: TakeoverRecord, error: unknown): Promise<undefined> {
  seat.trouble(error);
  seat.failure = messageOf(error);
  seat.record = await release(seat.host, seat.engine, record);
  await seat.closeEngine();
  if (codeOf(error) === "STALE" || codeOf(error) === "DAMAGED") await seat.write({ base: undefined });
  return undefined;
}

async function attend(seat: Seat): Promise<number | undefined> {
  const { host } = seat;
  const engine = await seat.open();
  const member = await host.startMember(engine);
  if (typeof member === "number") {
    if (seat.signal.aborted || hasPromised(engine) || seat.record.order === undefined) return member;
    return giveUp(seat, seat.record, refusal("Rookery's server did not start. Its output says why."));
  }
  const attendant = new Attendant(seat, member, engine);
  let outcome: Awaited<ReturnType<Attendant["attend"]>> = { next: "end" };
  try {
    if (seat.record.stage !== "taken") await seat.write({ stage: "taken" });
    outcome = await attendant.attend();
    if (outcome.next === "finish") {
      await seat.disconnect();
      host.say("The takeover is finished. ZooKeeper's old files are removed.");
    }
    if (outcome.next === "finish" || outcome.next === "end") await member.ended;
  } finally {
    await member.stop();
  }
  seat.answer = undefined;
  if (outcome.next === "release" && !hasPromised(engine)) {
    seat.record = await release(host, engine, seat.record);
    host.say("The vote is ZooKeeper's again. Rookery follows it.");
    if (!host.old.canStart(seat.record.launch)) await tellReleased(seat).catch(() => {});
  } else if (outcome.next === "return") await goBack(seat, attendant, outcome.order);
  else if (outcome.next !== "finish") await abandon(host, attendant.prepared);
  return outcome.next === "end" || outcome.next === "finish" ? member.ended : undefined;
}

/** A server that follows speaks through its own ZooKeeper. In a pod none will come before the image changes. */
async function tellReleased(seat: Seat): Promise<void> {
  if (seat.board === undefined) return;
  seat.problem = "start ZooKeeper on this host";
  await seat.say("following", seat.record.doneWith, await seat.board.read());
  await seat.pause(TOLD_MS);
}

async function goBack(seat: Seat, { prepared }: Attendant, order: string): Promise<void> {
  const { host } = seat;
  try {
    seat.record = await giveBack(host, await seat.open(), seat.record, prepared);
  } catch (error) {
    if ((await readRecord(host.settings.dataDir))?.stage !== "taken") throw error;
    host.logger.error(
      { problem: messageOf(error) },
      "the vote could not be given back to ZooKeeper, and the member goes on",
    );
    await abandon(host, prepared);
    seat.failure = messageOf(error);
    await seat.write({ doneWith: order });
  }
}
