import { CreateFlag } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { Member, cacheOf as nodesOf } from "../../test/member.ts";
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

it("finds top-level znodes, stored or not, without reading their data", async () => {
  const member = new Member();
  const long = "x".repeat(3000);
  member.createSession(1n);
  for (const name of ["stored", long, "deleted"]) member.do({ op: "create", path: `/${name}` });
  await member.commit();
  await member.restart();
  member.do({ op: "delete", path: "/deleted" });
  member.do({ op: "create", path: "/new" });
  const cache = Reflect.get(member.tree, "cache") as ZnodeCache;
  const { fetchedBytes } = cache;
  const found = ["stored", long, "new", "deleted", "store"].filter((name) => member.tree.hasTopLevel(name));
  expect(found).toEqual(["stored", long, "new"]);
  expect(cache.fetchedBytes).toBe(fetchedBytes);
});

describe("a cache that is past its open size", () => {
  const HEAP_BYTES_MAX = 48 << 20;
  const PATHS = Array.from({ length: 1000 }, (_, at) => `/n${at}`);
  const cacheOf = ({ tree }: Member) => Reflect.get(tree, "cache") as ZnodeCache;

  /** The znodes would fit, and take more than a quarter of the limit. As ephemerals, they begin as objects. */
  async function written(bounds: { cacheHeapBytesMax?: number } = { cacheHeapBytesMax: HEAP_BYTES_MAX }) {
    const member = new Member({ tree: { cacheBytesMax: 1 << 20, ...bounds } });
    member.createSession(1n);
    for (const path of PATHS) member.do({ op: "create", path, flags: CreateFlag.EPHEMERAL });
    await member.commit();
    return { member, cache: cacheOf(member) };
  }

  it("drops znodes that were written once, and forgets what was proposed for the others", async () => {
    const { member, cache } = await written();
    for (let round = 0; round < 3; round++) {
      for (const path of PATHS) member.do({ op: "create", path: `${path}.${round}`, flags: CreateFlag.EPHEMERAL });
      await member.commit();
      expect(cache.bytes).toBeLessThanOrEqual(1 << 18);
    }
    const held = [...nodesOf(member.tree).values()];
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

  it("holds the names of children only if they were listed", async () => {
    const { member, cache } = await written();
    for (const path of ["/listed", "/unlisted", "/listed/a", "/unlisted/a"]) member.do({ op: "create", path });
    const listed = cache.read("/listed") as Znode;
    const unlisted = cache.read("/unlisted") as Znode;
    member.tree.childrenOf(listed);
    await member.commit();
    for (const path of ["/listed/b", "/unlisted/b"]) member.do({ op: "create", path });
    expect([listed.children?.size, unlisted.children]).toEqual([2, undefined]);
    expect([...member.tree.childrenOf(unlisted)].sort()).toEqual(["a", "b"]);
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
