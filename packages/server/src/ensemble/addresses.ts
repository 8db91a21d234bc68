/** The addresses of a member. Most have one; a member on several networks has one on each. */
import type { EnsembleMember } from "../options.ts";

export type MemberAddress = Pick<EnsembleMember, "host" | "peerPort" | "electionPort">;

/** In the order of the member's line. */
export function addressesOf(member: EnsembleMember): readonly MemberAddress[] {
  return [member, ...(member.otherAddresses ?? [])];
}

export function hostsOf(members: readonly EnsembleMember[]): readonly string[] {
  return members.flatMap(addressesOf).map(({ host }) => host);
}

export function hasSeveralAddresses(member: EnsembleMember): boolean {
  return addressesOf(member).length > 1;
}
