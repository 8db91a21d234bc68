/** One server's way through a takeover: finds its stage from its folder, and goes from each stage to the next. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { LogTail } from "@rookery/backup";
import type { Disks, Host } from "../host.ts";
import { isAlone, othersAddresses } from "../settings.ts";
import { codeOf, messageOf, refusal } from "../takeover-error.ts";
import { block, fenceEpoch, isFenced, snapshotFolder } from "../zookeeper/fence.ts";
import { isEnsembleOurs, whoServes } from "../zookeeper/srvr.ts";
import { AgentState } from "./agent-state.ts";
import { areAllZooKeeper, askOthers, beginMarking, makeMark, refusalOfMembers } from "./blank-voter.ts";
import { Shadow } from "./following.ts";
import { checkStart } from "./preflight.ts";
import { abandon, giveBack, type Prepared, removeOld } from "./rollback.ts";
import { Attendant } from "./serving.ts";
import { type Base, readRecord, removeRecord, type TakeoverRecord, writeRecord } from "./stage-file.ts";
import { beginTaking, found, hasPromised, noteLostData, release, stopForGood } from "./take-vote.ts";
import { reclaim } from "./zookeeper-start.ts";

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
  const agent = new AgentState(host, signal, before ?? { stage: "reading", isAlone: isAlone(host.settings) });
  try {
    for (;;) {
      const code = await step(agent);
      if (code !== undefined) return code;
    }
  } catch (error) {
    if (signal.aborted && codeOf(error) === "ABORT_ERR") return 0;
    throw error;
  } finally {
    await agent.disconnect();
    await agent.closeEngine();
  }
}

/** Gives the vote of a server back that does not run, without asking the others. Resolves to the new stage. */
export async function giveBackHere(disks: Disks, how: "release" | "return"): Promise<TakeoverRecord["stage"]> {
  const written = await recordOf(disks);
  // After `finish` there is no record, and the member's data can still go back.
  if (written === undefined && (how === "release" || !disks.hasData()))
    throw refusal(`No takeover has begun in ${disks.settings.dataDir}.`);
  const before = written ?? { stage: "taken", isAlone: isAlone(disks.settings) };
  if (!mayBeTaken(before)) throw refusal("The vote of this server is ZooKeeper's already.");
  const engine = await disks.openEngine();
  try {
    const record = await noteLostData(disks, engine, before);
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
async function step(agent: AgentState): Promise<number | undefined> {
  const { host, record } = agent;
  switch (record.stage) {
    case "reading":
      await begin(agent);
      return agent.signal.aborted && agent.record.stage === "reading" ? 0 : undefined;
    case "marking":
      await makeMark(agent);
      return agent.signal.aborted && agent.record.stage === "reading" ? 0 : undefined;
    case "following":
      return follow(agent);
    case "taking":
      return take(agent, undefined);
    case "taken":
      // Nothing may have removed the fence for good.
      await abandon(host);
      await block(host);
      await fenceEpoch(host);
      return attend(agent);
    case "releasing":
      agent.record = await release(host, record.base && (await agent.open()), record);
      return undefined;
    case "returning":
      if (record.isReclaiming === true) agent.record = await reclaim(host, record);
      else await handOver(agent, record, undefined);
      return undefined;
    case "returned":
      host.say("The vote is ZooKeeper's again. Rookery stops.");
      return 0;
  }
}

/** The folder has ZooKeeper's data and nothing else. */
async function begin(agent: AgentState): Promise<void> {
  const { host, signal } = agent;
  const { settings } = host;
  const { dataDir } = settings;
  if (await isFenced(settings)) {
    if (await isEnsembleOurs(host, othersAddresses(settings))) return joinEmpty(agent);
    throw refusal(
      `Rookery has taken the vote of ${dataDir} before, and its data is gone. ZooKeeper's old data must not vote again. ` +
        "Start this server when the others serve, and it takes the data from them. Otherwise restore a backup.",
    );
  }
  const following = { stage: "following" } as const;
  if (await host.old.isRunning()) return agent.write(following);
  // In a StatefulSet, this keeps the next pod from being replaced.
  // mutation: start-before-vote
  await refuseUnlessItStarts(host);
  if (isAlone(settings)) {
    if (!existsSync(join(snapshotFolder(settings), "currentEpoch"))) {
      agent.record = await beginTaking(host, agent.record);
      return;
    }
    throw refusal(
      `${dataDir} has the data of a server of an ensemble, and the settings name no other servers. Give it the ensemble's zoo.cfg, or use \`rookery import\`.`,
    );
  }
  if (await isEnsembleOurs(host, othersAddresses(settings))) return joinEmpty(agent);
  await agent.write({});
  await host.removeData();
  try {
    // Files without a mark are read to their end, too. So a tree that is too large shows on the first server, while ZooKeeper has a majority.
    const stored = await host.importBase("stored", signal).catch((error) => {
      if (codeOf(error) !== "STALE") throw error;
      return messageOf(error);
    });
    while (!signal.aborted && !(await choose(agent, stored))) await agent.pause(WAIT_MS);
  } catch (error) {
    if (agent.record.stage !== "reading" || codeOf(error) !== "REFUSED") throw error;
    await host.removeData();
    await removeRecord(host.files, dataDir);
    throw error;
  }
}

async function refuseUnlessItStarts(host: Host): Promise<void> {
  const stops = await checkStart(host);
  if (stops.length > 0) throw refusal(`No vote is taken:\n${stops.map(({ text }) => `  ${text}`).join("\n")}`);
}

/**
 * Finds the next stage of a stopped server of an ensemble. Resolves to false while it must wait. Its vote stays ZooKeeper's meanwhile.
 * @param stored - The copy that its files have given, or why they give none.
 */
async function choose(agent: AgentState, stored: Base | string): Promise<boolean> {
  const { host } = agent;
  const { dataDir } = host.settings;
  // ZooKeeper may have been started meanwhile. Only its replies tell whether the mark counts.
  if (await host.old.isRunning()) return agent.write({ stage: "following" }).then(() => true);
  const others = await askOthers(agent);
  if (typeof stored !== "string") {
    // A mark that nobody uses may be so old that the others' files no longer lead from it.
    if (areAllZooKeeper(others) && (await beginMarking(agent, others)) === undefined) return true;
    const refused = await refusalOfMembers(agent, others);
    if (refused !== undefined) {
      agent.trouble(`${refused}. This server waits without a vote, and ZooKeeper can be started here.`);
      return false;
    }
    agent.record = await beginTaking(host, { ...agent.record, base: stored });
    return true;
  }
  if (await isEnsembleOurs(host, othersAddresses(host.settings))) return joinEmpty(agent).then(() => true);
  const why = await beginMarking(agent, others);
  if (why === undefined) return true;
  if (others.every((one) => one === undefined) && !(await doesAnyRun(host))) {
    throw refusal(
      `${dataDir} holds the data of a ZooKeeper ensemble that does not run. ${stored}\n` +
        `Start ZooKeeper, and Rookery follows it. Or move with a pause: rookery import ${dataDir} --data-dir NEW, or ZOO_IMPORT_FROM in the image.`,
    );
  }
  agent.trouble(
    `${stored} This server cannot make a mark: ${why}. It waits without a vote, until ZooKeeper is started here or the others are Rookery's.`,
  );
  return false;
}

/** Whether another server answers at all. It may be in an election, or wait for a majority. */
async function doesAnyRun(host: Host): Promise<boolean> {
  const answers = othersAddresses(host.settings).map((address) => host.ask(address, "srvr"));
  return (await Promise.allSettled(answers)).some(({ status }) => status === "fulfilled");
}

async function follow(agent: AgentState): Promise<number | undefined> {
  const { host } = agent;
  // A reply of another server must not count as one of this host's.
  await agent.disconnect();
  const followed = await new Shadow(agent).follow();
  if (followed.next === "stop") return 0;
  if (followed.next === "join") return joinEmpty(agent).then(() => undefined);
  const { order, copy, view } = followed;
  agent.failure = undefined;
  agent.answer = undefined;
  try {
    await copy.commit();
    agent.record = await beginTaking(host, { ...agent.record, order: order.id });
  } catch (error) {
    return giveUp(agent, { ...agent.record, order: order.id }, error);
  }
  await agent.say("taking", order.id, view, 300).catch(() => {});
  return take(agent, copy.tail);
}

/** A late server may be a copy of one that has promised things since. So it gets a new disk, whose vote the leader exchanges for the old one. */
async function joinEmpty(agent: AgentState): Promise<void> {
  agent.host.say("The other servers are Rookery's. This one stops ZooKeeper, and takes the data from them.");
  await agent.closeEngine();
  agent.record = await beginTaking(agent.host, { ...agent.record, base: undefined, order: undefined });
}

async function take(agent: AgentState, tail: LogTail | undefined): Promise<number | undefined> {
  const { host, signal } = agent;
  try {
    const isFounded = agent.record.base !== undefined && (await agent.open()).meta.belongs;
    if (!isFounded) await stopForGood(host);
    if (agent.record.base === undefined) {
      await host.removeData();
      if (isAlone(host.settings)) await agent.write({ base: await host.importBase("end", signal) });
      // The new disk must not be removed again once it has promised something.
      else await agent.write({ stage: "taken" });
    }
    const { base } = agent.record;
    if (base !== undefined) await found(host, await agent.open(), base, tail);
  } catch (error) {
    // Without a copy there is nothing to follow with. An engine that does not open may have promised something.
    if (signal.aborted || (agent.record.base === undefined ? !isAlone(host.settings) : agent.engine === undefined))
      throw error;
    await giveUp(agent, agent.record, error);
    if (agent.record.doneWith !== undefined) return undefined;
    throw error;
  }
  return attend(agent);
}

/** The vote could not be taken. It goes back, and the others are told why. */
async function giveUp(agent: AgentState, record: TakeoverRecord, error: unknown): Promise<undefined> {
  agent.trouble(error);
  agent.failure = messageOf(error);
  agent.record = await release(agent.host, agent.engine, record);
  await agent.closeEngine();
  if (codeOf(error) === "STALE" || codeOf(error) === "DAMAGED") await agent.write({ base: undefined });
  return undefined;
}

async function attend(agent: AgentState): Promise<number | undefined> {
  const { host } = agent;
  const engine = await agent.open();
  // mutation: lost-disk-keeps-vote
  agent.record = await noteLostData(host, engine, agent.record);
  const member = await host.startMember(engine);
  if (typeof member === "number") {
    if (agent.signal.aborted || hasPromised(engine) || agent.record.order === undefined) return member;
    return giveUp(agent, agent.record, refusal("Rookery's server did not start. Its output says why."));
  }
  const attendant = new Attendant(agent, member, engine);
  let outcome: Awaited<ReturnType<Attendant["attend"]>> = { next: "end" };
  try {
    if (agent.record.stage !== "taken") await agent.write({ stage: "taken" });
    outcome = await attendant.attend();
    if (outcome.next === "finish") {
      await agent.disconnect();
      host.say("The takeover is finished. ZooKeeper's old files are removed.");
    }
    if (outcome.next === "finish" || outcome.next === "end") await member.ended;
  } finally {
    await member.stop();
  }
  agent.answer = undefined;
  if (outcome.next === "release" && !hasPromised(engine)) {
    agent.failure = outcome.why ?? agent.failure;
    agent.record = await release(host, engine, agent.record);
    host.say("The vote is ZooKeeper's again. Rookery follows it.");
    if (!host.old.canStart(agent.record.launch)) await tellReleased(agent).catch(() => {});
  } else if (outcome.next === "return") await goBack(agent, attendant, outcome.order);
  else if (outcome.next !== "finish") await abandon(host, attendant.prepared);
  return outcome.next === "end" || outcome.next === "finish" ? member.ended : undefined;
}

/** A server that follows speaks through its own ZooKeeper. In a pod none will come before the image changes. */
async function tellReleased(agent: AgentState): Promise<void> {
  if (agent.control === undefined) return;
  agent.problem = "start ZooKeeper on this host";
  await agent.say("following", agent.record.doneWith, await agent.control.read());
  await agent.pause(TOLD_MS);
}

async function goBack(agent: AgentState, { prepared }: Attendant, order: string): Promise<void> {
  const { host } = agent;
  try {
    await handOver(agent, { ...agent.record, doneWith: order }, prepared);
  } catch (error) {
    if ((await readRecord(host.settings.dataDir))?.stage !== "taken") throw error;
    host.logger.error(
      { problem: messageOf(error) },
      "the vote could not be given back to ZooKeeper, and the member goes on",
    );
    await abandon(host, prepared);
    agent.failure = messageOf(error);
    await agent.write({ doneWith: order });
  }
}

/** Gives the vote to ZooKeeper. If ZooKeeper starts neither here nor as a quorum elsewhere, the member gets it again. */
async function handOver(agent: AgentState, record: TakeoverRecord, prepared: Prepared | undefined): Promise<void> {
  const { host, signal } = agent;
  try {
    agent.record = await giveBack(host, await agent.open(), record, prepared, signal);
  } catch (error) {
    if (codeOf(error) !== "NOT_STARTED") throw error;
    agent.record = (await readRecord(host.settings.dataDir)) as TakeoverRecord;
    // Without a command to be done with, the member would at once return its vote again.
    const isOfUse = record.doneWith !== undefined && (await whoServes(host, agent.others)) !== "ZooKeeper";
    if (isOfUse) agent.record = await reclaim(host, agent.record);
    if (agent.record.stage !== "taken")
      throw refusal(`${messageOf(error)} Fix that, and run \`rookery serve\` here again: it starts ZooKeeper.`);
    agent.failure = messageOf(error);
    host.logger.error(
      { problem: agent.failure },
      "the vote could not be given back to ZooKeeper, and the member goes on",
    );
  }
}
