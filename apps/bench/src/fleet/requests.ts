/** Encoded requests. Many clients may send the same one: each puts its xid into a copy. */
import {
  type Codec,
  createRequest,
  getDataRequest,
  JuteWriter,
  type MultiOperation,
  OPEN_ACL,
  OpCode,
  requestHeader,
  Xid,
} from "@rookery/protocol/client";
import {
  deleteRequest,
  empty,
  encodeNamePage,
  existsRequest,
  getChildren2Request,
  multiRequest,
  setDataRequest,
  setWatches,
  syncRequest,
} from "@rookery/protocol/internal";

/** The Java client starts a new setWatches after this many bytes of paths. */
const SET_WATCHES_BYTES = 128 * 1024;
const NO_DATA = Buffer.alloc(0);
const out = new JuteWriter(65_536);

export const PING = request(OpCode.ping, empty, undefined, Xid.ping);
export const CLOSE = request(OpCode.closeSession, empty, undefined);
export const SYNC = request(OpCode.sync, syncRequest, { path: "/" });

export function frame(write: (out: JuteWriter) => void): Uint8Array {
  const mark = out.beginFrame();
  write(out);
  out.endFrame(mark);
  return out.take();
}

export function exists(path: string): Uint8Array {
  return request(OpCode.exists, existsRequest, { path, watch: false });
}

export function getData(path: string, watch: boolean): Uint8Array {
  return request(OpCode.getData, getDataRequest, { path, watch });
}

export function getChildren(path: string, watch: boolean): Uint8Array {
  return request(OpCode.getChildren2, getChildren2Request, { path, watch });
}

/** Rookery's own request, with which the queues of the recipes list children. */
export function firstPage(path: string, limit: number): Uint8Array {
  return frame((out) => {
    requestHeader.encode(out, { xid: 0, type: OpCode.getChildren2 });
    getChildren2Request.encode(out, { path, watch: false });
    encodeNamePage(out, { after: "", limit });
  });
}

export function creation(path: string, data: Uint8Array = NO_DATA, flags = 0) {
  return { type: OpCode.create, request: { path, data, acl: OPEN_ACL, flags } };
}

export function update(path: string, data: Uint8Array) {
  return { type: OpCode.setData, request: { path, data, version: -1 } };
}

export function deletion(path: string) {
  return { type: OpCode.delete, request: { path, version: -1 } };
}

export type Write = ReturnType<typeof creation | typeof update | typeof deletion>;

export function single(write: Write): Uint8Array {
  if (write.type === OpCode.create) return request(write.type, createRequest, write.request);
  if (write.type === OpCode.setData) return request(write.type, setDataRequest, write.request);
  return request(write.type, deleteRequest, write.request);
}

export function multi(operations: readonly MultiOperation[]): Uint8Array {
  return request(OpCode.multi, multiRequest, { operations });
}

/** The requests that restore watches on a new connection. */
export function restoreWatches(relativeZxid: bigint, form: "data" | "list", paths: readonly string[]): Uint8Array[] {
  return inBatches(paths, SET_WATCHES_BYTES, (path) => path.length).map((batch) => {
    const [dataWatches, childWatches] = form === "data" ? [batch, []] : [[], batch];
    const body = { relativeZxid, dataWatches, existWatches: [], childWatches };
    return request(OpCode.setWatches, setWatches, body, Xid.setWatches);
  });
}

/** A batch ends with the item that brings it to `bytes`. */
export function inBatches<T>(items: readonly T[], bytes: number, bytesOf: (item: T) => number): T[][] {
  const batches: T[][] = [];
  let filled = bytes;
  for (const item of items) {
    if (filled >= bytes) {
      batches.push([]);
      filled = 0;
    }
    batches.at(-1)?.push(item);
    filled += bytesOf(item);
  }
  return batches;
}

function request<T>(type: number, codec: Codec<T>, body: T, xid = 0): Uint8Array {
  return frame((out) => {
    requestHeader.encode(out, { xid, type });
    codec.encode(out, body);
  });
}
