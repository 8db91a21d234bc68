import { describe, expect, it } from "vitest";
import { type Line, type Membership, membership } from "./members.ts";

const THREE = ["server.1=a:2888:3888", "server.2=b:2888:3888", "server.3=c:2888:3888"];

function judge(...lines: readonly string[]): Membership {
  const given = lines.map((line, at): Line => {
    const [key = "", value = ""] = line.split(/=(.*)/s);
    return { key, value, place: `zoo.cfg:${at + 1}` };
  });
  const of = (family: string) => given.filter(({ key }) => key.startsWith(`${family}.`));
  return membership({ server: of("server"), weight: of("weight"), group: of("group") });
}

/** The problems, each as: place | key | message. */
function refused(...lines: readonly string[]): readonly string[] {
  return judge(...lines).problems.map(({ place, key, message }) => `${place} | ${key} | ${message}`);
}

function votes(...lines: readonly string[]): readonly string[] {
  const { members, problems } = judge(...lines);
  expect(problems).toEqual([]);
  return members.map(({ member: { sid, weight, group } }) => `${sid}: weight ${weight}, group ${group}`);
}

describe("the members of an ensemble", () => {
  it("the members are the servers with a line, ordered by id", () => {
    const { members, problems, warnings } = judge("server.10=c:1:2:observer;5", ...THREE);
    expect(problems).toEqual([]);
    expect(warnings).toEqual([]);
    expect(members.map(({ member }) => member.sid)).toEqual([1, 2, 3, 10]);
    expect(members.at(-1)?.member).toEqual({
      sid: 10,
      role: "observer",
      host: "c",
      peerPort: 1,
      electionPort: 2,
      clientHost: undefined,
      clientPort: 5,
      weight: 1,
      group: 0,
    });
  });

  it("server ids must be integers", () => {
    expect(refused("server.0=a:1:2", "server.256=b:1:2", "server.x=c:1:2", "server.-1=d:1:2")).toEqual([
      "zoo.cfg:3 | server.x | must be server.N, N a whole number from 0 to 2147483647",
      "zoo.cfg:4 | server.-1 | must be server.N, N a whole number from 0 to 2147483647",
    ]);
  });

  it("each server id occurs once, though the same line may be repeated", () => {
    expect(refused(...THREE, "server.02=d:2888:3888")).toEqual([
      "zoo.cfg:4 | server.02 | contradicts server.2 = b:2888:3888 (zoo.cfg:2): leave one of them",
    ]);
    expect(judge(...THREE, "server.2=b:2888:3888").members).toHaveLength(3);
  });

  it("no two servers may have the same address", () => {
    expect(refused("server.1=a:1:2;5", "server.2=A:1:3;6", "server.3=a:2:2;a:5", "server.4=b:1:2;5")).toEqual([
      "zoo.cfg:2 | server.2 | has the first port of server.1 (zoo.cfg:1), a:1: each server needs its own",
      "zoo.cfg:3 | server.3 | has the second port of server.1 (zoo.cfg:1), a:2: each server needs its own",
      "zoo.cfg:3 | server.3 | has the client port of server.1 (zoo.cfg:1), a:5: each server needs its own",
    ]);
  });

  it("an ensemble must have a voter", () => {
    expect(refused("server.1=a:1:2:observer", "server.2=b:1:2:observer")).toEqual([
      "zoo.cfg:1 | server.1 | is an observer, as all the others: at least one must be a participant",
    ]);
  });

  it("lines that cannot be parsed cause no further errors about the members", () => {
    expect(refused("server.1=a:1:2:observer", "server.2=b")).toHaveLength(1);
  });
});

describe("weights", () => {
  it("weights count votes, and are 1 by default", () => {
    expect(votes(...THREE, "weight.1=3", "weight.3=0")).toEqual([
      "1: weight 3, group 0",
      "2: weight 1, group 0",
      "3: weight 0, group 0",
    ]);
  });

  it("weights that give no server a vote are refused", () => {
    expect(refused(...THREE, "weight.1=0", "weight.2=0", "weight.3=0")).toEqual([
      "zoo.cfg:4 | weight.1 | leaves no vote to anybody: at least one participant needs a weight above 0",
    ]);
  });

  it("weights must be integers, for servers that exist", () => {
    expect(refused(...THREE, "weight.1=-1", "weight.2=1.5", "weight.4=1", "weight.=1")).toEqual([
      "zoo.cfg:7 | weight. | must be weight.N, N a whole number from 0 to 2147483647",
      "zoo.cfg:4 | weight.1 | must be a whole number from 0 to 1000000",
      "zoo.cfg:5 | weight.2 | must be a whole number from 0 to 1000000",
      "zoo.cfg:6 | weight.4 | is the weight of no server: there is no server.4",
    ]);
  });

  it("weights of observers have no effect", () => {
    expect(judge(...THREE, "server.4=d:1:2:observer", "weight.4=0").withoutEffect.map(({ key }) => key)).toEqual([
      "weight.4",
    ]);
  });
});

describe("groups", () => {
  const SIX = ["a", "b", "c", "d", "e", "f"].map((host, at) => `server.${at + 1}=${host}:1:2`);

  it("groups hold every voter, and no observer", () => {
    expect(votes(...SIX, "server.7=g:1:2:observer", "group.1=1:2:3", "group.9=4:5:6", "weight.6=2")).toEqual([
      ...[1, 2, 3].map((sid) => `${sid}: weight 1, group 1`),
      ...[4, 5].map((sid) => `${sid}: weight 1, group 9`),
      "6: weight 2, group 9",
      "7: weight 1, group 0",
    ]);
  });

  it("groups that leave a voter out, or name one twice, are refused", () => {
    expect(refused(...SIX, "group.1=1:2:3", "group.2=4:5")).toEqual([
      "zoo.cfg:6 | server.6 | is in no group: with group.N lines each server that votes is in one",
    ]);
    expect(refused(...SIX, "group.1=1:2:3", "group.2=3:4:5:6")).toEqual([
      "zoo.cfg:8 | group.2 | names server 3, which is in group.1 already: a server is in one group",
    ]);
  });

  it("groups that name observers, unknown servers or invalid ids are refused", () => {
    expect(
      refused(...THREE, "server.4=d:1:2:observer", "group.1=1:2:3:4", "group.2=5", "group.3=1,2", "group.0=1"),
    ).toEqual([
      "zoo.cfg:8 | group.0 | must be group.N, N a whole number from 1 to 2147483647",
      "zoo.cfg:5 | group.1 | names server 4, which is an observer: groups are of those that vote",
      "zoo.cfg:6 | group.2 | names server 5, and there is no server.5",
      'zoo.cfg:7 | group.3 | must be ids of servers with colons between them, as 1:2:3, not "1,2"',
    ]);
  });
});

describe("a warning", () => {
  it("a warning names ensembles that tolerate fewer failures than they could", () => {
    expect(judge(...THREE).warnings).toEqual([]);
    expect(judge(...THREE.slice(1)).warnings).toEqual([
      { code: "TOO_FEW_VOTERS", text: "two servers vote, so the ensemble tolerates no failure: use three" },
    ]);
    expect(judge("server.1=a:1:2", "server.2=b:1:2:observer").warnings).toEqual([
      { code: "TOO_FEW_VOTERS", text: "one server votes, so the ensemble tolerates no failure: use three" },
    ]);
    expect(judge(...THREE, "server.4=d:1:2").warnings).toEqual([
      { code: "EVEN_VOTER_COUNT", text: "4 voters tolerate no more failures than 3: use an odd number" },
    ]);
  });

  it("no warning about fault tolerance is given for a standalone server, or where weights are explicit", () => {
    expect(judge("server.1=a:1:2").warnings).toEqual([]);
    expect(judge(...THREE.slice(1), "weight.3=0").warnings).toEqual([]);
  });
});
