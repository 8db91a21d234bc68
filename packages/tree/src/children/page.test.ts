import { describe, expect, it } from "vitest";
import { Member } from "../../test/member.ts";
import type { PageStart } from "./page.ts";

/** All pages of a znode's children, from the first on. */
function pagesOf(member: Member, path: string, limit: number): string[][] {
  const node = member.tree.find(path);
  if (node === undefined) throw new Error(`no ${path}`);
  const pages: string[][] = [];
  for (let start: PageStart = { from: "" }; ; ) {
    const page: string[] = [...member.tree.pageOf(node, start, limit)];
    if (page.length === 0) return pages;
    pages.push(page);
    start = { after: page.at(-1) as string };
  }
}

describe("pages of children", () => {
  const names = ["a", "b", "b0", "ß", "中文", "z".repeat(1801), "y".repeat(3000), "Z", "~", "\uac00"];

  it.each([0, 100])(
    "pages of children have each child once and in one order, with %i names held in memory",
    async (childrenHeldMax) => {
      const member = new Member({ tree: { childrenHeldMax } });
      member.do({ op: "create", path: "/p" });
      member.do({ op: "create", path: "/q" });
      member.do({ op: "create", path: "/q/not-of-p" });
      for (const name of [...names, "old", "older"]) member.do({ op: "create", path: `/p/${name}` });
      await member.commit();
      await member.restart();
      member.do({ op: "delete", path: "/p/old" });
      member.do({ op: "create", path: "/p/new" });
      const expected = [...names, "older", "new"].sort();
      const whole = pagesOf(member, "/p", 100).flat();
      expect([...whole].sort()).toEqual(expected);
      for (const limit of [1, 2, 5]) expect(pagesOf(member, "/p", limit).flat()).toEqual(whole);
    },
  );

  it("pages of children begin at a name that need not exist", () => {
    const member = new Member();
    for (const name of ["job-1", "job-2", "kite"]) member.do({ op: "create", path: `/${name}` });
    const root = member.tree.find("/");
    if (root === undefined) throw new Error("no root");
    expect(member.tree.pageOf(root, { from: "job-15" }, 2)).toEqual(["job-2", "kite"]);
    expect(member.tree.pageOf(root, { after: "kite" }, 2)).toEqual(["zookeeper"]);
  });
});
