import type { Client } from "@rookery/client";
import { describe, expect, it } from "vitest";
import { worldOfTest } from "../../test/world.ts";
import { IdQueue, PriorityQueue, Queue, textCodec } from "../index.ts";

const TEXT = { codec: textCodec };
const QUEUES = {
  Queue: (zk: Client, items: string[]) => filled(new Queue(zk, "/q", TEXT), (queue) => queue.offerAll(items)),
  IdQueue: (zk: Client, items: string[]) => filled(new IdQueue(zk, "/q", TEXT), (queue) => queue.offerAll(items, "id")),
  PriorityQueue: (zk: Client, items: string[]) =>
    filled(new PriorityQueue(zk, "/q", TEXT), (queue) => queue.offerAll(items)),
};

async function filled<Q>(queue: Q, fill: (queue: Q) => Promise<void>): Promise<Q> {
  await fill(queue);
  return queue;
}

/** Deletes the first items, as their takers would. */
async function takeElsewhere(zk: Client, count: number): Promise<void> {
  const steps = zk.transaction();
  for (const name of (await zk.getChildren("/q")).children.toSorted().slice(0, count)) steps.delete(`/q/${name}`);
  await steps.commit();
}

function numbers(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `${at}`);
}

describe.each(Object.entries(QUEUES))("a take of a %s", (_, open) => {
  // kills mutation: take-relists
  it.each([20, 500])("gets the next item with a few requests after others took %i", async (taken) => {
    const zk = await (await worldOfTest()).client();
    const queue = await open(zk, numbers(taken + 3));
    expect(await queue.take()).toBe("0");
    await takeElsewhere(zk, taken);
    const { callsSent } = zk.stats;
    expect(await queue.take()).toBe(`${taken + 1}`);
    // At most five show that the names are old, three list them, two read the item, and one removes it.
    expect(zk.stats.callsSent - callsSent).toBeLessThanOrEqual(11);
  });

  it("does not list a long queue to get past one item", async () => {
    const zk = await (await worldOfTest()).client();
    const queue = await open(zk, numbers(500));
    await queue.take();
    await takeElsewhere(zk, 1);
    const { bytesReceived } = zk.stats;
    expect(await queue.take()).toBe("2");
    // A listing has 8 KB or more.
    expect(zk.stats.bytesReceived - bytesReceived).toBeLessThan(2000);
  });
});
