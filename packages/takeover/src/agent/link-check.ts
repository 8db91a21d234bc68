/**
 * Proves, for each question, that the Rookery servers can connect to each other while ZooKeeper still serves. ZooKeeper uses the quorum port
 * on its leader alone. So each follower's Rookery listens there for a moment, and every server calls all but the leader.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isMember, type Link, type Status } from "../control-messages.ts";
import type { Host, PeerTrial } from "../host.ts";
import { idOf, ownId } from "../settings.ts";
import { messageOf, refusal, TakeoverError } from "../takeover-error.ts";
import { srvrOf } from "../zookeeper/srvr.ts";

/** The servers see a question at different times, so a call is repeated for this long. The command waits longer for the answers. */
const CALL_MS = 8000;
const CALL_AGAIN_MS = 150;
/** ZooKeeper needs the port if this server wins an election, so it is held no longer than this. */
const LISTEN_MS = 12_000;

export interface LinkResult {
  readonly links: readonly Link[];
  /** Why this server could not take part. */
  readonly failure?: string | undefined;
}

export class LinkCheck {
  readonly question: string;
  /** Undefined while calls are under way. */
  result: LinkResult | undefined;
  readonly #host: Host;
  readonly #ending = new AbortController();
  readonly #opening: Promise<PeerTrial | undefined>;
  readonly #timer: NodeJS.Timeout;
  #closing: Promise<void> | undefined;

  /** @param listens - False beside ZooKeeper's leader. */
  constructor(host: Host, question: string, statuses: ReadonlyMap<number, Status>, listens: boolean, callMs = CALL_MS) {
    this.question = question;
    this.#host = host;
    this.#opening = host.openPeerTrial?.() ?? Promise.resolve(undefined);
    this.#timer = setTimeout(() => void this.close(), LISTEN_MS);
    void this.#run([...statuses.values()], listens, performance.now() + callMs)
      .catch((error): LinkResult => ({ links: [], failure: messageOf(error) }))
      .then((result) => {
        this.result = result;
      });
  }

  /** Whether no other server will call any more. */
  isOver(statuses: ReadonlyMap<number, Status>): boolean {
    const mayCall = ({ stage, checksLinks, answer }: Status) =>
      stage === "following" && checksLinks === true && answer?.question !== this.question;
    return this.result !== undefined && ![...statuses.values()].some(mayCall);
  }

  /** Resolves when the quorum port is free again. */
  close(): Promise<void> {
    clearTimeout(this.#timer);
    this.#ending.abort();
    this.#closing ??= this.#opening.then(
      (trial) => trial?.close(),
      () => {},
    );
    return this.#closing;
  }

  async #run(statuses: readonly Status[], listens: boolean, endMs: number): Promise<LinkResult> {
    const trial = await this.#opening;
    if (trial === undefined) return { links: [] };
    if (listens) await trial.listen();
    const own = ownId(this.#host.settings);
    const others = statuses.filter((status) => status.id !== own);
    const links = await Promise.all(others.map((status) => this.#link(trial, status, endMs)));
    return { links: links.filter((link) => link !== undefined) };
  }

  /** Undefined for a server that does not listen. */
  async #link(trial: PeerTrial, status: Status, endMs: number): Promise<Link | undefined> {
    const { id, address, stage, checksLinks } = status;
    const line = this.#host.settings.members.find((member) => idOf(member) === id);
    const hasVote = isMember(status);
    if (line === undefined || !(hasVote || (stage === "following" && checksLinks === true))) return undefined;
    const { signal } = this.#ending;
    let [problem, isRefused] = [`ZooKeeper does not serve at ${address}`, false];
    for (; !signal.aborted; await sleep(CALL_AGAIN_MS)) {
      const mode = hasVote ? "member" : (await srvrOf(this.#host, address))?.mode;
      if (mode === "leader") return undefined;
      const reach = mode === undefined || signal.aborted ? undefined : await trial.call(line.sid, hasVote);
      if (reach?.outcome === "connected") return { id };
      // A refusal says more than a port that has closed since.
      if (reach !== undefined && (reach.outcome === "refused" || !isRefused)) problem = reach.why;
      isRefused ||= reach?.outcome === "refused";
      if (performance.now() > endMs) break;
    }
    return { id, problem };
  }
}

/** Why these waiting members would not talk to this server. Undefined if one would, or if none listens. */
export async function refusalOfMembers(host: Host, sids: readonly number[]): Promise<string | undefined> {
  const trial = await host.openPeerTrial?.();
  if (trial === undefined) return undefined;
  const lines = host.settings.members.filter(({ sid }) => sids.includes(sid));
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
