import { connect, type Stat } from "@rookery/client";
import { startTestServer } from "@rookery/server/testing";
import { expect, it } from "vitest";
import { comparePaths, walk, walkStats } from "./walk.ts";

const stat = {} as Stat;
const ticks = () => new Promise((resolve) => setImmediate(resolve));

it("walk visits parents first and siblings by name, with bounded requests and memory, however large the tree", async () => {
  const count = 20_000;
  let inFlight = 0;
  let mostInFlight = 0;
  let read = 0;
  let visited = 0;
  let furthest = 0;
  let misplaced = 0;
  let before = "";
  const children = (path: string) =>
    path === "/"
      ? Array.from({ length: count }, (_, at) => `n${(at * 7919) % count}`)
      : path.split("/").length === 2
        ? ["b", "a"]
        : [];
  const paths = walk("/", {
    read: async (path) => {
      mostInFlight = Math.max(mostInFlight, ++inFlight);
      read++;
      await ticks();
      inFlight--;
      return { children: children(path), stat };
    },
  });
  for await (const { path } of paths) {
    visited++;
    furthest = Math.max(furthest, read - visited);
    if (before !== "" && comparePaths(before, path) >= 0) misplaced++;
    before = path;
  }
  expect([visited, misplaced]).toEqual([1 + count * 3, 0]);
  expect(mostInFlight).toBeLessThanOrEqual(64);
  expect(mostInFlight).toBeGreaterThan(16);
  expect(furthest).toBeLessThanOrEqual(512);
});

it("walk skips znodes that were deleted meanwhile, and throws a read error at its position", async () => {
  const seen: string[] = [];
  const paths = walk("/", {
    read: async (path) => {
      if (path === "/b") return undefined;
      if (path === "/c") throw new Error("broken");
      return { children: path === "/" ? ["c", "b", "a"] : [], stat };
    },
  });
  await expect(async () => {
    for await (const { path } of paths) seen.push(path);
  }).rejects.toThrow("broken");
  expect(seen).toEqual(["/", "/a"]);
});

it("comparePaths keeps a subtree together", () => {
  const paths = ["/a", "/a/b", "/a-b", "/a b", "/", "/a/b/c", "/b"];
  expect(paths.sort(comparePaths)).toEqual(["/", "/a", "/a/b", "/a/b/c", "/a b", "/a-b", "/b"]);
});

it("walk visits more children than one reply can name", async () => {
  await using server = await startTestServer();
  await using zk = await connect(server.connectString, { replyBytesMax: 40_000 });
  await zk.create("/wide");
  await Promise.all(Array.from({ length: 6000 }, (_, at) => zk.create(`/wide/${at}`)));
  await expect(zk.getChildren("/wide")).rejects.toMatchObject({ code: "REPLY_TOO_LARGE" });
  let count = 0;
  for await (const _ of walkStats(zk, "/wide", new AbortController().signal)) count++;
  expect(count).toBe(6001);
});
