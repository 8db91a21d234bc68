/**
 * What waits in the leader's scheduler, to which flow it belongs, and what it costs. The unit of cost is one small
 * write.
 */

import { OpCode } from "@rookery/protocol/client";
import { KeeperOpCode } from "@rookery/protocol/internal";
import type { ForwardedRequest } from "@rookery/protocol/peer";
import type { Identity, Transaction } from "@rookery/tree";
import type { Proposal, ServerSession } from "../clients/client.ts";

/** A request of one of the leader's own clients. The creation and the end of a session have an empty frame. */
export interface OwnWork {
  readonly kind: "own";
  readonly cost: number;
  readonly proposal: Proposal;
  readonly frame: Buffer;
  /** The store was cold when it arrived, so the prefetch gate has seen to its znodes. */
  readonly isPrefetched: boolean;
}

export interface ForwardedWork {
  readonly kind: "forwarded";
  readonly cost: number;
  readonly from: number;
  readonly number: number;
  readonly request: ForwardedRequest;
  readonly identities: readonly Identity[];
  /** Undefined if the leader did not know the session when the request arrived. */
  readonly session: ServerSession | undefined;
}

/** Work of the server itself. It may propose one entry. */
export interface LeaderTask {
  readonly kind: "task";
  readonly cost: number;
  readonly run: () => void;
}

/** How the leader's own jobs get their reserved share of the scheduler. */
export interface LeaderTasks {
  /** Queues a task. It runs after the next {@link resume}, as soon as an entry can be proposed. */
  push(run: () => void): void;
  resume(): void;
  /** Queues a task unless one of that name waits, and resumes. */
  reserve(name: string, run: () => void): void;
}

export type Work = OwnWork | ForwardedWork | LeaderTask;

export function sessionOfWork(work: Work): ServerSession | undefined {
  if (work.kind === "task") return undefined;
  return work.kind === "own" ? work.proposal.session : work.session;
}

/** How many bytes the log must have capacity for. */
export function bytesOfWork(work: Work): number {
  if (work.kind === "task") return 1;
  return work.kind === "own" ? work.frame.length : work.request.body.length;
}

/** So many bytes cost as much as one operation. */
const BYTES_PER_UNIT_BITS = 10;
/** The length of a short operation in a multi. */
const BYTES_PER_OPERATION_BITS = 5;
/**
 * A request waits until every busy session has been served that much cost. Capping the estimate bounds that wait; the
 * rest is charged afterwards.
 */
const ESTIMATE_MAX = 256;

export function estimateOf(opcode: number, bytes: number): number {
  if (opcode === KeeperOpCode.removeRecursive) return ESTIMATE_MAX;
  const isMulti = opcode === OpCode.multi || opcode === KeeperOpCode.multi;
  return Math.min(ESTIMATE_MAX, 1 + (bytes >>> (isMulti ? BYTES_PER_OPERATION_BITS : BYTES_PER_UNIT_BITS)));
}

export function costOf({ change }: Transaction, payloadBytes: number): number {
  const cost = 1 + (payloadBytes >>> BYTES_PER_UNIT_BITS);
  if (change.type === "multi") return cost + change.operations.length;
  return change.type === "closeSession" ? cost + change.paths.length : cost;
}
