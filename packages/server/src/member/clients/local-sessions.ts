/**
 * Finds the requests that need a global session. A session that lives on one member alone must become a global one
 * first. Source: specification §2.6.
 */
import { CreateFlag, type JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import { isKeeperWrite, KeeperOpCode, keeperWritesOf, operationsOf } from "@rookery/protocol/internal";

/** Whether the request creates an ephemeral, alone or within a multi. False if the request cannot be decoded. */
export function createsEphemeral(opcode: number, input: JuteReader): boolean {
  return ephemeralsIn(opcode, input) > 0;
}

/** How many ephemerals the request creates. 0 if it cannot be decoded. */
export function ephemeralsIn(opcode: number, input: JuteReader): number {
  try {
    if (opcode !== OpCode.multi && !isKeeperWrite(opcode)) return Number(isEphemeralCreate(opcode, input));
    const operations = opcode === OpCode.multi ? operationsOf(input) : keeperWritesOf(opcode, input);
    return operations.filter((operation) => {
      input.position = operation.position;
      return isEphemeralCreate(operation.opcode, input);
    }).length;
  } catch (error) {
    if (error instanceof ProtocolError) return 0;
    throw error;
  }
}

function isEphemeralCreate(opcode: number, input: JuteReader): boolean {
  if (opcode !== OpCode.create && opcode !== OpCode.create2 && opcode !== KeeperOpCode.createIfNotExists) return false;
  input.string();
  input.buffer();
  for (let left = input.count(12); left > 0; left--) {
    input.int();
    input.string();
    input.string();
  }
  const flags = input.int();
  return flags === CreateFlag.EPHEMERAL || flags === CreateFlag.EPHEMERAL_SEQUENTIAL;
}
