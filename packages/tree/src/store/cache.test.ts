import { describe, expect, it } from "vitest";
import { Member } from "../../test/member.ts";
import { CHANGED_EVEN, type Znode } from "../znode.ts";
import type { ZnodeCache } from "./cache.ts";

it("keeps a changed znode when its hand, in a Map that has been divided, meets an earlier znode of that path", () => {
  const cache = Reflect.get(new Member({ tree: { cacheBytesMax: 0 } }).tree, "cache") as ZnodeCache;
  const changed = (path: string) => Object.assign(cache.placeholder(path, cache.root), { flags: CHANGED_EVEN });
  const earlier = Object.assign(cache.placeholder("/a", cache.root), { hot: false });
  for (let n = 0; n < 17_000; n++) changed(`/${n}`);
  cache.unpin(earlier);
  const later = changed("/a");
  cache.shed();
  expect(cache.held("/a")).toBe(later);
});

describe("a cache that is past its open size", () => {
  const HEAP_BYTES_MAX = 48 << 20;
  const PATHS = Array.from({ length: 1000 }, (_, at) => `/n${at}`);
  const cacheOf = ({ tree }: Member) => Reflect.get(tree, "cache") as ZnodeCache;

  /** The znodes would fit, and take more than a quarter of the limit. */
  async function written(bounds: { cacheHeapBytesMax?: number } = { cacheHeapBytesMax: HEAP_BYTES_MAX }) {
    const member = new Member({ tree: { cacheBytesMax: 1 << 20, ...bounds } });
    member.createSession(1n);
    for (const path of PATHS) member.do({ op: "create", path });
    await member.commit();
    return { member, cache: cacheOf(member) };
  }

  it("drops znodes that were written once, except the last, and forgets what was proposed for the others", async () => {
    const { member, cache } = await written();
    for (let round = 0; round < 5; round++) {
      for (const path of PATHS) member.do({ op: "create", path: `${path}.${round}` });
      await member.commit();
      expect(cache.bytes).toBeLessThanOrEqual(1 << 19);
      expect([cache.held(`/n0.${round}`), cache.held(`/n999.${round}`)?.exists]).toEqual([undefined, true]);
    }
    const held = PATHS.flatMap((path) => cache.held(`${path}.4`) ?? []);
    expect(new Set(held.map(({ speculation }) => speculation))).toEqual(new Set([undefined]));
  });

  it("admits a znode when it is read again, or written again", async () => {
    const { member, cache } = await written();
    await member.restart();
    const fresh = cacheOf(member);
    expect(fresh).not.toBe(cache);
    for (const path of PATHS) expect(fresh.read(path)?.path).toBe(path);
    const [read, changed] = PATHS.slice(-2) as [string, string];
    expect([fresh.held(read), fresh.held(changed)]).toEqual([undefined, undefined]);
    expect(fresh.read(read)).toBe(fresh.held(read));
    member.do({ op: "setData", path: changed, data: Buffer.from("new") });
    await member.commit();
    expect(fresh.held(changed)?.data()?.toString()).toBe("new");
  });

  it("drops a znode that was overwritten once", async () => {
    const { member } = await written();
    await member.restart();
    for (const path of PATHS) member.do({ op: "setData", path, data: Buffer.from("new") });
    await member.commit();
    expect(PATHS.slice(0, 100).filter((path) => cacheOf(member).held(path) !== undefined)).toEqual([]);
  });

  it("a queue whose znodes outlive a commit reads nothing back", async () => {
    const { member, cache } = await written();
    member.do({ op: "create", path: "/queue" });
    const before = cache.fetchedBytes;
    for (let at = 0; at < 1000; at++) {
      member.do({ op: "create", path: `/queue/${at}` });
      if (at >= 50) member.do({ op: "delete", path: `/queue/${at - 50}` });
      if (at % 20 === 0) await member.commit();
    }
    expect(cache.fetchedBytes).toBe(before);
  });

  it("holds the names of new children only while they are recent, unless they were listed", async () => {
    const { member, cache } = await written();
    for (const path of ["/listed", "/unlisted", "/listed/a", "/unlisted/a"]) member.do({ op: "create", path });
    const [listed, unlisted] = [cache.read("/listed"), cache.read("/unlisted")] as [Znode, Znode];
    member.tree.childrenOf(listed);
    for (const path of PATHS) member.do({ op: "create", path: `${path}.more` });
    await member.commit();
    expect([listed.children?.size, unlisted.children]).toEqual([1, undefined]);
    member.do({ op: "create", path: "/unlisted/b" });
    expect([...member.tree.childrenOf(unlisted)].sort()).toEqual(["a", "b"]);
  });

  it("holds no more text in the names of new children than its limit", async () => {
    const { member, cache } = await written();
    const parents = PATHS.slice(0, 10);
    const name = (round: number) => `${round}`.padEnd(2000, "x");
    for (let round = 0; round < 100; round++) {
      for (const parent of parents) member.do({ op: "create", path: `${parent}/${name(round)}` });
      await member.commit();
    }
    const names = parents.flatMap((path) => [...(cache.held(path)?.children ?? [])]);
    expect(names.join("").length).toBeLessThan(cache.bytesMax);
    expect(member.children("/n0")).toHaveLength(100);
  });

  it("fills its limit if its objects have no bound", async () => {
    const { member, cache } = await written({});
    expect(PATHS.filter((path) => cache.held(path) === undefined)).toEqual([]);
    await member.restart();
    const fresh = cacheOf(member);
    for (const path of PATHS) expect(fresh.read(path)).toBe(fresh.held(path));
    fresh.bytesMax = 2 ** 40;
    for (let count = 0; count < 3000; count++) {
      fresh.placeholder(`/${count}${"x".repeat(10_000)}`, fresh.root);
      fresh.shed();
    }
    expect(fresh.bytes).toBeGreaterThan(1.1 * HEAP_BYTES_MAX);
  });

  it("keeps its objects within their bound, however large its limit is", () => {
    const cache = cacheOf(new Member({ tree: { cacheBytesMax: 2 ** 40, cacheHeapBytesMax: HEAP_BYTES_MAX } }));
    const name = "x".repeat(10_000);
    for (let count = 0; count < 3000; count++) {
      cache.placeholder(`/${count}${name}`, cache.root);
      cache.shed();
    }
    expect(cache.bytes).toBeGreaterThan(0.9 * HEAP_BYTES_MAX);
    expect(cache.bytes).toBeLessThan(1.1 * HEAP_BYTES_MAX);
  });
});
