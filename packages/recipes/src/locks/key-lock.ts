/**
 * The lock of one key of `Locks`. The calls that use a key at the same time share a mutex, so that they can re-enter.
 */
import { type Client, checkArgument, isCoordinationError, onAbort, rules } from "@rookery/client";
import { type Contender, contenders } from "../support/contenders.ts";
import type { Lease, Work } from "../support/lease.ts";
import { Hold, type LockLease } from "../support/lock-lease.ts";
import type { Ticket } from "../support/ticket.ts";
import { about, checkWait, limit, type WaitOptions } from "../support/waiting.ts";
import { endHolder, runAsHolder, warnOfAcquired } from "./holder-context.ts";
import { KeptKeys } from "./kept-keys.ts";
import { partsOf } from "./multi-lock-parts.ts";
import type { Mutex, MutexOptions } from "./mutex.ts";
import { holdOf, type Lock, QueueLock } from "./queue-lock.ts";
import { Chains, type Run } from "./reentry.ts";

export interface Key {
  readonly client: Client;
  readonly path: string;
  readonly options: MutexOptions;
  /** Equal for the keys of a session that may share a mutex if their paths are equal. */
  readonly scope: string;
}

/** The mutexes in use in each session, by scope and path. */
const mutexes = new WeakMap<Client["events"], Map<string, KeyMutex>>();

/** The lock of one key of {@link Locks}. Its methods are those of a {@link Mutex}. */
export interface KeyLock extends Lock, Pick<Mutex, "withLock" | "contenders"> {}

export async function withKey<T>(
  key: Key,
  act: (lease: LockLease & Work) => T | Promise<T>,
  options: WaitOptions,
): Promise<T> {
  checkArgument("The function of withLock", act, rules.function);
  checkWait("withLock", options);
  const { mutex, end } = use(key, options?.signal);
  const work: typeof act = key.options.reentrant ? act : (lease) => asHolder(key, lease, () => act(lease));
  try {
    return await mutex.withLock(work, options);
  } finally {
    end();
  }
}

export class LockOfKey implements KeyLock {
  readonly path: string;
  private readonly key: Key;

  constructor(key: Key) {
    this.path = key.path;
    this.key = key;
    partsOf.set(this, {
      holders: key,
      reentry: { enter: (lease) => enter(key, lease) },
      onTaken: (lease) => mutexOf(key)?.acquired.delete(lease),
    });
  }

  withLock<T>(act: (lease: LockLease & Work) => T | Promise<T>, options: WaitOptions = {}): Promise<T> {
    return withKey(this.key, act, options);
  }

  contenders(options: WaitOptions = {}): Promise<readonly Contender[]> {
    const { client, path } = this.key;
    return limit(about(client, "reading the contenders of", path), options, (signal) =>
      contenders(client, path, signal),
    );
  }

  acquire(options: WaitOptions = {}): Promise<LockLease> {
    return this.take("acquire", options) as Promise<LockLease>;
  }

  tryAcquire(options: WaitOptions = {}): Promise<LockLease | undefined> {
    return this.take("tryAcquire", options);
  }

  private async take(method: "acquire" | "tryAcquire", options: WaitOptions): Promise<LockLease | undefined> {
    checkWait(method, options);
    const { mutex, end } = use(this.key, options?.signal);
    let lease: LockLease | undefined;
    try {
      lease = await mutex[method](options);
      // Any other lease belongs to a function of `withLock` that has re-entered.
      if (lease instanceof Hold && this.key.options.reentrant) {
        mutex.onAcquired(lease);
      }
      return lease;
    } finally {
      if (lease === undefined || lease.signal.aborted) end();
      else onAbort(lease.signal, end);
    }
  }
}

/** A mutex whose path is always created with the mark of `Locks`. */
class KeyMutex extends QueueLock {
  users = 0;
  /** The lease of a re-entrant key that the program has taken without `withLock`, while it is held. */
  readonly acquired = new Set<Lease>();

  constructor({ client, path, options }: Key, kept: KeptKeys) {
    const reentry = options.reentrant ? new Chains(client, path).any() : undefined;
    super(client, path, "lock-", options, reentry, () => kept.create(client, path, options.acl));
  }

  onAcquired(lease: Lease): void {
    if (!lease.signal.aborted) {
      this.acquired.add(lease);
      onAbort(lease.signal, () => this.acquired.delete(lease));
    }
  }

  /**
   * The code that holds a lease of `acquire` has no async context of its own, so its calls look like those of any other
   * caller. They must wait, and can only be warned.
   */
  override acquire(options?: WaitOptions): Promise<LockLease> {
    // mutation: acquired-key-warns
    if (this.acquired.size > 0) {
      warnOfAcquired(this.path);
    }
    return super.acquire(options);
  }

  protected leaseOf(ticket: Ticket): LockLease | undefined {
    return holdOf(ticket, this.options);
  }
}

/** Keeps the key's mutex and its znode until `end` is called. */
function use(key: Key, signal: AbortSignal | undefined): { readonly mutex: KeyMutex; end(): void } {
  const { client, path, options, scope } = key;
  const kept = KeptKeys.of(client);
  kept.begin(client, path, options.acl, signal);
  const all = mutexes.get(client.events) ?? new Map<string, KeyMutex>();
  mutexes.set(client.events, all);
  const name = `${scope}${path}`;
  // mutation: keys-share-object
  const mutex = all.get(name) ?? new KeyMutex(key, kept);
  all.set(name, mutex);
  mutex.users++;
  const end = () => {
    if (--mutex.users === 0) all.delete(name);
    // mutation: keys-are-dropped
    kept.end(path);
  };
  return { mutex, end };
}

function mutexOf({ client, scope, path }: Key): KeyMutex | undefined {
  return mutexes.get(client.events)?.get(`${scope}${path}`);
}

/** Makes the function of a MultiLock a holder of the key, like that of `withKey`. */
function enter(key: Key, lease: LockLease): { readonly lease: LockLease; readonly run: Run } {
  const mutex = mutexOf(key);
  const entered = mutex && partsOf.get(mutex)?.reentry?.enter(lease, true);
  if (entered === undefined) return { lease, run: (act) => asHolder(key, lease, act) };
  const run: Run = async (act) => {
    // The mutex must outlast a loss of the lease, so that nested calls fail instead of waiting for their caller.
    const { end } = use(key, lease.signal);
    try {
      return await entered.run(act);
    } finally {
      end();
    }
  };
  return { lease: entered.lease, run };
}

/** Makes a holder known that cannot be re-entered, so that a call which waits for it gets a warning. */
async function asHolder<T>({ client, path }: Key, { signal }: LockLease, act: () => T | Promise<T>): Promise<T> {
  let isOver = false;
  // A broken connection is the only loss that keeps the znode.
  const isBlocking = () => !isOver && (!signal.aborted || isCoordinationError(signal.reason, "CONNECTION_LOSS"));
  const holder = { client, path, isBlocking };
  try {
    return await runAsHolder(holder, act);
  } finally {
    isOver = true;
    endHolder(holder);
  }
}
