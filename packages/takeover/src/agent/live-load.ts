/**
 * Measures ZooKeeper's load from its four-letter words and its files. `core/capacity.ts` compares it with Rookery's
 * limits.
 */
import { WatchManager } from "@rookery/tree";
import { Scratch, spoolZooKeeper } from "@rookery/zookeeper-files/internal";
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
export async function checkCapacity(host: Host, srvr: Srvr, readsTree: boolean): Promise<readonly Finding[]> {
  const limits = host.memberLimits?.();
  if (limits === undefined) return [];
  const load = await loadOf(host, srvr);
  const largest = readsTree ? await readLargest(host).catch(messageOf) : undefined;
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

async function readLargest({ settings: { dataDir, dataLogDir }, steps }: Host): Promise<Largest> {
  using scratch = new Scratch(dataDir);
  const { tree } = await spoolZooKeeper(scratch, { dataDir, dataLogDir }, { steps });
  let data = { path: "/", bytes: 0 };
  let list = { path: "/", bytes: 0 };
  let siblings = { path: "", bytes: 0 };
  // The children of one parent are adjacent.
  for await (const znode of tree.contents(steps, "measuring").znodes()) {
    const { path } = znode;
    const bytes = znode.data?.length ?? 0;
    if (bytes > data.bytes) data = { path, bytes };
    if (path === "/") continue;
    const slash = path.lastIndexOf("/");
    const parent = path.slice(0, slash) || "/";
    if (parent !== siblings.path) siblings = { path: parent, bytes: 0 };
    siblings.bytes += 4 + Buffer.byteLength(path.slice(slash + 1));
    if (siblings.bytes > list.bytes) list = siblings;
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
