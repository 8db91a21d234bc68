import { ErrorCode, JuteWriter, OPEN_ACL } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { type Ask, bytes, encodeAsk, Member, opcodeOf, requester } from "../../test/member.ts";
import { writePin } from "./pin.ts";

const WHO = requester(1n);
const REPLACE: readonly Ask[] = [
  { op: "delete", path: "/a" },
  { op: "create", path: "/a" },
];

describe.each<Ask>([
  { op: "setData", path: "/a", data: bytes("x"), version: 0 },
  { op: "setAcl", path: "/a", acl: OPEN_ACL, version: 0 },
  { op: "delete", path: "/a", version: 0 },
])("a pinned $op", (ask) => {
  function codeAfter(meanwhile: (member: Member) => void): number {
    const member: Member = new Member({
      config: { inFlight: () => member.inFlight.map(({ transaction }) => transaction) },
    });
    member.createSession(1n);
    const { zxid } = member.do({ op: "create", path: "/a" });
    meanwhile(member);
    const pin = new JuteWriter();
    writePin(zxid)(pin);
    member.proposeBytes(opcodeOf(ask), Buffer.concat([encodeAsk(ask), pin.take()]), WHO);
    return member.applyAll().code;
  }

  it("changes the znode that it names", () => {
    expect(codeAfter((member) => member.propose({ op: "create", path: "/b" }, WHO))).toBe(ErrorCode.OK);
  });

  it.each<[string, (member: Member) => unknown]>([
    ["applied", (member) => REPLACE.map((each) => member.do(each))],
    ["only proposed", (member) => REPLACE.map((each) => member.propose(each, WHO))],
    ["proposed in a multi", (member) => member.propose({ op: "multi", asks: REPLACE }, WHO)],
  ])("fails if the znode's replacement is %s", (_, meanwhile) => {
    expect(codeAfter(meanwhile)).toBe(ErrorCode.BADVERSION);
  });
});
