import { describe, expect, it } from "vitest";
import { DEFAULT_OPTIONS } from "../../options.ts";
import { ConnectionThrottle } from "./connection-throttle.ts";

describe("the connection throttle", () => {
  it("the connection throttle admits one session per token, and then as many as are refilled", () => {
    const options = { ...DEFAULT_OPTIONS, connectionTokens: 2, connectionTokenFillMs: 100 };
    const throttle = new ConnectionThrottle(options, 0, () => 0.5);
    const admitted = [0, 0, 0, 50, 150, 150, 1000, 1000, 1000].map((nowMs) => throttle.admits("global", nowMs));
    expect(admitted).toEqual([true, true, false, false, true, false, true, true, false]);
    expect(throttle.deficit).toBe(2);
  });

  it("with weights, a global session takes more tokens than a local one", () => {
    const options = { ...DEFAULT_OPTIONS, connectionTokens: 1, connectionWeights: true };
    const admitted = (opening: "global" | "local" | "renew") => {
      const throttle = new ConnectionThrottle(options, 0, () => 0.5);
      let count = 0;
      while (throttle.admits(opening, 0)) count++;
      return count;
    };
    expect([admitted("global"), admitted("renew"), admitted("local")]).toEqual([1, 1, 3]);
  });

  it("the share of random drops grows while the token bucket is empty, and shrinks when it is full again", () => {
    const changes = { connectionFreezeMs: 10, connectionDropIncrease: 0.4, connectionDropDecrease: 0.3 };
    const options = { ...DEFAULT_OPTIONS, ...changes, connectionTokens: 1, connectionTokenFillMs: 1000 };
    const throttle = new ConnectionThrottle(options, 0, () => 0.4);
    expect([0, 20, 40].map((nowMs) => throttle.admits("global", nowMs))).toEqual([true, false, false]);
    expect(throttle.dropped).toBeCloseTo(0.8);
    // There is a token, but the client is turned away at random.
    expect(throttle.admits("global", 2000)).toBe(false);
    expect(throttle.dropped).toBeCloseTo(0.5);
    expect(throttle.admits("global", 2020)).toBe(true);
  });
});
