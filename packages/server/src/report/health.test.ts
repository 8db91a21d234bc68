import type { MemberSpec } from "@rookery/consensus";
import { describe, expect, it } from "vitest";
import type { Member } from "../member/member.ts";
import { type Asker, checksOf } from "./health.ts";

const MEMBERS = [1, 2, 3].map((sid): MemberSpec => ({ sid, role: "participant", weight: 1, group: 0 }));

/** Server 3 of three, at second 60. */
function readiness(
  asker: Asker,
  {
    missing = [],
    absent = [],
    forMs,
    belongs = true,
    leads = true,
    hasLed = false,
  }: { missing?: number[]; absent?: number[]; forMs: number; leads?: boolean; belongs?: boolean; hasLed?: boolean },
): string | undefined {
  const core = {
    belongs,
    missing,
    electedLeader: 0,
    configurations: [{ version: { epoch: 0, counter: 0 }, members: MEMBERS }],
  };
  const servesFromMs = leads || hasLed ? 60_000 - forMs : Number.POSITIVE_INFINITY;
  const member = {
    base: { options: { ensemble: { sid: 3 } }, turn: { nowMs: 60_000 } },
    role: { health: {}, serving: leads, servesFromMs, leaderlessSinceMs: 60_000 - forMs },
    membership: {},
    voteless: {},
    leaderless: { why: "There is no leader" },
    replication: { core, unmet: missing, isAbsent: (sid: number) => absent.includes(sid) },
  };
  return checksOf(member as unknown as Member, asker).find(({ ok }) => !ok)?.why;
}

describe("a server that has just found its leader", () => {
  it.each<Asker>(["clients", "members"])(
    "a server with a new leader is ready for %s when it is connected to enough others to go on without that leader",
    (asker) => {
      expect(readiness(asker, { forMs: 500 })).toBeUndefined();
      expect(readiness(asker, { forMs: 500, missing: [2] })).toMatch(/just started.* no connection to server 2/);
    },
  );

  it("a server with a new leader does not wait for absent members to be ready", () => {
    expect(readiness("clients", { forMs: 35_000, missing: [2], absent: [2] })).toBeUndefined();
  });
});

describe("a server without a leader", () => {
  it("a server without a leader is ready for members that are not started yet, and never for clients", () => {
    const alone = { leads: false, missing: [1, 2], absent: [1, 2], forMs: 35_000 };
    expect(readiness("members", alone)).toBeUndefined();
    expect(readiness("members", { ...alone, belongs: false, forMs: 10_000 })).toBeUndefined();
    expect(readiness("clients", alone)).toMatch(/^There is no leader/);
  });

  it("a server without a leader stays ready for members that come back to it", () => {
    const left = { leads: false, hasLed: true, missing: [1, 2], forMs: 50_000 };
    expect(readiness("members", left)).toBeUndefined();
    expect(readiness("clients", left)).toMatch(/^There is no leader/);
  });

  it("a server without a leader is not ready for members while they may come, or are there and cannot be reached", () => {
    const waiting = { leads: false, missing: [1, 2], absent: [1, 2], forMs: 3000 };
    expect(readiness("members", waiting)).toMatch(/^There is no leader/);
    expect(readiness("members", { ...waiting, forMs: 60_000, absent: [1] })).toMatch(/^There is no leader/);
  });
});
