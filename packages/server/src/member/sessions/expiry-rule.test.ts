import { describe, expect, it } from "vitest";
import { earliestExpiryMs, type Holder } from "./expiry-rule.ts";

const SESSION = { heardMs: 1000, timeoutMs: 6000 };
const LONG_AGO = Number.NEGATIVE_INFINITY;
const holder = (
  heardMs: number,
  coveredMs: number,
  leaseEndMs: number,
  disconnectedMs = Number.POSITIVE_INFINITY,
): Holder => ({
  heardMs,
  server: { coveredMs, leaseEndMs, disconnectedMs },
});

describe("a session that was last heard at 1 s, with a timeout of 6 s", () => {
  it.each([
    ["is the leader's own", [], 7000],
    ["has a server whose report covers its deadline", [holder(1000, 7000, 9000)], 7000],
    ["has a server whose report does not", [holder(1000, 6999, 9000)], 15_000],
    ["has a server whose lease has ended", [holder(1000, 1500, 3500)], 9500],
    ["has a server whose connection has broken", [holder(1000, 1500, 3500, 2000)], 8000],
    ["has a server that may not have noticed that", [holder(1000, 1500, 6000, 2000)], 10_040],
    ["has a server that never had a lease", [holder(1000, LONG_AGO, LONG_AGO)], 7000],
    ["has left a server that has failed long after", [holder(-9000, 500, 2500), holder(1000, 7000, 9000)], 7000],
    ["has left a server that has failed soon after", [holder(0, 500, 2500), holder(1000, 7000, 9000)], 8500],
  ])("%s", (_, holders, expiryMs) => {
    expect(earliestExpiryMs(SESSION, holders, LONG_AGO)).toBe(expiryMs);
  });

  it("outlives the leases of an earlier leader by its client's trust, on a clock that is 1 % slower", () => {
    expect(earliestExpiryMs(SESSION, [], 5000)).toBeCloseTo(9040);
  });
});

it("a session outlives each answered ping by its timeout, whichever report is the last to arrive", () => {
  const { timeoutMs } = SESSION;
  for (let leaseEndMs = 0; leaseEndMs <= 12_000; leaseEndMs += 500) {
    for (let coveredMs = 0; coveredMs <= leaseEndMs; coveredMs += 500) {
      const lastPingBy = (ms: number) => ms - (ms % 2000);
      const heardMs = lastPingBy(coveredMs);
      const expiryMs = earliestExpiryMs({ heardMs, timeoutMs }, [holder(heardMs, coveredMs, leaseEndMs)], LONG_AGO);
      expect(expiryMs).toBeGreaterThanOrEqual(lastPingBy(leaseEndMs) + timeoutMs);
    }
  }
});
