import { ENTRY } from "@rookery/consensus/internal";
import { ErrorCode } from "@rookery/protocol/client";
import { encodeTransaction } from "@rookery/tree";
import { expect, it } from "vitest";
import { describeEntry } from "./describe.ts";

function describedFailure(code: number) {
  const change = { type: "failure", code } as const;
  const payload = encodeTransaction({ sessionHigh: 0, sessionLow: 7, xid: 0, timeMs: 0, change });
  const entry = { index: 2, epoch: 1, counter: 1, chain: 0, kind: ENTRY.transaction, payload };
  const { type, session, changes } = describeEntry(entry);
  return { type, session, changes };
}

it("the entry of a resumed session is described as a move, and not as a failure", () => {
  expect(describedFailure(ErrorCode.SESSIONMOVED)).toEqual({
    type: "moveSession",
    session: "0x0000000000000007",
    changes: [{ type: "moveSession" }],
  });
});

it("the entry of a failed write is described with its error code", () => {
  expect(describedFailure(ErrorCode.NONODE).changes).toEqual([{ type: "failure", code: -101 }]);
});
