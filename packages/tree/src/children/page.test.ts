import { CreateFlag, JuteReader, JuteWriter, OpCode } from "@rookery/protocol/client";
import { encodeNamePage } from "@rookery/protocol/internal";
import { describe, expect, it, vi } from "vitest";
import { CONFIG, Listener, Member } from "../../test/member.ts";
import { answerRead } from "../reads/reads.ts";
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

describe("a client's page", () => {
  const STEP = 10;

  async function parentOf(names: readonly string[]) {
    const member = new Member({ tree: { step: STEP } });
    member.createSession(1n);
    for (const path of ["/p", ...names.map((name) => `/p/${name}`)]) member.do({ op: "create", path });
    await member.commit();
    const scans = vi.spyOn(member.engine.state, "scanKeys");
    function page() {
      scans.mockClear();
      const request = new JuteWriter();
      request.string("/p");
      request.bool(false);
      encodeNamePage(request, { after: "", limit: 2 });
      const out = new JuteWriter();
      answerRead(OpCode.getChildren2, new JuteReader(request.take()), out, member.tree, new Listener(), CONFIG, true);
      const body = new JuteReader(out.take());
      return { names: Array.from({ length: body.int() }, () => body.text()), readsStore: scans.mock.calls.length > 0 };
    }
    page();
    return { member, page };
  }

  it.each([
    [CreateFlag.EPHEMERAL, ["x", "y"]],
    [CreateFlag.PERSISTENT, ["x", "y"]],
    [CreateFlag.EPHEMERAL, []],
  ])("a page of a short list does not search among past children of the kind %i: %j", async (flags, names) => {
    const { member, page } = await parentOf(names);
    for (let at = 0; at < 50; at++) {
      member.do({ op: "create", path: `/p/claim-${at}`, flags });
      member.do({ op: "delete", path: `/p/claim-${at}` });
    }
    expect(page()).toEqual({ names, readsStore: false });
  });

  it("a page of a list that has grown long comes from the store again, with the latest changes", async () => {
    const { member, page } = await parentOf(["a", "b"]);
    member.do({ op: "delete", path: "/p/a" });
    for (let at = 1; at < 2 * STEP; at++) member.do({ op: "create", path: `/p/d${at}` });
    expect(page()).toEqual({ names: ["b", "d1"], readsStore: false });
    member.do({ op: "create", path: "/p/c", flags: CreateFlag.EPHEMERAL });
    page();
    expect(page()).toEqual({ names: ["b", "c"], readsStore: true });
  });

  it("a page does not bring very long names into memory", async () => {
    const { page } = await parentOf(["a", "z".repeat(2000)]);
    expect(page().readsStore).toBe(true);
  });
});
