/**
 * The writes of this member's clients whose outcome is open, by session and in the order sent. They outlive a leader
 * and their connections. Each log entry is looked up here, so nothing is allocated for a write or an entry.
 */
import { hashOfSession } from "../sessions/session.ts";
import type { Proposal, ServerSession } from "./client.ts";

export class OwnWrites {
  size = 0;
  /** The last entry that was applied, or is being applied. It can answer no write any more. */
  passedIndex = 0;
  /** The newest write for each hash of a session. Its `next` is the oldest, so the writes of a hash form a ring. */
  private readonly newest = new Map<number, Proposal>();
  private readonly waiters = new Map<ServerSession, () => void>();

  add(write: Proposal): void {
    const key = keyOf(write);
    const newest = this.newest.get(key);
    write.next = newest?.next ?? write;
    if (newest !== undefined) newest.next = write;
    this.newest.set(key, write);
    this.size++;
  }

  has(write: Proposal): boolean {
    return write.next !== undefined;
  }

  oldestOf(high: number, low: number): Proposal | undefined {
    const newest = this.size === 0 ? undefined : this.newest.get(hashOfSession(high, low));
    if (newest === undefined) return undefined;
    for (let write = newest.next as Proposal; ; write = write.next as Proposal) {
      const session = write.session as ServerSession;
      if ((session.low | 0) === (low | 0) && (session.high | 0) === (high | 0)) return write;
      if (write === newest) return undefined;
    }
  }

  remove(write: Proposal): void {
    if (!this.has(write)) return;
    const key = keyOf(write);
    const newest = this.newest.get(key) as Proposal;
    let before = newest;
    while (before.next !== write) before = before.next as Proposal;
    before.next = write.next;
    write.next = undefined;
    this.size--;
    if (before === write) this.newest.delete(key);
    else if (write === newest) this.newest.set(key, before);
    if (this.waiters.size > 0) this.wake(write.session as ServerSession);
  }

  all(): Proposal[] {
    const writes: Proposal[] = [];
    for (const newest of this.newest.values()) {
      for (let write = newest.next as Proposal; write !== newest; write = write.next as Proposal) writes.push(write);
      writes.push(newest);
    }
    return writes;
  }

  /** Calls back when the session has no write here any more. A later call for the session replaces this one. */
  whenSettled(session: ServerSession, then: () => void): void {
    this.waiters.set(session, then);
    this.wake(session);
  }

  private wake(session: ServerSession): void {
    const then = this.waiters.get(session);
    if (then === undefined || this.oldestOf(session.high, session.low) !== undefined) return;
    this.waiters.delete(session);
    then();
  }
}

function keyOf({ session }: Proposal): number {
  return hashOfSession((session as ServerSession).high, (session as ServerSession).low);
}
