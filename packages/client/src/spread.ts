/**
 * Where a client goes when the list of servers changes, so that all servers have the same number of clients afterwards. Each client decides by
 * itself and by chance, and only as many move as must. Source: ZooKeeper, StaticHostProvider.updateServerList.
 */

/** Where to go. */
export interface Move {
  /** The server to try first. */
  readonly to: string;
}

/**
 * Before, each of `before` had the same share of the clients. Afterwards each of `after` has.
 *
 * - A client whose server stays is in the right place unless there are more servers than before. Then it goes to a new one with the
 *   probability of 1 − `before` / `after`.
 * - A client whose server is removed goes to a new server. If there are fewer servers than before, some go to those that stay.
 *
 * @param own - The client's server.
 * @param random - At least 0, below 1.
 * @returns Undefined if the client stays where it is.
 */
export function moveOf(
  before: readonly string[],
  after: readonly string[],
  own: string,
  random: () => number,
): Move | undefined {
  const [known, wanted] = [new Set(before), new Set(after)];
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

function oneOf(servers: readonly string[], random: () => number): string {
  return servers[Math.floor(random() * servers.length)] as string;
}
