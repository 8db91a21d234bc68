/**
 * The quiet clients: a reader and a writer on each host, in a thread of their own, so that the fleet does not delay
 * them. A request leaves at each interval, whether or not the last one was answered. The message "measure" starts the
 * measurement, and "report" ends it.
 */
import { parentPort, workerData } from "node:worker_threads";
import { Histogram } from "../measure/histogram.ts";
import type { Host } from "./client.ts";
import { Crowd, now, until } from "./crowd.ts";
import type { Journal } from "./incidents.ts";
import { getData, single, update } from "./requests.ts";

export interface QuietJob {
  /** For each pair of clients, the hosts in the order in which they are tried. */
  readonly hosts: readonly (readonly Host[])[];
  readonly path: string;
  readonly intervalMs: number;
  readonly sessionTimeoutMs: number;
  readonly isLocal: boolean;
}

export interface QuietReport {
  readonly journal: Journal;
  /** As it was when the measurement began. */
  readonly warmUpJournal: Journal;
  readonly slowestReadMs: number;
  readonly slowestWriteMs: number;
}

const { hosts, path, intervalMs, sessionTimeoutMs, isLocal } = workerData as QuietJob;
const crowd = new Crowd(sessionTimeoutMs);
const reads = new Histogram();
const writes = new Histogram();
let inFlight = 0;
let isSending = true;
let warmUpJournal = crowd.journal;

for (const order of hosts) {
  // Reads and writes have their own sessions, since a read waits for its session's write.
  sendQuietly(order, getData(path, false), reads);
  sendQuietly(order, single(update(path, Buffer.from("x"))), writes);
}
parentPort?.on("message", (command: "measure" | "report") => {
  if (command === "report") void report();
  else {
    warmUpJournal = structuredClone(crowd.journal);
    for (const latencies of [reads, writes]) latencies.reset();
  }
});
await until(() => crowd.clients.every(({ isConnected }) => isConnected));
parentPort?.postMessage("connected");

/** A request that is lost with its connection counts with the time until then. */
function sendQuietly(order: readonly Host[], request: Uint8Array, latencies: Histogram): void {
  const client = crowd.add(order);
  client.isLocal = isLocal;
  client.start();
  setInterval(() => {
    if (!client.isConnected || !isSending) return;
    const sentAt = now();
    inFlight++;
    client.send(request, () => {
      inFlight--;
      latencies.record(now() - sentAt);
    });
  }, intervalMs);
}

/** The wait ends at the latest with the clients' read timeout. */
async function report(): Promise<void> {
  isSending = false;
  await until(() => inFlight === 0);
  const slowestMs = (latencies: Histogram) => latencies.percentileUs(1) / 1000;
  const result: QuietReport = {
    journal: crowd.journal,
    warmUpJournal,
    slowestReadMs: slowestMs(reads),
    slowestWriteMs: slowestMs(writes),
  };
  parentPort?.postMessage(result);
}
