import { type GetChildrenPaginatedRequest, OpCode } from "@rookery/protocol/client";
import { getChildrenPaginatedRequest, getChildrenPaginatedResponse } from "@rookery/protocol/internal";
import { stream } from "@rookery/stage/chance";
import { describe, expect, it, vi } from "vitest";
import { Listener, Member, read } from "../../test/member.ts";
import { pageByCreation } from "./creation-page.ts";

const FIRST = { path: "/p", maxReturned: 3, minCzxid: 0n, czxidOffset: 0, watch: true };
const ask = (member: Member, request: GetChildrenPaginatedRequest, reader?: Listener) =>
  read(member, OpCode.getChildrenPaginated, (out) => getChildrenPaginatedRequest.encode(out, request), reader);
const create = (name: string) => ({ op: "create", path: `/p/${name}` }) as const;

async function withChildren(childrenHeldMax: number): Promise<Member> {
  const member = new Member({ tree: { childrenHeldMax, step: 2 } });
  member.do({ op: "create", path: "/p" });
  for (const name of "zyx") member.do(create(name));
  member.do({ op: "multi", asks: [..."qponmlkjih"].map(create) });
  await member.commit();
  await member.restart();
  for (const name of "cba") member.do(create(name));
  return member;
}

describe.each([0, 100])("getChildrenPaginated, with %i names held in memory,", (childrenHeldMax) => {
  it.each([1, 2, 5, 16, 2 ** 31 - 1])(
    "getChildrenPaginated lists by czxid, then by name, and watches at the end: pages of %i",
    async (maxReturned) => {
      const member = await withChildren(childrenHeldMax);
      const reader = new Listener();
      const pages: string[] = [];
      for (let request = { ...FIRST, maxReturned }; request.minCzxid !== -1n;) {
        expect(member.tree.watches.count).toBe(0);
        const page = getChildrenPaginatedResponse.decode(ask(member, request, reader).body);
        pages.push(page.children.join(""));
        request = { ...request, minCzxid: page.nextPageCzxid, czxidOffset: page.nextPageCzxidOffset };
      }
      expect([pages.join(""), pages.length]).toEqual(["zyxhijklmnopqcba", Math.ceil(16 / maxReturned)]);
      expect(member.tree.watches.count).toBe(1);
    },
  );

  it.each([
    [100, "qcbanew"],
    [2, "qc"],
  ])("getChildrenPaginated shows the children as of its last step: a page of %i", async (limit, expected) => {
    for (let before = 0; before < 5; before++) {
      const member = await withChildren(childrenHeldMax);
      const steps = pageByCreation(member.tree, "/p", { minCzxid: 0n, offset: 0 }, limit, 1000);
      for (let at = 0; at < before; at++) expect(steps.next().done).toBe(false);
      for (const name of "zyxhijklmnop") member.do({ op: "delete", path: `/p/${name}` });
      member.do(create("new"));
      let step = steps.next();
      while (step.done !== true) step = steps.next();
      const names = step.value?.names.join("") ?? "";
      // A page may be shorter than its limit, but it is never empty and leaves nothing out.
      expect(names).toBe(step.value?.next === undefined ? expected : expected.slice(0, Math.max(1, names.length)));
    }
  });
});

it("getChildrenPaginated refuses a missing znode, a reader without permission and an empty page", () => {
  const member = new Member();
  member.do({ op: "create", path: "/secret", acl: [{ perms: 30, scheme: "world", id: "anyone" }] });
  const requests = [FIRST, { ...FIRST, path: "/secret" }, { ...FIRST, path: "/", maxReturned: 0 }];
  expect(requests.map((request) => ask(member, request).code)).toEqual([-101, -102, -8]);
});

describe("getChildrenPaginated over many children", () => {
  const COUNT = 600;

  async function withMany(cacheBytesMax: number): Promise<{ member: Member; names: string[] }> {
    const member = new Member({ tree: { cacheBytesMax, childrenHeldMax: 0, step: 8 } });
    const names = stream(1).shuffled(Array.from({ length: COUNT }, (_, at) => `n${at}`));
    member.do({ op: "create", path: "/p" });
    for (const name of names) member.do(create(name));
    await member.commit();
    await member.restart();
    return { member, names };
  }

  function* pagesOf(member: Member, maxReturned: number): Iterable<readonly string[]> {
    for (let request = { ...FIRST, maxReturned, watch: false }; request.minCzxid !== -1n;) {
      const page = getChildrenPaginatedResponse.decode(ask(member, request).body);
      yield page.children as string[];
      request = { ...request, minCzxid: page.nextPageCzxid, czxidOffset: page.nextPageCzxidOffset };
    }
  }

  it.each([
    ["once if their order fits into memory", 8 << 20, 1],
    ["once for each part of their order that fits", 300_000, 4],
  ])("getChildrenPaginated reads many children %s", async (_, cacheBytesMax, passes) => {
    const { member, names } = await withMany(cacheBytesMax);
    const visits = vi.spyOn(member.tree, "visitChild");
    const pages = [...pagesOf(member, 10)];
    expect([pages.flat(), pages.length]).toEqual([names, COUNT / 10]);
    expect(visits.mock.calls.length).toBe(passes * COUNT);
    expect(member.tree.creationOrders.bytes).toBeLessThanOrEqual(cacheBytesMax / 8);
  });

  it("getChildrenPaginated counts the order of many children, and the changes that it follows, as memory of the cache", async () => {
    const { member } = await withMany(8 << 20);
    const { tree } = member;
    const before = tree.cacheBytes;
    ask(member, { ...FIRST, maxReturned: 10 });
    const kept = tree.creationOrders.bytes;
    expect(kept).toBeGreaterThan(100 * COUNT);
    expect(tree.cacheBytes - before).toBeGreaterThanOrEqual(kept);
    member.do(create("x".repeat(10_000)));
    expect(tree.creationOrders.bytes).toBeGreaterThan(kept + 20_000);
    for (let at = 0; at < 60; at++) member.do(create(`${at}`.repeat(10_000)));
    expect(tree.creationOrders.bytes).toBe(0);
  });

  // kills mutation: order-follows-changes
  it.each([8 << 20, 300_000, 0])(
    "getChildrenPaginated shows what changed between its pages, with a cache of %i bytes",
    async (cacheBytesMax) => {
      const { member, names } = await withMany(cacheBytesMax);
      const chance = stream(2);
      let count = 0;
      for (const page of pagesOf(member, 10)) {
        expect(page).toEqual(names.splice(0, 10));
        if (names.length < 20) continue;
        for (const isBack of [true, false, true]) {
          const [name] = names.splice(1 + chance.below(names.length - 1), 1) as [string];
          member.do({ op: "delete", path: `/p/${name}` });
          names.push(isBack ? name : `new${count++}`);
          member.do(create(names.at(-1) as string));
        }
      }
      expect(names).toEqual([]);
    },
  );
});
