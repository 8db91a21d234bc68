import { CREATOR_ALL_ACL, OpCode } from "@rookery/protocol/client";
import { describe, expect, it } from "vitest";
import { ask, type HandTransport, request, rig } from "../../../test/harness.ts";
import { Turn } from "../scheduling/time-slicing.ts";

const range = (length: number) => Array.from({ length }, (_, n) => n);
const xids = (client: HandTransport) => client.take().map((waitList) => Number.parseInt(waitList, 10));

/** Each write to a client's socket takes the server 0.125 ms. */
async function fleet(size: number) {
  const made = await rig();
  const { runtime } = made;
  const clients = await Promise.all(range(size).map(() => made.connect()));
  const served: number[] = [];
  for (const [at, client] of clients.entries()) {
    client.take();
    const write = client.write.bind(client);
    client.write = (bytes) => {
      runtime.stall(0.125);
      served.push(at);
      return write(bytes);
    };
  }
  /** The time of each event-loop iteration, until nothing is left to do. `poll` stands for the sockets. */
  const iterations = async (poll: (iteration: number) => void) => {
    const took: number[] = [];
    const iterate = () => {
      const begunMs = runtime.ms;
      poll(took.length);
      runtime.defer(() => {
        took.push(runtime.ms - begunMs);
        if (made.member.connections.wakeups.size > 0) iterate();
      });
    };
    iterate();
    await runtime.settle();
    return took;
  };
  return { ...made, clients, served, iterations };
}

describe("the pump", () => {
  it("concurrent clients share one time budget per iteration, and are served in the order of their arrival", async () => {
    const { clients, send, served, iterations } = await fleet(200);
    const took = await iterations((iteration) => {
      if (iteration === 0) {
        for (const client of clients) send(client, ask.get(1, "/"));
      }
    });
    expect(Math.max(...took)).toBeLessThanOrEqual(1.5);
    expect(served).toEqual(range(200));
  });

  // kills mutation: clients-match-other-work
  it.each([
    [3, false, 3],
    [3, true, 3],
    [40, false, 5],
  ])("beside %i ms of other work (accepting: %s), waiting clients get %i ms", async (otherMs, accepts, shareMs) => {
    const { clients, send, member, runtime, iterations } = await fleet(200);
    const took = await iterations((iteration) => {
      if (iteration === 0) {
        for (const client of clients) send(client, ask.get(1, "/"));
      } else runtime.stall(otherMs);
      if (accepts) member.pump.accepted();
    });
    expect(took.slice(1, 4)).toEqual(Array(3).fill(otherMs + shareMs));
  });

  it("the clients of another member on the same event loop earn no larger budget", async () => {
    const { clients, send, runtime, iterations } = await fleet(200);
    const neighbour = new Turn(runtime);
    const took = await iterations((iteration) => {
      if (iteration === 0) {
        for (const client of clients) send(client, ask.get(1, "/"));
      }
      neighbour.run(() => runtime.stall(3));
      neighbour.chargeClients();
    });
    expect(took.slice(1, 4)).toEqual([4, 4, 4]);
  });

  it("time in which no client waited earns no larger budget", async () => {
    const { clients, send, runtime, iterations } = await fleet(100);
    for (const xid of [1, 2]) {
      runtime.stall(100);
      const took = await iterations((iteration) => {
        if (iteration === 0) {
          for (const client of clients) send(client, ask.get(xid, "/"));
        }
      });
      expect(Math.max(...took)).toBeLessThanOrEqual(1.5);
    }
  });

  // kills mutation: accepts-come-first
  it("clients get a smaller time budget while connections arrive", async () => {
    const { clients, send, member, iterations } = await fleet(100);
    const took = await iterations((iteration) => {
      if (iteration < 20) member.pump.accepted();
      if (iteration === 0) {
        for (const client of clients) send(client, ask.get(1, "/"));
      }
    });
    expect([Math.max(...took.slice(0, 20)), took[25]]).toEqual([0.25, 1]);
  });

  // kills mutation: quiet-clients-first
  it("a client that was idle is served before those that send without a pause", async () => {
    const { clients, send, served, iterations, runtime } = await fleet(100);
    const [quiet, ...flood] = clients as [HandTransport, ...HandTransport[]];
    runtime.stall(100);
    for (const { client } of flood) client.stats.answered(0, -1, -1, -1, runtime.ms, 0);
    await iterations((iteration) => {
      if (iteration === 0) {
        for (const client of [...flood, quiet]) send(client, ask.get(1, "/"));
      }
    });
    expect(served.indexOf(0)).toBeLessThan(10);
  });

  it("a client whose last reply was short is served before those that read large values", async () => {
    const { clients, send, served, iterations, runtime } = await fleet(100);
    const [quiet, ...herd] = clients as [HandTransport, ...HandTransport[]];
    await iterations((iteration) => iteration === 0 && send(quiet, ask.set(1, "/", Buffer.alloc(5000))));
    const readAtOnce = (asking: readonly HandTransport[]) =>
      iterations((iteration) => {
        if (iteration === 0) {
          for (const client of asking) send(client, ask.get(2, "/"));
        }
      });
    await readAtOnce(herd);
    runtime.stall(100);
    served.length = 0;
    await readAtOnce([...herd, quiet]);
    expect(served.indexOf(0)).toBeGreaterThanOrEqual(0);
    expect(served.indexOf(0)).toBeLessThan(20);
  });

  // kills mutation: small-writes-first
  it.each([
    ["a small write is dispatched before a herd of readers", 4000, true],
    ["a large write waits behind a herd of readers", 4100, false],
  ])("%s", async (_, bytes, isFirst) => {
    const { clients, send, served, iterations, runtime } = await fleet(100);
    const [writer, ...herd] = clients as [HandTransport, ...HandTransport[]];
    runtime.stall(100);
    let servedBefore = -1;
    await iterations((iteration) => {
      if (iteration > 0 && servedBefore < 0 && writer.client.inbox.length === 0) servedBefore = served.length;
      if (iteration > 0) return;
      for (const client of herd) send(client, ask.get(1, "/"));
      send(writer, ask.set(1, "/", Buffer.alloc(bytes)));
    });
    expect(servedBefore >= 0 && servedBefore < 20).toBe(isFirst);
  });

  it("a flood of requests does not delay a ping or a new connection", async () => {
    const { clients, send, member, connect } = await fleet(100);
    const [quiet, ...herd] = clients as [HandTransport, ...HandTransport[]];
    for (const client of herd) send(client, ask.get(1, "/"));
    send(quiet, ask.ping());
    const opening = connect();
    expect([xids(quiet), member.sessions.all.size]).toEqual([[-2], 101]);
    await opening;
  });
});

it("a client with a deep pipeline yields to the others", async () => {
  const { connect, send, runtime } = await rig();
  const deep = await connect();
  const other = await connect();
  for (const client of [deep, other]) client.take();
  const clock = runtime.monotonicMs.bind(runtime);
  runtime.monotonicMs = () => {
    runtime.stall(0.25);
    return clock();
  };
  send(deep, ...range(500).map((xid) => ask.get(xid, "/")));
  send(other, ask.get(1, "/"));
  let before = 0;
  other.write = () => {
    before = deep.lines.length;
    return true;
  };
  await runtime.settle();
  expect(before).toBeGreaterThan(0);
  expect(before).toBeLessThan(50);
  expect(xids(deep)).toEqual(range(500));
});

// kills mutation: wake-after-handshake
it("requests that follow the connect request at once wait for the session", async () => {
  const { connect, send, engine, runtime } = await rig();
  engine.hold();
  const client = await connect();
  send(client, ask.create(1, "/a"), ask.get(2, "/a"));
  await runtime.settle();
  engine.release();
  await runtime.settle();
  expect(client.take()).toEqual(["opened", "1: zxid 2 err 0 +6", "2: zxid 2 err 0 +72"]);
});

it("a request waits for the credentials before it, also when the throttle has held both", async () => {
  let identify = (_id: string) => {};
  const provider = {
    scheme: "badge",
    identify: () =>
      new Promise<string>((resolve) => {
        identify = resolve;
      }),
  };
  const { connect, send, engine, runtime } = await rig({
    throttledRequestsMax: 1,
    authenticationProviders: [provider],
  });
  const writer = await connect();
  const client = await connect();
  client.take();
  engine.hold();
  send(writer, ask.create(1, "/a"));
  const onlyMine = request(1, OpCode.create, { path: "/mine", data: null, acl: CREATOR_ALL_ACL, flags: 0 });
  send(client, ask.auth(-4, "badge", "7f3a"), onlyMine);
  await runtime.settle();
  engine.release();
  await runtime.settle();
  identify("ann");
  await runtime.settle();
  expect(client.take()).toEqual(["-4: zxid 0 err 0", "1: zxid 4 err 0 +9"]);
});

it("a flood of pings fills the inbox like any other requests", async () => {
  const { connect, send, engine } = await rig({ throttledRequestsMax: 1 });
  const client = await connect();
  client.take();
  engine.hold();
  const isRead = send(client, ask.create(1, "/a"), ask.get(2, "/a"), ...range(5000).map(() => ask.ping()));
  expect([isRead, xids(client)]).toEqual([false, [-2]]);
  engine.release();
});
