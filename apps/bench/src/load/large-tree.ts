/** A tree like Pinot's: tables of 500 segments. Its requests go to random znodes, so they share no page. */
import { getDataRequest, JuteWriter, type MultiOperation, OpCode, requestHeader } from "@rookery/protocol/client";
import type { Address } from "../commands/arguments.ts";
import { create, multi, send, set } from "./bulk.ts";
import { xorshift } from "./generator.ts";
import { payload, type Requests } from "./requests.ts";

export interface LargeTree {
  readonly znodes: number;
  /** Bytes of a value. */
  readonly size: number;
}

/** What a znode takes besides its value, about: its path and its stat. */
const ZNODE_OVERHEAD_BYTES = 100;

const SIBLINGS = 500;
const MULTI_BYTES = 256 * 1024;

export async function fillTree(address: Address, tree: LargeTree): Promise<void> {
  const data = payload(tree.size);
  await send(address, 1, 1, (out) => multi(out, [create("/segments")]));
  await send(address, Math.ceil(tree.znodes / SIBLINGS), 16, (out, table) => multi(out, [create(tablePath(table))]));
  await sendInMultis(address, tree, tree.znodes, (number) => create(segmentPath(number), data));
}

/** Overwrites so many random znodes, which fragments a server's files as a long life does. */
export async function ageTree(address: Address, tree: LargeTree, writes: number): Promise<void> {
  const data = payload(tree.size);
  const random = xorshift(-1);
  await sendInMultis(address, tree, writes, () => ({
    type: OpCode.setData,
    request: { path: randomPath(tree, random), data, version: -1 },
  }));
}

/**
 * One connection's writes, encoded as they are sent: a tape would come back to the same znodes.
 *
 * @param random - From 0 up to, not including, 1.
 */
export function scatteredWrites(tree: LargeTree, random: () => number): Requests {
  const data = payload(tree.size);
  return encodedAsSent((out) => set(out, randomPath(tree, random), data));
}

/** Like {@link scatteredWrites}. */
export function scatteredReads(tree: LargeTree, random: () => number): Requests {
  return readsOf(() => randomPath(tree, random));
}

/** Reads of the tree's top, which is always cached. */
export function cachedReads(): Requests {
  return readsOf(() => "/segments");
}

function readsOf(path: () => string): Requests {
  return encodedAsSent((out) => {
    requestHeader.encode(out, { xid: 1, type: OpCode.getData });
    getDataRequest.encode(out, { path: path(), watch: false });
  });
}

function encodedAsSent(encode: (out: JuteWriter) => void): Requests {
  const out = new JuteWriter(65_536);
  return {
    take(count) {
      for (let at = 0; at < count; at++) {
        const mark = out.beginFrame();
        encode(out);
        out.endFrame(mark);
      }
      return out.take();
    },
    nextReply() {},
  };
}

function sendInMultis(
  address: Address,
  { size }: LargeTree,
  count: number,
  operationOf: (number: number) => MultiOperation,
): Promise<number> {
  const each = Math.min(SIBLINGS, Math.ceil(MULTI_BYTES / (size + ZNODE_OVERHEAD_BYTES)));
  return send(address, Math.ceil(count / each), 1, (out, batch) => {
    const first = batch * each;
    multi(
      out,
      Array.from({ length: Math.min(each, count - first) }, (_, at) => operationOf(first + at)),
    );
  });
}

function randomPath({ znodes }: LargeTree, random: () => number): string {
  return segmentPath(Math.floor(random() * znodes));
}

function segmentPath(number: number): string {
  return `${tablePath(Math.floor(number / SIBLINGS))}/segment__${number}__20260101T0000Z`;
}

function tablePath(table: number): string {
  return `/segments/table_${table}`;
}
