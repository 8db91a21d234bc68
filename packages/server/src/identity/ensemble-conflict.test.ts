import { describe, expect, it } from "vitest";
import { type OwnEnsemble, relationTo } from "./ensemble-conflict.ts";

const restored = (epoch: number, ...sources: string[]) => ({ sources, epoch, isClone: false });

/** Three of five servers, back from a lost site. */
const OLD: OwnEnsemble = {
  clusterId: "old",
  addresses: [1, 2, 3, 4, 5],
  voterAddresses: [1, 2, 3, 4, 5],
  presentAddresses: [3, 4, 5],
};
const RECOVERED = { clusterId: "new", lineage: restored(10, "old"), members: [1, 2, 6], serving: true };

describe("an ensemble that meets one that was restored from its data", () => {
  it("an ensemble is displaced by a restore of it that serves at the address of a missing member", () => {
    expect(relationTo(RECOVERED, OLD)).toBe("displaced");
    expect(relationTo({ ...RECOVERED, serving: false }, OLD)).toBe("foreign");
  });

  // kills mutation: copy-stops-nobody
  it("an ensemble goes on beside a copy, even if its lines name these servers or the same hosts", () => {
    expect(relationTo({ ...RECOVERED, members: [6, 7, 8] }, OLD)).toBe("foreign");
    expect(relationTo({ ...RECOVERED, members: [1, 7, 8], missing: [1] }, OLD)).toBe("foreign");
    expect(relationTo({ ...RECOVERED, members: OLD.addresses }, OLD)).toBe("foreign");
  });

  // kills mutation: clone-replaces-nobody
  it("an ensemble goes on beside a clone, wherever that runs", () => {
    const clone = { ...RECOVERED, lineage: { ...RECOVERED.lineage, isClone: true } };
    expect(relationTo(clone, OLD)).toBe("foreign");
    expect(relationTo({ ...clone, members: [1, 2, 3, 6, 7, 8, 9], missing: [1, 2, 3] }, OLD)).toBe("foreign");
  });
});

describe("a restored ensemble", () => {
  const own: OwnEnsemble = {
    clusterId: "new",
    lineage: restored(10, "old"),
    addresses: [1, 2, 6],
    voterAddresses: [1, 2, 6],
    presentAddresses: [1, 6],
  };
  const missesIt = { members: [1, 2, 3, 4, 5], missing: [1, 2], serving: true };

  // kills mutation: restore-never-yields
  it("a restored ensemble does not yield to its source, as a bootstrapped one would", () => {
    expect(relationTo({ clusterId: "old", ...missesIt }, own)).toBe("foreign");
    expect(relationTo({ clusterId: "old", ...missesIt }, { ...own, lineage: undefined })).toBe("overlooked");
  });

  it("a restored ensemble yields to a later restore from the same source, and not to an earlier one", () => {
    const sibling = (epoch: number) => ({
      clusterId: "s",
      lineage: restored(epoch, "old"),
      members: [2],
      serving: true,
    });
    expect([9, 11].map((epoch) => relationTo(sibling(epoch), own))).toEqual(["foreign", "displaced"]);
  });
});
