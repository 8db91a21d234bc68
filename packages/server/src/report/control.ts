/**
 * What an operator may do: end a session, close a connection, send some of the clients elsewhere, finish an upgrade,
 * or move the leader.
 */
import type { Client } from "../member/clients/client.ts";
import type { Member } from "../member/member.ts";

/** `elsewhere` means that another server holds the session. The operator must ask that server or the leader. */
export type Ended = "ended" | "unknown" | "elsewhere" | "not serving";

/** Ends a session as if it had expired: its ephemerals go, and its client learns of it when it comes back. */
export function endSession(member: Member, id: bigint): Ended {
  if (!member.role.serving || member.role.isReadOnly) return "not serving";
  const session = member.sessions.findPublished(id);
  if (session?.state !== "open") return "unknown";
  if (member.role.leading === undefined && session.client === undefined) return "elsewhere";
  member.base.turn.begin();
  member.writes.endSession(session, "an operator has ended the session");
  member.base.turn.end();
  return "ended";
}

/**
 * Hands the leadership to the voter whose `myid` is `id`, or to any. If no server has the id 0, that means any too.
 * Resolves to the id of the next leader, or to the obstacle.
 */
export async function transferLeadership(member: Member, id?: number): Promise<number | string> {
  const { base, role, replication, membership } = member;
  if (role.leading === undefined) return whoLeads(member);
  const to = membership.ensemble?.members.find((one) => (one.id ?? one.sid) === id)?.sid;
  if (to === undefined && id !== undefined && id !== 0) return `server ${id} is not a connected voter`;
  if (to === base.sid) return idOf(member, to);
  // A transfer holds up all writes until it succeeds or times out.
  const voters = [...replication.core.learners.values()].filter(({ voter, active }) => voter && active);
  const candidates = voters.filter(({ sid }) => to === undefined || sid === to);
  if (candidates.length === 0)
    return to === undefined ? "no other voter is connected" : `server ${id} is not a connected voter`;
  if (!candidates.some(({ isHealthy }) => isHealthy))
    return to === undefined ? "no other voter is healthy" : `server ${id} is unhealthy`;
  await member.roleChanges.handOver.begin(to ?? 0);
  const leader = role.forwarding?.leader;
  if (leader === undefined) return "no other server took over within the election timeout";
  const next = idOf(member, leader);
  return to === undefined || leader === to ? next : `server ${next} became the leader instead`;
}

function whoLeads(member: Member): string {
  const { leader } = member.leaderless;
  return leader === 0 ? "there is no leader" : `server ${idOf(member, leader)} is the leader: send the command to it`;
}

function idOf({ identity }: Member, sid: number): number {
  return identity?.idOf(sid) ?? sid;
}

/**
 * Closes a connection. The session lives on, and its client connects again. Returns false if there is no such
 * connection.
 */
export function closeConnection(member: Member, address: string, port: number): boolean {
  for (const client of member.connections.clients) {
    if (client.transport.address !== address || client.transport.port !== port) continue;
    member.connections.drop(client, "an operator has closed the connection");
    return true;
  }
  return false;
}

/** Closes this percentage of the connections, chosen at random, so that their clients go to other servers. */
export function shedConnections(member: Member, percentage: number, random: () => number): number {
  const left: Client[] = [...member.connections.clients];
  const count = Math.floor((left.length * percentage) / 100);
  for (let done = 0; done < count; done++) {
    const at = Math.floor(random() * left.length);
    const client = left[at] as Client;
    left[at] = left.at(-1) as Client;
    left.pop();
    member.connections.drop(client, "an operator has shed connections");
  }
  return count;
}
