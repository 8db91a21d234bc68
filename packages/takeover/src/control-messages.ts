/** The messages between servers and commands, and pure decisions on them. Servers are named by their ids. */
import type { Cutover } from "./agent/stage-file.ts";
import { hasVote, idOf, isQuorum, type Voter } from "./settings.ts";

/** The parent of the control znodes. The zxid of the last change of its data is the baseline zxid. */
export const CONTROL_PATH: string = "/zookeeper/rookery";

/** An operator's command. Safety does not depend on commands, which only keep the pause short. */
export type Command =
  /**
   * Takes the votes. The servers of `first` switch one after the other, while ZooKeeper keeps its quorum. Then all of
   * `rest` switch at once, and `leader` right after them. A dry run has only `first`, and returns its vote at once.
   */
  | {
      readonly kind: "go";
      readonly id: string;
      readonly first: readonly number[];
      readonly rest: readonly number[];
      readonly leader: number | undefined;
      readonly isDry: boolean;
    }
  /** Members that have promised no epoch give their votes back. */
  | { readonly kind: "release"; readonly id: string; readonly why: string }
  /**
   * Prepares a rollback: all of `servers` write a snapshot. Those of `early` also disconnect their clients, and let
   * ZooKeeper load it.
   */
  | {
      readonly kind: "prepare";
      readonly id: string;
      readonly servers: readonly number[];
      readonly early: readonly number[];
      /** Missing in a command of 1.8. */
      readonly pause?: PlannedPause;
    }
  /**
   * All members give their votes back with their logs. `why` is set if they have turned back from the `go` with this
   * id.
   */
  | { readonly kind: "return"; readonly id: string; readonly servers: readonly number[]; readonly why?: string }
  /** A rollback is aborted. */
  | { readonly kind: "stay"; readonly id: string; readonly why: string }
  /** ZooKeeper's old files are removed, and the members accept no more commands. */
  | { readonly kind: "finish"; readonly id: string };

/** What the operator was told before a rollback, in milliseconds. Each server checks it against its test load. */
export interface PlannedPause {
  readonly ms: number;
  /** The duration of a test load on a host for which `ms` holds. */
  readonly testLoadMs: number;
  /** A longer pause may expire a session. Missing if there is none, or if the operator accepts that. */
  readonly msMax?: number | undefined;
}

export type Prepare = Extract<Command, { kind: "prepare" }>;
export type Go = Extract<Command, { kind: "go" }>;

/** The state that a server publishes. */
export interface Status {
  readonly id: number;
  /** Its client address. */
  readonly address: string;
  /** `member`: the vote is Rookery's, and there is no leader. `serving`: there is one. */
  readonly stage: "importing" | "following" | "taking" | "member" | "serving" | "preparing" | "prepared";
  /** The id of the command that the stage belongs to, or that the server has completed. */
  readonly order?: string | undefined;
  /** What blocks the takeover, or what the operator must do. */
  readonly problem?: string | undefined;
  readonly answer?: Answer | undefined;
  /** Whether it takes part in test connections. */
  readonly checksLinks?: boolean | undefined;
  /** In the stage `preparing`: whether ZooKeeper is known to load its snapshot. */
  readonly isProved?: boolean | undefined;
  /** Once it is: the pause of the rollback, by the time that the test load took here. */
  readonly pauseMs?: number | undefined;
  /** Always true. A server of 1.8 asks for the entries that its copy lacks only where this is set. */
  readonly relays?: boolean | undefined;
  readonly missing?: Missing | undefined;
}

/** Asks the server `from` for its entries from `index` up to the zxid `until`, without their first `offset` bytes. */
export interface Missing {
  readonly from: number;
  readonly index: number;
  readonly offset: number;
  readonly until: string;
}

/** A test connection to the server `id`. It has succeeded unless there is a problem. */
export interface Link {
  readonly id: number;
  readonly problem?: string | undefined;
}

export interface Finding {
  /** A finding of level `stop` blocks the takeover. */
  readonly level: "ok" | "note" | "stop";
  readonly text: string;
}

/** A server's answer to the last question, which is an operator's request for the state of all servers. */
export interface Answer {
  /** The zxid of the question. */
  readonly question: string;
  /** The mode of the server that has the vote, as `srvr` names it. */
  readonly mode: string | undefined;
  readonly zxid: string;
  /** The ensemble that this disk bootstraps or belongs to. */
  readonly clusterId: string;
  /** The fingerprint of a copy at the question's zxid. */
  readonly fingerprint?: string | undefined;
  readonly text: string;
  readonly findings: readonly Finding[];
  /** Whether this server can start ZooKeeper. */
  readonly canStart: boolean;
  readonly znodes: number;
  readonly stateBytes: number;
  readonly connections: number;
  readonly sessions: Sessions;
  /** For a server that follows: the results of its test connections. */
  readonly links?: readonly Link[] | undefined;
  /** For a member: whether a real ZooKeeper will load its snapshot in a test load. */
  readonly triesLoad?: boolean | undefined;
  /** For a member: this field and the next, as in `ConnectionFacts`. */
  readonly connectionsMax?: number | undefined;
  readonly limitShare?: number | undefined;
}

export interface Sessions {
  /** How many sessions have each timeout, the shortest first. */
  readonly timeouts: readonly (readonly [ms: number, count: number])[];
  /** Some of those with the shortest timeouts, by the aliases in this member's reports. Empty for a copy. */
  readonly shortest: readonly (readonly [id: string, ms: number])[];
}

/** The control znodes at one point in time. */
export interface View {
  /** Undefined if the znodes are missing. */
  readonly cutover: Cutover | undefined;
  /** Undefined if there is none, or if it is not authenticated. */
  readonly command: Command | undefined;
  readonly commandZxid: bigint;
  /** When the command was issued, by the clock of the leader. */
  readonly commandMs: number;
  /** The zxid of the last question. Undefined before the first. */
  readonly question: string | undefined;
  readonly statuses: ReadonlyMap<number, Status>;
  /** The znodes' versions, for conditional updates. */
  readonly versions: { readonly cutover: number; readonly command: number };
}

/**
 * A `go` that is not carried out within this time is cancelled. Otherwise it would run unexpectedly when a missing
 * server comes back.
 */
const COMMAND_MS = 600_000;

export function isOverdue({ command, commandMs }: View, nowMs: number): boolean {
  return command?.kind === "go" && nowMs - commandMs > COMMAND_MS;
}

export const OVERDUE = "the command timed out after ten minutes";

const TIMEOUTS_MAX = 100;
const SHORTEST_MAX = 10;

export interface OpenSession {
  readonly id: bigint;
  readonly timeoutMs: number;
  readonly ephemerals?: Iterable<string> | undefined;
}

/** Leaves out the takeover's own sessions, which are renewed if they expire. They own only control znodes. */
export function sessionsOf(all: Iterable<OpenSession>): Sessions {
  const isOwn = ({ ephemerals: [first] = [] }: OpenSession) => first?.startsWith(`${CONTROL_PATH}/`) === true;
  const sorted = [...all].filter((one) => !isOwn(one)).sort((a, b) => a.timeoutMs - b.timeoutMs);
  const timeouts: [number, number][] = [];
  for (const { timeoutMs } of sorted) {
    const last = timeouts.at(-1);
    if (last !== undefined && (last[0] === timeoutMs || timeouts.length === TIMEOUTS_MAX)) last[1]++;
    else timeouts.push([timeoutMs, 1]);
  }
  const shortest = sorted.slice(0, SHORTEST_MAX);
  return {
    timeouts,
    shortest: shortest.map(({ id, timeoutMs }) => [`0x${BigInt.asUintN(64, id).toString(16)}`, timeoutMs]),
  };
}

export function sessionsBelow({ timeouts }: Sessions, ms = Number.POSITIVE_INFINITY): number {
  return timeouts.reduce((sum, [timeoutMs, count]) => sum + (timeoutMs < ms ? count : 0), 0);
}

export function isMember(status: Status | undefined): boolean {
  return status !== undefined && !["importing", "following", "taking"].includes(status.stage);
}

export function leads(answer: Answer | undefined): boolean {
  return answer?.mode === "leader" || answer?.mode === "standalone";
}

/** The question that most servers have answered, of `asked` and those after it. */
export function mostAnswered(statuses: ReadonlyMap<number, Status>, asked: string): string {
  const all = [...statuses.values()].flatMap(({ answer }) => answer?.question ?? []);
  const later = all.filter((question) => /^0x[0-9a-f]+$/.test(question) && BigInt(question) >= BigInt(asked));
  const times = (question: string) => later.filter((one) => one === question).length;
  return later.reduce((most, question) => (times(question) > times(most) ? question : most), asked);
}

export function serversIn({ first, rest, leader }: Go): readonly number[] {
  return [...first, ...rest, ...(leader === undefined ? [] : [leader])];
}

/**
 * The order in which the servers switch.
 * @param present - The servers that take part.
 * @param taken - Those of them whose votes are Rookery's already.
 */
export function plan(
  servers: readonly Voter[],
  present: readonly number[],
  taken: readonly number[],
  leader: number,
): Pick<Go, "first" | "rest" | "leader"> {
  const first = [...taken];
  const followers = present.filter((id) => id !== leader && !taken.includes(id));
  for (const id of followers.filter((one) => votes(servers, one))) {
    const left = present.filter((one) => one !== id && !first.includes(one));
    if (isQuorum(servers, left)) first.push(id);
  }
  return { first, rest: followers.filter((id) => !first.includes(id)), leader };
}

/** Whether it is this server's turn to switch. */
export function isDue(
  command: Go,
  own: number,
  servers: readonly Voter[],
  statuses: ReadonlyMap<number, Status>,
): boolean {
  const { first, rest, leader } = command;
  if (!serversIn(command).includes(own)) return false;
  const before = first.includes(own) ? first.slice(0, first.indexOf(own)) : first;
  if (!before.every((id) => isMember(statuses.get(id)))) return false;
  // A follower learns of its turn through the leader. So the leader waits until one of them has begun to switch.
  const voters = rest.filter((id) => votes(servers, id));
  const hasGone = (id: number) => statuses.get(id)?.stage === "taking" || isMember(statuses.get(id));
  return own !== leader || voters.length === 0 || voters.some(hasGone);
}

/** The followers on which ZooKeeper starts early: a quorum, or none. The leader serves the clients meanwhile. */
export function earlyServers(servers: readonly Voter[], present: readonly number[], leader: number): readonly number[] {
  const early: number[] = [];
  for (const id of present.filter((one) => one !== leader && votes(servers, one))) {
    early.push(id);
    if (isQuorum(servers, early)) return early;
  }
  return [];
}

/** Whether the servers that keep their ports open can hold the clients of all. */
export function holdAllClients(answers: ReadonlyMap<number, Answer>, early: readonly number[]): boolean {
  const open = [...answers].filter(([id]) => !early.includes(id));
  const capacity = open.reduce((sum, [, { connectionsMax }]) => sum + (connectionsMax ?? Number.POSITIVE_INFINITY), 0);
  return capacity > [...answers.values()].reduce((sum, { connections }) => sum + connections, 0);
}

/** Whether the connection limits allow all clients while ZooKeeper serves on the early servers alone. */
export function earlyServersHoldAll(answers: ReadonlyMap<number, Answer>, early: readonly number[]): boolean {
  return [...answers.values()].reduce((sum, { limitShare = 0 }) => sum + limitShare, 0) <= early.length;
}

/** Whether each of the servers has a snapshot that ZooKeeper is known to load. */
export function areProved({ id, servers }: Prepare, statuses: ReadonlyMap<number, Status>): boolean {
  return servers.every((one) => {
    const { stage, order: command, isProved } = statuses.get(one) ?? {};
    return command === id && (stage === "prepared" || (stage === "preparing" && isProved === true));
  });
}

/** Why the votes of these servers must not be taken now. Each reason names its remedy. */
export function blockers(
  servers: readonly Voter[],
  present: readonly number[],
  statuses: ReadonlyMap<number, Status>,
  question: string,
): readonly string[] {
  const found: string[] = [];
  const answers = new Map<number, Answer>();
  for (const id of present) {
    const status = statuses.get(id);
    const answer = status?.answer?.question === question ? status.answer : undefined;
    if (answer === undefined) found.push(`server ${id} ${silenceOf(status)}`);
    else answers.set(id, answer);
    for (const { level, text } of answer?.findings ?? []) {
      if (level === "stop") found.push(`server ${id}: ${text}`);
    }
  }
  const kinds = (of: (answer: Answer) => string | undefined) =>
    new Set([...answers.values()].flatMap((one) => of(one) ?? []));
  if (kinds(({ clusterId }) => clusterId).size > 1 || kinds(({ fingerprint }) => fingerprint).size > 1) {
    found.push(
      "the copies of the servers differ. Check that all have the same server lines and takeover.credentials, then run: rookery takeover release --start-over",
    );
  }
  // mutation: links-before-cutover
  found.push(...linkBlockers(answers, statuses));
  if (!isQuorum(servers, present)) found.push(`the servers ${present.join(", ")} have no majority of the votes`);
  return found;
}

/** Each pair of servers must have connected, and no call may have failed. */
function linkBlockers(answers: ReadonlyMap<number, Answer>, statuses: ReadonlyMap<number, Status>): readonly string[] {
  const linkOf = (from: number, to: number) => answers.get(from)?.links?.find(({ id }) => id === to);
  const calls = (id: number) => answers.get(id)?.links !== undefined;
  const found: string[] = [];
  for (const from of [...answers.keys()].filter(calls)) {
    for (const to of [...answers.keys()].filter((id) => id !== from)) {
      const { problem } = linkOf(from, to) ?? {};
      const isExpected = calls(to) ? from < to : isMember(statuses.get(to));
      if (problem !== undefined)
        found.push(`Rookery on server ${from} cannot connect to Rookery on server ${to}: ${problem}`);
      else if (isExpected && (linkOf(from, to) ?? linkOf(to, from)) === undefined)
        found.push(`Rookery has not connected between servers ${from} and ${to} yet. Try again`);
    }
  }
  return found;
}

export function silenceOf(status: Status | undefined): string {
  if (status === undefined)
    return "does not follow. Run `rookery serve` on its host. If it is down, exclude it with --without";
  if (status.problem !== undefined) return `is not ready: ${status.problem}`;
  return status.stage === "importing"
    ? "is still importing ZooKeeper's data. Wait for it"
    : "is behind. Wait until it has caught up";
}

/**
 * About how long no write is acknowledged on a rollback, in milliseconds. A JVM starts, loads the tree, and writes a
 * snapshot once it leads. The measurements are from `tools/interop/takeover`, where three servers share two cores.
 */
export function pauseOfReturn(
  { znodes, stateBytes }: Pick<Answer, "znodes" | "stateBytes">,
  isEarly: boolean,
): PlannedPause {
  const millions = Math.max(znodes / 1e6, stateBytes / 400e6);
  const testLoadMs = Math.round(3000 + 20_000 * millions);
  return { ms: 5000 + (isEarly ? Math.round(8000 * millions) : testLoadMs), testLoadMs };
}

/** The pause grows as the test load has, on a slow or busy host. */
export function measuredPause(planned: PlannedPause, testLoadMs: number): number {
  return Math.round(planned.ms * Math.max(1, testLoadMs / planned.testLoadMs));
}

function votes(servers: readonly Voter[], id: number): boolean {
  return servers.some((server) => idOf(server) === id && hasVote(server));
}
