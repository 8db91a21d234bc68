/**
 * Counts the subtrees of new quotas on the leader, in time slices. The request's session waits meanwhile, and the others
 * go on. A count belongs to its request: when that is decided or discarded, the count ends.
 */
import { OpCode } from "@rookery/protocol/client";
import { intAt } from "@rookery/protocol/internal";
import { mayCreateUsage } from "@rookery/tree/internal";
import type { MemberContext } from "../context.ts";
import type { Work } from "./work.ts";

/** The last byte of a usage's path. */
const LETTER_S = 0x73;

/** False if the write with this record needs no count. Its server asks, since only the leader decodes a write. */
export function mayCount(opcode: number, buffer: Buffer, start: number, end: number): boolean {
  if (opcode === OpCode.setData || opcode === OpCode.delete) return false;
  // Most creates are spared the search.
  const isCreate = opcode === OpCode.create || opcode === OpCode.create2;
  if (isCreate && buffer[start + 3 + intAt(buffer, start)] !== LETTER_S) return false;
  return mayCreateUsage(buffer.subarray(start, end));
}

export class QuotaCounts {
  /** The subtrees whose tallies the tree keeps for each request. */
  private readonly held = new Map<Work, readonly string[]>();

  constructor(private readonly base: MemberContext) {}

  /** @param done - `hasFailed` means that commits needed the disk space which the count held. */
  begin(work: Work, paths: readonly string[], done: (hasFailed: boolean) => void): void {
    const { tallies } = this.base.tree;
    // mutation: held-tally-stays
    for (const path of paths) tallies.hold(path);
    this.held.set(work, [...(this.held.get(work) ?? []), ...paths]);
    function* steps(): Generator<undefined, boolean> {
      for (const path of paths) {
        if ((yield* tallies.counting(path)) === undefined) return true;
        yield;
      }
      return false;
    }
    this.base.longWork.start("read", steps(), done, () => this.held.has(work));
  }

  /** The request has left the scheduler. */
  end(work: Work): void {
    const paths = this.held.size === 0 ? undefined : this.held.get(work);
    if (paths === undefined) return;
    this.held.delete(work);
    for (const path of paths) this.base.tree.tallies.release(path);
  }

  stop(): void {
    for (const work of Array.from(this.held.keys())) this.end(work);
  }
}
