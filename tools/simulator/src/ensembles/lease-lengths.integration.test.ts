import { CreateFlag, ErrorCode } from "@rookery/protocol/client";
import { describe, it } from "vitest";
import { SETTLE_MS, simulate, withSeeds } from "../../test/ensembles.ts";
import { Connection, create, exists } from "../background/connection.ts";
import { allServe, othersThan, started } from "../background/ensemble.ts";
import type { Story, World } from "./world.ts";

const SESSION_MS = 2000;
const SHORT = { electionTimeoutMs: 300 };
const LONG = { electionTimeoutMs: 12_000 };

function leaderAmong(world: World, hosts: readonly number[]): number | undefined {
  return hosts.find((host) => world.member(host)?.role.mode === "leader" && world.serves(host));
}

/** Takes a lock on this host and keeps asking there. From then on, nobody may lack it while its client trusts it. */
function* hold(world: World, host: number, timeoutMs = SESSION_MS): Story {
  const holder = yield* Connection.open(world, host, { timeoutMs });
  yield* holder.ask(create("/lock", CreateFlag.EPHEMERAL));
  yield* world.wait(200);
  let answeredUs = world.now;
  world.invariants.set("I14", () => {
    if (holder.state === "open") {
      holder.send(exists("/lock"), (code) => {
        if (code === ErrorCode.OK) answeredUs = world.now;
      });
    }
    const isTrusted = world.now < answeredUs + (2000 * timeoutMs) / 3;
    return isTrusted && isFree(world) && "the lock is free while its holder trusts it";
  });
}

function isFree(world: World): boolean {
  return [1, 2, 3].some((host) => world.has(host, ["/first"]) && !world.has(host, ["/lock"]));
}

function cutOff(world: World, host: number): void {
  world.links.cut([host], othersThan(host), false);
  world.links.cut(othersThan(host), [host], false);
}

describe("a session whose server is cut off while electionTimeout is changed", () => {
  const run = (seed: number, steps: (world: World) => Story) =>
    simulate(
      seed,
      function* (world) {
        yield* steps(world);
        yield* world.until("L2", "the lock is freed", 60_000, () => isFree(world));
      },
      {},
      LONG.electionTimeoutMs,
    );

  // kills mutation: logged-lease-counts, shorter-lease-waits
  it.each(withSeeds([{ elections: 1 }, { elections: 2 }]))(
    "outlasts the long lease of a leader, although all others have restarted with a short timeout: %j",
    ({ seed, elections }) =>
      run(seed, function* (world) {
        yield* started(world, LONG);
        yield* world.write(1, "/first");
        const old = leaderAmong(world, [1, 2, 3]) as number;
        yield* hold(world, old);
        cutOff(world, old);
        for (let left = elections; left > 0; left--) {
          for (const host of othersThan(old)) world.start(host, SHORT);
          yield* world.until(
            "L1",
            "the others elect",
            SETTLE_MS,
            () => leaderAmong(world, othersThan(old)) !== undefined,
          );
          yield* world.wait(500);
        }
      }),
  );

  // The old leader answers for 9 s, and its client trusts it for 12 s more. The shorter length is logged after 18 s.
  // kills mutation: inherited-lease-counts
  it.each(withSeeds([{}]))("outlasts its client's trust, also after the shorter lease is logged", ({ seed }) =>
    run(seed, function* (world) {
      yield* started(world, { electionTimeoutMs: 9000 });
      yield* world.write(1, "/first");
      const old = leaderAmong(world, [1, 2, 3]) as number;
      yield* hold(world, old, 18_000);
      cutOff(world, old);
      for (const host of othersThan(old)) world.start(host, SHORT);
    }),
  );

  // kills mutation: leader-shortens-lease
  it.each(withSeeds([{}]))("gets no longer lease from its server than the leader has logged", ({ seed }) =>
    run(seed, function* (world) {
      yield* started(world, SHORT);
      yield* world.write(1, "/first");
      const [follower = 0] = othersThan(leaderAmong(world, [1, 2, 3]) as number);
      world.start(follower, LONG);
      yield* allServe(world);
      yield* hold(world, follower);
      cutOff(world, follower);
      for (const host of othersThan(follower)) world.start(host);
    }),
  );
});
