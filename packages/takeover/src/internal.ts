/** For the `rookery` command, and the pure core for the simulator. It has no compatibility guarantee. */

export { importBase } from "./agent/initial-import.ts";
export { openPeerProbe } from "./agent/peer-probe.ts";
export { rejoinTakeover } from "./agent/rejoin.ts";
export { finishHere, giveBackHere } from "./agent/run.ts";
export { readRecord, type Stage, type TakeoverRecord } from "./agent/stage-file.ts";
export type { Answer, Command, Status, View } from "./control-messages.ts";
export { CONTROL_PATH } from "./control-messages.ts";
export { AgentState } from "./core/agent-state.ts";
export { planGo, planReturn, type Survey } from "./core/commands.ts";
export { type Effect, type Event, type Machine, machineOf, step, type Task } from "./core/machine.ts";
export type { Call, Operations } from "./core/operations.ts";
export { remedyOf } from "./core/remedies.ts";
export { finishStopped, giveBackStopped, serve } from "./core/stages.ts";
export { REAL_FILES } from "./durable-files.ts";
export { type ObserverHost, observe } from "./observer/observe.ts";
export { checkPeers } from "./operator/check-peers.ts";
export { check } from "./operator/commands.ts";
export { hex } from "./takeover-error.ts";
export { serversOn } from "./zookeeper/processes.ts";
export { oldServer } from "./zookeeper/server-control.ts";
