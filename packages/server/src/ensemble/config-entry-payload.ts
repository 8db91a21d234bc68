/**
 * The application data of a logged configuration, which the consensus does not interpret. It is the transaction that
 * writes the members' lines to /zookeeper/config. The version is left out, since it is the zxid of the entry that sets
 * the configuration.
 */
import type { Configuration, ConfigurationRow } from "@rookery/consensus";
import { configurationsOf } from "@rookery/consensus/internal";
import { encodeTransaction, type Transaction } from "@rookery/tree";
import { decodeTransaction } from "@rookery/tree/internal";
import { hex64 } from "../java-text.ts";
import type { EnsembleMember } from "../options.ts";
import { linesOf, membersIn } from "./ensemble-text.ts";

/** The znode from which clients read the ensemble's members. */
export const CONFIG_PATH = "/zookeeper/config";

/** The session, xid and time of the request that caused a configuration. */
export type Origin = Omit<Transaction, "change">;

const NO_ORIGIN: Origin = { sessionHigh: 0, sessionLow: 0, xid: 0, timeMs: 0 };

/**
 * @param vacated - The addresses from which reconfigs have moved members. They follow the transaction's path, one on
 *   each line, since no release reads that path.
 */
export function dataOf(
  members: readonly EnsembleMember[],
  origin: Origin = NO_ORIGIN,
  vacated?: readonly string[],
): Uint8Array {
  const data = Buffer.from(linesOf(members), "utf8");
  const path = vacated === undefined ? CONFIG_PATH : `${CONFIG_PATH}\n${vacated.join("\n")}`;
  return encodeTransaction({ ...origin, change: { type: "setData", path, data, version: -1 } });
}

/** See {@link dataOf}. Undefined if an earlier release has made the configuration. */
export function vacatedIn({ data }: Configuration): readonly string[] | undefined {
  const { change } = decodeTransaction(data ?? NO_BYTES);
  const [, ...lines] = change.type === "setData" ? change.path.split("\n") : [];
  return lines.length === 0 ? undefined : lines.filter((line) => line !== "");
}

/** The servers of a configuration, with their addresses. */
export function membersOf({ data }: Configuration): readonly EnsembleMember[] {
  return membersIn(linesIn(decodeTransaction(data ?? NO_BYTES)));
}

/** The newest configuration that an entry of the log names, as the transaction that publishes it to clients. */
export function configWriteOf(row: ConfigurationRow): Transaction {
  const { data = NO_BYTES, version } = newestOf(row);
  const transaction = decodeTransaction(data);
  const text = `${linesIn(transaction)}\nversion=${versionText(version)}`;
  const change = { type: "setData", path: CONFIG_PATH, data: Buffer.from(text, "utf8"), version: -1 } as const;
  return { ...transaction, change };
}

export function newestOf(row: ConfigurationRow): Configuration {
  return configurationsOf(row).at(-1) as Configuration;
}

/** A configuration's version in hexadecimal, as clients read it. */
export function versionText({ epoch, counter }: Configuration["version"]): string {
  return hex64(epoch, counter);
}

function linesIn({ change }: Transaction): string {
  if (change.type !== "setData" || change.data === null) throw new Error("the log has a configuration without lines");
  return Buffer.from(change.data.buffer, change.data.byteOffset, change.data.length).toString("utf8");
}

const NO_BYTES = new Uint8Array(0);
