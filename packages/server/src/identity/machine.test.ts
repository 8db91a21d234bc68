import type { Lineage } from "@rookery/protocol/peer";
import { openMemoryEngine } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import { type Intent, lineageIn, rowOfLineage } from "@rookery/tree/internal";
import { describe, expect, it } from "vitest";
import { membersIn } from "../ensemble/ensemble-text.ts";
import { sidOf } from "../ensemble/members.ts";
import type { PeerIdentity } from "../ensemble/peer-network-interface.ts";
import { type Diagnosis, textOf } from "../ensemble/remedy.ts";
import { foundingOf, mayBootstrap, outgrownBy } from "./bootstrap.ts";
import { introductionOf } from "./introduction.ts";
import { type Effect, step } from "./machine.ts";
import { SupersededError, whyMissing, whyNoBootstrap, whyRefused } from "./operator-messages.ts";
import { initialState } from "./state.ts";
import { idIn, type View } from "./state-machine-input.ts";

/** The lineage after these restores, each from the ensemble that it names, one second apart. */
async function lineageAfter(firstEpoch: number, ...restores: readonly (readonly [string, Intent])[]) {
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const { state } = engine;
  for (const [at, [source, intent]] of restores.entries())
    await state.commit([rowOfLineage(state, source, firstEpoch + at, intent)], state.applied);
  const lineage = lineageIn(state);
  await engine.close();
  return lineage;
}

/** The ensembles by their ids. All but `stranger` descend from `source`, in this order in time. */
const LINEAGES = {
  source: undefined,
  stranger: undefined,
  restored: await lineageAfter(10, ["source", "unsaid"]),
  recovered: await lineageAfter(20, ["source", "replace"]),
  cloned: await lineageAfter(30, ["source", "clone"]),
  "recovered again": await lineageAfter(40, ["source", "replace"], ["recovered", "replace"]),
  "restored recovery": await lineageAfter(45, ["source", "replace"], ["recovered", "unsaid"]),
  "cloned recovery": await lineageAfter(46, ["source", "replace"], ["recovered", "clone"]),
  "recovered clone": await lineageAfter(50, ["source", "clone"], ["cloned", "replace"]),
} satisfies Record<string, Lineage | undefined>;
type Kind = keyof typeof LINEAGES;
const KINDS = Object.keys(LINEAGES) as Kind[];

/** `server.1` is on the first host, and so on. Server 4 is an observer, and "" leaves a line out. */
function on(...hosts: string[]) {
  const lineOf = (host: string, at: number) => `server.${at + 1}=${host}:2888:3888${at === 3 ? ":observer" : ""}`;
  const lines = hosts.flatMap((host, at) => (host === "" ? [] : [lineOf(host, at)]));
  return membersIn(["server.9=x:1:2", ...lines].join("\n")).filter(({ sid }) => sid !== 9);
}
const HOME: View["members"] = on("a", "b", "c", "d");
const UNTIL_MS = Date.UTC(2030, 0, 2, 3);

function viewOf(kind: Kind | undefined, sid: number, members = HOME, more: Partial<View> = {}): View {
  return {
    settings: { sid, members, vouched: false },
    own: kind,
    joined: kind,
    isNew: kind === undefined,
    hasBegun: kind !== undefined,
    isFirstDisk: false,
    last: kind === undefined ? { index: 0, epoch: 0, counter: 0 } : { index: 9, epoch: 100, counter: sid },
    untilMs: UNTIL_MS,
    lineage: kind && LINEAGES[kind],
    members,
    reconfigured: undefined,
    published: kind === undefined ? [] : members,
    known: members.map((member) => member.sid),
    voters: members.filter(({ role }) => role === "participant").map((member) => member.sid),
    missing: [],
    voteless: [],
    isGrowing: false,
    serving: kind !== undefined,
    hasListened: true,
    nowMs: 0,
    ...more,
  };
}

const helloOf = (view: View): PeerIdentity => ({ ...introductionOf(view), fromSid: view.settings.sid });
const stops = (effects: readonly Effect[]) => effects.some(({ type }) => type === "stop");

/** For each ensemble, those for which its server 1 stops, when they call again and again. */
function meetings(own: Partial<View>, other: (kind: Kind) => View): Partial<Record<Kind, string>> {
  const rows = KINDS.map((kind) => {
    const winners = KINDS.filter((peer) => {
      const state = initialState();
      const meet = (nowMs: number) =>
        step(state, viewOf(kind, 1, HOME, { ...own, nowMs }), { type: "meet", peer: helloOf(other(peer)) });
      return peer !== kind && [0, 2000, 4000].map(meet).some(stops);
    });
    return [kind, winners.join(", ")];
  });
  return Object.fromEntries(rows.filter(([, winners]) => winners !== ""));
}

describe("an ensemble that meets another", () => {
  const RECORDED = {
    source: "recovered, recovered again, restored recovery",
    recovered: "recovered again",
    cloned: "recovered clone",
  };
  const pinned = { sid: 1, members: HOME, vouched: false, clusterId: "kept" };

  // kills mutation: recorded-replacement, only-replacement-stops
  it.each<[string, Partial<View>, (kind: Kind) => View]>([
    ["at other addresses", { missing: [2, 3], serving: false }, (kind) => viewOf(kind, 3, on("x", "y", "z"))],
    ["at an observer's address", {}, (kind) => viewOf(kind, 4, on("", "", "", "d"))],
    ["at the address of a missing voter", { missing: [3] }, (kind) => viewOf(kind, 3, on("x", "y", "c"))],
    ["under its names, in another namespace", { missing: [3] }, (kind) => viewOf(kind, 3)],
    ["on its addresses and more", {}, (kind) => viewOf(kind, 5, on("a", "b", "c", "", "e", "f", "g", "h"))],
    ["without a leader", { missing: [3] }, (kind) => viewOf(kind, 3, HOME, { serving: false })],
    ["while this server has a clusterId", { settings: pinned }, (kind) => viewOf(kind, 3)],
  ])("stops for a recorded replacement and for no other, if that one runs %s", (_, own, other) => {
    expect(meetings(own, other)).toEqual(RECORDED);
  });

  it.each([
    { senders: "source", isStopped: true },
    { senders: "stranger", isStopped: false },
    { senders: undefined, isStopped: false },
  ])("stops on a notice only from a server of its own ensemble: %j", ({ senders, isStopped }) => {
    const state = initialState();
    const view = viewOf("source", 1, HOME, { settings: pinned });
    step(state, view, { type: "hail", from: 2, clusterId: senders });
    const other = { fromSid: 3, clusterId: "recovered" };
    expect(stops(step(state, view, { type: "stopNotice", from: 2, other }))).toBe(isStopped);
  });

  it("tells a replaced server what a rejoin discards, and how to undo the replacement", () => {
    const { message } = new SupersededError("source", { fromSid: 1, clusterId: "new" }, viewOf("source", 2));
    expect(message).toMatch(/lead to this machine.*clusterId=new\..*zxid 0x6400000002.*delete the file superseded/);
  });
});

describe("a leader with another history", () => {
  // kills mutation: fork-is-refused
  it("is disconnected, and refused until another process has its id", () => {
    const state = initialState();
    const own = viewOf("source", 1);
    const hello = (bootId: number) =>
      step(state, own, { type: "hello", peer: { ...helloOf(viewOf("source", 3)), bootId }, dialled: false });
    expect(hello(7)).toEqual([]);
    expect(step(state, own, { type: "fork", sid: 3 })).toEqual([{ type: "disconnect", sid: 3 }]);
    expect(hello(7)).toEqual([{ type: "refuse", reason: "forked" }]);
    expect(textOf(whyRefused(state, own) as Diagnosis)).toMatch(/^Server 3 leads a history.*zxid 0x6400000001/);
    expect(hello(8)).toEqual([]);
    expect(whyRefused(state, { ...own, nowMs: 5000 })).toBeUndefined();
  });
});

describe("an empty server", () => {
  const empty = viewOf(undefined, 2);
  const JOINS = [{ type: "allowBootstrap", isAllowed: false }];
  const meet = (peer: PeerIdentity, dialled: boolean) => step(initialState(), empty, { type: "hello", peer, dialled });

  // kills mutation: disconnect-other-cluster
  it("drops a connection from the time before its ends joined different ensembles", () => {
    const state = initialState();
    step(state, empty, { type: "hail", from: 1, clusterId: "source" });
    step(state, empty, { type: "hail", from: 3, clusterId: "stranger" });
    expect(step(state, viewOf("source", 2), { type: "promises" })).toEqual([{ type: "disconnect", sid: 3 }]);
  });

  // kills mutation: bootstrap-beside-data
  it.each(KINDS)("joins ensemble %s only if its lines lead there, and then bootstraps nothing", (kind) => {
    const elsewhere = helloOf(viewOf(kind, 1, on("x", "b", "z")));
    expect(meet(helloOf(viewOf(kind, 1)), false)).toEqual(JOINS);
    expect(meet(elsewhere, true)).toEqual(JOINS);
    expect(meet(elsewhere, false)).toEqual([{ type: "refuse", reason: "notListed" }]);
  });

  it.each<[Partial<View["settings"]>, boolean, boolean]>([
    [{}, true, true],
    [{ autoJoin: true }, false, true],
    [{ autoJoin: true, autocreate: true }, false, true],
    [{ autocreate: false }, false, true],
    [{ autoJoin: true, vouched: true }, true, true],
    [{ clusterId: "source", vouched: true }, false, false],
  ])("with %j, bootstraps by itself: %s, and with a permit: %s", (more, byItself, withPermit) => {
    const view = { ...empty, settings: { ...empty.settings, ...more } };
    const state = initialState();
    expect(mayBootstrap(state, view)).toBe(byItself);
    step(state, view, { type: "permit" });
    expect(mayBootstrap(state, view)).toBe(withPermit);
  });
});

describe("a change of members", () => {
  const voters = (...sids: number[]) => sids.map((sid) => ({ sid, role: "participant", weight: 1, group: 0 }) as const);
  /** What server 1 objects to, with lines for servers 1 to 3, when it has these reports. */
  function objection(next: number[], reports: Record<number, number[] | undefined>, own = {}) {
    const state = initialState();
    const view = viewOf("source", 1);
    for (const [sid, founding] of Object.entries(reports)) {
      const peer = { clusterId: "source", fromSid: Number(sid), founding };
      step(state, view, { type: "hello", peer, dialled: true });
    }
    return outgrownBy(state, { ...view, settings: { ...view.settings, ...own } }, voters(...next));
  }
  const THREE = [1, 2, 3];

  it.each([{ next: [1, 2, 3, 4, 5] }, { next: [1, 2, 4] }, { next: [1] }, { next: [4, 5, 6] }])(
    "may keep the lines a quorum, or leave all their servers: $next",
    ({ next }) => expect(objection(next, { 2: THREE, 3: THREE })).toBeUndefined(),
  );

  it.each([{ next: [1, 2, 3, 4, 5, 6] }, { next: [1, 4, 5] }])("may not outgrow the lines: $next", ({ next }) => {
    expect(objection(next, { 2: THREE, 3: THREE })).toEqual(THREE);
    expect(objection(next, { 2: undefined })).toEqual(THREE);
  });

  it("may outgrow them if one of their servers would not bootstrap with the others", () => {
    expect(objection([1, 4, 5], { 2: [], 3: THREE })).toBeUndefined();
    expect(objection([1, 4, 5], { 2: [1, 2, 3, 4], 3: THREE })).toBeUndefined();
    for (const own of [{ autocreate: false }, { autoJoin: true }, { clusterId: "source" }, { rewritesLines: true }])
      expect(objection([1, 4, 5], { 2: THREE, 3: THREE }, own)).toBeUndefined();
  });

  it("may not add a server that would bootstrap alone", () => {
    expect(objection([1, 2, 3, 4], { 4: [4] })).toEqual([4]);
    expect(foundingOf(viewOf("source", 4).settings)).toEqual([]);
  });
});

describe("the advice", () => {
  function adviceOf(own: View, ...others: View[]) {
    const state = initialState();
    for (const other of others)
      step(state, own, { type: "meet", peer: { ...helloOf(other), dialledSid: other.settings.sid } });
    return whyMissing(state, own);
  }
  const stuck = (kind: Kind, sid: number, more: Partial<View> = {}) =>
    viewOf(kind, sid, HOME, { serving: false, ...more });
  const actionsOf = (advice: Diagnosis | undefined) => advice?.remedies.map(({ action }) => action) ?? [];

  it.each(["stranger", "cloned", "restored"] as const)(
    "about a line that leads to ensemble %s discards nothing first, and then offers both with their losses",
    (other) => {
      const advice = adviceOf(viewOf("source", 1), viewOf(other, 3)) as Diagnosis;
      expect(advice.remedies).toMatchObject([
        { action: "checkLines", servers: [3] },
        { action: "discard", kept: "source", loss: { clusterId: other } },
        { action: "discard", kept: other, loss: { clusterId: "source" } },
      ]);
      expect(textOf(advice)).toMatch(/zxid 0x6400000003, made until 2030-01-02T03:00:00.000Z[^.]*"rookery backup"/);
      expect(
        textOf(advice).match(/data directory and dataLogDir \(if set\), and start them with clusterId=/g),
      ).toHaveLength(2);
    },
  );

  it("reports every ensemble at the members' addresses, and offers no recovery over them", () => {
    const advice = adviceOf(stuck("source", 1, { missing: [2, 3] }), viewOf("stranger", 2), viewOf("cloned", 3));
    expect(advice?.problem).toMatch(/server 2 .* stranger, which is serving.* server 3 .* cloned, which is serving/);
    expect(actionsOf(advice)).toEqual(["checkLines", "discard", "discard", "discard", "discard"]);
  });

  it("ignores another ensemble that only calls, and one that has not answered for five seconds", () => {
    const state = initialState();
    const own = viewOf("source", 1);
    const peer = helloOf(viewOf("stranger", 3));
    step(state, own, { type: "meet", peer });
    expect(whyMissing(state, own)).toBeUndefined();
    step(state, own, { type: "meet", peer: { ...peer, dialledSid: 2 } });
    expect(whyMissing(state, { ...own, nowMs: 4999 })?.remedies[0]).toEqual({ action: "checkLines", servers: [2] });
    expect(whyMissing(state, { ...own, nowMs: 5000 })).toBeUndefined();
  });

  it("asks for a vote for restored data on an observer", () => {
    expect(actionsOf(adviceOf(stuck("restored", 4, { last: { index: 9, epoch: 5, counter: 9 } })))).toEqual([
      "promote",
    ]);
  });

  it("tells an empty server with autoJoin how to begin an ensemble", () => {
    const empty = viewOf(undefined, 1);
    const advice = whyNoBootstrap(initialState(), { ...empty, settings: { ...empty.settings, autoJoin: true } });
    expect(advice && textOf(advice)).toMatch(/autoJoin is set.*"rookery bootstrap".*file initialize/);
  });

  it.each([
    { sid: 1, missing: [], actions: ["wait", "unsetClusterId", "alignLines"] },
    { sid: 1, missing: [2], actions: ["wait", "unsetClusterId", "connect", "alignLines"] },
    { sid: 4, missing: [1], actions: ["wait", "unsetClusterId", "connect", "alignLines"] },
  ])("tells an empty server how to reach the ensemble in its settings: %j", ({ sid, missing, actions }) => {
    const settings = { sid, members: HOME, vouched: false, clusterId: "source" };
    const view = viewOf(undefined, sid, HOME, { settings, missing, hasBegun: sid === 4 });
    expect(actionsOf(whyNoBootstrap(initialState(), view))).toEqual(actions);
  });

  it("doubts clusterId again when the last connection to that ensemble has ended", () => {
    const settings = { sid: 1, members: HOME, vouched: false, clusterId: "source" };
    const state = initialState();
    const empty = viewOf(undefined, 1, HOME, { settings });
    step(state, empty, { type: "hello", peer: helloOf(viewOf("source", 3)), dialled: true });
    step(state, empty, { type: "hail", from: 3, clusterId: "source" });
    expect(actionsOf(whyNoBootstrap(state, empty))).not.toContain("unsetClusterId");
    step(state, empty, { type: "linkDown", sid: 3 });
    expect(actionsOf(whyNoBootstrap(state, empty))).toContain("unsetClusterId");
  });

  it("names servers by the ids in their myid files", () => {
    const lines = membersIn([0, 1, 300].map((id) => `server.${id}=host${id}:2888:3888`).join("\n"));
    const [zero, one, large] = lines.map(({ sid }) => sid) as [number, number, number];
    const own = viewOf("source", one, lines, { serving: false, missing: [zero, large] });
    expect(adviceOf(own, viewOf("stranger", zero, lines))?.remedies.slice(0, 2)).toEqual([
      { action: "checkLines", servers: [0] },
      { action: "connect", servers: [300] },
    ]);
  });

  it.each([
    { own: 1, other: 0 },
    { own: 1001, other: 1003 },
    { own: 200, other: 5 },
  ])("names a server whose line is gone by the id that fits its own: %j", ({ own, other }) => {
    const view = viewOf("source", sidOf(own), membersIn(`server.${own}=a:2888:3888`));
    expect(idIn(view, sidOf(other))).toBe(other);
  });

  it("tells an empty server how to start over, which takes a restart once it has met an ensemble", () => {
    const state = initialState();
    const empty = viewOf(undefined, 1);
    step(state, empty, { type: "hail", from: 3, clusterId: "source" });
    step(state, empty, { type: "hail", from: 3, clusterId: undefined });
    expect(textOf(whyNoBootstrap(state, empty) as Diagnosis)).toMatch(/server 3 belonged.* To start over.*restart all/);
    expect(step(state, empty, { type: "tick" })).toEqual([{ type: "allowBootstrap", isAllowed: false }]);
  });
});
