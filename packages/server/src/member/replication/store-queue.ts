/**
 * Carries out the store operations of the consensus core.
 *
 * **Invariant**: store operations reach the engine in the order in which the core gave them. The core hears of an
 * operation when it and all operations before it are durable. Only appends are under way together, and only where the
 * engine offers that. Entries that must wait share the next append.
 */

import type { Entry, StoreOperation } from "@rookery/consensus";
import { ENTRY } from "@rookery/consensus/internal";
import { type Installation, StorageError } from "@rookery/storage";
import { clusterIdOf } from "@rookery/storage/internal";
import { NO_CLUSTER } from "../../ensemble/peer-network-interface.ts";
import type { Driver } from "./replication-context.ts";

/** The pause before a write that found no space is tried again, in milliseconds. */
const RETRY_MS = 1000;

export class StoreQueue {
  private readonly operations: StoreOperation[] = [];
  /** How many store operations are under way, and whether they are appends. */
  private storing = 0;
  private isAppending = false;

  constructor(private readonly driver: Driver) {}

  get isEmpty(): boolean {
    return this.operations.length === 0 && this.storing === 0;
  }

  get awaitsSpace(): boolean {
    return this.spaceWaiter !== undefined;
  }

  /** Retries the operation that waits for disk space, without delay. */
  retry(): void {
    this.spaceWaiter?.();
  }

  /** An append is merged with one that is queued directly before it. */
  enqueue(operation: StoreOperation): void {
    const before = this.operations.at(-1);
    if (operation.type !== "append" || before?.type !== "append") this.operations.push(operation);
    else this.operations.splice(-1, 1, { ...operation, entries: before.entries.concat(operation.entries) });
  }

  /** Whether the operation may begin while others are under way. */
  private mayOverlap(next: StoreOperation): boolean {
    const { log } = this.driver.ports.engine;
    if (next.type !== "append" || !this.isAppending) return false;
    // An append that failed for lack of space is not in the log. It is retried, and nothing may overtake it.
    // mutation: overlap-only-next
    return next.entries[0]?.index === log.last.index + 1 && log.overlaps?.(next.entries) === true;
  }

  store(): void {
    if (this.driver.stopped) return;
    const next = this.operations[0];
    if (next === undefined) {
      this.driver.wake();
      return;
    }
    if (this.storing > 0 && !this.mayOverlap(next)) return;
    this.operations.shift();
    this.storing++;
    this.isAppending = next.type === "append";
    const begunMs = this.driver.ports.runtime.monotonicMs();
    const stored = () => this.stored(next, begunMs);
    this.execute(next).then(stored, (error: Error) => {
      if (next.type !== "append") this.driver.storeFailed(error);
      else this.appendAfter(error, next.entries, next.commit).then(stored, (again) => this.driver.storeFailed(again));
    });
  }

  private stored(done: StoreOperation, begunMs: number): void {
    const { driver } = this;
    this.storing--;
    if (driver.stopped) return;
    const nowMs = driver.ports.runtime.monotonicMs();
    if (done.type === "append") driver.events.onFlushed(nowMs - begunMs, done.entries.some(isTransaction));
    if (done.type === "install") driver.installed(done.position);
    // mutation: confirm-one-append
    driver.guard(() => driver.core.stored(Math.floor(nowMs), done.sequence));
    if (this.operations.length === 0) {
      driver.turn();
      return;
    }
    // The next write is started first. The entries that have become durable are processed afterwards, in a microtask.
    driver.guard(() => this.store());
    void Promise.resolve().then(() => driver.turn());
  }

  private execute(next: StoreOperation): Promise<void> {
    const { engine } = this.driver.ports;
    if (next.type === "append") return this.append(next.entries, next.commit);
    if (next.type === "truncate") return this.retryWhileFull(() => engine.log.truncate(next.index));
    if (next.type === "install") {
      const { installation } = this.driver;
      if (installation === undefined) throw new Error("a snapshot is to be installed and none was received");
      return this.replace(installation);
    }
    const { promises } = next;
    const { meta } = engine;
    const clusterId = (meta.clusterId === NO_CLUSTER && clusterIdOf(promises)) || meta.clusterId;
    return engine.writeMeta({ ...meta, ...promises, clusterId });
  }

  /**
   * Handles the error of an append. Entries that do not fit together are written in halves. The first half can then be
   * committed to the state, and trimmed.
   */
  private async appendAfter(error: unknown, entries: readonly Entry[], commit: number): Promise<void> {
    const { log } = this.driver.ports.engine;
    if (!isFull(error) || this.driver.stopped) throw error;
    // mutation: append-in-halves
    if (entries.length === 1) return this.retryWhileFull(() => log.append(entries, commit));
    for (const half of [entries.slice(0, entries.length >> 1), entries.slice(entries.length >> 1)]) {
      if (!this.driver.stopped) await this.append(half, commit).catch((again) => this.appendAfter(again, half, commit));
    }
  }

  /**
   * An engine may throw where it should reject. `async` would cover that too, with two more promises for each flush.
   */
  private append(entries: readonly Entry[], commit: number): Promise<void> {
    try {
      return Promise.resolve(this.driver.ports.engine.log.append(entries, commit));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  private async replace(installation: Installation): Promise<void> {
    await this.driver.events.beforeReplace();
    await this.retryWhileFull(() => installation.finish());
  }

  /**
   * Tries again while the disk is full. The refused operation has written nothing, and it keeps its place in the order.
   */
  private async retryWhileFull(act: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        await act();
        this.driver.logSpace.isRefusing = false;
        return;
      } catch (error) {
        if (!isFull(error) || this.driver.stopped) throw error;
      }
      this.driver.logSpace.isRefusing = true;
      this.driver.schedule();
      await new Promise<void>((resolve) => {
        const timer = this.driver.ports.runtime.after(RETRY_MS, resolve);
        this.spaceWaiter = () => {
          timer.stop();
          resolve();
        };
        this.driver.wake();
      });
      this.spaceWaiter = undefined;
    }
  }

  private spaceWaiter: (() => void) | undefined;
}

function isTransaction({ kind }: Entry): boolean {
  return kind === ENTRY.transaction;
}

function isFull(error: unknown): boolean {
  return error instanceof StorageError && error.code === "FULL";
}
