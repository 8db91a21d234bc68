/**
 * `failover --broken`: how long the other servers' writers wait while the leader's links or disk are half broken. Each
 * round has an ensemble of its own, whose servers reach each other through proxies.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { removeDirectory } from "@rookery/testkit/cleanup";
import { Links } from "@rookery/testkit/links";
import { freePort, HOST } from "@rookery/testkit/ports";
import { start } from "@rookery/testkit/process";
import * as kit from "@rookery/testkit/server";
import { Writer } from "../load/writer.ts";
import { Pauses } from "../measure/pauses.ts";
import { launch, modesOf, type Server, type Subject } from "../peers/servers.ts";
import { makeDirectory } from "../system/processes.ts";

interface Victim {
  readonly links: Links;
  /** Both directions of each of its links, by server ids. */
  readonly pairs: readonly (readonly [number, number])[];
  readonly pid: number;
}

const PACKET_BYTES_MAX = 1400;
const SLOW_BYTES_PER_SECOND = 20_000;
const DISK_CALLS = "pwrite64,pwritev,pwritev2,fsync,fdatasync";
const FLUSH_US = 3_000_000;

/** Each function begins a fault, and returns what ends it. */
export const HALF_BROKEN = {
  "wrong MTU": ({ links, pairs }) => {
    for (const pair of pairs) links.limitPackets(...pair, PACKET_BYTES_MAX);
    return async () => links.heal();
  },
  "throttled disk": ({ pid }) => {
    const inject = ["-e", `trace=${DISK_CALLS}`, "-e", `inject=${DISK_CALLS}:delay_enter=${FLUSH_US}`];
    const tracer = start(["strace", "-f", "-qq", ...inject, "-o", "/dev/null", "-p", `${pid}`]);
    return async () => {
      if (tracer.status !== undefined) throw new Error("a throttled disk needs strace, and the right to trace");
      await tracer.kill();
    };
  },
  "slow link": ({ links, pairs }) => {
    for (const pair of pairs) links.narrow(...pair, SLOW_BYTES_PER_SECOND);
    return async () => links.heal();
  },
} satisfies Record<string, (victim: Victim) => () => Promise<void>>;

export interface BrokenOptions {
  readonly servers: number;
  readonly interval: number;
  readonly size: number;
  readonly data: string | undefined;
  /** How long the fault lasts, in seconds. */
  readonly broken: number;
  /** Resolves when the servers serve, and have a znode for each writer. Gives the paths. */
  prepare(servers: Server[]): Promise<readonly string[]>;
}

/** The longest wait of a writer, in milliseconds. It is the fault's duration if the writes never go on. */
export async function pauseUnder(
  fault: keyof typeof HALF_BROKEN,
  subject: Subject,
  options: BrokenOptions,
): Promise<number> {
  const directory = makeDirectory(options.data);
  const links = new Links();
  const servers: Server[] = [];
  const writers: Writer[] = [];
  try {
    for (const plan of await planBehind(links, subject, directory, options.servers)) servers.push(launch(plan));
    const paths = await options.prepare(servers);
    const leader = (await modesOf(servers)).indexOf("leader");
    const others = [...servers.keys()].filter((at) => at !== leader);
    for (const at of others) {
      const hosts = [(servers[at] as Server).address];
      writers.push(new Writer({ hosts, path: paths[at] as string, size: options.size, intervalMs: options.interval }));
    }
    await Promise.all(writers.map((writer) => Promise.race([writer.ackAfter(0), writer.ended])));
    for (const writer of writers) writer.pauses = new Pauses(performance.now());
    const pairs = others.flatMap((at) => [[leader + 1, at + 1] as const, [at + 1, leader + 1] as const]);
    const end = HALF_BROKEN[fault]({ links, pairs, pid: (servers[leader] as Server).process.pid as number });
    await sleep(1000 * options.broken);
    const pauseMs = Math.max(...writers.map(({ pauses }) => pauses.longest(performance.now())));
    await end();
    return pauseMs;
  } finally {
    // A writer whose session has expired has stopped already, and its pause shows that.
    const stopped = Promise.allSettled(writers.map((writer) => writer.stop()));
    await Promise.all(servers.map((server) => server.process.kill()));
    await stopped;
    links.close();
    removeDirectory(directory);
  }
}

async function planBehind(
  links: Links,
  { program, settings }: Subject,
  directory: string,
  size: number,
): Promise<kit.Server[]> {
  const twoPorts = async () => [await freePort(), await freePort()];
  const own = await Promise.all(Array.from({ length: size }, twoPorts));
  const plans: kit.Server[] = [];
  for (let id = 1; id <= size; id++) {
    const lines: Record<string, string> = {};
    for (const [at, targets] of own.entries()) {
      const isOwn = at + 1 === id;
      const ports = isOwn ? targets : await twoPorts();
      if (!isOwn) {
        for (const [which, port] of ports.entries()) await links.add(id, at + 1, port, targets[which] as number);
      }
      lines[`server.${at + 1}`] = [HOST, ...ports].join(":");
    }
    const all = { initLimit: 10, syncLimit: 5, ...settings, ...lines };
    plans.push(new kit.Server(await freePort(), { program, id, directory: join(directory, `${id}`), settings: all }));
  }
  return plans;
}
