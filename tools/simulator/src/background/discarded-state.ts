/**
 * A follower's disk cannot hold the leader's snapshot beside its own outdated state. It discards its own, restarts, and
 * fetches one.
 */
import type { Story, World } from "../ensembles/world.ts";
import { allServe, othersThan, SERVERS, SETTLE_MS, started } from "./ensemble.ts";

const RULE = "discarded-state";

export function* discardedState(world: World): Story {
  const { chance } = world;
  yield* started(world, {});
  const host = chance.one(SERVERS);
  const others = othersThan(host);
  const follower = world.process(host);
  const paths = Array.from({ length: chance.between(4, 10) }, (_, at) => `/node-${at}`);
  for (const path of paths.slice(0, 2)) yield* world.write(host, path);
  yield* trimLogs(world, SERVERS);
  const promised = world.member(host)?.replication.core.promises;
  follower.crash("is killed");
  for (const path of paths.slice(2)) yield* world.write(chance.one(others), path);
  yield* trimLogs(world, others);
  follower.holdsOneState = true;
  follower.start();
  world.onDiscarded = () => disturbFetch(world, host);
  yield* world.until(RULE, `host ${host} discards its state`, SETTLE_MS, () => world.counts.discarded > 0);
  yield* world.wait(500);
  yield* world.until(RULE, `host ${host} fetches a state`, SETTLE_MS, () => !follower.lacksState);
  yield* allServe(world);
  const { nonce, acceptedEpoch = 0 } = world.member(host)?.replication.core.promises ?? {};
  const isSame = nonce === promised?.nonce && acceptedEpoch >= (promised?.acceptedEpoch ?? 0);
  world.check(RULE, !isSame && `host ${host} has lost its disk id or its promise`);
  // The next write needs the vote of the server.
  world.process(chance.one(others)).crash("is killed");
  yield* world.write(host, "/after");
  const missing = paths.find((path) => world.member(host)?.base.tree.find(path) === undefined);
  world.check(RULE, missing !== undefined && `host ${host} lacks ${missing}`);
}

/** The server starts without a state. Its power, that of the others and its links fail during the first transfers. */
function disturbFetch(world: World, host: number): void {
  const { chance, links } = world;
  const others = othersThan(host);
  const faults = [
    () => world.start(host),
    () => world.start(chance.one(others)),
    () => links.reset(host, chance.one(others), "bulk"),
    () => links.flap(host, chance.one(others), chance.below(100_000)),
  ];
  for (let left = chance.below(4); left > 0; left--) world.after(chance.around(20_000), chance.one(faults));
}

/** Commits the state on these hosts, so that their logs are trimmed. */
function* trimLogs(world: World, hosts: readonly number[]): Story {
  const logOf = (host: number) => world.process(host).engine?.log;
  yield* world.until("L2", `hosts ${hosts} trim their logs`, SETTLE_MS, () => {
    world.touch();
    for (const host of hosts) void world.member(host)?.commits.commitNow();
    const lastIndex = Math.max(...hosts.map((host) => logOf(host)?.last.index ?? 0));
    return hosts.every((host) => (logOf(host)?.firstIndex ?? 0) >= lastIndex);
  });
}
