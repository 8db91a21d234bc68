/**
 * Estimates the length of a reply before it is produced. The estimate only decides whether the request waits for
 * memory.
 */

import { OpCode } from "@rookery/protocol/client";
import { isKeeperRead } from "@rookery/protocol/internal";
import type { Tree } from "@rookery/tree";
import { pathIn } from "../metrics/load-statistics.ts";
import { wantedByRequest } from "../scheduling/prefetching.ts";
import type { Client } from "./client.ts";

/** A header and a Stat. */
const REPLY_BYTES_MIN = 100;
/** The assumed size of a name in a child list, in bytes. */
const NAME_BYTES = 128;
/** The znodes of a longer request are too many to look up. */
const REQUEST_BYTES_MAX = 32 << 10;
/** The estimate is infinite beyond this, so that it reads few large znodes. */
const ESTIMATE_BYTES_MAX = 4 << 20;

/** @param frame - The request with its header. */
export function replyBytesOf(tree: Tree, client: Client, frame: Buffer): number {
  const opcode = frame.length < 8 ? OpCode.error : frame.readInt32BE(4);
  if (opcode === OpCode.getEphemerals) return REPLY_BYTES_MIN + NAME_BYTES * (client.treeSession?.ephemerals.size ?? 0);
  if (!READS_OF_ANY_LENGTH.has(opcode) && !isKeeperRead(opcode)) return REPLY_BYTES_MIN;
  if (!tree.busy) tree.shed();
  if (opcode === OpCode.getData || opcode === OpCode.getACL) {
    const path = pathIn(frame, 0);
    const node = path === undefined ? undefined : tree.find(path);
    return REPLY_BYTES_MIN + ((opcode === OpCode.getData ? node?.dataLength : node?.acl.bytes.length) ?? 0);
  }
  if (frame.length > REQUEST_BYTES_MAX) return Number.POSITIVE_INFINITY;
  const isList = opcode !== OpCode.multiRead;
  let bytes = REPLY_BYTES_MIN;
  for (const { path, withChildren } of wantedByRequest(client.dialect.isKeeper, frame)) {
    const node = tree.find(path);
    if (node === undefined) continue;
    bytes += REPLY_BYTES_MIN + (isList || withChildren === true ? NAME_BYTES * node.numChildren : node.dataLength);
    if (bytes > ESTIMATE_BYTES_MAX) return Number.POSITIVE_INFINITY;
  }
  return bytes;
}

const READS_OF_ANY_LENGTH: ReadonlySet<number> = new Set([
  OpCode.getData,
  OpCode.getACL,
  OpCode.getChildren,
  OpCode.getChildren2,
  OpCode.getChildrenPaginated,
  OpCode.multiRead,
]);
