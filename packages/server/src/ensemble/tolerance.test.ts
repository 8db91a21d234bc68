import type { MemberSpec } from "@rookery/consensus";
import { quorumSystemOf } from "@rookery/consensus/internal";
import { describe, expect, it } from "vitest";
import { toleranceOf, type VoterState } from "./tolerance.ts";

interface Trouble {
  readonly down?: readonly number[];
  readonly unready?: readonly number[];
  readonly apart?: readonly (readonly [number, number])[];
}

function members(...specs: readonly Partial<MemberSpec>[]): MemberSpec[] {
  return specs.map((spec, at) => ({ sid: at + 1, role: "participant", weight: 1, group: 0, ...spec }));
}

const plain = (count: number) => members(...Array.from({ length: count }, () => ({})));
const weighted = (...weights: number[]) => members(...weights.map((weight) => ({ weight })));
const grouped = (...groups: number[]) => members(...groups.map((group) => ({ group })));
const NINE = grouped(1, 1, 1, 2, 2, 2, 3, 3, 3);

function areApart({ apart = [] }: Trouble, one: number, other: number): boolean {
  return apart.some((link) => one !== other && link.includes(one) && link.includes(other));
}

function tolerance(lists: readonly (readonly MemberSpec[])[], trouble: Trouble) {
  const { down = [], unready = [] } = trouble;
  const sids = lists.flat().map(({ sid }) => sid);
  const stateOf = (sid: number): VoterState => {
    if (down.includes(sid)) return "disconnected";
    const connected = sids.filter((other) => other !== sid && !down.includes(other) && !areApart(trouble, sid, other));
    return { connected, problem: unready.includes(sid) ? "its disk is full" : undefined };
  };
  return toleranceOf(
    lists.map((list) => ({ members: list })),
    stateOf,
  );
}

describe("the failure tolerance", () => {
  it.each<[string, MemberSpec[], Trouble, [failures: number, configured: number]]>([
    ["one voter", plain(1), {}, [0, 0]],
    ["two voters", plain(2), {}, [0, 0]],
    ["three voters", plain(3), {}, [1, 1]],
    ["four voters", plain(4), {}, [1, 1]],
    ["five voters", plain(5), {}, [2, 2]],
    ["three voters, one down", plain(3), { down: [2] }, [0, 1]],
    ["three voters without a quorum", plain(3), { down: [1, 2] }, [0, 1]],
    ["three voters, one not ready", plain(3), { unready: [2] }, [0, 1]],
    ["three voters, two apart", plain(3), { apart: [[1, 2]] }, [0, 1]],
    ["five voters, two apart", plain(5), { apart: [[1, 2]] }, [1, 2]],
    ["five voters, one not ready and apart from another", plain(5), { unready: [1], apart: [[1, 2]] }, [1, 2]],
    ["five voters, one down and two others apart", plain(5), { down: [5], apart: [[1, 2]] }, [0, 2]],
    ["three voters whose observer is down", members({}, {}, {}, { role: "observer" }), { down: [4] }, [1, 1]],
    ["two voters and an observer", members({}, {}, { role: "observer" }), {}, [0, 0]],
    ["three voters, and one without weight that is down", weighted(1, 1, 1, 0), { down: [4] }, [1, 1]],
    ["a voter with half of the weight", weighted(3, 1, 1, 1), {}, [0, 0]],
    ["five voters, one of them heavier", weighted(2, 1, 1, 1, 1), {}, [1, 1]],
    ["heavy voters, while a light one is down", weighted(3, 3, 3, 1), { down: [4] }, [1, 1]],
    ["three groups of three", NINE, {}, [3, 3]],
    ["three groups, one of them down", NINE, { down: [1, 2, 3] }, [1, 3]],
    ["three groups that each lack a voter", NINE, { down: [1, 4, 7] }, [1, 3]],
    ["two groups", grouped(1, 1, 1, 2, 2, 2), {}, [1, 1]],
    ["255 voters, two apart", plain(255), { apart: [[1, 2]] }, [126, 127]],
  ])("of %s", (_, list, trouble, expected) => {
    const { failures, configured } = tolerance([list], trouble);
    expect([failures, configured]).toEqual(expected);
  });

  it("is that of the weaker configuration during a reconfig", () => {
    expect(tolerance([plain(5), plain(3)], { down: [4] }).failures).toBe(1);
    expect(tolerance([plain(5), plain(3)], { down: [3] }).failures).toBe(0);
  });

  it("counts a link as broken if only one end reports that", () => {
    const stateOf = (sid: number) => ({ connected: sid === 2 ? [3] : [1, 2, 3] });
    expect(toleranceOf([{ members: plain(3) }], stateOf).failures).toBe(0);
  });

  it("names each cause once", () => {
    expect(tolerance([plain(5)], { down: [1], unready: [2], apart: [[4, 5]] }).weaknesses).toEqual([
      { kind: "disconnected", sid: 1 },
      { kind: "notReady", sid: 2, problem: "its disk is full" },
      { kind: "apart", sid: 4, other: 5 },
    ]);
  });

  const LINKS = [1, 2, 3, 4, 5].flatMap((one) =>
    [1, 2, 3, 4, 5].flatMap((other) => (one < other ? [[one, other] as const] : [])),
  );
  const subsetsOf = <T>(all: readonly T[]): T[][] =>
    Array.from({ length: 2 ** all.length }, (_, bits) => all.filter((_, at) => bits & (1 << at)));

  it.each([
    ["a majority", plain(5), true],
    ["weights", weighted(3, 2, 2, 1, 1), false],
    ["groups", grouped(1, 1, 1, 2, 3), false],
  ])("never exceeds what the quorums of %s allow, whichever links are broken", (_, list, isExact) => {
    const { voters, isQuorum } = quorumSystemOf(list);
    const sets = subsetsOf(voters);
    const quorums = sets.filter((set) => isQuorum((sid) => set.includes(sid)));
    for (const apart of subsetsOf(LINKS)) {
      const working = quorums.filter((set) => !apart.some((link) => link.every((sid) => set.includes(sid))));
      const fatal = sets.filter((failed) => working.every((set) => set.some((sid) => failed.includes(sid))));
      const truth = Math.max(0, Math.min(...fatal.map(({ length }) => length)) - 1);
      const { failures } = tolerance([list], { apart });
      if (isExact || apart.length === 0) expect(failures).toBe(truth);
      else expect(failures).toBeLessThanOrEqual(truth);
    }
  });
});
