/**
 * During a takeover, one directory has the data of both ZooKeeper and Rookery. Only the side that has the vote gets new
 * writes, so a copy of the other side may lack them.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Stage } from "@rookery/takeover/internal";
import { TAKEOVER_DIRECTORY } from "../data-directory.ts";
import type { Loss } from "./losses.ts";

/** In the other stages the vote is changing sides, and neither side is known to have every write. */
const ZOOKEEPERS: readonly Stage[] = ["reading", "following", "returned"];
const ROOKERYS: readonly Stage[] = ["taken"];
const UNSETTLED = 'Either side may have newer writes. Run "rookery serve" to complete the switch.';

/** What a copy of Rookery's stopped data may lack. */
export function writesOfZooKeeper(directory: string): Promise<readonly Loss[]> {
  const remedy = `ZooKeeper may have newer writes than Rookery's data there. Import ZooKeeper's files instead.`;
  return lossUnless(ROOKERYS, directory, remedy);
}

/** What a copy of ZooKeeper's files may lack. */
export function writesOfRookery(directory: string): Promise<readonly Loss[]> {
  const remedy = `Rookery may have newer writes than ZooKeeper's files there. Back up or export Rookery's data instead.`;
  return lossUnless(ZOOKEEPERS, directory, remedy);
}

/** The stage of the takeover in a data directory, if there is one. */
export async function stageIn(directory: string): Promise<Stage | undefined> {
  // The package takes memory, which a backup beside a server is short of.
  if (!existsSync(join(directory, TAKEOVER_DIRECTORY))) return undefined;
  const { readRecord } = await import("@rookery/takeover/internal");
  return (await readRecord(directory))?.stage;
}

/** @param remedy - For the stages in which the other side has the vote. */
async function lossUnless(current: readonly Stage[], directory: string, remedy: string): Promise<readonly Loss[]> {
  const stage = await stageIn(directory);
  // mutation: copy-of-current-side
  if (stage === undefined || current.includes(stage)) return [];
  const isSettled = ZOOKEEPERS.includes(stage) || ROOKERYS.includes(stage);
  const text = `The takeover in ${directory} is in the stage "${stage}". ${isSettled ? remedy : UNSETTLED}`;
  return [{ text, acceptedBy: "withoutNewerWrites" }];
}
