import { expect, it } from "vitest";
import { publicAddresses } from "./exposure.ts";

it("publicAddresses distinguishes the addresses that the internet can reach from the others", () => {
  const own = ["127.0.0.1", "::1", "10.1.2.3", "172.31.0.1", "192.168.7.7", "fe80::1", "fd00::5", "8.8.4.4", "2a00::1"];
  expect(publicAddresses("0.0.0.0", own)).toEqual(["8.8.4.4", "2a00::1"]);
  expect(publicAddresses("::", ["172.32.0.1"])).toEqual(["172.32.0.1"]);
  expect(publicAddresses("::ffff:9.9.9.9", own)).toEqual(["9.9.9.9"]);
  expect(publicAddresses("10.1.2.3", own)).toEqual([]);
});
