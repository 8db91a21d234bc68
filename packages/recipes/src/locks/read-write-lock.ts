/** Many readers or one writer. */

import {
  type Client,
  CoordinationError,
  type CreateResult,
  isCoordinationError,
  type OptionRules,
  rules,
} from "@rookery/client";
import { retryTransient } from "../support/calls.ts";
import { checkRecipe } from "../support/checks.ts";
import { CONTENDER_RULES } from "../support/contender-options.ts";
import { type Contender, contenders } from "../support/contenders.ts";
import { inTime } from "../support/deadline.ts";
import { Hold, isReliable, type LockLease } from "../support/lock-lease.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";
import { deleteGuaranteed } from "../support/protected-create.ts";
import { type Queue, Ticket } from "../support/ticket.ts";
import { isReader, READ, WRITE } from "../support/ticket-names.ts";
import { about, checkWait, limit, type WaitOptions, within } from "../support/waiting.ts";
import { holdOf, type LockOptions, QueueLock } from "./queue-lock.ts";
import { Chains } from "./reentry.ts";

export interface ReadWriteLockOptions extends LockOptions {
  /**
   * Whether code that runs inside `withLock` gets the lock again at once. Default false: such code may wait for itself
   * for ever.
   */
  readonly reentrant?: boolean | undefined;
}

const READ_WRITE_RULES: OptionRules<ReadWriteLockOptions> = { ...CONTENDER_RULES, reentrant: rules.boolean };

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
 * - **Re-entrant** with `reentrant: true`, for the chain of calls inside `withLock`, as a {@link Mutex} is. A writer
 *   gets write and read leases at once, and the lock stays exclusive until the last of them is released. A reader gets
 *   read leases at once, even if a writer waits. A reader that asks for the write lock fails with `BAD_ARGUMENTS`, and
 *   so does a downgrade while other leases of the chain are held.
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
    checkRecipe("ReadWriteLock", client, path, options, READ_WRITE_RULES);
    const chains = options.reentrant ? new Chains(client, path) : undefined;
    this.client = client;
    this.path = path;
    this.read = new ReadLock(client, path, options, chains);
    this.write = new WriteLock(client, path, options, chains);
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
  constructor(client: Client, path: string, options: LockOptions, chains?: Chains) {
    super(client, path, READ, options, chains?.any());
  }

  /** @internal */
  protected leaseOf(ticket: Ticket): LockLease | undefined {
    return holdOf(ticket, this.options);
  }
}

/** Half of a {@link ReadWriteLock}. */
export class WriteLock extends QueueLock<WriteLease> {
  /** @internal */
  constructor(client: Client, path: string, options: LockOptions, chains?: Chains) {
    super(client, path, WRITE, options, chains?.exclusive());
  }

  /** @internal */
  protected leaseOf(ticket: Ticket): WriteLease | undefined {
    const { lossPolicy } = this.options;
    return isReliable(ticket, lossPolicy) ? new WriteHold(ticket, lossPolicy) : undefined;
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
      const lease = await reader.grant(signal, (each) => Hold.of(each, this.lossPolicy));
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
