/** Servers that violate the protocol, or do not answer. */

import { OpCode, Xid } from "@rookery/protocol/client";
import { FakeServer, type Peer, type Script, writeStat } from "@rookery/testkit/fake-server";
import { reservePorts } from "@rookery/testkit/ports";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { answerChallenge, digestProofs } from "../src/auth/sasl.ts";
import { type Client, connect, type WatchEvent, type Zxid } from "../src/index.ts";
import { errorAfterOneRound, errorOf, listening, statesOf, untilState } from "./support.ts";

/** An abandoned call must not cause an unhandled rejection. */
const unhandled: unknown[] = [];
const onUnhandled = (error: unknown) => unhandled.push(error);
beforeEach(() => void process.on("unhandledRejection", onUnhandled));
afterEach(async () => {
  await new Promise((resolve) => setImmediate(resolve));
  process.off("unhandledRejection", onUnhandled);
  expect(unhandled.splice(0)).toEqual([]);
});

/** A client whose server grants the session and then follows the script. */
async function withScript(
  script: (peer: Peer) => Promise<void> | void,
  test: (zk: Client, server: FakeServer) => Promise<void>,
): Promise<void> {
  await using server = await FakeServer.start(async (peer, index) => {
    await peer.grant();
    await (index === 0 ? script(peer) : peer.answerAll());
  });
  await using zk = await connect(server.connectString, { replyBytesMax: 2048 });
  await test(zk, server);
}

describe("a server that talks nonsense", () => {
  it.each<[string, (peer: Peer, xid: number) => void]>([
    ["answers another request", (peer, xid) => peer.reply(xid + 1)],
    [
      "answers twice",
      (peer, xid) => {
        peer.reply(xid, { body: writeStat });
        peer.reply(xid, { body: writeStat });
      },
    ],
    ["answers a request of no known kind", (peer) => peer.reply(-77)],
    ["cuts its answer short", (peer, xid) => peer.reply(xid, { body: (out) => out.int(1) })],
    ["sends half a header", (peer) => peer.send((out) => out.int(1))],
    ["sends an empty frame", (peer) => peer.send(() => {})],
    ["sends a frame of negative length", (peer) => void peer.socket.write(Buffer.from([0xff, 0xff, 0xff, 0xff]))],
    ["sends an event without a path", (peer) => peer.reply(Xid.notification)],
    ["sends an event that is too large", (peer) => peer.event(1, `/${"x".repeat(4000)}`)],
    ["speaks HTTP", (peer) => void peer.socket.write("HTTP/1.1 400 Bad Request\r\n\r\n".repeat(9))],
  ])("a server that %s ends the session with PROTOCOL_ERROR", (_, act) =>
    withScript(
      async (peer) => act(peer, (await peer.request()).xid),
      async (zk, server) => {
        const states = statesOf(zk);
        const sent = errorOf(zk.exists("/a"));
        const second = errorOf(zk.set("/a", ""));
        const first = (await Promise.race([sent, untilState(zk, "closed")])) as object | undefined;
        if (first !== undefined && "code" in first) expect(first).toMatchObject({ code: "PROTOCOL_ERROR" });
        expect(await second).toMatchObject({ code: "PROTOCOL_ERROR", outcome: "unknown", path: "/a" });
        await untilState(zk, "closed");
        expect(states).toEqual(["closed"]);
        expect(await errorOf(zk.get("/b"))).toMatchObject({ code: "PROTOCOL_ERROR", outcome: "not-applied" });
        expect(server.peers).toHaveLength(1);
      },
    ),
  );

  it("a server that gives fewer results than a transaction has operations ends the session with PROTOCOL_ERROR", () =>
    withScript(
      async (peer) => {
        const { xid } = await peer.request();
        peer.reply(xid, { body: (out) => out.raw(Buffer.from("ffffffff01ffffffff", "hex")) });
      },
      async (zk) => {
        const error = await errorOf(zk.transaction().delete("/a").commit());
        expect(error).toMatchObject({ code: "PROTOCOL_ERROR", outcome: "unknown" });
        expect(zk.state).toBe("closed");
      },
    ));

  it.each<[string, Script]>([
    ["greets with HTTP", (peer) => void peer.socket.write("HTTP/1.1 400 Bad Request\r\n\r\n")],
    ["greets with half a frame's worth", (peer) => peer.send((out) => out.int(0))],
    ["greets with a negative length", (peer) => void peer.socket.write(Buffer.from([0x80, 0, 0, 0]))],
    ["grants a session without an id", async (peer) => void (await peer.grant({ id: 0n }))],
  ])("a server that %s fails connect with PROTOCOL_ERROR", async (_, script) => {
    await using server = await FakeServer.start(script);
    expect(await errorOf(connect(server.connectString))).toMatchObject({ code: "PROTOCOL_ERROR" });
    expect(server.peers).toHaveLength(1);
  });

  it("a server that violates the protocol is skipped if there is another", async () => {
    await using bad = await FakeServer.start((peer) => void peer.socket.write("220 smtp ready\r\n    "));
    await using good = await FakeServer.start(async (peer) => {
      await peer.grant();
      await peer.answerAll();
    });
    for (let round = 0; round < 5; round++) {
      await using zk = await connect([bad.connectString, good.connectString]);
      expect(zk.server).toContain(good.connectString);
    }
  });

  it("corrupt replies never crash the client's process", { timeout: 300_000 }, async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.nat(200),
        fc.uint8Array({ minLength: 1, maxLength: 12 }),
        fc.boolean(),
        async (at, bytes, cut) => {
          await using server = await FakeServer.start(async (peer, index) => {
            await peer.grant();
            if (index > 0) return peer.answerAll();
            const asked = [await peer.request(), await peer.request(), await peer.request()];
            const write = peer.socket.write.bind(peer.socket);
            const sent: Buffer[] = [];
            peer.socket.write = (chunk: unknown) => sent.push(chunk as Buffer) > 0;
            peer.event(3, "/a");
            for (const { xid, op } of asked) {
              const body =
                op === OpCode.multi ? (out: { raw(bytes: Uint8Array): void }) => out.raw(MULTI_RESULT) : writeStat;
              peer.reply(xid, { body });
            }
            peer.socket.write = write;
            const all = Buffer.concat(sent);
            all.set(bytes.subarray(0, all.length - (at % all.length)), at % all.length);
            peer.socket.end(cut ? all.subarray(0, at % all.length) : all);
          });
          await using zk = await connect(server.connectString);
          const calls = [zk.exists("/a"), zk.transaction().set("/a", "").delete("/a").commit(), zk.set("/a", "")];
          for (const outcome of await Promise.allSettled(calls)) {
            if (outcome.status === "rejected") expect(outcome.reason).toMatchObject({ name: "CoordinationError" });
          }
          expect(["closed", "connected", "suspended"]).toContain(zk.state);
        },
      ),
      { numRuns: 150 },
    );
  });
});

describe("a reply above replyBytesMax", () => {
  it("a reply above replyBytesMax fails only its call, and the connection stays open", () =>
    withScript(
      async (peer) => {
        const { xid } = await peer.request();
        peer.reply(xid, { body: (out) => out.buffer(Buffer.alloc(5_000_000, 1)) });
        const ops: number[] = [];
        for (let at = 0; at < 2; at++) {
          const next = await peer.request();
          ops.push(next.op);
          peer.reply(next.xid);
        }
        // The abandoned call's watch has no watcher, so the client removes it from the server.
        expect(ops).toEqual([OpCode.sync, OpCode.removeWatches]);
        await peer.answerAll();
      },
      async (zk, server) => {
        const states = statesOf(zk);
        const large = errorOf(zk.get("/large", { watch: () => {} }));
        const after = zk.sync();
        expect(await large).toMatchObject({ code: "REPLY_TOO_LARGE", path: "/large", outcome: "not-applied" });
        await after;
        expect(states).toEqual([]);
        expect(server.peers).toHaveLength(1);
      },
    ));
});

describe("a server that is silent", () => {
  it("a server that does not answer the handshake is skipped, and named in the error if there is no other", async () => {
    await using server = await FakeServer.start(() => {});
    const error = await errorAfterOneRound(server.connectString, { sessionTimeoutMs: 500 });
    expect(error).toMatchObject({ code: "CONNECTION_LOSS" });
    expect(String(error)).toContain(`${server.connectString} (127.0.0.1) did not answer within 500 ms`);
  });

  it("a timeout or an abort ends a call to a silent server, and reports whether a write may have been applied", () =>
    withScript(
      () => {},
      async (zk) => {
        const controller = new AbortController();
        const { signal } = controller;
        const calls = [
          errorOf(zk.get("/a", { timeoutMs: 20 })),
          errorOf(zk.set("/a", "", { timeoutMs: 20 })),
          errorOf(zk.get("/a", { signal })),
          errorOf(zk.create("/a", "", { signal })),
        ];
        await Promise.all(calls.slice(0, 2));
        controller.abort(new Error("enough"));
        const errors = await Promise.all(calls);
        expect(errors).toMatchObject([
          { code: "TIMEOUT", outcome: "not-applied", path: "/a" },
          { code: "TIMEOUT", outcome: "unknown", path: "/a" },
          { code: "ABORTED", outcome: "not-applied", name: "AbortError", cause: new Error("enough") },
          { code: "ABORTED", outcome: "unknown" },
        ]);
        expect(await errorOf(zk.set("/a", "", { signal }))).toMatchObject({ code: "ABORTED", outcome: "not-applied" });
        await zk.close({ timeoutMs: 10 });
      },
    ));

  it("a late reply to an abandoned call is dropped, and later calls get their own replies", () =>
    withScript(
      async (peer) => {
        const first = await peer.request();
        const second = await peer.request();
        peer.reply(first.xid, { body: writeStat });
        peer.reply(second.xid, { err: -101 });
        await peer.answerAll();
      },
      async (zk) => {
        const given = errorOf(zk.exists("/a", { timeoutMs: 10 }));
        expect(await given).toMatchObject({ code: "TIMEOUT" });
        expect(await zk.exists("/b")).toBeUndefined();
        expect(zk.stats.inFlight).toBe(0);
      },
    ));
});

describe("a server that turns clients away", () => {
  it("a read-only server is accepted only by a client with the option readOnly", async () => {
    await using readOnly = await FakeServer.start(async (peer) => {
      const asked = await peer.grant({ readOnly: true });
      if (asked.readOnly !== true) peer.socket.destroy();
      await peer.answerAll();
    });
    await using zk = await connect(readOnly.connectString, { readOnly: true });
    expect(zk.state).toBe("read-only");
  });

  it("a server that refuses with ZooKeeper's bare NOTREADONLY header is skipped", async () => {
    await using readOnly = await FakeServer.start(async (peer) => {
      await peer.frame();
      peer.reply(0, { err: -119 });
    });
    const error = await errorAfterOneRound(readOnly.connectString);
    expect(error).toMatchObject({ code: "CONNECTION_LOSS" });
    expect(String(error)).toContain("is read-only");
  });

  it("a client leaves a read-only server for a read-write one that it finds by probing, and gets a new session", async () => {
    await using readOnly = await FakeServer.start(async (peer) => {
      await peer.grant({ readOnly: true, id: 1n });
      await peer.answerAll();
    });
    // The read-write server is down at first.
    const { ports, release } = await reservePorts(1);
    onTestFinished(release);
    const [port] = ports;
    const servers = [readOnly.connectString, `127.0.0.1:${port}`];
    await using zk = await connect(servers, { readOnly: true });
    expect(zk.state).toBe("read-only");
    const said = listening();
    await using watch = await zk.watch("/a", { onEvent: said.listener });
    await using writer = await FakeServer.start(async (peer) => {
      const first = await new Promise<Buffer>((resolve) => {
        peer.socket.prependOnceListener("data", resolve);
      });
      if (first.toString() === "isro") return void peer.socket.end("rw");
      // A session that only a read-only server has granted is not resumed on a read-write server.
      expect((await peer.grant({ id: 2n })).sessionId).toBe(0n);
      await peer.answerAll();
    }, port);
    await untilState(zk, "connected");
    expect(zk.sessionId).toBe(2n);
    expect(zk.server).toContain(writer.connectString);
    expect(await said.next()).toEqual({ type: "gap", path: watch.path, reason: "reconnected" } satisfies WatchEvent);
  });

  it("a server that closes each connection is retried with pauses until connect times out", async () => {
    await using server = await FakeServer.start((peer) => void peer.socket.destroy());
    expect(await errorAfterOneRound(server.connectString)).toMatchObject({ code: "CONNECTION_LOSS" });
    expect(server.peers.length).toBeGreaterThan(0);
    const error = await errorOf(connect(server.connectString, { connectTimeoutMs: 300 }));
    expect(error).toMatchObject({ code: "CONNECTION_LOSS" });
    expect(server.peers.length).toBeLessThan(100);
  });

  it("a server that closes after each handshake causes no reconnect storm", async () => {
    await using server = await FakeServer.start(async (peer) => {
      await peer.grant();
      peer.socket.end();
    });
    await using zk = await connect(server.connectString);
    await new Promise((resolve) => setTimeout(resolve, 1000));
    expect(zk.stats.connections).toBeLessThan(25);
    await expect.poll(() => zk.stats.connections).toBeGreaterThan(1);
  });

  it("a session counts as expired if the server grants a different one in its place", async () => {
    await using server = await FakeServer.start(async (peer, index) => {
      await peer.grant({ id: BigInt(index + 1) });
      if (index > 0) return peer.answerAll();
      peer.socket.end();
    });
    await using zk = await connect(server.connectString);
    const states = statesOf(zk);
    await untilState(zk, "expired");
    await untilState(zk, "connected");
    expect(states).toEqual(["suspended", "expired", "connecting", "connected"]);
  });
});

describe("watches in a server that cannot set them again", () => {
  it("a server that cannot restore watches ends the session with its error, so that none is lost unnoticed", async () => {
    await using server = await FakeServer.start(async (peer, index) => {
      await peer.grant();
      const { xid } = await peer.request();
      if (index === 0) {
        peer.reply(xid);
        peer.socket.end();
      } else peer.reply(xid, { err: -6 });
    });
    await using zk = await connect(server.connectString);
    const said = listening();
    await zk.watch("/a", { onEvent: said.listener });
    expect(await said.next()).toEqual({ type: "gap", path: "/a", reason: "closed" });
    expect(await errorOf(zk.get("/a"))).toMatchObject({ code: "UNIMPLEMENTED" });
  });
});

describe("limits", () => {
  it("calls wait for capacity, and are refused beyond waitingMax", () =>
    withHeld(async (zk, answerNext) => {
      const calls = [zk.sync("/1"), zk.sync("/2"), zk.sync("/3"), zk.sync("/4")];
      const refused = await errorOf(zk.sync("/5"));
      expect(refused).toMatchObject({ code: "OVERLOADED", path: "/5", outcome: "not-applied" });
      expect(zk.stats).toMatchObject({ inFlight: 2, waiting: 2 });
      for (const call of calls) {
        await answerNext();
        await call;
      }
      expect(zk.stats).toMatchObject({ inFlight: 0, waiting: 0, callsSent: 4 });
    }));

  it("a waiting call that is given up frees its capacity for others", () =>
    withHeld(async (zk, answerNext) => {
      const controller = new AbortController();
      const calls = [zk.sync("/1"), zk.sync("/2")];
      const given = [errorOf(zk.sync("/3", { signal: controller.signal })), errorOf(zk.sync("/4", { timeoutMs: 10 }))];
      void controller.abort();
      expect(await Promise.all(given)).toMatchObject([
        { code: "ABORTED", outcome: "not-applied" },
        { code: "TIMEOUT", outcome: "not-applied" },
      ]);
      expect(zk.stats).toMatchObject({ inFlight: 2, waiting: 0 });
      calls.push(zk.sync("/5"), zk.sync("/6"));
      for (const call of calls) {
        await answerNext();
        await call;
      }
      expect(zk.stats).toMatchObject({ inFlight: 0, waiting: 0, callsSent: 4 });
    }));

  it("waiting calls are sent when the socket drains, although nothing is answered yet", async () => {
    await using server = await FakeServer.start(async (peer) => {
      await peer.grant();
      const xids: number[] = [];
      while (xids.length < 10) xids.push((await peer.request()).xid);
      for (const xid of xids) peer.reply(xid, { body: writeStat });
      await peer.answerAll();
    });
    await using zk = await connect(server.connectString);
    const data = Buffer.alloc(500_000);
    await Promise.all(Array.from({ length: 10 }, () => zk.set("/a", data)));
    expect(zk.stats).toMatchObject({ inFlight: 0, waiting: 0 });
  });

  it("a request that is too large or cannot be encoded fails without affecting the others", async () => {
    const seen: string[] = [];
    await using server = await FakeServer.start(async (peer) => {
      await peer.grant();
      for (;;) {
        const { xid, op, input } = await peer.request();
        seen.push(op === OpCode.sync ? input.text() : `${op}`);
        peer.reply(xid);
        if (op === OpCode.closeSession) peer.socket.end();
      }
    });
    const zk = await connect(server.connectString, { requestBytesMax: 1024 });
    const before = zk.sync("/before");
    const large = errorOf(zk.set("/large", "x".repeat(1024)));
    const odd = errorOf(zk.reconfigure({ joining: "x", fromConfig: (2n ** 70n) as Zxid }));
    const after = zk.sync("/after");
    expect(await large).toMatchObject({ code: "REQUEST_TOO_LARGE", path: "/large", outcome: "not-applied" });
    expect(await odd).toMatchObject({ code: "BAD_ARGUMENTS", operation: "reconfig", outcome: "not-applied" });
    await Promise.all([before, after]);
    await zk.close();
    expect(seen).toEqual(["/before", "/after", `${OpCode.closeSession}`]);
  });
});

/** Two in flight, two may wait; the server keeps each answer until the test asks for it. */
async function withHeld(test: (zk: Client, answerNext: () => Promise<void>) => Promise<void>): Promise<void> {
  let peer: Peer | undefined;
  await using server = await FakeServer.start(async (each) => {
    await each.grant();
    peer = each;
  });
  const zk = await connect(server.connectString, { inFlightMax: 2, waitingMax: 2 });
  await test(zk, async () => {
    const { xid } = await (peer as Peer).request();
    peer?.reply(xid);
  });
  await zk.close({ timeoutMs: 10 });
}

describe("SASL", () => {
  const challenge = 'realm="zk-sasl-md5",nonce="N1",charset=utf-8,algorithm=md5-sess';

  function saslServer(proofOf: (cnonce: string) => { err: number; token: string | null }): Promise<FakeServer> {
    return FakeServer.start(async (peer) => {
      await peer.grant();
      const first = await peer.request();
      expect([first.xid, first.op, first.input.buffer()?.length]).toEqual([1, OpCode.sasl, 0]);
      peer.reply(1, { zxid: 0n, body: (out) => out.buffer(Buffer.from(challenge)) });
      const second = await peer.request();
      const token = Buffer.from(second.input.buffer() ?? []).toString();
      const cnonce = /cnonce="([^"]*)"/.exec(token)?.[1] ?? "";
      expect(token).toBe(
        answerChallenge(Buffer.from(challenge), { user: "ann", password: "p" }, cnonce).token.toString(),
      );
      const { err, token: proof } = proofOf(cnonce);
      peer.reply(2, { err, zxid: 0n, body: (out) => out.buffer(proof === null ? null : Buffer.from(proof)) });
      await peer.answerAll();
    });
  }

  const expected = (cnonce: string) =>
    digestProofs({
      user: "ann",
      realm: "zk-sasl-md5",
      password: "p",
      nonce: "N1",
      cnonce,
      uri: "zookeeper/zk-sasl-md5",
    }).expected;

  it("SASL opens the session when each side has proved that it knows the password", async () => {
    await using server = await saslServer((cnonce) => ({ err: 0, token: `rspauth=${expected(cnonce)}` }));
    await using zk = await connect(server.connectString, { sasl: { user: "ann", password: "p" } });
    await zk.sync();
  });

  it.each<[string, { err: number; token: string | null }, string]>([
    ["the server cannot prove it", { err: 0, token: "rspauth=00000000000000000000000000000000" }, "does not prove"],
    ["the server refuses", { err: -115, token: null }, 'refuses user "ann"'],
    ["the server gives up without an error", { err: 0, token: null }, "does not support SASL"],
  ])("SASL ends in AUTH_FAILED if %s", async (_, answer, text) => {
    await using server = await saslServer(() => answer);
    const error = await errorOf(connect(server.connectString, { sasl: { user: "ann", password: "p" } }));
    expect(error).toMatchObject({ code: "AUTH_FAILED", message: expect.stringContaining(text) });
    expect(server.peers).toHaveLength(1);
  });

  it("SASL ends in PROTOCOL_ERROR after an unexpected reply", async () => {
    await using server = await FakeServer.start(async (peer) => {
      await peer.grant();
      await peer.request();
      peer.reply(9);
    });
    const refused = connect(server.connectString, { sasl: { user: "ann", password: "p" } });
    expect(await errorOf(refused)).toMatchObject({ code: "PROTOCOL_ERROR" });
  });
});

describe("identities", () => {
  it("an identity that the server refuses ends the client with AUTH_FAILED", async () => {
    await using server = await FakeServer.start(async (peer) => {
      await peer.grant();
      await peer.request();
      peer.reply(Xid.auth, { err: -115, zxid: 0n });
    });
    await using zk = await connect(server.connectString, { auth: [{ scheme: "digest", credentials: "a:b" }] });
    await untilState(zk, "auth-failed");
    expect(await errorOf(zk.get("/a"))).toMatchObject({ code: "AUTH_FAILED" });
  });

  it("identities are sent once on every connection, ahead of watches and waiting calls", async () => {
    const seen: number[][] = [];
    await using server = await FakeServer.start(async (peer, index) => {
      await peer.grant();
      const ops: number[] = [];
      seen.push(ops);
      for (;;) {
        const { xid, op } = await peer.request();
        ops.push(op);
        peer.reply(xid);
        if (index === 0 && op === OpCode.sync) peer.socket.end();
      }
    });
    await using zk = await connect(server.connectString, { auth: [{ scheme: "digest", credentials: "a:b" }] });
    await zk.addAuth("digest", "c:d");
    await zk.addAuth("digest", "c:d");
    await zk.watch("/a");
    await zk.sync();
    await untilState(zk, "suspended");
    await zk.getAllChildrenNumber("/").catch(() => {});
    const { auth, addWatch, sync, setWatches2, getAllChildrenNumber } = OpCode;
    expect(seen[0]).toEqual([auth, auth, auth, addWatch, sync]);
    expect(seen[1]?.slice(0, 4)).toEqual([auth, auth, setWatches2, getAllChildrenNumber]);
    await zk.close({ timeoutMs: 50 });
  });
});

describe("nobody listening", () => {
  it("the error of a failed connect names the failure of each server", async () => {
    const error = await errorAfterOneRound("127.0.0.1:1");
    expect(error).toMatchObject({ code: "CONNECTION_LOSS", operation: "connect" });
    expect(String(error)).toContain("ECONNREFUSED");
    expect(String(await errorOf(connect("nowhere.invalid", { connectTimeoutMs: 200 })))).toMatch(
      /ENOTFOUND|EAI_AGAIN|within/,
    );
  });
});

const MULTI_RESULT = Buffer.concat([
  Buffer.from("0000000500ffffffff", "hex"),
  Buffer.alloc(68),
  Buffer.from("0000000200ffffffff", "hex"),
  Buffer.from("ffffffff01ffffffff", "hex"),
]);
