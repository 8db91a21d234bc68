/**
 * Decides which faults come when. The schedule is drawn from a seed before the run, as data, so that it can be printed
 * and repeated.
 */
import { stream } from "@rookery/stage/chance";

export interface KindRules {
  readonly about: string;
  /** Only faults of different areas may happen at the same time. */
  readonly area: "process" | "network" | "disk" | "clock" | "load";
  /** The shortest and the longest duration in seconds. 0 for faults that have no duration of their own. */
  readonly lasts: readonly [number, number];
  /** A majority stays healthy and connected throughout, so writes must resume soon. */
  readonly majorityIsHealthy?: true;
  /** No other fault may happen at the same time, since what is checked during this one would not hold then. */
  readonly alone?: true;
  /** How many voters the fault needs. */
  readonly voters?: number;
}

export const FAULT_KINDS = {
  "kill-leader": { about: "SIGKILL, started again later", area: "process", lasts: [1, 4] },
  "kill-follower": { about: "SIGKILL, started again later", area: "process", lasts: [1, 4] },
  "kill-all": { about: "SIGKILL to all at once", area: "process", lasts: [0.5, 2] },
  "kill-all-flushing": {
    about: "SIGKILL to all at once, while the segments of their logs lag behind the side files",
    area: "process",
    lasts: [3.5, 4],
    alone: true,
  },
  "power-cut-all": {
    about: "all servers lose power, and what they had not flushed",
    area: "disk",
    lasts: [0.5, 2],
    alone: true,
  },
  "power-cut-leader": {
    about: "the leader loses power, and what it had not flushed",
    area: "disk",
    lasts: [1, 4],
    alone: true,
  },
  "hunt-leaders": {
    about: "SIGKILL to one leader after another, each started again at once",
    area: "process",
    lasts: [6, 8],
  },
  "pause-leader": { about: "SIGSTOP, longer than an election takes", area: "process", lasts: [3.5, 4.5] },
  "pause-leader-long": { about: "SIGSTOP, longer than sessions live", area: "process", lasts: [9, 10] },
  "pause-all": { about: "SIGSTOP to all, longer than sessions live", area: "process", lasts: [9, 10], alone: true },
  "pause-all-short": {
    about: "SIGSTOP to all, so briefly that clients keep their connections",
    area: "process",
    lasts: [2.2, 2.6],
  },
  "pause-follower": { about: "SIGSTOP, longer than an election takes", area: "process", lasts: [3.5, 4.5] },
  "pause-follower-long": { about: "SIGSTOP, longer than sessions live", area: "process", lasts: [9, 10] },
  stutter: { about: "one server runs a tenth of the time", area: "process", lasts: [4, 6] },
  "rolling-restart": {
    about: "SIGTERM, each server in turn once the last one serves again",
    area: "process",
    lasts: [0, 0],
  },
  "isolate-leader": { about: "nothing between the leader and the others", area: "network", lasts: [4, 8] },
  "isolate-follower": { about: "nothing between a follower and the others", area: "network", lasts: [4, 8] },
  "mute-leader": { about: "nothing from the leader reaches the others", area: "network", lasts: [4, 8] },
  "deafen-leader": { about: "nothing from the others reaches the leader", area: "network", lasts: [4, 8] },
  "cut-link": { about: "nothing between two servers", area: "network", lasts: [4, 8] },
  "one-way-link": { about: "nothing from one server to another", area: "network", lasts: [4, 8] },
  "flap-links": {
    about: "links between random servers are cut for less than a second",
    area: "network",
    lasts: [4, 8],
  },
  "reset-links": { about: "all connections between servers break", area: "network", lasts: [0, 0] },
  "slow-links": { about: "20 to 150 ms between all servers", area: "network", lasts: [4, 8] },
  "narrow-links": {
    about: "1 MB per second between two servers, while clients write large values",
    area: "network",
    lasts: [11, 12],
    majorityIsHealthy: true,
  },
  "wrong-mtu": {
    about: "one server's connections stall at their first write of more than 1,400 bytes",
    area: "network",
    lasts: [16, 18],
    alone: true,
  },
  "slow-server-links": {
    about: "50 KB per second to and from one server, while clients write more than that",
    area: "network",
    lasts: [11, 12],
    alone: true,
  },
  "stalled-connections": {
    about: "single connections of the leader stall, while clients write large values and count them",
    area: "network",
    lasts: [11, 12],
    alone: true,
  },
  "three-of-five": {
    about: "three voters reach each other, the two others one of them each",
    area: "network",
    lasts: [11, 12],
    majorityIsHealthy: true,
    voters: 5,
  },
  "slow-names": {
    about: "a follower starts again while each look-up of a name takes 4 s",
    area: "network",
    lasts: [11, 12],
    majorityIsHealthy: true,
    alone: true,
  },
  "full-disk": { about: "no space left for one server", area: "disk", lasts: [3, 6] },
  "full-disk-leader": {
    about: "no space left for the leader, which goes on running",
    area: "disk",
    lasts: [11, 12],
    majorityIsHealthy: true,
    alone: true,
  },
  "hung-disk-leader": {
    about: "no write or flush of the leader's returns",
    area: "disk",
    lasts: [11, 12],
    majorityIsHealthy: true,
    alone: true,
  },
  "hung-disk-follower": {
    about: "no write or flush of a follower's returns",
    area: "disk",
    lasts: [11, 12],
    majorityIsHealthy: true,
    alone: true,
  },
  "old-disk": {
    about: "a follower's disk is put back to an older day, after it had been replaced",
    area: "disk",
    lasts: [8, 10],
    majorityIsHealthy: true,
    alone: true,
  },
  "touch-restart": {
    about: "files of all logs are deleted, replaced, copied or truncated, and all servers get SIGTERM at once",
    area: "disk",
    lasts: [0.5, 1],
    alone: true,
  },
  "touch-kill": {
    about: "files of all logs are touched, and SIGKILL follows the repair",
    area: "disk",
    lasts: [3, 3.5],
    alone: true,
  },
  "touch-power-cut": {
    about: "files of all logs are touched, and a power cut follows the repair",
    area: "disk",
    lasts: [3, 3.5],
    alone: true,
  },
  "slow-disk": { about: "one server's disk takes 30 ms more a write", area: "disk", lasts: [4, 6] },
  "failing-disk": { about: "one server's disk fails to flush", area: "disk", lasts: [2, 3] },
  "wipe-majority": { about: "a majority loses its data, which no ensemble survives", area: "disk", lasts: [5, 8] },
  "clock-jump": { about: "one server's clock jumps by hours", area: "clock", lasts: [3, 6] },
  "many-writes": {
    about: "24 clients with 100 writes of 2 KB on their way each",
    area: "load",
    lasts: [11, 12],
    majorityIsHealthy: true,
  },
  "large-writes": {
    about: "40 clients that write 1 MB each at once, a few times",
    area: "load",
    lasts: [11, 12],
    majorityIsHealthy: true,
  },
  "dying-crowd": {
    about: "a session with 50,000 ephemerals ends",
    area: "load",
    lasts: [11, 12],
    majorityIsHealthy: true,
  },
  "noisy-neighbours": {
    about: "on each server, a client with 10 multis of 2,000 writes in flight beside a quiet one",
    area: "load",
    lasts: [11, 12],
    majorityIsHealthy: true,
    alone: true,
  },
} as const satisfies Readonly<Record<string, KindRules>>;

export type FaultKind = keyof typeof FAULT_KINDS;

/** The faults that an ensemble has to survive: all kinds except those that exist only to demonstrate a failed run. */
export const SURVIVABLE_KINDS = (Object.keys(FAULT_KINDS) as FaultKind[]).filter((kind) => kind !== "wipe-majority");

/** The faults that a standalone server gets. */
export const STANDALONE_KINDS: readonly FaultKind[] = [
  "kill-all",
  "pause-all",
  "pause-all-short",
  "stutter",
  "rolling-restart",
  "touch-restart",
  "touch-kill",
  "touch-power-cut",
];

export interface Fault {
  readonly kind: FaultKind;
  /** When the fault begins, in seconds after the beginning of the load. */
  readonly at: number;
  /** Duration in seconds. 0 for faults that have no duration of their own. */
  readonly lasts: number;
  /** Seeds what is decided only when the fault begins, such as which follower or which link it hits. */
  readonly pick: number;
}

/** The fault-free time at the beginning, in seconds, so that there is data to lose. */
const CALM_BEFORE = 4;
/** Time to recover between two faults, in seconds. With less, a run would only ever show elections. */
const BETWEEN: readonly [number, number] = [4, 8];
const OVERLAP_PROBABILITY = 0.2;

/**
 * Every kind comes once, in random order, before any comes again. Now and then a fault begins while the last one is
 * still on.
 *
 * @param kinds - The kinds that are possible here. At least one.
 * @param seconds - Duration of the load. All faults end before the load does.
 */
export function schedule(seed: number, kinds: readonly FaultKind[], seconds: number): readonly Fault[] {
  const chance = stream(seed, "schedule");
  const faults: Fault[] = [];
  let waiting: FaultKind[] = [];
  let at = CALM_BEFORE;
  let lastOverlaps = false;
  for (;;) {
    if (waiting.length === 0) waiting = chance.shuffled(kinds);
    const kind = waiting.shift() as FaultKind;
    const [least, most] = FAULT_KINDS[kind].lasts;
    const lasts = rounded(chance.uniform(least, most));
    const last: Fault | undefined = faults.at(-1);
    const draw = chance.happens(OVERLAP_PROBABILITY);
    const overlapped: Fault | undefined =
      draw && !lastOverlaps && last && mayOverlap(last.kind, kind) ? last : undefined;
    lastOverlaps = overlapped !== undefined;
    const begins = overlapped === undefined ? at : overlapped.at + overlapped.lasts / 2;
    if (begins + lasts + BETWEEN[0] > seconds) return faults;
    faults.push({ kind, at: rounded(begins), lasts, pick: chance.below(0x1_0000_0000) });
    at = Math.max(at, begins + lasts + chance.uniform(...BETWEEN));
  }
}

/** The schedule as the run prints it. */
export function describeSchedule(faults: readonly Fault[]): string {
  return faults
    .map(({ kind, at, lasts }) => {
      const until = lasts === 0 ? "" : ` for ${lasts.toFixed(1)} s`;
      return `  ${at.toFixed(1).padStart(6)} s  ${kind}${until}: ${FAULT_KINDS[kind].about}\n`;
    })
    .join("");
}

export function mayOverlap(a: FaultKind, b: FaultKind): boolean {
  const one: KindRules = FAULT_KINDS[a];
  const other: KindRules = FAULT_KINDS[b];
  return one.area !== other.area && one.alone !== true && other.alone !== true;
}

function rounded(seconds: number): number {
  return Math.round(seconds * 10) / 10;
}
