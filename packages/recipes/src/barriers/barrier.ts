/** A barrier that blocks while its znode exists. */

import { type Acl, type Client, type OptionRules, rules } from "@rookery/client";
import { createIfMissing, expectedCodes, ifExists, retryTransient } from "../support/calls.ts";
import { checkRecipe } from "../support/checks.ts";
import { checkDeadline } from "../support/deadline.ts";
import { readInOrder, runSerially } from "../support/run-serially.ts";
import { about, limit, type WaitOptions } from "../support/waiting.ts";
import { whenGone } from "../support/when-gone.ts";

export interface BarrierOptions {
  /** The ACL of the znode. Default: the client's. */
  readonly acl?: readonly Acl[] | undefined;
}

const BARRIER_RULES: OptionRules<BarrierOptions> = { acl: rules.acl };

/**
 * Makes every process that calls `wait` wait, from `set` until `remove`. The barrier is the znode itself, persistent
 * and without data, so it outlives the process that set it. Layout: that of Curator's DistributedBarrier and kazoo's
 * Barrier.
 *
 * A wait goes on through broken connections and expired sessions: the process checks the znode again. All waiting
 * processes are woken at once.
 */
export class Barrier {
  readonly client: Client;
  readonly path: string;
  private readonly acl: readonly Acl[] | undefined;

  constructor(client: Client, path: string, options: BarrierOptions = {}) {
    checkRecipe("Barrier", client, path, options, BARRIER_RULES);
    this.client = client;
    this.path = path;
    this.acl = options.acl;
  }

  /** Sets the barrier. Does nothing if it is already set. Missing parents are created as containers. */
  set(options?: WaitOptions): Promise<void> {
    return limit(about(this.client, "setting the barrier", this.path), options, (signal) =>
      runSerially(this.client, this.path, signal, () =>
        createIfMissing(this.client, this.path, undefined, { acl: this.acl, parents: "container", signal }),
      ),
    );
  }

  /** Removes the barrier. Does nothing if it is not set. */
  remove(options?: WaitOptions): Promise<void> {
    const { client, path } = this;
    return limit(about(client, "removing the barrier", path), options, async (signal) => {
      const remove = () => ifExists(client.delete(path, { signal, expectedCodes }));
      await runSerially(client, path, signal, () => retryTransient(client, signal, remove));
    });
  }

  isSet(options?: WaitOptions): Promise<boolean> {
    return limit(about(this.client, "looking at the barrier", this.path), options, (signal) => this.exists(signal));
  }

  /**
   * Resolves when the barrier is removed, or at once if it is not set. @throws CoordinationError `TIMEOUT`, `ABORTED`
   */
  wait(options?: WaitOptions): Promise<void> {
    const { client, path } = this;
    return limit(about(client, "waiting for the barrier", path), options, async (signal) => {
      if (await this.exists(signal)) await whenGone(client, path, signal);
      checkDeadline(signal);
    });
  }

  private async exists(signal: AbortSignal): Promise<boolean> {
    const { client, path } = this;
    return (await readInOrder(client, path, signal, () => client.exists(path, { signal }))) !== undefined;
  }
}
