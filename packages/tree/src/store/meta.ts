/** The rows of {@link TABLE.meta} that the tree writes: its counters, and what its callers keep with the state. */
import type { StateChange, StateReader } from "@rookery/storage";
import type { Digest } from "./digest.ts";
import {
  CONSENSUS_KEY,
  DIGEST_SINCE_FORMAT,
  EPOCH_MEMBERS_KEY,
  FILLING_KEY,
  FORMAT_WITHOUT_MEMBERS,
  FORMATS_KEY,
  formatIn,
  LEASE_KEY,
  MARKS_KEY,
  MEMBERS_KEY,
  META_KEY,
  rowOfFormat,
  rowOfUnconfirmedRoot,
  TABLE,
  TREE_FORMAT,
  unconfirmedRootIn,
} from "./schema.ts";

type Rows = Pick<StateReader, "get">;

/** What the tree counts, and could otherwise find only by reading the complete state. */
export interface Counters {
  nextNodeId: number;
  nodeCount: number;
  ephemeralCount: number;
  dataBytes: number;
  lastSession: bigint;
}

/** The record of {@link META_KEY}, which every commit writes. */
export interface Header {
  readonly counters: Counters;
  readonly nextAclId: number;
  /** Undefined while it is not known. */
  readonly digest: Pick<Digest, "high" | "low"> | undefined;
}

/** A value that goes with the next commit if it has been set since the last. */
class Kept<Value, Initial = undefined> {
  value: Value | Initial;
  private readonly rowOf: (value: Value) => StateChange;
  private unwritten: StateChange[] = [];

  constructor(value: Value | Initial, rowOf: (value: Value) => StateChange) {
    this.value = value;
    this.rowOf = rowOf;
  }

  set(value: Value): void {
    this.value = value;
    this.unwritten = [this.rowOf(value)];
  }

  take(): StateChange[] {
    return this.unwritten.splice(0);
  }
}

export class Meta {
  readonly consensus: Kept<Uint8Array, never>;
  readonly members: Kept<Uint8Array | undefined>;
  readonly format: Kept<number>;
  readonly epochMembers: Kept<Uint8Array>;
  readonly marks: Kept<Uint8Array>;
  readonly leaseMs: Kept<number>;
  readonly isFilling: Kept<boolean, never>;
  /** The last aversion of the root whose ACL was not set by an operator. */
  readonly unconfirmedRoot: Kept<number>;

  /** @param state - Undefined for a new tree. */
  constructor(state: Rows = { get: () => undefined }) {
    const copyOf = (key: Uint8Array) => {
      const value = state.get(TABLE.meta, key);
      return value && Uint8Array.from(value);
    };
    this.consensus = new Kept<Uint8Array, never>(copyOf(CONSENSUS_KEY) ?? new Uint8Array(0), rowAt(CONSENSUS_KEY));
    this.members = new Kept<Uint8Array | undefined>(copyOf(MEMBERS_KEY), rowAt(MEMBERS_KEY));
    const formats = copyOf(FORMATS_KEY);
    this.format = new Kept<number>(formats && formatIn(formats), rowOfFormat);
    this.epochMembers = new Kept<Uint8Array>(copyOf(EPOCH_MEMBERS_KEY), rowAt(EPOCH_MEMBERS_KEY));
    this.marks = new Kept<Uint8Array>(copyOf(MARKS_KEY), rowAt(MARKS_KEY));
    const lease = copyOf(LEASE_KEY);
    this.leaseMs = new Kept<number>(lease && Number(Buffer.from(lease)), (ms) => rowAt(LEASE_KEY)(Buffer.from(`${ms}`)));
    this.isFilling = new Kept<boolean, never>(copyOf(FILLING_KEY) !== undefined, (isSet) =>
      rowAt(FILLING_KEY)(isSet ? Uint8Array.of(1) : undefined),
    );
    this.unconfirmedRoot = new Kept<number>(unconfirmedRootIn(state), rowOfUnconfirmedRoot);
  }

  /** The rows for a commit: the header, and whatever has been set since the last one. */
  take(header: Header): StateChange[] {
    const format = this.members.value === undefined ? FORMAT_WITHOUT_MEMBERS : TREE_FORMAT;
    const kept = [this.consensus, this.members, this.format, this.epochMembers, this.marks, this.leaseMs, this.isFilling, this.unconfirmedRoot];
    return [headerRow(format, header), ...kept.flatMap((each) => each.take())];
  }
}

/**
 * Undefined if the state is empty.
 * @throws If a later release has written the state.
 */
export function headerIn(state: Rows): Header | undefined {
  const value = state.get(TABLE.meta, META_KEY);
  if (value === undefined) return undefined;
  const bytes = Buffer.from(value);
  const format = bytes.readUInt32BE(0);
  if (format > TREE_FORMAT)
    throw new Error(`the state has tree format ${format}; this version reads up to ${TREE_FORMAT}`);
  const hasDigest = format >= DIGEST_SINCE_FORMAT && bytes[42] === 1;
  return {
    counters: {
      nextNodeId: bytes.readUIntBE(4, 6),
      nodeCount: bytes.readUIntBE(16, 6),
      ephemeralCount: bytes.readUIntBE(22, 6),
      dataBytes: bytes.readUIntBE(28, 6),
      lastSession: bytes.readBigInt64BE(34),
    },
    nextAclId: bytes.readUIntBE(10, 6),
    digest: hasDigest ? { high: bytes.readUInt32BE(43), low: bytes.readInt32BE(47) } : undefined,
  };
}

export function headerRow(format: number, { counters, nextAclId, digest }: Header): StateChange {
  const out = Buffer.alloc(51);
  out.writeUInt32BE(format, 0);
  out.writeUIntBE(counters.nextNodeId, 4, 6);
  out.writeUIntBE(nextAclId, 10, 6);
  out.writeUIntBE(counters.nodeCount, 16, 6);
  out.writeUIntBE(counters.ephemeralCount, 22, 6);
  out.writeUIntBE(counters.dataBytes, 28, 6);
  out.writeBigInt64BE(counters.lastSession, 34);
  if (digest !== undefined) {
    out[42] = 1;
    out.writeUInt32BE(digest.high, 43);
    out.writeInt32BE(digest.low, 47);
  }
  return { table: TABLE.meta, key: META_KEY, value: out };
}

function rowAt(key: Uint8Array): (value: Uint8Array | undefined) => StateChange {
  return (value) => ({ table: TABLE.meta, key, value });
}
