/** The zxid of a log position. */
import type { LogPosition } from "@rookery/storage";

/** The zxid in hexadecimal, as ZooKeeper prints it. */
export function zxidText({ epoch, counter }: Pick<LogPosition, "epoch" | "counter">): string {
  return `0x${((BigInt(epoch) << 32n) | BigInt(counter)).toString(16)}`;
}

export function zxidOf({ epoch, counter }: Pick<LogPosition, "epoch" | "counter">): bigint {
  return (BigInt(epoch) << 32n) | BigInt(counter);
}
