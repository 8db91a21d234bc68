/**
 * Health checks for load balancers, Kubernetes and operators. Each failed check has an explanation.
 *
 * Readiness has two meanings. For clients, it is whether this server serves them. For a rolling start or restart, it is
 * whether to proceed to the next server. A server that waits for others is ready in that sense, since they may only be
 * started then.
 */
import { Membership } from "@rookery/consensus/internal";
import type { Member } from "../member/member.ts";

/**
 * One health check. `why` explains a failure, in complete sentences. A check that passes has it too in read-only mode.
 */
export interface Check {
  readonly name: string;
  readonly ok: boolean;
  readonly why: string | undefined;
}

/** For whom readiness is checked: for clients, or for a rolling start or restart of the members. */
export type Asker = "clients" | "members";

/**
 * How long DNS may return a stale answer, in milliseconds: a member's old address, or that its name does not exist. A
 * member that is not found by then counts as down, and not as starting.
 */
const DNS_STALE_MS = 35_000;
/**
 * The same limit for a server without data. Usually its ensemble is not bootstrapped yet, and only the start of the
 * next server waits for it.
 */
const DNS_STALE_WITHOUT_DATA_MS = 10_000;

export function checksOf(member: Member, asker: Asker = "clients"): readonly Check[] {
  const { options, failure } = member.base;
  const { health } = member.role;
  const waits = asker === "members" && waitsForOthers(member);
  const voteless = asker === "members" ? member.voteless.why : undefined;
  const leader = check("leader", waits ? undefined : (whyNotServing(member) ?? whyNotConnected(member) ?? voteless));
  const outOfService = waits ? undefined : whyOutOfService(member, asker);
  return [
    check("process", failure === undefined ? undefined : `the server has failed: ${failure.message}`),
    member.role.serving && member.role.isReadOnly ? { ...leader, why: member.leaderless.why } : leader,
    // A standalone server passes, since no other server could take its clients.
    check("fit", health.why === undefined || options.ensemble === undefined ? undefined : `not fit: ${health.why}`),
    ...(outOfService === undefined ? [] : [check("service", outOfService)]),
  ];
}

/**
 * Why an operator does not want clients here. A server that is no member holds up no rolling restart, and a StatefulSet
 * that shrinks removes it only while it is ready.
 */
export function whyOutOfService({ base, role, membership }: Member, asker: Asker = "clients"): string | undefined {
  if (role.isDrained) return 'this server is drained; "rookery drain --undo" ends that';
  const isMember = membership.ensemble?.members.some(({ sid }) => sid === base.sid) ?? true;
  if (isMember || asker === "members") return undefined;
  return "this server is not a member of the ensemble: reconfig has removed it, or has not added it yet";
}

function check(name: string, why: string | undefined): Check {
  return { name, ok: why === undefined, why };
}

/** Why clients are not served; undefined while they are. */
function whyNotServing(member: Member): string | undefined {
  if (member.role.serving) return undefined;
  if (member.base.isDraining || member.base.isEnding) return "the server is stopping";
  return member.leaderless.why;
}

/**
 * Why a server that has just started and reached the leader is not ready yet: it has not connected to enough others to
 * elect a new leader if this one were stopped. A server that was connected and has gone does not count as missing. It
 * may be the next one of a rolling restart, and can return only while the others are ready.
 */
function whyNotConnected({ base: { options, turn }, role, replication, identity }: Member): string | undefined {
  if (options.ensemble === undefined || turn.nowMs - role.servesFromMs >= DNS_STALE_MS) return undefined;
  const { unmet, core } = replication;
  if (unmet.length === 0) return undefined;
  const isThere = (sid: number) => sid !== options.ensemble?.sid && !unmet.includes(sid);
  if (new Membership(core.configurations).isQuorum(isThere)) return undefined;
  return `this server has just started, and there is no connection to server ${unmet.map((sid) => identity?.idOf(sid) ?? sid).join(", ")} yet`;
}

/**
 * Whether there is no leader because the other servers are not started. That excludes a server that runs but is
 * unreachable.
 */
function waitsForOthers({ base: { isStopping, turn }, role, replication }: Member): boolean {
  const { serving, isBehind, servesFromMs, leaderlessSinceMs } = role;
  const { missing, belongs, electedLeader } = replication.core;
  if (serving || isStopping || isBehind) return false;
  // A server that catches up waits for nobody's start, and the next restart could take the quorum.
  // mutation: catching-up-is-not-ready
  if (electedLeader !== 0) return false;
  // It has served, and lost its quorum. If DNS lists only ready servers, it must stay ready so that the others can find
  // it.
  if (turn.nowMs - servesFromMs >= DNS_STALE_MS) return true;
  if (missing.length === 0) return false;
  if (turn.nowMs - leaderlessSinceMs < (belongs ? DNS_STALE_MS : DNS_STALE_WITHOUT_DATA_MS)) return false;
  return missing.every((sid) => replication.isAbsent(sid));
}
