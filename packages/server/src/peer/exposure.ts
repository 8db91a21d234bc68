/**
 * Detects a peer port that is reachable from the internet. Anybody who may connect to it has full access to the data.
 */
import { BlockList, isIP, isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { plainAddress } from "../sockets/connection.ts";
import { isEveryAddress } from "../sockets/listen.ts";

/** Addresses that no packet from the internet reaches. Source: RFC 6890. */
const PRIVATE_RANGES = new BlockList();
for (const [net, bits] of [
  ["0.0.0.0", 8],
  ["10.0.0.0", 8],
  ["100.64.0.0", 10],
  ["127.0.0.0", 8],
  ["169.254.0.0", 16],
  ["172.16.0.0", 12],
  ["192.168.0.0", 16],
] as const)
  PRIVATE_RANGES.addSubnet(net, bits);
for (const [net, bits] of [
  ["::", 127],
  ["fc00::", 7],
  ["fe80::", 10],
] as const)
  PRIVATE_RANGES.addSubnet(net, bits, "ipv6");

/**
 * The public addresses by which a port can be reached.
 * @param address - Where the port listens. A wildcard address means all addresses of this machine.
 */
export function publicAddresses(address: string, own: readonly string[] = ownAddresses()): readonly string[] {
  const listening = isEveryAddress(address) ? own : [address];
  return listening
    .map(plainAddress)
    .filter((one) => isIP(one) !== 0 && !PRIVATE_RANGES.check(one, isIPv6(one) ? "ipv6" : "ipv4"));
}

function ownAddresses(): readonly string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((addresses) => (addresses ?? []).map(({ address }) => address));
  } catch {
    // The list needs a netlink socket, which systemd's RestrictAddressFamilies may forbid. Only a warning is lost.
    return [];
  }
}
