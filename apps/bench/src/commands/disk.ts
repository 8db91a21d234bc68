/** `disk`: random writes to a large tree, on a disk like a cloud's network volume, and the restart after a kill. */
import { readFlags, seconds, wholeNumber } from "@rookery/testkit/flags";
import { type Generator, generate, xorshift } from "../load/generator.ts";
import { ageTree, fillTree, type LargeTree, scatteredWrites } from "../load/large-tree.ts";
import type { Reading } from "../measure/figures.ts";
import {
  CPU,
  fromFreshStarts,
  inRandomOrder,
  type Loaded,
  measurePairs,
  P50,
  PAIR_FLAGS,
  RATE,
} from "../measure/pairs.ts";
import { peersFlag, peersOf } from "../peers/peers.ts";
import { type Server, type Subject, startStandalone, untilAnswered } from "../peers/servers.ts";
import { progress } from "../report/progress.ts";
import { count, printFigures } from "../report/table.ts";
import { makeDirectory } from "../system/processes.ts";
import { type DiskLimits, NO_LIMITS, SlowDisk } from "../system/slow-disk.ts";
import { Usage } from "../system/usage.ts";

export const DISK_FLAGS = {
  peers: peersFlag(),
  znodes: wholeNumber("znodes", 1_000_000, 1, 100_000_000),
  size: wholeNumber("bytes of a value", 200, 0, 1_000_000),
  iops: wholeNumber("reads and writes a second of each disk; 0: no limit", 3000, 0, 1_000_000),
  bandwidth: wholeNumber("its MB a second; 0: no limit", 125, 0, 100_000),
  latency: wholeNumber("microseconds that each of its requests takes at least", 700, 0, 100_000),
  ...PAIR_FLAGS,
  seconds: seconds("seconds that count, for each system, load and start", 20, 1),
};
type Options = ReturnType<typeof readFlags<typeof DISK_FLAGS>>;

/** A slice must have several of Rookery's state commits and one of ZooKeeper's snapshots, which set the pace. */
const LOAD = { connections: 32, sliceMs: 5000 };
export const FULL_SPEED = { ...LOAD, name: "slow disk, full speed", depth: 16, quantities: [RATE, CPU] };
/** A paced connection keeps sending during a pause. */
const PACED = { ...LOAD, name: "slow disk, 5,000 writes a second", depth: 160, rate: 5000, quantities: [RATE, P50] };
/** So much of the tree is overwritten first, which fragments the files as a long life does. */
const AGED_SHARE = 0.2;

export async function disk(words: readonly string[]): Promise<number> {
  const options = readFlags(words, DISK_FLAGS);
  const peers = await peersOf(options.peers, "3g");
  const figures = await fromFreshStarts(options.starts, () => measureDisk(peers, [FULL_SPEED, PACED], options));
  printFigures(peers, figures, options.json);
  return 0;
}

/** One fresh start of a standalone server of each subject, on a disk of its own. */
export async function measureDisk(
  subjects: readonly Subject[],
  loads: readonly (typeof FULL_SPEED)[],
  options: Options,
) {
  const limits = { latencyUs: options.latency, iops: options.iops, megabytesPerSecond: options.bandwidth };
  const sites = subjects.map((subject) => new Site(subject, options.data));
  try {
    await inRandomOrder(sites, (site) => site.fill(options, limits));
    const readings: Reading[] = [];
    for (const [stream, load] of loads.entries()) {
      const writes = (at: number) => scatteredWrites(options, xorshift(stream * load.connections + at));
      const generators = await Promise.all(sites.map(({ server }) => generate([server.address], load, writes)));
      const loaded = sites.map((site, at) => site.loadedBy(generators[at] as Generator));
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

class Site {
  readonly #subject: Subject;
  readonly #disk: SlowDisk;
  #server: Server | undefined;

  /** @throws NotRun */
  constructor(subject: Subject, data: string | undefined) {
    this.#subject = subject;
    this.#disk = new SlowDisk(makeDirectory(data));
    // ZooKeeper's tree is in its heap. Rookery's is in the page cache, from which some machines evict idle pages.
    this.#disk.pin();
  }

  get server(): Server {
    return this.#server as Server;
  }

  /** The server stands still between its slices. It would else write its backlog in time that does not count. */
  loadedBy(generator: Generator): Loaded {
    const slice = (ms: number) => {
      this.signal("SIGCONT");
      return generator.slice(ms).finally(() => this.signal("SIGSTOP"));
    };
    return { usage: new Usage(() => [this.server.process.pid]), slice };
  }

  signal(name: NodeJS.Signals): void {
    process.kill(this.server.process.pid, name);
  }

  /** The disk gets its limits afterwards. */
  async fill(tree: LargeTree, limits: DiskLimits): Promise<void> {
    await this.restart();
    progress(`filling ${this.#subject.name} with ${count(tree.znodes)} znodes`);
    await fillTree(this.server.address, tree);
    await ageTree(this.server.address, tree, Math.ceil(tree.znodes * AGED_SHARE));
    await this.#disk.untilQuiet();
    this.#disk.limit(limits);
  }

  /** Resolves to the seconds until the first reply. */
  async restart(): Promise<number> {
    await this.#server?.process.kill();
    this.#server = await startStandalone(this.#subject, this.#disk.directory);
    await untilAnswered(this.#server, "/");
    return (performance.now() - this.#server.startedAt) / 1000;
  }

  async remove(): Promise<void> {
    // A killed process ends only when its writes are done.
    this.#disk.limit(NO_LIMITS);
    await this.#server?.process.kill();
    this.#disk.remove();
  }
}
