/** Injects faults into an ensemble. `../schedule.ts` describes each kind. */
import type { Fault, FaultKind } from "../schedule.ts";
import * as disk from "./disk.ts";
import { type Active, type FaultContext, type Injection, injectionOf } from "./injection.ts";
import * as load from "./load.ts";
import * as network from "./network.ts";
import * as processes from "./process.ts";

type Inject = (injection: Injection) => Active | Promise<Active>;
type InjectInto = (injection: Injection, server: number) => Active | Promise<Active>;

const FAULTS: Readonly<Record<FaultKind, Inject>> = {
  "kill-leader": onLeader(processes.kill),
  "kill-follower": onFollower(processes.kill),
  "kill-all": processes.killAll,
  "kill-all-flushing": disk.killAllWhileFlushing,
  "hunt-leaders": untilDone(processes.huntLeaders),
  "pause-leader": onLeader(processes.pause),
  "pause-leader-long": onLeader(processes.pause),
  "pause-follower": onFollower(processes.pause),
  "pause-follower-long": onFollower(processes.pause),
  "pause-all": processes.pauseAll,
  "pause-all-short": processes.pauseAllBriefly,
  stutter: processes.stutter,
  "rolling-restart": untilDone(processes.rollingRestart),
  "clock-jump": processes.jumpClock,
  "isolate-leader": onLeader(network.isolate),
  "isolate-follower": onFollower(network.isolate),
  "mute-leader": network.muteLeader,
  "deafen-leader": network.deafenLeader,
  "cut-link": network.cutLink,
  "one-way-link": network.cutOneWay,
  "three-of-five": network.leaveThreeOfFive,
  "flap-links": untilDone(network.flapLinks),
  "reset-links": network.resetLinks,
  "slow-links": network.slowLinks,
  "narrow-links": network.narrowLinks,
  "wrong-mtu": network.halfBreakLinks,
  "slow-server-links": network.halfBreakLinks,
  "stalled-connections": network.stallUnderLoad,
  "slow-names": network.slowNames,
  "power-cut-all": (injection) => disk.cutPower(injection, injection.all),
  "power-cut-leader": (injection) => disk.cutPower(injection, [injection.leader]),
  "touch-restart": untilDone(disk.touchAndEnd),
  "touch-kill": untilDone(disk.touchAndEnd),
  "touch-power-cut": untilDone(disk.touchAndEnd),
  "full-disk": disk.fillDisk,
  "full-disk-leader": disk.fillLeadersDisk,
  "hung-disk-leader": onLeader(disk.hangDisk),
  "hung-disk-follower": onFollower(disk.hangDisk),
  "slow-disk": disk.slowDisk,
  "failing-disk": disk.failDisk,
  "old-disk": onFollower(disk.putBackDisk),
  "wipe-majority": disk.wipeMajority,
  "many-writes": untilDone(load.writeMany),
  "large-writes": untilDone(load.writeLarge),
  "noisy-neighbours": untilDone(load.makeNoise),
  "dying-crowd": load.endCrowd,
};

/** Begins a fault. Resolves when it is on. */
export async function begin(fault: Fault, context: FaultContext): Promise<Active> {
  return FAULTS[fault.kind](await injectionOf(fault, context));
}

function onLeader(inject: InjectInto): Inject {
  return (injection) => inject(injection, injection.leader);
}

function onFollower(inject: InjectInto): Inject {
  return (injection) => inject(injection, injection.follower);
}

/** For a fault that is on at once, and has healed when its function resolves. */
function untilDone(act: (injection: Injection) => Promise<void>): Inject {
  return (injection) => ({ detail: injection.fault.kind, healed: act(injection) });
}
