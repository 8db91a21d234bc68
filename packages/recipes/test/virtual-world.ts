/**
 * A real server and real clients in virtual time. A seed decides the network's delays and `Math.random`, so a run can
 * be replayed, and a busy machine changes nothing. It replaces the process's timers and clocks for one test, so the
 * test's file must be `isolated`.
 */

import { EventEmitter } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import { setImmediate as nextIteration } from "node:timers/promises";
import { type Client, connect } from "@rookery/client";
import { STATE_TABLES } from "@rookery/server";
import { DEFAULT_OPTIONS, Member, type Runtime, SILENT } from "@rookery/server/internal";
import { Clock, timersOn } from "@rookery/stage";
import { type Stream, stream } from "@rookery/stage/chance";
import { openMemoryEngine } from "@rookery/storage";
import { onTestFinished } from "vitest";

interface Limits {
  readonly inFlightMax?: number;
  readonly requestBytesMax?: number;
}

/** The network between one client and the server. */
export interface Link {
  /** What is sent in this direction arrives after so long at the earliest, also on new connections. */
  stall(way: Way, ms: number): void;
  /** From now on, everything in this direction takes so much longer. */
  delay(way: Way, ms: number): void;
  /** The present connection carries nothing more, as when its server has lost power. New connections work. */
  silence(): void;
  /** Breaks the connection. The client notices that at once. */
  reset(): void;
  /**
   * Keeps the client's event loop busy, unless it is already. Its input waits, and so do the timers of all clients. The
   * server goes on, and the other clients get their input.
   */
  busy(ms: number): void;
}

export type Way = "requests" | "replies";

interface LinkState {
  /** A random time for one direction. */
  latencyMs(): number;
  readonly stalledUntilMs: Record<Way, number>;
  readonly delayMs: Record<Way, number>;
  busyUntilMs: number;
  socket?: EventEmitter;
}

export interface VirtualWorld {
  readonly chance: Stream;
  /** A client whose round trips take this long on average. Each direction varies by `jitter`, a share of that. */
  client(roundTripMs: number, jitter?: number, options?: Limits): Promise<Client>;
  linkOf(client: Client): Link;
  sleep(ms: number): Promise<void>;
  /** Moves the clients' clock on without running a timer, as synchronous work does. */
  block(ms: number): void;
}

/** A run that lasts longer has a call that never ends. */
const RUN_MS_MAX = 600_000;

/** Runs `act`, and moves the clock on whenever nothing else is left to do. */
export async function inVirtualTime<T>(
  seed: number,
  act: (world: VirtualWorld) => Promise<T>,
  options: Partial<typeof DEFAULT_OPTIONS> = {},
): Promise<T> {
  const clock = new Clock();
  const { after, every } = timersOn((ms, call) => clock.after(ms, call));
  const runtime: Runtime = {
    wallMs: () => Math.floor(clock.now),
    monotonicMs: () => clock.now,
    defer: (task) => clock.after(0, task),
    after,
    every,
  };
  const network = stream(seed, "network");
  const random = stream(seed, "random");
  const links: LinkState[] = [];
  const linksByClient = new Map<Client, LinkState>();
  let busyUntilMs = 0;
  const afterUnlessBusy = (ms: number, task: () => void) => {
    let timer = after(ms, function due() {
      if (clock.now < busyUntilMs) {
        timer = after(Math.max(1, busyUntilMs - clock.now), due);
      } else {
        task();
      }
    });
    return { stop: () => timer.stop() };
  };
  let blockedMs = 0;
  let member: Member;
  const restore = replaceAll([
    [globalThis, "setTimeout", (task: () => void, ms = 0) => timerOf(afterUnlessBusy(Math.max(1, ms), task))],
    [globalThis, "clearTimeout", (timer?: { stop?(): void }) => timer?.stop?.()],
    [performance, "now", () => clock.now + blockedMs],
    [Date, "now", runtime.wallMs],
    [Math, "random", () => random.unit()],
    // A client's port is the number of its link.
    [net, "connect", ({ port }: { port: number }) => dial(member, clock, port, links[port - 1] as LinkState)],
  ]);
  onTestFinished(restore);
  const run = async () => {
    const ports = { engine: openMemoryEngine({ tables: STATE_TABLES }), runtime, logger: SILENT };
    member = await Member.open(
      { ...DEFAULT_OPTIONS, ...options },
      { ...ports, bootId: 1, secret: new Uint8Array(32), jitterSeed: seed },
    );
    return act({
      chance: stream(seed, "load"),
      client(roundTripMs, jitter = 0.2, limits) {
        const link: LinkState = {
          latencyMs: () => (roundTripMs / 2) * network.uniform(1 - jitter, 1 + jitter),
          stalledUntilMs: { requests: 0, replies: 0 },
          delayMs: { requests: 0, replies: 0 },
          busyUntilMs: 0,
        };
        return connect(`127.0.0.1:${links.push(link)}`, limits).then((client) => {
          linksByClient.set(client, link);
          return client;
        });
      },
      linkOf(client) {
        const link = linksByClient.get(client) as LinkState;
        return {
          stall(way, ms) {
            link.stalledUntilMs[way] = clock.now + ms;
          },
          delay(way, ms) {
            link.delayMs[way] = ms;
          },
          silence() {
            link.socket?.emit("silence");
          },
          reset() {
            link.socket?.emit("close");
          },
          busy(ms) {
            if (clock.now > busyUntilMs) {
              busyUntilMs = clock.now + ms;
              link.busyUntilMs = busyUntilMs;
            }
          },
        };
      },
      sleep: (ms) => new Promise((resolve) => clock.after(ms, resolve)),
      block(ms) {
        blockedMs += ms;
      },
    });
  };
  let isOver = false;
  const running = run().finally(() => {
    isOver = true;
  });
  running.catch(() => {});
  try {
    for (await nextIteration(); !isOver; await nextIteration()) {
      if (clock.now > RUN_MS_MAX) throw new Error(`seed ${seed}: the run does not end`);
      clock.next()?.();
    }
    return await running;
  } finally {
    restore();
  }
}

function timerOf(timer: { stop(): void }) {
  return Object.assign(timer, { ref: () => timer, unref: () => timer });
}

function replaceAll(replacements: readonly (readonly [object, string, unknown])[]): () => void {
  const before = replacements.map(([owner, name]) => [owner, name, Reflect.get(owner, name)] as const);
  const assign = (values: typeof replacements) => {
    for (const [owner, name, value] of values) Reflect.set(owner, name, value);
    syncBuiltinESMExports();
  };
  assign(replacements);
  return () => assign(before);
}

/** The client's socket of a connection to `member`. Each direction keeps its order. */
function dial(member: Member, clock: Clock, port: number, link: LinkState): EventEmitter {
  let isSilent = false;
  const direction = (way: Way) => {
    let lastMs = 0;
    return (arrive: () => void) => {
      if (isSilent) return;
      lastMs = Math.max(lastMs, clock.now + link.latencyMs() + link.delayMs[way], link.stalledUntilMs[way]);
      clock.at(lastMs, () => {
        if (way === "replies" && clock.now < link.busyUntilMs) {
          clock.at(link.busyUntilMs, arrive);
        } else {
          arrive();
        }
      });
    };
  };
  const toServer = direction("requests");
  const toClient = direction("replies");
  let unread = Buffer.alloc(0);
  let isReading = true;
  const pump = () => {
    member.pump.begin(peer);
    while (isReading && unread.length >= 4 && unread.length >= 4 + unread.readInt32BE()) {
      const frame = unread.subarray(4, 4 + unread.readInt32BE());
      unread = unread.subarray(4 + frame.length);
      isReading = member.pump.receive(peer, frame, 0, frame.length);
    }
    member.pump.end(peer);
  };
  const closeClient = () => toClient(() => socket.emit("close"));
  const closeServer = () => toServer(() => member.connections.closed(peer));
  const peer = member.connections.accept({
    address: "127.0.0.1",
    port,
    write(bytes) {
      const copy = Buffer.from(bytes);
      toClient(() => socket.emit("data", copy));
      return true;
    },
    pendingBytes: () => 0,
    resume() {
      isReading = true;
      clock.after(0, pump);
    },
    end: closeClient,
    destroy: closeClient,
  });
  const socket = Object.assign(new EventEmitter(), {
    writableLength: 0,
    write(bytes: Uint8Array) {
      const copy = Buffer.from(bytes);
      toServer(() => {
        unread = Buffer.concat([unread, copy]);
        pump();
      });
      return true;
    },
    end: closeServer,
    destroy: closeServer,
    cork() {},
    uncork() {},
    resume() {},
    ref() {},
    unref() {},
  });
  link.socket = socket.once("silence", () => {
    isSilent = true;
  });
  toClient(() => socket.emit("connect"));
  return socket;
}
