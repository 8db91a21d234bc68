/**
 * Decodes the audit log's fields from a client's request. They must come from the request, because the transaction of a
 * failed write has none of them.
 */

import { CreateFlag, type JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import {
  acl as aclCodec,
  isKeeperWrite,
  KeeperOpCode,
  type KeeperWrite,
  type OpCodeOf,
} from "@rookery/protocol/internal";
import type { AuditEvent, AuditedOperation } from "./event.ts";

/** The fields of an event that the request gives. */
export type AuditedFields = Pick<AuditEvent, "operation" | "znode" | "znodeType" | "acl"> & {
  /** The delete takes everything below the znode, too. */
  readonly isRecursive?: true;
};

/** One request. If its transaction is a multi, it includes each operation. */
export interface AuditedRequest extends AuditedFields {
  readonly operations?: readonly AuditedFields[];
}

/**
 * Returns undefined for a request that is not audited or cannot be decoded.
 * @param input - Positioned at the request's record.
 */
export function decodeAudited(opcode: number, input: JuteReader): AuditedRequest | undefined {
  try {
    if (opcode === OpCode.multi || opcode === KeeperOpCode.multi)
      return { operation: "multiOperation", operations: operationsIn(input) };
    if (opcode === OpCode.reconfig) return { operation: "reconfig" };
    const asked = operationIn(opcode, input);
    if (asked === undefined || asked.operation === CHECK) return undefined;
    return isKeeperWrite(opcode) ? { ...asked, operations: [asked] } : asked;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

function operationsIn(input: JuteReader): readonly AuditedFields[] {
  const operations: AuditedFields[] = [];
  for (;;) {
    const opcode = input.int();
    const isDone = input.bool();
    input.int();
    if (isDone) return operations;
    const asked = operationIn(opcode, input);
    if (asked === undefined) return operations;
    operations.push(asked);
  }
}

function operationIn(opcode: number, input: JuteReader): AuditedFields | undefined {
  const write = opcode as OpCodeOf<"write"> | KeeperWrite["opcode"];
  switch (write) {
    case KeeperOpCode.removeRecursive:
      return { ...withVersion("delete", input.string() ?? "", input), isRecursive: true };
    case KeeperOpCode.createIfNotExists:
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL: {
      const znode = input.string() ?? "";
      input.skipBuffer();
      for (let left = input.int(); left > 0; left--) aclCodec.decode(input);
      const znodeType = TYPES[input.int()] ?? "unknown";
      if (opcode === OpCode.createTTL) input.long();
      return { operation: "create", znode, znodeType };
    }
    case OpCode.delete:
    case OpCode.check:
    case KeeperOpCode.checkNotExists:
      return withVersion(opcode === OpCode.delete ? "delete" : CHECK, input.string() ?? "", input);
    case OpCode.setData: {
      const znode = input.string() ?? "";
      input.skipBuffer();
      return withVersion("setData", znode, input);
    }
    case OpCode.setACL: {
      const znode = input.string() ?? "";
      const acl = aclIn(input);
      input.int();
      return { operation: "setAcl", znode, acl };
    }
    default:
      // Multi and reconfig are known by the caller. A write that is missing above does not compile.
      write satisfies typeof OpCode.multi | typeof OpCode.reconfig;
      return undefined;
  }
}

/** A placeholder for a check among the operations of a multi. It is not logged. */
const CHECK = "check" as AuditedOperation;

function withVersion(operation: AuditedOperation, znode: string, input: JuteReader): AuditedFields {
  input.int();
  return { operation, znode };
}

/** An ACL as ZooKeeper prints it: the entries follow each other with nothing between them. */
function aclIn(input: JuteReader): string {
  let text = "";
  for (let left = input.int(); left > 0; left--) {
    const { scheme, id, perms } = aclCodec.decode(input);
    text += `${scheme}:${id}:${letters(perms)}`;
  }
  return text;
}

function letters(perms: number): string {
  return [..."cdrwa"].filter((_, at) => (perms & (PERMISSIONS[at] as number)) !== 0).join("");
}

/** The bits of create, delete, read, write and admin. */
const PERMISSIONS = [4, 8, 1, 2, 16];

const TYPES: Readonly<Record<number, string>> = {
  [CreateFlag.PERSISTENT]: "persistent",
  [CreateFlag.EPHEMERAL]: "ephemeral",
  [CreateFlag.PERSISTENT_SEQUENTIAL]: "persistent_sequential",
  [CreateFlag.EPHEMERAL_SEQUENTIAL]: "ephemeral_sequential",
  [CreateFlag.CONTAINER]: "container",
  [CreateFlag.PERSISTENT_WITH_TTL]: "persistent_with_ttl",
  [CreateFlag.PERSISTENT_SEQUENTIAL_WITH_TTL]: "persistent_sequential_with_ttl",
};
