/** A queue whose items cannot be taken before their time. */

import type { Client, OptionRules } from "@rookery/client";
import { badArgument } from "../support/checks.ts";
import type { WaitOptions } from "../support/waiting.ts";
import { BaseQueue, type Putable, type QueueOptions } from "./base-queue.ts";
import { DELAY_RULES, dueMsOf } from "./delay-options.ts";
import { DELAYS } from "./layout.ts";
import { OFFER_RULES, offerOptions } from "./offer-options.ts";

/** When an item becomes available. Give one of the two options. */
export type DelayOptions = WaitOptions &
  (
    | { /** Ms from now, by this process's clock. */ readonly delayMs: number; readonly notBefore?: undefined }
    | { /** A date, or ms since 1970. */ readonly notBefore: Date | number; readonly delayMs?: undefined }
  );

const DELAY_OPTION_RULES: OptionRules<DelayOptions> = { ...OFFER_RULES, ...DELAY_RULES };

/**
 * A queue whose items each have a time before which they cannot be taken. After that, the items that were due first
 * come first. `size` counts items that are not due yet; `peek` does not see them. The clock of the process that takes
 * an item decides, so keep the clocks synchronised. Everything else is as in {@link Queue}. `poll` and `take` list the
 * queue again after each new item; `consume` does not.
 *
 * Layout: `<path>/queue-|<time, hexadecimal>|<digits>` with Curator's frame around the data, as in Curator's
 * DistributedDelayQueue. Give that one the same `lockPath` as the `locksPath` here. If a znode holds several items
 * (Curator's `putMulti`), they are taken one by one, and given to a consumer's handler one after another.
 */
export class DelayQueue<T = Buffer> extends BaseQueue<T> {
  constructor(client: Client, path: string, options: QueueOptions<T> = {}) {
    super(client, path, DELAYS, options);
  }

  async offer(item: Putable<T>, options: DelayOptions): Promise<void> {
    await this.offerAll([item], options);
  }

  /**
   * Puts several items with one time in one transaction: all of them or none. Together they must fit into one request.
   */
  async offerAll(items: readonly Putable<T>[], options: DelayOptions): Promise<void> {
    offerOptions("DelayQueue.offer", options, DELAY_OPTION_RULES);
    const dueMs = dueMsOf(options ?? {}, this.path);
    if (dueMs === undefined) throw badArgument("Give either delayMs or notBefore.", this.path);
    const time = dueMs.toString(16).toUpperCase().padStart(8, "0");
    await this.put(`${DELAYS.prefix}|${time}|`, items, options, DELAY_OPTION_RULES);
  }
}
