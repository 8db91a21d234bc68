import { describe, expect, it } from "vitest";
import { runStory } from "../ensembles/run.ts";
import type { Machine } from "./machine.ts";
import { Machines, PLAIN } from "./machines.ts";
import { rebuild } from "./recovery.ts";
import { followRemedies } from "./remedies.ts";
import { bootstrap, runOperator } from "./run.ts";

/** A run takes about a second, and far longer on a busy machine. */
const RUN_MS = 300_000;

describe("a random operator", { timeout: RUN_MS }, () => {
  it("keeps the later of two recoveries by following the remedies, and stops neither", async () => {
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
    expect([1, 2, 3].filter((host) => world.has(host, ["/first"]))).toEqual([1, 2, 3]);
  });

  // kills mutation: replaced-stops, pass-rival-on, leftover-calls, record-source
  it("stops all replaced servers when one of them calls the recovery, although they have a clusterId", async () => {
    const world = new Machines(1, undefined);
    const { violation } = await runStory(world, function* () {
      yield* bootstrap(world, 3, "none");
      const [first, second, third] = world.production as [Machine, Machine, Machine];
      for (const machine of [second, third]) machine.clusterId = world.checker.clusterId;
      for (const { host } of world.production) world.process(host).crash("is stopped");
      first.file = world.withLines(first.file, [first.id]);
      for (const machine of [second, third]) world.restart(machine);
      yield* world.write(second.host, "/old-site");
      world.links.cut([third.host], [first.host], true);
      yield* rebuild(world, first, []);
      const haveStopped = () => [second, third].every(({ exitRemedies }) => exitRemedies !== undefined);
      yield* world.until("I21", "the old servers stop", 5000, haveStopped);
    });
    expect(violation).toBeUndefined();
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
