import { describe, expect, it } from "vitest";
import { Cluster } from "../../../test/cluster.ts";
import type { Logger } from "../../logger.ts";
import { Report } from "../../report/report.ts";
import { srvr } from "../../report/srvr.ts";

describe("the cluster id", () => {
  // kills mutation: observer-founders
  it("the cluster id is stored by an observer of the lines, and by a guest", async () => {
    const cluster = await Cluster.start({ observers: 1, options: { reconfigEnabled: true } });
    await cluster.add(5);
    await cluster.untilAllServe();
    const ids = cluster.sids.map((sid) => cluster.engine(sid).meta.clusterId);
    expect(new Set(ids)).toEqual(new Set([cluster.member(1).identity?.own]));
  });
});

describe("an ensemble that has outgrown the lines of a server", () => {
  it.each([
    [true, 1],
    [false, 0],
  ])("with db.autocreate=%s, has %i warnings in that server's log and in srvr", async (autocreate, count) => {
    const codes: unknown[] = [];
    const logger: Logger = { debug() {}, info() {}, warn: (fields) => codes.push(fields), error() {} };
    const options = { autoJoin: true };
    const ensemble = { autocreate };
    const cluster = await Cluster.start({ voters: 1, options, ensemble, logger });
    await cluster.add(2, [1]);
    await cluster.until(() => cluster.member(1).membership.ensemble?.members.length === 2);
    await cluster.advance(1000);
    options.autoJoin = false;
    cluster.crash(1);
    await cluster.restart(1);
    expect(codes.filter((one) => (one as { code?: string }).code === "BOOTSTRAP_UNGUARDED")).toHaveLength(count);
    const lines = srvr(new Report(cluster.member(1), cluster.runtime)).split("\n");
    expect(lines.filter((line) => /^Warning: .*server 1 .*db\.autocreate=false/.test(line))).toHaveLength(count);
  });
});

describe("an ensemble with autoJoin", () => {
  it("an ensemble with autoJoin is bootstrapped by a file initialize only after the server has listened for an existing one", async () => {
    const cluster = new Cluster({ voters: 1, options: { autoJoin: true } });
    await cluster.restart(1, { vouched: true });
    expect(await cluster.untilAllServe()).toBeGreaterThan(cluster.member(1).replication.timeouts.electionMs);
  });
});
