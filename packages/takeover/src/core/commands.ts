/** What `go` and `return` decide from the servers' answers. `operator/` asks the servers, gives the order, and watches. */
import {
  type Answer,
  earlyOnes,
  fitOnEarly,
  type Go,
  holdAllClients,
  isMember,
  leads,
  objections,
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
  /** For the new order. */
  readonly id: string;
  /** Takes the lines for the operator. */
  readonly say: (line: string) => void;
}

export interface ReturnWishes {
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
  const found = [...objections(servers, present, view.statuses, question)];
  const answers = answersTo(view, present, question);
  const leader = present.find((id) => !isMember(view.statuses.get(id)) && leads(answers.get(id)));
  if (found.length === 0 && leader === undefined)
    found.push("none of these servers leads. Stop ZooKeeper on those that are left out");
  if (leader === undefined || found.length > 0)
    throw refusal(`No vote is taken:\n${found.map((one) => `  ${one}`).join("\n")}`);
  const short = sessionsBelow((answers.get(leader) as Answer).sessions, 4000);
  if (short > 0) say(`note ${count(short, "session")} with a timeout below 4 s may not outlast the pause.`);
  const taken = present.filter((id) => isMember(view.statuses.get(id)));
  const whole = plan(servers, present, taken, leader);
  const tried = whole.first.find((id) => !taken.includes(id) && answers.get(id)?.canStart === true);
  if (dryRun && tried === undefined) {
    const why =
      whole.first.length > taken.length ? "takeover.startCommand is not set" : "ZooKeeper needs every one of them";
    say(`All servers are ready. No vote is taken on trial, since ${why}.`);
    return undefined;
  }
  const steps = dryRun ? { first: [tried as number], rest: [], leader: undefined } : whole;
  return { kind: "go", id: survey.id, ...steps, isDry: dryRun };
}

/**
 * Undefined for a dry run.
 * @throws {@link TakeoverError} `REFUSED`.
 */
export function planReturn(survey: Survey, wishes: ReturnWishes): Prepare | undefined {
  const { present, view, question, say } = survey;
  const servers = serversOf(survey.settings);
  refuseProblems(view, present);
  const answers = answersTo(view, present, question);
  const silent = present.filter((id) => answers.get(id)?.mode === undefined);
  const leader = present.find((id) => leads(answers.get(id)));
  if (silent.length > 0) {
    throw refusal(
      `Server ${silent.join(", ")} does not answer. Start it, or leave it out with --without, and later run \`rookery takeover return --here\` there.`,
    );
  }
  if (leader === undefined || !isQuorum(servers, present))
    throw refusal(`The servers ${present.join(", ")} lack the leader or a majority.`);
  const wanted = wishes.atOnce === true ? [] : earlyOnes(servers, present, leader);
  const early = holdAllClients(answers, wanted) ? wanted : [];
  if (early.length < wanted.length)
    say("All servers keep their ports open to the end, since fewer cannot hold all clients.");
  const facts = answers.get(leader) as Answer;
  const pauseMs = pauseOfReturn(facts, early.length > 0);
  const meanwhile =
    early.length === 0
      ? ""
      : ` Before that, server ${early.join(" and ")} send their clients to the others while ZooKeeper loads the data.`;
  say(
    `With ${count(facts.znodes, "znode")}, writes will pause for about ${Math.ceil(pauseMs / 1000)} s, and longer on a busy host.${meanwhile}`,
  );
  const byHand = present.filter((id) => answers.get(id)?.canStart !== true);
  if (byHand.length > 0) say(`You start ZooKeeper yourself on server ${byHand.join(", ")}. This command says when.`);
  const untried = present.filter((id) => answers.get(id)?.triesLoad !== true);
  if (untried.length > 0)
    say(
      `note No ZooKeeper loads the data in a trial on server ${untried.join(", ")}. Only the settings are checked there.`,
    );
  const limitMs = pauseMs + RECONNECT_MS;
  const short = sessionsBelow(facts.sessions, limitMs);
  const named = facts.sessions.shortest.filter(([, ms]) => ms < limitMs).map(([id, ms]) => `${id} (${ms / 1000} s)`);
  const isCrowded = early.length > 0 && !fitOnEarly(answers, early);
  if (isCrowded) {
    say(
      "Sessions may end: maxClientCnxns or maxCnxns leaves no place for some clients until the last ZooKeeper has started. Raise the limit in zoo.cfg.",
    );
  }
  if (short === 0 && !isCrowded) say(`All ${count(sessionsBelow(facts.sessions), "session")} have longer timeouts.`);
  else if (short > 0)
    say(`${count(short, "session")} may not outlast that: ${named.join(", ")}${short > named.length ? " …" : ""}`);
  if (wishes.dryRun === true) return undefined;
  if ((short > 0 || isCrowded) && wishes.anyway !== true)
    throw refusal(`Nothing is changed. Raise ${short > 0 ? "their timeouts" : "the limit"}, or go on with --anyway.`);
  return { kind: "prepare", id: survey.id, servers: present, early };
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
