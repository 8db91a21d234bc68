import { describe, expect, it } from "vitest";
import { timeoutsOf } from "./limits.ts";

describe("the timeouts that follow from the settings (§15)", () => {
  it("the default tickTime, initLimit and syncLimit give a heartbeat of 200 ms and an election timeout of 2 s", () => {
    expect(timeoutsOf(2000, 10, 5)).toEqual({
      heartbeatMs: 200,
      electionMs: 2000,
      syncMs: 20_000,
      finalizeMs: 50,
      notifyMs: 100,
    });
  });

  it("the election timeout is at most syncLimit ticks, unless it is set", () => {
    expect(timeoutsOf(200, 10, 5).electionMs).toBe(1000);
    expect(timeoutsOf(2000, 10, 5, 10_000).electionMs).toBe(10_000);
  });

  it("there are at least two heartbeats a tick and ten an election", () => {
    expect(timeoutsOf(2000, 10, 5, 10_000).heartbeatMs).toBe(1000);
    expect(timeoutsOf(1000, 10, 50, 10_000).heartbeatMs).toBe(500);
  });

  it("the timeout for progress is at least the election timeout", () => {
    expect(timeoutsOf(100, 1, 50, 4000).syncMs).toBe(4000);
  });
});
