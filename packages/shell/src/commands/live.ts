/** Commands that go on until Ctrl+C: watch, top. */

import type { WatchEvent } from "@rookery/client";
import type { Address } from "@rookery/protocol/internal";
import { sizeText } from "@rookery/protocol/internal/size-text";
import { addressesOf, addressText } from "../addresses.ts";
import type { Command, Run } from "../command.ts";
import { Failure } from "../failure.ts";
import { durationMs } from "../quantities.ts";
import { type ServerStats, statsOf } from "../server-stats.ts";
import { checkPath } from "./paths.ts";

export const watch: Command = {
  name: "watch",
  usage: "[-r] [-d] [path]",
  summary: "show changes as they happen, until Ctrl+C",
  options: { r: { help: "include descendants" }, d: { help: "also print the znode's data" } },
  examples: { "watch -r /app": "", "watch -rd /app/config": "" },
  argumentsMax: 1,
  async run(run) {
    const {
      options,
      words: [path = "/"],
      zk,
      item,
      output,
      signal,
    } = run;
    const root = checkPath(path);
    const events = await zk.watch(root, { recursive: options.has("r"), signal });
    const stop = () => void events.close();
    signal.addEventListener("abort", stop);
    output.progress(`Watching ${root}; Ctrl+C stops.`);
    let count = 0;
    try {
      for await (const event of events) {
        count++;
        const data = options.has("d") ? await dataOf(run, event) : undefined;
        await item({ time: new Date().toISOString(), ...event, data }, eventText(run, event, data));
      }
    } finally {
      signal.removeEventListener("abort", stop);
      stop();
    }
    signal.throwIfAborted();
    return { path: root, events: count };
  },
};

async function dataOf({ zk, signal }: Run, { type, path }: WatchEvent): Promise<string | undefined> {
  if (type !== "created" && type !== "changed") return undefined;
  try {
    return (await zk.get(path, { signal })).data.toString();
  } catch {
    // The znode is gone again, or this session may not read it. The event is shown all the same.
    return undefined;
  }
}

const SHOWN_MAX = 200;

function eventText({ output }: Run, event: WatchEvent, data: string | undefined): string {
  const { colours } = output;
  const time = colours.dim(new Date().toTimeString().slice(0, 8));
  if (event.type === "gap") return `${time} ${colours.yellow("changes may be missing here:")} ${event.reason}`;
  const colour = { created: colours.green, deleted: colours.red, changed: colours.cyan, childrenChanged: colours.blue };
  const word = event.type === "childrenChanged" ? "children" : event.type;
  const shown =
    data === undefined ? "" : `  ${output.part(data.slice(0, SHOWN_MAX))}${data.length > SHOWN_MAX ? "…" : ""}`;
  return `${time} ${colour[event.type](word.padEnd(8))} ${output.part(event.path)}${shown}`;
}

export const top: Command = {
  name: "top",
  usage: "[-i interval] [-n times]",
  summary: "show what the servers are doing, until Ctrl+C",
  options: {
    i: { value: "age", help: "refresh interval, default 2s" },
    n: { value: "times", help: "number of refreshes; default 1 if the output is not a terminal" },
  },
  examples: { top: "", "top -i 10s -n 6": "a minute of it" },
  words: "none",
  isLocal: true,
  opensSessions: true,
  async run({ options, shell, item, output, isJson, signal }) {
    const intervalMs = durationMs(options.get("i") ?? "2s", "-i");
    const isLive = output.isTerminal && !isJson;
    const times = Number(options.get("n") ?? (isLive ? Number.POSITIVE_INFINITY : 1));
    if (!/^[1-9]\d*$/.test(options.get("n") ?? "1")) throw new Failure("-n must be an integer above 0");
    const addresses = addressesOf(shell.servers);
    let before: readonly Sample[] = [];
    for (let time = 0; time < times; time++) {
      // Rates need two samples. A terminal shows the first one at once, without rates.
      if (time === 0 && !isLive) before = await takeSample(addresses, shell.tls, signal);
      if (time > 0 || !isLive) await pause(time === 0 ? Math.min(intervalMs, 1000) : intervalMs, signal);
      const now = await takeSample(addresses, shell.tls, signal);
      const rows = now.map((each, at) => rowOf(each, before[at]));
      if (isLive && time > 0) output.styled(`\u001b[${addresses.length + 2}A\u001b[J`.trimEnd());
      if (!isJson) output.styled(output.colours.bold(HEAD.slice(0, output.width)));
      for (const row of rows) await item(row.json, output.part(row.text).slice(0, output.width));
      before = now;
    }
    return { servers: addresses.map(addressText) };
  },
};

interface Sample {
  readonly address: Address;
  readonly atMs: number;
  readonly stats?: ServerStats;
  readonly problem?: string;
}

function takeSample(
  addresses: readonly Address[],
  tls: Run["shell"]["tls"],
  signal: AbortSignal,
): Promise<readonly Sample[]> {
  return Promise.all(
    addresses.map(async (address) => {
      const atMs = performance.now();
      try {
        return { address, atMs, stats: await statsOf(address, { timeoutMs: 2000, tls, signal }) };
      } catch (error) {
        signal.throwIfAborted();
        return { address, atMs, problem: (error as Error).message };
      }
    }),
  );
}

const COLUMNS = ["server", "mode", "req/s", "avg ms", "max ms", "waiting", "clients", "znodes", "watches", "data"];
const WIDTHS = [21, 10, 6, 6, 6, 7, 7, 9, 7, 8];
const HEAD = rowText(COLUMNS);

function rowText(cells: readonly (string | number)[]): string {
  return cells
    .map((cell, at) =>
      at < 2 ? String(cell).padEnd(WIDTHS[at] as number) : String(cell).padStart(WIDTHS[at] as number),
    )
    .join(" ");
}

function rowOf({ address, atMs, stats, problem }: Sample, before: Sample | undefined) {
  const server = addressText(address);
  if (stats === undefined) return { json: { server, problem }, text: `${server.padEnd(21)} ${problem}` };
  const seconds = (atMs - (before?.atMs ?? atMs)) / 1000;
  const received = stats.received - (before?.stats?.received ?? stats.received);
  const perSecond = seconds > 0 && received >= 0 ? Math.round(received / seconds) : 0;
  const { mode, latencyMs, outstanding, connections, znodes, watches, dataBytes } = stats;
  const text = rowText([
    server,
    mode,
    perSecond,
    latencyMs.avg.toFixed(1),
    Math.round(latencyMs.max),
    outstanding,
    connections,
    znodes,
    watches ?? "-",
    dataBytes === undefined ? "-" : sizeText(dataBytes),
  ]);
  return { json: { server, requestsPerSecond: perSecond, ...stats }, text };
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(done, ms);
    function done() {
      clearTimeout(timer);
      signal.removeEventListener("abort", done);
      if (signal.aborted) reject(signal.reason);
      else resolve();
    }
    signal.addEventListener("abort", done);
    if (signal.aborted) done();
  });
}
