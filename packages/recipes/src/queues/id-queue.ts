/** A queue whose items can be removed while they wait. */

import type { Client } from "@rookery/client";
import { upToDate } from "../support/calls.ts";
import { badArgument } from "../support/checks.ts";
import { noteWrite } from "../support/multi-step-outcome.ts";
import { limit, type WaitOptions } from "../support/waiting.ts";
import { BaseQueue, type Putable, type QueueOptions } from "./base-queue.ts";
import { IDS } from "./layout.ts";

/**
 * A {@link Queue} whose items have ids, by which they can be removed while they wait. Several items may have the same
 * id.
 *
 * Layout: `<path>/queue-|<id>|<digits>` with Curator's frame around the data, as in Curator's DistributedIdQueue. Give
 * that one the same `lockPath` as the `locksPath` here. Curator writes `_` for `/` and `|` in ids; here such ids are
 * refused. Items of Curator's plain DistributedQueue, `queue-<digits>`, are taken, too.
 */
export class IdQueue<T = Buffer> extends BaseQueue<T> {
  constructor(client: Client, path: string, options: QueueOptions<T> = {}) {
    super(client, path, IDS, options);
  }

  async offer(item: Putable<T>, id: string, options?: WaitOptions): Promise<void> {
    await this.put(this.prefixOf(id), [item], options);
  }

  /**
   * Puts several items with one id in one transaction: all of them or none. Together they must fit into one request.
   */
  async offerAll(items: readonly Putable<T>[], id: string, options?: WaitOptions): Promise<void> {
    await this.put(this.prefixOf(id), items, options);
  }

  /** Removes the items with this id, except those that somebody is working on. Resolves with how many it removed. */
  async removeId(id: string, options?: WaitOptions): Promise<number> {
    const prefix = this.prefixOf(id);
    return limit(`removing ${id} from ${this.path}`, options, (signal) =>
      this.inOrder(signal, async () => {
        let count = 0;
        const names = (await upToDate(this.client, signal, () => this.names(signal))).filter(
          (name) => name.slice(0, -10) === prefix,
        );
        for (const name of names) {
          if (!(await this.taker.remove(name, signal))) continue;
          noteWrite(signal);
          count++;
        }
        return count;
      }),
    );
  }

  /** Whether there is an item with this id, including items that somebody is working on. */
  async hasId(id: string, options?: WaitOptions): Promise<boolean> {
    const prefix = this.prefixOf(id);
    return limit(`looking for ${id} in ${this.path}`, options, async (signal) =>
      (await this.readInOrder(signal, () => this.names(signal))).some((name) => name.slice(0, -10) === prefix),
    );
  }

  private prefixOf(id: string): string {
    if (typeof id !== "string" || id === "" || /[/|]/.test(id))
      throw badArgument(
        `The id is ${JSON.stringify(id)}: it must be a string that is not empty, without "/" and "|".`,
        this.path,
      );
    return `${IDS.prefix}|${id}|`;
  }
}
