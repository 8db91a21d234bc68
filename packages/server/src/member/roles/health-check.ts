/**
 * Checks a member's health, and acts on it. An unhealthy member gives up leadership. If its data is stale, it
 * disconnects its clients.
 */

import type { Connections } from "../clients/connections.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import type { Role } from "./role.ts";

/** @param committingMs - How long the state commit under way has taken, in milliseconds; 0 if there is none. */
export function checkHealth(
  { engine, tree, logger, turn, prefetching, coldShare, checkMs }: MemberContext,
  role: Role,
  replication: Replication,
  connections: Connections,
  committingMs: number,
): void {
  const { core, leases } = replication;
  leases.tick(checkMs);
  const { health, isBehind: wasBehind } = role;
  const changed = health.sample(turn.nowMs, {
    space: engine.space,
    hasLostFile: engine.lostFile !== undefined,
    last: core.last.index,
    durable: core.durable,
    flushingBytes: core.flushingBytes,
    committed: core.leaderCommit,
    // No read sees the state before a transaction that has begun, and it takes as long on the other servers.
    // mutation: begun-is-no-lag
    applied: tree.busy ? tree.applied.index + 1 : tree.applied.index,
    committingMs,
    prefetching,
  });
  if (changed && health.why === undefined) logger.warn({ code: "SERVER_HEALTHY" }, "this server is healthy again");
  else if (changed)
    logger.warn(
      { code: "SERVER_UNHEALTHY", why: health.why },
      `this server is unhealthy and should not lead: ${health.why}`,
    );
  if (coldShare.sample(tree.isCold, checkMs)) {
    logger.warn(
      { code: "WORKING_SET_EXCEEDS_MEMORY", coldPercent: coldShare.percent },
      "the working set exceeds the page cache, so requests wait for the disk; more memory or more IOPS would help",
    );
  }
  // mutation: drained-does-not-lead
  replication.setHealthy(health.isHealthy && !role.isDrained);
  replication.setHasDiskSpace(engine.space === "ok");
  if (health.readsHang) {
    for (const client of connections.clients) {
      if (client.inbox.isPrefetching) connections.drop(client, "its requests wait for a disk that does not answer");
    }
  }
  // mutation: overdue-lease-closes
  if (role.isLeaseOverdue && [...connections.clients].some(({ state }) => state !== "new")) {
    logger.warn(
      { code: "LEASE_EXPIRED" },
      "the leader does not renew this server's lease; its clients are sent to other servers",
    );
    connections.dropAll("the leader does not renew this server's lease");
  }
  if (wasBehind || !role.isBehind) return;
  logger.warn(
    { code: "APPLY_LAG", behindMs: health.behindMs },
    "this server lags behind the committed log; its clients are sent to other servers",
  );
  connections.dropAll("this server's data is behind the committed log");
}
