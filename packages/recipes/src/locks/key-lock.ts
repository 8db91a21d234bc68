/** The lock of one key of `Locks`. */
import { type Client, checkArgument, isCoordinationError, onAbort, rules } from "@rookery/client";
import { type Contender, contenders } from "../support/contenders.ts";
import type { Lease, Work } from "../support/lease.ts";
import { holdOf, type LockLease } from "../support/lock-lease.ts";
import type { Ticket } from "../support/ticket.ts";
import { about, checkWait, limit, type WaitOptions } from "../support/waiting.ts";
import { endHolder, runAsHolder } from "./holder-context.ts";
import { KeptKeys } from "./kept-keys.ts";
import { partsOf } from "./multi-lock-parts.ts";
import type { Mutex, MutexOptions } from "./mutex.ts";
import { type Lock, QueueLock } from "./queue-lock.ts";

export interface Key {
  readonly client: Client;
  readonly path: string;
  readonly options: MutexOptions;
}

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
  try {
    return await mutex.withLock((lease) => asHolder(key, lease, () => act(lease)), options);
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
    partsOf.set(this, { holders: key, asHolder: (lease, act) => asHolder(key, lease, act) });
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
      return lease;
    } finally {
      if (lease === undefined || lease.signal.aborted) end();
      else onAbort(lease.signal, end);
    }
  }
}

/** A mutex whose path is always created with the mark of `Locks`. */
class KeyMutex extends QueueLock {
  constructor({ client, path, options }: Key, kept: KeptKeys) {
    super(client, path, "lock-", options, () => kept.create(client, path, options.acl));
  }

  protected leaseOf(ticket: Ticket): LockLease | undefined {
    return holdOf(ticket);
  }
}

/** Keeps the key's znode until `end` is called. */
function use(key: Key, signal: AbortSignal | undefined): { readonly mutex: KeyMutex; end(): void } {
  const { client, path, options } = key;
  const kept = KeptKeys.of(client);
  kept.begin(client, path, options.acl, signal);
  const end = () => {
    // mutation: keys-are-dropped
    kept.end(path);
  };
  return { mutex: new KeyMutex(key, kept), end };
}

/** Makes a holder known, so that a call which waits for it gets a warning. */
async function asHolder<T>({ client, path }: Key, { signal }: Lease, act: () => T | Promise<T>): Promise<T> {
  let isOver = false;
  // An unconfirmed session is the only loss that keeps the znode.
  const isBlocking = () => !isOver && (!signal.aborted || isCoordinationError(signal.reason, "CONNECTION_LOSS"));
  const holder = { client, path, isBlocking };
  try {
    return await runAsHolder(holder, act);
  } finally {
    isOver = true;
    endHolder(holder);
  }
}
