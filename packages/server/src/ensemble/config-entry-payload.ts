/**
 * The application data of a logged configuration, which the consensus does not interpret. It is the transaction that
 * writes the members' lines to /zookeeper/config. The version is left out, since it is the zxid of the entry that sets
 * the configuration.
 */
import type { Configuration } from "@rookery/consensus";
import { encodeTransaction, type Transaction } from "@rookery/tree";
import { CONFIG_PATH, configLinesIn, decodeTransaction } from "@rookery/tree/internal";
import type { EnsembleMember } from "../options.ts";
import { linesOf, membersIn } from "./ensemble-text.ts";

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
  return membersIn(configLinesIn(decodeTransaction(data ?? NO_BYTES)));
}

const NO_BYTES = new Uint8Array(0);
