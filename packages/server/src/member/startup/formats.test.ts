import { FORMAT } from "@rookery/protocol/internal/peer";
import { expect, it } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";

function formatsOf(cluster: Cluster): (number | undefined)[] {
  return cluster.sids.map((sid) => cluster.member(sid).base.tree.format);
}

/** An ensemble whose leader has logged an earlier format. */
async function inFormat(format: number): Promise<Cluster> {
  const cluster = await Cluster.start();
  const { base, role } = cluster.member(cluster.leader);
  base.turn.run(() => role.leading?.proposer.proposeOwn({ type: "format", format, fromMs: undefined }, 0));
  await cluster.until(() => formatsOf(cluster).every((each) => each === format));
  return cluster;
}

it("a new ensemble has the current format from its first entry", async () => {
  const cluster = await Cluster.start();
  expect(formatsOf(cluster)).toEqual([FORMAT, FORMAT, FORMAT]);
});

it("a leader that finds an earlier format logs the current one, before any write of a client", async () => {
  const cluster = await inFormat(3);
  for (const sid of cluster.sids) await cluster.stop(sid);
  for (const sid of cluster.sids) await cluster.restart(sid);
  await cluster.untilAllServe();
  expect(await cluster.ask(await cluster.open(cluster.leader), requests.create(1, "/a"))).toEqual(["1: /a"]);
  expect(formatsOf(cluster)).toEqual([FORMAT, FORMAT, FORMAT]);
});

it("a server with data of an earlier format and no leader names both ways to upgrade", async () => {
  const cluster = await inFormat(5);
  for (const sid of cluster.sids) await cluster.stop(sid);
  await cluster.restart(1);
  await cluster.advance(1000);
  expect(cluster.member(1).leaderless.why).toMatch(
    /refuses servers of releases before 2\.0.*finish_upgrade.*stop all servers/,
  );
});
