/**
 * Takes over a running Apache ZooKeeper ensemble, and gives it back. Each vote changes its owner on its own host, and consensus compares the
 * logs. The program that runs a server hands in all effects as a {@link Host}.
 */
export { importBase } from "./agent/initial-import.ts";
export { type Base, type Launch, type Mark, readRecord, type Stage, type TakeoverRecord } from "./agent/stage-file.ts";
export { finishHere, giveBackHere, runTakeover } from "./agent/stages.ts";
export { type Files, REAL_FILES } from "./durable-files.ts";
export type { Disks, Host, Member, MemberFacts, Network, OldProcess, OldServer, Progress } from "./host.ts";
export { type ObserverHost, observe } from "./observer/observe.ts";
export type { Wishes } from "./operator/command-session.ts";
export { Commands, check } from "./operator/commands.ts";
export type { Place, Settings } from "./settings.ts";
export { TakeoverError, type TakeoverErrorCode } from "./takeover-error.ts";
export { oldServer } from "./zookeeper/server-control.ts";
