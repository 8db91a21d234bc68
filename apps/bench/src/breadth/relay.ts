/**
 * A relay between clients and a server that counts requests, round trips and bytes. While it counts, they run in
 * lockstep: it waits until the clients are idle, lets the server answer one connection after the other, and then
 * delivers all replies. That is one round trip. So the counts do not depend on who gets a core first.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setImmediate as nextIteration, setTimeout as sleep } from "node:timers/promises";
import { FrameSplitter, Xid } from "@rookery/protocol/client";
import { RawClient } from "@rookery/testkit/client";
import { HOST } from "@rookery/testkit/ports";
import { settle } from "../load/connection.ts";
import { untilIdle } from "../system/usage.ts";
import { SESSION_TIMEOUT_MS } from "./fixtures.ts";

export interface Counts {
  readonly requests: number;
  readonly roundTrips: number;
  /** In both directions. */
  readonly bytes: number;
}

const FRAME_BYTES_MAX = 256 * 2 ** 20;
/** A client in this process reads in one iteration of the event loop, and may write in the next two. */
const IDLE_ITERATIONS = 6;

/** The frames that one side of a connection has sent, and that the other side has not got yet. */
class Direction {
  readonly #splitter = new FrameSplitter(FRAME_BYTES_MAX);
  #held: Buffer[] = [];
  #hasBegun = false;

  /** @param onFrame - The xid is undefined for the handshake. */
  hold(chunk: Buffer, onFrame: (xid: number | undefined, bytes: number) => void): void {
    this.#held.push(chunk);
    this.#splitter.push(chunk, (buffer, start, end) => {
      onFrame(this.#hasBegun ? buffer.readInt32BE(start) : undefined, 4 + end - start);
      this.#hasBegun = true;
      return true;
    });
  }

  get isEmpty(): boolean {
    return this.#held.length === 0;
  }

  release(to: Socket): void {
    if (!this.isEmpty && to.writable) to.write(Buffer.concat(this.#held));
    this.#held = [];
  }
}

class Link {
  readonly requests = new Direction();
  readonly replies = new Direction();
  readonly client: Socket;
  readonly server: Socket;
  unsent = 0;
  unanswered = 0;
  /** Whether the server has closed its side. */
  isEnded = false;
  onAnswered = () => {};

  constructor(client: Socket, server: Socket) {
    this.client = client;
    this.server = server;
  }

  send(): void {
    this.unanswered += this.unsent;
    this.unsent = 0;
    this.requests.release(this.server);
  }

  deliver(): void {
    this.replies.release(this.client);
    if (this.isEnded) this.client.end();
  }

  async answered(): Promise<void> {
    if (this.unanswered === 0 || this.isEnded) return;
    const { promise, resolve } = settle<void>();
    this.onAnswered = resolve;
    await promise;
  }
}

export class Relay {
  readonly #listener = createServer({ noDelay: true, allowHalfOpen: true }, (client) => this.#accept(client));
  readonly #serverPort: number;
  readonly #barrier: RawClient;
  readonly #links = new Set<Link>();
  #counts = { requests: 0, roundTrips: 0, bytes: 0 };
  #isCounting = false;
  #arrivals = 0;

  private constructor(serverPort: number, barrier: RawClient) {
    this.#serverPort = serverPort;
    this.#barrier = barrier;
  }

  static async open(serverPort: number): Promise<Relay> {
    const barrier = await RawClient.open(serverPort, { timeoutMs: SESSION_TIMEOUT_MS });
    const relay = new Relay(serverPort, barrier.keepAlive());
    await once(relay.#listener.listen(0, HOST), "listening");
    return relay;
  }

  get port(): number {
    return (this.#listener.address() as AddressInfo).port;
  }

  /**
   * The counts of one operation, also of what the clients send just after `run` has resolved.
   *
   * @param pids - The clients' processes, besides this one.
   * @param run - Resolves to the number of operations.
   */
  async count(pids: readonly number[], run: () => Promise<number>): Promise<Counts> {
    this.#isCounting = true;
    try {
      await this.#lockstep(pids, () => true);
      this.#counts = { requests: 0, roundTrips: 0, bytes: 0 };
      let isOver = false;
      const running = run().finally(() => {
        isOver = true;
      });
      const [operations] = await Promise.all([running, this.#lockstep(pids, () => isOver)]);
      const { requests, roundTrips, bytes } = this.#counts;
      return { requests: requests / operations, roundTrips: roundTrips / operations, bytes: bytes / operations };
    } finally {
      this.#isCounting = false;
      for (const link of this.#links) this.#pass(link);
    }
  }

  async close(): Promise<void> {
    for (const { client } of this.#links) client.destroy();
    await Promise.all([once(this.#listener.close(), "close"), this.#barrier.close()]);
  }

  /** Resolves when `isOver`, and nothing is under way. */
  async #lockstep(pids: readonly number[], isOver: () => boolean): Promise<void> {
    for (let sent = 0; ;) {
      const wasOver = isOver();
      await this.#clientsIdle(pids);
      if (this.#counts.requests > sent) this.#counts.roundTrips += 1;
      sent = this.#counts.requests;
      const links = [...this.#links];
      const busy = links.filter((link) => link.unsent + link.unanswered > 0 && !link.isEnded);
      for (const link of busy) {
        link.send();
        await link.answered();
      }
      // The events that a write fires on other connections leave the server before a later reply.
      if (links.length > 1) await this.#barrier.exists("/");
      await nextIteration();
      const isQuiet = links.every((link) => link.replies.isEmpty && link.requests.isEmpty);
      for (const link of links) link.deliver();
      if (wasOver && isQuiet) return;
      // The clients wait for a timer.
      if (isQuiet && !isOver()) await sleep(1);
    }
  }

  async #clientsIdle(pids: readonly number[]): Promise<void> {
    for (let seen = -1; seen !== this.#arrivals;) {
      seen = this.#arrivals;
      await untilIdle(pids);
      for (let turn = 0; turn < IDLE_ITERATIONS; turn++) await nextIteration();
    }
  }

  #accept(client: Socket): void {
    const link = new Link(client, connect({ host: HOST, port: this.#serverPort, noDelay: true }));
    this.#links.add(link);
    this.#arrivals += 1;
    client.on("data", (chunk: Buffer) => {
      this.#arrivals += 1;
      link.requests.hold(chunk, (xid, bytes) => {
        link.unsent += 1;
        if (xid === Xid.ping) return;
        this.#counts.requests += 1;
        this.#counts.bytes += bytes;
      });
      if (!this.#isCounting) this.#pass(link);
    });
    link.server.on("data", (chunk: Buffer) => {
      link.replies.hold(chunk, (xid, bytes) => {
        if (xid !== Xid.ping) this.#counts.bytes += bytes;
        if (xid !== Xid.notification && --link.unanswered === 0) link.onAnswered();
      });
      if (!this.#isCounting) this.#pass(link);
    });
    link.server.on("error", ignore).on("close", () => {
      link.isEnded = true;
      link.onAnswered();
      if (!this.#isCounting) this.#pass(link);
    });
    // A client may end its side right after its closeSession, which is then still held.
    client.on("end", () => {
      if (link.unsent + link.unanswered === 0) client.end();
    });
    client.on("error", ignore).on("close", () => {
      this.#links.delete(link);
      link.server.destroy();
    });
  }

  #pass(link: Link): void {
    link.send();
    link.deliver();
  }
}

function ignore(): void {}
