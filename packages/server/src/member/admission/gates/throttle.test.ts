import { OpCode } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { ask, frame, type HandTransport, rig } from "../../../../test/harness.ts";
import type { ServerOptions } from "../../../options.ts";

const close = (xid: number) => frame(xid, OpCode.closeSession);

/** One write is on its way and its flush does not end, so that everything else waits for its turn. */
async function busy(options: Partial<ServerOptions>) {
  const made = await rig({ throttledRequestsMax: 1, ...options });
  const writer = await made.connect();
  const other = await made.connect();
  made.engine.hold();
  made.send(writer, ask.create(1, "/a"));
  await made.runtime.settle();
  for (const client of [writer, other]) client.take();
  const { stats } = made.member.base;
  return { ...made, writer, other, stats };
}

describe("the request throttle", () => {
  it("a request that waits longer than throttled_op_wait_time gets THROTTLEDOP, but a ping does not", async () => {
    const { send, runtime, engine, other, stats } = await busy({ throttledOpWaitMs: 500 });
    send(other, ask.get(1, "/"), ask.ping());
    await runtime.advance(400);
    send(other, ask.get(2, "/"));
    await runtime.advance(200);
    expect(other.take().map(outcome)).toEqual(["-2 0"]);
    engine.release();
    await runtime.advance(100);
    expect(other.take().map(outcome)).toEqual(["1 -127", "2 0"]);
    expect(stats.metrics).toMatchObject({ throttled_ops: 1, request_throttle_wait_count: 1 });
  });

  it("a throttled request keeps its session alive, since a client that sends requests sends no pings", async () => {
    const { member, runtime, connect } = await rig({ throttledOpWaitMs: 100 });
    const late = await connect();
    for (let xid = 1; xid <= 15; xid++) {
      await runtime.advance(1000);
      const read = ask.get(xid, "/");
      member.pump.begin(late.client);
      late.client.inbox.restoreArrival(late.client.inbox.arrivedMs - 1000);
      member.pump.receive(late.client, read, 0, read.length);
      member.pump.end(late.client);
      await runtime.settle();
    }
    expect([late.closed, late.take().map(outcome).at(-1)]).toEqual(["", "15 -127"]);
  });

  it("a request that waits longer than its session timeout is dropped with its connection", async () => {
    const { send, runtime, engine, other, stats } = await busy({ staleByLatency: true });
    send(other, ask.get(1, "/"));
    await alive(runtime, send, other, 11_000);
    expect([other.closed, replies(other), stats.metrics.stale_requests_dropped]).toEqual(["destroyed", [], 1]);
    engine.release();
    await runtime.settle();
    expect(stats.metrics.stale_requests).toBe(0);
  });

  it("a stale request is answered and counted if request_throttle_drop_stale is off", async () => {
    const { send, runtime, engine, other, stats } = await busy({ staleByLatency: true, dropStaleRequests: false });
    send(other, ask.get(1, "/"));
    await alive(runtime, send, other, 11_000);
    engine.release();
    await runtime.advance(1000);
    expect([other.closed, replies(other)[0]].join()).toMatch(/^,1: zxid \d+ err 0/);
    expect(stats.metrics.stale_requests_dropped).toBe(0);
    expect(stats.metrics.stale_requests).toBeGreaterThan(0);
  });

  it("a closeSession request is never stale", async () => {
    const { send, runtime, engine, other, stats } = await busy({ staleByLatency: true });
    send(other, close(1));
    // A session lives on to the end of the tick in which it expires.
    await runtime.advance(10_100);
    expect([other.closed, stats.metrics.stale_requests_dropped]).toEqual(["", 0]);
    engine.release();
    await runtime.settle();
    expect(other.take().map(outcome)).toEqual(["1 0"]);
  });

  it("a queued request is discarded when its connection closes", async () => {
    const { send, runtime, member, other, stats } = await busy({});
    send(other, ask.get(1, "/"), ask.get(2, "/"));
    member.connections.closed(other.client);
    await runtime.advance(1000);
    expect(stats.metrics.stale_requests_dropped).toBe(2);
  });
});

/** The client is heard meanwhile, so that its session does not end. */
async function alive(
  runtime: { advance(ms: number): Promise<void> },
  send: (to: HandTransport, ...frames: Buffer[]) => boolean,
  client: HandTransport,
  ms: number,
): Promise<void> {
  for (let passed = 0; passed < ms; passed += 1000) {
    await runtime.advance(1000);
    if (client.closed === "") send(client, ask.ping());
  }
}

const replies = (client: HandTransport) => client.take().filter((waitList) => !waitList.startsWith("-2:"));

function outcome(waitList: string): string {
  return waitList.replace(/: zxid \d+ err (-?\d+).*/, " $1");
}
