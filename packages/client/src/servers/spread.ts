/**
 * Rebalances clients when the server list changes, so that all servers end up with the same number. Each client decides
 * independently and at random, and no more move than necessary. Source: ZooKeeper, StaticHostProvider.updateServerList.
 */

import type { Host } from "./connect-string.ts";

/** RFC 2782 gives a record of weight 0 a very small chance beside records with a weight. */
const WEIGHT_OF_ZERO = 0.001;

/** A decision to reconnect to another server. */
export interface Move {
  /** The server to try first. */
  readonly to: string;
}

/**
 * Decides whether a client moves, so that an even spread over `before` becomes an even spread over `after`.
 *
 * - If its server stays, the client moves only when the list has grown: to a new server, with probability 1 − `before`
 *   / `after`.
 * - If its server is removed, the client moves to a new server. When the list has shrunk, some clients move to servers
 *   that stay.
 *
 * @param own - The client's server.
 * @param random - A random number in [0, 1).
 * @returns Undefined if the client stays where it is.
 */
export function moveOf(
  before: readonly string[],
  after: readonly string[],
  own: string,
  random: () => number,
): Move | undefined {
  const known = new Set(before);
  const wanted = new Set(after);
  const kept = [...wanted].filter((server) => known.has(server));
  const added = [...wanted].filter((server) => !known.has(server));
  const hasGrown = wanted.size > known.size;
  if (wanted.has(own)) {
    if (!hasGrown || random() < known.size / wanted.size) return undefined;
    return { to: oneOf(added, random) };
  }
  const toKept = hasGrown
    ? 0
    : (kept.length * (known.size - wanted.size)) / (wanted.size * Math.max(1, known.size - kept.length));
  const isKept = added.length === 0 || random() < toKept;
  return { to: oneOf(isKept ? kept : added, random) };
}

/** A random order in which each host is first with a probability in proportion to its weight. */
export function byWeight(hosts: readonly Host[], random: () => number): Host[] {
  // Each host draws an exponential waiting time whose rate is its weight.
  const drawn = hosts.map((host) => ({ host, wait: -Math.log(1 - random()) / ((host.weight ?? 1) || WEIGHT_OF_ZERO) }));
  return drawn.sort((a, b) => a.wait - b.wait).map(({ host }) => host);
}

/** The hosts with the best priority. Clients use only these while one of them is reachable. */
export function ofBestPriority(hosts: readonly Host[]): Host[] {
  const best = Math.min(...hosts.map(({ priority = 0 }) => priority));
  return hosts.filter(({ priority = 0 }) => priority === best);
}

function oneOf(servers: readonly string[], random: () => number): string {
  return servers[Math.floor(random() * servers.length)] as string;
}
