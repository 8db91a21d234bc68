/** What a ZooKeeper server does to the znodes below `/zookeeper` at its start. Source: ZooKeeper 3.9, DataTree. */
import { OPEN_ACL, READ_ONLY_ACL, STORED, type ZkNode } from "./znode.ts";

export const QUOTA = "/zookeeper/quota";
export const CONFIG = "/zookeeper/config";
const STATS = "/zookeeper_stats";

/** The znodes that a server adds if they are missing, parents first, with their ACLs. */
export const SYSTEM_ZNODES: ReadonlyMap<string, Uint8Array> = new Map([
  ["/zookeeper", OPEN_ACL],
  [QUOTA, OPEN_ACL],
  [CONFIG, READ_ONLY_ACL],
]);

/** The configuration holds nothing until the servers write theirs. Its ACL stays. */
export function emptyConfig(config: ZkNode): void {
  config.data = new Uint8Array(0);
  // Each server wrote its own values here at its start.
  for (const field of [STORED.mzxid, STORED.mtime]) config.stored.writeBigInt64BE(0n, field);
}

/** The subtree whose usage the znode at this path reports. Undefined for any other znode. */
export function subtreeReportedAt(path: string): string | undefined {
  if (!path.endsWith(STATS) || !path.startsWith(`${QUOTA}/`)) return undefined;
  const top = path.slice(QUOTA.length, -STATS.length);
  return top === "" || /\/zookeeper_(?:limits|stats)(?:\/|$)/.test(top) ? undefined : top;
}

export function usageText(count: number, bytes: number): Buffer {
  return Buffer.from(`count=${count},bytes=${bytes}`);
}
