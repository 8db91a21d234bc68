/**
 * One flood of `noisy`, in a thread of its own, so that it does not delay the quiet clients' timers. It runs until it is terminated.
 * It replays encoded requests and decodes no reply: a client library would take more of the machine from the faster server.
 */
import { constants, setPriority } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import { ErrorCode, requestHeader } from "@rookery/protocol/client";
import { ConnectionLost } from "@rookery/testkit/client";
import type { Address } from "./arguments.ts";
import { Connection } from "./connection.ts";
import { FLOODS, type Flood, type FloodName } from "./floods.ts";
import { Tape } from "./requests.ts";

export interface FloodJob {
  readonly name: FloodName;
  readonly server: Address;
  /** Counts the successful requests. */
  readonly answered: Int32Array;
}

const RECONNECT_PAUSE_MS = 10;

// A noisy client has a machine of its own, so this thread gives way to the servers and the quiet clients. Only Linux has priorities by thread.
if (process.platform === "linux") setPriority(constants.priority.PRIORITY_LOW);

const { name, server, answered } = workerData as FloodJob;
const flood: Flood = FLOODS[name];
const tape = new Tape(flood.depth, flood.depth, (out, xid) => {
  requestHeader.encode(out, { xid, type: flood.opcode });
  flood.encode(out, xid);
  return "write";
});

/** Resolves when the server has closed the connection. */
async function send(connection: Connection): Promise<void> {
  const requests = tape.play(0);
  let due = 0;
  connection.onReply = (xid, error) => {
    requests.nextReply(xid);
    if (error === ErrorCode.OK) Atomics.add(answered, 0, 1);
    due++;
  };
  connection.onChunkEnd = () => {
    if (due > 0) connection.write(requests.take(due));
    due = 0;
  };
  connection.write(requests.take(flood.depth));
  const reason = await connection.closed;
  if (!(reason instanceof ConnectionLost)) throw reason;
}

const open = () => new Connection(server).open();
const connections = await Promise.all(Array.from({ length: flood.connections }, open));
parentPort?.postMessage("connected");
await Promise.all(
  connections.map(async (first) => {
    for (let connection = first; ; connection = await sleep(RECONNECT_PAUSE_MS).then(open)) await send(connection);
  }),
);
