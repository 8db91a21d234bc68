import { describe, expect, it } from "vitest";
import { hostsOf as allHostsOf } from "../ensemble/addresses.ts";
import { membersIn } from "../ensemble/ensemble-text.ts";
import type { EnsembleMember } from "../options.ts";
import { Locations } from "./member-address-choice.ts";

/** The members 1, 2, … on these hosts. */
function on(...hosts: string[]): readonly EnsembleMember[] {
  return membersIn(hosts.map((host, at) => `server.${at + 1}=${host}:2888:3888;${host}:2181`).join("\n"));
}

const hostsOf = (members: readonly EnsembleMember[]) => members.map(({ host }) => host).join(" ");

/** Server 1, started with these lines and this log. */
function started(lines: readonly EnsembleMember[], logged: readonly EnsembleMember[]): Locations {
  const locations = new Locations(1, lines);
  locations.follow(logged, "history");
  return locations;
}

describe("a server whose lines differ from its log", () => {
  const logged = on("a", "b", "c");

  // kills mutation: lines-decide-addresses
  it("a server calls and publishes its lines, with their client addresses, if all have changed", () => {
    const locations = started(on("x", "y", "z"), logged);
    expect(locations.locate(logged)).toEqual(on("x", "y", "z"));
    expect(locations.publish(logged)).toEqual(on("x", "y", "z"));
  });

  it("a server calls a single line that differs from its log, and does not publish it: the line may have missed a reconfig", () => {
    const locations = started(on("a", "b", "z"), logged);
    expect([locations.locate(logged), locations.publish(logged)].map(hostsOf)).toEqual(["a b z", "a b c"]);
  });

  // kills mutation: outdated-hints
  it("a server calls a member without a line at its logged address, unless most lines have changed", () => {
    expect(hostsOf(started(on("x", "b"), logged).locate(logged))).toBe("x b c");
    expect(hostsOf(started(on("x", "y"), logged).locate(logged))).toBe("x y server-3.invalid");
  });

  it("an outdated logged address stays unused after the log has got the new lines", () => {
    const locations = started(on("x", "y"), logged);
    locations.follow(on("x", "y", "c"), "live");
    expect(hostsOf(locations.locate(on("x", "y", "c")))).toBe("x y server-3.invalid");
  });

  it("a server takes no wildcard from the line of another server, and publishes none of its own", () => {
    const theirs = on("a", "0.0.0.0", "c");
    const locations = started(on("0.0.0.0", "b", "c"), theirs);
    expect(hostsOf(locations.locate(theirs))).toBe("0.0.0.0 b c");
    expect(hostsOf(locations.publish(theirs))).toBe("a 0.0.0.0 c");
  });

  it("a copy publishes its own wildcard, and not the original's address", () => {
    expect(hostsOf(started(on("0.0.0.0", "y", "z"), logged).publish(logged))).toBe("0.0.0.0 y z");
  });
});

describe("a reconfig that moves a member", () => {
  const before = on("a", "b", "c");
  const after = on("a", "b", "d");

  // kills mutation: reconfig-moves
  it.each([
    ["live", "z", "d"],
    ["missed", "c", "d"],
    ["missed", "z", "z"],
    ["history", "c", "c"],
  ] as const)("that is %s turns the line %s into %s", (novelty, line, called) => {
    const locations = started(on("a", "b", line), before);
    locations.follow(after, novelty);
    expect(hostsOf(locations.locate(after))).toBe(`a b ${called}`);
  });

  it.each([
    ["a b c", "a b d"],
    ["x y z", "x y z"],
    ["0.0.0.0 y z", "0.0.0.0 y z"],
  ])("that is the first one, and was missed, turns the lines %s into %s", (lines, called) => {
    const locations = new Locations(1, on(...lines.split(" ")));
    locations.follow(after, "missed");
    expect(hostsOf(locations.locate(after))).toBe(called);
  });
});

describe("a restart after reconfigs have moved the members from a, b, c to x, y, z", () => {
  const logged = on("x", "y", "z");
  const record = new Locations(1, []).vacatedBy([], on("a", "b", "c"), logged);
  /** The hosts that server 1 tries for each member, and those that it publishes. */
  function restarted(lines: string, vacated: readonly string[] | undefined) {
    const locations = new Locations(1, on(...lines.split(" ")));
    locations.noteVacated(vacated);
    locations.follow(logged, "history");
    const called = locations.locate(logged).map((member) => allHostsOf([member]).join("|"));
    return [called.join(" "), hostsOf(locations.publish(logged))];
  }

  // kills mutation: vacated-lines-yield
  it("a restarted server prefers the addresses of a reconfig to its unchanged lines", () => {
    expect(restarted("x b c", record)).toEqual(["x y|b z|c", "x y z"]);
  });

  it("a server that a reconfig has moved also listens at its own former address, since its line may have moved it back", () => {
    expect(restarted("a b c", record)).toEqual(["x|a y|b z|c", "x y z"]);
  });

  it("a moved server leaves its former address to the member that has it now", () => {
    const locations = new Locations(1, on("a", "b", "c"));
    locations.noteVacated(record);
    expect(allHostsOf(locations.locate(on("x", "b", "a")).slice(0, 1))).toEqual(["x"]);
  });

  it("a server with a wildcard in its own line prefers the log too, but obeys a line that was changed since", () => {
    expect(restarted("0.0.0.0 b q", record)).toEqual(["0.0.0.0 y|b q", "x y z"]);
  });

  it("the log has no record of a move that was made by editing the lines", () => {
    expect(new Locations(1, logged).vacatedBy(on("a", "b", "c"), logged, logged)).toEqual([]);
  });

  // kills mutation: unrecorded-moves
  it("a server tries the logged addresses after its lines, if an earlier release has made the moves", () => {
    expect(restarted("x b c", undefined)[0]).toBe("x b|y c|z");
  });

  it("addresses from an earlier release's moves are still tried after further reconfigs", () => {
    const leader = new Locations(1, on("x", "b", "c"));
    leader.noteVacated(undefined);
    for (let move = 0; move < 40; move++)
      leader.noteVacated(leader.vacatedBy(logged, on("x", "y", `host${move}`), logged));
    expect(restarted("x b c", leader.vacatedBy(logged, logged, logged))[0]).toBe("x b|y c|z");
  });

  it.each([record, undefined])("a copy on another host never calls the logged addresses", (vacated) => {
    expect(restarted("p b c", vacated)[0]).toBe("p b c");
  });
});
