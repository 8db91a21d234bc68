import { OpCode } from "@rookery/protocol/client";
import { expect, it } from "vitest";
import { Cluster, requests } from "../../../test/cluster.ts";
import { request } from "../../../test/harness.ts";
import { NAMESPACE_SWEEP_MS } from "./namespace-metrics-eviction.ts";

/** The namespaces that have metrics a sweep after so many came and went, between "old" and "new". */
async function namespacesAfter(deleted: number): Promise<string[][]> {
  const cluster = await Cluster.start({ voters: 1, options: { maxSessionTimeoutMs: 600_000 } });
  const { insight, stats } = cluster.member(1).base;
  const client = await cluster.open(1, { timeoutMs: 600_000 });
  const use = async (path: string) => {
    await cluster.ask(client, requests.create(1, path), requests.get(2, path));
    stats.quotaRefused(path);
    await cluster.advance(20);
  };
  await use("/old");
  for (let at = 0; at < deleted; at++) {
    await use(`/job-${at}`);
    await cluster.ask(client, requests.delete(3, `/job-${at}`));
  }
  await cluster.advance(NAMESPACE_SWEEP_MS);
  await use("/new");
  return [insight.reads, insight.writes, stats.quotaExceeded].map((metrics) =>
    [...metrics.keys()].filter((name) => name !== "zookeeper"),
  );
}

it("deleted top-level znodes give up their metrics once all places are taken", async () => {
  expect(await namespacesAfter(300)).toEqual(Array(3).fill(["old", "new"]));
});

it("a deleted top-level znode keeps its metrics while places are free", async () => {
  expect(await namespacesAfter(1)).toEqual(Array(3).fill(["old", "job-0", "new"]));
});

it("the statistics keep only the start of a long path that was written", async () => {
  const cluster = await Cluster.start({ voters: 1 });
  await cluster.ask(await cluster.open(1), requests.create(1, "/".padEnd(5000, "x")));
  const { paths, writes } = cluster.member(1).base.insight;
  expect(Math.max(...paths.hottest().map(({ path }) => path.length))).toBe(1024);
  expect(writes.get("x".repeat(1023))?.sum).toBe(5000);
});

it("a listing that takes several time slices counts as a read of its namespace", async () => {
  const cluster = await Cluster.start({ voters: 1 });
  const client = await cluster.open(1);
  const paths = Array.from({ length: 17_000 }, (_, at) => `/wide/${at}`);
  await cluster.ask(client, requests.create(1, "/wide"), ...paths.map((path) => requests.create(2, path)));
  await cluster.rows(1);
  cluster.crash(1);
  await cluster.restart(1);
  await cluster.untilAllServe();
  const reader = await cluster.open(1);
  reader.send(request(1, OpCode.getChildren, { path: "/wide", watch: false }));
  await cluster.until(() => reader.lines.length === 1);
  expect(cluster.member(1).base.insight.reads.get("wide")?.count).toBe(1);
});
