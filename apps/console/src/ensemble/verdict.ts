/** Whether the service is well, in one sentence: what an operator reads first. */
import type { ServerState, StateAnswer } from "@rookery/admin/console";
import { clock, counted, span } from "../shared/words.ts";

export interface Verdict {
  readonly state: "well" | "look" | "broken";
  readonly text: string;
  /** What follows from it, or what to do. */
  readonly more: readonly string[];
}

/** Free room below which a disk is worth a look, bytes. */
const LITTLE_ROOM = 1e9;

export function verdictOf({
  servers,
  reigns,
  now,
  why: told,
}: Pick<StateAnswer, "servers" | "reigns" | "now" | "why">): Verdict {
  const voters = servers.filter(({ voter }) => voter);
  const quorum = Math.floor(voters.length / 2) + 1;
  const answering = servers.filter(({ role }) => role !== undefined);
  const silent = servers.filter(({ role }) => role === undefined);
  const leader = servers.find(({ role }) => role === "leader");
  const more = silent.map((server) => silence(server, now));
  const [only] = servers;
  if (servers.length === 1 && only?.role === "alone") {
    const { startedAt } = only.figures ?? {};
    const since = startedAt === undefined ? "" : `, for ${span(now - startedAt)}`;
    return { ...gradeOf(servers, more), text: `One server, running alone${since}.` };
  }
  const present = `${answering.length} of ${counted(servers.length, "server", "servers")}`;
  if (leader === undefined && told !== undefined) return { state: "broken", text: told, more };
  if (leader === undefined) {
    const votersThere = voters.filter(({ role }) => role !== undefined).length;
    const why =
      votersThere < quorum
        ? `${counted(votersThere, "server answers", "servers answer")}, and ${quorum} are needed`
        : "the servers are electing one";
    const isRead = servers.some(({ role }) => role === "read-only");
    const effect = isRead ? "nothing can be written" : "clients are not served";
    return { state: "broken", text: `There is no leader, so ${effect}: ${why}.`, more };
  }
  const reign = reigns.at(-1);
  const since = reign?.leader === leader.id ? ` for ${span(now - reign.from)}` : "";
  const behind = answering.filter(({ figures }) => (figures?.behindMs ?? 0) > 0);
  const isKnown = answering.every(({ figures }) => figures !== undefined);
  const lag =
    behind.length > 0
      ? `, server ${behind.map(({ id }) => id).join(" and ")} is behind`
      : isKnown
        ? ", nothing is behind"
        : "";
  const sentence = `${present}, server ${leader.id} has led${since}${lag}.`;
  const grade = gradeOf(servers, more);
  const state = silent.length > 0 || behind.length > 0 ? "look" : grade.state;
  const [news, ...others] = more;
  if (news === undefined) return { ...grade, state, text: sentence };
  // What is wrong comes first, then what still holds.
  const spare = voters.filter(({ role }) => role !== undefined).length - quorum;
  const risk =
    spare === 0
      ? "If one more server fails, the service stops."
      : `It would go on if ${spare === 1 ? "one more server" : `${spare} more servers`} failed.`;
  const worse = grade.more.slice(more.length);
  return { state, text: news, more: [...others, `The service goes on: ${sentence}`, risk, ...worse] };
}

function silence({ id, silentSince, problem }: ServerState, now: number): string {
  const since = silentSince === undefined ? "does not answer" : `has not answered since ${clock(silentSince, now)}`;
  const why = problem === undefined || problem === "it does not answer" ? "" : `: ${problem}`;
  return `Server ${id} ${since}${why}.`;
}

/** What is worth a look though all answer. */
function gradeOf(servers: readonly ServerState[], more: readonly string[]): Pick<Verdict, "state" | "more"> {
  const found = [...more];
  for (const { id, figures, role } of servers) {
    if (role === undefined || figures === undefined) continue;
    if (figures.unfit !== undefined) found.push(`Server ${id} is not fit to lead: ${figures.unfit}.`);
    else if (figures.freeBytes !== undefined && figures.freeBytes < LITTLE_ROOM)
      found.push(`The disk of server ${id} is nearly full.`);
  }
  return { state: found.length > more.length || more.length > 0 ? "look" : "well", more: found };
}
