/** `memory`: how much of it a tree of a given size takes, and how long a restart with that tree does. */

import { removeDirectory } from "@rookery/testkit/cleanup";
import { readFlags, text, whether, wholeNumber } from "@rookery/testkit/flags";
import { NotRun } from "@rookery/testkit/process";
import { CHILDREN, fill, pathOf } from "../load/tree.ts";
import { type Resident, residentAfterRest } from "../measure/resident.ts";
import {
  rookery,
  type Server,
  type Subject,
  startStandalone,
  untilAnswered,
  untilOk,
  zookeeper,
} from "../peers/servers.ts";
import { amount, count, layOut, times, timesBetter } from "../report/comparison.ts";
import { progress } from "../report/progress.ts";
import { describeMachine, machine } from "../system/machine.ts";
import { makeDirectory } from "../system/processes.ts";

export const MEMORY_FLAGS = {
  nodes: wholeNumber("znodes", 1_000_000, 1, 100_000_000),
  size: wholeNumber("bytes of a value", 100, 0, 1_000_000),
  heap: text("ZooKeeper's -Xmx (1000m, as zkServer.sh)", "size"),
  "default-heap": whether("measure ZooKeeper a second time, with the heap the JVM chooses"),
  crash: whether("before the restart, kill the servers instead of asking them to stop"),
  data: text("directory for the servers' data (the system's temporary directory)", "directory"),
  json: whether("print one JSON line instead of a table"),
};

export interface Measured {
  readonly name: string;
  readonly createsPerSecond: number;
  readonly filled: Resident;
  readonly untilOkSeconds: number;
  readonly untilAnsweredSeconds: number;
  readonly restarted: Resident;
}

export async function memory(words: readonly string[]): Promise<number> {
  const options = readFlags(words, MEMORY_FLAGS);
  const subjects = [await zookeeper(options.heap ?? "1000m"), rookery()];
  if (options["default-heap"]) subjects.splice(1, 0, await zookeeper("default"));
  if (process.platform !== "linux") throw new NotRun("needs /proc");
  const measured: Measured[] = [];
  for (const subject of subjects) measured.push(await measure(subject, options));
  const { nodes, size, crash } = options;
  if (options.json) {
    process.stdout.write(`${JSON.stringify({ machine: machine(), settings: { nodes, size, crash }, measured })}\n`);
  } else {
    process.stdout.write(
      `\n${table(measured)}\n${count(nodes)} znodes of ${size} bytes, ${count(CHILDREN)} to a parent; ${crash ? "killed" : "stopped"} before the restart.\n${describeMachine()}\n`,
    );
  }
  return 0;
}

interface Tree {
  readonly nodes: number;
  readonly size: number;
  readonly crash: boolean;
  readonly data: string | undefined;
}

async function measure(subject: Subject, tree: Tree): Promise<Measured> {
  const directory = makeDirectory(tree.data);
  let server: Server | undefined;
  try {
    progress(`starting ${subject.name}`);
    server = await startStandalone(subject, directory);
    await untilAnswered(server, "/");
    const createsPerSecond = await fill(server, subject.name, tree);
    const filled = await residentAfterRest(server);
    progress(`restarting ${subject.name}`);
    await (tree.crash ? server.process.kill() : server.process.stop());
    server = await startStandalone(subject, directory);
    await untilOk(server);
    const untilOkSeconds = (performance.now() - server.startedAt) / 1000;
    await untilAnswered(server, pathOf(tree.nodes - 1));
    const untilAnsweredSeconds = (performance.now() - server.startedAt) / 1000;
    const restarted = await residentAfterRest(server);
    return { name: subject.name, createsPerSecond, filled, untilOkSeconds, untilAnsweredSeconds, restarted };
  } finally {
    await server?.process.stop();
    removeDirectory(directory);
  }
}

/** At most two heaps are measured. */
const ORDINALS = ["the first", "the second"];

function table(measured: readonly Measured[]): string {
  const others = measured.slice(0, -1);
  const ours = measured.at(-1) as Measured;
  const row = (label: string, better: "more" | "less", read: (one: Measured) => number) => [
    label,
    ...measured.map((one) => amount(read(one))),
    ...others.map((one) => times(timesBetter({ better, reference: [read(one)], ours: [read(ours)] }))),
  ];
  return layOut([
    [
      "",
      ...measured.map(({ name }) => name),
      ...others.map((_, i) => (others.length === 1 ? "times better" : `than ${ORDINALS[i]}`)),
    ],
    row("filling: creates/s", "more", (one) => one.createsPerSecond),
    row("filled: resident, MiB", "less", (one) => one.filled.rss),
    row("  of it anonymous (RssAnon)", "less", (one) => one.filled.anonymous),
    row("  of it files (RssFile)", "less", (one) => one.filled.file),
    row("restart: until ruok, s", "less", (one) => one.untilOkSeconds),
    row("restart: until a request is answered, s", "less", (one) => one.untilAnsweredSeconds),
    row("restarted: resident, MiB", "less", (one) => one.restarted.rss),
    row("  of it anonymous (RssAnon)", "less", (one) => one.restarted.anonymous),
    row("  of it files (RssFile)", "less", (one) => one.restarted.file),
  ]);
}
