import { afterEach, expect, it, vi } from "vitest";
import { Checker } from "./checker.ts";
import { connectionsPlanOf } from "./connections.ts";
import type { MemberFault } from "./plan.ts";
import { runMembers } from "./run.ts";

/** A run takes about a second, and far longer on a busy machine. */
const RUN_MS = 900_000;
const SEED = 40_001;
/** By then the seed's three voters have started and connected. */
const FAULT = { atMs: 2000, ms: 500 };

afterEach(() => void vi.restoreAllMocks());

it.each([
  ["ends the excuse for stale reads if only the leader's disk hangs", [0], false],
  ["excuses stale reads while two of three disks hang, so that nobody can replace the leader", [1, 2], true],
])(
  "the checker %s",
  async (_, members, isExpected) => {
    const excuses = new Set<boolean>();
    function record(this: Checker, _epoch: number, _commit: number, replaceableSinceUs: number): void {
      const sinceFaultMs = this.now / 1000 - FAULT.atMs;
      // Later on, a hung disk may have cost its server the lead.
      if (sinceFaultMs > 0 && sinceFaultMs < 200) excuses.add(replaceableSinceUs > this.now);
    }
    vi.spyOn(Checker.prototype, "onLeaderCommit").mockImplementation(record);
    const faults = members.map((member): MemberFault => ({ kind: "hangDisk", member, ...FAULT }));
    const plan = { ...connectionsPlanOf(SEED), faults, faultsMs: FAULT.atMs + FAULT.ms };
    const { violation } = await runMembers(SEED, { plan });
    expect([violation, ...excuses]).toEqual([undefined, isExpected]);
  },
  RUN_MS,
);
