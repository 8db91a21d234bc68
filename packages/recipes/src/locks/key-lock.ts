/**
 * The lock of one key of `Locks`. The calls that use a key at the same time share a mutex, so that they can re-enter.
 */
import { type Client, isCoordinationError, onAbort } from "@rookery/client";
import type { LockLease } from "../support/hold.ts";
import type { Work } from "../support/lease.ts";
import type { Ticket } from "../support/ticket.ts";
import { checkWait, type WaitOptions } from "../support/waiting.ts";
import { KeptKeys } from "./kept-keys.ts";
import type { MutexOptions } from "./mutex.ts";
import { endHolder, runAsHolder } from "./nesting.ts";
import { partsOf } from "./parts.ts";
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

export async function withKey<T>(
  key: Key,
  act: (lease: LockLease & Work) => T | Promise<T>,
  options: WaitOptions,
): Promise<T> {
  const { mutex, end } = use(key, options?.signal);
  const work: typeof act = key.options.reentrant ? act : (lease) => asHolder(key, lease, () => act(lease));
  try {
    return await mutex.withLock(work, options);
  } finally {
    end();
  }
}

export class KeyLock implements Lock {
  readonly path: string;
  private readonly key: Key;

  constructor(key: Key) {
    this.path = key.path;
    this.key = key;
    partsOf.set(this, { holders: key, reentry: { enter: (lease) => enter(key, lease) } });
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

  constructor({ client, path, options }: Key, kept: KeptKeys) {
    const reentry = options.reentrant ? new Chains(client, path, "mutex", options).any() : undefined;
    super(client, path, "lock-", options, reentry, () => kept.create(client, path, options.acl));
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

/** Makes the function of a MultiLock a holder of the key, like that of `withKey`. */
function enter(key: Key, lease: LockLease): { readonly lease: LockLease; readonly run: Run } {
  const mutex = mutexes.get(key.client.events)?.get(`${key.scope}${key.path}`);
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
