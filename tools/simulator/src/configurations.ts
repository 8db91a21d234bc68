/**
 * Computes the configurations in force, and which disk has each vote, independently of the core, so that a mistake in
 * the core is detected.
 */
import type { Configuration, ConfigurationRow } from "@rookery/consensus";
import { configurationsOf, ENTRY } from "@rookery/consensus/internal";
import { isQuorum } from "./quorum.ts";

/** The members, and which disk has the vote of each. */
export type List = Pick<Configuration, "members" | "disks"> & Partial<Pick<Configuration, "version" | "data">>;
type Lists = readonly List[];

/** A disk that may have the vote of its server. */
export interface Ballot {
  readonly sid: number;
  readonly nonce: number;
  /**
   * Whether the disk has the vote where a configuration names no disk. An emptied disk does not, since its server voted
   * with another one.
   */
  readonly first: boolean;
}

const read = new WeakMap<Uint8Array, Lists>();

/** Each configuration that an entry names: the old one and the new one, or the new one alone. */
export function listsOf(row: ConfigurationRow): Lists {
  const known = read.get(row.payload);
  if (known !== undefined) return known;
  const lists = configurationsOf(row);
  read.set(row.payload, lists);
  return lists;
}

/** The configurations in force after the last of these entries, or the initial one if there is none. */
export function inForce(given: List, rows: readonly ConfigurationRow[]): Lists {
  const last = rows.at(-1);
  return last === undefined ? [given] : listsOf(last);
}

/** Whether this very disk has the vote that the configuration gives its server. */
export function isNamed({ disks }: List, { sid, nonce, first }: Ballot): boolean {
  const named = disks?.find((disk) => disk.sid === sid)?.nonce ?? 0;
  return named === 0 ? first : named === nonce;
}

export function isQuorumOfAll(lists: Lists, ballots: readonly Ballot[]): boolean {
  return lists.every((list) => {
    const sids = ballots.filter((ballot) => isNamed(list, ballot)).map(({ sid }) => sid);
    return isQuorum(list.members, sids);
  });
}

export function isVoter(lists: Lists, sid: number): boolean {
  return lists.some(({ members }) =>
    members.some((spec) => spec.sid === sid && spec.role === "participant" && spec.weight > 0),
  );
}

export function isConfiguration({ kind }: { readonly kind: number }): boolean {
  return kind === ENTRY.reconfig || kind === ENTRY.reconfigDone;
}
