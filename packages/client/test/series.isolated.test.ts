import { startTestServer } from "@rookery/server/testing";
import { expect, it, vi } from "vitest";
import { connect } from "../src/index.ts";

it("many calls that hold each other back cause one warning, unless their order was chosen", async () => {
  await using server = await startTestServer();
  await using zk = await connect(server.connectString);
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const warningsAfter = async (count: number, ordered?: boolean) => {
    const stop = new AbortController();
    const calls = Array.from({ length: count }, () => zk.createOrSet("/a", "", { ordered, signal: stop.signal }));
    stop.abort();
    await Promise.allSettled(calls);
    return warn.mock.calls.length;
  };
  expect([await warningsAfter(150), await warningsAfter(150)]).toEqual([0, 0]);
  expect([await warningsAfter(300, true), await warningsAfter(300, false)]).toEqual([0, 0]);
  expect([await warningsAfter(300), await warningsAfter(300)]).toEqual([1, 1]);
  expect(warn.mock.calls[0]).toMatchObject([
    expect.stringContaining("ordered: false"),
    { code: "ROOKERY_CALLS_IN_SERIES" },
  ]);
});
