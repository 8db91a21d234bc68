/**
 * TCP between the hosts of an ensemble, and its faults. A cut or a clog strikes all connections from one host to
 * another. A {@link ConnectionFault} strikes a single one. Hosts are numbered from 1.
 */
import { decodePeerMessage, type Hello } from "@rookery/protocol/peer";
import { type Stream, stream } from "@rookery/stage";
import { HEAD_BYTES, type Medium, type NetworkRates, Pipe, Route } from "./pipe.ts";
import { SimulatedSocket } from "./socket.ts";

type Plane = Hello["plane"];

export interface ConnectionFault {
  /**
   * - `stall`: nothing more arrives for `ms`, and nothing is lost.
   * - `reset`: both ends learn that the connection is gone.
   * - `halfOpen`: only the receiver learns that, as behind a firewall that has lost its state.
   * - `refuse`: a reset, after which the sender's new connections of this plane are reset too, for `ms`.
   */
  readonly action: "stall" | "reset" | "halfOpen" | "refuse";
  readonly plane: Plane;
  /** How many more messages pass before the fault strikes. */
  readonly afterMessages: number;
  /** Only messages of at least this length count. Default: 0. */
  readonly bytesMin?: number;
  readonly ms: number;
}

interface World extends Omit<Medium, "rates"> {
  /** Promises may have work. */
  touch(): void;
  say(host: number, text: () => string): void;
}

interface Connection {
  /** The end that has dialled, and the end that has accepted. */
  readonly ends: readonly [SimulatedSocket, SimulatedSocket];
  /** Undefined until the first message. */
  plane: Plane | undefined;
}

/** The mesh closes a silent connection after 5 s, and dials again within 2 s. */
const SILENCE_SECONDS = 5;
const REDIAL_SECONDS = 2;
/** How often a caller repeats a SYN that has no answer, in microseconds. */
const SYN_US = 100_000;

export class Network implements Medium {
  private readonly routes = new Map<number, Route>();
  private readonly listeners = new Map<number, (socket: SimulatedSocket) => void>();
  private readonly kernelBytes = new Map<number, number>();
  private readonly sockets = new Set<SimulatedSocket>();
  private readonly connections = new Set<Connection>();
  /** The hosts without power, which answer nothing. */
  private readonly dark = new Set<number>();
  /** How many sockets each host has dialled. */
  private readonly dialled = new Map<number, number>();
  /** When a socket was last closed. */
  closedUs = Number.NEGATIVE_INFINITY;
  /** When a connection was last left half-open. */
  private halfOpenUs = Number.NEGATIVE_INFINITY;

  constructor(
    readonly world: World,
    readonly seed: number,
    public rates: NetworkRates,
  ) {}

  get now(): number {
    return this.world.now;
  }

  after(delayUs: number, call: () => void): void {
    this.world.after(delayUs, call);
  }

  inProcess(host: number, at: number, call: () => void): void {
    this.world.inProcess(host, at, call);
  }

  route(from: number, to: number): Route {
    const key = 256 * from + to;
    const route = this.routes.get(key) ?? new Route();
    this.routes.set(key, route);
    return route;
  }

  /**
   * By when the meshes have replaced their connections, if the last fault ended at `endedUs`.
   * @param secondMs - The length of a second of their clocks.
   */
  recoveredUs(endedUs: number, secondMs: number): number {
    const silentUs = Math.max(endedUs, this.halfOpenUs + SILENCE_SECONDS * 1000 * secondMs);
    return silentUs + REDIAL_SECONDS * 1000 * secondMs;
  }

  // ── Processes ──────────────────────────────────────────────────────────────────────────────────────────────

  listen(host: number, kernelBytes: number, onAccepted: (socket: SimulatedSocket) => void): void {
    this.dark.delete(host);
    this.listeners.set(host, onAccepted);
    this.kernelBytes.set(host, kernelBytes);
  }

  unlisten(host: number): void {
    this.listeners.delete(host);
  }

  /** Whether the host refuses connections, because nothing listens there. */
  isClosed(host: number): boolean {
    return !this.listeners.has(host) && !this.dark.has(host);
  }

  /** A socket of this host that is not connected yet. */
  socket(host: number): SimulatedSocket {
    const socket = new SimulatedSocket(this, host, this.kernelBytes.get(host) ?? 0);
    this.sockets.add(socket);
    socket.onReleased = () => this.forget(socket);
    return socket;
  }

  connect(caller: SimulatedSocket, to: number): void {
    const { host } = caller;
    const count = (this.dialled.get(host) ?? 0) + 1;
    this.dialled.set(host, count);
    const chance = stream(this.seed, "connection", 256 * host + to, count);
    const attempt = (): void => {
      if (caller.destroyed) return;
      const routes = [this.route(host, to), this.route(to, host)] as const;
      const onAccepted = this.listeners.get(to);
      const isBlocked = routes.some(({ cuts, cloggedUntil }) => cuts > 0 || cloggedUntil > this.now);
      if (routes[0].refusedUntil.all <= this.now && (isBlocked || this.dark.has(to))) this.after(SYN_US, attempt);
      else if (onAccepted === undefined || routes[0].refusedUntil.all > this.now)
        this.inProcess(host, this.now, () => caller.fail("ECONNREFUSED"));
      else this.establish(caller, this.socket(to), chance, onAccepted);
    };
    this.after(2 * this.rates.leastUs + chance.around(2 * this.rates.meanUs), attempt);
  }

  /** Called when a process is gone. Its kernel closes its sockets. */
  stopped(host: number): void {
    this.unlisten(host);
    for (const socket of this.sockets) {
      if (socket.host === host) socket.release();
    }
  }

  /** The host's connections vanish without a packet. Once it is back, it resets those that are still in use. */
  powerOff(host: number): void {
    this.dark.add(host);
    for (const { ends } of this.connections) {
      const [lost, other] = ends[0].host === host ? ends : [ends[1], ends[0]];
      if (lost.host !== host || lost.output?.isDead !== false) continue;
      this.leaveHalfOpen(lost);
      other.onWrite = () => {
        if (this.dark.has(host) || this.route(host, other.host).cuts > 0) return;
        this.inProcess(other.host, this.now + 2 * this.rates.leastUs, () => other.fail("ECONNRESET"));
      };
    }
  }

  // ── Faults ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Blocks traffic from these hosts to those. A loud cut also resets their connections. */
  cut(from: readonly number[], to: readonly number[], loud: boolean): void {
    for (const [a, b] of pairs(from, to)) {
      for (const connection of loud ? this.between(a, b, undefined) : []) {
        for (const { output } of connection.ends) (output as Pipe).passesCuts = true;
        this.break(connection);
      }
      this.route(a, b).cuts++;
    }
  }

  /** Ends one {@link cut}. */
  endCut(from: readonly number[], to: readonly number[]): void {
    for (const [a, b] of pairs(from, to)) {
      const route = this.route(a, b);
      route.cuts = Math.max(0, route.cuts - 1);
      route.delay(this.now);
    }
    for (const { ends } of this.connections) {
      for (const { output } of ends) output?.plan();
    }
  }

  /** Resets the connections between two hosts, and refuses new ones for `us` microseconds. */
  flap(a: number, b: number, us: number): void {
    for (const { refusedUntil } of [this.route(a, b), this.route(b, a)])
      refusedUntil.all = Math.max(refusedUntil.all, this.now + us);
    this.route(a, b).trouble(this.now + us);
    this.reset(a, b);
  }

  /** Holds everything back for `us` microseconds. Then all of it arrives. */
  clog(from: number, to: number, us: number): void {
    const route = this.route(from, to);
    route.cloggedUntil = Math.max(route.cloggedUntil, this.now + us);
    route.delay(route.cloggedUntil);
  }

  /** For `us` microseconds, each connection stalls at its first write of more than `bytesMax`. */
  limitPackets(from: number, to: number, bytesMax: number, us: number): void {
    const route = this.route(from, to);
    route.packets = { bytesMax, untilUs: this.now + us };
    route.trouble(this.now + us);
  }

  /** Limits the bandwidth of each connection for `us` microseconds. */
  narrow(from: number, to: number, bytesPerMs: number, us: number): void {
    const route = this.route(from, to);
    route.narrowing = { bytesPerMs, untilUs: this.now + us };
    route.trouble(this.now + us);
  }

  /** Resets the connections between two hosts: those of one plane, or all. */
  reset(a: number, b: number, plane?: Plane): void {
    for (const connection of this.between(a, b, plane)) this.break(connection);
  }

  strike(from: number, to: number, { action, plane, afterMessages, bytesMin = 0, ms }: ConnectionFault): void {
    const route = this.route(from, to);
    if (action === "refuse") {
      route.refusedUntil[plane] = Math.max(route.refusedUntil[plane], this.now + 1000 * ms);
      route.trouble(route.refusedUntil[plane]);
    }
    for (const connection of this.between(from, to, plane)) {
      const { ends } = connection;
      const [sender, receiver] = ends[0].host === from ? ends : [ends[1], ends[0]];
      const pipe = sender.output as Pipe;
      const strike = () => {
        this.world.say(0, () => `${action} of the ${plane} connection from ${from} to ${to}`);
        if (action === "stall") pipe.stall(1000 * ms);
        else if (action !== "halfOpen") this.break(connection);
        else {
          route.trouble(this.now);
          this.leaveHalfOpen(receiver);
          pipe.end("reset", pipe.queuedBytes);
        }
      };
      pipe.trap = { messages: afterMessages, bytesMin, strike };
    }
  }

  /** Ends every cut, clog, stall and refusal. A half-open connection remains until its owner notices. */
  heal(): void {
    for (const route of this.routes.values()) {
      Object.assign(route, { cuts: 0, cloggedUntil: 0, troubledUntil: this.now, delayedUntil: this.now });
      route.packets.untilUs = 0;
      route.narrowing.untilUs = 0;
      Object.assign(route.refusedUntil, { all: 0, control: 0, pulse: 0, bulk: 0 });
    }
    for (const { ends } of this.connections) {
      for (const { output } of ends) output?.heal();
    }
  }

  // ── Connections ────────────────────────────────────────────────────────────────────────────────────────────

  private establish(
    caller: SimulatedSocket,
    callee: SimulatedSocket,
    chance: Stream,
    onAccepted: (socket: SimulatedSocket) => void,
  ): void {
    const connection: Connection = { ends: [caller, callee], plane: undefined };
    this.connections.add(connection);
    for (const [sender, receiver] of [connection.ends, [callee, caller] as const]) {
      sender.remoteAddress = addressOf(receiver.host);
      sender.output = new Pipe(this, this.route(sender.host, receiver.host), chance, sender, receiver);
      sender.output.onLoss = () => this.break(connection);
    }
    caller.onWrite = (bytes) => {
      caller.onWrite = () => {};
      const { plane } = decodePeerMessage(bytes.subarray(0, HEAD_BYTES + bytes.readUInt32LE(0))) as Hello;
      connection.plane = plane;
      if (this.route(caller.host, callee.host).refusedUntil[plane] > this.now) this.break(connection);
    };
    this.inProcess(callee.host, this.now, () => onAccepted(callee));
    this.inProcess(caller.host, this.now, () => caller.destroyed || caller.emit("connect"));
  }

  private between(a: number, b: number, plane: Plane | undefined): Connection[] {
    return [...this.connections].filter(
      ({ ends: [one, other], plane: its }) =>
        (plane ?? its) === its && ((one.host === a && other.host === b) || (one.host === b && other.host === a)),
    );
  }

  /** Some of the bytes under way still arrive, and then each end learns of the reset in its own time. */
  private break({ ends }: Connection): void {
    const [{ host: a }, { host: b }] = ends;
    this.route(a, b).trouble(this.now);
    const chance = stream(this.seed, "reset", 256 * a + b, this.now);
    for (const { output } of ends) output?.end("reset", chance.below(output.queuedBytes + 1));
  }

  /** This end sends nothing more, not even its close. */
  private leaveHalfOpen({ output }: SimulatedSocket): void {
    if (output !== undefined) output.isDead = true;
    this.halfOpenUs = this.now;
  }

  private forget(socket: SimulatedSocket): void {
    this.sockets.delete(socket);
    if (socket.output !== undefined) this.closedUs = this.now;
    for (const connection of this.connections) {
      if (connection.ends.every(({ destroyed }) => destroyed)) this.connections.delete(connection);
    }
  }
}

export function addressOf(host: number): string {
  return `10.1.0.${host}`;
}

export function hostAt(address: string): number {
  return Number(address.slice(addressOf(0).length - 1));
}

function pairs(from: readonly number[], to: readonly number[]): (readonly [number, number])[] {
  return from.flatMap((a) => to.filter((b) => b !== a).map((b) => [a, b] as const));
}
