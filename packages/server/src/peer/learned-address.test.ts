import { expect, it } from "vitest";
import { mayLeadToMember } from "./learned-address.ts";

it.each([
  ["another machine", "10.0.0.2", 2888, "10.0.0.1", true],
  ["another machine over IPv6", "fd00::2", 2888, "fd00::1", true],
  ["another port of this address", "10.0.0.1", 2889, "10.0.0.1", true],
  ["another port of the loopback address", "127.0.0.1", 2889, "127.0.0.1", true],
  ["another loopback address", "127.0.0.1", 2888, "127.0.0.2", true],
  ["Istio's sidecar", "127.0.0.6", 2888, "10.0.0.1", false],
  ["Istio's sidecar, and a member with another port", "127.0.0.6", 2889, "10.0.0.1", false],
  ["Istio's sidecar over IPv6", "::6", 2888, "fd00::1", false],
  ["a proxy at this server's address", "10.0.0.1", 2888, "10.0.0.1", false],
  ["a proxy at the loopback address", "127.0.0.1", 2888, "127.0.0.1", false],
  ["a proxy at the IPv6 loopback address", "::1", 2888, "::1", false],
])("a call from %s (%s, peer port %i) to port 2888 of %s may show a member: %s", (_, host, port, local, expected) => {
  expect(mayLeadToMember({ host, port }, { host: local, port: 2888 })).toBe(expected);
});
