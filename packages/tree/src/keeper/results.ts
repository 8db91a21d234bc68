/**
 * Reads the transaction of one of Keeper's writes back. It is a multi of ZooKeeper's operations, so that every release
 * can apply it:
 *
 * - checkNotExists is a check.
 * - createIfNotExists is a create, or a check if the znode exists.
 * - removeRecursive is a delete for each znode, and then a check, which marks where they end.
 *
 * A request that fails is a failure, or a multi with a failure for each of its operations.
 */
import { JuteReader, OpCode } from "@rookery/protocol/client";
import { KeeperOpCode, keeperWritesOf } from "@rookery/protocol/internal";
import type { OperationResult } from "../writes/apply.ts";

/**
 * One result for each operation that the client asked for.
 * @param record - The request behind its header.
 * @param applied - The results of the transaction's operations.
 */
export function keeperResults(
  opcode: number,
  record: Buffer,
  applied: readonly OperationResult[],
): readonly OperationResult[] {
  if (applied[0]?.type === OpCode.error) return applied;
  const input = new JuteReader(record);
  let at = 0;
  return keeperWritesOf(opcode, input).map(({ opcode: type, position }) => {
    if (type === KeeperOpCode.removeRecursive) {
      while (applied[at]?.type === OpCode.delete) at++;
    }
    const result = applied[at++] as OperationResult;
    if (type < KeeperOpCode.checkNotExists) return result;
    input.position = position;
    return { type, code: 0, path: type === KeeperOpCode.createIfNotExists ? input.text() : undefined, stat: undefined };
  });
}
