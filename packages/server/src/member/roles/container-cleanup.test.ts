import { OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { expect, it, vi } from "vitest";
import { request, rig } from "../../../test/harness.ts";

// kills mutation: collect-next-batch
it("expired znodes are deleted in batches with pauses, and no timer for that runs afterwards", async () => {
  const { connect, send, runtime, member } = await rig({ containerCheckIntervalMs: 5000 });
  const client = await connect({ timeoutMs: 20_000 });
  const before = member.base.tree.nodeCount;
  for (let at = 0; at < 250; at++) {
    send(client, request(at + 1, OpCode.createTTL, { path: `/t${at}`, data: null, acl: OPEN_ACL, flags: 5, ttl: 1n }));
    await runtime.settle();
  }
  const left: number[] = [];
  for (const ms of [4950, 100, 100, 100, 100]) {
    await runtime.advance(ms);
    left.push(member.base.tree.nodeCount - before);
  }
  expect(left).toEqual([250, 150, 50, 0, 0]);
  const after = vi.spyOn(runtime, "after");
  await runtime.advance(2000);
  expect(after.mock.calls.filter(([ms]) => ms === 100)).toEqual([]);
});
