import { describe, expect, it } from "vitest";
import { CatchUp } from "./catch-up.ts";

describe("a copy that catches up", () => {
  it("says every 30 s how long the gap will take to close", () => {
    const catchUp = new CatchUp();
    expect([catchUp.report(400_000, 0), catchUp.report(390_000, 29_000)]).toEqual([undefined, undefined]);
    expect(catchUp.report(380_000, 30_000)).toMatch(/380,000 transactions behind ZooKeeper, about 10 min left/);
    expect(catchUp.report(379_000, 31_000)).toBeUndefined();
    expect(catchUp.report(390_000, 60_000)).toMatch(/does not gain on it/);
  });

  it("says nothing of short lags that lie far apart", () => {
    const catchUp = new CatchUp();
    catchUp.report(3000, 0);
    catchUp.end();
    expect(catchUp.report(3000, 60_000)).toBeUndefined();
  });
});
