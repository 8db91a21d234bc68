/**
 * Says whether this server is well, for load balancers, Kubernetes and operators. Every check explains itself in words.
 *
 * Clients and servers ask different questions. Clients ask whether this server serves them. Whoever starts and stops servers one by one asks
 * whether to go on with the next one. A server that waits for others says yes to that, since they may be started only then.
 */
import { Membership } from "@rookery/consensus";
import type { Member } from "../member/member.ts";

/** One thing that must be true. `why` says what is wrong, in whole sentences. A check that passes has one if clients can only read. */
export interface Check {
  readonly name: string;
  readonly ok: boolean;
  readonly why: string | undefined;
}

/** Who asks whether this server is ready: its clients, or whoever starts and stops the members of the ensemble one by one. */
export type Asker = "clients" | "members";

/**
 * How long name servers may go on with an old answer, in milliseconds: that a member is where it was, or that nobody knows it. Whoever has
 * not been found by then is gone, and not on its way.
 */
const NAMES_MS = 35_000;
/** The same for a server without data. Most often its ensemble has not begun, and nobody waits for it but the next server. */
const BEGINNING_MS = 10_000;

export function checksOf(member: Member, asker: Asker = "clients"): readonly Check[] {
  const { options, failure } = member.base;
  const { health } = member.role;
  const waits = asker === "members" && waitsForOthers(member);
  const voteless = asker === "members" ? member.voteless.why : undefined;
  const leader = check("leader", waits ? undefined : (unserved(member) ?? unacquainted(member) ?? voteless));
  return [
    check("process", failure === undefined ? undefined : `the server has failed: ${failure.message}`),
    member.role.serving && member.role.isReadOnly ? { ...leader, why: member.leaderless.why } : leader,
    // If a server stands alone, no other server could take its clients.
    check("fit", health.why === undefined || options.ensemble === undefined ? undefined : `not fit: ${health.why}`),
  ];
}

function check(name: string, why: string | undefined): Check {
  return { name, ok: why === undefined, why };
}

/** Why clients are not served; undefined while they are. */
function unserved(member: Member): string | undefined {
  if (member.role.serving) return undefined;
  if (member.base.isStopping) return "the server is stopping";
  if (member.role.isBehind) return "this server's data is behind the committed log";
  return member.leaderless.why;
}

/**
 * Whom this server must still find. It has just started and has reached the leader. If the leader were stopped now, this server could not
 * elect another one with the rest. A server that was found and has gone does not count: it may be the next one of a roll, and can come
 * back only while the others are ready.
 */
function unacquainted({ base: { options, turn }, role, replication }: Member): string | undefined {
  if (options.ensemble === undefined || turn.nowMs - role.servesFromMs >= NAMES_MS) return undefined;
  const { unmet, core } = replication;
  if (unmet.length === 0) return undefined;
  const isThere = (sid: number) => sid !== options.ensemble?.sid && !unmet.includes(sid);
  if (new Membership(core.configurations).isQuorum(isThere)) return undefined;
  return `this server has just started, and there is no connection to server ${unmet.join(", ")} yet`;
}

/** Whether there is no leader because the others are not started. A server that is there and cannot be reached is another matter. */
function waitsForOthers({ base: { isStopping, turn }, role, replication }: Member): boolean {
  const { serving, isBehind, servesFromMs, leaderlessSinceMs } = role;
  const { missing, belongs } = replication.core;
  if (serving || isStopping || isBehind) return false;
  // It has lost its quorum. Where the names of ready servers alone are known, the others must still find it.
  if (turn.nowMs - servesFromMs >= NAMES_MS) return true;
  if (missing.length === 0) return false;
  if (turn.nowMs - leaderlessSinceMs < (belongs ? NAMES_MS : BEGINNING_MS)) return false;
  return missing.every((sid) => replication.isAbsent(sid));
}
