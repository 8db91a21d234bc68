import type { ServerMetrics, ServerState, StateAnswer } from "@rookery/admin/internal/console";
import { describe, expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const NOW = new Date(2026, 0, 5, 14, 30).getTime();
const WELL = { behindMs: 0, freeBytes: 1e12, leadsSince: NOW - 3 * 3_600_000 } as ServerMetrics;
const NONE = { failures: 0, configured: 1, reasons: [] };

function ensemble(...roles: readonly (ServerState["role"] | Partial<ServerState>)[]): StateAnswer {
  const servers = roles.map((role, at): ServerState => {
    const said = typeof role === "object" ? role : { role };
    const plain = { id: at + 1, host: "h", port: 1, voter: true, problem: undefined, silentSince: undefined };
    return { ...plain, figures: WELL, role: undefined, ...said };
  });
  return { servers, now: NOW } as unknown as StateAnswer;
}

describe("the health summary", () => {
  it("the summary of a healthy ensemble names the leader", () => {
    expect(verdictOf(ensemble("follower", "leader", "follower"))).toEqual({
      state: "well",
      text: "3 of 3 servers are up. Server 2 has been the leader for 3 hours. No replication lag.",
      more: [],
    });
  });

  it("the summary names an unreachable server first, and then the effect of another failure", () => {
    const lost = { role: undefined, silentSince: NOW - 28 * 60_000, problem: "nothing listens at its port" };
    expect(verdictOf({ ...ensemble("follower", "leader", lost), tolerance: NONE })).toEqual({
      state: "look",
      text: "Server 3 has not answered for 28 min: nothing listens at its port.",
      more: [
        "2 of 3 servers are up. Server 2 has been the leader for 3 hours. No replication lag.",
        "The failure tolerance is 0 instead of 1: one more failure can stop the ensemble.",
      ],
    });
  });

  it("the summary warns of a low failure tolerance although all servers answer", () => {
    const reasons = ["Servers 1 and 3 are not connected to each other."];
    expect(verdictOf({ ...ensemble("follower", "leader", "follower"), tolerance: { ...NONE, reasons } })).toEqual({
      state: "look",
      text: "The failure tolerance is 0 instead of 1: one more failure can stop the ensemble.",
      more: [...reasons, "3 of 3 servers are up. Server 2 has been the leader for 3 hours. No replication lag."],
    });
  });

  it("the summary gives no warning while the tolerance is as configured", () => {
    const text = "The failure tolerance is 1: any one voter may fail.";
    const tolerance = { ...NONE, failures: 1 };
    const verdict = verdictOf({ ...ensemble("follower", "leader", "follower"), tolerance });
    expect(verdict).toMatchObject({ state: "well", more: [text] });
  });

  it("the summary does not claim that no server lags if the lag is unknown", () => {
    const silent = { role: "follower", figures: undefined } as const;
    const { state, text } = verdictOf(ensemble("follower", "leader", silent));
    expect([state, text]).toEqual(["well", "3 of 3 servers are up. Server 2 has been the leader for 3 hours."]);
  });

  it("the summary names a server that catches up, with its own report, and claims nothing about its lag", () => {
    const problem = "Server 2 is the leader. This server serves no clients until it has caught up.";
    expect(verdictOf(ensemble("follower", "leader", { role: "not serving", problem }))).toEqual({
      state: "look",
      text: "Server 3 does not serve clients.",
      more: [`Server 3 reports: ${problem}`, "3 of 3 servers are up. Server 2 has been the leader for 3 hours."],
    });
  });

  it("the summary does not deny a leader that waits for its quorum to catch up", () => {
    expect(verdictOf(ensemble("not serving", "not serving", undefined))).toEqual({
      state: "broken",
      text: "A leader is elected: 2 of 3 servers are up.",
      more: ["Server 3 does not answer.", "Server 1 does not serve clients.", "Server 2 does not serve clients."],
    });
  });

  it("the summary explains why there is no leader", () => {
    const { state, text } = verdictOf(ensemble("no leader", undefined, undefined));
    expect(state).toBe("broken");
    expect(text).toBe("No quorum: 1 of 3 servers is up");
    expect(verdictOf(ensemble("no leader", "no leader", undefined)).text).toBe("No leader: 2 of 3 servers are up");
    expect(verdictOf(ensemble("no leader", undefined, undefined, { role: "no leader", voter: false })).text).toBe(
      "No quorum: 1 of 3 voters is up",
    );
  });

  it("the summary's details have relative times and the server's own advice", () => {
    const why =
      "There is no leader, so clients are not served. There is no connection to server 2, 3. " +
      "Server 2 has been missing since 2026-01-05T14:28:00Z. Start the missing servers.";
    const lost = { role: undefined, silentSince: NOW - 120_000 };
    expect(verdictOf({ ...ensemble("no leader", lost, undefined), why })).toEqual({
      state: "broken",
      text: "No quorum: 1 of 3 servers is up",
      more: [
        "Clients are not served. A quorum needs 2.",
        "Server 2 has not answered for 2 min.",
        "Server 3 does not answer.",
        "Start the missing servers.",
      ],
    });
  });

  it("the summary reports a nearly full disk although all servers answer", () => {
    const full = { role: "follower", figures: { ...WELL, freeBytes: 5e8 } } as const;
    expect(verdictOf(ensemble("follower", "leader", full))).toMatchObject({
      state: "look",
      more: ["The disk of server 3 is nearly full."],
    });
  });
});
