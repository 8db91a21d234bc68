import { describe, expect, it } from "vitest";
import { type Ask, bytes, Member, requester } from "../../test/member.ts";

const STATS = "/zookeeper/quota/app/zookeeper_stats";
const LIMITS = "/zookeeper/quota/app/zookeeper_limits";

/** A member with /app, and with these limits on it. */
function limited(limits: string | null, config = { enforceQuota: true }): Member {
  const member = new Member({ config });
  member.createSession(1n);
  member.do({ op: "create", path: "/app", data: bytes("12345") });
  member.do({ op: "create", path: "/zookeeper/quota/app" });
  if (limits !== null) member.do({ op: "create", path: LIMITS, data: bytes(limits) });
  member.do({ op: "create", path: STATS, data: bytes("count=77") });
  return member;
}

const code = (member: Member, ask: Ask) => member.do(ask).code;

describe("a quota", () => {
  it("Q1: a quota refuses what would pass a hard limit of znodes", () => {
    const member = limited("count=-1,bytes=-1=;countHardLimit=3");
    expect(["/app/a", "/app/b", "/app/c"].map((path) => code(member, { op: "create", path }))).toEqual([0, 0, -125]);
    expect(member.quotaNotices).toEqual(["hard count 3 on /app"]);
    expect(code(member, { op: "create", path: "/elsewhere" })).toBe(0);
    expect(code(member, { op: "delete", path: "/app/a" })).toBe(0);
    expect(code(member, { op: "create", path: "/app/c" })).toBe(0);
  });

  it("Q2: a quota refuses what would pass a hard limit of bytes, also what shrinks to above it, but nothing of the same size", () => {
    const member = limited("byteHardLimit=12");
    const set = (length: number) => code(member, { op: "setData", path: "/app", data: bytes("x".repeat(length)) });
    expect([set(12), set(13), set(12)]).toEqual([0, -125, 0]);
    expect(code(member, { op: "create", path: "/app/a", data: bytes("") })).toBe(0);
    expect(code(member, { op: "create", path: "/app/b", data: bytes("x") })).toBe(-125);
    member.do({ op: "setData", path: LIMITS, data: bytes("byteHardLimit=3") });
    expect([set(11), set(12), set(3)]).toEqual([-125, 0, 0]);
  });

  it("Q3: a quota is asked before the version and after whether a znode exists", () => {
    const member = limited("count=-1;bytes=-1;countHardLimit=1;byteHardLimit=1");
    expect(code(member, { op: "setData", path: "/app", data: bytes("123456"), version: 9 })).toBe(-125);
    expect(code(member, { op: "create", path: "/app" })).toBe(-110);
  });

  it("Q4: a quota with only soft limits reports, and does not refuse", () => {
    const member = limited("count=1,bytes=6");
    expect(code(member, { op: "create", path: "/app/a", data: bytes("123") })).toBe(0);
    expect(member.quotaNotices).toEqual(["soft count 1 on /app", "soft bytes 6 on /app"]);
  });

  it("a quota judges by the hard limit where there is one, even if the soft one is lower", () => {
    const member = limited("count=1,bytes=-1=;countHardLimit=2");
    expect(code(member, { op: "create", path: "/app/a" })).toBe(0);
    expect(member.quotaNotices).toEqual([]);
  });

  it("Q5: a quota counts again when its stats are made, and continues from what is written to them", () => {
    const member = limited("");
    expect(member.data(STATS)).toBe("count=1,bytes=5");
    member.do({ op: "create", path: "/app/a", data: bytes("123") });
    member.do({ op: "setData", path: STATS, data: bytes("count=1000") });
    expect(member.data(STATS)).toBe("count=1000");
    member.do({ op: "create", path: "/app/b", data: bytes("45") });
    expect(member.data(STATS)).toBe("count=1001,bytes=2");
  });

  it("Q6: a quota shows usage without a version or an event", () => {
    const member = limited("");
    const before = member.stat(STATS);
    const told: string[] = [];
    member.tree.watches.addPersistent(STATS, { notify: (type, path) => told.push(`${type} ${path}`) });
    member.do({ op: "create", path: "/app/a", data: bytes("1234567890") });
    member.do({ op: "setData", path: "/app/a", data: null });
    member.do({ op: "setData", path: "/app", data: bytes("1") });
    expect(member.data(STATS)).toBe("count=2,bytes=1");
    expect(member.stat(STATS)).toEqual({ ...before, dataLength: "count=2,bytes=1".length });
    member.do({ op: "delete", path: "/app/a" });
    expect(member.data(STATS)).toBe("count=1,bytes=1");
    expect(told).toEqual([]);
  });

  it("Q7: a quota ends with its limits, and holds nothing without stats", () => {
    const member = limited("countHardLimit=1");
    member.do({ op: "delete", path: STATS });
    expect(code(member, { op: "create", path: "/app/a" })).toBe(0);
    member.do({ op: "create", path: STATS });
    expect(code(member, { op: "create", path: "/app/b" })).toBe(-125);
    member.do({ op: "delete", path: LIMITS });
    expect(code(member, { op: "create", path: "/app/b" })).toBe(0);
    expect([...member.tree.quotas.report()]).toEqual([]);
  });

  it.each([
    "garbage",
    "count",
    "count=",
    "=1",
    "count=x",
    "count=1.5",
    "count=5 ",
    "count=9223372036854775808",
    ",count=1",
    "count=1,bytes",
  ])("Q8: %j is refused as the limits or the usage of a quota", (text) => {
    const member = limited("count=5", { enforceQuota: false });
    const data = bytes(text);
    member.do({ op: "create", path: "/zookeeper/quota/new" });
    for (const path of [LIMITS, STATS]) {
      expect(code(member, { op: "setData", path, data })).toBe(-8);
      expect(code(member, { op: "create", path: path.replace("app", "new"), data })).toBe(-8);
    }
    expect(code(member, { op: "create", path: "/app/zookeeper_limits", data })).toBe(0);
  });

  it("a malformed entry that an earlier release has stored is ignored, and the other limits hold", () => {
    const member = limited("count=5");
    const { transaction } = member.propose({ op: "setData", path: LIMITS, data: bytes("count=5") }, requester(1n));
    Object.assign(transaction.change, { data: bytes("count=many,countHardLimit=2") });
    member.applyAll();
    expect(member.data(LIMITS)).toBe("count=many,countHardLimit=2");
    expect(["/app/a", "/app/b"].map((path) => code(member, { op: "create", path }))).toEqual([0, -125]);
  });

  it.each([
    "",
    "count==1",
    "byteHardLimit=9223372036854775807",
    "bytes=-1=;;,countHardLimit=2,",
    "countHardLimit=+2",
    "other=1",
  ])("a quota takes %j for limits that allow two znodes", (limits) => {
    const member = limited(limits);
    expect(member.data(LIMITS)).toBe(limits);
    expect(code(member, { op: "create", path: "/app/a" })).toBe(0);
  });

  it("a quota limits the longest path that has one, and counts there alone", () => {
    const member = limited("countHardLimit=2");
    for (const path of ["/app/in", "/zookeeper/quota/app/in"]) member.do({ op: "create", path });
    member.do({ op: "create", path: "/zookeeper/quota/app/in/zookeeper_limits", data: bytes("countHardLimit=3") });
    member.do({ op: "create", path: "/zookeeper/quota/app/in/zookeeper_stats" });
    expect(["a", "b", "c"].map((name) => code(member, { op: "create", path: `/app/in/${name}` }))).toEqual([
      0, 0, -125,
    ]);
    expect(code(member, { op: "create", path: "/app/x" })).toBe(-125);
    expect(member.data(STATS)).toBe("count=2,bytes=5");
    expect(code(member, { op: "create", path: "/appendix" })).toBe(0);
  });

  it("M21: a quota is judged by what is committed, so a multi may pass it", () => {
    const member = limited("countHardLimit=2");
    const asks: Ask[] = ["a", "b", "c"].map((name) => ({ op: "create", path: `/app/${name}` }));
    expect(member.do({ op: "multi", asks }).results.map((slot) => slot.code)).toEqual([0, 0, 0]);
    const next = member.do({
      op: "multi",
      asks: [
        { op: "create", path: "/app/d" },
        { op: "check", path: "/app" },
      ],
    });
    expect(next.results.map((slot) => slot.code)).toEqual([-125, -2]);
  });

  it("a quota is counted and not enforced unless asked for", () => {
    const member = limited("countHardLimit=1", { enforceQuota: false });
    expect(code(member, { op: "create", path: "/app/a" })).toBe(0);
    expect(member.data(STATS)).toBe("count=2,bytes=5");
  });

  it("a quota is the same after a restart, whether its usage was committed or not", async () => {
    const member = limited("countHardLimit=3");
    await member.commit();
    member.do({ op: "create", path: "/app/a", data: bytes("1") });
    await member.restart();
    expect(member.data(STATS)).toBe("count=2,bytes=6");
    expect([...member.tree.quotas.report()]).toEqual([{ path: "/app", countMax: 3, bytesMax: -1, count: 2, bytes: 6 }]);
    expect(code(member, { op: "create", path: "/app/b" })).toBe(0);
    expect(code(member, { op: "create", path: "/app/c" })).toBe(-125);
  });

  it("a quota counts a subtree that is not in memory", async () => {
    const member = new Member({ tree: { cacheBytesMax: 0, childrenHeldMax: 2 } });
    for (let n = 0; n < 30; n++)
      member.do({ op: "create", path: `/d${n % 3}${"/x".repeat(Math.floor(n / 3))}`, data: bytes("abc") });
    await member.commit();
    await member.restart();
    member.do({ op: "create", path: "/zookeeper/quota/d1" });
    member.do({ op: "create", path: "/zookeeper/quota/d1/zookeeper_stats" });
    expect(member.data("/zookeeper/quota/d1/zookeeper_stats")).toBe("count=10,bytes=30");
  });
});
