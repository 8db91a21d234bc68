/** Sessions that only ping, as most of an ensemble's do. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Address } from "../commands/arguments.ts";
import { PING } from "../fleet/requests.ts";
import { Histogram } from "../measure/histogram.ts";
import { Connection, settle } from "./connection.ts";
import type { Generator } from "./generator.ts";

/** The Java client pings after a third of its timeout. */
const TIMEOUT_MS = 30_000;
const PING_EVERY_MS = TIMEOUT_MS / 3;

/** The pings are spread evenly, and go on between the slices. A slice fails if a connection is lost. */
export async function idleSessions(hosts: readonly Address[], count: number): Promise<Generator> {
  const { promise: failed, reject } = settle<never>();
  failed.catch(() => {}); // The next slice reports it.
  const connections: Connection[] = [];
  const ping = Buffer.from(PING);
  let pings = 0;
  const timer = setInterval(() => connections[pings++ % count]?.write(ping), PING_EVERY_MS / count).unref();
  for (let at = 0; at < count; at++) {
    const connection = new Connection(hosts[at % hosts.length] as Address, TIMEOUT_MS);
    connections.push(await connection.open({ waitMs: TIMEOUT_MS }));
    connection.onLost = reject;
  }
  return {
    slice: (ms) => Promise.race([sleep(ms, { ms, latencies: new Histogram() }), failed]),
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await Promise.all(connections.map((connection) => connection.close()));
    },
  };
}
