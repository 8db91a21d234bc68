/**
 * Which client writes may be forwarded to ZooKeeper's leader, and what a transaction must hold so that its reply equals
 * ZooKeeper's.
 */

import {
  type CreateRequest,
  type CreateTTLRequest,
  ErrorCode,
  JuteReader,
  type MultiRequest,
  OpCode,
  ProtocolError,
  requestCodec,
} from "@rookery/protocol/client";
import { createMode, kindOf } from "@rookery/protocol/internal";
import type { Change } from "@rookery/tree";
import type { Operation } from "@rookery/tree/internal";
import type { ZkTransaction } from "@rookery/zookeeper-files";
import { CONFIG } from "./config-text.ts";

/**
 * An empty multi, which is forwarded instead of a request that must not reach the leader. So that request still gets a
 * zxid, and its reply stays in order.
 */
export const EMPTY_MULTI = { opcode: OpCode.multi, body: Buffer.from("ffffffff01ffffffff", "hex") } as const;

const ROOT_QUOTA = /^\/zookeeper\/quota\/zookeeper_(limits|stats)$/;
const CREATES: readonly number[] = [OpCode.create, OpCode.create2, OpCode.createContainer, OpCode.createTTL];

/**
 * The error with which a request is answered without the leader, as Rookery would answer it. Undefined if the leader
 * may get it. These requests harm ZooKeeper: a leader proposes an undecodable write with a zxid that it has used, and
 * the others crash its servers.
 */
export function rejectionCode(opcode: number, body: Uint8Array): number | undefined {
  if (opcode === OpCode.createSession || opcode === OpCode.closeSession) return undefined;
  const codec = kindOf(opcode) === "write" ? requestCodec(opcode) : undefined;
  if (codec === undefined) return ErrorCode.UNIMPLEMENTED;
  let asked: unknown;
  try {
    asked = codec.decode(new JuteReader(Buffer.from(body.buffer, body.byteOffset, body.length)));
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return ErrorCode.MARSHALLINGERROR;
  }
  if (opcode === OpCode.createTTL && createMode((asked as CreateTTLRequest).flags)?.kind !== "ttl")
    return ErrorCode.BADARGUMENTS;
  const all = opcode === OpCode.multi ? (asked as MultiRequest).operations : [{ type: opcode, request: asked }];
  if (all.some(({ type }) => kindOf(type) === "read")) return ErrorCode.MARSHALLINGERROR;
  const paths = all.flatMap(({ type, request }) => (CREATES.includes(type) ? (request as CreateRequest).path : []));
  return paths.some((path) => ROOT_QUOTA.test(path ?? "")) ? ErrorCode.BADARGUMENTS : undefined;
}

/** The part of a reconfig that `fromZooKeeper` omits: the new text of the configuration. */
export function reconfigIn({ body }: ZkTransaction): Change & { readonly type: "setData" } {
  const input = new JuteReader(body);
  input.skipBuffer();
  return { type: "setData", path: CONFIG, data: input.buffer(), version: input.int() };
}

/**
 * What `fromZooKeeper` leaves out of a multi: which creates answer with a Stat, and the codes if it has failed. The
 * transaction must have come as the leader has proposed it, and not from its log.
 */
export function withResults({ type, body }: ZkTransaction, change: Change): Change {
  if (type !== OpCode.multi) return change;
  const input = new JuteReader(body);
  const parts = Array.from({ length: input.count(8) }, () => ({ type: input.int(), bytes: input.buffer() }));
  const operations = parts.map((part, at): Operation => {
    const done = change.type === "multi" ? change.operations[at] : undefined;
    if (done !== undefined) return done.type === "create" ? { ...done, withStat: part.type !== OpCode.create } : done;
    // The operations before the failed one still look like changes.
    const code = part.type === OpCode.error ? Buffer.from(part.bytes ?? []).readInt32BE() : ErrorCode.OK;
    return { type: "failure", code };
  });
  return { type: "multi", operations };
}

/**
 * The code with which the client's connection ends without a reply, as at a ZooKeeper server. Undefined if there is a
 * reply.
 */
export function disconnectCodeOf(opcode: number, change: Change): number | undefined {
  if (opcode === OpCode.createSession && change.type === "failure") return ErrorCode.SESSIONEXPIRED;
  const all = change.type === "multi" ? change.operations : [change];
  const hasMoved = all.some((one) => one.type === "failure" && one.code === ErrorCode.SESSIONMOVED);
  return hasMoved ? ErrorCode.SESSIONMOVED : undefined;
}
