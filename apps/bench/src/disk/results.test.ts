import { describe, expect, it } from "vitest";
import { hasFailed, incidentsOf, type PeerResult, tableOf } from "./results.ts";

const QUIET = { name: "writes", perSecond: 2500, diskWrites: 0.038, elections: 0, disconnects: 0, errors: 0 };
const healthy: PeerResult = { peer: "A", steps: [QUIET, { name: "restart", firstWriteMs: 900 }] };

describe("the results on a slow disk", () => {
  it.each(["elections", "disconnects", "errors"] as const)("fail with %s of the last peer, and of no other", (kind) => {
    const troubled = { peer: "B", steps: [{ ...QUIET, [kind]: 2 }] };
    expect(incidentsOf(troubled)).toEqual([`B: writes: ${kind}: 2`]);
    expect(hasFailed([healthy, troubled])).toBe(true);
    expect(hasFailed([troubled, healthy])).toBe(false);
  });

  it("fail if the last peer did not finish", () => {
    expect(hasFailed([{ ...healthy, failure: "it ended with SIGKILL" }])).toBe(true);
  });

  it("show a dash for a step that a peer did not reach", () => {
    expect(tableOf([{ peer: "B", steps: [QUIET] }, healthy]).split("\n")).toEqual([
      "                               B      A",
      "writes",
      "  requests a second        2,500  2,500",
      "  disk writes per request  0.038  0.038",
      "restart",
      "  first write, ms              –    900",
      "",
    ]);
  });
});
