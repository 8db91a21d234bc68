import { ErrorCode } from "@rookery/protocol/client";
import { describe, it } from "vitest";
import {
  bootstraps,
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
import { askForMembers } from "../members/operator.ts";
import { HOSTS } from "./world.ts";

/** How many servers the lines name, and how many there are after `autoJoin`. */
const SIZES = [
  [1, 2],
  [1, 3],
  [3, 5],
  [3, 7],
] as const;

describe("the servers of the lines, when all of them return with empty disks", () => {
  // kills mutation: auto-join-needs-permit, bootstrap-permit, listen-before-bootstrap, given-id-never-bootstraps
  it.each(withSeeds(["defaults", "clusterId", "call"].flatMap((guard) => SIZES.map((size) => ({ guard, size })))))(
    "bootstrap nothing without a permit, nor with one if they have a clusterId or a server with data calls: %j",
    ({ seed, guard, size }) =>
      simulate(seed, function* (world) {
        const { chance, links } = world;
        const ensemble = yield* grown(world, size);
        const { id, initial, later, all } = ensemble;
        world.invariants.set("I20", () => othersThan(world, id, all));
        for (const host of initial) {
          world.process(host).renew();
          world.process(host).vouched = guard !== "defaults";
        }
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

  // kills mutation: refuse-other-cluster
  it.each(withSeeds(SIZES.map((size) => ({ size }))))(
    "bootstrap with a false permit behind a partition, and the two ensembles then refuse each other: %j",
    ({ seed, size }) =>
      simulate(seed, function* (world) {
        const { links } = world;
        const ensemble = yield* grown(world, size);
        const { id, initial, later, all, survives } = ensemble;
        const bystander = HOSTS;
        for (const host of initial) world.process(host).renew();
        links.cut([...initial, bystander], later, true);
        for (const host of initial) world.start(host);
        world.start(bystander, { sid: bystander, lines: linesOf([...initial, bystander]), clusterId: id });
        world.invariants.set("I22", () => othersThan(world, id, [bystander, ...later]));
        world.invariants.set("I21", () => stopped(world, all));
        yield* bootstraps(world, initial);
        world.process(bystander).crash("is stopped");
        links.heal();
        const isReported = (host: number) =>
          world.member(host)?.identity?.whyMissing?.problem.includes(`leads to ensemble ${world.clusterId(1)}`);
        yield* world.until("I22", "the older ensemble reports the younger", SETTLE_MS, () => later.every(isReported));
        yield* world.write(1, "/younger");
        if (survives) yield* world.write(later[0] as number, "/older");
        world.check("I25", later.some(has(world, "/younger")) && "the ensembles have mixed");
        for (const host of initial) world.process(host).renew();
        for (const host of initial) world.start(host, { clusterId: id });
        yield* recovers(world, ensemble);
      }),
  );
});

describe("a reconfig from one server to three", () => {
  // kills mutation: reconfig-keeps-lines-a-quorum
  it.each(withSeeds([{ autocreate: true }, { autocreate: false }]))(
    "is refused if that server would bootstrap alone when it is emptied: %j",
    ({ seed, autocreate }) =>
      simulate(seed, function* (world) {
        const settings = { autoJoin: false, options: { reconfigEnabled: true, skipAcl: true } };
        world.start(1, { ...settings, sid: 1, lines: linesOf([1]), autocreate });
        yield* bootstraps(world, [1]);
        yield* world.write(1, "/data");
        for (const sid of [2, 3]) world.start(sid, { ...settings, sid, lines: linesOf([1, 2, 3]) });
        yield* world.until("L2", "the new servers follow", SETTLE_MS, () => [2, 3].every(has(world, "/data")));
        const lines = [1, 2, 3].map((sid) => `server.${sid}=host${sid}:2888:3888;2181`).join();
        const codes: (number | undefined)[] = [];
        askForMembers(
          lines,
          (end) => world.dial(1, end),
          (code) => codes.push(code),
        );
        yield* world.until("L6", "the reconfig is answered", SETTLE_MS, () => codes.length > 0);
        world.check("I20", codes[0] !== (autocreate ? ErrorCode.BADARGUMENTS : ErrorCode.OK) && `it gets ${codes}`);
      }),
  );
});
