/** `memory`: how much of it a tree of a given size takes, and how long a restart with that tree does. */
import { removeDirectory } from "@rookery/testkit/cleanup";
import { readFlags, whether, wholeNumber } from "@rookery/testkit/flags";
import { NotRun } from "@rookery/testkit/process";
import { fill, pathOf } from "../load/tree.ts";
import { readingsOf } from "../measure/figures.ts";
import { fromFreshStarts, inRandomOrder, START_FLAGS } from "../measure/pairs.ts";
import { residentAfterRest } from "../measure/resident.ts";
import { peersFlag, peersOf } from "../peers/peers.ts";
import { type Server, type Subject, startStandalone, untilAnswered } from "../peers/servers.ts";
import { printFigures } from "../report/table.ts";
import { makeDirectory } from "../system/processes.ts";

export const MEMORY_FLAGS = {
  peers: peersFlag(),
  nodes: wholeNumber("znodes", 1_000_000, 1, 100_000_000),
  size: wholeNumber("bytes of a value", 100, 0, 1_000_000),
  crash: whether("before the restart, kill the servers instead of asking them to stop"),
  ...START_FLAGS,
};

export async function memory(words: readonly string[]): Promise<number> {
  const options = readFlags(words, MEMORY_FLAGS);
  if (process.platform !== "linux") throw new NotRun("needs /proc");
  const peers = await peersOf(options.peers);
  const figures = await fromFreshStarts(options.starts, async () => {
    const results = await inRandomOrder(peers, (peer) => measure(peer, options));
    return [
      ...readingsOf("filling from a cold start", results, [
        ["creates/s", "more", ({ createsPerSecond }) => createsPerSecond],
        ["resident memory, MiB", "less", ({ filled }) => filled.rss],
        ["anonymous memory, MiB", "less", ({ filled }) => filled.anonymous],
      ]),
      ...readingsOf("restart", results, [
        ["first reply, s", "less", ({ restartSeconds }) => restartSeconds],
        ["resident memory, MiB", "less", ({ restarted }) => restarted.rss],
        ["anonymous memory, MiB", "less", ({ restarted }) => restarted.anonymous],
      ]),
    ];
  });
  printFigures(peers, figures, options.json);
  return 0;
}

async function measure(subject: Subject, options: ReturnType<typeof readFlags<typeof MEMORY_FLAGS>>) {
  const directory = makeDirectory(options.data);
  let server: Server | undefined;
  try {
    server = await startStandalone(subject, directory);
    await untilAnswered(server, "/");
    const createsPerSecond = await fill(server, subject.name, options);
    const filled = await residentAfterRest(server);
    await (options.crash ? server.process.kill() : server.process.stop());
    server = await startStandalone(subject, directory);
    await untilAnswered(server, pathOf(options.nodes - 1));
    const restartSeconds = (performance.now() - server.startedAt) / 1000;
    return { createsPerSecond, filled, restartSeconds, restarted: await residentAfterRest(server) };
  } finally {
    await server?.process.kill();
    removeDirectory(directory);
  }
}
