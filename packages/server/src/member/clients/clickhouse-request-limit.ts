/**
 * ClickHouse reads a block of a KeeperMap, by default 65,409 keys, with one multi-read, and never splits it. Each
 * refusal would end its session, so such a request may exceed `jute.maxbuffer`. A read reaches no log and no peer.
 */

import { OpCode } from "@rookery/protocol/client";
import { KeeperOpCode } from "@rookery/protocol/internal";

/** A full block fits with paths of 114 bytes. */
export const KEEPER_READ_BYTES_MAX = 8 << 20;
/** Each read becomes objects on the heap, so their number has a bound of its own. */
export const KEEPER_READS_MAX = 1 << 17;
/** However low `longReplyBytesMax` is, a reply may be as long as one to ZooKeeper's multiRead. */
export const KEEPER_REPLY_BYTES_ALLOWED = 32 << 20;

const REQUEST_HEADER_BYTES = 8;
/** An operation begins with its opcode, the flag `done` and an error code. */
const DONE_AT = 4;
const PATH_AT = 9;

/** Whether a frame is a multi-read within {@link KEEPER_READS_MAX}. It decodes no path. */
export function isBoundedMultiRead(buffer: Buffer, start: number, end: number): boolean {
  if (end - start < REQUEST_HEADER_BYTES || buffer.readInt32BE(start + 4) !== OpCode.multiRead) return false;
  let at = start + REQUEST_HEADER_BYTES;
  for (let reads = 0; reads <= KEEPER_READS_MAX && at + PATH_AT <= end; reads++) {
    if (buffer[at + DONE_AT] !== 0) return true;
    if (at + PATH_AT + 4 > end) break;
    // The path is followed by the flag `watch`, and in a filtered list by the filter.
    const flagBytes = buffer.readInt32BE(at) === KeeperOpCode.filteredList ? 2 : 1;
    at += PATH_AT + 4 + Math.max(0, buffer.readInt32BE(at + PATH_AT)) + flagBytes;
  }
  return false;
}
