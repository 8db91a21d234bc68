/**
 * Takes over a running Apache ZooKeeper ensemble, and gives it back. Each vote changes its owner on its own host, and consensus compares the
 * logs. The program that runs a server hands in its settings, engine and member as a {@link Host}.
 */
export { importBase } from "./agent/initial-import.ts";
export { openPeerTrial, type PeerTrialOptions } from "./agent/peer-trial.ts";
export { rejoinTakeover } from "./agent/rejoin.ts";
export { finishHere, giveBackHere, runTakeover } from "./agent/run.ts";
export { type Base, type Launch, type Mark, readRecord, type Stage, type TakeoverRecord } from "./agent/stage-file.ts";
export { MARK as MARK_PATH } from "./control-messages.ts";
export { type Files, REAL_FILES } from "./durable-files.ts";
export type {
  ConnectionFacts,
  Disks,
  Host,
  Loaded,
  Member,
  MemberFacts,
  Network,
  OldProcess,
  OldServer,
  PeerTrial,
  Progress,
  Reach,
} from "./host.ts";
export { type ObserverHost, observe } from "./observer/observe.ts";
export type { Wishes } from "./operator/command-session.ts";
export { Commands, check } from "./operator/commands.ts";
export type { Place, Settings } from "./settings.ts";
export { TakeoverError, type TakeoverErrorCode } from "./takeover-error.ts";
export { oldServer } from "./zookeeper/server-control.ts";
