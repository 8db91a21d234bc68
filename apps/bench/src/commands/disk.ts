/** `disk`: random writes to a large tree, on a disk like a cloud's network volume, and the restart after a kill. */
import { readFlags, seconds, wholeNumber } from "@rookery/testkit/flags";
import { type Generator, generate, xorshift } from "../load/generator.ts";
import { scatteredWrites } from "../load/large-tree.ts";
import type { Reading } from "../measure/figures.ts";
import { CPU, fromFreshStarts, inRandomOrder, measurePairs, P50, PAIR_FLAGS, RATE } from "../measure/pairs.ts";
import { DiskSite } from "../peers/disk-site.ts";
import { peersFlag, peersOf } from "../peers/peers.ts";
import type { Subject } from "../peers/servers.ts";
import { printFigures } from "../report/table.ts";
import type { DiskLimits } from "../system/slow-disk.ts";
import { measureBeyondMemory } from "./beyond-memory.ts";

export const DISK_FLAGS = {
  peers: peersFlag(),
  znodes: wholeNumber("znodes", 1_000_000, 1, 100_000_000),
  size: wholeNumber("bytes of a value", 200, 0, 1_000_000),
  iops: wholeNumber("reads and writes a second of each disk; 0: no limit", 3000, 0, 1_000_000),
  bandwidth: wholeNumber("its MB a second; 0: no limit", 125, 0, 100_000),
  latency: wholeNumber("microseconds that each of its requests takes at least", 700, 0, 100_000),
  memory: wholeNumber(
    "MiB of each server with its page cache, for a tree larger than that; 0: no limit",
    0,
    0,
    2 ** 20,
  ),
  ...PAIR_FLAGS,
  seconds: seconds("seconds that count, for each system, load and start", 20, 1),
};
type Options = ReturnType<typeof readFlags<typeof DISK_FLAGS>>;

/** A slice must have several of Rookery's state commits and one of ZooKeeper's snapshots, which set the pace. */
const LOAD = { connections: 32, sliceMs: 5000 };
export const FULL_SPEED = { ...LOAD, name: "slow disk, full speed", depth: 16, quantities: [RATE, CPU] };
/** A paced connection keeps sending during a pause. */
const PACED = { ...LOAD, name: "slow disk, 5,000 writes a second", depth: 160, rate: 5000, quantities: [RATE, P50] };

export async function disk(words: readonly string[]): Promise<number> {
  const options = readFlags(words, DISK_FLAGS);
  const peers = await peersOf(options.peers, "3g");
  const figures = await fromFreshStarts(options.starts, () =>
    options.memory > 0
      ? measureBeyondMemory(peers, limitsOf(options), options)
      : measureDisk(peers, [FULL_SPEED, PACED], options),
  );
  printFigures(peers, figures, options.json);
  return 0;
}

/** One fresh start of a standalone server of each subject, on a disk of its own. */
export async function measureDisk(
  subjects: readonly Subject[],
  loads: readonly (typeof FULL_SPEED)[],
  options: Options,
) {
  const sites = subjects.map((subject) => new DiskSite(subject, options.data));
  try {
    // ZooKeeper's tree is in its heap. Rookery's is in the page cache, from which some machines evict idle pages.
    for (const site of sites) site.disk.pin();
    await inRandomOrder(sites, (site) => site.fill(options, limitsOf(options)));
    const readings: Reading[] = [];
    for (const [stream, load] of loads.entries()) {
      const writes = (at: number) => scatteredWrites(options, xorshift(stream * load.connections + at));
      const generators = await Promise.all(sites.map(({ server }) => generate([server.address], load, writes)));
      const loaded = sites.map((site, at) => site.loadedBy((generators[at] as Generator).slice));
      readings.push(...(await measurePairs(load, loaded, options)));
      for (const site of sites) site.signal("SIGCONT");
      await Promise.all(generators.map((generator) => generator[Symbol.asyncDispose]()));
    }
    const values = await inRandomOrder(sites, (site) => site.restart());
    return readings.concat({ name: "slow disk, restart after a kill", unit: "first reply, s", better: "less", values });
  } finally {
    for (const site of sites) await site.remove();
  }
}

function limitsOf({ latency, iops, bandwidth }: Options): DiskLimits {
  return { latencyUs: latency, iops, megabytesPerSecond: bandwidth };
}
