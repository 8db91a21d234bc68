import type { Stat } from "@rookery/client";

/** Special values of `ephemeralOwner`: the first marks a container; the second, as the top byte, a TTL znode. */
const CONTAINER = 1n << 63n;
const EXTENDED = 0xffn;

/** Whether the znode is an ephemeral, which a session owns. */
export function isEphemeral({ ephemeralOwner }: Pick<Stat, "ephemeralOwner">): boolean {
  const owner = BigInt.asUintN(64, ephemeralOwner);
  return owner !== 0n && owner !== CONTAINER && owner >> 56n !== EXTENDED;
}
