/**
 * Estimates how long a read takes that needs several turns. The estimate only decides which of the waiting reads begins
 * next.
 */
import { OpCode } from "@rookery/protocol/client";
import type { Tree } from "@rookery/tree";
import { pathIn } from "../metrics/load-statistics.ts";
import { UNKNOWN_STEPS } from "./long-work.ts";

/**
 * The usual length of a watched path. With it, even the longest setWatches counts as short, and a reconnect waits for
 * no long list.
 */
const BYTES_PER_WATCH = 72;

/** @param frame - The request with its header. */
export function stepsOfRead(opcode: number, frame: Buffer, tree: Tree): number {
  if (opcode === OpCode.setWatches || opcode === OpCode.setWatches2)
    return Math.ceil(frame.length / BYTES_PER_WATCH / tree.step);
  const path = opcode === OpCode.getChildren || opcode === OpCode.getChildren2 ? pathIn(frame, 0) : undefined;
  const node = path === undefined ? undefined : tree.find(path);
  return node === undefined ? UNKNOWN_STEPS : 1 + Math.floor(node.numChildren / tree.step);
}
