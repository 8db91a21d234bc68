import { describe, it } from "vitest";
import {
  allVote,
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
import { restoredCopy } from "./backups.ts";
import { HOSTS } from "./world.ts";

/** The id of a disk to which a backup is restored. */
const RESTORED_DISK = 7;

describe("an ensemble that meets foreign servers", () => {
  it.each(withSeeds([{}, {}]))(
    "goes on when one with the same host names in another namespace gets an address of it: %j",
    ({ seed }) =>
      simulate(seed, function* (world) {
        const { chance, links } = world;
        const { initial, later, all } = yield* grown(world, [3, 5]);
        const namespace = all.length;
        const neighbours = initial.map((sid) => sid + namespace);
        for (const sid of initial) world.start(sid + namespace, { sid, lines: linesOf(initial), namespace });
        yield* bootstraps(world, neighbours);
        world.invariants.set("I21", () => stopped(world, [...all, ...neighbours]));
        const gone = chance.one(initial);
        world.process(gone).crash("is deleted");
        world.reusedAddresses.set(gone, gone + namespace);
        const isRefused = (host: number) => /belongs to ensemble/.test(world.refusals.get(host) ?? "");
        yield* world.until("I22", "the calls are refused", SETTLE_MS, () => later.every(isRefused));
        yield* world.wait(WATCH_MS);
        world.reusedAddresses.clear();
        links.heal();
        world.start(gone);
        yield* allVote(world, all);
        yield* world.write(gone + namespace, "/goes-on");
      }),
  );

  // kills mutation: join-own-ensemble
  it.each(withSeeds([3, 1, 3, 1].map((initialCount) => ({ initialCount }))))(
    "keeps an emptied server that a wrong line of another ensemble leads to: %j",
    ({ seed, initialCount }) =>
      simulate(seed, function* (world) {
        const { chance, links } = world;
        const ensemble = yield* grown(world, [initialCount, 3]);
        const { id, initial, all } = ensemble;
        // A server whose lines name nobody else has only itself to compare.
        const victim = chance.one(initial.length === 1 ? ensemble.later : initial);
        const foreign = [HOSTS - 2, HOSTS - 1];
        const lines = linesOf(foreign).set(victim, HOSTS);
        for (const [sid, host] of lines) world.start(host, { sid, lines });
        yield* bootstraps(world, [...foreign, HOSTS]);
        world.process(HOSTS).crash("is gone for good");
        world.invariants.set("I21", () => stopped(world, [...all, ...foreign]));
        world.invariants.set("I22", () => othersThan(world, id, all));
        for (const host of foreign) world.start(host, { lines: linesOf([...foreign, victim]) });
        yield* world.write(HOSTS - 1, "/foreign");
        yield* world.wait(MEET_MS);
        world.process(victim).renew();
        links.cut([victim], all, true);
        world.start(victim, chance.happens(0.3) ? { clusterId: id } : {});
        yield* world.wait(WATCH_MS);
        links.heal();
        yield* recovers(world, { ...ensemble, survives: true });
      }),
  );

  it.each(withSeeds([{ stray: 1 }, { stray: 2 }, { stray: 3 }]))(
    "refuses a disk of its predecessor, and a restored backup under a new id: %j",
    ({ seed, stray }) =>
      simulate(seed, function* (world) {
        const { all } = yield* grown(world, [3, 3]);
        const others = all.filter((host) => host !== stray);
        const disk = world.process(stray).copyDisk();
        for (const host of all) world.process(host).renew();
        for (const host of all) world.start(host);
        yield* bootstraps(world, all);
        yield* world.write(stray, "/new");
        world.invariants.set("I21", () => stopped(world, all));
        world.process(stray).putBack(disk, false);
        world.start(stray);
        yield* world.wait(WATCH_MS);
        world.check("I22", world.serves(stray) && "the old disk takes part");
        yield* world.write(others[0] as number, "/goes-on");
        const source = world.process(others[0] as number);
        source.restart(MEET_MS);
        yield* world.until("L1", "a server stops", SETTLE_MS, () => source.state === "down");
        const backup = yield* world.command(restoredCopy(source.copyDisk(), HOSTS, RESTORED_DISK, { isClone: true }));
        world.start(HOSTS, { sid: HOSTS, lines: linesOf([...all, HOSTS]) }).restoreFrom(backup);
        world.start(HOSTS);
        yield* world.until("I22", "the restored server is refused", SETTLE_MS, () => world.refusals.has(HOSTS));
        yield* world.wait(MEET_MS);
      }),
  );

  // kills mutation: refuse-duplicate, duplicate-waits
  it.each(withSeeds([3, 4].flatMap((count) => [false, true].map((isVouched) => ({ count, isVouched })))))(
    "gives the vote to a second process with an id only when the first is gone: %j",
    ({ seed, count, isVouched }) =>
      simulate(seed, function* (world) {
        const { chance, links } = world;
        const { initial, all } = yield* grown(world, [3, count]);
        const original = chance.one(initial);
        const others = all.filter((host) => host !== original);
        const duplicate = HOSTS;
        world.invariants.set("I23", () => world.serves(duplicate) && `a second server ${original} takes part`);
        const process = world.start(duplicate, { sid: original, lines: linesOf(initial).set(original, duplicate) });
        if (isVouched) {
          process.vouched = true;
          world.start(duplicate);
        }
        yield* world.until("I23", "both ends log the refusal", MEET_MS, () =>
          [duplicate, ...initial.filter((host) => host !== original)].every((host) =>
            /another process/.test(world.refusals.get(host) ?? ""),
          ),
        );
        for (let faults = chance.between(1, 3); faults > 0; faults--) {
          const host = chance.happens(0.7) ? original : chance.one(others);
          if (chance.happens(0.5)) world.process(host).crash("is killed");
          else {
            for (const other of all) links.flap(host, other, chance.between(1, 1_500_000));
          }
          yield* world.wait(chance.between(1, 1500));
          world.process(host).start();
          yield* world.until("I23", "all keep their votes", SETTLE_MS, () => all.every((each) => world.votes(each)));
          yield* world.wait(MEET_MS);
        }
        world.invariants.clear();
        world.process(original).crash("is gone for good");
        yield* world.until("L7", "the duplicate gets the vote", 10_000 + SETTLE_MS, () => world.votes(duplicate));
        yield* world.until("L2", "it has the data", SETTLE_MS, () => has(world, "/data")(duplicate));
      }),
  );
});
