import { expect, it } from "vitest";
import { isLoopback } from "./addresses.ts";

it.each(["localhost", "LOCALHOST", "127.0.0.1", "127.9.8.7", "::1", "0:0:0:0:0:0:0:1", "::ffff:127.0.0.1"])(
  "%s is a loopback host",
  (host) => expect(isLoopback(host)).toBe(true),
);

it.each(["", "0.0.0.0", "::", "128.0.0.1", "::11", "1::1", "::ffff:10.0.0.1", "127.0.0.1.test", "localhost.test"])(
  "%j is not a loopback host",
  (host) => expect(isLoopback(host)).toBe(false),
);
