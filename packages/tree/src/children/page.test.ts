import { CreateFlag, JuteReader, JuteWriter, OpCode } from "@rookery/protocol/client";
import { encodeNamePage, pageOrder } from "@rookery/protocol/internal";
import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { CONFIG, Listener, Member } from "../../test/member.ts";
import { answerRead } from "../reads/reads.ts";
import type { TreeOptions } from "../tree.ts";
import type { Znode } from "../znode.ts";
import type { PageStart } from "./page.ts";

/** All pages of a znode's children, from the first on. */
function pagesOf(member: Member, path: string, limit: number): string[][] {
  const node = member.tree.find(path);
  if (node === undefined) throw new Error(`no ${path}`);
  const pages: string[][] = [];
  for (let start: PageStart = { from: "" }; ;) {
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

describe("pages that were read before", () => {
  const nameOf = (at: number) => `${at % 7 === 0 ? "ü" : "n"}${at}`.padEnd(at === 13 ? 1900 : 70, "-");

  function page(member: Member, after: string, limit: number) {
    const request = new JuteWriter();
    request.string("/p");
    request.bool(false);
    encodeNamePage(request, { after, limit });
    const out = new JuteWriter();
    answerRead(OpCode.getChildren2, new JuteReader(request.take()), out, member.tree, new Listener(), CONFIG);
    const reply = out.take();
    const body = new JuteReader(reply);
    return { names: Array.from({ length: body.int() }, () => body.text()), hasMore: reply.at(-1) === 1 };
  }

  async function parentOf(count: number, tree: Partial<TreeOptions>) {
    const member = new Member({ tree });
    member.createSession(1n);
    member.do({ op: "create", path: "/p" });
    const names = Array.from({ length: count }, (_, at) => nameOf(2 * at));
    for (const name of names) member.do({ op: "create", path: `/p/${name}` });
    await member.commit();
    return { member, names: new Set(names) };
  }

  // kills mutation: stale-page
  it("show the present children, wherever they begin and whatever has changed or was evicted", async () => {
    const step = fc.tuple(fc.nat(9), fc.nat(80), fc.integer({ min: 1, max: 16 }));
    const tree = fc.record({
      childrenHeldMax: fc.constantFrom(0, 100),
      replyCacheBytesMax: fc.constantFrom(4000, 1 << 20),
      step: fc.constantFrom(12, 1000),
    });
    await fc.assert(
      fc.asyncProperty(tree, fc.array(step, { minLength: 100, maxLength: 100 }), async (options, steps) => {
        const { member, names } = await parentOf(40, options);
        member.children("/p");
        for (const [kind, at, limit] of steps) {
          const name = nameOf(at);
          const path = `/p/${name}`;
          if (kind < 2 && names.delete(name)) member.do({ op: "delete", path });
          else if (kind < 2 && names.add(name)) member.do({ op: "create", path, flags: kind });
          else if (kind === 2) await member.commit();
          const after = at % 10 === 0 ? "" : nameOf(at - (kind % 3));
          const rest = [...names].filter((one) => pageOrder(one) > pageOrder(after));
          rest.sort((a, b) => (pageOrder(a) < pageOrder(b) ? -1 : 1));
          expect(page(member, after, limit)).toEqual({ names: rest.slice(0, limit), hasMore: rest.length > limit });
        }
      }),
      { numRuns: 25 },
    );
  });

  it("spare the next reader the store, except around a change", async () => {
    const { member } = await parentOf(200, { childrenHeldMax: 0 });
    const scans = vi.spyOn(member.engine.state, "scanKeys");
    const pagesFromStore = (limit: number) => {
      let count = 0;
      for (let last = { names: [""], hasMore: true }; last.hasMore; count += Math.sign(scans.mock.calls.length)) {
        scans.mockClear();
        last = page(member, last.names.at(-1) as string, limit);
      }
      return count;
    };
    expect([pagesFromStore(20), pagesFromStore(20), pagesFromStore(33)]).toEqual([10, 0, 0]);
    member.do({ op: "delete", path: `/p/${nameOf(10)}` });
    expect(pagesFromStore(20)).toBe(1);
  });
});

describe("a list of children that the store has", () => {
  it("is scanned once", async () => {
    const member = new Member();
    for (const path of ["/p", "/p/a", "/p/b"]) member.do({ op: "create", path });
    await member.commit();
    const scans = vi.spyOn(member.engine.state, "scanKeys");
    const node = member.tree.find("/p") as Znode;
    expect([member.tree.isLongList(node), [...member.tree.childrenOf(node)]]).toEqual([false, ["a", "b"]]);
    expect(scans).toHaveBeenCalledOnce();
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
