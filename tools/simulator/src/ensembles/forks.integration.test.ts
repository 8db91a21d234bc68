import { describe, it } from "vitest";
import { has, linesOf, SETTLE_MS, simulate, withSeeds } from "../../test/ensembles.ts";
import { allServe, SERVERS, started } from "../background/ensemble.ts";
import type { Story, World } from "./world.ts";

/** The hosts of the copies of servers 2 and 3. */
const COPIES = [5, 6];

/** Stops the servers in order, so that their states have all that they have applied. */
function* stop(world: World, hosts: readonly number[]): Story {
  for (const host of hosts) void world.member(host)?.commits.commitNow();
  yield* world.wait(500);
  for (const host of hosts) world.process(host).crash("is stopped");
}

describe("a copy of two disks whose lines still lead to server 1 of production", () => {
  const CASES = [0, 100_000].flatMap((logEntriesKept) =>
    [1, 3].flatMap((starts) => [false, true].map((isKilled) => ({ logEntriesKept, starts, isKilled }))),
  );

  // kills mutation: marks-are-stored
  it.each(withSeeds(CASES))("replaces none of that server's writes: %j", ({ seed, logEntriesKept, starts, isKilled }) =>
    simulate(
      seed,
      function* (world) {
        yield* started(world, {});
        yield* world.write(1, "/old");
        yield* world.wait(2500);
        yield* stop(world, SERVERS);
        const disks = [2, 3].map((host) => world.process(host).copyDisk());
        for (const host of SERVERS) world.start(host);
        yield* allServe(world);
        for (const path of ["/production", "/later"]) yield* world.write(1, path);
        if (isKilled) for (const host of SERVERS) world.process(host).crash("is killed");
        else yield* stop(world, SERVERS);

        const lines = linesOf([1]).set(2, 5).set(3, 6);
        for (const [at, disk] of disks.entries())
          world.install(5 + at, { sid: 2 + at, lines, autoJoin: false }).restoreFrom(disk);
        for (let start = 0; start < starts; start++) {
          for (const host of COPIES) world.start(host);
          for (let write = 0; write < 8; write++) yield* world.write(5, `/staging-${start}-${write}`);
        }
        for (const host of COPIES) void world.member(host)?.commits.commitNow();
        yield* world.wait(500);
        world.invariants.set("I25", () => SERVERS.some(has(world, "/staging-0-0")) && "production has a copy's write");
        world.start(1);
        const why = () => world.member(1)?.leaderless.why ?? "";
        yield* world.until("I25", "server 1 reports the copy", SETTLE_MS, () => why().includes("leads a history"));
        for (const host of COPIES) world.process(host).crash("is stopped");
        for (const host of [2, 3]) world.start(host);
        yield* world.until("I26", "production has its write", SETTLE_MS, () =>
          SERVERS.every(has(world, "/production")),
        );
      },
      { logEntriesKept },
    ),
  );
});
