import { JuteReader } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { Member } from "../../test/member.ts";
import type { Znode } from "../znode.ts";
import type { Listed } from "./listing.ts";

const NAMES = Array.from({ length: 20 }, (_, n) => `n${n}`).sort();

/** A member whose store alone has the children of `/0`, `/1` and so on. */
async function memberWith(parents: number, replyCacheBytesMax = 1 << 20): Promise<Member> {
  const member = new Member({ tree: { step: 1, replyCacheBytesMax } });
  for (let n = 0; n < parents; n++) {
    for (const path of [`/${n}`, ...NAMES.map((name) => `/${n}/${name}`)]) member.do({ op: "create", path });
  }
  await member.commit();
  await member.restart();
  return member;
}

const listing = ({ tree }: Member, path: string) => tree.listing(tree.find(path) as Znode);

function finish<T>(steps: Iterator<undefined, T>): { readonly steps: number; readonly value: T } {
  for (let count = 0; ; count++) {
    const step = steps.next();
    if (step.done === true) return { steps: count, value: step.value };
  }
}

function namesOf(listed: Listed | undefined): string[] {
  const input = new JuteReader(Buffer.concat(listed?.names ?? []));
  return Array.from({ length: listed?.count ?? 0 }, () => input.text()).sort();
}

describe("long lists", () => {
  it("long child lists are read from the store once, also when clients ask for several in turn, and stay up to date", async () => {
    const member = await memberWith(2);
    for (const path of ["/0", "/1"]) expect(finish(listing(member, path)).steps).toBeGreaterThan(10);
    member.do({ op: "create", path: "/0/z" });
    member.do({ op: "delete", path: "/1/n0" });
    const again = ["/0", "/1"].map((path) => finish(listing(member, path)));
    expect(again.map(({ steps, value }) => [steps, namesOf(value)])).toEqual([
      [0, [...NAMES, "z"]],
      [0, NAMES.slice(1)],
    ]);
    const { steps, value } = finish(member.tree.listingAll(["/0", "/1"], 1 << 20));
    expect([steps, namesOf(value.get("/1"))]).toEqual([2, NAMES.slice(1)]);
  });

  it("long child lists begin at the same length for children that were just created as after a restart", async () => {
    const member = new Member();
    const isLong = () => member.tree.isLongList(member.tree.find("/p") as Znode);
    const names = Array.from({ length: 16_000 }, (_, n) => `n${n}`).sort();
    for (const path of ["/p", ...names.map((name) => `/p/${name}`)]) member.do({ op: "create", path });
    expect(isLong()).toBe(false);
    member.do({ op: "create", path: "/p/z" });
    expect(isLong()).toBe(true);
    expect(namesOf(finish(listing(member, "/p")).value)).toEqual([...names, "z"]);
    await member.commit();
    await member.restart();
    expect(isLong()).toBe(true);
  });

  it("long child lists are shared by their readers, also when the one that began leaves", async () => {
    const member = await memberWith(2);
    const alone = finish(listing(member, "/1")).steps;
    const first = listing(member, "/0");
    const second = listing(member, "/0");
    for (let left = 5; left > 0; left--) {
      for (const reader of [first, second]) reader.next();
    }
    first.return(undefined);
    member.do({ op: "create", path: "/0/a" });
    const { steps, value } = finish(second);
    expect([steps, namesOf(value)]).toEqual([alone - 10, ["a", ...NAMES]]);
  });

  it("long child lists are not kept if their last reader leaves early", async () => {
    const member = await memberWith(1);
    const reader = listing(member, "/0");
    for (let left = 5; left > 0; left--) reader.next();
    reader.return(undefined);
    expect(namesOf(finish(listing(member, "/0")).value)).toEqual(NAMES);
  });

  it("long child lists are forgotten when the cache is full, the least recently read first", async () => {
    // Each of these lists takes 530 bytes.
    const member = await memberWith(41, 40 * 530);
    const isKept = (n: number) => finish(listing(member, `/${n}`)).steps === 0;
    for (let n = 0; n < 40; n++) isKept(n);
    expect([0, 40, 0, 2, 1].map(isKept)).toEqual([true, false, true, true, false]);
  });

  it("long child lists count the changes that they remember", async () => {
    const member = await memberWith(1, 2000);
    finish(listing(member, "/0"));
    for (let n = 0; n < 20; n++) {
      member.do({ op: "create", path: `/0/new${n}` });
      expect(member.tree.listings.cachedBytes).toBeLessThanOrEqual(2000);
    }
    expect(finish(listing(member, "/0")).steps).toBeGreaterThan(0);
  });
});
