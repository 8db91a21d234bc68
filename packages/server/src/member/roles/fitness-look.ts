/** Looks whether a member is fit, and acts on it. An unfit member leaves the lead to others. If its data is old, its clients go to others. */
import type { StorageEngine } from "@rookery/storage";
import type { Tree } from "@rookery/tree";
import type { Logger } from "../../logger.ts";
import type { Connections } from "../clients/connections.ts";
import type { Fitness } from "../state/fitness.ts";
import type { Replication } from "../state/replication.ts";
import type { Forwarding } from "./forwarding.ts";

/** What the look needs of the member. */
export interface FitnessHost {
  readonly fitness: Fitness;
  readonly replication: Replication;
  readonly engine: StorageEngine;
  readonly tree: Tree;
  readonly logger: Logger;
  readonly connections: Connections;
  /** Set while this member serves clients and another member leads. */
  readonly forwarding: Forwarding | undefined;
  readonly nowMs: number;
}

/** @param committingMs - How long the state commit under way has taken, in milliseconds; 0 if there is none. */
export function lookAtFitness(host: FitnessHost, committingMs: number): void {
  const { fitness, replication, engine, tree, logger, connections } = host;
  const { core } = replication;
  const served = fitness.follows;
  const changed = fitness.look(host.nowMs, {
    space: engine.space,
    last: core.last.index,
    durable: core.durable,
    flushingBytes: core.flushingBytes,
    committed: core.leaderCommit,
    applied: tree.applied.index,
    committingMs,
  });
  if (changed && fitness.why === undefined) logger.warn({}, "this server is fit again");
  else if (changed) logger.warn({ why: fitness.why }, `this server is not fit to lead: ${fitness.why}`);
  replication.setFit(fitness.fit);
  replication.setRoom(engine.space === "ok");
  if (!served || fitness.follows || host.forwarding === undefined) return;
  logger.warn(
    { behindMs: fitness.behindMs },
    "this server's data is behind the leader's: its clients are sent to other servers",
  );
  connections.dropAll("this server's data is behind the leader's");
}
