/**
 * A server gets a snapshot over a link that is only a little faster than the writes, or slower. The leader must keep
 * the log for a receiver that gains on it, however long that takes, and must not keep it for one that does not.
 */
import type { Member } from "@rookery/server/internal";
import type { Story, World } from "../ensembles/world.ts";
import type { ProcessPlan } from "../members/process.ts";
import { allServe, othersThan, SERVERS, SETTLE_MS, started } from "./ensemble.ts";

const RULE = "slow-receiver";
/**
 * The log covers ten seconds of the narrow link, and what is in flight crosses that link well within an election
 * timeout.
 */
export const SLOW_RECEIVER_PLAN: Partial<ProcessPlan> = {
  logEntriesKept: 60,
  limits: { appendBytes: 2000, windowBytes: 4000, tailEntries: 4 },
  bounds: { snapshotChunkBytes: 2000 },
};
const NAME_BYTES = 1500;
/** The link carries about two writes a second. */
const BYTES_PER_MS = 4;
/** Before the snapshot, and during it. A receiver that gains needs about two minutes for those. */
const WRITES = { before: 40, during: 70 };
const CATCH_UP_MS = 400_000;
/** The leader waits two minutes, and 20 s more for each check at which the receiver happens to have gained. */
const GIVE_UP_MS = 360_000;

export function* slowReceiver(world: World): Story {
  const { chance, links } = world;
  yield* started(world, {});
  const leader = SERVERS.find((one) => world.member(one)?.role.mode === "leader") as number;
  const member = world.member(leader) as Member;
  const { log } = member.base.engine;
  const { metrics } = member.base.stats;
  const host = chance.one(othersThan(leader));
  const match = () => member.replication.core.learners.get(host)?.match ?? 0;
  let writes = 0;
  function* write(count: number): Story {
    for (let left = count; left > 0; left--) yield* world.write(leader, `/${writes++}`.padEnd(NAME_BYTES, "x"));
  }

  world.process(host).crash("is killed");
  yield* write(WRITES.before);
  yield* world.until("L2", "the leader trims its log", SETTLE_MS, () => log.firstIndex > WRITES.before);
  links.narrow(leader, host, BYTES_PER_MS, 2000 * CATCH_UP_MS);
  world.process(host).start();
  yield* world.until("L2", `host ${host} is sent a snapshot`, SETTLE_MS, () => metrics.snap_count > 0);
  yield* world.wait(500);
  yield* write(WRITES.during);
  yield* world.until("L2", `host ${host} installs the snapshot`, CATCH_UP_MS, () => match() > WRITES.before);

  // The writes are paced by what the receiver acknowledges, so that their share of its link is exact.
  const share = chance.one([0.75, 0.8, 0.85, 1.2]);
  const begin = { us: world.now, last: log.last.index, match: match(), snapshots: metrics.snap_count };
  const limitMs = share < 1 ? CATCH_UP_MS : GIVE_UP_MS;
  while (metrics.snap_count === begin.snapshots && match() < log.last.index) {
    const isLate = world.now - begin.us > 1000 * limitMs;
    world.check(RULE, isLate && `the leader still keeps its log for host ${host}, at ${share} of whose rate it writes`);
    if (log.last.index - begin.last < share * (match() - begin.match)) yield* write(1);
    else yield;
  }
  if (share < 1) {
    const hasLostLog = metrics.snap_count > begin.snapshots;
    world.check(RULE, hasLostLog && `host ${host} gained on the log, and gets another snapshot`);
  }
  links.heal();
  yield* allServe(world);
}
