/** Recognises the requests that free disk space, which are accepted even when space is low. */
import { type JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import { KeeperOpCode, keeperWritesOf, operationsOf } from "@rookery/protocol/internal";

/**
 * Whether the request only deletes. `input` is positioned at the request's record. False if the request cannot be
 * decoded.
 */
export function freesSpace(opcode: number, input: JuteReader): boolean {
  if (opcode !== OpCode.multi && opcode !== KeeperOpCode.multi) return deletes(opcode);
  try {
    const operations = opcode === OpCode.multi ? operationsOf(input) : keeperWritesOf(opcode, input);
    const opcodes = operations.map((operation) => operation.opcode);
    return (
      opcodes.some(deletes) &&
      opcodes.every((one) => deletes(one) || one === OpCode.check || one === KeeperOpCode.checkNotExists)
    );
  } catch (error) {
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}

function deletes(opcode: number): boolean {
  return opcode === OpCode.delete || opcode === KeeperOpCode.removeRecursive;
}
