/**
 * Grants a free lock in one round trip. The Stat of the queue's path is read behind the ticket's create, without
 * waiting for the create's reply. If that Stat proves nothing, or the read fails, the ticket lists the queue as usual.
 */
import type { Client, Stat } from "@rookery/client";
import type { QueuePath } from "./contenders.ts";
import { queueKey } from "./queue-key.ts";

/** How many queues a session remembers. */
const QUEUES_MAX = 1024;

/** The queues in which each session's next ticket skips the fast path, by absolute path, the oldest first. */
const skipped = new WeakMap<Client["events"], Set<string>>();

/**
 * Whether the Stat of a queue's path proves that a ticket has the turn.
 *
 * `pzxid` names the last transaction that created or deleted a child. If that is the ticket's own create, the Stat is
 * of a state in which the ticket exists. If there is one child in that state, it is the ticket, so nobody is ahead.
 * Nobody gets ahead later: a new ticket has a higher number, and a downgrade only replaces a ticket that exists. That
 * is all that a listing would prove, and it holds whichever server answered, and in whatever order.
 *
 * Neither half suffices. Without the count, older tickets may be ahead. Without the zxid, the one child may be another
 * holder's: the read may precede a repeated create, or somebody may have deleted the ticket.
 */
export function provesTurn(parent: Stat | undefined, ticket: Stat): boolean {
  if (parent === undefined) return false;
  // mutation: fast-path-zxid
  const hasTicket = parent.pzxid === ticket.czxid;
  // mutation: fast-path-count
  const hasOneChild = parent.numChildren === 1;
  return hasTicket && hasOneChild;
}

/** Sends the read for {@link provesTurn}, unless it is to be skipped. Resolves with undefined if it fails. */
export function readParent({ client, path }: QueuePath, signal: AbortSignal): Promise<Stat | undefined> | undefined {
  // mutation: fast-path-skipped
  if (skipped.get(client.events)?.delete(queueKey(client, path)) === true) return undefined;
  return client.exists(path, { signal }).catch(() => undefined);
}

/** Lets the session's next ticket in this queue go without the read. */
export function skipFastPathOnce({ client, path }: QueuePath): void {
  const all = skipped.get(client.events) ?? new Set<string>();
  skipped.set(client.events, all);
  all.add(queueKey(client, path));
  if (all.size > QUEUES_MAX) all.delete(all.values().next().value as string);
}
