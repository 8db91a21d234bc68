/** The elected coordinator keeps the assignment in step with the live nodes. */
import { type Client, formatZxid, isCoordinationError, isTransient, retry, TransactionError } from "@rookery/client";
import { LeaderLatch, type Lease, type ServiceCache } from "@rookery/recipes";
import { type Assignment, assign, decodeAssignment, encodeAssignment, moved } from "./assignment.ts";
import { Bell } from "./bell.ts";
import type { Paths } from "./paths.ts";

export interface CoordinatorOptions {
  readonly client: Client;
  readonly paths: Paths;
  readonly id: string;
  /** How many slots the service begins with. Later coordinators use the stored number. */
  readonly slots: number;
  /** The live nodes. */
  readonly nodes: ServiceCache<unknown>;
  /** Nodes that join or leave within this many milliseconds cause only one new assignment. */
  readonly settleMs: number;
  readonly out: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Stands for election, and coordinates each time that it is elected, until the signal is aborted. */
export async function standForCoordinator(options: CoordinatorOptions): Promise<void> {
  const { client, paths, id, slots, signal, out } = options;
  const owners = Array.from({ length: slots }, () => undefined);
  const first = encodeAssignment({ generation: 0, token: 0n, owners });
  await client.create(paths.assignment, first, { parents: true, signal }).catch((error) => {
    if (!isCoordinationError(error, "NODE_EXISTS")) throw error;
  });
  await using latch = new LeaderLatch(client, paths.election, { id });
  await latch.start({ signal });
  for await (const lease of latch.changes({ signal })) {
    if (lease === undefined) {
      out(`${id}: no longer coordinator`);
      continue;
    }
    out(`${id}: elected coordinator, token ${formatZxid(lease.token)}`);
    await coordinate(options, lease).catch((error) => {
      // If the lease is lost, the next coordinator takes over the failed work.
      if (!lease.signal.aborted) throw error;
    });
  }
}

/** Coordinates until the lease is lost. The next coordinator continues from the stored assignment. */
async function coordinate(options: CoordinatorOptions, lease: Lease): Promise<void> {
  const { client, paths, id, nodes, settleMs, signal, out } = options;
  const bell = new Bell();
  const onChange = () => bell.ring();
  const ended = AbortSignal.any([signal, lease.signal]);
  nodes.events.on("change", onChange);
  try {
    await nodes.ready({ signal: ended });
    for (;;) {
      const names = nodes.instances.filter(({ enabled }) => enabled).map((instance) => instance.id);
      // The lease outlasts a broken connection. A repetition is safe, since it reads the assignment first.
      const again = { retries: Number.POSITIVE_INFINITY, when: isTransient, signal: ended };
      const written = await retry(() => reassign(client, paths.assignment, lease, names, ended), again);
      if (written !== undefined) {
        const { generation, owners, movedSlots } = written;
        out(`${id}: generation ${generation}: ${owners.length} slots over ${names.join(", ")}; ${movedSlots} moved`);
      }
      await bell.settled(settleMs, ended);
    }
  } finally {
    nodes.events.off("change", onChange);
  }
}

/**
 * Writes the assignment for these nodes, if it differs from the stored one. The same transaction checks that the
 * lease's znode exists, so that a deposed coordinator that does not know it yet writes nothing.
 *
 * @throws TransactionError `NO_NODE` if it has been deposed.
 */
export async function reassign(
  client: Client,
  path: string,
  lease: Pick<Lease, "path" | "token">,
  names: readonly string[],
  signal: AbortSignal,
): Promise<(Assignment & { readonly movedSlots: number }) | undefined> {
  for (;;) {
    const { data, stat } = await client.get(path, { signal });
    const stored = decodeAssignment(data);
    const owners = assign(stored.owners, names);
    const movedSlots = moved(stored.owners, owners);
    if (movedSlots === 0) return undefined;
    const next = { generation: stored.generation + 1, token: lease.token, owners };
    try {
      await client
        .transaction()
        .check(lease.path)
        .set(path, encodeAssignment(next), { version: stat.version })
        .commit({ signal });
      return { ...next, movedSlots };
    } catch (error) {
      // The server that was asked was behind: its reply is stale.
      if (!(error instanceof TransactionError && error.code === "BAD_VERSION")) throw error;
      await client.sync(path, { signal });
    }
  }
}
