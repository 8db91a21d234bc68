/** A server with read-only mode catches up over a narrow link. No client may read the state that it is leaving. */
import { ErrorCode } from "@rookery/protocol/client";
import type { Story, World } from "../ensembles/world.ts";
import { Connection, exists } from "./connection.ts";
import { allServe, isolate, othersThan, SERVERS, started } from "./ensemble.ts";

const RULE = "read-only";
/** Longer than a server waits before it enters read-only mode. */
const ALONE_MS = 3000;
/** The missed writes take several seconds on the narrow link, and each of them far less than an election timeout. */
const MISSED = { writes: 60, nameBytes: 400, bytesPerMs: 6 };
const CATCH_UP_MS = 30_000;
/** The missed writes come in several appends, so that a server can have some of them. */
export const SLOW_CATCH_UP_PLAN = { limits: { appendBytes: 2000 } };

export function* slowCatchUp(world: World): Story {
  const { chance, links } = world;
  yield* started(world, { readOnly: true, localSessions: true });
  const host = chance.one(SERVERS);
  const others = othersThan(host);
  yield* world.write(host, "/first");
  // A server applies its log only under a leader, so without a state commit it restarts with an empty tree.
  const disk = chance.one(["replaced", "only a log", "a state"] as const);
  if (disk === "a state") {
    void world.member(host)?.commits.commitNow();
    yield* world.wait(500);
  }
  if (disk === "replaced") world.process(host).renew();
  else world.process(host).crash("is killed");
  for (let at = 0; at < MISSED.writes; at++)
    yield* world.write(chance.one(others), `/${at}`.padEnd(MISSED.nameBytes, "x"));
  yield* world.write(chance.one(others), "/last");

  if (chance.happens(0.5)) {
    isolate(world, host);
    world.process(host).start();
    yield* world.wait(ALONE_MS);
    if (disk !== "a state") yield* findsOrIsRefused(world, host, "/first");
    else world.check(RULE, !world.serves(host) && `host ${host} has data and no quorum, and serves no reads`);
    links.heal();
  }
  for (const other of others) links.narrow(other, host, MISSED.bytesPerMs, 1000 * CATCH_UP_MS);
  world.process(host).start();
  const knowsLeader = () => (world.member(host)?.replication.role.leader ?? 0) !== 0;
  yield* world.until("L2", `host ${host} finds the leader`, CATCH_UP_MS, knowsLeader);
  if (disk === "replaced" && chance.happens(0.5)) yield* restartHalfway(world, host);
  const endUs = world.now + 1000 * CATCH_UP_MS;
  while (world.member(host)?.role.hasLeader !== true && world.now < endUs) {
    yield* findsOrIsRefused(world, host, "/last");
    yield* world.wait(200);
  }
  links.heal();
  yield* allServe(world);
}

/** The new disk has stored the first of the missed writes when its server restarts without a quorum. */
function* restartHalfway(world: World, host: number): Story {
  yield* world.until("L2", `host ${host} gets its first write`, CATCH_UP_MS, () => {
    const tree = world.member(host)?.base.tree;
    return tree?.busy === false && tree.find("/first") !== undefined;
  });
  void world.member(host)?.commits.commitNow();
  yield* world.wait(200);
  world.process(host).crash("is killed");
  isolate(world, host);
  world.process(host).start();
  yield* world.wait(ALONE_MS);
  yield* findsOrIsRefused(world, host, "/last");
  world.links.heal();
}

function* findsOrIsRefused(world: World, host: number, path: string): Story {
  const reader = yield* Connection.open(world, host, { acceptsReadOnly: true });
  if (reader.state !== "open") return;
  const code = yield* reader.ask(exists(path));
  world.check(RULE, code === ErrorCode.NONODE && `a client of host ${host} reads a state from before ${path}`);
}
