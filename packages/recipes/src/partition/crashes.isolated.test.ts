/** Members that crash, in virtual time, with the default options and the session timeout of 30 s. */
import { expect, it } from "vitest";
import { inVirtualTime, type VirtualWorld } from "../../test/virtual-world.ts";
import { untilAborted } from "../../test/world.ts";
import { SetPartitioner } from "./index.ts";

const ITEMS = [..."abcdefghijkl"];

/** Checks that no item has two owners, and that each item's tokens ascend from owner to owner. */
function cluster({ client, linkOf }: VirtualWorld) {
  const owners = new Map<string, symbol>();
  const last = new Map<string, { readonly owner: symbol; readonly token: bigint }>();
  const faults: string[] = [];
  const join = async (identifier: string) => {
    const zk = await client(2);
    const owner = Symbol(identifier);
    const partitioner = new SetPartitioner(zk, "/w", ITEMS, { identifier });
    const member = {
      shares: 0,
      items: () => ITEMS.filter((item) => owners.get(item) === owner),
      close: () => partitioner.close(),
      /** Its session lives on. */
      crash: () => void zk.detach(),
      cutOff: (ms: number) => linkOf(zk).stall("requests", ms),
    };
    void partitioner.run(async (items, signal, { token }) => {
      member.shares++;
      for (const item of items) {
        const before = last.get(item);
        if (owners.has(item)) faults.push(`${item} has two owners`);
        if (before !== undefined && before.owner !== owner && before.token >= token)
          faults.push(`${item}: stale token`);
        owners.set(item, owner);
        last.set(item, { owner, token });
      }
      await untilAborted(signal);
      for (const item of items) owners.delete(item);
    });
    return member;
  };
  return { join, faults, idle: () => ITEMS.filter((item) => !owners.has(item)) };
}

// kills mutation: share-is-partial, share-keeps-unasked
it.each(["a", "a-2", "z"])("only a crashed member's items wait for its session if it returns as %s", (identifier) =>
  inVirtualTime(1, async (world) => {
    const { join, idle, faults } = cluster(world);
    const [a, b, c] = [await join("a"), await join("b"), await join("c")];
    await world.sleep(5000);
    const orphans = a.items();
    a.crash();
    const again = await join(identifier);
    await world.sleep(4000);
    expect(idle()).toEqual(orphans);
    await world.sleep(40_000);
    expect([b, c, again].map((member) => member.items().length)).toEqual([4, 4, 4]);
    expect(faults).toEqual([]);
  }),
);

it("a crash, and a return under the same identifier, interrupt no other member", () =>
  inVirtualTime(1, async (world) => {
    const { join } = cluster(world);
    const [a, b] = [await join("a"), await join("b")];
    await world.sleep(5000);
    a.crash();
    await join("a");
    await world.sleep(45_000);
    expect(b.shares).toBe(1);
  }));

it("a member that joins restarts the work of each other member once", () =>
  inVirtualTime(1, async (world) => {
    const { join } = cluster(world);
    const members = [await join("a"), await join("b")];
    await world.sleep(5000);
    members.push(await join("c"));
    await world.sleep(5000);
    expect(members.map(({ shares }) => shares)).toEqual([2, 2, 1]);
  }));

it("a share that ends before any caller has got it holds nobody up", () =>
  inVirtualTime(1, async ({ client, sleep }) => {
    const idle = new SetPartitioner(await client(2), "/w", ITEMS);
    await sleep(5000);
    const other = new SetPartitioner(await client(2), "/w", ITEMS);
    expect([(await other.acquired()).items.length, (await idle.acquired()).items.length]).toEqual([6, 6]);
  }));

// kills mutation: share-token
it.each([1, 2, 3])("items have one owner and ascending tokens under random faults, with seed %i", (seed) =>
  inVirtualTime(seed, async (world) => {
    const { chance, sleep } = world;
    const { join, idle, faults } = cluster(world);
    const members = [await join("0"), await join("1"), await join("2")];
    for (let step = 3; step < 15; step++) {
      await sleep(chance.uniform(0, 6000));
      const at = chance.below(members.length);
      const fault = chance.one(["crash", "close", "cutOff"] as const);
      void members[at]?.[fault](chance.uniform(0, 40_000));
      if (fault !== "cutOff") members[at] = await join(`${chance.below(10)}-${step}`);
    }
    await sleep(90_000);
    expect({ faults, idle: idle() }).toEqual({ faults: [], idle: [] });
    expect(members.map((member) => member.items().length)).toEqual([4, 4, 4]);
  }),
);
