/** The transactions that the ensemble logs for itself: a new configuration, and the move of a session. */
import { ErrorCode } from "@rookery/protocol/client";
import type { Transaction } from "./transaction.ts";
import { decodeTransaction } from "./transaction-reader.ts";

/** The znode from which clients read the ensemble's members. */
export const CONFIG_PATH = "/zookeeper/config";

/** What the tree needs of a logged configuration. Its data is a transaction that writes the members' lines. */
interface LoggedConfiguration {
  readonly version: { readonly epoch: number; readonly counter: number };
  readonly data?: Uint8Array | undefined;
}

/** The transaction that publishes a configuration to clients. */
export function configWriteOf({ data = new Uint8Array(0), version }: LoggedConfiguration): Transaction {
  const transaction = decodeTransaction(data);
  const text = `${configLinesIn(transaction)}\nversion=${versionText(version)}`;
  const change = { type: "setData", path: CONFIG_PATH, data: Buffer.from(text, "utf8"), version: -1 } as const;
  return { ...transaction, change };
}

/** A configuration's version in hexadecimal, as clients read it. */
export function versionText({ epoch, counter }: LoggedConfiguration["version"]): string {
  return ((BigInt(epoch) << 32n) | BigInt(counter)).toString(16);
}

export function configLinesIn({ change }: Transaction): string {
  if (change.type !== "setData" || change.data === null) throw new Error("the log has a configuration without lines");
  return Buffer.from(change.data.buffer, change.data.byteOffset, change.data.length).toString("utf8");
}

/** The entry of a session's move to another server is this failure. It changes no data, so every reader of logs can skip it. */
export const MOVE = { type: "failure", code: ErrorCode.SESSIONMOVED } as const;

export function isMove({ change }: Transaction): boolean {
  return change.type === MOVE.type && change.code === MOVE.code;
}
