/**
 * A client, a server and the network between them, in simulated time. The client's process can be paused, its machine
 * can be suspended, each direction of the network can stall and deliver late, and the wall clock can be set forward or
 * back.
 */
import { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import { connectRequest, connectResponse, FrameSplitter, JuteReader, OpCode, Xid } from "@rookery/protocol/client";
import { stream } from "@rookery/stage/chance";
import { frame as frameOf } from "@rookery/testkit/client";
import type { Environment, Timer } from "../src/environment.ts";
import { suspendAwareClock } from "../src/session/clock.ts";

const LATENCY_MS = 20;
/** The interval at which the server changes something that the client watches, in milliseconds. */
const EVENT_MS = 300;

interface Due {
  readonly atMs: number;
  readonly act: () => void;
}

/** One direction of the network. No bytes arrive before `stalledUntilMs`. */
interface Direction {
  stalledUntilMs: number;
}

export class World {
  /** True time. */
  nowMs = 0;
  readonly toServer: Direction = { stalledUntilMs: 0 };
  readonly toClient: Direction = { stalledUntilMs: 0 };
  /** When the server ended each session. */
  readonly ended = new Map<bigint, number>();
  readonly environment: Environment;
  /** When the client's machine woke last. */
  wokeMs = Number.NEGATIVE_INFINITY;
  /** Called after each event-loop iteration of the client's process; `isInput` if bytes arrived. */
  onTurn: (isInput: boolean) => void = () => {};
  /** Closes the newest connection. */
  breakConnection: () => void = () => {};
  /** What happens to the next connections: they never open, or they open and nobody reads them. */
  readonly lostDials: ("unopened" | "unread")[] = [];
  private readonly timeoutMs: number;
  private readonly heard = new Map<bigint, number>();
  private nextSession = 1n;
  private readonly outside: Due[] = [];
  private readonly inputs: Due[] = [];
  /** Times are of the machine's monotonic clock. */
  private readonly timers: Due[] = [];
  private afterInputs: (() => void)[] = [];
  private sleptMs = 0;
  private wallAheadMs = 1_000_000;
  private heldUntilMs = 0;

  constructor(timeoutMs: number, seed: number) {
    this.timeoutMs = timeoutMs;
    const chance = stream(seed);
    this.environment = {
      nowMs: suspendAwareClock(
        () => this.nowMs - this.sleptMs,
        () => this.nowMs + this.wallAheadMs,
      ),
      after: (ms, act) => this.after(ms, act),
      afterInput: (act) => void this.afterInputs.push(act),
      random: () => chance.unit(),
      resolve: async (host) => [host],
      serversOf: async () => [],
      dial: () => this.dial(),
    };
  }

  /** Pauses the client's process for `ms`. */
  hold(ms: number): void {
    this.heldUntilMs = Math.max(this.heldUntilMs, this.nowMs + ms);
  }

  /** The machine is suspended, and so is its monotonic clock. */
  sleep(ms: number): void {
    this.hold(ms);
    const untilMs = this.nowMs + ms;
    this.sleptMs += Math.max(0, untilMs - Math.max(this.nowMs, this.wokeMs));
    this.wokeMs = Math.max(this.wokeMs, untilMs);
  }

  setWallClock(byMs: number): void {
    this.wallAheadMs += byMs;
  }

  /** In true time, outside of the client's process. */
  at(atMs: number, act: () => void): void {
    insert(this.outside, { atMs, act });
  }

  async run(untilMs: number): Promise<void> {
    await settled();
    for (;;) {
      const nextMs = Math.min(this.outside[0]?.atMs ?? Number.POSITIVE_INFINITY, this.clientDueMs);
      if (nextMs > untilMs) break;
      this.nowMs = Math.max(this.nowMs, nextMs);
      while ((this.outside[0]?.atMs ?? Number.POSITIVE_INFINITY) <= this.nowMs) this.outside.shift()?.act();
      if (this.clientDueMs <= this.nowMs) await this.turn();
    }
    this.nowMs = untilMs;
  }

  private get clientDueMs(): number {
    const timerMs = (this.timers[0]?.atMs ?? Number.POSITIVE_INFINITY) + this.sleptMs;
    return Math.max(this.heldUntilMs, Math.min(timerMs, this.inputs[0]?.atMs ?? Number.POSITIVE_INFINITY));
  }

  /** One event-loop iteration, in Node's order: timers, then input, then immediates. */
  private async turn(): Promise<void> {
    while ((this.timers[0]?.atMs ?? Number.POSITIVE_INFINITY) <= this.nowMs - this.sleptMs) {
      this.timers.shift()?.act();
      await settled();
    }
    this.onTurn(false);
    while ((this.inputs[0]?.atMs ?? Number.POSITIVE_INFINITY) <= this.nowMs) {
      this.inputs.shift()?.act();
      await settled();
      this.onTurn(true);
    }
    const acts = this.afterInputs;
    this.afterInputs = [];
    for (const act of acts) act();
    await settled();
  }

  private after(ms: number, act: () => void): Timer {
    const due = { atMs: this.nowMs - this.sleptMs + Math.max(1, ms), act };
    insert(this.timers, due);
    return {
      stop: () => {
        const at = this.timers.indexOf(due);
        if (at >= 0) this.timers.splice(at, 1);
      },
    };
  }

  private dial(): Socket {
    const outgoing: Buffer[] = [];
    const incoming: Buffer[] = [];
    const lost = this.lostDials.shift();
    const socket = Object.assign(new EventEmitter(), {
      connecting: true,
      writableLength: 0,
      isOpen: true,
      write: (bytes: Uint8Array) => {
        const copy = Buffer.from(bytes);
        if (lost === undefined) carry(this.toServer, (chunk) => splitter.push(chunk, onFrame), copy);
        return true;
      },
      destroy: () => close(),
      end: () => close(),
      cork: () => {},
      uncork: () => {},
      resume: () => {},
      unref: () => {},
    });
    const close = () => {
      if (!socket.isOpen) return;
      socket.isOpen = false;
      insert(this.inputs, { atMs: this.nowMs, act: () => socket.emit("close") });
    };
    /** Bytes of one direction stay in their order. */
    const carry = (direction: Direction, take: (chunk: Buffer) => void, chunk: Buffer) => {
      const queue = direction === this.toServer ? outgoing : incoming;
      queue.push(chunk);
      const arrive = () => {
        if (direction.stalledUntilMs > this.nowMs) {
          this.at(direction.stalledUntilMs, arrive);
          return;
        }
        const next = queue.shift() as Buffer;
        if (direction === this.toServer) take(next);
        else insert(this.inputs, { atMs: this.nowMs, act: () => take(next) });
      };
      this.at(this.nowMs + LATENCY_MS, arrive);
    };
    const reply = (frame: Buffer) =>
      carry(this.toClient, (chunk) => void (socket.isOpen && socket.emit("data", chunk)), frame);
    const splitter = new FrameSplitter(1 << 20);
    let session: bigint | undefined;
    const onFrame = (buffer: Buffer, start: number, end: number) => {
      const input = new JuteReader().reset(buffer, start, end);
      if (session === undefined) {
        session = this.greet(connectRequest.decode(input).sessionId);
        const sessionId = session;
        const timeoutMs = session === 0n ? 0 : this.timeoutMs;
        reply(
          frameOf((out) =>
            connectResponse.encode(out, {
              protocolVersion: 0,
              timeoutMs,
              sessionId,
              password: new Uint8Array(16),
              readOnly: false,
            }),
          ),
        );
        if (session !== 0n) notify();
        return true;
      }
      if (!this.hears(session)) return true;
      const xid = input.int();
      const isClose = input.int() === OpCode.closeSession;
      reply(answerOf(xid));
      if (isClose) this.ended.set(session, this.nowMs);
      return true;
    };
    const notify = () => {
      if (session === undefined || !socket.isOpen || !this.isAlive(session)) return;
      reply(
        frameOf((out) => {
          out.int(Xid.notification);
          out.long(-1n);
          out.int(0);
          out.int(3);
          out.int(3);
          out.string("/busy");
        }),
      );
      this.at(this.nowMs + EVENT_MS, notify);
    };
    const open = () => {
      socket.connecting = false;
      socket.emit("connect");
    };
    if (lost !== "unopened") insert(this.inputs, { atMs: this.nowMs + LATENCY_MS, act: open });
    this.breakConnection = close;
    return socket as unknown as Socket;
  }

  private greet(asked: bigint): bigint {
    if (asked !== 0n) return this.hears(asked) ? asked : 0n;
    const id = this.nextSession++;
    this.heard.set(id, this.nowMs);
    this.awaitEnd(id);
    return id;
  }

  private isAlive(id: bigint): boolean {
    return this.heard.has(id) && !this.ended.has(id);
  }

  private hears(id: bigint): boolean {
    if (!this.isAlive(id)) return false;
    this.heard.set(id, this.nowMs);
    return true;
  }

  /** Expires the session at the earliest time that a server may. */
  private awaitEnd(id: bigint): void {
    const atMs = (this.heard.get(id) as number) + this.timeoutMs;
    if (this.ended.has(id)) return;
    if (atMs <= this.nowMs) this.ended.set(id, this.nowMs);
    else this.at(atMs, () => this.awaitEnd(id));
  }
}

function answerOf(xid: number): Buffer {
  return frameOf((out) => {
    out.int(xid);
    out.long(1n);
    out.int(0);
  });
}

function insert(list: Due[], due: Due): void {
  let at = list.length;
  while (at > 0 && (list[at - 1] as Due).atMs > due.atMs) at--;
  list.splice(at, 0, due);
}

/** Resolves when all pending promise jobs and ticks have run. */
function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
