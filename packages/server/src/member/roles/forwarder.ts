/**
 * The request path of followers and observers. It forwards writes to the leader in batches, and asks the leader
 * to revalidate resumed sessions.
 */

import { Fifo } from "@rookery/protocol/internal";
import type { ForwardedRequest, PeerMessage } from "@rookery/protocol/peer";
import type { Identity } from "@rookery/tree";
import { type Client, type Proposal, proposalOf, type ServerSession } from "../clients/client.ts";
import { encodeIdentities } from "../clients/identity-codec.ts";
import type { InFlight } from "../clients/in-flight-writes.ts";
import type { MemberContext } from "../context.ts";
import type { Replication } from "../replication/replication.ts";
import { RECLAIM } from "../sessions/failover-rules.ts";
import { accepted, type Decision, rejected } from "./decision.ts";

const NO_IDENTITIES: readonly Identity[] = [];
/** How many requests, and how many bytes of them, go into one message. */
const BATCH_MAX = 1024;
const BATCH_BYTES_MAX = 1 << 20;

/** The timeout of a session revalidation, in milliseconds. After it, the client reconnects and tries again. */
const REVALIDATE_TIMEOUT_MS = 2000;

/**
 * Receives whether the session is valid (undefined if the leader did not answer), and an index after which the session
 * has no log entry.
 */
type OnRevalidated = (valid: boolean | undefined, index: number) => void;

type ForwardReply = Extract<PeerMessage, { type: "forwardReply" }>;

/**
 * Receives a request that no entry will answer, and the leader's decision: an error code, the index that answers a
 * reclaim, or that of an entry which was applied before it could be recognised.
 */
type OnDecided = (proposal: Proposal, decision: Decision) => void;

/**
 * The number of the next request, and of the last revalidation. They continue across leaders, so that a late
 * reply matches nothing newer.
 */
export interface SequenceNumbers {
  readonly request: number;
  readonly revalidation: number;
}

/**
 * The numbers with which a process starts. The leader may answer a revalidation after the process that asked has ended,
 * so each process has its own range of those. It discards the other requests of a connection when that ends.
 */
export function firstNumbersOf(bootId: number): SequenceNumbers {
  // mutation: revalidations-of-own-process
  return { request: 1, revalidation: (bootId % 2 ** 20) * 2 ** 32 };
}

export class Forwarder {
  private requests: ForwardedRequest[] = [];
  private identities: Uint8Array[] = [];
  private bytes = 0;
  /** The number of the first request in `requests`, and the number of the first request without an answer. */
  private first: number;
  private answered: number;
  private revalidation: number;
  /**
   * The requests from number `answered` on, and the bytes of each. Those that were answered out of order are undefined.
   */
  private readonly waiting = new Fifo<Proposal | undefined>();
  private readonly waitingSizes = new Fifo<number>();
  /** The bytes of the requests that were sent and have no answer. */
  private sentBytes = 0;
  /** Messages that wait until the leader has answered more of what was sent, each with the bytes of its requests. */
  private readonly held = new Fifo<{ readonly message: PeerMessage; readonly bytes: number }>();
  /** Pending revalidations, oldest first. */
  private readonly revalidations = new Map<number, { readonly done: OnRevalidated; readonly askedMs: number }>();
  private isStopped = false;

  constructor(
    private readonly base: MemberContext,
    private readonly replication: Replication,
    private readonly inFlight: InFlight,
    readonly leader: number,
    numbers: SequenceNumbers,
  ) {
    this.first = numbers.request;
    this.answered = numbers.request;
    this.revalidation = numbers.revalidation;
  }

  /** @param body - The request's record, without xid and opcode. */
  write(
    proposal: Proposal,
    session: Pick<ServerSession, "high" | "low"> & Partial<Pick<ServerSession, "scope">>,
    identities: readonly Identity[],
    body: Uint8Array,
  ): void {
    if (this.requests.length >= BATCH_MAX || this.bytes + body.length > BATCH_BYTES_MAX) this.flush();
    if (this.requests.length === 0) this.base.runtime.defer(this.flush);
    const encoded = encodeIdentities(identities);
    let identity = this.identities.indexOf(encoded);
    if (identity < 0) identity = this.identities.push(encoded) - 1;
    const { xid, opcode } = proposal;
    // The request follows the upgrade of its session, so the leader knows that session until it ends.
    const isGlobal = session.scope !== "local";
    this.requests.push({ sessionHigh: session.high, sessionLow: session.low, xid, opcode, identity, body, isGlobal });
    this.bytes += body.length;
    this.waiting.push(proposal);
    this.waitingSizes.push(body.length);
    this.inFlight.undecided++;
    this.inFlight.forwardedBytes += body.length;
  }

  /** Asks the leader to let a connection from before its election go on (`../failover.ts`). */
  reclaim(client: Client, epoch: number): void {
    const session = client.session as ServerSession;
    const body = Buffer.alloc(8);
    body.writeUInt32BE(epoch);
    body.writeUInt32BE(session.timeoutMs, 4);
    this.write(proposalOf(client, session, 0, RECLAIM, this.base.turn.nowMs), session, NO_IDENTITIES, body);
  }

  /**
   * Sends the collected requests. All that arrive in one event-loop iteration share a message, whichever sockets they
   * come from.
   */
  readonly flush = (): void => {
    if (this.requests.length === 0 || this.isStopped) return;
    const { first, requests, identities, bytes } = this;
    this.first += requests.length;
    this.requests = [];
    this.identities = [];
    this.bytes = 0;
    this.send({ type: "forward", first, requests, identities, acceptsAnyOrder: true }, bytes);
  };

  /**
   * Sends a message after all earlier ones, or queues it here. The connection to the leader may be slower than those of
   * the clients, and it is closed if its own send queue grows too long.
   */
  private send(message: PeerMessage, bytes: number): void {
    if (this.isStopped) return;
    if (this.held.length > 0 || this.isFull) {
      this.held.push({ message, bytes });
      return;
    }
    this.sentBytes += bytes;
    this.replication.send(this.leader, message);
  }

  private get isFull(): boolean {
    return this.sentBytes > this.base.bounds.forwardedBytesMax;
  }

  private sendHeld(): void {
    while (!this.isFull) {
      const next = this.held.shift();
      if (next === undefined) return;
      const { message, bytes } = next;
      // This revalidation has timed out. The client may have moved its session to another server, and sending it would
      // move the session back.
      if (message.type === "revalidate" && !this.revalidations.has(message.id)) continue;
      this.sentBytes += bytes;
      this.replication.send(this.leader, message);
    }
  }

  /** Stops forwarding to this leader. Returns the numbers with which the next forwarder continues. */
  stop(): SequenceNumbers {
    this.isStopped = true;
    return { request: this.first, revalidation: this.revalidation };
  }

  /**
   * The leader has given these requests their log indexes. Returns false if earlier requests or their answers are lost.
   */
  replied({ first, indexes, codes, mayOvertake }: ForwardReply, answered: OnDecided): boolean {
    const { waiting, waitingSizes, inFlight } = this;
    if (first > this.answered && mayOvertake !== true) return false;
    let offset = first - this.answered - 1;
    let refusals = 0;
    for (const index of indexes) {
      const code = index > 0 ? 0 : (codes[refusals++] ?? 0);
      // The reply is to a request from an earlier period as a follower, which the log or a reclaim settles.
      if (++offset < 0) continue;
      const proposal = waiting.at(offset);
      if (proposal?.index !== 0) return false;
      const bytes = waitingSizes.at(offset) as number;
      inFlight.undecided--;
      inFlight.forwardedBytes -= bytes;
      this.sentBytes -= bytes;
      proposal.index = index > 0 ? index : -1;
      // An earlier request may wait for a quota's count, and must not keep all later ones in memory.
      waiting.set(offset, undefined);
      const isOvertaken = index <= inFlight.own.passedIndex && inFlight.own.has(proposal);
      if (index <= 0 || proposal.opcode === RECLAIM || isOvertaken)
        answered(proposal, index > 0 ? accepted(index) : rejected(code));
    }
    for (; waiting.length > 0 && waiting.peek()?.index !== 0; this.answered++) {
      waiting.shift();
      waitingSizes.shift();
    }
    // mutation: send-held-writes
    this.sendHeld();
    return true;
  }

  /**
   * Asks the leader whether the session is valid. If so, this member becomes its owner, and may write for it. `done` is
   * not called if the leader is lost.
   */
  revalidate(session: bigint, timeoutMs: number, done: OnRevalidated): void {
    const id = ++this.revalidation;
    this.revalidations.set(id, { done, askedMs: this.base.turn.nowMs });
    // The revalidation must follow any earlier requests that the session has sent through this member.
    this.flush();
    const sessionHigh = Number(BigInt.asUintN(32, session >> 32n));
    this.send({ type: "revalidate", id, sessionHigh, sessionLow: Number(BigInt.asUintN(32, session)), timeoutMs }, 0);
  }

  revalidated(id: number, valid: boolean, index: number): void {
    const revalidation = this.revalidations.get(id);
    this.revalidations.delete(id);
    revalidation?.done(valid, index);
  }

  /** Fails the revalidations that have timed out. */
  expireRevalidations(): void {
    for (const [id, { done, askedMs }] of this.revalidations) {
      if (this.base.turn.nowMs - askedMs < REVALIDATE_TIMEOUT_MS) return;
      this.revalidations.delete(id);
      done(undefined, 0);
    }
  }
}
