/**
 * Takes over a running Apache ZooKeeper ensemble, and gives it back. Each vote changes its owner on its own host, and
 * consensus compares the logs. The program that runs a server hands in its settings, engine and member as a
 * {@link Host}.
 */
export { importBase } from "./agent/initial-import.ts";
export { openPeerProbe, type PeerProbeOptions } from "./agent/peer-probe.ts";
export { rejoinTakeover } from "./agent/rejoin.ts";
export { finishHere, giveBackHere, runTakeover } from "./agent/run.ts";
export {
  type Base,
  type Cutover,
  type Launch,
  readRecord,
  type Stage,
  type TakeoverRecord,
} from "./agent/stage-file.ts";
export { CONTROL_PATH } from "./control-messages.ts";
export { type Files, REAL_FILES } from "./durable-files.ts";
export type {
  ConnectionFacts,
  Disks,
  Host,
  Loaded,
  Member,
  MemberFacts,
  MemberLimits,
  Network,
  OldProcess,
  OldServer,
  PeerProbe,
  Progress,
  Reach,
  TestClient,
} from "./host.ts";
export { type ObserverHost, observe } from "./observer/observe.ts";
export { checkPeers } from "./operator/check-peers.ts";
export type { CommandOptions } from "./operator/command-session.ts";
export { Commands, check } from "./operator/commands.ts";
export type { HostPort, Settings } from "./settings.ts";
export { TakeoverError, type TakeoverErrorCode } from "./takeover-error.ts";
export { oldServer } from "./zookeeper/server-control.ts";
