import {
  connectRequest,
  connectResponse,
  ErrorCode,
  JuteReader,
  type JuteWriter,
  OpCode,
  replyHeader,
  requestHeader,
  watcherEvent,
  Xid,
  type Zxid,
} from "@rookery/protocol/client";
import { EventType, STAT_BYTES, setWatches } from "@rookery/protocol/internal";
import { describe, expect, it } from "vitest";
import { Client, type Environment, type Host } from "./client.ts";
import { Feed } from "./feed.ts";
import { emptyJournal } from "./incidents.ts";
import { frame, getData, multi } from "./requests.ts";
import { data } from "./scenario.ts";
import { Watcher } from "./watcher.ts";

const TIMEOUT_MS = 18_000;
const HOSTS = [1, 2, 3].map((server): Host => ({ server, address: "", port: 0, tls: false }));
const EPOCH_2 = 2n << 32n;

/** The server's end of one connection. */
class Remote {
  isDestroyed = false;
  readonly server: number;
  readonly receive: (bytes: Uint8Array) => void;
  readonly close: () => void;
  #written = Buffer.alloc(0);

  constructor(server: number, onBytes: (chunk: Buffer, end: number) => void, close: () => void) {
    this.server = server;
    this.receive = (bytes) => onBytes(Buffer.from(bytes), bytes.length);
    this.close = close;
  }

  write(bytes: Uint8Array): void {
    this.#written = Buffer.concat([this.#written, bytes]);
  }

  destroy(): void {
    this.isDestroyed = true;
  }

  /** The frames that the client wrote since the last call. */
  take(): JuteReader[] {
    const frames = [];
    while (this.#written.length > 0) {
      const end = 4 + this.#written.readInt32BE(0);
      frames.push(new JuteReader(this.#written.subarray(4, end)));
      this.#written = this.#written.subarray(end);
    }
    return frames;
  }

  async requests() {
    await Promise.resolve();
    return this.take().map((body) => ({ ...requestHeader.decode(body), body }));
  }

  /** Returns the client's connect request. */
  grant(timeoutMs = TIMEOUT_MS) {
    const request = connectRequest.decode(this.take()[0] as JuteReader);
    const response = { protocolVersion: 0, timeoutMs, sessionId: 7n, password: new Uint8Array(16), readOnly: false };
    this.receive(frame((out) => connectResponse.encode(out, response)));
    return request;
  }

  reply(xid: number, at: bigint, err = 0, body: (out: JuteWriter) => void = () => {}): void {
    this.receive(
      frame((out) => {
        replyHeader.encode(out, { xid, zxid: at as Zxid, err });
        body(out);
      }),
    );
  }

  notify(path: string): void {
    this.reply(Xid.notification, 0n, 0, (out) =>
      watcherEvent.encode(out, { type: EventType.NodeDataChanged, state: 3, path }),
    );
  }
}

/** Each random pause is 500 ms. */
class World implements Environment {
  readonly journal = emptyJournal();
  readonly remotes: Remote[] = [];
  readonly client = new Client(this, HOSTS, TIMEOUT_MS);
  #now = 0;

  get remote(): Remote {
    return this.remotes.at(-1) as Remote;
  }

  now(): number {
    return this.#now;
  }

  fraction(): number {
    return 0.5;
  }

  dial({ server }: Host, onBytes: (chunk: Buffer, end: number) => void, onClose: () => void): Remote {
    this.remotes.push(new Remote(server, onBytes, onClose));
    return this.remote;
  }

  pass(ms: number): void {
    for (const end = this.#now + ms; this.#now < end;) {
      this.#now += 100;
      this.client.tick(this.#now);
    }
  }

  connect(): this {
    this.client.start();
    this.remote.grant();
    return this;
  }
}

function statWith(version: number): (out: JuteWriter) => void {
  return (out) => {
    for (let at = 0; at < STAT_BYTES; at += 4) out.int(at === 32 ? version : 0);
  };
}

describe("Client", () => {
  it("pings after a third of its timeout, and leaves a server that is silent for two thirds", async () => {
    const world = new World().connect();
    world.pass(5900);
    expect(await world.remote.requests()).toEqual([]);
    world.pass(100);
    expect(await world.remote.requests()).toMatchObject([{ type: OpCode.ping }]);
    world.remote.receive(Buffer.of(0, 0, 1, 0, 9));
    world.pass(5900);
    expect(world.client.isConnected).toBe(true);
    world.pass(100);
    expect(world.journal.disconnects).toEqual([{ server: 1, openedAt: 0, closedAt: 12_000, cause: "read timeout" }]);
    expect(world.remote.isDestroyed).toBe(true);
  });

  it("fails its requests with the connection, and resumes its session on the next server", () => {
    const world = new World().connect();
    const codes: number[] = [];
    for (const path of ["/a", "/b"]) world.client.send(getData(path, false), (code) => codes.push(code));
    world.remote.reply(1, EPOCH_2 + 5n);
    world.remote.close();
    expect(codes).toEqual([ErrorCode.OK, ErrorCode.CONNECTIONLOSS]);
    world.pass(400);
    expect(world.remotes).toHaveLength(1);
    world.pass(100);
    expect(world.remote.server).toBe(2);
    expect(world.remote.grant()).toMatchObject({ sessionId: 7n, lastZxidSeen: EPOCH_2 + 5n });
    expect(world.journal).toMatchObject({ epochs: { 2: 0 }, errors: {}, expiries: [] });
  });

  it("gives each server its share of the timeout, and its session up after four thirds", () => {
    const world = new World().connect();
    world.remote.close();
    world.pass(6400);
    expect(world.journal.failedAttempts).toBe(0);
    world.pass(17_500);
    expect(world.remotes.map(({ server }) => server)).toEqual([1, 2, 3, 1, 2]);
    expect(world.journal.expiries).toEqual([]);
    world.pass(100);
    expect(world.journal.expiries).toHaveLength(1);
    expect(world.remote.grant().sessionId).toBe(0n);
  });

  it("records a session that the server has expired", () => {
    const world = new World().connect();
    world.client.cut();
    world.pass(500);
    world.remote.grant(0);
    expect(world.journal.expiries).toMatchObject([{ isLocal: false, after: { cause: "planned" } }]);
  });

  it("records errors, failed multis and replies out of order, but not the error of a repeated write", () => {
    const { client, remote, journal } = new World().connect();
    client.send(getData("/a", false), () => {});
    client.send(multi([]), () => {});
    client.send(getData("/a", false), () => {}, true);
    remote.reply(1, 1n, ErrorCode.NONODE);
    remote.reply(2, 1n, 0, (out) => out.int(-1));
    remote.reply(3, 1n, ErrorCode.NODEEXISTS);
    remote.reply(9, 1n);
    expect(journal.errors).toEqual({ NONODE: 1, RUNTIMEINCONSISTENCY: 1 });
    expect(journal.disconnects).toMatchObject([{ cause: "reply out of order" }]);
  });
});

describe("Watcher", () => {
  async function watching() {
    const world = new World();
    const feed = new Feed("/t", data(2, 10));
    const watcher = new Watcher(world.client, [feed], false, EPOCH_2);
    await world.connect().remote.requests();
    world.remote.reply(Xid.setWatches, EPOCH_2 + 1n);
    const [first = "", second = ""] = feed.reads.keys();
    return { world, feed, watcher, first, second };
  }

  it("is current only when it has read the latest version", async () => {
    const { world, feed, watcher, first } = await watching();
    expect(watcher.isCurrent).toBe(true);
    feed.latest = new Map([[first, 2]]);
    for (const version of [1, 2]) {
      expect(watcher.isCurrent).toBe(false);
      world.remote.notify(first);
      expect(await world.remote.requests()).toMatchObject([{ xid: version, type: OpCode.getData }]);
      world.remote.reply(version, EPOCH_2 + 9n, 0, statWith(version));
    }
    expect(watcher.isCurrent).toBe(true);
  });

  it("restores the watches that it had, and repeats the read that it lost", async () => {
    const { world, first, second } = await watching();
    world.remote.notify(first);
    world.remote.close();
    world.pass(500);
    world.remote.grant();
    const [restore, read] = await world.remote.requests();
    expect(restore && setWatches.decode(restore.body)).toMatchObject({
      relativeZxid: EPOCH_2 + 1n,
      dataWatches: [second],
    });
    expect(read?.body.string()).toBe(first);
  });

  it("reads everything in a new session", async () => {
    const { world, watcher } = await watching();
    watcher.restart();
    world.remote.reply(1, EPOCH_2 + 2n);
    expect(world.remote.grant().sessionId).toBe(0n);
    expect(await world.remote.requests()).toMatchObject([{ type: OpCode.getData }, { type: OpCode.getData }]);
    expect(world.journal).toMatchObject({ disconnects: [{ cause: "planned" }], expiries: [] });
  });
});
