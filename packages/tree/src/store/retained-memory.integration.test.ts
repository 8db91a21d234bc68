import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { CreateFlag, ErrorCode } from "@rookery/protocol/client";
import { expect, it } from "vitest";
import { Member, OPEN, requester } from "../../test/member.ts";
import type { Tree } from "../tree.ts";
import type { Znode } from "../znode.ts";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;
const MIB = 2 ** 20;

async function retainedBytes(): Promise<number> {
  // The second collection waits until the first one's buffers are freed.
  await nextTurn();
  collect();
  collect();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

function memberWithSession(): Member {
  const member = new Member();
  member.createSession(1n);
  return member;
}

/** A member whose cache has none of these znodes. */
async function storing(paths: readonly string[]): Promise<Member> {
  const member = memberWithSession();
  for (const path of paths) member.do({ op: "create", path });
  await member.commit();
  await member.restart();
  return member;
}

it("the tree frees deleted znodes while the cache is below its bound", async () => {
  const member = memberWithSession();
  const deleted: WeakRef<Znode>[] = [];
  for (let n = 1; n <= 2000; n++) {
    const path = `/lock-${n}`;
    member.do({ op: "create", path });
    deleted.push(new WeakRef(member.tree.find(path) as Znode));
    member.do({ op: "delete", path });
    if (n % 100 === 0) await member.commit();
  }
  await retainedBytes();
  expect(deleted.filter((node) => node.deref() !== undefined).length).toBeLessThan(10);
  expect(member.tree.find("/lock-1")).toBeUndefined();
});

it("the tree frees a deleted znode after the cache's Map has been divided", async () => {
  const member = memberWithSession();
  for (let n = 0; n < 17_000; n++) member.do({ op: "create", path: `/${n}`, flags: CreateFlag.EPHEMERAL });
  const deleted = new WeakRef(member.tree.find("/9000") as Znode);
  for (const path of ["/9000", "/9001"]) member.do({ op: "delete", path });
  await member.commit();
  await retainedBytes();
  expect([deleted.deref(), member.tree.find("/9000")]).toEqual([undefined, undefined]);
});

it.each([
  ["a lookup below it", (tree: Tree, path: string) => tree.find(path)],
  ["a lookup as a parent", (tree: Tree, path: string) => tree.find(path.slice(0, path.lastIndexOf("/")))],
])("the tree keeps no long path with a znode that was cached by %s", async (_, look) => {
  const paths = Array.from({ length: 50 }, (_, n) => `/some-directory-${n}`);
  const { tree } = await storing(paths);
  const before = await retainedBytes();
  for (const path of paths) look(tree, `${path}/${"x".repeat(500_000)}`);
  expect((await retainedBytes()) - before).toBeLessThan(4 * MIB);
  expect(paths.map((path) => tree.find(path)?.path)).toEqual(paths);
});

it("the tree shares the text of a deep path among its levels", async () => {
  const level = `/${"é".repeat(199)}`;
  const paths = Array.from({ length: 300 }, (_, n) => level.repeat(n + 1));
  const { tree } = await storing(paths);
  const before = await retainedBytes();
  const deepest = tree.find(level.repeat(300));
  expect((await retainedBytes()) - before).toBeLessThan(4 * MIB);
  expect([deepest?.name, tree.find(level)?.path]).toEqual([level.slice(1), level]);
});

it("the tree keeps only the bytes of a proposed ACL", () => {
  const member = memberWithSession();
  const acl = [...OPEN, { perms: 1, scheme: "digest", id: "user:hash" }];
  member.propose({ op: "create", path: "/a", acl }, requester(1n));
  expect(member.tree.peek("/a")?.speculation?.acl.bytes.buffer.byteLength).toBeLessThan(100);
});

it("the tree keeps no ACL of a multi that failed", async () => {
  const member = memberWithSession();
  const before = await retainedBytes();
  for (let n = 0; n < 100; n++) {
    const acl = [{ perms: 1, scheme: "digest", id: `${"u".repeat(200_000)}:${n}` }];
    const asks = [{ op: "create", path: `/${n}`, acl } as const, { op: "check", path: "/absent" } as const];
    expect(member.do({ op: "multi", asks }).results.at(-1)?.code).toBe(ErrorCode.NONODE);
  }
  // A WeakRef keeps its target until the end of the turn that made it.
  await nextTurn();
  expect((await retainedBytes()) - before).toBeLessThan(4 * MIB);
  expect(member.tree.find("/0")).toBeUndefined();
});

it("a list that was read from the store keeps only the bytes of its names", async () => {
  const member = await storing(["/a", "/a/first", "/a/second"]);
  const keptBytes = () => {
    const steps = member.tree.listing(member.tree.find("/a") as Znode);
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    return step.value?.names.map(({ buffer }) => buffer.byteLength);
  };
  expect(keptBytes()).toEqual([19, 0]);
  member.do({ op: "delete", path: "/a/first" });
  member.do({ op: "create", path: "/a/third" });
  expect(keptBytes()).toEqual([10, 9]);
});

it("the names of a znode's children do not keep their long paths", async () => {
  const parent = "/".padEnd(100_000, "x");
  const member = await storing([parent, `${parent}/first`]);
  const names = member.tree.childrenOf(member.tree.find(parent) as Znode);
  // The test's log holds the paths too, in buffers.
  const heapBytes = () => retainedBytes().then(() => process.memoryUsage().heapUsed);
  const before = await heapBytes();
  for (let n = 0; n < 100; n++) member.do({ op: "create", path: `${parent}/a-name-of-some-length-${n}` });
  await member.commit();
  expect((await heapBytes()) - before).toBeLessThan(4 * MIB);
  expect(names.size).toBe(101);
});
