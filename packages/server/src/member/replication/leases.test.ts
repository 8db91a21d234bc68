import { type Core, timeoutsOf } from "@rookery/consensus";
import { expect, it } from "vitest";
import { Leases } from "./leases.ts";

// kills mutation: lease-within-logged
it.each([
  { electionMs: 20_000, loggedMs: undefined, lengthMs: 2000 },
  { electionMs: 20_000, loggedMs: 20_000, lengthMs: 20_000 },
  { electionMs: 500, loggedMs: 20_000, lengthMs: 500 },
])("a leader's lease is no longer than its timeout or the logged length: %j", ({ electionMs, loggedMs, lengthMs }) => {
  const core = { role: { canServe: true, role: "leading", leader: 1 }, quorumHeardAt: () => 0 } as unknown as Core;
  const leases = new Leases(core, timeoutsOf(10_000, 10, 5, electionMs), 1);
  leases.logged = () => loggedMs;
  expect([lengthMs - 1, lengthMs].map((nowMs) => leases.isLapsed(nowMs))).toEqual([false, true]);
});
