import { describe, expect, it } from "vitest";
import { ALICE, BOB, Member, requester } from "../../test/member.ts";

describe("the register of lists", () => {
  const mine = [{ perms: 31, ...ALICE }];
  const idOf = (member: Member, path: string) => member.tree.find(path)?.acl.id;
  const inStore = (member: Member) => member.dump().filter((line) => line.startsWith("acl "));

  it("the ACL register gives equal ACLs one id, and no new id to the open ACL", () => {
    const member = new Member();
    for (const path of ["/a", "/b"]) member.do({ op: "create", path, acl: mine });
    member.do({ op: "create", path: "/c" });
    expect([idOf(member, "/a"), idOf(member, "/b"), idOf(member, "/c")]).toEqual([3, 3, 1]);
  });

  it("the ACL register forgets a list with its last user, here and in the store", async () => {
    const member = new Member();
    const before = [...(await committed(member))];
    member.do({ op: "create", path: "/a", acl: mine });
    member.do({ op: "create", path: "/b", acl: mine });
    expect(await committed(member)).toHaveLength(before.length + 2);
    member.do({ op: "setAcl", path: "/a", acl: [{ perms: 31, scheme: "world", id: "anyone" }] }, requester(1n, ALICE));
    member.do({ op: "delete", path: "/b" });
    expect(await committed(member)).toEqual(before);
    const register = Reflect.get(member.tree, "acls") as object;
    for (const name of ["byId", "byBytes"]) expect((Reflect.get(register, name) as Map<unknown, unknown>).size).toBe(2);
  });

  it("the ACL register gives a list that comes back another id, whether or not its old one is still in memory", async () => {
    const ids: (number | undefined)[] = [];
    const dumps: string[][] = [];
    for (const steps of ["", "commit", "restart", "take"]) {
      const member = new Member();
      member.do({ op: "create", path: "/a", acl: mine });
      await member.commit();
      member.do({ op: "delete", path: "/a" });
      if (steps === "commit") await member.commit();
      if (steps === "restart") await member.restart();
      if (steps === "take") await member.startCommit();
      member.do({ op: "create", path: "/a", acl: mine });
      member.do({ op: "setAcl", path: "/a", acl: mine }, requester(1n, ALICE));
      ids.push(idOf(member, "/a"));
      await member.commit();
      dumps.push(member.dump());
    }
    expect(ids).toEqual([4, 4, 4, 4]);
    for (const dump of dumps) expect(dump).toEqual(dumps[0]);
  });

  it("everyAcl judges the lists in use, however many deleted ones the store skips before them", async () => {
    const member = new Member();
    member.do({ op: "create", path: "/a", acl: mine });
    await member.commit();
    await member.restart();
    const { state } = member.engine;
    const scan = state.scan.bind(state);
    state.scan = (table, range, visit) => {
      for (let count = 0; count < 100_000; count++) {
        if (range.onSkipped?.(range.from) === false) return;
      }
      scan(table, range, visit);
    };
    expect(member.tree.everyAcl(() => true, 10)).toBe(true);
    expect(member.tree.everyAcl(({ entries }) => entries[0]?.id !== ALICE.id, 10)).toBe(false);
  });

  it("the ACL register takes no id for a proposal that fails, nor for one that is not applied", () => {
    const member = new Member();
    member.do({
      op: "multi",
      asks: [
        { op: "create", path: "/a", acl: mine },
        { op: "check", path: "/no" },
      ],
    });
    member.propose({ op: "create", path: "/a", acl: mine }, requester(1n));
    expect(member.propose({ op: "create", path: "/a/b" }, requester(1n)).transaction.change).toEqual({
      type: "failure",
      code: -102,
    });
    expect(member.propose({ op: "create", path: "/a/b" }, requester(1n, ALICE)).transaction.change.type).toBe("create");
    member.inFlight = [];
    member.do({ op: "create", path: "/b", acl: [{ perms: 31, ...BOB }] });
    expect(idOf(member, "/b")).toBe(3);
  });

  it("the ACL register has space for more ids than 32 bits count", async () => {
    const member = new Member();
    Reflect.set(Reflect.get(member.tree, "acls"), "nextId", 2 ** 33);
    member.do({ op: "create", path: "/a", acl: mine });
    await member.commit();
    await member.restart();
    expect(idOf(member, "/a")).toBe(2 ** 33);
    member.do({ op: "create", path: "/b", acl: mine });
    expect(idOf(member, "/b")).toBe(2 ** 33);
  });

  async function committed(member: Member): Promise<string[]> {
    member.createSession(BigInt(member.nextIndex));
    await member.commit();
    return inStore(member);
  }
});
