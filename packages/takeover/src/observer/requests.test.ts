import { createRequest, ErrorCode, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { multiRequest } from "@rookery/protocol/internal";
import { fromZooKeeper } from "@rookery/zookeeper-files/internal";
import { describe, expect, it } from "vitest";
import { bytesOf } from "../../test/scripted-leader.ts";
import { at, transactionOf, written } from "../../test/stopped-host.ts";
import { disconnectCodeOf, EMPTY_MULTI, rejectionCode, withResults } from "./requests.ts";

const creation = (path: string, flags = 0) => ({ path, data: null, acl: OPEN_ACL, flags });
const create = (path: string, flags = 0) => bytesOf((out) => createRequest.encode(out, creation(path, flags)));
const error = (code: number) => [OpCode.error, transactionOf(at(1, 1), { type: "failure", code }).body] as const;

function multiOf(...parts: readonly (readonly [type: number, body: Buffer])[]) {
  const body = bytesOf((out) => {
    out.int(parts.length);
    for (const [type, bytes] of parts) {
      out.int(type);
      out.buffer(bytes);
    }
  });
  const from = { ...written(at(1, 1)), type: OpCode.multi, body };
  return withResults(from, fromZooKeeper(from).transaction.change);
}

describe("a write on its way to ZooKeeper's leader", () => {
  it("a harmless write is forwarded to ZooKeeper's leader unchanged", () => {
    expect(rejectionCode(OpCode.create, create("no path at all"))).toBeUndefined();
    expect(rejectionCode(EMPTY_MULTI.opcode, EMPTY_MULTI.body)).toBeUndefined();
    expect(rejectionCode(OpCode.closeSession, new Uint8Array(0))).toBeUndefined();
  });

  it("a truncated write is not forwarded", () => {
    const complete = create("/a");
    for (let length = 0; length < complete.length; length++)
      expect(rejectionCode(OpCode.create, complete.subarray(0, length))).toBe(ErrorCode.MARSHALLINGERROR);
  });

  it("a write that would crash ZooKeeper, or get no answer, is not forwarded", () => {
    const withTtl = (flags: number) => Buffer.concat([create("/a", flags), Buffer.alloc(8, 0xff)]);
    expect(rejectionCode(OpCode.createTTL, withTtl(0))).toBe(ErrorCode.BADARGUMENTS);
    expect(rejectionCode(OpCode.createTTL, withTtl(5))).toBeUndefined();
    const path = "/zookeeper/quota/zookeeper_limits";
    expect(rejectionCode(OpCode.create2, create(path))).toBe(ErrorCode.BADARGUMENTS);
    const operations = [{ type: OpCode.create, request: creation(path) }];
    const multi = bytesOf((out) => multiRequest.encode(out, { operations }));
    expect(rejectionCode(OpCode.multi, multi)).toBe(ErrorCode.BADARGUMENTS);
    expect(rejectionCode(502, create("/a"))).toBe(ErrorCode.UNIMPLEMENTED);
  });
});

describe("the answer to a multi", () => {
  const { body } = written(at(1, 1));

  it("a multi's reply has a Stat for each create that has one in ZooKeeper", () => {
    expect(multiOf([OpCode.create, body], [OpCode.create2, body])).toMatchObject({
      operations: [{ withStat: false }, { withStat: true }],
    });
  });

  it("a failed multi's reply has a code for each operation", () => {
    const failed = multiOf([OpCode.create, body], error(ErrorCode.NONODE), error(ErrorCode.RUNTIMEINCONSISTENCY));
    const operations = [0, -101, -2].map((code) => ({ type: "failure", code }));
    expect(failed).toEqual({ type: "multi", operations });
    expect(disconnectCodeOf(OpCode.multi, failed)).toBeUndefined();
  });

  it("a multi closes the connection if the session has moved", () => {
    expect(disconnectCodeOf(OpCode.multi, multiOf(error(ErrorCode.SESSIONMOVED)))).toBe(ErrorCode.SESSIONMOVED);
  });
});
