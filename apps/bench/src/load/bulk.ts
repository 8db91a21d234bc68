/** A fixed number of writes, sent over several connections. */
import { type JuteWriter, type MultiOperation, OPEN_ACL, OpCode, requestHeader } from "@rookery/protocol/client";
import { multiRequest, setDataRequest } from "@rookery/protocol/internal";
import type { Address } from "../commands/arguments.ts";
import { Connection, nameOfError, pipeline, type WriteRequest } from "./connection.ts";
import { payload } from "./requests.ts";

const CONNECTIONS = 16;

/** Sends requests 0 to `count` − 1, dealt out to the connections in turn. Resolves to `count`. */
export async function send(address: Address, count: number, depth: number, write: WriteRequest): Promise<number> {
  const lane = async (first: number): Promise<void> => {
    const connection = await new Connection(address).open();
    const share = { count: Math.ceil((count - first) / CONNECTIONS), depth };
    const errors = await pipeline(connection, share, (out, at) => write(out, first + at * CONNECTIONS));
    await connection.close();
    for (const error of errors.values()) throw new Error(`a request failed with ${nameOfError(error)}`);
  };
  await Promise.all(Array.from({ length: Math.min(count, CONNECTIONS) }, (_, first) => lane(first)));
  return count;
}

export function create(path: string, data = payload(0), flags = 0): MultiOperation {
  return { type: OpCode.create, request: { path, data, acl: OPEN_ACL, flags } };
}

export function multi(out: JuteWriter, operations: readonly MultiOperation[]): void {
  requestHeader.encode(out, { xid: 1, type: OpCode.multi });
  multiRequest.encode(out, { operations });
}

export function set(out: JuteWriter, path: string, data: Buffer): void {
  requestHeader.encode(out, { xid: 1, type: OpCode.setData });
  setDataRequest.encode(out, { path, data, version: -1 });
}
