/**
 * A version does not identify a znode: one that is deleted and created again starts at 0 again. So a setData, setACL or
 * delete outside a multi may be followed by a pin, which names the znode by its czxid. If the path has another znode
 * when the leader decides the request, the request fails with BADVERSION. No transaction records a pin, and a server
 * that does not know pins ignores them, as it does all bytes after a record.
 */
import type { JuteReader, JuteWriter } from "@rookery/protocol/client";

/** "RPIN". */
const TAG = 0x5250_494e;
const PIN_BYTES = 12;

export function writePin(czxid: bigint): (out: JuteWriter) => void {
  return (out) => {
    out.int(TAG);
    out.long(czxid);
  };
}

/** The czxid that follows a request's record, if any. */
export function readPin(input: JuteReader): bigint | undefined {
  return input.remaining === PIN_BYTES && input.int() === TAG ? input.long() : undefined;
}
