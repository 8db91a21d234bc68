/**
 * Takes over a running Apache ZooKeeper ensemble, and gives it back. Each vote changes its owner on its own host, and
 * consensus compares the logs. The program that runs a server hands in its settings, engine and member as a
 * {@link Host}.
 */
export { runTakeover } from "./agent/run.ts";
export type { Base, Cutover, Launch } from "./agent/stage-file.ts";
export type { Files } from "./durable-files.ts";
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
export type { CommandOptions } from "./operator/command-session.ts";
export { Commands } from "./operator/commands.ts";
export type { HostPort, Settings } from "./settings.ts";
export { TakeoverError, type TakeoverErrorCode } from "./takeover-error.ts";
