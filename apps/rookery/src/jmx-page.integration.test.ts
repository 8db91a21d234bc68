import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { freePorts, useRookery } from "../test/processes.ts";

const PAGE = readFileSync(new URL("../../docs/pages/jmx.md", import.meta.url), "utf8");
/** What the dashboards and alerts of Strimzi and Confluent ask of ZooKeeper's exporter. */
const DASHBOARDS = [
  ..."zookeeper_quorumsize zookeeper_status_quorumsize process_open_fds process_cpu_seconds_total".split(" "),
  'jvm_memory_bytes_used{area="heap"}',
  'jvm_memory_used_bytes{area="heap"}',
  'jvm_gc_collection_seconds_sum{gc="V8"}',
  'jvm_gc_collection_seconds_count{gc="V8"}',
  ...[
    ..."numaliveconnections outstandingrequests minrequestlatency avgrequestlatency maxrequestlatency ticktime".split(
      " ",
    ),
    ..."packetsreceived packetssent inmemorydatatree_nodecount inmemorydatatree_watchcount".split(" "),
  ].map((name) => `zookeeper_${name}{memberType="Leader",replicaId="1"}`),
];
const { start } = useRookery();

it("a leader has every metric and command of the JMX page, and the metrics of exporter dashboards", async () => {
  const base = await freePorts();
  await start({
    ROOKERY_MYID: "1",
    ROOKERY_MEMBERS: `1=127.0.0.1:${base}:${base + 1};127.0.0.1:${base + 2}`,
    ROOKERY_METRICS_PROVIDER_JMX_NAMES: "lowercase",
    ROOKERY_STANDALONE_ENABLED: "false",
    ROOKERY_ADMIN_SERVER_PORT: `${base + 3}`,
  });
  const get = async (path: string) => (await fetch(`http://127.0.0.1:${base + 3}${path}`)).text();
  const lastCells = PAGE.slice(PAGE.indexOf("## MBean attributes")).match(/[^|\n]+\|$/gm) ?? [];
  const names = [...lastCells.join().matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name);
  expect(names.length).toBeGreaterThan(40);
  const missing = async () => {
    const metrics = await get("/metrics");
    const commands = await get("/commands");
    return names.filter((name) => !(name[0] === "/" ? commands.includes(name) : metrics.includes(`# TYPE ${name} `)));
  };
  await expect.poll(missing).toEqual([]);
  const metrics = await get("/metrics");
  const series = metrics.match(/^[^#\s]+/gm) ?? [];
  expect(series).toEqual(expect.arrayContaining(DASHBOARDS));
  expect(new Set(series).size).toBe(series.length);
  const sampleOf = (name: string) => new RegExp(`^${name}\\S* (.*)$`, "m").exec(metrics)?.[1];
  expect(sampleOf("zookeeper_inmemorydatatree_nodecount")).toBe(sampleOf("znode_count"));
  expect(["zookeeper_quorumsize", "zookeeper_leader"].map(sampleOf)).toEqual(["1", "1"]);
});
