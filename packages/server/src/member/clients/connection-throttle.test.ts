import { describe, expect, it } from "vitest";
import { DEFAULT_OPTIONS } from "../../options.ts";
import { ConnectionThrottle } from "./connection-throttle.ts";

describe("the connection throttle", () => {
  it("gives out its tokens, and then as many as come back", () => {
    const options = { ...DEFAULT_OPTIONS, connectionTokens: 2, connectionTokenFillMs: 100 };
    const throttle = new ConnectionThrottle(options, 0, () => 0.5);
    const admitted = [0, 0, 0, 50, 150, 150, 1000, 1000, 1000].map((nowMs) => throttle.admits("global", nowMs));
    expect(admitted).toEqual([true, true, false, false, true, false, true, true, false]);
    expect(throttle.deficit).toBe(2);
  });

  it("takes more for a session of everybody's than for a local one, if weights count", () => {
    const options = { ...DEFAULT_OPTIONS, connectionTokens: 1, connectionWeights: true };
    const admitted = (opening: "global" | "local" | "renew") => {
      const throttle = new ConnectionThrottle(options, 0, () => 0.5);
      let count = 0;
      while (throttle.admits(opening, 0)) count++;
      return count;
    };
    expect([admitted("global"), admitted("renew"), admitted("local")]).toEqual([1, 1, 3]);
  });

  it("turns a growing share away by chance while it is empty, and a shrinking one when it is full again", () => {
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
