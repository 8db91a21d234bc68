/** The health of the service in one sentence, which an operator reads first. */
import type { FailureTolerance, ServerState, StateAnswer } from "@rookery/admin/internal/console";
import { span } from "../shared/words.ts";

export interface Verdict {
  readonly state: "well" | "look" | "broken";
  readonly text: string;
  /** The consequences, or what to do. */
  readonly more: readonly string[];
}

/** Free disk space below which a warning is shown, in bytes. */
const LOW_DISK_BYTES = 1e9;

export function verdictOf({
  servers,
  now,
  why: reported,
  tolerance,
}: Pick<StateAnswer, "servers" | "now" | "why" | "tolerance">): Verdict {
  const voters = servers.filter(({ voter }) => voter);
  const quorum = Math.floor(voters.length / 2) + 1;
  const answering = servers.filter(({ role }) => role !== undefined);
  const silent = servers.filter(({ role }) => role === undefined);
  const leader = servers.find(({ role }) => role === "leader");
  const unserved = servers.filter(({ role }) => role === "not serving");
  const more = [...silent.map((server) => silence(server, now)), ...unserved.flatMap(notServing)];
  const [only] = servers;
  if (servers.length === 1 && only?.role === "alone") {
    const { startedAt } = only.figures ?? {};
    const since = startedAt === undefined ? "" : ` for ${span(now - startedAt)}`;
    return { ...gradeOf(servers, more), text: `Standalone server, up${since}.` };
  }
  const present = upOf(answering.length, servers.length, "server");
  const votersUp = voters.filter(({ role }) => role !== undefined).length;
  // There is a leader, but it does not serve yet, or does not answer this server's console.
  if (leader === undefined && unserved.length > 0) {
    const isServed = servers.some(({ role }) => role === "follower" || role === "observer");
    return { state: isServed ? "look" : "broken", text: `A leader is elected: ${present}.`, more };
  }
  if (leader === undefined) {
    const isRead = servers.some(({ role }) => role === "read-only");
    const effect = isRead ? "Clients can only read." : "Clients are not served.";
    const noun = voters.length < servers.length ? "voter" : "server";
    const text = `No ${votersUp < quorum ? "quorum" : "leader"}: ${upOf(votersUp, voters.length, noun)}`;
    const advice = reported === undefined ? [] : [adviceIn(reported)].filter(Boolean);
    return { state: "broken", text, more: [`${effect} A quorum needs ${quorum}.`, ...more, ...advice] };
  }
  // This server may have started after the election, so only the leader knows how long it has led.
  const { leadsSince } = leader.figures ?? {};
  const since = leadsSince === undefined ? "" : ` for ${span(now - leadsSince)}`;
  // A server that does not serve does not know its lag.
  const behind = answering.filter(({ role, figures }) => role !== "not serving" && (figures?.behindMs ?? 0) > 0);
  const isKnown = unserved.length === 0 && answering.every(({ figures }) => figures !== undefined);
  const lag =
    behind.length > 0
      ? ` Server ${behind.map(({ id }) => id).join(" and ")} is lagging.`
      : isKnown
        ? " No replication lag."
        : "";
  const sentence = `${present}. Server ${leader.id} ${since === "" ? "is" : "has been"} the leader${since}.${lag}`;
  const grade = gradeOf(servers, more);
  const state = silent.length > 0 || behind.length > 0 ? "look" : grade.state;
  const worse = grade.more.slice(more.length);
  const risk = tolerance === undefined ? [] : [riskOf(tolerance)];
  const isLow = tolerance !== undefined && tolerance.failures < tolerance.configured;
  const isShown = (reason: string) =>
    answering.some(({ id, figures }) => figures?.unfit !== undefined && reason.startsWith(`Server ${id} `));
  const reasons = tolerance?.reasons.filter((reason) => !isShown(reason)) ?? [];
  // Report the problem first, and then what still works.
  const [news, ...others] = more;
  if (news !== undefined) return { state, text: news, more: [...others, sentence, ...risk, ...reasons, ...worse] };
  if (isLow) return { state: "look", text: riskOf(tolerance), more: [...reasons, ...worse, sentence] };
  return { state, text: sentence, more: [...worse, ...risk, ...reasons] };
}

function riskOf({ failures, configured }: FailureTolerance): string {
  const figure = `The failure tolerance is ${failures}${failures < configured ? ` instead of ${configured}` : ""}`;
  if (failures === 0) return `${figure}: one more failure can stop the ensemble.`;
  return `${figure}: any ${failures === 1 ? "one voter" : `${failures} voters`} may fail.`;
}

function upOf(up: number, all: number, noun: string): string {
  return `${up} of ${all} ${noun}${all === 1 ? "" : "s"} ${up === 1 ? "is" : "are"} up`;
}

/** The server's own explanation, without the sentences that the lines above it repeat. */
function adviceIn(explanation: string): string {
  return explanation.replace(/(There is no (leader|connection)|Server \d+ has been missing)[^.]*\. ?/g, "").trim();
}

function silence({ id, silentSince, problem }: ServerState, now: number): string {
  const since = silentSince === undefined ? "does not answer" : `has not answered for ${span(now - silentSince)}`;
  const why = problem === undefined || problem === "it does not answer" ? "" : `: ${problem}`;
  return `Server ${id} ${since}${why}.`;
}

function notServing({ id, problem }: ServerState): readonly string[] {
  const fact = `Server ${id} does not serve clients.`;
  return problem === undefined ? [fact] : [fact, `Server ${id} reports: ${problem}`];
}

/** Finds what needs attention although all servers answer. */
function gradeOf(servers: readonly ServerState[], more: readonly string[]): Pick<Verdict, "state" | "more"> {
  const found = [...more];
  for (const { id, figures, role } of servers) {
    if (role === undefined || figures === undefined) continue;
    if (figures.unfit !== undefined) found.push(`Server ${id} is unhealthy: ${figures.unfit}.`);
    else if (figures.freeBytes !== undefined && figures.freeBytes < LOW_DISK_BYTES)
      found.push(`The disk of server ${id} is nearly full.`);
  }
  return { state: found.length > more.length || more.length > 0 ? "look" : "well", more: found };
}
