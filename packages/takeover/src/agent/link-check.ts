/**
 * Tests that the Rookery servers can connect to each other while ZooKeeper still serves, once per question (an
 * operator's request for the servers' state). ZooKeeper uses the quorum port only on its leader. So each follower's
 * Rookery listens there briefly, and every server dials all but the leader.
 */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { isMember, type Link, type Status } from "../control-messages.ts";
import type { Host, PeerProbe } from "../host.ts";
import { idOf, ownId } from "../settings.ts";
import { messageOf, refusal, TakeoverError } from "../takeover-error.ts";
import { srvrOf } from "../zookeeper/srvr.ts";
import { type Failure, moreInformative } from "./reach.ts";

/**
 * The servers see a question at different times, so a connection is retried for this long. The command waits longer for
 * the answers.
 */
const CALL_MS = 8000;
const CALL_AGAIN_MS = 150;
/**
 * How much longer than the retries the quorum port stays open. It is short, since ZooKeeper needs the port if this
 * server wins an election.
 */
const LINGER_MS = 4000;

export interface LinkResult {
  readonly links: readonly Link[];
  /** Why this server could not take part. */
  readonly failure?: string | undefined;
}

export class LinkCheck {
  readonly question: string;
  /** Undefined while calls are under way. */
  result: LinkResult | undefined;
  readonly finished: Promise<LinkResult>;
  /** Resolves when the quorum port is free again. */
  readonly closed: Promise<void>;
  readonly #host: Host;
  readonly #ending = new AbortController();
  readonly #opening: Promise<PeerProbe | undefined>;
  readonly #timer: NodeJS.Timeout;

  /** @param listens - False on the host of ZooKeeper's leader, which uses the quorum port itself. */
  constructor(host: Host, question: string, statuses: ReadonlyMap<number, Status>, listens: boolean, callMs = CALL_MS) {
    this.question = question;
    this.#host = host;
    this.#opening = host.openPeerProbe?.() ?? Promise.resolve(undefined);
    this.#timer = setTimeout(() => void this.close(), Math.max(callMs, CALL_MS) + LINGER_MS);
    this.closed = Promise.all([this.#opening, once(this.#ending.signal, "abort")]).then(
      ([probe]) => probe?.close(),
      () => {},
    );
    this.finished = this.#run([...statuses.values()], listens, performance.now() + callMs)
      .catch((error): LinkResult => ({ links: [], failure: messageOf(error) }))
      .then((result) => {
        this.result = result;
        return result;
      });
  }

  /** Whether no other server will call any more. */
  isOver(statuses: ReadonlyMap<number, Status>): boolean {
    const mayCall = ({ stage, checksLinks, answer }: Status) =>
      stage === "following" && checksLinks === true && answer?.question !== this.question;
    return this.result !== undefined && ![...statuses.values()].some(mayCall);
  }

  close(): Promise<void> {
    clearTimeout(this.#timer);
    this.#ending.abort();
    return this.closed;
  }

  async #run(statuses: readonly Status[], listens: boolean, endMs: number): Promise<LinkResult> {
    const probe = await this.#opening;
    if (probe === undefined) return { links: [] };
    if (listens) await probe.listen();
    const own = ownId(this.#host.settings);
    const others = statuses.filter((status) => status.id !== own);
    const links = await Promise.all(others.map((status) => this.#link(probe, status, endMs)));
    return { links: links.filter((link) => link !== undefined) };
  }

  /** Undefined for a server that does not listen. */
  async #link(probe: PeerProbe, status: Status, endMs: number): Promise<Link | undefined> {
    const { id, address, stage, checksLinks } = status;
    const line = this.#host.settings.members.find((member) => idOf(member) === id);
    const hasVote = isMember(status);
    if (line === undefined || !(hasVote || (stage === "following" && checksLinks === true))) return undefined;
    const { signal } = this.#ending;
    let failure: Failure = { outcome: "absent", why: `ZooKeeper does not serve at ${address}` };
    for (; !signal.aborted; await sleep(CALL_AGAIN_MS)) {
      const mode = hasVote ? "member" : (await srvrOf(this.#host, address))?.mode;
      if (mode === "leader") return undefined;
      const reach = mode === undefined || signal.aborted ? undefined : await probe.call(line.sid, hasVote);
      if (reach?.outcome === "connected") return { id };
      if (reach !== undefined) failure = moreInformative(reach, failure);
      if (performance.now() > endMs) break;
    }
    return { id, problem: failure.why };
  }
}

/** Why these waiting members would not talk to this server. Undefined if one would, or if none listens. */
export async function refusalOfMembers(host: Host, sids: readonly number[]): Promise<string | undefined> {
  const probe = await host.openPeerProbe?.();
  if (probe === undefined) return undefined;
  const lines = host.settings.members.filter(({ sid }) => sids.includes(sid));
  const calls = lines.map(async (line) => {
    const reach = await probe.call(line.sid, true);
    if (reach.outcome === "connected") return;
    const text = `Rookery cannot connect to Rookery on server ${idOf(line)}: ${reach.why}`;
    throw reach.outcome === "absent" ? new Error(text) : refusal(text);
  });
  return Promise.any(calls)
    .then(
      () => undefined,
      ({ errors }: AggregateError) => errors.find((one) => one instanceof TakeoverError)?.message,
    )
    .finally(() => probe.close());
}
