import { FORMAT } from "@rookery/protocol/peer";
import { describe, it } from "vitest";
import { bootstraps, has, linesOf, MEET_MS, SETTLE_MS, simulate, withSeeds } from "../../test/ensembles.ts";
import { FORMAT_BEFORE, ROLLBACK_WINDOW_MS, type Story } from "./world.ts";

describe("an ensemble that is upgraded, rolled back and upgraded again, while disks are replaced", () => {
  // kills mutation: interrupt-window, running-time
  it.each(withSeeds([1, 2, 3].flatMap((rollbacks) => [false, true].map((clocksJump) => ({ rollbacks, clocksJump })))))(
    "changes its format a full rollback window after the last upgrade: %j",
    ({ seed, rollbacks, clocksJump }) =>
      simulate(seed, function* (world) {
        const { chance } = world;
        const all = [1, 2, 3];
        const areVoters = () => all.every((host) => world.votes(host));
        const formats = () => all.flatMap((host) => world.member(host)?.formats.inUse ?? []);
        let opensUs = Number.POSITIVE_INFINITY;
        function* roll(hosts: readonly number[], isOldRelease: boolean): Story {
          for (const host of hosts) {
            opensUs = isOldRelease ? Number.POSITIVE_INFINITY : world.now;
            world.start(host, { isOldRelease });
            yield* world.until("L1", `host ${host} votes with another release`, SETTLE_MS, areVoters);
            // A server looks at its peers' releases once per check. No real process is replaced sooner than that.
            yield* world.wait(world.member(host)?.base.checkMs ?? 0);
          }
        }
        function* replaceDisk(): Story {
          const process = world.process(chance.one(all));
          process.renew();
          process.vouched = true;
          process.start();
          yield* world.until("L7", "the new disk votes", SETTLE_MS, areVoters);
          process.vouched = false;
        }
        for (const sid of all) world.start(sid, { sid, lines: linesOf(all), autoJoin: false, isOldRelease: true });
        yield* bootstraps(world, all);
        yield* world.write(1, "/data");
        world.invariants.set("I24", () => {
          // The clocks of servers run a little faster or slower.
          const isOpen = world.now < opensUs + 1000 * (ROLLBACK_WINDOW_MS - 10);
          return isOpen && formats().some((format) => format > FORMAT_BEFORE) && "the rollback window has closed early";
        });
        yield* roll(all, false);
        yield* world.wait(chance.between(1, ROLLBACK_WINDOW_MS / 2));
        const rolledBack = chance.some(all, rollbacks);
        yield* roll(rolledBack, true);
        yield* world.wait(chance.between(MEET_MS, ROLLBACK_WINDOW_MS));
        for (let disks = chance.below(3); disks > 0; disks--) yield* replaceDisk();
        yield* roll(rolledBack, false);
        yield* world.wait(MEET_MS);
        if (clocksJump) {
          for (const host of all) world.process(host).jumpClock(10 * ROLLBACK_WINDOW_MS);
        }
        if (chance.happens(0.5)) yield* replaceDisk();
        const isUpgraded = () => areVoters() && formats().every((format) => format === FORMAT);
        yield* world.until("L9", "the format changes", 2 * ROLLBACK_WINDOW_MS + SETTLE_MS, isUpgraded);
        yield* world.write(chance.one(all), "/upgraded");
        for (const host of all) world.start(host);
        yield* world.until("L2", "all have the data", SETTLE_MS, () => all.every(has(world, "/data")) && areVoters());
      }),
  );
});
