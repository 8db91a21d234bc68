/** A value that many processes change, without overwriting each other's changes by mistake. */

import {
  type Acl,
  type Client,
  checkArgument,
  isCoordinationError,
  type OptionRules,
  rules,
  type Stat,
  TransactionError,
} from "@rookery/client";
import { Mutex } from "../locks/mutex.ts";
import { pause } from "../support/auto-reset-event.ts";
import { expectedCodes, ifExists, retryTransient, upToDate } from "../support/calls.ts";
import { badArgument, CODEC, checkRecipe, INFINITY, OWN_PATH, PATH, syncResult } from "../support/checks.ts";
import { bytesCodec, type Codec, encodeWith } from "../support/codec.ts";
import { type AnyTransaction, onceWriter } from "../support/exactly-once-write.ts";
import { LeaseLostError } from "../support/lease.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";
import { isRunning, readInOrder, runSerially } from "../support/run-serially.ts";
import { addUnchanged, creationsBelow, isUnguarded } from "../support/same-node.ts";
import { aloneWith, type Callers, runSharing } from "../support/shared-write.ts";
import { ABSENT, addSetIfUnchanged, nextVersion, VERSION_MIN } from "../support/versions.ts";
import { about, limit, type WaitOptions } from "../support/waiting.ts";

/** A value and the version of its znode, which each change raises by one. After 2³¹ − 1 it turns negative. */
export interface Versioned<T> {
  readonly value: T;
  readonly version: number;
}

export interface AtomicValueOptions<T> {
  /** How the value is stored. Default: as the bytes themselves. */
  readonly codec?: Codec<T> | undefined;
  /**
   * How often `update` tries without a lock, an integer from 0. After that it takes the lock. Default 10. With
   * `Infinity` it never does.
   */
  readonly optimisticTries?: number | undefined;
  /** The path of the {@link Mutex}. Default: the value's path and `-lock`. */
  readonly lockPath?: string | undefined;
  /**
   * The parent of the marker znodes, one per client. They keep a write whose reply was lost from being applied twice.
   * Default: the value's path and `-marks`.
   */
  readonly marksPath?: string | undefined;
  /** The ACL of all znodes. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
}

/** Whether a read must show every write that was complete before it. */
type Freshness = "current" | "any";

interface Current {
  readonly data: Buffer;
  readonly version: number;
  /** See {@link creationsBelow}. If undefined, the version alone shows whether the value has changed. */
  readonly creations?: number | undefined;
}

/** The result of an update. */
export interface Updated<T> extends Versioned<T> {
  /** The value before the update; undefined if there was none. */
  readonly previous: T | undefined;
}

/** One call's change of the stored bytes. */
interface Update<T> {
  /** @param version - The version that the write gives the znode. */
  readonly apply: (stored: Buffer | undefined, version: number) => Buffer;
  /** Of the last try. */
  result?: Updated<T>;
}

const TRIES = 10;
/**
 * Below this version, a write also checks that the znode was not deleted and created again, since the new one could
 * have the same version. From this version on the version check alone is trusted: a new znode is very unlikely to get
 * so many writes between a read and the write that follows.
 */
const GUARDED_VERSIONS = 16;
/**
 * After this many guarded tries the version check alone is used, since other clients keep creating siblings of this
 * znode.
 */
const GUARDED_TRIES = 5;
const PAUSE_MS = 2;
const PAUSE_MS_MAX = 100;

export const ATOMIC_RULES: OptionRules<Omit<AtomicValueOptions<never>, "codec">> = {
  optimisticTries: rules.either(rules.integer(0), INFINITY),
  lockPath: PATH,
  marksPath: OWN_PATH,
  acl: rules.acl,
};

/**
 * One value in one znode, changed atomically. Each change takes effect once, even if replies are lost. A change fails
 * with outcome `unknown` only if the session expires before its outcome is known, or if the call is given up. The
 * calls of one client take effect in their order.
 *
 * ```ts
 * const quota = new AtomicValue(client, "/quota", { codec: jsonCodec<Quota>() });
 * await quota.update((old = { left: 100 }) => ({ ...old, left: old.left - 1 }));
 * ```
 *
 * Layout: the znode holds the value as `codec` writes it, as in Curator's DistributedAtomicValue. Missing parents are
 * created, and stay. Others may write to the znode as they like: `trySet`, `compareAndSet` and `update` never
 * overwrite such a change. `compareAndSet` and `update` also notice that the znode was deleted and created again. There
 * are two exceptions, and in both the new znode must have exactly the version that was read: that version is 16 or
 * more, or others create znodes beside it without a pause.
 */
export class AtomicValue<T = Buffer> {
  readonly client: Client;
  readonly path: string;
  private readonly codec: Codec<T>;
  private readonly optimisticTries: number;
  private readonly marksPath: string;
  private readonly acl: readonly Acl[] | undefined;
  private readonly mutex: Mutex;
  /** Objects of one kind write alike, so their calls can share a write. */
  private readonly kind: string;
  /** Whether the znode needed no guard when it was last read. */
  private wasOld = false;

  constructor(client: Client, path: string, options: AtomicValueOptions<T> = {}) {
    checkRecipe("AtomicValue", client, path, options, { ...ATOMIC_RULES, codec: CODEC }, OWN_PATH);
    const { codec = bytesCodec as unknown as Codec<T>, optimisticTries = TRIES, acl } = options;
    this.client = client;
    this.path = path;
    this.codec = codec;
    this.optimisticTries = optimisticTries;
    this.marksPath = options.marksPath ?? `${path}-marks`;
    this.acl = acl;
    this.mutex = new Mutex(client, options.lockPath ?? `${path}-lock`, { acl });
    this.kind = JSON.stringify(["update", this.marksPath, this.mutex.path, optimisticTries, acl]);
  }

  /** Undefined if there is no such znode. */
  get(options?: WaitOptions): Promise<Versioned<T> | undefined> {
    const { client, path } = this;
    return limit(about(client, "reading", path), options, async (signal) => {
      const current = await readInOrder(client, path, signal, () => this.readData(signal));
      return current && { value: this.codec.decode(current.data), version: current.version };
    });
  }

  /** Sets the value, whatever it was. Of several calls of one client, the last one wins. */
  async set(value: T, options?: WaitOptions): Promise<void> {
    const { path, acl } = this;
    const data = encodeWith(this.codec, value);
    const act = async (signal: AbortSignal) => {
      while (
        !(await this.commit((transaction) => transaction.set(path, data), signal)) &&
        !(await this.commit((transaction) => transaction.create(path, data, { acl }), signal))
      );
    };
    await this.inOrder("setting", options, act);
  }

  /**
   * Sets the value if the znode has this version; −1 stands for no such znode. Resolves with the new value and version,
   * or with undefined if the znode had another version.
   */
  async trySet(value: T, version: number, options?: WaitOptions): Promise<Versioned<T> | undefined> {
    if (!Number.isInteger(version) || version < VERSION_MIN)
      throw badArgument(`version is ${String(version)}: it must be that of a value read, or −1.`);
    const data = encodeWith(this.codec, value);
    const isSet = await this.inOrder("setting", options, (signal) =>
      this.replace(data, version === ABSENT ? undefined : { version }, signal),
    );
    return isSet ? { value, version: nextVersion(version) } : undefined;
  }

  /**
   * Sets the value if it is `expected`, byte for byte; undefined stands for no such znode. Resolves with whether the
   * value was set.
   */
  async compareAndSet(expected: T | undefined, value: T, options?: WaitOptions): Promise<boolean> {
    const bytes = expected === undefined ? undefined : encodeWith(this.codec, expected);
    return this.setIf(
      (stored) => (bytes === undefined ? stored === undefined : stored?.equals(bytes) === true),
      value,
      options,
    );
  }

  /** @internal Sets the value if `isExpected` accepts the stored bytes, which are undefined if there is no znode. */
  setIf(isExpected: (stored: Buffer | undefined) => boolean, value: T, options?: WaitOptions): Promise<boolean> {
    const data = encodeWith(this.codec, value);
    return this.inOrder("setting", options, async (signal) => {
      for (let tries = 0; ; tries++) {
        const isSet = await this.withCurrent("current", tries, signal, async (current) => {
          if (!isExpected(current?.data)) return false;
          return (await this.replace(data, current, signal)) || undefined;
        });
        if (isSet !== undefined) return isSet;
      }
    });
  }

  /**
   * Replaces the value by what `change` makes of it. `change` gets undefined if there is no value yet. It may be called
   * several times when others change the value, too. After `optimisticTries` failures this takes a lock, so that every
   * call succeeds under contention.
   */
  update(change: (current: T | undefined) => T, options?: WaitOptions): Promise<Updated<T>> {
    return this.inOrder("updating", options, async (signal) => {
      checkArgument("change", change, rules.function);
      const update = this.updateOf(change);
      await this.updateFor(aloneWith(update, signal), "current");
      return update.result as Updated<T>;
    });
  }

  /**
   * Like `update`, for a `change` that draws no conclusion from what it gets. That saves the `sync`, since the version
   * check catches a stale read. The calls of one client that wait together share a write, and so a version.
   *
   * @internal
   */
  accumulate(change: (current: T | undefined) => T, options?: WaitOptions): Promise<Updated<T>> {
    const { client, path } = this;
    return limit(about(client, "updating", path), options, async (signal) => {
      const update = this.updateOf(change);
      const share = { kind: this.kind, part: update, bytes: 0 };
      await runSharing(client, path, signal, share, (callers) => this.updateFor(callers, "any"));
      return update.result as Updated<T>;
    });
  }

  private updateOf(change: (current: T | undefined) => T): Update<T> {
    const update: Update<T> = {
      apply: (stored, version) => {
        const previous = stored && this.codec.decode(stored);
        const value = syncResult("The result of change", change(previous));
        update.result = { value, version, previous };
        return encodeWith(this.codec, value);
      },
    };
    return update;
  }

  private async updateFor(callers: Callers<Update<T>>, first: Freshness): Promise<void> {
    const { signal } = callers;
    for (let tries = 0; tries < this.optimisticTries; tries++) {
      if (await this.tryUpdate(callers, tries === 0 ? first : "current", tries)) return;
      await pause(Math.random() * Math.min(PAUSE_MS * 2 ** Math.min(tries, 10), PAUSE_MS_MAX), signal);
    }
    const locked = this.mutex.withLock(
      async () => {
        // The lock excludes only other callers that have used up their optimistic tries. The version check keeps each
        // change correct without it.
        for (let tries = 0; !(await this.tryUpdate(callers, "current", tries)); tries++);
        // The release of the lock may still fail.
        noteWrite(signal);
      },
      { signal },
    );
    await locked.catch((error) => error instanceof LeaseLostError || Promise.reject(error));
  }

  private inOrder<R>(
    operation: string,
    options: WaitOptions | undefined,
    act: (signal: AbortSignal) => Promise<R>,
  ): Promise<R> {
    const { client, path } = this;
    return limit(about(client, operation, path), options, (signal) =>
      runSerially(client, path, signal, () => act(signal)),
    );
  }

  /** Returns false if the znode has changed meanwhile. */
  private tryUpdate(callers: Callers<Update<T>>, freshness: Freshness, tries: number): Promise<boolean> {
    return this.withCurrent(freshness, tries, callers.signal, (current) =>
      callers.write(async (updates, signal) => {
        const version = nextVersion(current?.version ?? ABSENT);
        const data = updates.reduce((stored, { apply }) => apply(stored, version), current?.data);
        return this.replace(data as Buffer, current, signal);
      }),
    );
  }

  /** Calls `act` with the current value, and with what a write needs in order to notice a change. */
  private async withCurrent<R>(
    freshness: Freshness,
    tries: number,
    signal: AbortSignal,
    act: (current: Current | undefined) => Promise<R>,
  ): Promise<R> {
    const { client } = this;
    const attempt = freshness === "current" ? upToDate : retryTransient;
    // Guarded writes go one at a time, since each of them would make the others' guards fail.
    const line = `${this.parent} young`;
    const mayGuard = tries < GUARDED_TRIES;
    const expectsGuard = mayGuard && !this.wasOld && !isRunning(client, line);
    const current = await attempt(client, signal, () =>
      expectsGuard ? this.readGuarded(signal) : this.readData(signal),
    );
    const isYoung = current !== undefined && current.version >= 0 && current.version < GUARDED_VERSIONS;
    this.wasOld = current !== undefined && !isYoung;
    if (!isYoung || !mayGuard) return act(current && { ...current, creations: undefined });
    const isReadValid = expectsGuard && !isRunning(client, line);
    return runSerially(client, line, signal, async () =>
      act(isReadValid ? current : await retryTransient(client, signal, () => this.readGuarded(signal))),
    );
  }

  private async readGuarded(signal: AbortSignal): Promise<Current | undefined> {
    const [above, current] = await Promise.all([this.parentStat(signal), this.readData(signal)]);
    return current && { ...current, creations: above && creationsBelow(above) };
  }

  /** Undefined if the parent may not be read. The version check alone must then do. */
  private parentStat(signal: AbortSignal): Promise<Stat | undefined> {
    return this.client
      .exists(this.parent, { signal, expectedCodes: ["NO_AUTH"] })
      .catch((error) => (isCoordinationError(error, "NO_AUTH") ? undefined : Promise.reject(error)));
  }

  /** Returns false if the znode has changed. */
  private async replace(
    data: Buffer,
    current: Pick<Current, "version" | "creations"> | undefined,
    signal: AbortSignal | undefined,
  ): Promise<boolean> {
    const { path, parent, acl } = this;
    const { version, creations } = current ?? { version: ABSENT };
    // Older ZooKeeper servers do give a znode the version −1, so a value that was read exists whatever its version.
    const write = (transaction: AnyTransaction) =>
      current === undefined
        ? transaction.create(path, data, { acl })
        : addSetIfUnchanged(transaction, path, data, version);
    const writeGuarded = (transaction: AnyTransaction) =>
      write(creations === undefined ? transaction : addUnchanged(transaction, parent, creations, acl));
    try {
      return await this.commit(writeGuarded, signal);
    } catch (error) {
      if (!isUnguarded(error)) throw error;
      return this.commit(write, signal);
    }
  }

  private get parent(): string {
    return this.path.slice(0, this.path.lastIndexOf("/")) || "/";
  }

  private async readData(signal: AbortSignal): Promise<Current | undefined> {
    const found = await ifExists(this.client.get(this.path, { signal, expectedCodes }));
    return found && { data: found.data, version: found.stat.version };
  }

  /** Returns false if a precondition of the write failed. */
  private async commit(
    write: (transaction: AnyTransaction) => AnyTransaction,
    signal: AbortSignal | undefined,
  ): Promise<boolean> {
    for (;;) {
      try {
        await onceWriter(this.client, this.marksPath, this.acl).commit(write, signal);
        return true;
      } catch (error) {
        if (!(error instanceof TransactionError)) throw error;
        if (error.code === "BAD_VERSION" || error.code === "NODE_EXISTS") return false;
        if (error.code !== "NO_NODE") throw error;
        if (error.operation !== "create") return false;
        const { parent } = this;
        if (parent === "/") throw error;
        await retryTransient(this.client, signal, () =>
          this.client.ensurePath(parent, { acl: this.acl, signal, ordered: false }),
        );
      }
    }
  }
}
