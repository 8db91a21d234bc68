/** Where the client gets time, randomness, addresses and sockets. A test passes its own. */
import { lookup, resolveSrv } from "node:dns/promises";
import { connect as connectTcp, isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import { wakingClock } from "./clock.ts";
import type { Host } from "./connect-string.ts";

export interface Timer {
  stop(): void;
}

export interface Environment {
  /** Milliseconds of a clock that never goes back, and goes on while the machine sleeps. */
  nowMs(): number;
  after(ms: number, act: () => void): Timer;
  /** Runs `act` after the input that has arrived already. */
  afterInput(act: () => void): void;
  /** At least 0, below 1. */
  random(): number;
  /** The addresses of a name, one or more. */
  resolve(host: string): Promise<readonly string[]>;
  /** The servers of a service, by its SRV records. */
  serversOf(service: string): Promise<readonly Host[]>;
  /** Begins to connect to one address of a host, encrypted if `tls` is given. */
  dial(address: string, host: Host, tls: ConnectionOptions | undefined): Socket;
}

const TIMER_MS_MAX = 0x7fff_ffff;

export const realEnvironment: Environment = {
  nowMs: wakingClock(() => performance.now(), Date.now),
  after(ms, act) {
    // Node would not wait at all for a longer time.
    const timer = setTimeout(act, Math.min(ms, TIMER_MS_MAX));
    return { stop: () => clearTimeout(timer) };
  },
  afterInput(act) {
    setImmediate(act);
  },
  random: Math.random,
  async resolve(host) {
    if (isIP(host) !== 0) return [host];
    const found = await lookup(host, { all: true });
    return found.map(({ address }) => address);
  },
  async serversOf(service) {
    return (await resolveSrv(service)).map(({ name, port }) => ({ host: name, port }));
  },
  dial(address, { host, port }, tls) {
    if (tls === undefined) return connectTcp({ host: address, port, noDelay: true, keepAlive: true });
    const socket = connectTls({ ...(isIP(host) === 0 ? { servername: host } : {}), ...tls, host: address, port });
    socket.setNoDelay(true);
    return socket;
  },
};
