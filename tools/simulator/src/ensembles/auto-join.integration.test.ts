import { describe, it } from "vitest";
import {
  allVote,
  bootstraps,
  grown,
  hasMembers,
  othersThan,
  SETTLE_MS,
  simulate,
  stopped,
  WATCH_MS,
  withSeeds,
} from "../../test/ensembles.ts";
import { AUTO_LEAVE_MS } from "./world.ts";

describe("servers that came by autoJoin", () => {
  // kills mutation: leave-late, lines-stay
  it.each(withSeeds([true, false, true, false].map((autoJoin) => ({ autoJoin }))))(
    "leave by autoLeave, return with or without their disks, and stop no later ensemble: %j",
    ({ seed, autoJoin }) =>
      simulate(seed, function* (world) {
        const { chance } = world;
        const { id, initial, later, all } = yield* grown(world, [3, 5]);
        world.invariants.set("I20", () => othersThan(world, id, all));
        for (let rounds = 2; rounds > 0; rounds--) {
          const away = [chance.one(later), chance.one(all)];
          const present = all.filter((host) => !away.includes(host));
          const members = all.filter((host) => initial.includes(host) || !away.includes(host));
          for (const host of away) world.process(host).crash("is away");
          yield* world.wait(AUTO_LEAVE_MS / 2);
          world.check("L8", present.some((host) => !hasMembers(world, host, all)) && "a server is removed early");
          const areMembers = () => present.every((host) => world.serves(host) && hasMembers(world, host, members));
          yield* world.until("L8", `the members are ${members}`, 2 * AUTO_LEAVE_MS + SETTLE_MS, areMembers);
          yield* world.wait(WATCH_MS);
          world.check("L8", !areMembers() && "a server of the lines is removed");
          for (const host of away) {
            if (chance.happens(0.5)) world.process(host).renew();
          }
          for (const host of away) world.start(host);
          yield* allVote(world, all);
        }
        world.invariants.clear();
        for (const host of later) world.process(host).crash("is switched off");
        for (const host of initial) world.process(host).renew();
        for (const host of initial) world.start(host, { autoJoin, autocreate: true });
        yield* bootstraps(world, initial);
        world.invariants.set("I21", () => stopped(world, all));
        const leftover = chance.one(later);
        world.refusals.delete(leftover);
        world.start(leftover);
        yield* world.until("I22", "the old server is refused", SETTLE_MS, () => world.refusals.has(leftover));
        yield* world.wait(WATCH_MS);
      }),
  );
});
