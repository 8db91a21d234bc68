/** Every queue, behind one interface. */
import type { Client } from "@rookery/client";
import * as recipes from "../../src/index.ts";

export interface OpenQueue<T> {
  readonly queue: recipes.BaseQueue<T>;
  put(value: T, limits?: recipes.WaitOptions): Promise<unknown>;
}

export type QueueOpener = <T>(zk: Client, path: string, options: { readonly codec: recipes.Codec<T> }) => OpenQueue<T>;

const OPENERS: Record<string, QueueOpener> = {
  DelayQueue(...given) {
    const queue = new recipes.DelayQueue(...given);
    return { queue, put: (value, limits) => queue.offer(value, { notBefore: 0, ...limits }) };
  },
  IdQueue(...given) {
    const queue = new recipes.IdQueue(...given);
    return { queue, put: (value, limits) => queue.offer(value, "id", limits) };
  },
  JobQueue(...given) {
    const queue = new recipes.JobQueue(...given);
    return { queue, put: (value, limits) => queue.add(value, limits) };
  },
  PriorityQueue(...given) {
    const queue = new recipes.PriorityQueue(...given);
    return { queue, put: (value, limits) => queue.offer(value, limits) };
  },
  Queue(...given) {
    const queue = new recipes.Queue(...given);
    return { queue, put: (value, limits) => queue.offer(value, limits) };
  },
};

export const TEXT = { codec: recipes.textCodec };

/** A row for each queue, named after the queue and the call. */
export function queueRows<Row>(call: string, rowOf: (open: QueueOpener) => Row): Record<string, Row> {
  return Object.fromEntries(Object.entries(OPENERS).map(([name, open]) => [`${name} ${call}`, rowOf(open)]));
}
