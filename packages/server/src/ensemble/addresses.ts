/** The addresses of a member. Most have one; a member on several networks has one on each. */
import { BlockList, isIPv6 } from "node:net";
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

/** The hosts that, in a server's own line, mean all addresses of its machine. */
const WILDCARDS: readonly string[] = ["0.0.0.0", "::"];

export function isWildcard(host: string): boolean {
  return WILDCARDS.includes(host);
}

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet("127.0.0.0", 8);
LOOPBACK.addAddress("::1", "ipv6");

const LOCAL_CALLERS = new BlockList();
LOCAL_CALLERS.addAddress("127.0.0.1");
LOCAL_CALLERS.addAddress("::1", "ipv6");

/**
 * Whether a connection from this address counts as one of a program on this machine. The rest of 127.0.0.0/8 does not:
 * Istio's sidecar relays the connections of other machines from 127.0.0.6.
 */
export function isLocalCaller(address: string): boolean {
  return LOCAL_CALLERS.check(address, isIPv6(address) ? "ipv6" : "ipv4");
}

/**
 * Whether the host is `localhost` or a loopback address. Names are not resolved. To grant a caller something, use
 * {@link isLocalCaller}.
 */
export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3})$/i.test(host) || (isIPv6(host) && LOOPBACK.check(host, "ipv6"));
}

/** The host of a member whose address is unknown. No name server resolves the domain `invalid` (RFC 6761). */
export function unknownHost(sid: number): string {
  return `server-${sid}.invalid`;
}

export function isCallable({ sid, host }: EnsembleMember): boolean {
  return host !== unknownHost(sid);
}
