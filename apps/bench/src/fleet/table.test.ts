import { expect, it } from "vitest";
import { type Comparison, readingsOfScenario } from "./table.ts";

const ran = (stalls: number) => ({
  incidents: { elections: 0, lostSessions: 0, disconnects: 0, errors: 0, crashes: 0, stalls },
  warmUpIncidents: 0,
  cpu: { processMs: 9, busiestThreadMs: 5, compilerShare: 0 },
  steps: [],
  slowestReadMs: 1,
  slowestWriteMs: 2,
});

it.each([
  [0, 0, ["incidents", "CPU time, s", "busiest thread, s", "slowest quiet request, ms"]],
  [1, 0, ["incidents"]],
  [0, 1, ["incidents"]],
])("a scenario with %i stalls of ZooKeeper and %i of Rookery compares %j", (theirs, ours, units) => {
  const comparison = { scenario: { name: "solr" }, zookeeper: ran(theirs), rookery: ran(ours) };
  expect(readingsOfScenario(comparison as unknown as Comparison).map(({ unit }) => unit)).toEqual(units);
});
