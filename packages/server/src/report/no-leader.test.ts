import type { MemberSpec } from "@rookery/consensus";
import { describe, expect, it } from "vitest";
import { type Situation, whyNoLeader } from "./no-leader.ts";

const members = [1, 2, 3].map((sid): MemberSpec => ({ sid, role: "participant", weight: 1, group: 0 }));
const WHOLE: Situation = {
  belongs: true,
  missing: [],
  configurations: [{ version: { epoch: 0, counter: 0 }, members }],
};

describe("a server without a leader", () => {
  it("says which servers it misses", () => {
    expect(whyNoLeader({ ...WHOLE, missing: [2, 3] })).toBe(
      "There is no leader, so clients are not served. There is no connection to server 2, 3.",
    );
    expect(whyNoLeader({ ...WHOLE, belongs: false, missing: [3] })).toMatch(/^A new ensemble begins .* server 3\.$/);
  });

  it("says whose disks are lost, and which commands help, if the rest is no majority", () => {
    const text = whyNoLeader({ ...WHOLE, lostDisks: [{ sid: 2 }, { sid: 3 }] });
    expect(text).toMatch(/data of server 2, 3 is gone.*data of server 1: "rookery backup .*"rookery restore /);
  });

  it("that has lost its own disk gets its data from the others", () => {
    expect(whyNoLeader({ ...WHOLE, lostDisks: [{ sid: 2 }] })).toMatch(/server 2 is gone.*comes back from the others/);
  });

  it("does not wait for a server that cannot help", () => {
    expect(whyNoLeader({ ...WHOLE, missing: [3], lostDisks: [{ sid: 2 }, { sid: 3 }] })).toMatch(/data of server 1: /);
  });

  it("waits for the other old disks while their servers are away", () => {
    const text = whyNoLeader({ ...WHOLE, missing: [3], lostDisks: [{ sid: 2 }] });
    expect(text).toMatch(/server 2 is gone.* no connection to server 3\..*majority of the old disks is there\.$/);
  });

  it("says every step of a new beginning, also where it knows of no old disk", () => {
    const lost = (...sids: number[]) => whyNoLeader({ ...WHOLE, lostDisks: sids.map((sid) => ({ sid })) });
    expect(lost(1, 2)).toMatch(/NEW-FOLDER --myid 3".* each other one with a new folder .* initialize/);
    expect(lost(1, 2, 3)).toMatch(/data of a server that has any: .* --myid ITS-ID/);
  });
});
