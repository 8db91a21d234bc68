/** `noisy`: the latency of quiet clients while another client floods the leader. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { type Client, connect } from "@rookery/client";
import { readFlags, someOf, text, whether, wholeNumber } from "@rookery/testkit/flags";
import type { Address } from "./arguments.ts";
import type { FloodJob } from "./flood-worker.ts";
import { FLOODS, type FloodName, LIST_PATHS, NOISY_PATH } from "./floods.ts";
import { Histogram } from "./histogram.ts";
import { describeMachine, machine } from "./machine.ts";
import type { Peer } from "./peer.ts";
import { peerOf } from "./peers.ts";
import { progress } from "./progress.ts";
import { modesOf, type Server, untilLed } from "./servers.ts";
import { inTurn, withSides, writeBack } from "./turns.ts";
import { type WarmUp, WINDOW_SECONDS, warmUp, warmUpCell } from "./warm-up.ts";

export const NOISY_FLAGS = {
  floods: someOf("kinds of flood", Object.keys(FLOODS)),
  sides: someOf("servers to measure", ["zookeeper", "rookery"]),
  rounds: wholeNumber("runs of each flood on each side", 4, 1, 99),
  seconds: wholeNumber("measured in each run", 4, 1, 600),
  warm: wholeNumber("seconds of each run before that", 1, 0, 600),
  steady: wholeNumber("longest warm-up of a side for a flood; it ends when throughput is steady", 60, 0, 600),
  children: wholeNumber("of each long directory", 50_000, 1, 1_000_000),
  heap: text("ZooKeeper's -Xmx (1000m, as zkServer.sh)", "size"),
  data: text("directory for the servers' data (the system's temporary directory)", "directory"),
  json: whether("print one JSON line instead of a table"),
};
type Options = ReturnType<typeof readFlags<typeof NOISY_FLAGS>>;

const QUIET_PATH = "/quiet";
/** A quiet client sends a request at this interval, whether or not the last one has been answered. */
const QUIET_MS = 20;
/** A request that fails, or takes longer, counts with this many milliseconds. */
const FAILED_MS = 10_000;

interface Measured {
  readonly subject: string;
  readonly flood: FloodName;
  readonly floodPerSecond: number;
  readonly warmUp: WarmUp;
  /** The 99th percentiles in milliseconds, in the order of {@link COLUMNS}. */
  readonly p99Ms: readonly number[];
}

interface Side {
  readonly peer: Peer;
  readonly servers: readonly Server[];
}

/** Runs the quiet clients for so many seconds, and resolves with the flood's requests a second. `latencies` has one histogram per column. */
type Window = (seconds: number, latencies?: readonly Histogram[]) => Promise<number>;

const COLUMNS = ["leader read", "leader write", "follower read", "follower write", "all"];

export async function noisy(words: readonly string[]): Promise<number> {
  const options = readFlags(words, NOISY_FLAGS);
  const peers: Record<string, Peer> = {};
  for (const side of options.sides) peers[side] = await peerOf(side, options.heap ?? "1000m");
  const measured = await withSides(peers, 3, options.data, async (sides) => {
    for (const { servers } of sides)
      await prepare(await serverThatIs("leader", servers), options.floods.includes("lists") ? options.children : 0);
    const all: Measured[] = [];
    for (const flood of options.floods as readonly FloodName[]) all.push(...(await measure(flood, sides, options)));
    return all;
  });
  process.stdout.write(
    options.json ? `${JSON.stringify({ machine: machine(), columns: COLUMNS, measured })}\n` : table(measured),
  );
  return 0;
}

function table(measured: readonly Measured[]): string {
  const row = (name: string, cells: readonly string[]) =>
    `${name.padEnd(32)}${cells.map((cell) => cell.padStart(16)).join("")}\n`;
  let text = `\n${row("p99 of quiet clients (ms)", [...COLUMNS, "flood, per s", "warm-up, s"])}`;
  for (const name of new Set(measured.map(({ flood }) => flood))) {
    text += `${name}: ${FLOODS[name].about}\n`;
    for (const { subject, p99Ms, floodPerSecond, warmUp } of measured.filter(({ flood }) => flood === name))
      text += row(`  ${subject}`, [...p99Ms.map((ms) => ms.toFixed(1)), floodPerSecond.toFixed(0), warmUpCell(warmUp)]);
  }
  return `${text}\nThree servers; the flood goes to the leader. A failed request counts as ${FAILED_MS} ms.\n${describeMachine()}\n`;
}

/** The sides take turns, so that a slow minute of the machine falls on both. The percentiles are over all rounds. */
async function measure(flood: FloodName, sides: readonly Side[], options: Options): Promise<Measured[]> {
  const results = [];
  for (const { peer, servers } of sides) {
    progress(`${flood}, ${peer.name}, warming up until the flood's throughput is steady`);
    const warmed = await beside(flood, servers, (window) =>
      warmUp(() => window(WINDOW_SECONDS), "cold", options.steady),
    );
    results.push({ peer, servers, warmed, floodPerSecond: 0, latencies: COLUMNS.map(() => new Histogram()) });
  }
  for (let round = 1; round <= options.rounds; round++) {
    for (const result of inTurn(results, round)) {
      progress(`${flood}, ${result.peer.name}, round ${round} of ${options.rounds}`);
      await writeBack();
      await beside(flood, result.servers, async (window) => {
        await window(options.warm);
        result.floodPerSecond += (await window(options.seconds, result.latencies)) / options.rounds;
      });
    }
  }
  return results.map(({ peer, warmed, floodPerSecond, latencies }) => ({
    subject: peer.name,
    flood,
    floodPerSecond,
    warmUp: warmed,
    p99Ms: latencies.map((latency) => latency.percentileUs(0.99) / 1000),
  }));
}

async function serverThatIs(mode: string, servers: readonly Server[]): Promise<Address> {
  const server = servers[(await modesOf(servers)).indexOf(mode)];
  if (server === undefined) throw new Error(`no server is a ${mode}`);
  return server.address;
}

function connectTo({ host, port }: Address): Promise<Client> {
  return connect(`${host}:${port}`);
}

async function prepare(server: Address, children: number): Promise<void> {
  await using zk = await connectTo(server);
  for (const path of [QUIET_PATH, NOISY_PATH, ...LIST_PATHS]) await zk.create(path);
  for (const path of LIST_PATHS) {
    for (let from = 0; from < children; from += 1000) {
      const multi = zk.transaction();
      for (let n = from; n < Math.min(children, from + 1000); n++) multi.create(`${path}/item-${n}`);
      await multi.commit();
    }
  }
}

/** Floods the leader until `use` has ended. */
async function beside<T>(name: FloodName, servers: readonly Server[], use: (window: Window) => Promise<T>): Promise<T> {
  await untilLed(servers);
  const [leader, follower] = [await serverThatIs("leader", servers), await serverThatIs("follower", servers)];
  // Reads and writes have their own sessions, since a read waits for its session's write.
  const quiet = await Promise.all([leader, leader, follower, follower].map(connectTo));
  const job: FloodJob = { name, server: leader, answered: new Int32Array(new SharedArrayBuffer(4)) };
  const worker = new Worker(new URL("flood-worker.js", import.meta.url), { workerData: job });
  const failed = once(worker, "error").then(([error]) => Promise.reject(error));
  const window: Window = async (seconds, latencies) => {
    const before = Atomics.load(job.answered, 0);
    const [after] = await Promise.all([
      sleep(seconds * 1000).then(() => Atomics.load(job.answered, 0)),
      ...quiet.map((zk, at) =>
        sendQuietly(zk, at % 2 === 1, seconds, (ms) => {
          latencies?.[at]?.record(ms);
          latencies?.at(-1)?.record(ms);
        }),
      ),
    ]);
    return (after - before) / seconds;
  };
  try {
    return await Promise.race([once(worker, "message").then(() => use(window)), failed]);
  } finally {
    await worker.terminate();
    await Promise.all(quiet.map((zk) => zk.close()));
  }
}

async function sendQuietly(
  zk: Client,
  isWriter: boolean,
  seconds: number,
  record: (ms: number) => void,
): Promise<void> {
  const limits = { timeoutMs: FAILED_MS };
  const calls: Promise<void>[] = [];
  for (const until = performance.now() + seconds * 1000; performance.now() < until; await sleep(QUIET_MS)) {
    const from = performance.now();
    const call = isWriter ? zk.set(QUIET_PATH, "x", limits) : zk.get(QUIET_PATH, limits);
    calls.push(
      call.then(
        () => record(performance.now() - from),
        () => record(FAILED_MS),
      ),
    );
  }
  await Promise.all(calls);
}
