/**
 * Measures ZooKeeper's load from its four-letter words and its files. `core/capacity.ts` compares it with Rookery's
 * limits.
 */
import { stat } from "node:fs/promises";
import { getHeapStatistics } from "node:v8";
import { WatchManager } from "@rookery/tree";
import { readZooKeeper, type ZkTree } from "@rookery/zookeeper-files";
import { zooKeeperFiles } from "@rookery/zookeeper-files/internal";
import type { Finding } from "../control-messages.ts";
import { compareLoad, type Largest, type LiveLoad } from "../core/capacity.ts";
import type { Host } from "../host.ts";
import { localAddress, othersAddresses, type Settings, serversOf } from "../settings.ts";
import { messageOf } from "../takeover-error.ts";
import { type Srvr, srvrOf } from "../zookeeper/srvr.ts";

/** What a znode takes in memory while ZooKeeper's files are read, without its data. */
const ZNODE_BYTES = 1000;
/**
 * ZooKeeper counts its watches, but listing their paths is expensive. So a sample with a typical path length is
 * measured instead.
 */
const SAMPLE = { watches: 4096, pathLength: 60 };

/**
 * @param readsTree - Whether to find the largest znode and list. That loads the full tree, which only a short-lived
 *   process should do.
 */
export async function checkCapacity(host: Host, srvr: Srvr, readsTree: boolean): Promise<readonly Finding[]> {
  const limits = host.memberLimits?.();
  if (limits === undefined) return [];
  const load = await loadOf(host, srvr);
  const largest = readsTree ? await readLargest(host.settings, srvr).catch(messageOf) : undefined;
  if (typeof largest !== "string") return compareLoad(load, largest, limits);
  const text = `the largest znode and list are not compared with Rookery's limits: ${largest}`;
  return [...compareLoad(load, undefined, limits), { level: "note", text }];
}

async function loadOf(host: Host, own: Srvr): Promise<LiveLoad> {
  const { settings } = host;
  const local = localAddress(settings);
  const others = [...new Set(othersAddresses(settings))].filter((address) => address !== local);
  const [srvrs, reports] = await Promise.all([
    Promise.all(others.map((address) => srvrOf(host, address))),
    Promise.all([local, ...others].map((address) => host.ask(address, "mntr").catch(() => ""))),
  ]);
  const metric = (name: string) =>
    reports.flatMap((text) => new RegExp(`^zk_${name}\\t(\\d+)$`, "m").exec(text)?.[1] ?? []).map(Number);
  return {
    servers: serversOf(settings).length,
    connections: [own, ...srvrs].flatMap((one) => one?.connections ?? []),
    watches: metric("watch_count"),
    bytesPerWatch: bytesPerWatch(),
    replyBytes: Math.max(0, ...metric("max_client_response_size")),
  };
}

async function readLargest(settings: Settings, { znodes }: Srvr): Promise<Largest> {
  const newest = (await zooKeeperFiles(settings)).snapshots.at(-1);
  const snapshotBytes = newest === undefined ? 0 : (await stat(newest.path)).size;
  if (znodes * ZNODE_BYTES + snapshotBytes > getHeapStatistics().heap_size_limit)
    throw new Error("the tree is too large for this process. Raise NODE_OPTIONS=--max-old-space-size=MEGABYTES");
  const { dataDir, dataLogDir } = settings;
  return largestIn((await readZooKeeper({ dataDir, dataLogDir })).tree);
}

function largestIn({ root }: ZkTree): Largest {
  let data = { path: "/", bytes: root.dataLength };
  let list = { path: "/", bytes: 0 };
  const parents = [{ path: "", node: root }];
  for (let parent = parents.pop(); parent !== undefined; parent = parents.pop()) {
    let bytes = 0;
    for (const [name, node] of parent.node.children ?? []) {
      bytes += 4 + Buffer.byteLength(name);
      if (node.dataLength > data.bytes) data = { path: `${parent.path}/${name}`, bytes: node.dataLength };
      if (node.children !== undefined) parents.push({ path: `${parent.path}/${name}`, node });
    }
    if (bytes > list.bytes) list = { path: parent.path || "/", bytes };
  }
  return { data, list };
}

/**
 * Measures the memory of a watch with the server's own accounting. Each watch of the sample has its own path, which is
 * the costly case.
 */
function bytesPerWatch(): number {
  const watches = new WatchManager();
  const watcher = { notify() {} };
  const emptyBytes = watches.bytes;
  for (let at = 0; at < SAMPLE.watches; at++) watches.addData(`/${at}`.padEnd(SAMPLE.pathLength, "x"), watcher);
  return (watches.bytes - emptyBytes) / SAMPLE.watches;
}
