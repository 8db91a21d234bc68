import type { MemberSpec } from "@rookery/consensus";
import { describe, expect, it } from "vitest";
import { type Situation, type Times, whyNoLeader } from "./no-leader.ts";
import { textOf } from "./remedy.ts";

const members = [1, 2, 3].map((sid): MemberSpec => ({ sid, role: "participant", weight: 1, group: 0 }));
const WHOLE: Situation = {
  belongs: true,
  missing: [],
  configurations: [{ version: { epoch: 0, counter: 0 }, members }],
};

const WRITES = { epoch: 1, counter: 10, untilMs: Date.UTC(2030, 0, 2, 4) };
const TIMES = {
  sid: 1,
  writes: WRITES,
  startedMs: Date.UTC(2030, 0, 2, 3),
  disconnectedAt: new Map([[2, Date.UTC(2030, 0, 2, 4, 5, 6, 7)]]),
};
const why = (situation: Partial<Situation>) => textOf(whyNoLeader({ ...WHOLE, ...situation }, TIMES));

describe("a server without a leader", () => {
  it("says which servers it misses, since when, and what to do", () => {
    expect(why({ missing: [2, 3] }).split(/(?<=\.) /)).toEqual([
      "There is no leader, so clients are not served.",
      "There is no connection to server 2, 3.",
      "Server 2 has been missing since 2030-01-02T04:05:06Z.",
      "Server 3 has been missing since this server started, at 2030-01-02T03:00:00Z.",
      "Start the missing servers.",
      expect.stringMatching(/^If one is running, check/),
      expect.stringMatching(/^If a majority of the disks is permanently lost, .*"rookery recover" on server 1,/),
      expect.stringMatching(/^Then start the others/),
      "Writes that it lacks are lost, and only the old disks can bring them back: this server has those up to zxid 0x10000000a, made until 2030-01-02T04:00:00.000Z.",
    ]);
    expect(why({ belongs: false, missing: [3] })).toMatch(/^A new ensemble begins .* server 3\. .* Start the missing/);
    expect(why({})).toMatch(/not served\. All voters are connected\./);
  });

  it("names a recovery as the last resort if all are connected, and it has data but cannot stand", () => {
    expect(why({ isNewcomer: true, last: { index: 5 } })).toMatch(/has not served yet.*"rookery recover"/);
    expect(why({ isNewcomer: false, last: { index: 5 } })).not.toContain("recover");
  });

  it("names servers by the ids in their myid files", () => {
    const { problem, remedies } = whyNoLeader({ ...WHOLE, missing: [2, 3] }, { ...TIMES, idOf: (sid) => sid - 1 });
    expect(problem).toMatch(/to server 1, 2\. Server 1 has .* Server 2 has/);
    expect(remedies).toMatchObject([{ servers: [1, 2] }, { action: "recover", servers: [0] }]);
  });

  it("says whose disks are lost, and which commands help, if the rest is no majority", () => {
    const text = why({ lostDisks: [{ sid: 2 }, { sid: 3 }] });
    expect(text).toMatch(/data of server 2, 3 is gone.*"rookery recover" on server 1,/);
  });

  it("that has data and no vote offers its own data for a recovery", () => {
    const observer = { ...TIMES, sid: 4 };
    const recovery = (situation: Partial<Situation>, times: Times = observer) =>
      whyNoLeader({ ...WHOLE, ...situation }, times).remedies.find(({ action }) => action === "recover");
    const emptied = { missing: [3], lostDisks: [{ sid: 1 }, { sid: 2 }] };
    expect(recovery(emptied)).toMatchObject({ servers: [3, 4] });
    expect(recovery({ missing: [2, 3] })).toMatchObject({ servers: [1, 4] });
    expect(recovery({ missing: [1, 2, 3] })).toMatchObject({ servers: [] });
    expect(recovery(emptied, { ...observer, writes: undefined })).toMatchObject({ servers: [3] });
  });

  it("that has lost its own disk gets its data from the others", () => {
    expect(why({ lostDisks: [{ sid: 2 }] })).toMatch(/server 2 is gone.*comes back from the others/);
  });

  it("does not wait for a server that cannot help", () => {
    expect(why({ missing: [3], lostDisks: [{ sid: 2 }, { sid: 3 }] })).toMatch(
      /majority is lost.*recover" on server 1,/,
    );
  });

  it("waits for the other old disks while their servers are away", () => {
    const text = why({ missing: [3], lostDisks: [{ sid: 2 }] });
    expect(text).toMatch(
      /server 2 is gone.* no connection to server 3\..*majority of the old disks is back\. Start the/,
    );
  });

  it("names a way out that does not need the missing server, if this one has joined empty and never served", () => {
    expect(why({ missing: [3] })).not.toContain("recover");
    expect(why({ missing: [3], isNewcomer: true, last: { index: 5 } })).toMatch(/as lost.*recover" on server 1 or 2/);
    expect(why({ missing: [3], isNewcomer: true, last: { index: 0 } })).toMatch(/a backup.*on a server that has data/);
  });

  it("says how to choose among several survivors, also where it knows of none", () => {
    const lost = (...sids: number[]) => why({ lostDisks: sids.map((sid) => ({ sid })) });
    expect(lost(1, 2)).not.toMatch(/--dry-run|initialize/);
    expect(lost(1, 2, 3)).toMatch(/a server that has data \(the one for which --dry-run shows the highest zxid\)/);
  });

  it("says which lines are missing, if an edit has left too few of the logged voters", () => {
    const configurations = [{ version: { epoch: 0, counter: 0 }, members: members.slice(0, 1) }];
    const text = why({ configurations, outgoing: WHOLE.configurations, missing: [2, 3] });
    expect(text).toMatch(/no vote to server 2, 3, .* Put the lines of server 1, 2, 3 back/);
  });

  it("names the logged groups and weights too, without which the same voters have another quorum", () => {
    const of = (members: readonly MemberSpec[]) => [{ version: { epoch: 0, counter: 0 }, members }];
    const grouped = members.map((one) => ({ ...one, group: one.sid === 2 ? 7 : 4, weight: one.sid === 3 ? 2 : 1 }));
    const text = why({ configurations: of(members.slice(0, 1)), outgoing: of(grouped), missing: [2, 3] });
    expect(text).toContain("Put the lines of server 1, 2, 3 back, with group.4=1:3, group.7=2, weight.3=2, and then");
  });

  it("names the command with which one of two voters goes on alone", () => {
    const of = (from: number, to: number) => [{ version: { epoch: 0, counter: 0 }, members: members.slice(from, to) }];
    const text = why({ configurations: of(0, 1), outgoing: of(0, 2) });
    expect(text).toMatch(/To go on without server 2, keep it stopped\. .*"rookery recover"/);
    expect(text).not.toContain("one voter at a time");
    expect(why({ configurations: of(1, 2), outgoing: of(0, 2) })).not.toContain("To go on without");
  });
});
