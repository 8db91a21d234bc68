/**
 * A ZooKeeper ensemble as the one peer of a member. To the member it is an established leader, and the member is its
 * observer. Packets of ZooKeeper's leader become messages of ours, and the other way round. This file has no socket and
 * no clock.
 *
 * **Invariant**: the member gets one batch at a time, and the next one when its tree has that. So the tree can be
 * compared with ZooKeeper's digest between two batches, and the only backlog is here, where it is bounded.
 */

import { OpCode } from "@rookery/protocol/client";
import { Fifo } from "@rookery/protocol/internal";
import type { PeerMessage } from "@rookery/protocol/peer";
import type { OwnPeers } from "@rookery/server";
import { IdentityReader, NO_HANDLERS, type PeerHandlers, type Runtime, type Timer } from "@rookery/server/internal";
import type { LogEntry, LogPosition } from "@rookery/storage";
import type { Change, Tree } from "@rookery/tree";
import { sessionIdOf } from "@rookery/tree/internal";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import { epochStartBehind, fromZooKeeper, type Translated, transactionBehind } from "@rookery/zookeeper-files/internal";
import { hex, TakeoverError } from "../takeover-error.ts";
import { idsIn } from "./config-text.ts";
import type { Digests } from "./digests.ts";
import {
  configBehind,
  isNewTransaction,
  type ObserverPosition,
  queuedBytesOf,
  refuseTaken,
  ZOOKEEPER,
} from "./joining.ts";
import { PACKET, type Packet, ping, request, revalidate, transactionIn, verdictIn } from "./packets.ts";
import { disconnectCodeOf, EMPTY_MULTI, reconfigIn, rejectionCode, withResults } from "./requests.ts";
import type { StartBacklog } from "./start-backlog.ts";

const BATCH = { entries: 1024, bytes: 1 << 20 };
/** How many bytes the member may have that are not on its disk yet. */
const UNSTORED_BYTES_MAX = 32 << 20;
const HEARTBEAT_MS = 50;
/** How soon the tree is polled again, if the member needs several time slices for a batch. */
const POLL_MS = 1;
/**
 * Forwarded requests get the observer's own cxids from this value on, instead of the clients' xids, which repeat on
 * each connection.
 */
export const CXID_MIN = 2 ** 30;
const SYNC = { session: 0n, cxid: 0, opcode: OpCode.sync, body: Buffer.from("000000012f", "hex"), identities: [] };

export interface PeerSetup {
  readonly id: number;
  /** What the member's state has. */
  readonly held: ObserverPosition;
  /**
   * A random number from 0 to {@link CXID_MIN}, since requests of an earlier process may still be in flight in the
   * leader.
   */
  readonly firstCxid: number;
  readonly backlogBytesMax: number;
  readonly runtime: Runtime;
  /** Called when the member's data has become unusable. */
  onFailure(error: Error): void;
}

/** A request in flight at the leader. */
interface Pending {
  /** The member's number for the request. */
  readonly number: number;
  readonly session: bigint;
  readonly cxid: number;
  readonly opcode: number;
  /** The error for the client, if the leader was sent {@link EMPTY_MULTI} instead. */
  readonly rejection: number | undefined;
}

type Waiting =
  | { readonly type: "transaction"; readonly transaction: ZkTransaction; readonly asked: Pending | undefined }
  | { readonly type: "epoch"; readonly epoch: number }
  | { readonly type: "synced"; readonly id: number };

/** The state of one connection to a leader. The leader answers each kind of request in order. */
class LeaderConnection {
  /** Whether the member has acknowledged the epoch. */
  isLed = false;
  /** Its transactions come before all of {@link backlog}, apart from the start of the epoch. */
  atStart: StartBacklog | undefined;
  readonly backlog = new Fifo<Waiting>();
  backlogBytes = 0;
  backlogTransactions = 0;
  readonly requests = new Fifo<Pending>();
  readonly syncs = new Set<number>();
  readonly questions = new Fifo<{ readonly id: number; readonly session: bigint }>();
  /** The timeouts of the sessions that have connected here. A touch with another timeout would change the session's. */
  readonly timeouts = new Map<bigint, number>();
  messages: PeerMessage[] = [];
  readonly epoch: number;
  readonly send: (packet: Buffer) => void;
  /** The zxid of the last transaction received. */
  zxid: bigint;

  constructor(epoch: number, zxid: bigint, send: (packet: Buffer) => void) {
    this.epoch = epoch;
    this.zxid = zxid;
    this.send = send;
  }

  /** Takes what has waited longest. */
  next(): Waiting | undefined {
    const early = this.backlog.peek()?.type === "epoch" ? undefined : this.atStart?.shift();
    const next = early
      ? ({ type: "transaction", transaction: early, asked: undefined } as const)
      : this.backlog.shift();
    if (next?.type !== "transaction") return next;
    this.backlogTransactions--;
    if (early === undefined) this.backlogBytes -= queuedBytesOf(next.transaction);
    return next;
  }
}

export class ZooKeeperPeer implements OwnPeers {
  readonly isZooKeeper = true;
  handlers: PeerHandlers = NO_HANDLERS;
  /** Must be set before the member opens, if digests are compared. */
  digests: Digests | undefined;
  /** What the member has been given so far. The observer joins a leader with this. */
  held: ObserverPosition;
  readonly #setup: PeerSetup;
  readonly #identities = new IdentityReader();
  #term: LeaderConnection | undefined;
  #member: { readonly tree: () => Tree; last: LogPosition } | undefined;
  /** The batch that the tree does not have yet. */
  #batch: { readonly prev: LogPosition; readonly entries: LogEntry[]; readonly compare?: () => void } | undefined;
  readonly #unstored = new Fifo<{ readonly index: number; readonly bytes: number }>();
  #unstoredBytes = 0;
  #cxid: number;
  #isTurnDue = false;
  #heartbeats: Timer | undefined;
  #poll: Timer | undefined;

  constructor(setup: PeerSetup) {
    this.#setup = setup;
    this.held = setup.held;
    this.#cxid = setup.firstCxid;
  }

  // ── The leader ─────────────────────────────────────────────────────────────────────────────────────────────

  /** The observer is up to date with the leader of this epoch, once it has what it `missed`. */
  onJoined(
    epoch: number,
    missed: readonly ZkTransaction[],
    send: (packet: Buffer) => void,
    atStart?: StartBacklog,
  ): void {
    const term = new LeaderConnection(epoch, this.held.zxid, send);
    term.atStart = atStart;
    this.#term = term;
    const isOld = ({ zxid }: ZkTransaction) => Number(zxid >> 32n) < epoch;
    for (const transaction of missed) this.#onTransaction(term, transaction);
    if (missed.every(isOld)) term.backlog.push({ type: "epoch", epoch });
    if (this.#member !== undefined) this.handlers.onLinkUp(ZOOKEEPER);
  }

  /**
   * Throws if the connection must end: {@link TakeoverError} as `Synchronizer` does, and other errors if joining again
   * helps.
   */
  onPacket(packet: Packet): void {
    const term = this.#term as LeaderConnection;
    switch (packet.type) {
      case PACKET.inform:
      case PACKET.informAndActivate:
        this.#onTransaction(term, transactionIn(packet));
        break;
      case PACKET.ping:
        term.send(ping(packet.zxid));
        return;
      case PACKET.sync: {
        const [id] = term.syncs;
        if (id === undefined) throw new Error("the leader answers a sync that was not asked for");
        term.syncs.delete(id);
        term.backlog.push({ type: "synced", id });
        break;
      }
      case PACKET.revalidate: {
        const { session, isAlive } = verdictIn(packet);
        const question = term.questions.shift();
        if (question?.session !== session) throw new Error(`the leader speaks of session ${hex(session)} unasked`);
        if (!isAlive) term.timeouts.delete(session);
        term.messages.push({ type: "revalidateReply", id: question.id, valid: isAlive });
        break;
      }
      default:
        throw new Error(`the leader sends a packet of type ${packet.type} to an observer`);
    }
    this.#schedule();
  }

  /** Drops the transactions that the member has not received yet. The next leader sends them again. */
  onLeft(): void {
    if (this.#term === undefined) return;
    this.#term.atStart?.close();
    this.#term = undefined;
    if (this.#member !== undefined) this.handlers.onLinkDown(ZOOKEEPER);
  }

  #onTransaction(term: LeaderConnection, transaction: ZkTransaction): void {
    if (!isNewTransaction(term.zxid, transaction)) return;
    const { zxid, type, session, cxid } = transaction;
    term.zxid = zxid;
    if (type === OpCode.reconfig) refuseTaken(this.#setup.id, idsIn(configBehind(transaction)));
    if (type === OpCode.closeSession) term.timeouts.delete(session);
    const next = term.requests.peek();
    const asked = next?.session === session && next.cxid === cxid ? term.requests.shift() : undefined;
    term.backlogTransactions++;
    if (this.#member === undefined && term.atStart?.offer(transaction) === true) return;
    term.backlog.push({ type: "transaction", transaction, asked });
    term.backlogBytes += queuedBytesOf(transaction);
    if (term.backlogBytes > this.#setup.backlogBytesMax) throw new Error("the observer does not keep up");
  }

  // ── The member ─────────────────────────────────────────────────────────────────────────────────────────────

  async start(): Promise<void> {}

  opened(tree: () => Tree): void {
    const { index, epoch, counter, chain } = tree().applied;
    this.#member = { tree, last: { index, epoch, counter, chain } };
    this.#heartbeats = this.#setup.runtime.every(HEARTBEAT_MS, () => this.#heartbeat());
    if (this.#term !== undefined) this.handlers.onLinkUp(ZOOKEEPER);
  }

  async close(): Promise<void> {
    this.#heartbeats?.stop();
    this.#member = undefined;
  }

  /** Never congested, since only a leader sends entries. */
  congested(): boolean {
    return false;
  }

  send(_to: number, message: PeerMessage): void {
    const term = this.#term;
    if (term === undefined || this.#member === undefined) return;
    const { epoch } = term;
    const { last } = this.#member;
    switch (message.type) {
      case "notify": {
        const vote = { epoch: last.epoch, counter: last.counter, priority: 0, sid: ZOOKEEPER };
        const role = { state: "leading", leader: ZOOKEEPER, established: true } as const;
        term.messages.push({ type: "notify", ...role, round: message.round, vote, acceptedEpoch: epoch });
        break;
      }
      case "join":
        term.messages.push({ type: "newEpoch", epoch, leaderBoot: 1, last, established: true });
        break;
      case "ackEpoch":
        if (message.epoch !== epoch) return;
        term.isLed = true;
        this.#heartbeat();
        // A member that is not following yet drops what it is sent, so the batch is repeated. An empty append tells it
        // that its log matches the leader's.
        this.#append(term, this.#batch?.prev ?? last, this.#batch?.entries ?? []);
        this.#onStored(message.last.index);
        break;
      case "appendAck":
        this.#onStored(message.durable);
        break;
      default:
        if (term.isLed) this.#ask(term, message);
        return;
    }
    this.#schedule();
  }

  #ask(term: LeaderConnection, message: PeerMessage): void {
    switch (message.type) {
      case "forward":
        this.#forward(term, message);
        return;
      case "readIndex":
        // The member repeats its request while it waits, so only the first is forwarded.
        if (!term.syncs.has(message.id)) term.send(request(SYNC));
        term.syncs.add(message.id);
        return;
      case "revalidate": {
        const session = sessionIdOf(message);
        term.questions.push({ id: message.id, session });
        term.timeouts.set(session, message.timeoutMs);
        term.send(revalidate(session, message.timeoutMs));
        return;
      }
      case "touch": {
        const ids = Buffer.from(message.sessions);
        const heard: [bigint, number][] = [];
        for (let at = 0; at < ids.length; at += 8) {
          const session = ids.readBigInt64BE(at);
          const timeoutMs = term.timeouts.get(session);
          if (timeoutMs !== undefined) heard.push([session, timeoutMs]);
        }
        // The leader accepts a ping at any time. Waiting for its next ping would cost the sessions up to half a tick.
        term.send(ping(term.zxid, heard));
        return;
      }
    }
  }

  #forward(
    term: LeaderConnection,
    { first, requests, identities: encoded }: PeerMessage & { readonly type: "forward" },
  ): void {
    const lists = encoded.map((bytes) => this.#identities.decode(bytes));
    for (const [at, forwarded] of requests.entries()) {
      const { opcode, body, identity } = forwarded;
      const session = sessionIdOf(forwarded);
      this.#cxid = (this.#cxid + 1) % CXID_MIN;
      const cxid = CXID_MIN + this.#cxid;
      const rejection = rejectionCode(opcode, body);
      if (opcode === OpCode.createSession) term.timeouts.set(session, Buffer.from(body).readInt32BE());
      term.requests.push({ number: first + at, session, cxid, opcode, rejection });
      const sent = rejection === undefined ? { opcode, body } : EMPTY_MULTI;
      term.send(request({ session, cxid, ...sent, identities: lists[identity] ?? [] }));
    }
  }

  #onStored(index: number): void {
    for (let next = this.#unstored.peek(); next !== undefined && next.index <= index; next = this.#unstored.peek()) {
      this.#unstoredBytes -= next.bytes;
      this.#unstored.shift();
    }
  }

  /** Sends a heartbeat. Its commit index includes the backlog, so that a member that is behind accepts no clients. */
  #heartbeat(): void {
    const term = this.#term;
    if (term?.isLed !== true || this.#member === undefined) return;
    const commit = this.#member.last.index + term.backlogTransactions;
    const rest = { established: true, sentAt: 0, readSeq: 0, digestIndex: 0, digest: 0, levels: [] };
    term.messages.push({ type: "heartbeat", epoch: term.epoch, commit, ...rest });
    this.#schedule();
  }

  // ── Turns ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** The member is never called from within one of its own calls. */
  #schedule(): void {
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    this.#setup.runtime.defer(this.#turn);
  }

  readonly #turn = (): void => {
    this.#isTurnDue = false;
    const term = this.#term;
    if (term === undefined || this.#member === undefined) return;
    const tree = this.#member.tree();
    const isCaughtUp = !tree.busy && tree.applied.index === this.#member.last.index;
    try {
      if (isCaughtUp) {
        const compare = this.#batch?.compare;
        this.#batch = undefined;
        compare?.();
        if (term.isLed && this.#unstoredBytes <= UNSTORED_BYTES_MAX) this.#deliverBatch(term, this.#member);
      }
    } catch (error) {
      this.#setup.onFailure(error as Error);
      this.onLeft();
      return;
    }
    const { messages } = term;
    term.messages = [];
    for (const message of messages) this.handlers.onMessage(ZOOKEEPER, message);
    if (messages.length > 0) this.handlers.onTurnEnd();
    // The member's own turn is scheduled first, and usually applies the whole batch.
    if (isCaughtUp && this.#batch !== undefined) this.#schedule();
    else if (!isCaughtUp && term.isLed) this.#pollAgain();
  };

  #pollAgain(): void {
    this.#poll?.stop();
    this.#poll = this.#setup.runtime.after(POLL_MS, () => this.#schedule());
  }

  #deliverBatch(term: LeaderConnection, member: { readonly tree: () => Tree; last: LogPosition }): void {
    const prev = member.last;
    const entries: LogEntry[] = [];
    const batch: Translated[] = [];
    let bytes = 0;
    const add = (entry: LogEntry) => {
      const { index, epoch, counter, chain, payload } = entry;
      entries.push(entry);
      member.last = { index, epoch, counter, chain };
      bytes += payload.length;
    };
    const begin = (epoch: number) => {
      if (epoch > member.last.epoch) add(epochStartBehind(member.last, epoch, ZOOKEEPER));
    };
    while (entries.length < BATCH.entries && bytes < BATCH.bytes) {
      const next = term.next();
      if (next === undefined) break;
      if (next.type === "epoch") {
        begin(next.epoch);
      } else if (next.type === "synced") {
        term.messages.push({ type: "readIndexAck", id: next.id, index: member.last.index });
      } else {
        const { transaction: from, asked } = next;
        const { transaction, digest } = fromZooKeeper(from);
        const change = changeFor(from, transaction.change, asked);
        begin(Number(from.zxid >> 32n));
        if (Number(from.zxid >> 32n) < member.last.epoch)
          throw new TakeoverError("STALE", `the leader sends ${hex(from.zxid)}, of an epoch that has ended`);
        add(transactionBehind(member.last, { ...transaction, change }));
        batch.push({ transaction, digest });
        this.held = { zxid: from.zxid, config: from.type === OpCode.reconfig ? configBehind(from) : this.held.config };
        if (asked !== undefined) term.messages.push(replyTo(asked, change, member.last.index));
      }
    }
    if (entries.length === 0) return;
    const compare = this.digests?.around(member.tree(), batch, this.held.zxid);
    this.#batch = { prev, entries, ...(compare && { compare }) };
    this.#unstored.push({ index: member.last.index, bytes });
    this.#unstoredBytes += bytes;
    this.#append(term, prev, entries);
  }

  #append({ messages, epoch }: LeaderConnection, prev: LogPosition, entries: readonly LogEntry[]): void {
    messages.push({ type: "append", epoch, prev, entries, commit: prev.index + entries.length, sentAt: 0 });
  }
}

/** No other server has this log, so its entries may hold details that only this member's clients need. */
function changeFor(from: ZkTransaction, canonical: Change, asked: Pending | undefined): Change {
  if (from.type === OpCode.reconfig) return reconfigIn(from);
  if (asked === undefined) return canonical;
  return asked.rejection === undefined ? withResults(from, canonical) : { type: "failure", code: asked.rejection };
}

function replyTo({ number, opcode }: Pending, change: Change, index: number): PeerMessage {
  const code = disconnectCodeOf(opcode, change);
  const outcome = code === undefined ? { indexes: [index], codes: [] } : { indexes: [0], codes: [code] };
  return { type: "forwardReply", first: number, ...outcome };
}
