import type { ChildrenAnswer, ZnodeRow } from "@rookery/admin/internal/console";
import { describe, expect, it } from "vitest";
import { ancestorsOf, Branches } from "./branches.ts";

function page(path: string, names: string, total: number, next?: string): ChildrenAnswer {
  const row = (name: string): ZnodeRow => ({ name, kind: "persistent", bytes: 0, children: total, version: 0 });
  return { path, parent: row(""), children: [...names].map(row), next };
}

/** Without the root, which is always the first line. */
function shown(branches: Branches): string[] {
  return branches
    .lines()
    .slice(1)
    .map((line) => (line.kind === "znode" ? line.path : `${line.kind} of ${line.path}`));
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
    branches.close("/a");
    expect(branches.get("/a")).toBeUndefined();
    expect(shown(branches)).toEqual(["/a", "/b", "/c", "/d"]);
  });

  it("a refresh merges created and deleted children into the reloaded rows", () => {
    const branches = new Branches();
    branches.begin(page("/", "abcdefg", 9, "g"));
    branches.refresh({ after: "b" }, page("/", "cCe", 9, "e"));
    expect(shown(branches)).toEqual(["/a", "/b", "/c", "/C", "/e", "/f", "/g", "more of /"]);
    branches.refresh({ from: "" }, page("/", "a", 1));
    expect(shown(branches)).toEqual(["/a"]);
  });

  it("a refresh begins at the first row in view, also in a branch that is shown from the middle on", () => {
    const branches = new Branches();
    branches.begin(page("/", "mnop", 26, "p"), true);
    const lines = branches.lines();
    expect(branches.windowOf("/", lines)).toEqual({ start: { from: "m" }, rows: 4 });
    expect(branches.windowOf("/", lines.slice(4))).toEqual({ start: { after: "n" }, rows: 2 });
  });

  it("`ancestorsOf` lists the ancestors of a path", () => {
    expect(ancestorsOf("/a/b/c")).toEqual(["/", "/a", "/a/b"]);
    expect(ancestorsOf("/")).toEqual([]);
  });
});
