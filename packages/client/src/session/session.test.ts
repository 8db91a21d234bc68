/** Tests that need a fake DNS and fake randomness. The other tests of sessions are in test/. */
import { connect as connectTcp } from "node:net";
import { FakeServer, type Script, writeStat } from "@rookery/testkit/fake-server";
import { describe, expect, it } from "vitest";
import { errorAfterOneRound, untilState } from "../../test/support.ts";
import { connectIn } from "../client.ts";
import { type Environment, realEnvironment } from "../environment.ts";

const serves: Script = async (peer) => {
  await peer.grant();
  await peer.answerAll();
};

/** An environment in which `resolve` gives the addresses of a name, and each address leads to a fake server. */
function environmentOf(servers: Record<string, FakeServer>, resolve: (host: string) => string[]): Environment {
  return {
    ...realEnvironment,
    resolve: async (host) => resolve(host),
    dial: (address) => connectTcp({ host: "127.0.0.1", port: servers[address]?.port ?? 1 }),
  };
}

describe("names", () => {
  it("host names are resolved again at each attempt", async () => {
    await using one = await FakeServer.start(serves);
    await using two = await FakeServer.start(serves);
    let address = "one";
    const asked: string[] = [];
    const environment = environmentOf({ one, two }, (host) => {
      asked.push(host);
      return [address];
    });
    await using zk = await connectIn(environment, "zk.example:2181");
    expect(zk.server).toBe("zk.example:2181 (one)");
    address = "two";
    one.peers[0]?.socket.destroy();
    await untilState(zk, "suspended");
    await untilState(zk, "connected");
    expect(zk.server).toBe("zk.example:2181 (two)");
    expect(asked).toEqual(["zk.example", "zk.example"]);
  });

  it("each address of a host name is tried", async () => {
    await using bad = await FakeServer.start((peer) => void peer.socket.destroy());
    await using good = await FakeServer.start(serves);
    const environment = environmentOf({ bad, good }, () => ["bad", "good", "gone"]);
    for (let round = 0; round < 6; round++) {
      await using zk = await connectIn(environment, "zk.example");
      expect(zk.server).toBe("zk.example:2181 (good)");
    }
  });

  it("a failed lookup is the cause of the error when no server can be reached", async () => {
    const environment = environmentOf({}, (host) => {
      throw new Error(`no ${host}`);
    });
    const error = await errorAfterOneRound("a.example,b.example", {}, environment);
    expect(error).toMatchObject({ code: "CONNECTION_LOSS" });
    expect(String(error)).toMatch(/no a\.example.*no b\.example|no b\.example.*no a\.example/);
  });

  it("the error names both failures when both addresses of a name are unreachable", async () => {
    // On macOS, these are the only loopback addresses.
    const environment: Environment = { ...realEnvironment, resolve: async () => ["127.0.0.1", "::1"] };
    const error = await errorAfterOneRound("zk.example:1", {}, environment);
    expect(String(error)).toMatch(/127\.0\.0\.1:1/);
    expect(String(error)).toMatch(/::1:1/);
  });
});

describe("servers", () => {
  it("servers are tried in random order, and the server that was just lost comes last", async () => {
    const fakes: Record<string, FakeServer> = {};
    for (const name of ["a", "b", "c"]) fakes[name] = await FakeServer.start(serves);
    const environment = environmentOf(fakes, (host) => [host]);
    const first = new Set<string | undefined>();
    for (let round = 0; round < 40; round++) {
      const zk = await connectIn(environment, "a,b,c");
      first.add(zk.server);
      await zk.close();
    }
    expect(first.size).toBe(3);
    await using zk = await connectIn(environment, "a,b,c");
    for (let round = 0; round < 3; round++) {
      const before = zk.server;
      const suspended = untilState(zk, "suspended");
      for (const fake of Object.values(fakes)) {
        for (const { socket } of fake.peers) socket.destroy();
      }
      await suspended;
      await untilState(zk, "connected");
      expect(zk.server).not.toBe(before);
    }
    for (const fake of Object.values(fakes)) await fake[Symbol.asyncDispose]();
  });
});

describe("a server that accepts connections and says nothing", () => {
  it("a silent server does not delay connect: the next is tried in parallel, and the slower one is dropped", async () => {
    await using silent = await FakeServer.start(() => {});
    await using good = await FakeServer.start(serves);
    let first = 0;
    for (const dice of [0, 0.99]) {
      const before = silent.peers.length;
      const environment = { ...environmentOf({ silent, good }, () => ["silent", "good"]), random: () => dice };
      // If the client asked only one server at a time, each would have three seconds to answer.
      await using zk = await connectIn(environment, "zk.example", { sessionTimeoutMs: 6000, connectTimeoutMs: 2000 });
      expect(zk.server).toBe("zk.example:2181 (good)");
      expect(zk.stats).toMatchObject({ connections: 1, sessions: 1 });
      if (silent.peers.length > before) first++;
    }
    expect(first).toBe(1);
    await silent.peers[0]?.closed;
  });
});

describe("a session on which a lease depends", () => {
  it("a server that has refused is tried again while another one is still silent", async () => {
    await using silent = await FakeServer.start((peer, index) => (index === 0 ? serves(peer, index) : undefined));
    await using electing = await FakeServer.start((peer, index) =>
      index === 0 ? void peer.socket.destroy() : serves(peer, index),
    );
    let addresses = ["silent"];
    const real = environmentOf({ silent, electing }, () => addresses);
    // The limit of an attempt never passes, and the delay before a parallel one is short.
    const after: Environment["after"] = (ms, act) => real.after(ms >= 5000 ? 600_000 : Math.min(ms, 50), act);
    await using zk = await connectIn({ ...real, after }, "zk.example", { sessionTimeoutMs: 30_000 });
    zk.relyOnSession(() => {});
    addresses = ["silent", "electing"];
    silent.peers[0]?.socket.destroy();
    await untilState(zk, "suspended");
    await untilState(zk, "connected");
    expect([zk.server, silent.peers.length]).toEqual(["zk.example:2181 (electing)", 2]);
  });

  it("close and detach notify each holder once, and a holder that comes too late at once", async () => {
    await using server = await FakeServer.start(serves);
    for (const end of ["close", "detach"] as const) {
      const zk = await connectIn(
        environmentOf({ server }, () => ["server"]),
        "zk.example",
      );
      const told: string[] = [];
      zk.relyOnSession(() => told.push("released"))();
      zk.relyOnSession(() => told.push("holder"));
      const ended = zk[end]();
      zk.relyOnSession(() => told.push("late"));
      expect(told).toEqual(["holder", "late"]);
      await ended;
      expect(told).toHaveLength(2);
    }
  });
});

describe("a session with a read-only server", () => {
  it("a read-only session moves directly to the server that reports read-write, also among the addresses of one name", async () => {
    const mode =
      (word: "ro" | "rw"): Script =>
      async (peer) => {
        const first = await new Promise<Buffer>((resolve) => peer.socket.prependOnceListener("data", resolve));
        if (first.toString() === "isro") return void peer.socket.end(word);
        await peer.grant({ readOnly: word === "ro", id: word === "ro" ? 1n : 2n });
        await peer.answerAll();
      };
    await using one = await FakeServer.start(mode("ro"));
    await using two = await FakeServer.start(mode("ro"));
    await using three = await FakeServer.start(mode("rw"));
    for (let round = 0; round < 6; round++) {
      let addresses = ["one"];
      const environment = environmentOf({ one, two, three }, () => addresses);
      await using zk = await connectIn(environment, "zk.example", { readOnly: true });
      expect(zk.state).toBe("read-only");
      addresses = ["two", "one", "three"];
      await untilState(zk, "connected");
      expect(zk.server).toBe("zk.example:2181 (three)");
      expect(zk.stats).toMatchObject({ connections: 2, sessions: 2 });
    }
  });
});

describe("calls", () => {
  it("the calls of one event-loop iteration go out in one socket write", async () => {
    await using server = await FakeServer.start(serves);
    let writes = 0;
    const environment: Environment = {
      ...realEnvironment,
      dial: () => {
        const socket = connectTcp({ host: "127.0.0.1", port: server.port });
        const write = socket.write.bind(socket) as (chunk: Uint8Array) => boolean;
        socket.write = (chunk: Uint8Array | string) => {
          writes++;
          return write(chunk as Uint8Array);
        };
        return socket;
      },
    };
    await using zk = await connectIn(environment, server.connectString);
    writes = 0;
    await Promise.all(Array.from({ length: 500 }, () => zk.sync()));
    expect(writes).toBe(1);
  });
});

describe("numbers of requests", () => {
  it("xids wrap around to 1 after the largest", async () => {
    const xids: number[] = [];
    await using server = await FakeServer.start(async (peer) => {
      await peer.grant();
      for (;;) {
        const { xid } = await peer.request();
        xids.push(xid);
        peer.reply(xid, { body: writeStat });
      }
    });
    const zk = await connectIn(realEnvironment, server.connectString);
    (zk as unknown as { session: { calls: { xid: number } } }).session.calls.xid = 0x7fff_fffd;
    await Promise.all([zk.sync(), zk.sync(), zk.sync(), zk.sync()]);
    expect(xids).toEqual([0x7fff_fffe, 0x7fff_ffff, 1, 2]);
    zk.detach();
  });
});
