/** One flood of `noisy`, in a thread of its own, so that it does not delay the quiet clients' timers. It runs until it is terminated. */
import { setTimeout as sleep } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import { connect, isCoordinationError } from "@rookery/client";
import { FLOODS, type Flood, type FloodName } from "./floods.ts";

export interface FloodOrder {
  readonly name: FloodName;
  readonly server: string;
  /** Counts the answered requests. */
  readonly answered: Int32Array;
}

const { name, server, answered } = workerData as FloodOrder;
const flood: Flood = FLOODS[name];
const clients = await Promise.all(Array.from({ length: flood.connections }, () => connect(server)));
parentPort?.postMessage("connected");
await Promise.all(
  clients.flatMap((zk) =>
    Array.from({ length: flood.depth }, async (_, first) => {
      for (let n = first; ; n++) {
        try {
          await flood.send(zk, n);
          Atomics.add(answered, 0, 1);
        } catch (error) {
          if (!isCoordinationError(error, "CONNECTION_LOSS", "SESSION_EXPIRED", "TIMEOUT")) throw error;
          await sleep(10);
        }
      }
    }),
  ),
);
