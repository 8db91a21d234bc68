/**
 * Decides whether a member can be called at an address that a connection has shown: its source, or one that another
 * member has passed on. Behind a proxy on this machine, such as a service mesh's sidecar, every call seems to come from
 * an address of this machine, at which the server would only call itself.
 */
import { isLoopback } from "../ensemble/addresses.ts";
import type { Endpoint } from "./sockets.ts";

/** Istio's sidecar adds this address to the loopback interface, since IPv6 has only one loopback address. */
const ISTIO_IPV6_SOURCE = "::6";

/**
 * @param learned - The address, with the member's peer port.
 * @param local - This server's end of the connection that has shown the address. Undefined if that is unknown.
 */
export function mayLeadToMember(learned: Endpoint, local: Endpoint | undefined): boolean {
  if (local === undefined) return true;
  if (learned.host === local.host) return learned.port !== local.port;
  // A member on this machine has a loopback source only if it calls a loopback address.
  return learned.host !== ISTIO_IPV6_SOURCE && (!isLoopback(learned.host) || isLoopback(local.host));
}
