/**
 * The ephemerals of a large session that ends, packed outside the heap: what their deletes must know, and the keys that
 * the next commit removes. An object for each would take ten times the memory.
 */
import { Buffer } from "node:buffer";
import type { StateChange } from "@rookery/storage";
import { UNHASHED, type Znode } from "../znode.ts";
import { hashNode } from "./digest.ts";
import { ephemeralKey, ID_BYTES, nodeKey, readId, TABLE, writeId } from "./schema.ts";

/** An entry: the ACL's id, the data's length, the hash, and then both keys, each behind its length in two bytes. */
const ENTRY = { aclId: 0, dataLength: ID_BYTES, hashHigh: 10, hashLow: 14, keys: 18 };
const LENGTH_BYTES = 2;
const CHUNK_BYTES = 64 << 10;

/** What the delete of an ephemeral must know beside its path. */
export interface PackedZnode {
  readonly aclId: number;
  readonly dataLength: number;
  readonly hashHigh: number;
  readonly hashLow: number;
}

export class ClosedSession {
  count = 0;
  /** The ids of the ephemerals' parents. */
  readonly parents = new Set<number>();
  private readonly chunks: { readonly bytes: Buffer; end: number }[] = [];

  constructor(readonly id: bigint) {}

  /** The digest must count the znode as it is. */
  add(node: Znode): void {
    if (node.hashHigh === UNHASHED) hashNode(node, node.acl.id);
    const listed = ephemeralKey(this.id, node.id);
    const { key } = nodeKey(node.parentId, node.name);
    const length = ENTRY.keys + 2 * LENGTH_BYTES + listed.length + key.length;
    let chunk = this.chunks.at(-1);
    if (chunk === undefined || chunk.end + length > CHUNK_BYTES) {
      chunk = { bytes: Buffer.allocUnsafeSlow(CHUNK_BYTES), end: 0 };
      this.chunks.push(chunk);
    }
    const { bytes, end: at } = chunk;
    writeId(bytes, node.acl.id, at + ENTRY.aclId);
    bytes.writeInt32BE(node.dataLength, at + ENTRY.dataLength);
    bytes.writeInt32BE(node.hashHigh, at + ENTRY.hashHigh);
    bytes.writeInt32BE(node.hashLow, at + ENTRY.hashLow);
    chunk.end = writeKey(bytes, key, writeKey(bytes, listed, at + ENTRY.keys));
    this.parents.add(node.parentId);
    this.count++;
  }

  /** In the order in which they were added. */
  *znodes(): Generator<PackedZnode, void> {
    for (const { bytes, end } of this.chunks) {
      for (let at = 0; at < end; at = endOfKey(bytes, endOfKey(bytes, at + ENTRY.keys))) {
        yield {
          aclId: readId(bytes, at + ENTRY.aclId),
          dataLength: bytes.readInt32BE(at + ENTRY.dataLength),
          hashHigh: bytes.readInt32BE(at + ENTRY.hashHigh),
          hashLow: bytes.readInt32BE(at + ENTRY.hashLow),
        };
      }
    }
  }

  /** Adds the removals of their rows to a commit, one chunk per step. The store may lack some of these rows. */
  *removing(changes: StateChange[]): Generator<undefined, void> {
    for (const { bytes, end } of this.chunks) {
      for (let at = 0; at < end;) {
        const second = endOfKey(bytes, at + ENTRY.keys);
        changes.push(new Removal(TABLE.ephemeral, bytes, at + ENTRY.keys), new Removal(TABLE.node, bytes, second));
        at = endOfKey(bytes, second);
      }
      yield;
    }
  }
}

/** A view takes twice the memory of this object, so the key is made when it is read. */
class Removal implements StateChange {
  declare readonly key: Buffer;
  declare readonly value: undefined;
  readonly #bytes: Buffer;
  readonly #at: number;

  /** It is each object's own property, since an engine may copy a change. */
  static readonly #KEY: PropertyDescriptor = {
    enumerable: true,
    get(this: Removal): Buffer {
      return this.#bytes.subarray(this.#at + LENGTH_BYTES, endOfKey(this.#bytes, this.#at));
    },
  };

  constructor(
    readonly table: number,
    bytes: Buffer,
    at: number,
  ) {
    this.#bytes = bytes;
    this.#at = at;
    Object.defineProperty(this, "key", Removal.#KEY);
  }
}

function writeKey(bytes: Buffer, key: Buffer, at: number): number {
  bytes.set(key, bytes.writeUInt16BE(key.length, at));
  return endOfKey(bytes, at);
}

function endOfKey(bytes: Buffer, at: number): number {
  return at + LENGTH_BYTES + bytes.readUInt16BE(at);
}
