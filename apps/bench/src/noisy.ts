/** `noisy`: the latency of quiet clients while another client floods the leader. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { type Client, connect } from "@rookery/client";
import { removeDirectory } from "@rookery/testkit/cleanup";
import { readFlags, someOf, text, whether, wholeNumber } from "@rookery/testkit/flags";
import type { Address } from "./arguments.ts";
import type { FloodJob } from "./flood-worker.ts";
import { FLOODS, type FloodName, LIST_PATHS, NOISY_PATH } from "./floods.ts";
import { Histogram } from "./histogram.ts";
import { describeMachine, machine } from "./machine.ts";
import { makeDirectory } from "./processes.ts";
import { progress } from "./progress.ts";
import { modesOf, rookery, type Server, type Subject, startServers, untilLed, zookeeper } from "./servers.ts";

export const NOISY_FLAGS = {
  floods: someOf("kinds of flood", Object.keys(FLOODS)),
  sides: someOf("servers to measure", ["zookeeper", "rookery"]),
  seconds: wholeNumber("measured for each flood", 15, 1, 600),
  warm: wholeNumber("seconds of each flood before that", 10, 0, 600),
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
  /** The 99th percentiles in milliseconds, in the order of {@link COLUMNS}. */
  readonly p99Ms: readonly number[];
}

const COLUMNS = ["leader read", "leader write", "follower read", "follower write", "all"];

export async function noisy(words: readonly string[]): Promise<number> {
  const options = readFlags(words, NOISY_FLAGS);
  const measured: Measured[] = [];
  for (const side of options.sides) {
    const subject = side === "rookery" ? rookery() : await zookeeper(options.heap ?? "1000m");
    measured.push(...(await measure(subject, options)));
  }
  process.stdout.write(
    options.json ? `${JSON.stringify({ machine: machine(), columns: COLUMNS, measured })}\n` : table(measured),
  );
  return 0;
}

function table(measured: readonly Measured[]): string {
  const row = (name: string, cells: readonly string[]) =>
    `${name.padEnd(32)}${cells.map((cell) => cell.padStart(16)).join("")}\n`;
  let text = `\n${row("p99 of quiet clients (ms)", [...COLUMNS, "flood, per s"])}`;
  for (const name of new Set(measured.map(({ flood }) => flood))) {
    text += `${name}: ${FLOODS[name].about}\n`;
    for (const { subject, p99Ms, floodPerSecond } of measured.filter(({ flood }) => flood === name))
      text += row(`  ${subject}`, [...p99Ms.map((ms) => ms.toFixed(1)), floodPerSecond.toFixed(0)]);
  }
  return `${text}\nThree servers; the flood goes to the leader. A failed request counts as ${FAILED_MS} ms.\n${describeMachine()}\n`;
}

async function measure(subject: Subject, options: Options): Promise<Measured[]> {
  const directory = makeDirectory(options.data);
  let servers: readonly Server[] = [];
  try {
    progress(`starting ${subject.name}`);
    servers = await startServers(subject, directory, 3);
    await prepare(await serverThatIs("leader", servers), options.floods.includes("lists") ? options.children : 0);
    const measured: Measured[] = [];
    for (const flood of options.floods as readonly FloodName[]) {
      progress(`${subject.name}: ${flood}`);
      await untilLed(servers);
      measured.push({ subject: subject.name, flood, ...(await beside(flood, servers, options)) });
    }
    return measured;
  } finally {
    await Promise.all(servers.map(({ process }) => process.kill()));
    removeDirectory(directory);
  }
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

async function beside(name: FloodName, servers: readonly Server[], { warm, seconds }: Options) {
  const [leader, follower] = [await serverThatIs("leader", servers), await serverThatIs("follower", servers)];
  // Reads and writes have their own sessions, since a read waits for its session's write.
  const quiet = await Promise.all([leader, leader, follower, follower].map(connectTo));
  const job: FloodJob = { name, server: leader, answered: new Int32Array(new SharedArrayBuffer(4)) };
  const worker = new Worker(new URL("flood-worker.js", import.meta.url), { workerData: job });
  const failed = once(worker, "error").then(([error]) => Promise.reject(error));
  const run = async () => {
    await once(worker, "message");
    await sleep(warm * 1000);
    const before = Atomics.load(job.answered, 0);
    const all = new Histogram();
    const [after, ...p99Ms] = await Promise.all([
      sleep(seconds * 1000).then(() => Atomics.load(job.answered, 0)),
      ...quiet.map((zk, at) => p99Of(zk, at % 2 === 1, seconds, all)),
    ]);
    return { floodPerSecond: (after - before) / seconds, p99Ms: [...p99Ms, all.percentileUs(0.99) / 1000] };
  };
  try {
    return await Promise.race([run(), failed]);
  } finally {
    await worker.terminate();
    await Promise.all(quiet.map((zk) => zk.close()));
  }
}

/** @param all - Also gets every latency. */
async function p99Of(zk: Client, isWriter: boolean, seconds: number, all: Histogram): Promise<number> {
  const latency = new Histogram();
  const record = (ms: number) => {
    latency.record(ms);
    all.record(ms);
  };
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
  return latency.percentileUs(0.99) / 1000;
}
