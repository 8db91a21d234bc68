import type { Lineage } from "@rookery/protocol/peer";
import { openMemoryEngine } from "@rookery/storage";
import { STATE_TABLES } from "@rookery/tree";
import { describe, expect, it } from "vitest";
import { membersIn } from "../ensemble/ensemble-text.ts";
import { sidOf } from "../ensemble/members.ts";
import type { PeerIdentity } from "../ensemble/peer-network-interface.ts";
import { type Diagnosis, textOf } from "../ensemble/remedy.ts";
import { type Intent, lineageIn, rowOfLineage } from "../member/startup/restore-record.ts";
import { introductionOf } from "./introduction.ts";
import { type Effect, step } from "./machine.ts";
import { SupersededError, whyMissing, whyNoBootstrap, whyRefused } from "./operator-messages.ts";
import { initialState } from "./state.ts";
import { addressHash, idIn, type View } from "./state-machine-input.ts";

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
  restored: await lineageAfter(10, ["source", "infer"]),
  recovered: await lineageAfter(20, ["source", "replace"]),
  cloned: await lineageAfter(30, ["source", "clone"]),
  "recovered again": await lineageAfter(40, ["source", "replace"], ["recovered", "replace"]),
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
    electionMs: 1000,
    nowMs: 0,
    ...more,
  };
}

const helloOf = (view: View): PeerIdentity => ({ ...introductionOf(initialState(), view), fromSid: view.settings.sid });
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
    source: "recovered, recovered again",
    recovered: "recovered again",
    cloned: "recovered clone",
  };

  // kills mutation: recorded-replacement, drill-stops-nobody
  it.each<[string, Partial<View>, (kind: Kind) => View]>([
    ["at other addresses", { missing: [2, 3], serving: false }, (kind) => viewOf(kind, 3, on("x", "y", "z"))],
    ["at an observer's address", {}, (kind) => viewOf(kind, 4, on("", "", "", "d"))],
    ["there, while a voter is down", { missing: [3] }, (kind) => viewOf(kind, 4, on("", "", "", "d"))],
    ["under its names, in another namespace", { missing: [3] }, (kind) => viewOf(kind, 3)],
    [
      "under its names, while this server's own line has a wildcard",
      { missing: [2, 3], serving: false, members: on("0.0.0.0", "b", "c", "d"), otherLines: () => HOME },
      (kind) => viewOf(kind, 3),
    ],
    ["that has no leader", { missing: [3] }, (kind) => viewOf(kind, 3, HOME, { missing: [1, 2], serving: false })],
  ])("an ensemble stops only for a recorded replacement, if that one runs %s", (_, own, other) => {
    expect(meetings(own, other)).toEqual(RECORDED);
  });

  it("an ensemble stops for a later restore that is no clone, if that serves at the address of a missing voter", () => {
    expect(meetings({ missing: [3] }, (kind) => viewOf(kind, 3, on("x", "y", "c")))).toEqual({
      source: "restored, recovered, recovered again",
      restored: "recovered, recovered again",
      recovered: "recovered again",
      cloned: "recovered again, recovered clone",
    });
  });

  it("a bootstrapped ensemble stops for an older one on its addresses, unless that is a copy of it", () => {
    const grown = (kind: Kind) => viewOf(kind, 5, on("a", "b", "c", "", "e", "f", "g", "h"), { missing: [1, 2, 3] });
    expect(meetings({}, grown)).toEqual({
      ...RECORDED,
      source: "stranger, recovered, recovered again",
      stranger: KINDS.filter((kind) => kind !== "stranger").join(", "),
    });
  });

  // kills mutation: serving-sees-quorum
  it("a bootstrapped ensemble does not stop for a server that has reached only its leader", () => {
    const members = on("a", "b", "c", "", "e", "f", "g", "h");
    expect(meetings({}, (kind) => viewOf(kind, 5, members, { missing: [1, 2, 3, 6, 7] }))).toEqual(RECORDED);
  });

  // kills mutation: wildcard-waits
  it("a server with a wildcard in its own line stops for no copy before it has had the time to learn its address", () => {
    const own = { missing: [2, 3], serving: false, members: on("0.0.0.0", "b", "c", "d") };
    const copy = (kind: Kind) => viewOf(kind, 3);
    expect(meetings({ ...own, hasJustStarted: true }, copy)).toEqual(RECORDED);
    expect(meetings({ ...own, hasJustStarted: false }, copy).source).toContain("restored");
  });

  it.each([
    { knownFrom: "its state", members: on("0.0.0.0", "b", "c", "d") },
    { knownFrom: "a reconfig", members: on("earlier", "b", "c", "d") },
  ])(
    "a server with a wildcard in its own line does not trust the address from $knownFrom at its start",
    ({ members }) => {
      const settings = { sid: 1, members: on("0.0.0.0", "b", "c", "d"), vouched: false };
      const otherLines = () => on("earlier", "b", "c", "d");
      const own = { missing: [2, 3], serving: false, hasJustStarted: true, settings, members, otherLines };
      expect(meetings(own, (kind) => viewOf(kind, 3))).toEqual(RECORDED);
    },
  );

  it("a guest does not stop for a copy that has a running server at the guest's address", () => {
    const guest = { missing: [2, 3], voters: [2, 3], serving: false, members: on("", "b", "c", "d") };
    expect(meetings(guest, (kind) => viewOf(kind, 3))).toEqual(RECORDED);
    expect(meetings(guest, (kind) => viewOf(kind, 3, HOME, { missing: [1] })).source).toContain("restored");
  });

  it("a server with a clusterId in its settings never stops for another ensemble", () => {
    const settings = { sid: 1, members: HOME, vouched: false, clusterId: "kept" };
    expect(meetings({ settings, missing: [3] }, (kind) => viewOf(kind, 3, on("x", "y", "c")))).toEqual({});
  });

  // kills mutation: inferred-notice
  it.each([
    { isRecorded: false, missing: [], isStopped: false },
    { isRecorded: false, missing: [3], isStopped: true },
    { isRecorded: true, missing: [], isStopped: true },
  ])("a server stops when another member does, unless it has all voters and the intent is inferred: %j", (row) => {
    const other = { fromSid: 3, clusterId: "restored", isSuccessor: true, isRecorded: row.isRecorded };
    const view = viewOf("source", 1, HOME, { missing: row.missing });
    expect(stops(step(initialState(), view, { type: "stopNotice", from: 2, other }))).toBe(row.isStopped);
  });
});

describe("an empty server", () => {
  const empty = viewOf(undefined, 2);
  const meet = (peer: PeerIdentity, dialled: boolean, state = initialState()) =>
    step(state, empty, { type: "hello", peer, dialled });
  const JOINS = [{ type: "allowBootstrap", isAllowed: false }];

  it("an empty server may still bootstrap after it has met another empty one", () => {
    const state = initialState();
    expect(meet(helloOf(viewOf(undefined, 1)), false, state)).toEqual([]);
    expect(step(state, empty, { type: "tick" })).toEqual([{ type: "allowBootstrap", isAllowed: true }]);
  });

  it.each(KINDS)(
    "an empty server joins the ensemble %s only if its lines lead there, and then bootstraps nothing",
    (kind) => {
      const elsewhere = helloOf(viewOf(kind, 1, on("x", "y", "z")));
      expect(meet(helloOf(viewOf(kind, 1)), false)).toEqual(JOINS);
      expect(meet(elsewhere, true)).toEqual(JOINS);
      expect(meet(elsewhere, false)).toEqual([{ type: "refuse", reason: "notListed" }]);
    },
  );

  // kills mutation: abandoned-stays-out
  it("an empty server stays out of an ensemble that has given its id to another machine at a failover, until that calls it", () => {
    const lineage = { ...(LINEAGES.recovered as Lineage), seats: HOME.map(addressHash) };
    const survivor = (...hosts: string[]) => helloOf(viewOf("recovered", 1, on(...hosts), { lineage }));
    const state = initialState();
    expect(meet(survivor("a", "y", "z"), true, state)).toEqual([...JOINS, { type: "refuse", reason: "abandoned" }]);
    expect(whyRefused(state, empty)?.remedies).toEqual([{ action: "stopTwin", sid: 2 }]);
    expect(meet(survivor("a", "another-name-for-b", "z"), false, state)).toEqual(JOINS);
    step(state, empty, { type: "hail", from: 1, clusterId: "recovered" });
    expect(meet(survivor("a", "another-name-for-b", "z"), true, state)).toEqual(JOINS);
    expect(meet(survivor("a", "b", "z"), true)).toEqual(JOINS);
    expect(meet(survivor("a"), true)).toEqual(JOINS);
  });
});

describe("the advice after a meeting", () => {
  function adviceOf(own: View, ...others: View[]) {
    const state = initialState();
    for (const other of others) step(state, own, { type: "meet", peer: helloOf(other) });
    return whyMissing(state, own);
  }
  const pairs = KINDS.flatMap((own) => KINDS.filter((other) => other !== own).map((other) => [own, other] as const));

  const stuck = (kind: Kind, sid: number, more: Partial<View> = {}) =>
    viewOf(kind, sid, HOME, { serving: false, ...more });
  const actionsOf = (advice: Diagnosis | undefined) => advice?.remedies.map(({ action }) => action) ?? [];

  // kills mutation: serving-server-stays
  it("the advice never asks a server that serves to erase itself", () => {
    const actions = pairs.flatMap(([own, other]) => actionsOf(adviceOf(viewOf(own, 1), viewOf(other, 3))));
    expect(new Set(actions)).toEqual(new Set(["discard", "askOthers", "checkLines"]));
  });

  it("the advice offers a server without a leader both ensembles, and names the writes that each choice discards", () => {
    const texts = pairs.flatMap(([own, other]) => adviceOf(stuck(own, 1), stuck(other, 3)) ?? []).map(textOf);
    expect(texts).toHaveLength(pairs.length);
    for (const text of texts) {
      for (const zxid of ["0x6400000001", "0x6400000003"])
        expect(text).toMatch(new RegExp(`zxid ${zxid}, made until 2030-01-02T03:00:00.000Z[^.]*"rookery backup"`));
      expect(text.match(/out of its data directory and dataLogDir/g)).toHaveLength(2);
    }
  });

  it("the advice keeps one of three ensembles, if the first remedy of every server is followed at once", () => {
    const states = [false, true].flatMap((serving) => [5, 100].map((epoch) => ({ serving, epoch })));
    const sides = (["source", "stranger", "restored", "recovered", "recovered again"] as const).flatMap((kind) =>
      states.map((state) => ({ kind, ...state })),
    );
    for (const trio of sides.flatMap((a) => sides.flatMap((b) => sides.map((c) => [a, b, c])))) {
      if (trio.some(({ kind }, at) => kind <= (trio[at - 1]?.kind ?? ""))) continue;
      const views = trio.map(({ kind, serving, epoch }, at) =>
        viewOf(kind, at + 1, HOME, { serving, last: { index: 9, epoch, counter: 7 } }),
      );
      const erased = views.flatMap((own) => {
        const [first] = adviceOf(own, ...views.filter((other) => other !== own))?.remedies ?? [];
        return first !== undefined && "loss" in first ? [first.loss?.clusterId] : [];
      });
      const kin = trio.map(({ kind }) => kind).filter((kind) => kind !== "stranger");
      if (erased.includes("stranger") || kin.every((kind) => erased.includes(kind))) expect.fail(JSON.stringify(trio));
    }
  });

  it("the advice keeps the restore with the newest data, if none has had a leader", () => {
    const at = (counter: number) => ({ last: { index: 9, epoch: 5, counter } });
    const newer = stuck("restored", 1, at(9));
    const older = stuck("recovered", 3, at(8));
    expect(actionsOf(adviceOf(newer, older))).toEqual(["empty", "rejoin"]);
    expect(actionsOf(adviceOf(older, newer))).toEqual(["rejoin", "empty"]);
  });

  it("the advice tells a server without data to name the ensemble, since its own would call it again", () => {
    const last = { index: 0, epoch: 0, counter: 0 };
    const advice = adviceOf(viewOf("source", 1, HOME, { serving: false, last }), viewOf("recovered", 3));
    expect(advice && textOf(advice)).toMatch(/dataLogDir \(if set\), and start it with clusterId=recovered\.$/);
  });

  // kills mutation: empty-names-ensemble
  it("an ensemble that serves gives the same advice about a server without data as that server does", () => {
    const withoutData = stuck("source", 1, { last: { index: 0, epoch: 0, counter: 0 } });
    const textAbout = (own: View, other: View) => textOf(adviceOf(own, other) as Diagnosis);
    expect(textAbout(viewOf("recovered", 3), withoutData)).toContain("and start it with clusterId=recovered.");
    expect(textAbout(viewOf("recovered", 3), stuck("source", 1))).not.toContain("clusterId=");
    // An ensemble that does not serve may yet be discarded.
    expect(textAbout(stuck("recovered", 3), withoutData)).not.toContain("clusterId=");
  });

  it("the advice tells a server without data to leave together with the restore that has invited it", () => {
    const unled = (counter: number) => ({ last: { index: 9, epoch: 5, counter }, isFirstDisk: true });
    const own = stuck("restored", 1, { last: { index: 0, epoch: 0, counter: 0 } });
    const adviceWith = (counter: number) => {
      const state = initialState();
      step(state, own, { type: "hello", peer: helloOf(stuck("restored", 4, unled(counter))), dialled: false });
      step(state, own, { type: "hail", from: 4, clusterId: "restored" });
      // The other restore is on a server that the lines lack, and has invited server 2.
      step(state, own, { type: "meet", peer: helloOf(stuck("recovered", 2, { last: own.last })) });
      const elsewhere = viewOf("recovered", 5, on("a", "b", "c", "", "e"), { serving: false, ...unled(8) });
      step(state, own, { type: "meet", peer: helloOf(elsewhere) });
      return whyMissing(state, own) as Diagnosis;
    };
    expect(actionsOf(adviceWith(9))).toEqual(["empty", "rejoin"]);
    expect(actionsOf(adviceWith(7))).toEqual(["rejoin", "empty"]);
    expect(textOf(adviceWith(7))).toMatch(
      /stop this server and server 4, .* dataLogDir.* restored up to zxid 0x500000007/,
    );
  });

  // kills mutation: rejoin-names-ensemble
  it("the advice tells that server only to name an ensemble that serves, and spares the restore", () => {
    const own = stuck("restored", 1, { last: { index: 0, epoch: 0, counter: 0 } });
    const inviter = stuck("restored", 4, { last: { index: 9, epoch: 5, counter: 7 }, isFirstDisk: true });
    const state = initialState();
    step(state, own, { type: "hello", peer: helloOf(inviter), dialled: false });
    step(state, own, { type: "hail", from: 4, clusterId: "restored" });
    step(state, own, { type: "meet", peer: helloOf(viewOf("recovered", 3)) });
    expect(whyMissing(state, own)?.remedies).toEqual([
      { action: "rejoin", clusterId: "recovered", needsSetting: true },
    ]);
  });

  it("the advice asks for a vote for restored data on an observer only if that data is to be kept", () => {
    const at = (counter: number) => ({ last: { index: 9, epoch: 5, counter } });
    const firstWith = (counter: number) =>
      actionsOf(adviceOf(stuck("restored", 4, at(counter)), stuck("recovered", 3, at(8))))[0];
    expect([9, 7].map(firstWith)).toEqual(["promote", "rejoin"]);
  });

  it("the advice tells an empty server what to do if the ensemble in its settings is gone", () => {
    const empty = viewOf(undefined, 1);
    const advice = whyNoBootstrap(initialState(), { ...empty, settings: { ...empty.settings, clusterId: "source" } });
    expect(advice && textOf(advice)).toMatch(/ensemble source \(clusterId\).*remove or correct the setting/);
  });

  it.each([
    { missing: [], actions: ["wait", "unsetClusterId", "alignLines"] },
    { missing: [2], actions: ["wait", "unsetClusterId", "connect", "alignLines"] },
  ])("the advice tells an empty voter how to reach the ensemble in its settings: %j", ({ missing, actions }) => {
    const settings = { sid: 1, members: HOME, vouched: false, clusterId: "source" };
    expect(actionsOf(whyNoBootstrap(initialState(), viewOf(undefined, 1, HOME, { settings, missing })))).toEqual(
      actions,
    );
  });

  it("the advice doubts clusterId again when the last connection to that ensemble has ended", () => {
    const settings = { sid: 1, members: HOME, vouched: false, clusterId: "source" };
    const state = initialState();
    const empty = viewOf(undefined, 1, HOME, { settings });
    step(state, empty, { type: "hello", peer: helloOf(viewOf("source", 3)), dialled: true });
    step(state, empty, { type: "hail", from: 3, clusterId: "source" });
    expect(actionsOf(whyNoBootstrap(state, empty))).not.toContain("unsetClusterId");
    step(state, empty, { type: "linkDown", sid: 3 });
    expect(actionsOf(whyNoBootstrap(state, empty))).toContain("unsetClusterId");
  });

  it("the advice tells an empty observer that the ensemble in its settings may be gone", () => {
    const settings = { sid: 4, members: HOME, vouched: false, clusterId: "source" };
    const actionsAs = (kind: Kind | undefined, missing: number[]) =>
      actionsOf(whyNoBootstrap(initialState(), viewOf(kind, 4, HOME, { settings, hasBegun: true, missing })));
    expect(actionsAs(undefined, [1])).toEqual(["wait", "unsetClusterId", "connect", "alignLines"]);
    expect(actionsAs(undefined, [])).toEqual(["wait", "unsetClusterId", "alignLines"]);
    expect(actionsAs("source", [1])).toEqual([]);
  });

  it("the advice tells a server without data to stop a second machine with a member's id, which would call it again", () => {
    const state = initialState();
    const own = stuck("restored", 1, { last: { index: 0, epoch: 0, counter: 0 } });
    step(state, own, { type: "hail", from: 3, clusterId: "restored" });
    step(state, own, { type: "meet", peer: helloOf(stuck("recovered", 3)) });
    expect(whyMissing(state, own)?.remedies).toMatchObject([{ action: "stopTwin", sid: 3 }, { action: "rejoin" }]);
    step(state, own, { type: "linkDown", sid: 3 });
    expect(actionsOf(whyMissing(state, own))).toEqual(["rejoin"]);
  });

  it("the advice reports a stranger or a clone that a wrong line leads to, and touches neither", () => {
    for (const other of ["stranger", "cloned", "recovered clone"] as const)
      expect(adviceOf(viewOf("source", 1), viewOf(other, 3))).toEqual({
        problem: expect.stringContaining(`Server 3 belongs to ensemble ${other}`),
        remedies: [{ action: "checkLines", servers: [3] }],
      });
  });

  it("the advice reports every ensemble at the members' addresses, and offers no recovery over them", () => {
    const advice = adviceOf(stuck("source", 1, { missing: [2, 3] }), viewOf("stranger", 2), viewOf("cloned", 3));
    expect(advice?.problem).toMatch(/Server 2 .* stranger.* serving clients\. Server 3 .* cloned.* serving clients/);
    expect(actionsOf(advice)).toEqual(["checkLines", "rejoin", "discard", "rejoin", "discard"]);
  });

  it("the advice reports a server with another id that answers at a member's address, and never stops for an answer", () => {
    const state = initialState();
    const grown = viewOf("stranger", 5, on("a", "b", "c", "", "e", "f", "g", "h"), { missing: [1, 2, 3] });
    const peer = { ...helloOf(grown), dialledSid: 3, isDialled: false };
    const at = (nowMs: number) => viewOf("source", 1, HOME, { nowMs });
    expect([0, 2000, 4000].some((ms) => stops(step(state, at(ms), { type: "meet", peer })))).toBe(false);
    expect(whyMissing(state, at(4000))?.problem).toMatch(/^The address of server 3 leads .* ensemble stranger/);
  });

  it("the advice names servers by the ids in their myid files", () => {
    const lines = membersIn([0, 1, 300].map((id) => `server.${id}=host${id}:2888:3888`).join("\n"));
    const [zero, one, large] = lines.map(({ sid }) => sid) as [number, number, number];
    const own = viewOf("source", one, lines, { serving: false, missing: [zero, large] });
    expect(adviceOf(own, viewOf("stranger", zero, lines))?.problem).toMatch(/^Server 0 .* to server 300\.$/);
  });

  it.each([
    { own: 1, other: 0 },
    { own: 1001, other: 1003 },
    { own: 200, other: 5 },
  ])("the advice names a server whose line is gone by the id that fits its own: %j", ({ own, other }) => {
    const view = viewOf("source", sidOf(own), membersIn(`server.${own}=a:2888:3888`));
    expect(idIn(view, sidOf(other))).toBe(other);
  });

  it("the advice tells an empty server to start over, once the server that had data is empty too", () => {
    const state = initialState();
    const empty = viewOf(undefined, 1);
    step(state, empty, { type: "hello", peer: helloOf(viewOf("source", 3)), dialled: true });
    step(state, empty, { type: "hail", from: 3, clusterId: "source" });
    expect(whyNoBootstrap(state, empty)?.problem).toContain("server 3 has the data");
    step(state, empty, { type: "hail", from: 3, clusterId: undefined });
    expect(textOf(whyNoBootstrap(state, empty) as Diagnosis)).toMatch(/is empty now.* To start over.*restart all/);
    expect(step(state, empty, { type: "tick" })).toEqual([{ type: "allowBootstrap", isAllowed: false }]);
  });

  it("the advice asks a replaced server to rejoin only if the successor waits for it", () => {
    const messageOf = (missing: number[]) =>
      new SupersededError("source", { fromSid: 1, clusterId: "new", isSuccessor: true, missing }, viewOf("source", 2))
        .message;
    expect(messageOf(HOME.map(addressHash))).toMatch(/To rejoin.*clusterId=new\..*zxid 0x6400000002.*clusterId=source/);
    expect(messageOf(on("x", "y", "z").map(addressHash))).not.toContain("To rejoin");
  });
});
