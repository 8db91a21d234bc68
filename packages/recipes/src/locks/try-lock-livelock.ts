/**
 * Keeps a stream of tries from blocking a free lock.
 *
 * The znode of a try that loses stays for some round trips, and the next try loses against it. If tries of several
 * clients arrive faster than that, none ever wins. So after a loss, a session only reads the queue until it finds it
 * free. The queue then empties, and the first znode in an empty queue wins. A try without an earlier loss reads nothing
 * first, and costs no more.
 */
import type { Client } from "@rookery/client";
import { connected, expectedCodes, ifExists, retryTransient } from "../support/calls.ts";
import { queueKey } from "../support/queue-key.ts";
import type { Queue } from "../support/ticket.ts";
import { inOrder, isReader, isTicketName } from "../support/ticket-names.ts";
import { TicketTracker } from "../support/ticket-tracker.ts";
import { abortable } from "../support/waiting.ts";

/** How many queues a session remembers. A stream of tries renews its queue's entry. */
const QUEUES_MAX = 1024;

/** The queues in which each session's last try has lost, by absolute path, the oldest first. */
const losses = new WeakMap<Client["events"], Map<string, Loss>>();

/** Calls `attempt`, unless this session's last try has lost and the queue still has a ticket that would block. */
export async function tryUnlessBlocked<T>(
  queue: Queue,
  signal: AbortSignal,
  attempt: () => Promise<T | undefined>,
): Promise<T | undefined> {
  const { client, path } = queue;
  const all = losses.get(client.events) ?? new Map<string, Loss>();
  losses.set(client.events, all);
  const key = queueKey(client, path);
  const loss = all.get(key);
  // mutation: lost-try-reads
  if (loss !== undefined && (await retryTransient(client, signal, () => loss.isBlocked(queue, signal)))) {
    remember(all, key);
    return undefined;
  }
  all.delete(key);
  const result = await attempt();
  if (result === undefined) remember(all, key);
  return result;
}

function remember(all: Map<string, Loss>, key: string): void {
  const loss = all.get(key) ?? new Loss();
  all.delete(key);
  all.set(key, loss);
  if (all.size > QUEUES_MAX) all.delete(all.keys().next().value as string);
}

class Loss {
  /** The listing that was requested last. It is shared by the tries that began before that. */
  private listing: Promise<{ readonly hasAny: boolean; readonly hasExclusive: boolean }> | undefined;

  async isBlocked({ client, path, name }: Queue, signal: AbortSignal): Promise<boolean> {
    await connected(client, signal);
    const older = this.listing;
    // The server may be behind the one at which the holder has released the lock.
    const [, stat] = await Promise.all([client.sync(path, { signal }), client.exists(path, { signal })]);
    if (stat === undefined || stat.numChildren === 0) return false;
    if (TicketTracker.of(client, path)?.blocksNewcomer(isReader(name)) === true) return true;
    if (this.listing === undefined || this.listing === older) this.listing = list(client, path);
    const { hasAny, hasExclusive } = await abortable(this.listing, signal);
    return isReader(name) ? hasExclusive : hasAny;
  }
}

/** Only names that prove a ticket count. The try itself finds out about the others. */
async function list(client: Client, path: string) {
  const found = await ifExists(client.getChildren(path, { expectedCodes }));
  const names = inOrder(found?.children ?? []).filter(isTicketName);
  return { hasAny: names.length > 0, hasExclusive: !names.every(isReader) };
}
