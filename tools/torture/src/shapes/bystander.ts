/**
 * A reader and a writer with default settings, who only measure their waits. They have a thread of their own, so that the
 * work of the other clients does not count. Each message asks for what they have seen since the last one.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import { connect } from "@rookery/client";

export interface Seen {
  readMs: number;
  writeMs: number;
  /** Failed requests and changes of a connection. */
  readonly faults: string[];
}

const PAUSE_MS = 10;
const PATH = "/bystander";

const port = parentPort as MessagePort;
const reader = await connect(workerData);
const writer = await connect(workerData);
const requests = { readMs: () => reader.get(PATH), writeMs: () => writer.set(PATH, "x") };
let seen: Seen = { readMs: 0, writeMs: 0, faults: [] };

async function measure(wait: keyof typeof requests): Promise<void> {
  const beganMs = performance.now();
  await requests[wait]().catch((error: Error) => seen.faults.push(error.message));
  seen[wait] = Math.max(seen[wait], performance.now() - beganMs);
}

async function repeat(wait: keyof typeof requests): Promise<never> {
  for (;;) {
    await measure(wait);
    await sleep(PAUSE_MS);
  }
}

await writer.createOrSet(PATH, "");
await reader.sync();
for (const client of [reader, writer]) client.events.on("state", (state) => seen.faults.push(`a client is ${state}`));
port.on("message", async () => {
  // These wait behind the requests that are under way.
  await Promise.all([measure("readMs"), measure("writeMs")]);
  port.postMessage(seen);
  seen = { readMs: 0, writeMs: 0, faults: [] };
});
port.postMessage("ready");
await Promise.all([repeat("readMs"), repeat("writeMs")]);
