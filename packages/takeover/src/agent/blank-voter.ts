/**
 * The stage `marking`: a stopped server makes the mark through the servers that still serve, and becomes a blank voter. That is a founder with
 * an empty log. Its own files can never have the mark, and it needs none of them.
 *
 * **Invariant** (T4): a blank voter was fenced before its mark was made, has seen that mark committed, and has been fenced since. So all that it
 * has acknowledged lies below the mark, and each later write is on a quorum without it. Every quorum with it has a log with all of these.
 */
import { isCoordinationError } from "@rookery/client";
import { markText, newSecret, type View } from "../control-znodes.ts";
import { idOf, isQuorum, othersAddresses, serversOf } from "../settings.ts";
import { refusal, TakeoverError } from "../takeover-error.ts";
import { lift } from "../zookeeper/fence.ts";
import { type Srvr, srvrOf } from "../zookeeper/srvr.ts";
import { type AgentState, isUnanswered } from "./agent-state.ts";
import { deniedText, findingsFromAfar } from "./preflight.ts";
import type { Mark } from "./stage-file.ts";
import { stopForGood } from "./take-vote.ts";

/** A server that has no answer after so many tries lifts its fence again. ZooKeeper may need the vote. */
const TRIES = 5;
const RETRY_MS = 200;

/** What the other servers say to `srvr`. Undefined stands for one that does not serve. */
export type Others = readonly (Srvr | undefined)[];

export function askOthers({ host }: AgentState): Promise<Others> {
  return Promise.all(othersAddresses(host.settings).map((address) => srvrOf(host, address)));
}

/**
 * Why the members that wait for a quorum would not talk to this server. Undefined if one would, or if none listens. The vote of a stopped
 * server stays ZooKeeper's while there is a reason.
 */
export async function refusalOfMembers({ host }: AgentState, others: Others): Promise<string | undefined> {
  const { members, sid } = host.settings;
  const lines = members.filter((member) => member.sid !== sid).filter((_, at) => others[at]?.isRookery !== false);
  const trial = lines.length === 0 ? undefined : await host.openPeerTrial?.();
  if (trial === undefined) return undefined;
  const calls = lines.map(async (line) => {
    const reach = await trial.call(line.sid, true);
    if (reach.outcome === "connected") return;
    const text = `Rookery cannot connect to Rookery on server ${idOf(line)}: ${reach.why}`;
    throw reach.outcome === "refused" ? refusal(text) : new Error(text);
  });
  return Promise.any(calls)
    .then(
      () => undefined,
      ({ errors }: AggregateError) => errors.find((one) => one instanceof TakeoverError)?.message,
    )
    .finally(() => trial.close());
}

/** Whether no other vote can be Rookery's. */
export function areAllZooKeeper(others: Others): boolean {
  return others.every((one) => one?.isRookery === false);
}

/**
 * Enters the stage, if this server may make the mark. Otherwise resolves to the reason why not.
 * @throws {@link TakeoverError} `REFUSED` if the ensemble cannot be taken over.
 */
export async function beginMarking(agent: AgentState, others: Others): Promise<string | undefined> {
  const { settings } = agent.host;
  const srvr = others.find((one) => one !== undefined);
  if (srvr === undefined) return "no other server serves";
  // Nothing has read the ACLs, so nothing shows that any client may give orders.
  if (settings.login === undefined) return "takeover.login is not set";
  if (isQuorum(serversOf(settings), [agent.id])) return "its vote alone is a majority";
  try {
    if (!isFree(agent, await readControl(agent), others)) return "another server has made the mark";
    await refuseObstacles(agent, srvr);
  } catch (error) {
    if (isCoordinationError(error, "NO_AUTH")) throw refusal(deniedText(settings, error));
    if (!isUnanswered(error)) throw error;
    return "no other server gives a session";
  }
  await agent.write({ stage: "marking", secret: newSecret() });
  return undefined;
}

/** Leaves the stage for `taking`, or for `reading` with the fence lifted. */
export async function makeMark(agent: AgentState): Promise<void> {
  const { host } = agent;
  const { secret } = agent.record;
  let mark: Mark | undefined;
  try {
    if (secret !== undefined) {
      // mutation: fence-before-cutover
      await stopForGood(host);
      mark = await committedMark(agent, secret);
    }
  } finally {
    if (mark === undefined) {
      // The secret goes first. A mark with it may still come, and must not count once ZooKeeper could have run here.
      // mutation: forget-cutover
      await agent.write({ secret: undefined });
      await lift(host);
      await agent.write({ stage: "reading" });
    }
  }
  if (mark === undefined) return;
  await host.removeData();
  await agent.write({ stage: "taking", secret: undefined, base: { mark, digest: undefined, hasDigests: false } });
  host.say(`Rookery has the vote of server ${agent.id}. It serves when a majority of the servers is Rookery's.`);
}

/** The mark with this secret. Undefined if another server was first, or if no answer comes. */
async function committedMark(agent: AgentState, secret: string): Promise<Mark | undefined> {
  for (let tries = 0; tries < TRIES && !agent.signal.aborted; tries++) {
    try {
      let view = await readControl(agent);
      const others = await askOthers(agent);
      const srvr = others.find((one) => one !== undefined);
      if (srvr !== undefined) {
        if (view.mark?.secret !== secret && isFree(agent, view, others)) {
          await agent.control?.replace(view, markText(secret, agent.id));
          view = await readControl(agent);
        }
        // mutation: own-cutover-only
        if (view.mark?.secret !== secret) return undefined;
        // The members may have changed since the first look. A change behind the mark shows in the others' logs.
        if (!srvr.isRookery) await refuseObstacles(agent, srvr);
        return view.mark;
      }
    } catch (error) {
      if (!isUnanswered(error)) throw error;
    }
    await agent.pause(RETRY_MS);
  }
  return undefined;
}

/** Whether a new mark would make no other server's copy or vote useless. */
function isFree({ id }: AgentState, { mark, statuses }: View, others: Others): boolean {
  if (others.some((one) => one?.isRookery === true)) return false;
  return mark === undefined || (areAllZooKeeper(others) && [...statuses.keys()].every((one) => one === id));
}

async function readControl(agent: AgentState): Promise<View> {
  const control = await agent.connect(agent.others);
  await control.client.sync("/", { timeoutMs: 2000 });
  return control.read();
}

async function refuseObstacles(agent: AgentState, srvr: Srvr): Promise<void> {
  const { client } = await agent.connect(agent.others);
  const stops = (await findingsFromAfar(agent.host.settings, srvr, client)).filter(({ level }) => level === "stop");
  if (stops.length > 0) throw refusal(`No vote is taken:\n${stops.map(({ text }) => `  ${text}`).join("\n")}`);
}
