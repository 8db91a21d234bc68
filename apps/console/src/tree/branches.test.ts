import type { ChildrenAnswer, ZnodeRow } from "@rookery/admin/internal/console";
import { describe, expect, it } from "vitest";
import { ancestorsOf, Branches } from "./branches.ts";

function page(path: string, names: string, total: number, next?: string): ChildrenAnswer {
  const children = [...names].map(
    (name): ZnodeRow => ({ name, kind: "persistent", bytes: 0, children: 1, version: 0, cversion: 0 }),
  );
  return { path, total, cversion: 0, children, next };
}

function shown(branches: Branches): string[] {
  return branches.lines().map((line) => (line.kind === "znode" ? line.path : `${line.kind} of ${line.path}`));
}

describe("the loaded part of the tree", () => {
  it("a branch loads a page at a time, and shows expanded children below their znode", () => {
    const branches = new Branches();
    branches.begin(page("/", "ab", 4, "b"));
    branches.open.add("/a");
    branches.begin(page("/a", "x", 1));
    expect(shown(branches)).toEqual(["/a", "/a/x", "/b", "more of /"]);
    branches.extend(page("/", "cd", 4));
    expect(shown(branches)).toEqual(["/a", "/a/x", "/b", "/c", "/d"]);
    branches.remove("/a");
    expect(shown(branches)).toEqual(["/b", "/c", "/d"]);
  });

  it("a refresh merges created and deleted children into the reloaded rows", () => {
    const branches = new Branches();
    branches.begin(page("/", "abcdefg", 9, "g"));
    branches.refresh("b", page("/", "cCe", 9, "e"));
    expect(shown(branches)).toEqual(["/a", "/b", "/c", "/C", "/e", "/f", "/g", "more of /"]);
    branches.refresh(undefined, page("/", "a", 1));
    expect(shown(branches)).toEqual(["/a"]);
  });

  it("`ancestorsOf` lists the ancestors of a path", () => {
    expect(ancestorsOf("/a/b/c")).toEqual(["/", "/a", "/a/b"]);
    expect(ancestorsOf("/")).toEqual([]);
  });
});
