/**
 * `locks`: lock handovers per second, and the time from a write to its watch event on another server. With `--freeze`,
 * how soon a busy lock recovers after its server was frozen. With `--node`, the rates of our client's locks.
 */
import { connect } from "@rookery/client";
import { readFlags, UsageError, whether } from "@rookery/testkit/flags";
import type { Command } from "@rookery/testkit/process";
import { curator, startLockClient } from "../load/lock-client.ts";
import { FREEZE, measureFreeze } from "../load/lock-freeze.ts";
import { lockSlices, RATE_CASES } from "../load/lock-rates.ts";
import { type Reading, readingsOf } from "../measure/figures.ts";
import {
  fromFreshStarts,
  inRandomOrder,
  measurePairs,
  P50,
  PAIR_FLAGS,
  type PairOptions,
  RATE,
} from "../measure/pairs.ts";
import { etcd } from "../peers/etcd.ts";
import type { Peer } from "../peers/peer.ts";
import { peersFlag, peersOf, withStarted } from "../peers/peers.ts";
import type { Server } from "../peers/servers.ts";
import { printFigures } from "../report/table.ts";
import { DELAY_FLAG, withPeerDelay } from "../system/peer-delay.ts";

const SESSIONS = 16;
const HANDOVERS = [{ ...RATE, unit: "handovers/s" }];
/** The busiest is first, because it warms a JVM soonest. A slice begins with an empty queue, so it is longer. */
const CASES = [
  { name: `${SESSIONS} contenders`, contenders: SESSIONS, quantities: HANDOVERS, sliceMs: 1000 },
  { name: "2 contenders", contenders: 2, quantities: HANDOVERS, sliceMs: 1000 },
  { name: "write to watch event", contenders: undefined, quantities: [P50] },
];

export const LOCKS_FLAGS = {
  peers: peersFlag(),
  etcd: whether("also measure etcd, with its own client"),
  delay: DELAY_FLAG,
  freeze: whether("instead: how soon read locks of our client recover after a server was frozen"),
  node: whether("instead: calls of Locks and semaphore leases per second, from one Node process"),
  ...PAIR_FLAGS,
};

export async function locks(words: readonly string[]): Promise<number> {
  const options = readFlags(words, LOCKS_FLAGS);
  if ([options.etcd, options.freeze, options.node].filter(Boolean).length > 1)
    throw new UsageError("give only one of --etcd, --freeze and --node");
  if (options.delay > 0 && (options.freeze || options.node))
    throw new UsageError("--delay needs three servers, and --freeze and --node use one");
  const peers: Peer[] = await peersOf(options.peers);
  if (options.etcd) peers.splice(-1, 0, await etcd());
  if (options.freeze) return freeze(peers, options);
  const java = options.node ? undefined : await curator();
  return withPeerDelay(options.delay, async (delayed) => {
    const measure = () => (java ? measureHandovers(peers.map(delayed), java, options) : measureNode(peers, options));
    printFigures(peers, await fromFreshStarts(options.starts, measure), options.json);
    return 0;
  });
}

function measureHandovers(peers: readonly Peer[], java: Command, options: PairOptions): Promise<Reading[]> {
  return withStarted(peers, 3, options.data, async (systems) => {
    const clients = await inRandomOrder([...systems.entries()], async ([at, { hosts, usage }]) => {
      return { usage, ...(await startLockClient(peers[at]?.lockClient ?? java, hosts, SESSIONS)) };
    });
    const readings: Reading[] = [];
    for (const what of CASES) {
      const loaded = clients.map(({ usage, slice }) => ({ usage, slice: (ms: number) => slice(what.contenders, ms) }));
      readings.push(...(await measurePairs(what, loaded, options)));
    }
    await Promise.all(clients.map((client) => client.stop()));
    return readings;
  });
}

function measureNode(peers: readonly Peer[], options: PairOptions): Promise<Reading[]> {
  return withStarted(peers, 1, options.data, async (systems) => {
    const clients = await inRandomOrder(systems, async ({ hosts, usage }) => {
      return { usage, zk: await connect(hosts.map(({ host, port }) => `${host}:${port}`)) };
    });
    const readings: Reading[] = [];
    for (const what of RATE_CASES) {
      const loaded = clients.map(({ usage, zk }) => ({ usage, slice: lockSlices(zk, what) }));
      // Locks deletes a key a second after its use, so most of that work must fall into the system's own slice.
      readings.push(...(await measurePairs({ name: what.name, quantities: [RATE], sliceMs: 6000 }, loaded, options)));
    }
    await Promise.all(clients.map(({ zk }) => zk.close()));
    return readings;
  });
}

/** Freezes a standalone server of each peer in turn. Fails if a run of the last peer recovers too slowly. */
async function freeze(peers: readonly Peer[], { starts, data, json }: PairOptions): Promise<number> {
  let isMet = true;
  const figures = await fromFreshStarts(starts, async () => {
    const runs = await withStarted(peers, 1, data, (systems) =>
      inRandomOrder(systems, ({ servers }) => measureFreeze(servers[0] as Server, "/freeze")),
    );
    isMet &&= runs.slice(-1).every(({ recoveryMs }) => recoveryMs <= FREEZE.recoveryMsMax);
    return readingsOf(`frozen for ${FREEZE.frozenMs} ms`, runs, [
      ["back to normal, ms", "less", (run) => run.recoveryMs],
      ["callers that timed out", "less", (run) => run.timeouts],
      ["received from the freeze on, MB", "less", (run) => run.receivedMegabytes],
      ["callers under way before the freeze", "less", (run) => run.backlog],
      ["client's CPU per caller before, ms", "less", (run) => run.cpuMsBefore],
      ["client's CPU per caller after, ms", "less", (run) => run.cpuMsAfter],
    ]);
  });
  printFigures(peers, figures, json);
  if (!isMet) console.error(`A run took more than ${FREEZE.recoveryMsMax} ms to recover.`);
  return isMet ? 0 : 1;
}
