import { describe, it } from "vitest";
import {
  bootstraps,
  CONFIRM_MS,
  type Ensemble,
  grown,
  has,
  linesOf,
  MEET_MS,
  othersThan,
  recovers,
  SETTLE_MS,
  simulate,
  stopped,
  WATCH_MS,
  withSeeds,
} from "../../test/ensembles.ts";
import { HOSTS, type Story, type World } from "./world.ts";

/** How many servers the lines name, and how many there are after `autoJoin`. */
const SIZES = [
  [1, 2],
  [1, 3],
  [3, 5],
  [3, 7],
] as const;

describe("the servers of the lines, when all of them return with empty disks", () => {
  // kills mutation: bootstrap-permit, listen-before-bootstrap, bootstrap-beside-data, given-id-never-bootstraps
  it.each(withSeeds(["permit", "clusterId", "call"].flatMap((guard) => SIZES.map((size) => ({ guard, size })))))(
    "bootstrap nothing if a setting forbids it, or a server with data calls: %j",
    ({ seed, guard, size }) =>
      simulate(seed, function* (world) {
        const { chance, links } = world;
        const ensemble = yield* grown(world, guard === "permit", size);
        const { id, initial, later, all } = ensemble;
        world.invariants.set("I20", () => othersThan(world, id, all));
        for (const host of initial) world.process(host).renew();
        // A server that has not served since its start invites nobody.
        if (chance.happens(0.5)) {
          for (const host of later) world.start(host);
        }
        if (guard !== "call") links.cut(initial, later, true);
        // The others call again after a pause, which a new process does not cut short.
        else {
          for (const a of initial) {
            for (const b of later) links.flap(a, b, chance.between(1, 800_000));
          }
        }
        for (const host of initial) world.start(host, guard === "clusterId" ? { clusterId: id } : {});
        yield* world.wait(WATCH_MS);
        links.heal();
        yield* world.wait(MEET_MS);
        // The bootstrap job runs a second time.
        for (const host of initial) world.member(host)?.identity?.permit();
        yield* recovers(world, ensemble);
      }),
  );

  // kills mutation: disconnect-other-cluster, refuse-other-cluster, younger-stops, pass-rival-on, one-call-stops-nobody, leftovers-stop-nobody
  it.each(
    withSeeds([
      ...[false, true].flatMap((isDeliberate) => SIZES.map((size) => ({ isDeliberate, size, reachesOne: false }))),
      { isDeliberate: false, size: [3, 7] as const, reachesOne: true },
    ]),
  )(
    "bootstrap behind a partition, and then stop if the older ensemble has a quorum: %j",
    ({ seed, isDeliberate, size, reachesOne }) =>
      simulate(seed, function* (world) {
        const { chance, links } = world;
        const ensemble = yield* grown(world, isDeliberate, size);
        const { id, initial, later, survives } = ensemble;
        const bystander = HOSTS;
        for (const host of initial) world.process(host).renew();
        links.cut([...initial, bystander], later, true);
        for (const host of initial) world.start(host);
        world.start(bystander, { sid: bystander, lines: linesOf([...initial, bystander]), clusterId: id });
        world.invariants.set("I22", () => othersThan(world, id, [bystander]));
        yield* bootstraps(world, initial);
        yield* world.write(1, "/younger");
        if (survives) yield* world.write(later[0] as number, "/older");
        world.invariants.set("I21", () => stopped(world, later));
        if (survives) yield* cutOffServerCalls(world, ensemble);
        // One server is enough to stop the whole ensemble. So is one caller.
        const callers = chance.happens(0.3) ? [chance.one(later)] : later;
        links.endCut(reachesOne || chance.happens(0.5) ? [chance.one(initial)] : initial, callers);
        if (!survives) {
          yield* world.wait(WATCH_MS);
          world.check("I21", stopped(world, initial));
          yield* world.write(1, "/goes-on");
          return;
        }
        const limitMs = callers.length > 1 ? MEET_MS : CONFIRM_MS;
        yield* world.until("I21", "the younger stops", limitMs, () =>
          initial.every((host) => world.superseded.has(host)),
        );
        // The operator looks at the younger ensemble's data, with the older one out of reach.
        world.process(bystander).crash("is stopped");
        links.cut(initial, later, true);
        for (const host of initial) world.start(host);
        yield* world.until("I21", "the younger has its data", SETTLE_MS, () => initial.every(has(world, "/younger")));
        for (const host of initial) world.process(host).renew();
        links.heal();
        for (const host of initial) world.start(host, { clusterId: id });
        yield* recovers(world, ensemble);
      }),
  );
});

/** A server of the older ensemble loses its quorum, and reaches the younger one before it has noticed that. */
function* cutOffServerCalls(world: World, { initial, later }: Ensemble): Story {
  const { links } = world;
  const caller = later.find((host) => world.member(host)?.role.mode === "follower") as number;
  const rest = later.filter((host) => host !== caller);
  links.cut([caller], rest, false);
  links.cut(rest, [caller], false);
  links.endCut(initial, [caller]);
  yield* world.wait(WATCH_MS);
  world.check("I21", stopped(world, initial));
  links.cut(initial, [caller], true);
  links.endCut([caller], rest);
  links.endCut(rest, [caller]);
  for (const host of rest) links.flap(caller, host, 0);
  // The younger ensemble forgets the call.
  yield* world.wait(10_000);
  yield* world.write(caller, "/together");
}
