/** The steps of each scenario. A scenario begins with servers that have the tree, on disks that have their limits. */
import type { LargeTree } from "../load/large-tree.ts";
import { modesOf } from "../peers/servers.ts";
import type { DiskLimits } from "../system/slow-disk.ts";
import { type Phase, runPhase, untilWritten } from "./phase.ts";
import type { Step } from "./results.ts";
import type { Machine, Site } from "./site.ts";

export interface Setup extends Pick<Phase, "seconds" | "connections" | "depth"> {
  readonly tree: LargeTree;
  readonly limits: DiskLimits;
  readonly rates: readonly number[];
}

export interface Scenario {
  /** What it has unless a flag says otherwise. */
  readonly defaults: {
    readonly peers: string;
    readonly servers: number;
    readonly memoryMib: number;
    readonly rates: readonly number[];
  };
  run(site: Site, setup: Setup): AsyncGenerator<Step>;
}

/** The slow follower has this share of the others' IOPS. */
const FOLLOWER_IOPS_SHARE = 1 / 3;

export const SCENARIOS = {
  writes: { defaults: { peers: "zookeeper,rookery", servers: 1, memoryMib: 0, rates: [1000, 5000, 0] }, run: writes },
  follower: { defaults: { peers: "rookery", servers: 3, memoryMib: 0, rates: [5000, 0] }, run: slowFollower },
  cold: { defaults: { peers: "rookery", servers: 1, memoryMib: 256, rates: [0] }, run: cold },
} satisfies Record<string, Scenario>;

async function* writes(site: Site, setup: Setup): AsyncGenerator<Step> {
  yield* writePhases(site, setup, "writes");
  await site.kill();
  yield await restart(site, "restart after a kill");
}

async function* slowFollower(site: Site, setup: Setup): AsyncGenerator<Step> {
  const modes = await modesOf(site.machines.map(({ server }) => server));
  const slow = site.machines[modes.indexOf("follower")];
  if (slow === undefined) throw new Error("there is no follower: see --servers");
  slow.disk.limit({ ...setup.limits, iops: setup.limits.iops * FOLLOWER_IOPS_SHARE });
  yield* writePhases(site, setup, "writes", slow);
}

/** The kill follows writes at once, so the restart has a log to replay. */
async function* cold(site: Site, setup: Setup): AsyncGenerator<Step> {
  yield* writePhases(site, setup, "writes before the kill");
  const disks = site.machines.map(({ disk }) => disk);
  await site.kill();
  for (const disk of disks) disk.evict();
  yield await restart(site, "cold restart");
  for (const [at, kind] of (["read", "write"] as const).entries()) {
    const phase = { ...setup, kind, rate: 0, seed: setup.rates.length + at };
    yield { name: `cold ${kind}s`, ...(await runPhase(site.machines, setup.tree, phase)) };
  }
}

async function* writePhases(site: Site, setup: Setup, name: string, slow?: Machine): AsyncGenerator<Step> {
  for (const [seed, rate] of setup.rates.entries()) {
    const result = await runPhase(site.machines, setup.tree, { ...setup, kind: "write", rate, seed }, slow);
    yield { name: `${name}, ${rate > 0 ? `${rate} a second` : "full speed"}`, ...result };
    if (slow === undefined) continue;
    const began = performance.now();
    await untilWritten(slow);
    yield { name: `the slow follower after phase ${seed + 1}`, firstWriteMs: performance.now() - began };
  }
}

async function restart(site: Site, name: string): Promise<Step> {
  const began = performance.now();
  await site.start();
  await untilWritten(site.machines[0] as Machine);
  return { name, firstWriteMs: performance.now() - began };
}
