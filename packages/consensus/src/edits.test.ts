import { describe, expect, it } from "vitest";
import { Cluster, ensembleOf } from "../test/cluster.ts";
import type { MemberSpec } from "./types.ts";

const linesOf = (...sids: number[]): MemberSpec[] => ensembleOf(5).filter(({ sid }) => sids.includes(sid));

/**
 * A running ensemble with one write, and a function that restarts servers with other lines.
 * @param first - The lines of the servers that bootstrap it. The others are not started.
 */
function ensemble(voters: number, guests = false, first: readonly MemberSpec[] = ensembleOf(voters)) {
  const given: Record<number, readonly MemberSpec[]> = Object.fromEntries(first.map(({ sid }) => [sid, first]));
  const cluster = new Cluster({ members: ensembleOf(voters), given, guests, replacesDisks: true });
  cluster.start(...first.map(({ sid }) => sid));
  cluster.propose(cluster.elect(), "first");
  cluster.advance(500);
  const edit = (sids: readonly number[], lines: readonly MemberSpec[]) => {
    for (const sid of sids) {
      if (cluster.running.includes(sid)) cluster.crash(sid);
      given[sid] = lines;
    }
    cluster.start(...sids);
  };
  const leaders = () => cluster.running.filter((sid) => cluster.core(sid).role.canPropose);
  return { cluster, edit, leaders };
}

describe("an edit of the server lines (§13.7)", () => {
  it.each([false, true])(
    "an edit of the server lines lets no server lead with only its own line, with guests: %s",
    (guests) => {
      const { cluster, edit, leaders } = ensemble(3, guests);
      edit([3], linesOf(3));
      cluster.advance(20_000);
      expect(leaders()).toEqual([2]);
      cluster.transfer(2, 3);
      cluster.advance(20_000);
      expect(leaders()).toEqual([2]);
    },
  );

  // kills mutation: unsafe-lines-wait
  it("a server whose edited lines leave out most voters is no candidate, so the others elect without a delay", () => {
    const { cluster, edit, leaders } = ensemble(3);
    for (const sid of [1, 2, 3]) cluster.crash(sid);
    edit([3], linesOf(3));
    cluster.start(1, 2);
    cluster.advance(500);
    expect(leaders()).toEqual([2]);
  });

  it("an edit of the server lines removes a stopped voter while a quorum of the logged ones runs", () => {
    const { cluster, edit } = ensemble(4);
    cluster.crash(4);
    edit([1, 2, 3], linesOf(1, 2, 3));
    cluster.elect();
    cluster.advance(500);
    cluster.crash(3);
    cluster.propose(cluster.elect(), "second");
    cluster.advance(500);
    expect(cluster.values(1)).toEqual(["first", "second"]);
  });

  it("an edit of the server lines waits if it leaves out a majority of the logged voters", () => {
    const { cluster, edit, leaders } = ensemble(5);
    for (const sid of [3, 4, 5]) cluster.crash(sid);
    edit([1, 2], linesOf(1, 2));
    cluster.advance(20_000);
    expect(leaders()).toEqual([]);
    expect(cluster.core(1).outgoing.map(({ members }) => members.length)).toEqual([5]);
  });

  // kills mutation: logged-quorum
  it("an edit of the server lines needs a quorum of the logged voters, although fewer are a quorum of the new lines", () => {
    const { cluster, edit, leaders } = ensemble(5);
    for (const sid of [3, 4, 5]) cluster.crash(sid);
    edit([1, 2], linesOf(1, 2, 3));
    cluster.advance(20_000);
    expect(leaders()).toEqual([]);
    edit([3], linesOf(1, 2, 3));
    expect(cluster.elect()).toBe(3);
  });

  // kills mutation: uncommitted-edit
  it("an edit of the server lines still needs the logged voters while the epoch start with the new ones may be uncommitted", () => {
    const { cluster, edit, leaders } = ensemble(5);
    for (const sid of [4, 5]) cluster.crash(sid);
    edit([1, 2, 3], linesOf(1, 2, 3));
    const { index } = cluster.core(3).last;
    cluster.advanceUntil(() => cluster.core(3).last.index > index);
    cluster.hold(3, 1);
    cluster.crash(1);
    cluster.advance(100);
    expect(cluster.onDisk(2).at(-1)?.index).toBe(index + 1);
    edit([2, 3], linesOf(1, 2, 3));
    cluster.advance(20_000);
    expect(leaders()).toEqual([]);
  });

  // kills mutation: own-epochs-by-default
  it("a sole founder that an edit has removed does not lead with only its own line", () => {
    const { cluster, edit, leaders } = ensemble(3, true, linesOf(1));
    for (const sid of [2, 3]) cluster.vouch(sid);
    edit([1, 2, 3], linesOf(1, 2, 3));
    cluster.elect();
    cluster.advance(5000);
    cluster.crash(1);
    edit([2, 3], linesOf(2, 3));
    cluster.propose(cluster.elect(), "second");
    edit([1], linesOf(1, 2, 3));
    cluster.advanceUntil(() => cluster.values(1).includes("second"));
    cluster.advance(500);
    for (const sid of [2, 3]) cluster.crash(sid);
    edit([1], linesOf(1));
    cluster.advance(20_000);
    expect(leaders()).toEqual([]);
  });
});

describe("empty servers that have joined a standalone one without a marker (§13.6)", () => {
  // kills mutation: newcomer-after-restart
  it("empty servers that joined a standalone one without a marker do not elect each other after a restart", () => {
    const given: Record<number, readonly MemberSpec[]> = { 1: linesOf(1) };
    const cluster = new Cluster({ members: ensembleOf(3), given });
    cluster.start(1);
    cluster.propose(cluster.elect(), "first");
    cluster.advance(500);
    const { founders } = cluster.core(1).promises;
    cluster.crash(1);
    cluster.start(2, 3);
    for (const sid of [2, 3]) cluster.core(sid).joinAsNewcomer(cluster.now, founders);
    cluster.advance(100);
    for (const sid of [2, 3]) cluster.crash(sid);
    cluster.start(2, 3);
    cluster.advance(20_000);
    expect(cluster.leader).toBe(0);
    given[1] = ensembleOf(3);
    cluster.start(1);
    cluster.elect();
    cluster.advance(5000);
    expect(cluster.values(3)).toEqual(["first"]);
  });
});

describe("a server that grows (§13.7)", () => {
  // kills mutation: members-durable-first
  it("gives the new servers nothing before its own disk names them", () => {
    const given: Record<number, readonly MemberSpec[]> = { 1: linesOf(1) };
    const cluster = new Cluster({ members: ensembleOf(3), given });
    cluster.start(1);
    cluster.propose(cluster.elect(), "first");
    cluster.advance(500);
    cluster.crash(1);
    given[1] = ensembleOf(3);
    for (const sid of [2, 3]) cluster.vouch(sid);
    cluster.start(1, 2, 3);
    cluster.advanceUntil(() => cluster.core(1).promises.acceptedEpoch === 2);
    cluster.setDisk(1, Number.POSITIVE_INFINITY);
    cluster.advance(1000);
    expect(cluster.core(1).last.epoch).toBe(2);
    expect([2, 3].map((sid) => cluster.onDisk(sid))).toEqual([[], []]);
    cluster.setDisk(1, 1);
    cluster.advance(1000);
    expect(cluster.values(3)).toEqual(["first"]);
  });
});
