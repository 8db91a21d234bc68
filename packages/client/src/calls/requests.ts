/** Makes requests. The name, the kind and the codec of each come from the protocol's table of operations. */

import { OpCode, requestCodecs } from "@rookery/protocol/client";
import { kindOf, type RequestOf, type RequestOpCode } from "@rookery/protocol/internal";
import type { Request } from "./call.ts";

/** Optional callbacks of a request. */
export type Hooks = Pick<Request<unknown>, "onReply" | "onLateReply" | "onAbandoned">;

/** Errors and diagnostics have one name for all forms of an operation. */
const NAMES: Partial<Record<keyof typeof OpCode, string>> = {
  create2: "create",
  createContainer: "create",
  createTTL: "create",
  getChildren2: "getChildren",
  setWatches2: "setWatches",
};

type Row = Pick<Request<unknown>, "operation" | "isWrite" | "codec">;

const ROWS = new Map<number, Row>(
  Object.entries(OpCode).map(([name, op]) => [
    op,
    {
      operation: NAMES[name as keyof typeof OpCode] ?? name,
      isWrite: kindOf(op) === "write" || kindOf(op) === "close",
      codec: requestCodecs[op as RequestOpCode],
    },
  ]),
);

/** @param path - As the caller wrote it, for error messages. */
export function requestOf<O extends RequestOpCode, T>(
  op: O,
  path: string | undefined,
  record: RequestOf<O>,
  read: Request<T>["read"],
  hooks?: Hooks,
  absentCode?: number,
): Request<T> {
  const { operation, isWrite, codec } = ROWS.get(op) as Row;
  return {
    op,
    operation,
    path,
    isWrite,
    codec,
    record,
    read,
    absentCode,
    onReply: hooks?.onReply,
    onLateReply: hooks?.onLateReply,
    onAbandoned: hooks?.onAbandoned,
  };
}
