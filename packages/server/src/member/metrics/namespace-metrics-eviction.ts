/** Keeps deleted top-level znodes from taking up the metrics per namespace for good. */

/** How many top-level znodes have metrics of their reads, and of their writes. */
export const NAMESPACES_MAX = 256;
/** A sweep looks every name up, so it is rare. */
export const NAMESPACE_SWEEP_MS = 60_000;

/**
 * Drops the metrics of znodes that no longer exist, once there are {@link NAMESPACES_MAX} names. Until then they stay,
 * as in ZooKeeper, so that a znode that comes and goes keeps its series.
 */
export function sweepNamespaces(metrics: Map<string, unknown>, exists: (name: string) => boolean): void {
  if (metrics.size < NAMESPACES_MAX) return;
  for (const name of metrics.keys()) {
    if (!exists(name)) metrics.delete(name);
  }
}
