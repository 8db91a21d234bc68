/** Fills a server with a large tree. */
import { createRequest, ErrorCode, OPEN_ACL, OpCode, requestHeader } from "@rookery/protocol/client";
import type { Server } from "../peers/servers.ts";
import { progress, remaining } from "../report/progress.ts";
import { count } from "../report/table.ts";
import { Connection, nameOfError, pipeline, type WriteRequest } from "./connection.ts";
import { payload } from "./requests.ts";

const CHILDREN = 1000;
const ROOT = "/memory";
/** Below ZooKeeper's globalOutstandingLimit of 1000, above which it stops to read. */
const DEPTH = 512;
const BATCH = 20_000;
const PROGRESS_MS = 5000;

export function pathOf(index: number): string {
  return `${ROOT}/p${Math.floor(index / CHILDREN)}/c${index % CHILDREN}`;
}

/** @returns Creates per second, parents included. */
export async function fill(
  server: Server,
  name: string,
  { nodes, size }: { readonly nodes: number; readonly size: number },
): Promise<number> {
  const parents = Math.ceil(nodes / CHILDREN);
  const connection = await new Connection(server.address).open();
  const from = performance.now();
  let told = from;
  progress(`filling ${name} with ${count(nodes)} znodes`);
  await create(connection, 1, () => ROOT);
  await create(connection, parents, (i) => `${ROOT}/p${i}`);
  for (let done = 0; done < nodes;) {
    const start = done;
    const many = Math.min(BATCH, nodes - start);
    await create(connection, many, (i) => pathOf(start + i), { size });
    done += many;
    const now = performance.now();
    if (now - told >= PROGRESS_MS && done < nodes) {
      told = now;
      const left = ((now - from) / 1000 / done) * (nodes - done);
      progress(`filling ${name}: ${count(done)} of ${count(nodes)}; ${remaining(left)} left`);
    }
  }
  const seconds = (performance.now() - from) / 1000;
  await connection.close();
  return (nodes + parents + 1) / seconds;
}

function create(
  connection: Connection,
  many: number,
  path: (index: number) => string,
  { size = 0 } = {},
): Promise<void> {
  const data = payload(size);
  return askAll(connection, many, (out, i) => {
    requestHeader.encode(out, { xid: i + 1, type: OpCode.create });
    createRequest.encode(out, { path: path(i), data, acl: OPEN_ACL, flags: 0 });
  });
}

/** @throws If a request fails. */
async function askAll(connection: Connection, many: number, write: WriteRequest): Promise<void> {
  for (const err of (await pipeline(connection, { count: many, depth: DEPTH }, write)).values()) {
    if (err !== ErrorCode.OK) throw new Error(`a request failed: ${nameOfError(err)}`);
  }
}
