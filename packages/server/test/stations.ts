/** Peer meshes in one process, on real sockets, with a record of their events. */
import { EventEmitter, once } from "node:events";
import { createServer, type Server } from "node:net";
import { afterEach } from "vitest";
import type { EnsembleMember } from "../src/options.ts";
import { PeerMesh, type PeerMeshOptions } from "../src/peer/peer-mesh.ts";
import type { Runtime } from "../src/runtime-interfaces.ts";
import { reservePorts } from "../src/testing/reserved-ports.ts";

/** How long a test waits for what must come. Only a failure takes so long; a busy machine takes its time. */
export const PATIENCE_MS = 25_000;

/** A runtime whose timers run `pace` times as fast. */
export function runtimeOf(pace: number): Runtime {
  return {
    wallMs: () => Date.now(),
    monotonicMs: () => performance.now() * pace,
    defer: (task) => void setImmediate(task),
    every(ms, task) {
      const timer = setInterval(task, ms / pace);
      return { stop: () => clearInterval(timer) };
    },
    after(ms, task) {
      const timer = setTimeout(task, ms / pace);
      return { stop: () => clearTimeout(timer) };
    },
  };
}
/** For tests of timeouts. On a busy machine, its limits are too short for a connection that must succeed. */
export const HASTY = runtimeOf(20);
/** For connections that must succeed. */
export const BRISK = runtimeOf(8);

export const ENSEMBLE = "00000000000000aa";

export const cleanups: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** A mesh, with its events as lines to wait for. */
export class Station {
  readonly mesh: PeerMesh;
  readonly said: string[] = [];
  readonly logged: string[] = [];
  private readonly changes = new EventEmitter().setMaxListeners(0);

  constructor(options: PeerMeshOptions) {
    const log = (fields: object, message: string) => this.logged.push(`${message} ${JSON.stringify(fields)}`);
    const logger = { debug() {}, info: log, warn: log, error: log };
    this.mesh = new PeerMesh({ ...options, logger });
    this.mesh.handlers = {
      onLinkUp: (sid) => this.say(`up ${sid}`),
      onLinkDown: (sid) => this.say(`down ${sid}`),
      onMessage: (sid, message) => this.say(`${sid}: ${message.type}${message.type === "readIndex" ? message.id : ""}`),
      onTurnEnd: () => this.say("turn"),
      onDrained: (sid) => this.say(`drained ${sid}`),
      onBulkDown: (sid) => this.say(`bulk down ${sid}`),
      onRefused: (sid, reason) => this.say(`refused ${sid}: ${reason}`),
    };
  }

  /** Resolves when `times` lines in all have matched. */
  async hears(pattern: string | RegExp, times = 1): Promise<void> {
    while (this.count(pattern) < times) await once(this.changes, "said", { signal: AbortSignal.timeout(PATIENCE_MS) });
  }

  count(pattern: string | RegExp): number {
    return this.said.filter((line) => (typeof pattern === "string" ? line === pattern : pattern.test(line))).length;
  }

  private say(line: string): void {
    this.said.push(line);
    this.changes.emit("said");
  }
}

export function member(sid: number, peerPort: number, role: EnsembleMember["role"] = "participant"): EnsembleMember {
  return {
    sid,
    role,
    host: "127.0.0.1",
    peerPort,
    electionPort: 1,
    clientHost: undefined,
    clientPort: undefined,
    weight: 1,
    group: 0,
  };
}

/** Ports that are free, and reserved until the test has ended. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const { ports, release } = await reservePorts(count);
  cleanups.push(release);
  return ports;
}

export async function listening(port: number): Promise<Server> {
  const server = createServer();
  server.listen(port, "127.0.0.1");
  await once(server, "listening");
  cleanups.push(() => void server.close());
  return server;
}

export function portOf(server: Server): number {
  return (server.address() as { port: number }).port;
}

export function station(
  sid: number,
  members: readonly EnsembleMember[],
  options: Partial<PeerMeshOptions> = {},
): Station {
  const made = new Station({
    sid,
    members,
    bootId: 1000 + sid,
    clusterId: () => ENSEMBLE,
    configHash: 7,
    listenHost: "127.0.0.1",
    listenPort: members.find((each) => each.sid === sid)?.peerPort ?? 0,
    bounds: { frameBytesMax: 8 << 20, outputBytesMax: 32 << 20 },
    runtime: runtimeOf(1),
    random: () => 0.5,
    logger: { debug() {}, info() {}, warn() {}, error() {} },
    ...options,
  });
  cleanups.push(() => made.mesh.close());
  return made;
}
