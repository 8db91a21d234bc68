import { stream } from "@rookery/stage";
import { describe, expect, it } from "vitest";
import { QUANTUM, Scheduler } from "./scheduler.ts";

interface Item {
  readonly name: string;
  readonly cost: number;
  readonly realCost?: number;
}

function fill(scheduler: Scheduler<Item>, key: number | "reserved", count: number, item: Item): void {
  for (let left = count; left > 0; left--) {
    if (key === "reserved") scheduler.pushReserved(item);
    else scheduler.push(key, item);
  }
}

/** Serves up to `count` items. With an index, they stay in the pipeline. */
function serve(scheduler: Scheduler<Item>, count = Number.POSITIVE_INFINITY, index = 0): Item[] {
  const served: Item[] = [];
  for (let item = scheduler.peek(); item !== undefined && served.length < count; item = scheduler.peek()) {
    scheduler.begin();
    scheduler.finish(item.realCost ?? item.cost, index);
    served.push(item);
  }
  return served;
}

const names = (items: readonly Item[]) => items.map(({ name }) => name).join("");
const costOf = (items: readonly Item[], name: string) =>
  items.filter((item) => item.name === name).reduce((sum, item) => sum + (item.realCost ?? item.cost), 0);

describe("the scheduler", () => {
  // kills mutation: parked-flow-keeps-order
  it.each(["unparked", "removed"])("passes over a flow until its parked item is %s", (how) => {
    const scheduler = new Scheduler<Item>();
    scheduler.push(1, { name: "a", cost: 1 });
    scheduler.begin();
    const unpark = scheduler.park();
    expect([scheduler.admits(1), scheduler.admits(2)]).toEqual([false, true]);
    scheduler.push(1, { name: "b", cost: 1 });
    scheduler.push(2, { name: "c", cost: 1 });
    expect(names(serve(scheduler))).toBe("c");
    if (how === "removed") scheduler.remove(({ name }) => name === "a");
    else unpark();
    expect(names(serve(scheduler))).toBe(how === "removed" ? "b" : "ab");
    expect(scheduler.flowCount).toBe(0);
  });

  // kills mutation: charge-flow
  it("the scheduler gives busy flows equal shares of their real cost, whatever they were estimated at", () => {
    const scheduler = new Scheduler<Item>();
    fill(scheduler, 1, 10_000, { name: "a", cost: 1 });
    fill(scheduler, 2, 1000, { name: "b", cost: 100 });
    fill(scheduler, 3, 1000, { name: "c", cost: 1, realCost: 100 });
    const served = serve(scheduler, 5000);
    const costs = ["a", "b", "c"].map((name) => costOf(served, name));
    expect(Math.max(...costs) - Math.min(...costs)).toBeLessThanOrEqual(200 + QUANTUM);
  });

  it.each([0, 1, 25, 50, 75])(
    "the scheduler serves a quiet flow first, after %i items of fifty expensive flows",
    (before) => {
      const scheduler = new Scheduler<Item>();
      for (let key = 1; key <= 50; key++) fill(scheduler, key, 10, { name: "b", cost: 256, realCost: 2000 });
      serve(scheduler, before);
      scheduler.push(0, { name: "q", cost: 1 });
      expect(names(serve(scheduler, 2))).toContain("q");
    },
  );

  it("the scheduler serves an expensive item although cheap items of new flows never stop coming", () => {
    const scheduler = new Scheduler<Item>();
    scheduler.push(0, { name: "x", cost: 256 });
    let key = 0;
    do scheduler.push(++key, { name: "c", cost: 1 });
    while (names(serve(scheduler, 1)) === "c" && key < 10_000);
    expect(key).toBeLessThanOrEqual(2 * 256 + 1);
  });

  it("the scheduler gives no credit for the time in which a flow was idle", () => {
    const scheduler = new Scheduler<Item>();
    fill(scheduler, 1, 5000, { name: "a", cost: 1 });
    serve(scheduler, 2000);
    fill(scheduler, 2, 5000, { name: "b", cost: 1 });
    expect(costOf(serve(scheduler, 1000), "b")).toBeLessThanOrEqual(500 + 2 * QUANTUM);
  });

  it("the scheduler serves cheap items of one flow in runs", () => {
    const scheduler = new Scheduler<Item>();
    fill(scheduler, 1, 100, { name: "a", cost: 1 });
    fill(scheduler, 2, 100, { name: "b", cost: 1 });
    expect(names(serve(scheduler, 3 * QUANTUM))).toBe(["a", "b", "a"].map((name) => name.repeat(QUANTUM)).join(""));
  });

  // kills mutation: reserved-share
  it("the scheduler gives reserved items half of the capacity, however many flows are busy", () => {
    const scheduler = new Scheduler<Item>();
    for (let key = 1; key <= 100; key++) fill(scheduler, key, 10, { name: "b", cost: 4 });
    fill(scheduler, "reserved", 100, { name: "r", cost: 1 });
    expect(names(serve(scheduler, 15))).toBe("rbrrrrbrrrrbrrr");
  });

  it("the scheduler keeps an item first until it is finished", () => {
    const scheduler = new Scheduler<Item>();
    scheduler.push(1, { name: "x", cost: 200 });
    scheduler.begin();
    scheduler.push(2, { name: "q", cost: 1 });
    scheduler.pushReserved({ name: "r", cost: 1 });
    expect(names(serve(scheduler))).toBe("xrq");
  });

  it("the scheduler holds a flow back while it fills its window, and no other", () => {
    const scheduler = new Scheduler<Item>({ flowMax: 20, allMax: 1000 });
    fill(scheduler, 1, 5, { name: "a", cost: 11 });
    expect(names(serve(scheduler, 9, 7))).toBe("aa");
    expect([scheduler.admits(1), scheduler.admits(2)]).toEqual([false, true]);
    scheduler.release(6);
    expect(scheduler.peek()).toBeUndefined();
    scheduler.release(7);
    expect(names(serve(scheduler, 9, 8))).toBe("aa");
  });

  it("the scheduler serves only reserved items, and small items of idle flows, while the pipeline is full", () => {
    const scheduler = new Scheduler<Item>({ flowMax: 20, allMax: 20 });
    scheduler.occupy(1, 11, 1);
    scheduler.occupy(2, 11, 2);
    expect(scheduler.admits(3)).toBe(false);
    scheduler.push(3, { name: "a", cost: 2 });
    scheduler.push(4, { name: "s", cost: 1 });
    fill(scheduler, "reserved", 2, { name: "r", cost: 1 });
    expect(names(serve(scheduler))).toBe("rsr");
    scheduler.release(1);
    expect(names(serve(scheduler))).toBe("a");
  });

  it.each([1, 2, 3, 4, 5])(
    "the scheduler serves or removes each item once, in its flow's order, and forgets idle flows: seed %i",
    (seed) => {
      const chance = stream(seed, "scheduler");
      const scheduler = new Scheduler<{ key: number; cost: number }>({ flowMax: 50, allMax: 120 });
      const queues = Array.from({ length: 12 }, (): object[] => []);
      let index = 0;
      const step = (isFinished: boolean) => {
        const item = scheduler.peek();
        if (item === undefined) return;
        expect(item).toBe(queues[item.key]?.[0]);
        scheduler.begin();
        if (!isFinished) return;
        queues[item.key]?.shift();
        scheduler.finish(chance.one([1, item.cost, 70]), ++index);
      };
      for (let left = 3000; left > 0; left--) {
        const key = chance.below(queues.length);
        const roll = chance.unit();
        if (roll < 0.35) {
          if (scheduler.admits(key)) expect(queues[key]).toEqual([]);
          const item = { key, cost: chance.one([1, 1, 5, 40]) };
          queues[key]?.push(item);
          if (key === 0) scheduler.pushReserved(item);
          else scheduler.push(key, item);
        } else if (roll < 0.85) step(chance.happens(0.8));
        else if (roll < 0.97) scheduler.release(index - chance.below(3));
        else {
          const only = key > 0 && chance.happens(0.5) ? key : undefined;
          expect(scheduler.remove((item) => item.key === key, only)).toEqual(queues[key]?.splice(0));
        }
      }
      for (scheduler.release(index); scheduler.peek() !== undefined; scheduler.release(index)) step(true);
      expect([queues.flat(), scheduler.flowCount]).toEqual([[], 0]);
    },
  );
});
