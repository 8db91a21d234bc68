import { lookup } from "node:dns";
import { EventEmitter, once } from "node:events";
import { connect, type Socket } from "node:net";
import { Duplex } from "node:stream";
import {
  encodePeerMessage,
  type Hello,
  PeerFrameSplitter,
  type PeerMessage,
  type WireMessage,
} from "@rookery/protocol/peer";
import { describe, expect, it } from "vitest";
import { held, heldAtLast } from "../../test/held.ts";
import {
  BRISK,
  cleanups,
  ENSEMBLE,
  freePorts,
  HASTY,
  listening,
  member,
  PATIENCE_MS,
  portOf,
  type Station,
  station,
} from "../../test/stations.ts";
import type { EnsembleGuard } from "../ensemble/peer-network-interface.ts";
import type { EnsembleMember } from "../options.ts";
import { peerBoundsFor } from "./peer-bounds.ts";
import type { PeerMeshOptions } from "./peer-mesh.ts";

const TOUCH: PeerMessage = { type: "touch", sessions: Buffer.alloc(8) };
const POSITION = { index: 5, epoch: 1, counter: 4, chain: 3 };
const CREDIT: PeerMessage = { type: "snapshotCredit", position: POSITION, credits: 1 };
const read = (id: number): PeerMessage => ({ type: "readIndex", id });

async function started(...stations: readonly Station[]): Promise<void> {
  for (const { mesh } of stations) await mesh.start();
}

/** A connection whose bytes the test writes and reads itself. */
class Wire {
  readonly socket: Socket;
  readonly received: WireMessage[] = [];
  private readonly changes = new EventEmitter();

  constructor(socket: Socket) {
    this.socket = socket;
    const splitter = new PeerFrameSplitter(8 << 20);
    socket.on("data", (chunk: Buffer) => {
      splitter.push(chunk, (message) => this.received.push(message) > 0);
      this.changes.emit("received");
    });
    socket.on("error", () => {});
    cleanups.push(() => void socket.destroy());
  }

  static async to(port: number): Promise<Wire> {
    const socket = connect(port, "127.0.0.1");
    await once(socket, "connect");
    return new Wire(socket);
  }

  write(...messages: readonly WireMessage[]): void {
    this.socket.write(Buffer.concat(messages.map((message) => encodePeerMessage(message))));
  }

  /** Resolves with the first message of that type, or with the `nth`. */
  async reads<Type extends WireMessage["type"]>(type: Type, nth = 1): Promise<WireMessage & { type: Type }> {
    for (;;) {
      const found = this.received.filter((message) => message.type === type)[nth - 1];
      if (found !== undefined) return found as WireMessage & { type: Type };
      await once(this.changes, "received", { signal: AbortSignal.timeout(PATIENCE_MS) });
    }
  }

  async closed(): Promise<void> {
    if (!this.socket.destroyed) await once(this.socket, "close");
  }
}

function hello(fromSid: number, toSid: number, rest: Partial<Hello> = {}): Hello {
  return {
    type: "hello",
    protoMin: 5,
    protoMax: 5,
    clusterId: ENSEMBLE,
    configHash: 7,
    fromSid,
    toSid,
    bootId: 1000 + fromSid,
    plane: "control",
    ...rest,
  };
}

/** Member 1, played by the test over a wire to `port`, after its handshake. */
async function shakenHands(port: number, rest: Partial<Hello> = {}): Promise<Wire> {
  const wire = await Wire.to(port);
  wire.write(hello(1, 2, rest));
  await wire.reads("helloAck");
  wire.write({ type: "helloAck", proto: 5 });
  return wire;
}

async function pair(
  first: Partial<PeerMeshOptions> = {},
  second: Partial<PeerMeshOptions> = {},
): Promise<[Station, Station, EnsembleMember[]]> {
  const [a = 0, b = 0] = await freePorts(2);
  const members = [member(1, a), member(2, b)];
  const one = station(1, members, first);
  const two = station(2, members, second);
  await started(two, one);
  return [one, two, members];
}

describe("members that are connected", () => {
  it("members connect when only one knows the other's address, whatever its id, and use the address from which it called", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const asked: string[] = [];
    const moved = { ...member(2, b), host: "two.example" };
    const one = station(1, [member(1, a), moved], {
      // The name server still names the machine on which the member was before.
      findAddresses: (name, done) => {
        asked.push(name);
        done(null, [{ address: "127.0.0.9", family: 4 }]);
      },
      silenceMs: 500,
    });
    const two = station(2, [member(1, a), moved], { silenceMs: 500 });
    await started(one, two);
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    expect(asked).toContain("two.example");
    one.mesh.send(2, CREDIT);
    await two.hears("1: snapshotCredit");
  });

  it("members find each other through a third one while no name server knows where they are now", async () => {
    const [a = 0, b = 0, c = 0] = await freePorts(3);
    const members = [
      member(1, a),
      { ...member(2, b), host: "two.example" },
      { ...member(3, c), host: "three.example" },
    ];
    const findAddresses: PeerMeshOptions["findAddresses"] = (_, done) => done(new Error("ENOTFOUND"));
    const [one, two, three] = [1, 2, 3].map((sid) => station(sid, members, { findAddresses, silenceMs: 500 })) as [
      Station,
      Station,
      Station,
    ];
    await started(one, two, three);
    await Promise.all([two.hears("up 3"), three.hears("up 2"), one.hears("up 3")]);
  });

  it("members find each other at the discovery host while every name leads to an old address", async () => {
    const [port = 0] = await freePorts(1);
    const members = [1, 2].map((sid) => ({ ...member(sid, port), host: `server${sid}.example` }));
    // Calls on the loopback come from 127.0.0.1, so server 1 is there.
    const findAddresses: PeerMeshOptions["findAddresses"] = (name, done) =>
      done(null, [{ address: name === "any.example" ? "127.0.0.2" : "127.0.0.9", family: 4 }]);
    const one = station(1, members, { findAddresses, discoveryHost: "any.example" });
    const two = station(2, members, { findAddresses, listenHost: "127.0.0.2" });
    await started(two, one);
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    expect(one.count(/^refused/) + two.count(/^refused/)).toBe(0);
  });

  it("two members have one control connection, opened by the lower id", async () => {
    const [one, two] = await pair();
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    one.mesh.send(2, TOUCH);
    two.mesh.send(1, TOUCH);
    await Promise.all([one.hears("2: touch"), two.hears("1: touch")]);
    expect(one.count("up 2") + two.count("up 1")).toBe(2);
  });

  it("a member receives all messages of one turn in order, and then the end of the turn", async () => {
    const [one, two] = await pair();
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    await two.hears("turn");
    for (let id = 0; id < 20; id++) one.mesh.send(2, read(id));
    await two.hears("1: readIndex19");
    await two.hears("turn", 2);
    expect(two.said.slice(2)).toEqual([...Array.from({ length: 20 }, (_, id) => `1: readIndex${id}`), "turn"]);
  });

  it("all members connect to each other, except observers to observers", async () => {
    const ports = await freePorts(4);
    const members = ports.map((port, i) => member(i + 1, port, i < 2 ? "participant" : "observer"));
    const stations = members.map(({ sid }) => station(sid, members));
    await started(...stations);
    const [one, two, three, four] = stations as [Station, Station, Station, Station];
    await Promise.all([one.hears(/^up/, 3), two.hears(/^up/, 3), three.hears(/^up/, 2), four.hears(/^up/, 2)]);
    expect(three.count("up 4") + four.count("up 3")).toBe(0);
  });

  it("members open a bulk connection when there is something for it, from either side, and keep it", async () => {
    for (const from of [1, 2]) {
      const [one, two] = await pair();
      await Promise.all([one.hears("up 2"), two.hears("up 1")]);
      const [sender, receiver, to] = from === 1 ? [one, two, 2] : [two, one, 1];
      sender.mesh.send(to, CREDIT);
      sender.mesh.send(to, CREDIT);
      await receiver.hears(`${from}: snapshotCredit`, 2);
      receiver.mesh.send(from, CREDIT);
      await sender.hears(`${to}: snapshotCredit`);
      const opened = [...one.logged, ...two.logged].filter((line) => line.includes("bulk"));
      expect(opened).toEqual([]);
    }
  });

  it("members find each other again after one was restarted, which replaces its connections", async () => {
    const [one, two, members] = await pair();
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    await two.mesh.close();
    await one.hears("down 2");
    const again = station(2, members, { bootId: 77 });
    await again.mesh.start();
    await Promise.all([one.hears("up 2", 2), again.hears("up 1")]);
    one.mesh.send(2, TOUCH);
    await again.hears("1: touch");
  });

  it("members find each other however often connecting has failed", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const members = [member(1, a), member(2, b)];
    const server = await listening(b);
    const one = station(1, members, { runtime: HASTY });
    await one.mesh.start();
    for (let calls = 0; calls < 8; calls++) ((await once(server, "connection")) as [Socket])[0].destroy();
    await new Promise((resolve) => server.close(resolve));
    const two = station(2, members);
    await two.mesh.start();
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
  });

  it("members with different server lines are warned, and connect all the same", async () => {
    const [one, two] = await pair({ configHash: 1 }, { configHash: 2 });
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    expect(one.logged.join()).toContain("server.N lines have other servers");
    expect(two.logged.join()).toContain("server.N lines have other servers");
  });

  it("servers that belong to no ensemble yet can connect", async () => {
    const [one, two] = await pair({ clusterId: () => "0".repeat(16) });
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
  });

  it("idle members send heartbeats, and close the connection when the other does not", async () => {
    const two = station(2, [member(1, 1), member(2, 0)], { silenceMs: 100 });
    await two.mesh.start();
    const wire = await shakenHands(two.mesh.port);
    await two.hears("up 1");
    for (let pings = 1; pings <= 12; pings++) {
      await wire.reads("ping", pings);
      wire.write({ type: "ping" });
    }
    expect(two.count("down 1")).toBe(0);
    await two.hears("down 1");
    expect(two.logged.join()).toContain("silent");
  });
});

describe("a link that drops large packets", () => {
  const JUMBO_BYTES = 9000;

  it("passes the handshake and no message behind it, and no connection that carries only small messages lasts on it", async () => {
    const second = station(2, [member(1, 1), member(2, 0)], { runtime: BRISK });
    await started(second);
    const wire = await shakenHands(second.mesh.port);
    expect((await wire.reads("ping")).paddingBytes).toBeGreaterThan(JUMBO_BYTES);
    expect(wire.received.slice(0, 3).map(({ type }) => type)).toEqual(["hello", "helloAck", "ping"]);
    let paddingBytes: number | undefined;
    for (let nth = 2; paddingBytes === undefined && nth < 20; nth++) {
      wire.write({ type: "ping" });
      ({ paddingBytes } = await wire.reads("ping", nth));
    }
    expect(paddingBytes).toBeGreaterThan(JUMBO_BYTES);
  });

  // kills mutation: handshake-ahead-of-padding
  it("gets the caller's end of the handshake in a write of its own, so that TCP has time to repair the link", async () => {
    const writes: number[] = [];
    const stream = new Duplex({
      read: () => {},
      writev: (chunks, done) => {
        writes.push(chunks.reduce((sum, { chunk }) => sum + chunk.length, 0));
        done();
      },
    });
    const socket = Object.assign(stream, { setNoDelay: () => {}, setKeepAlive: () => {} }) as unknown as Socket;
    const ports = { port: 0, loopback: undefined, open: async () => {}, follow: () => {}, close: async () => {} };
    const first = station(1, [member(1, 1), member(2, 2)], { sockets: { connect: () => socket, listen: () => ports } });
    await started(first);
    socket.emit("connect");
    await expect.poll(() => writes.length, { timeout: PATIENCE_MS }).toBe(1);
    socket.push(Buffer.concat([encodePeerMessage(hello(2, 1)), encodePeerMessage({ type: "helloAck", proto: 5 })]));
    const areLarge = () => writes.slice(0, 3).map((bytes) => bytes > JUMBO_BYTES);
    await expect.poll(areLarge, { timeout: PATIENCE_MS }).toContain(true);
    expect(areLarge()).toEqual([false, false, true]);
  });

  it("counts as no connection, with a hint at the MTU, until a message has passed", async () => {
    const second = station(2, [member(1, 1), member(2, 0)], { runtime: BRISK });
    await started(second);
    await shakenHands(second.mesh.port);
    await second.hears("up 1");
    expect(second.mesh.stateOf(1)).toBe("disconnected");
    await second.hears("down 1");
    expect(second.mesh.failedAttemptOf(1)?.error).toMatch(/silent since the handshake.*MTU/);
  });
});

describe("heartbeats and data", () => {
  const heartbeat: PeerMessage = {
    type: "heartbeat",
    epoch: 1,
    commit: 5,
    established: true,
    sentAt: 9,
    readSeq: 0,
    digestIndex: 0,
    digest: 0,
    levels: [],
  };
  const ack: PeerMessage = {
    type: "appendAck",
    epoch: 1,
    durable: 5,
    applied: 5,
    sentAt: 9,
    readSeq: 0,
    reject: undefined,
    unfit: false,
  };
  const data: PeerMessage = { type: "touch", sessions: Buffer.alloc(1 << 20) };

  // kills mutation: heartbeat-connection
  it("a heartbeat does not wait behind data, and neither does its answer", async () => {
    const two = station(2, [member(1, 1), member(2, 0)]);
    await two.mesh.start();
    const control = await shakenHands(two.mesh.port);
    await two.hears("up 1");
    const pulse = await shakenHands(two.mesh.port, { plane: "pulse" });
    pulse.write(heartbeat);
    await two.hears("1: heartbeat");
    control.socket.pause();
    for (let i = 0; i < 16; i++) two.mesh.send(1, data);
    two.mesh.send(1, heartbeat);
    two.mesh.send(1, ack);
    await Promise.all([pulse.reads("heartbeat"), pulse.reads("appendAck")]);
    expect(two.mesh.congested(1)).toBe(true);
    // The next acknowledgement answers no heartbeat, so it goes over the control connection.
    two.mesh.send(1, ack);
    control.socket.resume();
    await control.reads("appendAck");
    expect(pulse.received.filter(({ type }) => type === "appendAck")).toHaveLength(1);
  });

  it("members use one connection while there is no heartbeat connection", async () => {
    const two = station(2, [member(1, 1), member(2, 0)]);
    await two.mesh.start();
    const control = await shakenHands(two.mesh.port);
    await two.hears("up 1");
    two.mesh.send(1, heartbeat);
    two.mesh.send(1, ack);
    await Promise.all([control.reads("heartbeat"), control.reads("appendAck")]);
  });

  it("the lower id opens a control and a heartbeat connection, and reopens the second when it breaks", async () => {
    const server = await listening(0);
    const one = station(1, [member(1, 0), member(2, portOf(server))]);
    const calls = { plane: "", wire: undefined as Wire | undefined };
    const called = async (): Promise<Wire> => {
      const wire = new Wire(
        ((await once(server, "connection", { signal: AbortSignal.timeout(PATIENCE_MS) })) as [Socket])[0],
      );
      calls.plane = (await wire.reads("hello")).plane;
      wire.write(hello(2, 1, { plane: "control" }), { type: "helloAck", proto: 5 });
      return wire;
    };
    const first = called();
    await one.mesh.start();
    await first;
    expect(calls.plane).toBe("control");
    for (let times = 0; times < 2; times++) {
      const pulse = await called();
      expect(calls.plane).toBe("pulse");
      expect(one.mesh.protocolOf(2)).toBe(5);
      await pulse.reads("helloAck");
      pulse.socket.destroy();
    }
    expect(one.count("down 2")).toBe(0);
  });

  it("the heartbeat connection is closed with the control connection", async () => {
    const two = station(2, [member(1, 1), member(2, 0)]);
    await two.mesh.start();
    const control = await shakenHands(two.mesh.port);
    await two.hears("up 1");
    const pulse = await shakenHands(two.mesh.port, { plane: "pulse" });
    control.socket.destroy();
    await Promise.all([two.hears("down 1"), pulse.closed()]);
  });
});

describe("a member that is known by a name", () => {
  const named = (port: number): EnsembleMember => ({ ...member(2, port), host: "two.example" });
  const LOOPBACK = [{ address: "127.0.0.1", family: 4 }];

  // kills mutation: timeout-after-lookup
  it("a member is found however long its name takes to resolve, and the log says which name is slow", async () => {
    const server = await listening(0);
    let found: (() => void) | undefined;
    const one = station(1, [member(1, 0), named(portOf(server))], {
      runtime: BRISK,
      findAddresses: (name, done) => {
        // This takes longer than making a connection may take.
        BRISK.after(6000, () => done(null, LOOPBACK));
        expect(name).toBe("two.example");
        found?.();
      },
    });
    const asked = new Promise<void>((resolve) => {
      found = resolve;
    });
    const called = once(server, "connection", { signal: AbortSignal.timeout(PATIENCE_MS) }) as Promise<[Socket]>;
    await one.mesh.start();
    await asked;
    const wire = new Wire((await called)[0]);
    expect(await wire.reads("hello")).toMatchObject({ fromSid: 1 });
    expect(one.logged.join()).toMatch(/host name takes more than.*two\.example/);
  });

  it("a member whose name does not resolve is waited for, beside a member that is connected", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const members = [member(1, a), member(2, b), { ...member(3, 1), host: "three.invalid" }];
    // The system's own look-up.
    const one = station(1, members);
    const two = station(2, members);
    await started(one, two);
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    const found = new Promise<void>((resolve) => {
      lookup("three.invalid", { all: true }, () => resolve());
    });
    await found;
    one.mesh.send(2, TOUCH);
    await two.hears("1: touch");
  });

  it.each([
    ["an empty server, at once", "0".repeat(16), 0, true],
    ["a server with data, not at once", ENSEMBLE, 0, false],
    ["a server with data, after five minutes", ENSEMBLE, 300_000, true],
  ])("a member is absent when the name server fails: for %s", async (_, clusterId, laterMs, isAbsent) => {
    const lookups = new EventEmitter();
    let skippedMs = 0;
    const one = station(1, [member(1, 0), named(1)], {
      clusterId: () => clusterId,
      runtime: { ...BRISK, monotonicMs: () => BRISK.monotonicMs() + skippedMs },
      findAddresses: (_, done) => {
        lookups.emit("asked");
        done(Object.assign(new Error("SERVFAIL"), { code: "EAI_AGAIN" }));
      },
    });
    skippedMs = laterMs;
    await one.mesh.start();
    // The second call begins when the first has failed.
    await once(lookups, "asked");
    expect(one.mesh.isAbsent(2)).toBe(isAbsent);
  });

  it("a member is found at its last address while its name cannot be resolved, or not in time", async () => {
    const server = await listening(0);
    // The first two are for the control and the heartbeat connection.
    const answers = [LOOPBACK, LOOPBACK, undefined, new Error("EAI_AGAIN")];
    const one = station(1, [member(1, 0), named(portOf(server))], {
      findAddresses: (_, done) => {
        const answer = answers.shift();
        if (Array.isArray(answer)) done(null, answer);
        else if (answer !== undefined) done(answer);
      },
    });
    const called = async (): Promise<Wire> => {
      const wire = new Wire(
        ((await once(server, "connection", { signal: AbortSignal.timeout(PATIENCE_MS) })) as [Socket])[0],
      );
      await wire.reads("hello");
      wire.write(hello(2, 1), { type: "helloAck", proto: 5 });
      return wire;
    };
    const first = called();
    await one.mesh.start();
    const wire = await first;
    await once(server, "connection", { signal: AbortSignal.timeout(PATIENCE_MS) });
    wire.socket.destroy();
    (await called()).socket.destroy();
    await one.hears("up 2", 2);
  });
});

describe("a member that cannot be a peer", () => {
  it("a member of another ensemble is rejected, and both sides report that", async () => {
    const [one, two] = await pair({ clusterId: () => "00000000000000bb" });
    await Promise.all([one.hears(/^refused 2: .*ensemble/), two.hears(/^refused 1: .*ensemble/)]);
    expect(one.count(/^up/) + two.count(/^up/)).toBe(0);
  });

  it("a member that meets its replacement notifies the members that it is connected to", async () => {
    const [one, two] = await pair();
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    const older = { fromSid: 7, clusterId: "00000000000000bb" };
    const rival = { ...older, members: [1, 2, 7], serving: true };
    const guard: EnsembleGuard = {
      introduction: { clusterId: ENSEMBLE },
      isNew: false,
      rejectionReason: () => undefined,
      meet: ({ fromSid, clusterId, members }) => {
        two.mesh.passOn({ fromSid, clusterId });
        return `it has ${members}`;
      },
      onStopping: () => {},
    };
    const heard = new Promise((resolve) => one.mesh.guardWith({ ...guard, onStopping: (...all) => resolve(all) }));
    two.mesh.guardWith(guard);
    const wire = await Wire.to(two.mesh.port);
    wire.write(hello(7, 2, rival));
    expect((await wire.reads("helloReject")).reason).toMatch(/it has 1,2,7$/);
    expect(await heard).toEqual([2, older]);
  });

  it("a member learns from a refusal which server has answered, if that ensemble was restored from its own", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const old = station(1, [member(1, a), member(2, b)]);
    const restored = station(2, [member(2, b)]);
    const lineage = { sources: [ENSEMBLE], epoch: 9, isClone: false };
    const guard = { isNew: false, rejectionReason: () => undefined, meet: () => "", onStopping: () => {} };
    restored.mesh.guardWith({ ...guard, introduction: { clusterId: "f".repeat(16), lineage } });
    const met = new Promise((resolve) => {
      const meet: EnsembleGuard["meet"] = (rival) => `${resolve(rival)}`;
      old.mesh.guardWith({ ...guard, introduction: { clusterId: ENSEMBLE }, meet });
    });
    await started(old, restored);
    expect(await met).toMatchObject({ fromSid: 2, lineage });
  });

  it("a rejected member is called again, but seldom, and each reason is logged once", async () => {
    const server = await listening(0);
    const one = station(1, [member(1, 0), member(2, portOf(server))], { runtime: BRISK });
    await one.mesh.start();
    const calledAtMs: number[] = [];
    for (let calls = 0; calls < 4; calls++) {
      const wire = new Wire(((await once(server, "connection")) as [Socket])[0]);
      calledAtMs.push(BRISK.monotonicMs());
      await wire.reads("hello");
      wire.write({ type: "helloReject", reason: calls % 2 === 0 ? "no" : "never" });
      await wire.closed();
    }
    const [first = 0, second = 0] = calledAtMs;
    expect(second - first).toBeGreaterThanOrEqual(1000);
    expect(one.said).toEqual(["refused 2: no", "refused 2: never"]);
    expect(one.logged).toHaveLength(2);
  });

  it("a rejected member is admitted once the reason is gone", async () => {
    let clusterId = "00000000000000bb";
    const [one, two] = await pair({ clusterId: () => clusterId, runtime: HASTY });
    await one.hears(/^refused 2/);
    clusterId = ENSEMBLE;
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
  });

  it.each<[string, Hello, RegExp]>([
    [
      "speaks only newer versions",
      hello(1, 2, { protoMin: 8, protoMax: 9 }),
      /version 8 to 9 .* version 5 to 6.*upgrade notes/,
    ],
    [
      "speaks only older versions",
      hello(1, 2, { protoMin: 1, protoMax: 4 }),
      /version 1 to 4 .* version 5 to 6.*release 1\.8.*stop all servers/,
    ],
    ["means another server", hello(1, 3), /this is server 2, not server 3/],
    ["is not in the configuration", hello(9, 2), /server 9 is not in the configuration of server 2/],
    ["has the same id", hello(2, 2), /two servers have the id 2/],
    ["belongs to another ensemble", hello(1, 2, { clusterId: "00000000000000bb" }), /ensemble 00000000000000bb/],
    ["is an observer, as this one is", hello(5, 6), /are observers/],
  ])("%s", async (_, greeting, reason) => {
    const members = [1, 2, 4].map((sid) => member(sid, 1)).concat([member(5, 1, "observer"), member(6, 1, "observer")]);
    const { toSid } = greeting;
    const two = station(toSid === 6 ? 6 : 2, members, { listenPort: 0 });
    await two.mesh.start();
    const wire = await Wire.to(two.mesh.port);
    wire.write(greeting);
    expect((await wire.reads("helloReject")).reason).toMatch(reason);
    await wire.closed();
    await two.hears(new RegExp(`^refused ${greeting.fromSid}: .*${reason.source}`));
    expect(two.logged.join()).toMatch(reason);
  });

  it("a server that answers with another's id is refused by the caller", async () => {
    const server = await listening(0);
    const one = station(1, [member(1, 1), member(2, portOf(server)), member(3, 1)], { listenPort: 0 });
    const accepted = once(server, "connection") as Promise<[Socket]>;
    await one.mesh.start();
    const wire = new Wire((await accepted)[0]);
    expect(await wire.reads("hello")).toMatchObject({ fromSid: 1, toSid: 2, plane: "control", protoMin: 5 });
    wire.write(hello(3, 1));
    await one.hears(/^refused 2: server 3 answers where server 1 expects server 2/);
    expect((await wire.reads("helloReject")).reason).toContain("server 3 answers");
  });

  it("members agree on the highest protocol version that both speak", async () => {
    const two = station(2, [member(1, 1), member(2, 0)]);
    await two.mesh.start();
    const wire = await Wire.to(two.mesh.port);
    wire.write(hello(1, 2, { protoMin: 0, protoMax: 9 }));
    expect(await wire.reads("helloAck")).toEqual({ type: "helloAck", proto: 6 });
    wire.write({ type: "helloAck", proto: 9 });
    await wire.closed();
    expect(two.count(/^up/)).toBe(0);
  });
});

describe("bytes that no member sends", () => {
  it("invalid bytes on the peer port close only their connection, with a reason in the log", async () => {
    const two = station(2, [member(1, 1), member(2, 0), member(3, 1)]);
    await two.mesh.start();
    const wire = await shakenHands(two.mesh.port);
    await two.hears("up 1");
    const bad = encodePeerMessage(TOUCH);
    bad[bad.length - 1] = 9;
    wire.socket.write(Buffer.concat([encodePeerMessage(TOUCH), bad, encodePeerMessage(TOUCH)]));
    await two.hears("down 1");
    expect(two.count("1: touch")).toBe(1);
    expect(two.logged.join()).toContain("wrong checksum");
    const again = await shakenHands(two.mesh.port);
    await two.hears("up 1", 2);
    again.write(TOUCH);
    await two.hears("1: touch", 2);
  });

  it.each<[string, Buffer]>([
    ["something else altogether", Buffer.from("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")],
    ["a message before the handshake", encodePeerMessage(TOUCH)],
    ["an acknowledgement before the handshake", encodePeerMessage({ type: "helloAck", proto: 5 })],
    ["two greetings", Buffer.concat([encodePeerMessage(hello(1, 2)), encodePeerMessage(hello(1, 2))])],
    ["more than a handshake can need", encodePeerMessage({ type: "touch", sessions: Buffer.alloc(20_000) })],
  ])("invalid bytes on the peer port never establish a connection: %s", async (_, bytes) => {
    const two = station(2, [member(1, 1), member(2, 0)]);
    await two.mesh.start();
    const wire = await Wire.to(two.mesh.port);
    wire.socket.write(bytes);
    await wire.closed();
    await shakenHands(two.mesh.port);
    await two.hears("up 1");
    expect(two.said.filter((line) => line !== "turn")).toEqual(["up 1"]);
    expect(two.logged.join()).toContain("unknown caller on the peer port");
  });

  it("an incomplete peer handshake times out", async () => {
    const two = station(2, [member(1, 1), member(2, 0)], { runtime: HASTY });
    await two.mesh.start();
    const wire = await Wire.to(two.mesh.port);
    await wire.closed();
  });

  it("the number of connections in an incomplete peer handshake is bounded", async () => {
    const two = station(2, [member(1, 1), member(2, 0)]);
    await two.mesh.start();
    const wires = await Promise.all(Array.from({ length: 64 }, () => Wire.to(two.mesh.port)));
    const last = await Wire.to(two.mesh.port);
    await last.closed();
    expect(wires.every(({ socket }) => !socket.destroyed)).toBe(true);
  });
});

describe("duplicate connections", () => {
  it("another process with the same id is refused on every plane while the first is connected", async () => {
    const [one, two, members] = await pair();
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    const duplicate = station(1, [member(1, 0), ...members.slice(1)], { bootId: 5 });
    await duplicate.mesh.start();
    const refusal = /^refused \d: another process with id 1 is connected to server 2/;
    await Promise.all([two.hears(refusal), duplicate.hears(refusal)]);
    const bulk = await Wire.to(two.mesh.port);
    bulk.write(hello(1, 2, { bootId: 5, plane: "bulk" }));
    await bulk.reads("helloReject");
    expect([two.count("up 1"), two.count("down 1"), duplicate.count("up 2")]).toEqual([1, 0, 0]);
  });

  it("a restarted member's connection follows the end of the old one, whose bulk connection is closed with it", async () => {
    const two = station(2, [member(1, 1), member(2, 0)]);
    await two.mesh.start();
    const old = await shakenHands(two.mesh.port);
    await two.hears("up 1");
    const oldBulk = await shakenHands(two.mesh.port, { plane: "bulk" });
    oldBulk.write(CREDIT);
    await two.hears("1: snapshotCredit");
    old.socket.destroy();
    await two.hears("down 1");
    const fresh = await shakenHands(two.mesh.port, { bootId: 5 });
    await two.hears("up 1", 2);
    await Promise.all([old.closed(), oldBulk.closed()]);
    expect(two.said.filter((line) => /up|down/.test(line))).toEqual(["up 1", "down 1", "bulk down 1", "up 1"]);
    two.mesh.send(1, TOUCH);
    await fresh.reads("touch");
  });

  it("a second call from the same member replaces its first connection", async () => {
    const two = station(2, [member(1, 1), member(2, 0)]);
    await two.mesh.start();
    const old = await shakenHands(two.mesh.port);
    await two.hears("up 1");
    await shakenHands(two.mesh.port);
    await two.hears("up 1", 2);
    await old.closed();
    expect(two.said.filter((line) => line !== "turn")).toEqual(["up 1", "down 1", "up 1"]);
  });

  it("of two simultaneous calls that of the lower id wins, and a later call replaces the first connection", async () => {
    const server = await listening(0);
    const members = [member(1, 0), member(2, portOf(server))];
    const accepted = once(server, "connection") as Promise<[Socket]>;
    const one = station(1, members, { runtime: HASTY, silenceMs: 200_000 });
    await one.mesh.start();
    const first = new Wire((await accepted)[0]);
    await first.reads("hello");
    first.write(hello(2, 1), { type: "helloAck", proto: 5 });
    await one.hears("up 2");
    const call = async (): Promise<Wire> => {
      const wire = await Wire.to(one.mesh.port);
      wire.write(hello(2, 1));
      await wire.reads("helloAck");
      wire.write({ type: "helloAck", proto: 5 });
      return wire;
    };
    await (await call()).closed();
    expect(one.said).not.toContain("down 2");
    await new Promise<void>((resolve) => void HASTY.after(3000, resolve));
    const second = await call();
    await Promise.all([one.hears("up 2", 2), first.closed()]);
    one.mesh.send(2, TOUCH);
    await second.reads("touch");
  });

  it("of two simultaneous bulk calls, that of the lower id wins", async () => {
    const server = await listening(0);
    const two = station(2, [member(1, portOf(server)), member(2, 0)]);
    await two.mesh.start();
    await shakenHands(two.mesh.port);
    await two.hears("up 1");
    const called = once(server, "connection") as Promise<[Socket]>;
    two.mesh.send(1, CREDIT);
    const theirs = new Wire((await called)[0]);
    await theirs.reads("hello");
    const ours = await shakenHands(two.mesh.port, { plane: "bulk" });
    await ours.reads("snapshotCredit");
    theirs.write(hello(1, 2, { plane: "bulk" }), { type: "helloAck", proto: 5 });
    await theirs.closed();
    two.mesh.send(1, { type: "snapshotGone", position: POSITION });
    await ours.reads("snapshotGone");
    expect(two.count(/^bulk down/)).toBe(0);
  });
});

describe("a member that does not read", () => {
  it("a member that does not read is congested until it drains, and is disconnected when far too much waits", async () => {
    const two = station(2, [member(1, 1), member(2, 0)]);
    await two.mesh.start();
    const wire = await shakenHands(two.mesh.port);
    await two.hears("up 1");
    wire.socket.pause();
    const chunk: PeerMessage = { type: "touch", sessions: Buffer.alloc(1 << 20) };
    expect(two.mesh.congested(1)).toBe(false);
    for (let i = 0; i < 16; i++) two.mesh.send(1, chunk);
    expect(two.mesh.congested(1)).toBe(true);
    wire.socket.resume();
    await two.hears("drained 1");
    expect(two.mesh.congested(1)).toBe(false);
    wire.socket.pause();
    for (let i = 0; i < 34; i++) two.mesh.send(1, chunk);
    expect(two.count("down 1")).toBe(0);
    await two.hears("down 1");
    expect(two.logged.join()).toContain("bytes wait to be sent");
  });

  it.each([
    ["by default", 0xfffff],
    ["of 34 MB", 34_000_000],
  ])("a member is sent the longest requests with a jute.maxbuffer %s", async (_, requestBytesMax) => {
    const bounds = peerBoundsFor(requestBytesMax);
    const [one, two] = await pair({ bounds }, { bounds });
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    const request = {
      sessionHigh: 1,
      sessionLow: 1,
      xid: 1,
      opcode: 1,
      identity: 0,
      body: Buffer.alloc(requestBytesMax),
    };
    const forward: PeerMessage = { type: "forward", first: 1, requests: [request], identities: [Buffer.alloc(0)] };
    one.mesh.send(2, forward);
    // Nothing of the request has left when this one comes.
    one.mesh.send(2, read(1));
    await Promise.all([two.hears("1: forward"), two.hears("1: readIndex1")]);
    expect(one.count("down 2")).toBe(0);
  });

  it("a disconnected member is sent nothing, and nothing is kept for it", async () => {
    const [one, two] = await pair();
    one.mesh.send(2, TOUCH);
    one.mesh.send(2, CREDIT);
    one.mesh.send(9, TOUCH);
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    one.mesh.send(2, read(1));
    await two.hears("1: readIndex1");
    expect(two.count(/touch|Credit/)).toBe(0);
    expect(one.mesh.congested(9)).toBe(false);
  });

  it("the mesh reports a bulk connection that cannot be opened, or breaks", async () => {
    const [nowhere = 0] = await freePorts(1);
    const two = station(2, [member(1, nowhere), member(2, 0)]);
    await two.mesh.start();
    await shakenHands(two.mesh.port);
    await two.hears("up 1");
    two.mesh.send(1, CREDIT);
    await two.hears("bulk down 1");
    const bulk = await shakenHands(two.mesh.port, { plane: "bulk" });
    two.mesh.send(1, CREDIT);
    await bulk.reads("snapshotCredit");
    bulk.socket.destroy();
    await two.hears("bulk down 1", 2);
    expect(two.count("down 1")).toBe(0);
  });
});

describe("a change of the members", () => {
  const OPEN = { guests: true, silenceMs: 500 };

  it("after a reconfig, the mesh connects to new members, wherever they are, and stops calling removed ones", async () => {
    const [a = 0, b = 0, c = 0] = await freePorts(3);
    const two = station(2, [member(2, b)]);
    const three = station(3, [member(3, c), member(1, a)], OPEN);
    const one = station(1, [member(1, a), member(2, b)]);
    await started(one, two, three);
    await one.hears(/^refused 2/);
    two.mesh.connectTo([member(1, a), member(2, b), member(3, c)]);
    one.mesh.connectTo([member(1, a), member(3, c)]);
    await Promise.all([one.hears("up 3"), three.hears("up 1"), two.hears("up 3")]);
    expect(one.count("up 2")).toBe(0);
  });

  it("the mesh admits a server that is to be added, which calls by itself and opens its bulk connection", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const one = station(1, [member(1, a)], OPEN);
    const two = station(2, [member(1, a), member(2, b)], { ...OPEN, clusterId: () => "0".repeat(16) });
    await started(one, two);
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    two.mesh.send(1, CREDIT);
    await one.hears("2: snapshotCredit");
    one.mesh.send(2, CREDIT);
    await two.hears("1: snapshotCredit");
    one.mesh.connectTo([member(1, a), member(2, b)]);
    one.mesh.send(2, TOUCH);
    await two.hears("1: touch");
    expect(one.count("down 2") + two.count("down 1")).toBe(0);
  });

  it.each([
    ["do not name it", () => []],
    ["have its earlier address", (port: number) => [member(4, port)]],
  ])("a new server finds the leader through a follower, if its own lines %s", async (_, linesAt) => {
    const [a = 0, b = 0, c = 0, earlier = 0] = await freePorts(4);
    const members = [member(1, a), member(4, b)];
    const follower = station(1, members, OPEN);
    const leader = station(4, members, OPEN);
    const five = station(5, [member(1, a), ...linesAt(earlier), member(5, c)], OPEN);
    await started(follower, leader, five);
    await five.hears("up 1");
    follower.mesh.follow(4);
    await Promise.all([five.hears("up 4"), leader.hears("up 5")]);
    five.mesh.send(4, CREDIT);
    await leader.hears("5: snapshotCredit");
  });

  // kills mutation: member-addresses
  it("two members that lack each other's addresses connect through one that both reach", async () => {
    const [a = 0, b = 0, c = 0, outdated = 0] = await freePorts(4);
    const unknown = (sid: number) => ({ ...member(sid, outdated), host: `server-${sid}.invalid` });
    const one = station(1, [member(1, a)], OPEN);
    const two = station(2, [member(2, b)], OPEN);
    const three = station(3, [member(3, c)], OPEN);
    one.mesh.connectTo([member(1, a), unknown(2), member(3, outdated)]);
    two.mesh.connectTo([member(1, a), member(2, b), unknown(3)]);
    three.mesh.connectTo([member(1, a), unknown(2), member(3, c)]);
    await started(one, two, three);
    await Promise.all([two.hears("up 3"), three.hears("up 2")]);
    expect(one.mesh.ownAddressesOf(3)).toEqual([{ host: "127.0.0.1", port: c }]);
  });

  // kills mutation: leader-from-members
  it("a server takes the leader's address from a server of its configuration, and not from a guest", async () => {
    const [a = 0, b = 0, c = 0, d = 0] = await freePorts(4);
    const two = station(2, [member(1, a), member(2, b)], OPEN);
    const three = station(3, [member(3, c)], OPEN);
    const four = station(4, [member(4, d)], OPEN);
    await started(two, three, four);
    const leaderAt = (sid: number, port: number) =>
      ({ type: "ping", leader: { sid, addresses: [{ host: "127.0.0.1", port }] } }) as const;
    (await shakenHands(b, { fromSid: 9 })).write(leaderAt(3, c), TOUCH);
    await two.hears("9: touch");
    (await shakenHands(b)).write(leaderAt(4, d));
    await two.hears("up 4");
    expect(two.count("up 3")).toBe(0);
  });

  it("the mesh keeps the connection of a removed server until it ends, and then forgets the server", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const members = [member(1, a), member(2, b)];
    const one = station(1, members, OPEN);
    const two = station(2, members, OPEN);
    await started(one, two);
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    one.mesh.connectTo([member(1, a)]);
    one.mesh.send(2, TOUCH);
    await two.hears("1: touch");
    await two.mesh.close();
    await one.hears("down 2");
    one.mesh.send(2, TOUCH);
    expect(one.mesh.congested(2)).toBe(false);
  });

  it("the mesh connects to a member's new address after a reconfig", async () => {
    const [a = 0, b = 0, c = 0] = await freePorts(3);
    const findAddresses: PeerMeshOptions["findAddresses"] = (_, found) =>
      found(null, [{ address: "127.0.0.1", family: 4 }]);
    const one = station(1, [member(1, a), member(2, b)], { findAddresses });
    const before = station(2, [member(1, a), member(2, b)]);
    const after = station(2, [member(1, a), member(2, c)], { bootId: 77 });
    await started(one, before, after);
    await one.hears("up 2");
    one.mesh.connectTo([member(1, a), { ...member(2, c), host: "another-machine" }]);
    await Promise.all([one.hears("up 2", 2), after.hears("up 1"), before.hears("down 1")]);
  });

  it("a reconfig opens a member's new port at once, and leaves its connections and its old port as they are", async () => {
    const [a = 0, b = 0, c = 0] = await freePorts(3);
    const before = [member(1, a), member(2, b)];
    const one = station(1, before);
    const two = station(2, before);
    await started(one, two);
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    const after = [member(1, a), member(2, c)];
    for (const { mesh } of [one, two]) mesh.connectTo(after);
    const three = station(3, [member(3, 0), member(2, c)], OPEN);
    const asleep = station(4, [member(4, 0), member(2, b)], OPEN);
    await started(three, asleep);
    await Promise.all([three.hears("up 2"), asleep.hears("up 2")]);
    expect(one.count("down 2") + two.count("down 1")).toBe(0);
    two.mesh.connectTo(before);
    await three.mesh.close();
    await expect(Wire.to(c)).rejects.toMatchObject({ code: "ECONNREFUSED" });
    await Wire.to(b);
  });

  it("after a reconfig either member may call, since one of them may know nothing of the other", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const one = station(1, [member(1, a)], OPEN);
    const two = station(2, [member(2, b)], OPEN);
    await started(one, two);
    two.mesh.connectTo([member(1, a), member(2, b)]);
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
  });

  // kills mutation: ask-unknown-peer
  it("a server that missed a reconfig can still ask members that it has never heard of", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const asleep = station(1, [member(1, a)], OPEN);
    const two = station(2, [member(1, a), member(2, b)], OPEN);
    await started(asleep, two);
    await Promise.all([asleep.hears("up 2"), two.hears("up 1")]);
    asleep.mesh.send(2, CREDIT);
    await two.hears("1: snapshotCredit");
    two.mesh.send(1, CREDIT);
    await asleep.hears("2: snapshotCredit");
  });

  it("a reconfig may make one of two observers a voter, and the other admits it without having heard of that", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const lines = [member(1, a, "observer"), member(2, b, "observer")];
    const asleep = station(1, lines, OPEN);
    const two = station(2, lines, OPEN);
    await started(asleep, two);
    two.mesh.connectTo([member(1, a, "observer"), member(2, b)]);
    await Promise.all([asleep.hears("up 2"), two.hears("up 1")]);
  });

  it("a reconfig gives the address of a server that has not started yet", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const one = station(1, [member(1, a)]);
    one.mesh.connectTo([member(1, b)]);
    await one.mesh.start();
    expect(one.mesh.port).toBe(b);
  });

  it("a reconfig's address does not keep a server from a machine to which it has moved since", async () => {
    const [a = 0, b = 0] = await freePorts(2);
    const one = station(1, [member(1, a)]);
    one.mesh.connectTo([{ ...member(1, b), host: "192.0.2.1" }]);
    await one.mesh.start();
    expect(one.mesh.port).toBe(a);
  });
});

describe("closing", () => {
  const OURS = /^TCP|^Timeout$/;

  it("a closed mesh leaves nothing behind that would keep the process alive", async () => {
    const before = held(OURS).length;
    const [nowhere = 0] = await freePorts(1);
    const [one, two] = await pair();
    const lone = station(1, [member(1, 0), member(2, nowhere)]);
    await lone.mesh.start();
    await Promise.all([one.hears("up 2"), two.hears("up 1")]);
    one.mesh.send(2, CREDIT);
    await two.hears("1: snapshotCredit");
    await Wire.to(two.mesh.port);
    const said = two.said.length;
    await Promise.all([one.mesh.close(), two.mesh.close(), lone.mesh.close(), two.mesh.close()]);
    for (const cleanup of cleanups.splice(0)) await cleanup();
    expect(two.said.length).toBe(said);
    expect((await heldAtLast(OURS, before)).length).toBeLessThanOrEqual(before);
  });

  it("a mesh can be closed before it has started, and fails to start on a port in use", async () => {
    const one = station(1, [member(1, 0)]);
    await one.mesh.close();
    const two = station(2, [member(2, 0)]);
    await two.mesh.start();
    const three = station(3, [member(3, two.mesh.port)]);
    await expect(three.mesh.start()).rejects.toMatchObject({ code: "EADDRINUSE" });
  });
});

describe("a member with several addresses", () => {
  const withTwo = (sid: number, first: number, peerPort: number): EnsembleMember => ({
    ...member(sid, first),
    otherAddresses: [{ host: "127.0.0.1", peerPort, electionPort: 1 }],
  });

  it("a member with two addresses starts, and is reached at the second while the first is unavailable", async () => {
    const [a = 0, b = 0, c = 0, nowhere = 0] = await freePorts(4);
    (await listening(b)).on("connection", (socket) => socket.destroy());
    const one = station(1, [member(1, a), withTwo(2, b, c)]);
    const two = station(2, [member(1, nowhere), withTwo(2, b, c)]);
    await started(two, one);
    await one.hears("up 2");
    one.mesh.send(2, CREDIT);
    await two.hears("1: snapshotCredit");
  });

  it("a member listens on an address that a reconfig adds, until a reconfig removes it", async () => {
    const [a = 0, b = 0, c = 0, nowhere = 0] = await freePorts(4);
    const one = station(1, [member(1, a), member(2, c)]);
    const two = station(2, [member(1, nowhere), member(2, b)], { multiAddress: true });
    const next = [member(1, nowhere), withTwo(2, b, c)];
    await started(two, one);
    expect(one.mesh.objectionToMembers(next)).toContain("multiAddress.enabled");
    expect(two.mesh.objectionToMembers(next)).toBeUndefined();
    two.mesh.connectTo(next);
    await one.hears("up 2");
    two.mesh.connectTo([member(1, nowhere), member(2, b)]);
    await expect(Wire.to(c)).rejects.toThrow("ECONNREFUSED");
  });
});
