import { describe, expect, it } from "vitest";
import { runStory } from "../ensembles/run.ts";
import type { Machine } from "./machine.ts";
import { Machines, PLAIN } from "./machines.ts";
import { rebuild, restoreOn } from "./recovery.ts";
import { followRemedies } from "./remedies.ts";
import { bootstrap, runOperator } from "./run.ts";

/** A run takes about a second, and far longer on a busy machine. */
const RUN_MS = 300_000;

describe("a random operator", { timeout: RUN_MS }, () => {
  it.each([
    [33, "an observer with data from before a failover is told to start empty"],
    [35, "restored data that restarts before its first election needs no quorum of its source"],
    [48, "an empty server with a wrong role in its own line asks for no recovery"],
    [5200375, "data that was restored on an observer asks for a vote"],
    [5200353, "an empty guest of a replaced ensemble asks to be emptied"],
    [5200606, "an empty server that has joined the successor does not stop for it"],
    [5200854, "a newcomer that was needed for a quorum names the recovery"],
    [5200929, "a server that was emptied is not named as a leftover any more"],
    [7300818, "a restored server learns of leftovers that do not call it"],
    [7300967, "a leader that is still paused does not pass for healthy"],
    [9400714, "a leftover at another address is not taken for the member with its id"],
    [215, "an observer whose lines name no voter gets the cluster id"],
    [153, "an empty server whose lines lack the leader asks for no recovery"],
    [812290200, "an empty member gets the leader's lines, although a stranger's advice goes round in circles"],
    [812290296, "the server with the newest data decides when the advice of the others goes round in circles"],
    [643170415, "a leftover guest without a log serves nothing"],
    [643170597, "a leftover stops, although it has not applied the removal of a member"],
    [643170911, "the remedy that discards a serving ensemble empties all its servers"],
    [612340100, "two recoveries with the same first epoch name each other"],
    [643170931, "of two recoveries, the one with the lower epoch stops before it serves"],
  ])("breaks no rule with seed %i: %s", async (seed) => {
    const { violation, counts } = await runOperator(seed, { isMild: true });
    expect(violation).toBeUndefined();
    expect(counts.writes).toBeGreaterThan(0);
  });

  it("recovers the remaining server of the source, if the only disk of a recovery is lost", async () => {
    const world = new Machines(1, undefined);
    const { violation } = await runStory(world, function* () {
      yield* bootstrap(world, 3);
      const [first, second, third] = world.production as [Machine, Machine, Machine];
      yield* world.write(second.host, "/after-the-backup");
      yield* world.wait(1000);
      for (const { host } of world.production) world.process(host).crash("is stopped");
      yield* rebuild(world, first, []);
      for (const machine of [first, third]) world.replaceDisk(machine);
      world.hasLostDisks = true;
      yield* followRemedies(world);
    });
    expect(violation).toBeUndefined();
    expect([1, 2, 3].filter((host) => world.has(host, ["/after-the-backup"]))).toEqual([1, 2, 3]);
  });

  // kills mutation: keep-serving-ensemble
  it("keeps the writes of the first recovery by following the remedy, after recovering two survivors", async () => {
    const world = new Machines(1, undefined);
    const { violation } = await runStory(world, function* () {
      yield* bootstrap(world, 3);
      const [first, second, third] = world.production as [Machine, Machine, Machine];
      for (const { host } of world.production) world.process(host).crash("is stopped");
      yield* rebuild(world, first, [first, third]);
      yield* world.write(first.host, "/between");
      yield* rebuild(world, second, []);
      yield* followRemedies(world);
    });
    expect(violation).toBeUndefined();
    expect([1, 2, 3].filter((host) => world.has(host, ["/first", "/between"]))).toEqual([1, 2, 3]);
  });

  it("keeps the newest data, if all three servers were recovered and all are obeyed at once", async () => {
    const world = new Machines(1, undefined, { firstId: 0, hasLogDirectory: true, isObedient: true });
    const { violation } = await runStory(world, function* () {
      yield* bootstrap(world, 3);
      const [first, second, third] = world.production as [Machine, Machine, Machine];
      world.process(third.host).crash("is stopped");
      yield* world.write(first.host, "/newest");
      for (const { host } of [first, second]) world.process(host).crash("is stopped");
      for (const machine of [first, second, third])
        yield* restoreOn(world, machine, world.process(machine.host).copyDisk(), { replaces: true });
      yield* followRemedies(world);
    });
    expect(violation).toBeUndefined();
    expect([1, 2, 3].filter((host) => world.has(host, ["/first", "/newest"]))).toEqual([1, 2, 3]);
  });

  // kills mutation: rejoin-with-restored
  it.each([
    { seed: 1, isObserver: false },
    { seed: 2, isObserver: true },
  ])("keeps one of two restores that only the empty servers can both see: %j", async ({ seed, isObserver }) => {
    const world = new Machines(seed, undefined, { ...PLAIN, isObedient: true });
    const { violation } = await runStory(world, function* () {
      yield* bootstrap(world, 3);
      const voters = world.production.slice(0, 3);
      const [loser, winner] = world.production.slice(3) as [Machine, Machine];
      for (const { host } of world.production) world.process(host).crash("is stopped");
      for (const machine of world.production) machine.file = machine.file.with("reconfigEnabled", "true");
      for (const machine of [loser, winner]) {
        const own = [machine.id];
        const ids = voters.map(({ id }) => id);
        machine.file = isObserver
          ? world.withLines(machine.file, ids, own)
          : world.withLines(machine.file, [...ids, ...own]);
        yield* restoreOn(world, machine, world.process(1).copyDisk());
      }
      for (const machine of voters) world.empty(machine, world.directories);
      // Each restore invites one empty server, which is too few for a quorum.
      for (const [at, machine] of [loser, winner].entries()) {
        const invited = voters[at] as Machine;
        for (const { host } of world.production) world.process(host).crash("is stopped");
        for (const one of [machine, invited]) world.restart(one);
        yield* world.until("L2", "the empty server joins", 5000, () => world.clusterId(invited.host) !== undefined);
        yield* world.wait(200);
      }
      for (const one of [loser, world.first]) world.restart(one);
      yield* world.wait(2000);
      const [remedy] = world.member(world.first.host)?.leaderless.diagnosis.remedies ?? [];
      expect(remedy).toMatchObject({ action: "rejoin", clusterId: world.clusterId(winner.host), along: loser.id });
      yield* followRemedies(world);
    });
    expect(violation).toBeUndefined();
    expect([1, 2, 3].filter((host) => world.has(host, ["/first"]))).toEqual([1, 2, 3]);
  });

  it("fails a run in which a remedy leaves the old log in dataLogDir", async () => {
    const world = new Machines(1, undefined, { ...PLAIN, hasLogDirectory: true });
    const { violation } = await runStory(world, function* () {
      yield* bootstrap(world, 1);
      world.emptyAsAdvised(world.first, { action: "replaceDisk" });
      // The text of this remedy names only the data directory.
      world.emptyAsAdvised(world.first, { action: "vouch" });
    });
    expect(violation?.message).toContain("the remedy vouch empties only [data directory]");
  });

  // kills mutation: called-server-gets-snapshot
  it("corrects a misspelt line that keeps the only machine with an id out, after a recovery", async () => {
    const world = new Machines(1, undefined, { ...PLAIN, firstId: 0 });
    const { violation } = await runStory(world, function* () {
      yield* bootstrap(world, 3);
      const [first, second, third] = world.production as [Machine, Machine, Machine];
      for (const { host } of world.production) world.process(host).crash("is stopped");
      for (const machine of [first, second]) machine.file = machine.file.withServer(third.id, world.newAddress(0));
      yield* rebuild(world, first, [first, second, third]);
      yield* world.wait(3000);
      expect(world.member(third.host)?.leaderless.diagnosis.remedies).toEqual([{ action: "stopTwin", sid: 2 }]);
      yield* followRemedies(world);
    });
    expect(violation).toBeUndefined();
    expect(world.has(3, ["/first"])).toBe(true);
  });

  it.each([2, 3, 5])("grows one server to %i by the remedies, without a recovery", async (size) => {
    const world = new Machines(1, undefined, { ...PLAIN, firstId: 0 });
    const machines = world.production.slice(0, size);
    const { violation, counts } = await runStory(world, function* () {
      yield* bootstrap(world, 1, "none");
      const ids = machines.map(({ id }) => id);
      for (const machine of machines) {
        machine.file = world.withLines(machine.file, ids);
        world.restart(machine);
      }
      yield* world.wait(2000);
      const remedies = [{ action: "vouchFor", servers: ids.slice(1), linesOf: 0 }];
      expect(world.member(world.first.host)?.leaderless.diagnosis.remedies).toEqual(remedies);
      yield* followRemedies(world);
    });
    expect(violation).toBeUndefined();
    expect(counts.restores).toBe(0);
    expect(machines.filter(({ host }) => world.votes(host) && world.has(host, ["/first"]))).toEqual(machines);
  });

  it("does the same in two runs of one seed", async () => {
    expect(await runOperator(7)).toEqual(await runOperator(7));
  });
});
