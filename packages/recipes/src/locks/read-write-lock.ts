/** Many readers or one writer. */

import { type Client, CoordinationError, type CreateResult, isCoordinationError } from "@rookery/client";
import { retryTransient } from "../support/calls.ts";
import { checkRecipe } from "../support/checks.ts";
import { type Contender, contenders } from "../support/contenders.ts";
import { inTime } from "../support/deadline.ts";
import { Hold, holdOf, isReliable, type LockLease, unlessEnded } from "../support/lock-lease.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";
import { deleteGuaranteed } from "../support/protected-create.ts";
import { type Queue, Ticket } from "../support/ticket.ts";
import { isReader, READ, WRITE } from "../support/ticket-names.ts";
import { about, checkWait, limit, type WaitOptions, within } from "../support/waiting.ts";
import { LOCK_RULES, type LockOptions, QueueLock } from "./queue-lock.ts";

export type ReadWriteLockOptions = LockOptions;

export interface ReadWriteContender extends Contender {
  readonly kind: "read" | "write";
}

/** The lease of a writer. */
export interface WriteLease extends LockLease {
  /**
   * Turns this lease into a reader's lease, atomically and at the same position in the queue. No writer comes in
   * between, and readers that wait behind are let in. This lease ends. Its token goes over to the new lease, so that
   * tokens still ascend from writer to writer.
   *
   * @throws CoordinationError the reason for which this lease was lost; `ABORTED` if it was released; `TIMEOUT`. The
   *   lock is released then.
   */
  downgrade(options?: WaitOptions): Promise<LockLease>;
}

/**
 * A lock that many readers hold at a time, or one writer. `read` and `write` are two locks on one queue.
 *
 * ```ts
 * const lock = new ReadWriteLock(client, "/locks/table");
 * await using lease = await lock.read.acquire({ timeoutMs: 5000 });
 * ```
 *
 * - **Fair.** Requests are served in order. A reader waits for the last writer before it, and a writer waits for
 *   everybody before it. So writers are not starved. A writer wakes one writer, or the readers up to the next writer.
 * - **A connection breaks, the session expires:** as with a {@link Mutex}.
 * - **Many callers.** A client with more than 16 watches the whole queue, and lists it again after each downgrade.
 * - **Tokens.** A reader's token may be equal to an earlier reader's, or lower. So a resource should compare only the
 *   tokens of writers.
 * - **Downgrades.** A writer that wants to go on as a reader uses {@link WriteLease.downgrade}. A reader cannot become
 *   a writer: two that tried would wait for each other.
 * - **Not re-entrant**, like a {@link Mutex}. A reader that reads again waits for any writer that has queued meanwhile.
 *
 * Layout: `<path>/_c_<uuid>-__READ__<digits>` and `<path>/_c_<uuid>-__WRIT__<digits>`, as in Curator's
 * InterProcessReadWriteLock. A writer that was downgraded keeps its digits. Other ephemerals that end in ten digits
 * count as writers.
 * kazoo's locks are safe beside these: WriteLock with `extra_lock_patterns=["-__READ__", "-__WRIT__"]`, ReadLock with
 * `["-__WRIT__"]`.
 */
export class ReadWriteLock {
  readonly path: string;
  readonly read: ReadLock;
  readonly write: WriteLock;
  private readonly client: Client;

  constructor(client: Client, path: string, options: ReadWriteLockOptions = {}) {
    checkRecipe("ReadWriteLock", client, path, options, LOCK_RULES);
    this.client = client;
    this.path = path;
    this.read = new ReadLock(client, path, options);
    this.write = new WriteLock(client, path, options);
  }

  /** All holders and waiters, in order. */
  contenders(options: WaitOptions = {}): Promise<readonly ReadWriteContender[]> {
    return limit(about(this.client, "reading the contenders of", this.path), options, async (signal) => {
      const found = await contenders(this.client, this.path, signal);
      return found.map((each) => ({ ...each, kind: isReader(each.path) ? ("read" as const) : ("write" as const) }));
    });
  }
}

/** Half of a {@link ReadWriteLock}. */
export class ReadLock extends QueueLock {
  /** @internal */
  constructor(client: Client, path: string, options: LockOptions) {
    super(client, path, READ, options);
  }

  /** @internal */
  protected leaseOf(ticket: Ticket): LockLease | undefined {
    return holdOf(ticket);
  }
}

/** Half of a {@link ReadWriteLock}. */
export class WriteLock extends QueueLock<WriteLease> {
  /** @internal */
  constructor(client: Client, path: string, options: LockOptions) {
    super(client, path, WRITE, options);
  }

  /** @internal */
  protected leaseOf(ticket: Ticket): WriteLease | undefined {
    return isReliable(ticket) ? unlessEnded(new WriteHold(ticket)) : undefined;
  }
}

class WriteHold extends Hold implements WriteLease {
  private downgraded: Promise<LockLease> | undefined;

  async downgrade(options: WaitOptions = {}): Promise<LockLease> {
    checkWait("downgrade", options);
    if (this.downgraded !== undefined) return within(`downgrading ${this.path}`, options, this.downgraded);
    this.downgraded = limit(`downgrading ${this.path}`, options, (signal) => inTime(signal, this.becomeReader(signal)));
    return this.downgraded;
  }

  private async becomeReader(signal: AbortSignal): Promise<LockLease> {
    const { ticket, path } = this;
    this.signal.throwIfAborted();
    this.end(new CoordinationError("ABORTED", `${path} was downgraded`, { path }));
    // The write lock is released even if the rest of the downgrade fails.
    noteWrite(signal);
    const queue: Queue = { ...ticket.queue, name: READ };
    ticket.isDowngrading = true;
    const { sessionId } = queue.client;
    try {
      const reader = new Ticket(queue, await this.swap(queue, signal), ticket.rank, ticket.token);
      // Nobody can be ahead in the queue. This only waits for the watch, and for a connection if that has broken.
      const lease = await reader.grant(signal, holdOf);
      if (typeof lease === "string") throw reader.signal.reason;
      return lease;
    } catch (error) {
      deleteGuaranteed(queue.client, readerPath(path)).catch(() => {});
      if (!isCoordinationError(error, "NO_NODE") || queue.client.sessionId === sessionId) throw error;
      // The znode is missing only because its session is over.
      throw new CoordinationError("SESSION_EXPIRED", `${path}: the session has expired`, { path, cause: error });
    } finally {
      ticket.leaveSoon();
    }
  }

  /** Exchanges the writer's znode for a reader's. */
  private swap(queue: Queue, signal: AbortSignal): Promise<CreateResult> {
    const { client, id, acl } = queue;
    const path = readerPath(this.path);
    const act = async (attempt: number) => {
      // If the reply was lost, the exchange may have been made.
      if (attempt > 0) {
        await client.sync(queue.path, { signal });
        const stat = await client.exists(path, { signal });
        if (stat !== undefined) return { path, stat };
      }
      const swap = client.transaction().create(path, id, { mode: "ephemeral", acl }).delete(this.path);
      return (await swap.commit({ signal }))[0];
    };
    return retryTransient(client, signal, act);
  }
}

function readerPath(writerPath: string): string {
  const at = writerPath.lastIndexOf(WRITE);
  return `${writerPath.slice(0, at)}${READ}${writerPath.slice(at + WRITE.length)}`;
}
