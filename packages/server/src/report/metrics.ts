/**
 * Everything that is measured, under ZooKeeper's names and our own. `mntr`, the admin port and Prometheus all show the
 * same.
 */

import { OPERATION_CODES } from "@rookery/protocol/internal";
import type { Sizes } from "@rookery/storage";
import { MEASURES } from "../member/metrics/measures.ts";
import { Latency, type Stats, Summary } from "../member/metrics/stats.ts";
import { memoryGauges } from "./memory.ts";
import type { Report } from "./report.ts";
import { nodeCount, proposalSizes } from "./srvr.ts";
import { VERSION } from "./version.ts";
import { ZERO_COUNTERS, ZERO_LATENCIES, ZERO_SUMMARIES } from "./zero-metrics.ts";

/**
 * One metric under ZooKeeper's name. `key` distinguishes metrics with the same name, for example by the first name of a
 * path. A decimal value is printed with a point even when it is whole. `help` explains a counter to people.
 */
export type Metric = { readonly name: string; readonly key?: string; readonly help?: string } & (
  | { readonly kind: "text"; readonly value: string }
  | { readonly kind: "gauge" | "counter"; readonly value: number; readonly decimal?: true }
  | {
      readonly kind: "summary";
      readonly value: Counted;
      /**
       * `quantiles` is set where `mntr`, too, shows percentiles. `median` is set where only Prometheus gets the median.
       */
      readonly quantiles?: Quantiles;
      readonly median?: Quantiles;
    }
);

/** What a {@link Summary} shows. */
export type Counted = Pick<Summary, "average" | "min" | "max" | "count" | "sum">;

export interface Quantiles {
  /** Of everything since the last reset. */
  percentileMs(percent: number): number;
  /** Of the last minute or two; NaN if nothing was measured in that time. */
  recentMs(percent: number): number;
}

/** Everything that is measured, in the order in which `mntr` shows it. */
export function* metrics(report: Report): Generator<Metric> {
  const { stats } = report.member.base;
  yield { name: "version", kind: "text", value: VERSION };
  yield { name: "server_state", kind: "text", value: report.member.role.mode };
  if (report.member.base.options.ensemble !== undefined)
    yield { name: "peer_state", kind: "text", value: peerState(report) };
  for (const [name, value] of Object.entries(gauges(report)))
    yield DECIMAL.has(name) ? { name, kind: "gauge", value, decimal: true } : { name, kind: "gauge", value };
  for (const [name, value] of Object.entries(ensembleGauges(report))) yield { name, kind: "gauge", value };
  yield* quotaGauges(report);
  yield* measured(stats);
  for (const [name, value] of operationCounters(stats)) yield { name, kind: "counter", value, help: OPERATION_COUNT };
  for (const [key, value] of stats.quotaExceeded)
    yield { name: "quota_exceeded_error_per_namespace", key, kind: "counter", value };
  for (const [key, value] of stats.refusals)
    yield { name: "refusals", key, kind: "counter", value, help: "Refused requests and connections, by limit." };
  for (const [name, value] of Object.entries(summaries(report))) yield { name, kind: "summary", value };
  yield* summarySets(report);
  for (const name of ZERO_COUNTERS) yield { name, help: ALWAYS_ZERO, kind: "counter", value: 0 };
  for (const name of ZERO_SUMMARIES) yield { name, help: ALWAYS_ZERO, kind: "summary", value: NO_SUMMARY };
  for (const name of ZERO_LATENCIES)
    yield { name, help: ALWAYS_ZERO, kind: "summary", value: NO_LATENCY, quantiles: NO_LATENCY };
}

function* measured(stats: Stats): Generator<Metric> {
  for (const [kind, helps] of Object.entries(MEASURES)) {
    for (const [name, help] of Object.entries(helps)) {
      const value = stats.metrics[name as keyof Stats["metrics"]];
      if (typeof value === "number") yield { name, help, kind: kind === "gauge" ? kind : "counter", value };
      else if (!(value instanceof Latency)) yield { name, help, kind: "summary", value };
      else yield { name, help, kind: "summary", value, [kind === "median" ? kind : "quantiles"]: value };
    }
  }
}

/**
 * Summaries with a key: a top-level znode's name, or the id of another server. Source: ZooKeeper 3.9, ServerMetrics.
 */
function* summarySets({ member }: Report): Generator<Metric> {
  const { reads, writes } = member.base.insight;
  for (const [key, value] of reads) yield { name: "read_per_namespace", key, kind: "summary", value };
  for (const [key, value] of writes) yield { name: "write_per_namespace", key, kind: "summary", value };
  for (const [sid, { ack, queueSize, queueTime }] of member.base.stats.followers) {
    const key = `${sid}`;
    yield { name: "ack_latency", key, kind: "summary", value: ack, quantiles: ack };
    yield { name: "learner_handler_qp_size", key, kind: "summary", value: queueSize };
    yield { name: "learner_handler_qp_time_ms", key, kind: "summary", value: queueTime, quantiles: queueTime };
  }
}

const DECIMAL: ReadonlySet<string> = new Set(["avg_latency", "connection_drop_probability"]);

function gauges(report: Report): Record<string, number> {
  const { member, host, runtime } = report;
  const { stats, tree } = member.base;
  return {
    avg_latency: stats.latency.average,
    max_latency: Math.ceil(stats.latency.max),
    min_latency: Math.floor(stats.latency.min),
    num_alive_connections: member.connections.clients.size,
    outstanding_requests: member.connections.outstanding,
    uptime: runtime.wallMs() - member.base.startedMs,
    znode_count: nodeCount(report),
    watch_count: tree.watches.count,
    ephemerals_count: tree.ephemeralCount,
    approximate_data_size: tree.dataBytes,
    global_sessions: tree.sessions.size,
    local_sessions: member.sessions.localClock.size,
    open_file_descriptor_count: host.openFiles(),
    max_file_descriptor_count: host.maxFiles(),
    connection_drop_probability: member.handshakes.throttle?.dropped ?? 0,
    last_client_response_size: stats.responseBytesLast,
    max_client_response_size: stats.responseBytesMax,
    min_client_response_size: stats.responseBytesMin,
    outstanding_tls_handshake: report.outstandingHandshakes(),
    ...withoutCertificate(report),
    // ZooKeeper does not have these.
    serving: member.role.serving ? 1 : 0,
    leads: member.role.leading === undefined ? 0 : 1,
    fit: member.role.health.isHealthy ? 1 : 0,
    disk_low: member.base.engine.space === "ok" ? 0 : 1,
    format: member.base.tree.format ?? 0,
    state_cold_percent: member.base.coldShare.percent,
    behind_ms: Math.round(member.role.health.behindMs),
    flushing_ms: Math.round(member.role.health.flushingMs),
    max_sequence_counter: member.role.leading?.proposer.sequences.highest ?? 0,
    compacting: member.compactions.isRunning ? 1 : 0,
    ...report.threadGauges(),
    ...memoryGauges(member),
    ...diskOf(member.base.engine.sizes()),
    ...toleranceGauges(report),
    ...certificateGauges(report),
  };
}

function toleranceGauges({ member }: Report): Record<string, number> {
  const { tolerance } = member.resilience;
  if (tolerance === undefined) return {};
  const { failures, configured } = tolerance;
  return { failure_tolerance: failures, failure_tolerance_configured: configured };
}

function certificateGauges({ member, certificateExpiryMs, certificateRenewalMs }: Report): Record<string, number> {
  const { peers } = member.base;
  const expiryMs = Math.min(certificateExpiryMs(), peers?.certificateExpiryMs ?? Number.POSITIVE_INFINITY);
  const renewalMs = Math.min(certificateRenewalMs(), peers?.certificateRenewalMs ?? Number.POSITIVE_INFINITY);
  return {
    ...(Number.isFinite(expiryMs) && { certificate_expiry_timestamp_seconds: Math.floor(expiryMs / 1000) }),
    ...(Number.isFinite(renewalMs) && { certificate_renewal_timestamp_seconds: Math.floor(renewalMs / 1000) }),
  };
}

/**
 * Clients without a certificate, by whether they are on this machine. They are counted only where clients can show one.
 */
function withoutCertificate({ member }: Report) {
  let remote = 0;
  let local = 0;
  if (member.base.options.secureClientPort !== undefined || member.base.options.clientPortUnification) {
    for (const { transport } of member.connections.clients) {
      if (transport.identities !== undefined) continue;
      if (/^(127\.|::1$)/.test(transport.address)) local++;
      else remote++;
    }
  }
  return { non_mtls_remote_conn_count: remote, non_mtls_local_conn_count: local };
}

/** The disks to which the server writes, if its engine can measure them. */
function diskOf(sizes: Sizes): Record<string, number> {
  const { freeBytes, logFreeBytes = freeBytes, stateBytes, stateUsedBytes = stateBytes, logBytes, runs } = sizes;
  if (freeBytes === undefined || logFreeBytes === undefined) return {};
  return {
    disk_free_bytes: freeBytes,
    log_disk_free_bytes: logFreeBytes,
    state_file_bytes: stateBytes,
    state_used_bytes: stateUsedBytes,
    state_free_bytes: stateBytes - stateUsedBytes,
    log_bytes: logBytes,
    compaction_rows: sizes.compactedRows ?? 0,
    ...(runs && {
      state_runs: runs.count,
      state_run_bytes: runs.bytes,
      state_unswept_rows: runs.unsweptRows,
      state_sweep_debt_percent: Math.round(100 * runs.debt),
      state_commits_in_place: runs.isInUse ? 0 : 1,
    }),
  };
}

/** For example `leading - broadcast`. */
function peerState({ member }: Report): string {
  const { role, phase } = member.replication.role;
  return role === "looking" ? "looking" : `${role} - ${phase}`;
}

/**
 * The gauges that only a server of an ensemble has. Source: ZooKeeper 3.9, LeaderZooKeeperServer and
 * QuorumZooKeeperServer.
 */
function ensembleGauges(report: Report): Record<string, number> {
  const { member, runtime } = report;
  const { ensemble } = member.membership;
  if (ensemble === undefined) return {};
  const isNamed = (each: number) => ensemble.members.some(({ sid }) => sid === each);
  const voters = ensemble.members.filter(({ role }) => role === "participant").length;
  if (member.role.leading === undefined) return { quorum_size: voters };
  const learners = [...member.replication.core.learners.values()].filter(({ active }) => active);
  const [last, min, max] = proposalSizes(report);
  const level = learners.filter(({ needsSnapshot }) => !needsSnapshot);
  return {
    quorum_size: voters,
    learners: learners.length,
    synced_followers: level.filter(({ voter }) => voter).length,
    synced_non_voting_followers: level.filter(({ sid }) => !isNamed(sid)).length,
    synced_observers: level.filter(({ sid, voter }) => !voter && isNamed(sid)).length,
    pending_syncs: member.syncs.pending,
    leader_uptime: runtime.wallMs() - member.role.sinceMs,
    last_proposal_size: last,
    max_proposal_size: max,
    min_proposal_size: min,
  };
}

/** Sums over the quotas below each top-level znode. Source: ZooKeeper 3.9, QuotaMetricsUtils. */
function* quotaGauges({ member }: Report): Generator<Metric> {
  const sums = new Map<string, Map<string, number>>();
  for (const { path, countMax, bytesMax, count, bytes } of member.base.tree.quotas.report()) {
    const namespace = path.split("/", 2)[1] as string;
    const gauges = { count_limit: countMax, bytes_limit: bytesMax, count_usage: count, bytes_usage: bytes };
    for (const [gauge, value] of Object.entries(gauges)) {
      const name = `quota_${gauge}_per_namespace`;
      const byKey = sums.get(name) ?? new Map<string, number>();
      sums.set(name, byKey.set(namespace, (byKey.get(namespace) ?? 0) + value));
    }
  }
  for (const [name, byKey] of sums) {
    for (const [key, value] of byKey) yield { name, key, kind: "gauge", value };
  }
}

function* operationCounters(stats: Stats): Iterable<readonly [string, number]> {
  let total = stats.sessionsOpened + stats.sessionsClosed;
  const lines: [string, number][] = [
    ["op_count_create_session", stats.sessionsOpened],
    ["op_count_close_session", stats.sessionsClosed],
  ];
  for (const [name, opcodes] of OPCODES_COUNTED) {
    let count = 0;
    for (const opcode of opcodes) count += stats.requests[opcode] ?? 0;
    total += count;
    lines.push([`op_count_${name}`, count]);
  }
  yield ["op_count_total", total];
  yield* lines;
}

/** Summaries that the engine and the tree keep. */
function summaries({ member, includesStartup }: Report): Record<string, Counted> {
  const { tree, engine } = member.base;
  const { created, deleted, changed, children } = tree.watches.fired;
  return {
    dbinittime: includesStartup ? once(engine.recovery.elapsedMs) : NO_SUMMARY,
    startup_txns_loaded: includesStartup ? once(engine.recovery.replayEntries) : NO_SUMMARY,
    node_created_watch_count: created,
    node_deleted_watch_count: deleted,
    node_changed_watch_count: changed,
    node_children_watch_count: children,
  };
}

function once(value: number): Summary {
  const summary = new Summary();
  summary.add(value);
  return summary;
}

const ALWAYS_ZERO = "Always 0. Exported for compatibility with ZooKeeper.";
const OPERATION_COUNT = "Requests that this server has received, by operation.";
const NO_SUMMARY = new Summary();
const NO_LATENCY = new Latency();
/** Opcodes by the name of their counter, in the order of the names. */
const OPCODES_COUNTED: ReadonlyMap<string, readonly number[]> = new Map(
  [...new Set(OPERATION_CODES.flatMap(([{ counter }]) => counter ?? []))]
    .sort()
    .map((name) => [name, OPERATION_CODES.flatMap(([{ counter }, opcode]) => (counter === name ? opcode : []))]),
);
