import { describe, expect, it } from "vitest";
import { whyCatchingUp } from "./catch-up-diagnosis.ts";
import { textOf } from "./remedy.ts";

describe("a server that receives a snapshot", () => {
  const why = (receivedBytes: number) => {
    const snapshot = { stage: "receiving", receivedBytes, bytes: 5e6 } as const;
    return textOf(whyCatchingUp({ self: 1, leader: 4, applied: 0, committed: 9, snapshot }));
  };

  it("doubts its route to the leader only until the first bytes arrive", () => {
    expect(why(0)).toMatch(/If nothing arrives, check that this server's line for server 4 has/);
    expect(why(1)).toMatch(/takes 4\.8 MiB on disk\.$/);
  });
});
