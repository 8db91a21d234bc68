/**
 * What `go` and `return` decide from the servers' answers. `operator/` asks the servers, issues the command, and
 * watches.
 */
import {
  type Answer,
  blockers,
  earlyServers,
  earlyServersHoldAll,
  type Go,
  holdAllClients,
  isMember,
  leads,
  type Prepare,
  pauseOfReturn,
  plan,
  sessionsBelow,
  type View,
} from "../control-messages.ts";
import { isQuorum, type Settings, serversOf } from "../settings.ts";
import { refusal } from "../takeover-error.ts";

/** Clients need about this long to find a server again. */
export const RECONNECT_MS = 2000;

/** What a command has found out. */
export interface Survey {
  readonly settings: Settings;
  /** The servers that take part. */
  readonly present: readonly number[];
  readonly view: View;
  readonly question: string;
  /** The id for the new command. */
  readonly id: string;
  /** Prints a line for the operator. */
  readonly say: (line: string) => void;
}

export interface ReturnOptions {
  readonly dryRun?: boolean | undefined;
  readonly atOnce?: boolean | undefined;
  readonly anyway?: boolean | undefined;
}

/**
 * Undefined for a dry run that can take no vote.
 * @throws {@link TakeoverError} `REFUSED`.
 */
export function planGo(survey: Survey, dryRun: boolean): Go | undefined {
  const { present, view, question, say } = survey;
  const servers = serversOf(survey.settings);
  const found = [...blockers(servers, present, view.statuses, question)];
  const answers = answersTo(view, present, question);
  const leader = present.find((id) => !isMember(view.statuses.get(id)) && leads(answers.get(id)));
  if (found.length === 0 && leader === undefined)
    found.push("none of these servers is the leader. Stop ZooKeeper on the excluded ones");
  if (leader === undefined || found.length > 0)
    throw refusal(`The takeover is refused:\n${found.map((one) => `  ${one}`).join("\n")}`);
  const short = sessionsBelow((answers.get(leader) as Answer).sessions, 4000);
  if (short > 0) say(`note ${count(short, "session")} with a timeout below 4 s may expire during the pause.`);
  const taken = present.filter((id) => isMember(view.statuses.get(id)));
  const full = plan(servers, present, taken, leader);
  const tried = full.first.find((id) => !taken.includes(id) && answers.get(id)?.canStart === true);
  if (dryRun && tried === undefined) {
    const why =
      full.first.length > taken.length ? "takeover.startCommand is not set" : "ZooKeeper needs every one of them";
    say(`All servers are ready. The dry run switches no server, since ${why}.`);
    return undefined;
  }
  const steps = dryRun ? { first: [tried as number], rest: [], leader: undefined } : full;
  return { kind: "go", id: survey.id, ...steps, isDry: dryRun };
}

/**
 * Undefined for a dry run.
 * @throws {@link TakeoverError} `REFUSED`.
 */
export function planReturn(survey: Survey, options: ReturnOptions): Prepare | undefined {
  const { present, view, question, say } = survey;
  const servers = serversOf(survey.settings);
  refuseProblems(view, present);
  const answers = answersTo(view, present, question);
  const silent = present.filter((id) => answers.get(id)?.mode === undefined);
  const leader = present.find((id) => leads(answers.get(id)));
  if (silent.length > 0) {
    throw refusal(
      `Server ${silent.join(", ")} does not answer. Start it, or exclude it with --without, and later run \`rookery takeover return --here\` there.`,
    );
  }
  if (leader === undefined || !isQuorum(servers, present))
    throw refusal(`The servers ${present.join(", ")} lack the leader or a majority.`);
  const wanted = options.atOnce === true ? [] : earlyServers(servers, present, leader);
  const early = holdAllClients(answers, wanted) ? wanted : [];
  if (early.length < wanted.length)
    say("All servers keep their client ports open until the switch, since fewer cannot hold all clients.");
  const facts = answers.get(leader) as Answer;
  const pause = pauseOfReturn(facts, early.length > 0);
  const { sessions } = facts;
  const meanwhile =
    early.length === 0
      ? ""
      : ` Before that, server ${early.join(" and ")} send their clients to the others while ZooKeeper loads the data.`;
  say(
    `With ${count(facts.znodes, "znode")}, writes will pause for about ${Math.ceil(pause.ms / 1000)} s, and longer on a busy host.${meanwhile}`,
  );
  const byHand = present.filter((id) => answers.get(id)?.canStart !== true);
  if (byHand.length > 0) say(`You must start ZooKeeper on server ${byHand.join(", ")} when this command asks for it.`);
  const untried = present.filter((id) => answers.get(id)?.triesLoad !== true);
  if (untried.length > 0)
    say(
      `note There is no test load on server ${untried.join(", ")}. Only the settings are checked there. In a pod, see takeover.testLoadSidecar.`,
    );
  const limitMs = pause.ms + RECONNECT_MS;
  const short = sessionsBelow(sessions, limitMs);
  const named = sessions.shortest.filter(([, ms]) => ms < limitMs).map(([id, ms]) => `${id} (${ms / 1000} s)`);
  const isCrowded = early.length > 0 && !earlyServersHoldAll(answers, early);
  if (isCrowded) {
    say(
      "Sessions may expire: maxClientCnxns or maxCnxns would reject some clients until the last ZooKeeper has started. Raise the limit in zoo.cfg.",
    );
  }
  if (short === 0 && !isCrowded) say(`All ${count(sessionsBelow(sessions), "session")} have longer timeouts.`);
  else if (short > 0)
    say(
      `${count(short, "session")} may expire: ${named.join(", ")}${short > named.length ? " …" : ""}. The ids are the aliases in the reports of server ${leader}.`,
    );
  if (options.dryRun === true) return undefined;
  if ((short > 0 || isCrowded) && options.anyway !== true)
    throw refusal(
      `Nothing was changed. Raise ${short > 0 ? "their timeouts" : "the limit"}, or proceed with --anyway.`,
    );
  const shortestMs = options.anyway === true ? undefined : sessions.timeouts[0]?.[0];
  const msMax = shortestMs === undefined ? undefined : shortestMs - RECONNECT_MS;
  return { kind: "prepare", id: survey.id, servers: present, early, pause: { ...pause, msMax } };
}

export function answersTo({ statuses }: View, ids: readonly number[], question: string): ReadonlyMap<number, Answer> {
  const all = ids.map((id) => [id, statuses.get(id)?.answer] as const);
  return new Map(all.flatMap(([id, answer]) => (answer?.question === question ? [[id, answer]] : [])));
}

export function refuseProblems({ statuses }: View, ids: readonly number[]): void {
  const lines = ids.flatMap((id) =>
    statuses.get(id)?.problem === undefined ? [] : `Server ${id}: ${statuses.get(id)?.problem}`,
  );
  if (lines.length > 0) throw refusal(lines.join("\n"));
}

export function count(number: number, name: string): string {
  return `${number.toLocaleString("en")} ${name}${number === 1 ? "" : "s"}`;
}
