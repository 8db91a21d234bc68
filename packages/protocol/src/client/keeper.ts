/**
 * What ClickHouse Keeper adds to the protocol. These operations stand apart from the table of `operations.ts`, since
 * they do not exist for a client that has not asked for them. Source: ClickHouse, ZooKeeperConstants.h,
 * ZooKeeperCommon.cpp, KeeperFeatureFlags.h.
 */
import type { JuteReader } from "./jute-reader.ts";
import { skipOperation } from "./multi-operations.ts";
import { OpCode, type OpCodeWithin } from "./operations.ts";
import { ProtocolError } from "./protocol-error.ts";

/**
 * The negative codes are Rookery's own, and no client may send them. They name the cases in which Keeper behaves
 * differently under one of ZooKeeper's opcodes.
 */
export const KeeperOpCode = {
  /** Request: path string, watch bool, filter byte. Reply: that of getChildren2. */
  filteredList: 500,
  /** The records of check. */
  checkNotExists: 501,
  /** The records of create. */
  createIfNotExists: 502,
  /** Request: path string, most znodes uint. The reply is empty. */
  removeRecursive: 503,
  /** A getData of one of {@link KEEPER_PATHS}. */
  features: -504,
  /** A multi with one of the writes above. Followers forward it under this code, so the leader needs no setting. */
  multi: -514,
  /** A multiRead that takes more kinds of reads. A read that fails keeps its type, and has no body. */
  multiRead: -522,
} as const;

/** Where a client reads what the server offers. */
export const KEEPER_PATHS = { featureFlags: "/keeper/feature_flags", apiVersion: "/keeper/api_version" } as const;

/** The bits of the first byte of the feature flags. */
export const KeeperFeature = {
  filteredList: 0x80,
  multiRead: 0x40,
  checkNotExists: 0x20,
  createIfNotExists: 0x10,
  removeRecursive: 0x08,
} as const;

const ZOOKEEPER_EQUIVALENTS: ReadonlyMap<number, OpCode> = new Map([
  [KeeperOpCode.filteredList, OpCode.getChildren2],
  // ZooKeeper takes a check only within a multi.
  [KeeperOpCode.checkNotExists, OpCode.multi],
  [KeeperOpCode.createIfNotExists, OpCode.create],
  [KeeperOpCode.removeRecursive, OpCode.delete],
  [KeeperOpCode.features, OpCode.getData],
  [KeeperOpCode.multi, OpCode.multi],
  [KeeperOpCode.multiRead, OpCode.multiRead],
]);

/** The ZooKeeper opcode that a Keeper opcode is routed and reported as. Any other opcode is returned unchanged. */
export function kinOf(opcode: number): number {
  return ZOOKEEPER_EQUIVALENTS.get(opcode) ?? opcode;
}

export function isKeeperRead(opcode: number): boolean {
  return opcode === KeeperOpCode.filteredList || opcode === KeeperOpCode.multiRead || opcode === KeeperOpCode.features;
}

export function isKeeperWrite(opcode: number): boolean {
  if (opcode >= KeeperOpCode.checkNotExists) return opcode <= KeeperOpCode.removeRecursive;
  return opcode === KeeperOpCode.multi;
}

export interface KeeperWrite {
  readonly opcode:
    | OpCodeWithin<"multi">
    | (typeof KeeperOpCode)["checkNotExists" | "createIfNotExists" | "removeRecursive"];
  /** Where the record begins in the reader. Its first field is the path. */
  readonly position: number;
}

/**
 * The operations of a request for which {@link isKeeperWrite} holds: one, or those of the multi.
 * @throws ProtocolError unless the request can be decoded to its end.
 */
export function keeperWritesOf(opcode: number, input: JuteReader): readonly KeeperWrite[] {
  return each(opcode === KeeperOpCode.multi ? undefined : opcode, input, writeOf);
}

export interface KeeperRead {
  readonly opcode: number;
  readonly path: string;
  readonly watch: boolean;
  /** Which children are asked for. Undefined unless the read is a list. */
  readonly children: "all" | "persistent" | "ephemeral" | undefined;
}

/**
 * The reads of a request: one, or those of Keeper's multiRead.
 * @throws ProtocolError unless the request can be decoded to its end.
 */
export function keeperReadsOf(opcode: number, input: JuteReader): readonly KeeperRead[] {
  return each(opcode === KeeperOpCode.multiRead ? undefined : opcode, input, readOf);
}

/** @param alone - The opcode, if the request is not a multi. */
function each<T>(alone: number | undefined, input: JuteReader, decode: (opcode: number, input: JuteReader) => T): T[] {
  if (alone !== undefined) return [decode(alone, input)];
  const found: T[] = [];
  for (;;) {
    const opcode = input.int();
    const done = input.bool();
    input.int();
    if (done) return found;
    found.push(decode(opcode, input));
  }
}

function writeOf(code: number, input: JuteReader): KeeperWrite {
  const opcode = code as KeeperWrite["opcode"];
  const { position } = input;
  if (opcode === KeeperOpCode.createIfNotExists) skipOperation(OpCode.create, input);
  else if (opcode === KeeperOpCode.checkNotExists) skipOperation(OpCode.check, input);
  else if (opcode === KeeperOpCode.removeRecursive) skipOperation(OpCode.delete, input);
  else skipOperation(opcode, input);
  return { opcode, position };
}

/** By their number on the wire. */
const FILTERS = ["all", "persistent", "ephemeral"] as const;

function readOf(opcode: number, input: JuteReader): KeeperRead {
  const path = input.text();
  const watch = input.bool();
  switch (opcode) {
    case OpCode.getData:
    case OpCode.exists:
      return { opcode, path, watch, children: undefined };
    case OpCode.getChildren:
    case OpCode.getChildren2:
      return { opcode, path, watch, children: "all" };
    case KeeperOpCode.filteredList: {
      const filter = input.byte();
      const children = FILTERS[filter];
      if (children === undefined) throw new ProtocolError("BAD_TYPE", `${filter} is no filter of a list`, filter);
      return { opcode, path, watch, children };
    }
    default:
      throw new ProtocolError("BAD_TYPE", `opcode ${opcode} is not allowed in a multiRead`, opcode);
  }
}
