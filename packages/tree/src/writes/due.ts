/** When a container or a TTL node may be removed. Source: ZooKeeper HEAD, ContainerManager. */
import { NEVER_USED } from "../store/schema.ts";
import { KIND, type Znode } from "../znode.ts";

/** The time from which the collector should check a znode, in milliseconds. 0 when it need not. */
export function dueOf(node: Znode): number {
  if (node.kind === KIND.container) {
    if (node.numChildren !== 0) return 0;
    return hasHadChildren(node) ? 1 : NEVER_USED + node.mtimeMs;
  }
  if (node.kind === KIND.ttl) return node.numChildren !== 0 ? 0 : node.mtimeMs + node.ttlMs;
  return 0;
}

export function isCollectable(node: Znode, nowMs: number, containerNeverUsedMs: number): boolean {
  if (node.numChildren !== 0) return false;
  // mutation: ttl-elapsed
  if (node.kind === KIND.ttl) return nowMs - node.mtimeMs > node.ttlMs;
  if (node.kind !== KIND.container) return false;
  if (hasHadChildren(node)) return true;
  return containerNeverUsedMs > 0 && nowMs - node.mtimeMs > containerNeverUsedMs;
}

/** The count of creates turns negative after 2³¹ of them. */
function hasHadChildren(node: Znode): boolean {
  return node.storedCversion !== 0;
}
