/**
 * The numeric attributes of ZooKeeper's MBeans, under the names and labels that the Prometheus JMX exporter gives them
 * with its usual rules for ZooKeeper. Strimzi's and Confluent's dashboards read these.
 */
import type { AdminApi, Metric } from "@rookery/server";
import type { Sample } from "./process.ts";

/** The gauges and counters without a key, by their names. A summary stands for its largest value. */
export type MetricValues = ReadonlyMap<string, number>;

/** Attributes of the server's bean, and the metrics that have their values. Only a leader has those of proposals. */
const SERVER: Readonly<Record<string, string>> = {
  AvgRequestLatency: "avg_latency",
  MinRequestLatency: "min_latency",
  MaxRequestLatency: "max_latency",
  OutstandingRequests: "outstanding_requests",
  NumAliveConnections: "num_alive_connections",
  PacketsReceived: "packets_received",
  PacketsSent: "packets_sent",
  FsyncThresholdExceedCount: "slow_flush_count",
  AuthFailedCount: "auth_failed_count",
  NonMTLSLocalConnCount: "non_mtls_local_conn_count",
  NonMTLSRemoteConnCount: "non_mtls_remote_conn_count",
  LastClientResponseSize: "last_client_response_size",
  MinClientResponseSize: "min_client_response_size",
  MaxClientResponseSize: "max_client_response_size",
  LastProposalSize: "last_proposal_size",
  MinProposalSize: "min_proposal_size",
  MaxProposalSize: "max_proposal_size",
};
const TREE: Readonly<Record<string, string>> = { NodeCount: "znode_count", WatchCount: "watch_count" };
const MEMBER_TYPES: Readonly<Record<string, string>> = { leader: "Leader", follower: "Follower", observer: "Observer" };

export function valuesOf(metrics: Iterable<Metric>): MetricValues {
  const values = new Map<string, number>();
  for (const metric of metrics) {
    if (metric.kind !== "text" && metric.key === undefined)
      values.set(metric.name, metric.kind === "summary" ? metric.value.max : metric.value);
  }
  return values;
}

export function beanSamples(api: AdminApi, values: MetricValues, spelling: "lowercase" | "original"): Sample[] {
  const { mode, sid, leader, stateBytes, logBytes } = api.server();
  const { ensemble, serverId, tickTimeMs, maxClientConnections, ...timeouts } = api.configuration();
  const families = new Map<string, Sample[]>();
  const add = (attributes: Readonly<Record<string, number | undefined>>, labels?: string, prefix = "") => {
    for (const [attribute, value] of Object.entries(attributes)) {
      if (value === undefined) continue;
      const written = `zookeeper_${prefix}${attribute}`;
      const name = spelling === "lowercase" ? written.toLowerCase() : written;
      const type = attribute.startsWith("Packets") ? "counter" : "gauge";
      const help = "An attribute of ZooKeeper's MBeans, as the JMX exporter names it.";
      families.set(name, [...(families.get(name) ?? []), { name, type, help, value, ...(labels && { labels }) }]);
    }
  };
  const from = (bean: Readonly<Record<string, string>>) =>
    Object.fromEntries(Object.entries(bean).map(([attribute, name]) => [attribute, values.get(name)]));
  const settings = {
    TickTime: tickTimeMs,
    MaxClientCnxnsPerHost: maxClientConnections,
    MinSessionTimeout: timeouts.minSessionTimeoutMs,
    MaxSessionTimeout: timeouts.maxSessionTimeoutMs,
  };
  const server = {
    ...from(SERVER),
    ...settings,
    // Newer exporters add this suffix to counters.
    PacketsReceived_total: values.get("packets_received"),
    PacketsSent_total: values.get("packets_sent"),
    DataDirSize: stateBytes,
    LogDirSize: logBytes,
  };
  if (ensemble === undefined) {
    // Rules for a standalone server differ in whether the tree's name is part of the metric's.
    add({ ...server, ...from(TREE) });
    add(from(TREE), undefined, "InMemoryDataTree_");
    return [...families.values()].flat();
  }
  const QuorumSize = values.get("quorum_size");
  add({ QuorumSize, status_QuorumSize: QuorumSize });
  for (const member of ensemble.members)
    add({ Leader: Number(member.sid === leader) }, `replicaId="${member.id ?? member.sid}"`);
  const replica = `replicaId="${serverId}"`;
  const PartOfEnsemble = Number(ensemble.members.some((member) => member.sid === sid));
  add({ ...settings, InitLimit: ensemble.initLimit, SyncLimit: ensemble.syncLimit, PartOfEnsemble }, replica);
  // A server in leader election has no bean of its own.
  if (api.serving && Object.hasOwn(MEMBER_TYPES, mode)) {
    const labels = `memberType="${MEMBER_TYPES[mode]}",${replica}`;
    add({ ...server, ElectionTimeTaken: values.get("election_time") }, labels);
    add(from(TREE), labels, "InMemoryDataTree_");
  }
  return [...families.values()].flat();
}
