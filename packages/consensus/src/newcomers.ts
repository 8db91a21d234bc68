/** Newcomers are empty disks that have a vote only because an operator vouches for them, until they have served (§13.6). */
import type { Context } from "./context.ts";
import { Membership } from "./membership.ts";
import type { AckEpoch } from "./types.ts";

/**
 * Whether these promises may elect. A newcomer holds nothing that was committed before it came. So if one is among them, the others must be
 * a quorum of the members that the log names.
 */
export function mayElect(context: Context, acks: ReadonlyMap<number, AckEpoch | undefined>): boolean {
  const { logged } = context.translation;
  const named = logged.at(-1)?.disks ?? [];
  // A disk that the log names has lost nothing since, whether or not it has served.
  const isNamed = (sid: number) => named.some((one) => one.sid === sid && one.nonce === acks.get(sid)?.disk);
  const isNew = (sid: number): boolean =>
    sid === context.sid ? context.isNewcomer : acks.get(sid)?.newcomer === true && !isNamed(sid);
  if (![...acks.keys()].some(isNew)) return true;
  const counts = (sid: number) => !isNew(sid) && (acks.get(sid)?.guest === undefined || isNamed(sid));
  return new Membership(logged).isQuorum((sid) => acks.has(sid) && counts(sid));
}
