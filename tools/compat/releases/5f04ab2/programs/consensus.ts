/** @rookery/consensus, driven as its README says; and what it exports besides. */
import {
  type BootState,
  Core,
  type CoreConfig,
  compareVote,
  compareZxid,
  DEFAULT_LIMITS,
  type Effects,
  ENTRY,
  encodeEpochStart,
  type Founder,
  GENESIS,
  GENESIS_ROW,
  InvariantError,
  type Limits,
  Membership,
  type Message,
  matchPoint,
  type Promises,
  type Proposal,
  quorumSystemOf,
  type RoleState,
  rowOf,
  type Timeouts,
  type TraceEvent,
  timeoutsOf,
  zxidAt,
} from "@rookery/consensus";
import { check, done, equal, has, ok } from "../../support.js";

const members = [1, 2, 3].map((sid) => ({ sid, role: "participant" as const, weight: 1, group: 0 }));
const configuration = { version: { epoch: 0, counter: 0 }, members };
const chainOf = (previous: number, entry: { index: number }) => (previous * 31 + entry.index) >>> 0 || 1; // a checksum

function start(trace?: (event: TraceEvent) => void) {
  const shared: Omit<CoreConfig, "sid"> = {
    configuration,
    timeouts: timeoutsOf(2000, 10, 5),
    limits: DEFAULT_LIMITS,
    priority: 0,
    configHash: 1,
    chainOf,
    trace,
  };
  const cores = members.map(({ sid }) => {
    const promises: Promises = { acceptedEpoch: 0, acceptedLeader: 0, nonce: sid, founders: [], belongs: false };
    const boot: BootState = {
      promises,
      firstIndex: 1,
      last: GENESIS,
      applied: GENESIS,
      epochs: [],
      vouched: false,
      bootId: sid,
      jitterSeed: sid,
    };
    return { sid, core: new Core({ sid, ...shared }, boot, 0) };
  });
  for (const { sid, core } of cores) for (const other of members) if (other.sid !== sid) core.linkUp(0, other.sid);
  const run = (now = 0): boolean => {
    const taken = cores.map(({ sid, core }) => ({ sid, core, effects: core.takeEffects() as Effects | undefined }));
    for (const { sid, core, effects } of taken) {
      for (const { sequence } of effects?.stores ?? []) core.stored(now, sequence);
      for (const { to, message } of effects?.sends ?? [])
        cores[to - 1]?.core.receive(now, sid, message satisfies Message);
      if (effects?.deliverTo) core.applied(now, effects.deliverTo);
      for (const { cookie } of effects?.reads ?? []) answered.push(cookie);
    }
    return taken.some(({ effects }) => effects !== undefined);
  };
  const answered: number[] = [];
  return { cores, run, answered };
}

await check("the README's example", () => {
  const { cores, run } = start();
  while (run());
  const proposal: Proposal | undefined = cores[2]?.core.propose(0, new TextEncoder().encode("set /a"));
  equal(proposal?.accepted && proposal.entry.kind, ENTRY.transaction);
  while (run());
  equal(
    cores.map(({ sid, core }) => `${sid} ${core.role.role}, committed ${core.commit}`).join("; "),
    "1 following, committed 2; 2 following, committed 2; 3 leading, committed 2",
  );
});

await check("the other inputs, and what a core tells", () => {
  const traced: TraceEvent[] = [];
  const { cores, run, answered } = start((event) => traced.push(event));
  while (run());
  const [one, , three] = cores.map(({ core }) => core) as [Core, Core, Core];
  equal(one.propose(0, new Uint8Array()), { accepted: false, reason: "notLeader" } satisfies Proposal);
  one.readIndex(0, 7);
  while (run());
  equal(answered, [7]);
  const role: RoleState = three.role;
  has(role, { role: "leading", phase: "broadcast", epoch: 1, leader: 3, canServe: true, canPropose: true }, "role");
  has(three, { canPropose: true, durable: 1, belongs: true, missing: [], uncommittedBytes: 0 }, "core");
  equal(
    [
      three.epochs.length,
      three.entry(1)?.kind,
      three.last.index,
      three.promises.founders.length,
      three.learners.size,
      three.witnessed.size >= 0,
      traced.length > 0,
    ],
    [2, ENTRY.epochStart, 1, 3, 2, true, true],
  );
  ok(three.nextWakeup > 0, "nextWakeup is a time");
  for (const { core } of cores) {
    core.pause(2);
    core.resume(10, 2);
    core.tick(Math.min(1000, core.nextWakeup));
  }
  three.trimmed(1);
  three.transfer(1000, 1);
  for (let now = 1000; now < 9000 && one.role.role !== "leading"; now += 20) {
    for (const { core } of cores) if (core.nextWakeup <= now) core.tick(now);
    while (run(now));
  }
  equal(one.role.role, "leading", "the role after a transfer");
  one.linkDown(9000, 2);
  one.storageFailed(9000, "no disk");
  equal(one.takeEffects()?.fatal?.code, "storage");
});

await check("functions, limits and times", () => {
  const timeouts: Timeouts = timeoutsOf(2000, 10, 5);
  const limits: Limits = { ...DEFAULT_LIMITS, uncommittedEntries: 1 };
  // What they are may be tuned.
  ok(
    [...Object.values(timeouts), ...Object.values(limits)].every((value) => typeof value === "number" && value > 0),
    "times and limits are numbers above 0",
  );
  const quorum = quorumSystemOf(members);
  equal(
    [
      quorum.isQuorum((sid) => sid < 3),
      quorum.isQuorum((sid) => sid < 2),
      quorum.quorumIndex((sid) => sid),
      quorum.voters,
    ],
    [true, false, 2, [1, 2, 3]],
  );
  const membership = new Membership([configuration]);
  equal(
    [
      membership.isMember(3),
      membership.isVoter(4),
      membership.isQuorum(() => true),
      membership.quorumIndex(() => 5),
      membership.spec(1)?.weight,
      membership.voters,
      membership.members,
      membership.inForce.length,
    ],
    [true, false, true, 5, 1, [1, 2, 3], [1, 2, 3], 1],
  );
  const rows = [GENESIS_ROW, rowOf({ epoch: 1, index: 1, payload: encodeEpochStart(3) })];
  equal(
    [rows[1], matchPoint(rows, 5, rows, 3), zxidAt(rows, 2)],
    [{ epoch: 1, startIndex: 1, leader: 3 }, 3, { epoch: 1, counter: 1 }],
  );
  equal(
    [
      compareZxid({ epoch: 1, counter: 2 }, { epoch: 1, counter: 1 }) > 0,
      compareVote({ epoch: 1, counter: 1, priority: 0, sid: 1 }, { epoch: 1, counter: 1, priority: 0, sid: 2 }) < 0,
    ],
    [true, true],
  );
  equal([new InvariantError("x").name, (null as Founder | null) === null], ["InvariantError", true]);
});
done();
