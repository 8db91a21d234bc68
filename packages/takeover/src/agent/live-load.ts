/**
 * Measures ZooKeeper's load from its four-letter words and its files. `core/capacity.ts` compares it with Rookery's
 * limits.
 */
import { WatchManager } from "@rookery/tree";
import { Scratch, type Steps, spoolZooKeeper, type ZkNode } from "@rookery/zookeeper-files/internal";
import type { Finding } from "../control-messages.ts";
import { compareLoad, type Largest, type LiveLoad } from "../core/capacity.ts";
import type { Host } from "../host.ts";
import { localAddress, othersAddresses, serversOf } from "../settings.ts";
import { messageOf } from "../takeover-error.ts";
import { type Srvr, srvrOf } from "../zookeeper/srvr.ts";

/**
 * ZooKeeper counts its watches, but listing their paths is expensive. So a sample with a typical path length is
 * measured instead.
 */
const SAMPLE = { watches: 4096, pathLength: 60 };

/** @param readsTree - Whether to find the largest znode and list. That reads all of ZooKeeper's data. */
export async function checkCapacity(
  host: Host,
  srvr: Srvr,
  readsTree: boolean,
  signal?: AbortSignal,
): Promise<readonly Finding[]> {
  const limits = host.memberLimits?.();
  if (limits === undefined) return [];
  const load = await loadOf(host, srvr);
  const largest = readsTree ? await readLargest(host, signal).catch(messageOf) : undefined;
  signal?.throwIfAborted();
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

async function readLargest(host: Host, signal: AbortSignal | undefined): Promise<Largest> {
  const { dataDir, dataLogDir } = host.settings;
  const steps: Steps = (what, totalBytes) => {
    const count = host.steps?.(what, totalBytes);
    return (bytes) => {
      signal?.throwIfAborted();
      count?.(bytes);
    };
  };
  using scratch = new Scratch(dataDir);
  let data = { path: "/", bytes: 0 };
  let list = { path: "/", bytes: 0 };
  // A znode comes after its descendants, so this has only the ancestors of the current one.
  const lists = new Map<string, number>();
  const visit = (path: string, { dataLength }: ZkNode) => {
    if (dataLength > data.bytes) data = { path: path || "/", bytes: dataLength };
    const bytes = lists.get(path) ?? 0;
    if (bytes > list.bytes) list = { path: path || "/", bytes };
    lists.delete(path);
    const slash = path.lastIndexOf("/");
    const parent = path.slice(0, slash);
    lists.set(parent, (lists.get(parent) ?? 0) + 4 + Buffer.byteLength(path.slice(slash + 1)));
  };
  await spoolZooKeeper(scratch, { dataDir, dataLogDir }, { steps, visit });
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
