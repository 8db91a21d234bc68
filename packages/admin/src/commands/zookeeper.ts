/**
 * ZooKeeper's commands, with its fields. Source: Apache ZooKeeper 3.9.5, asked over HTTP; `tools/interop/admin`
 * compares them.
 */
import type { AdminApi, ConfigurationFacts, ConnectionFacts, LearnerFacts, Sizes } from "@rookery/server";
import { valuesOf } from "@rookery/server/internal";
import { Decimal, type Json, type JsonObject, jsonOf, List, Pairs } from "../json.ts";
import { addressText, addressTexts, memberAt, multipleAddress } from "./addresses.ts";
import { type Answer, type Asked, type Command, queryCommand, Refusal, treeQuery } from "./command.ts";

export const ZOOKEEPER_COMMANDS: readonly Command[] = [
  { ...queryCommand(["connection_stat_reset", "crst"], resetConnections), changes: true },
  queryCommand(["configuration", "conf", "config"], configuration),
  queryCommand(["connections", "cons"], ({ api }) => connections(api, connection)),
  queryCommand(["dirs"], dirs),
  treeQuery(["dump"], dump),
  { ...queryCommand(["environment", "env", "envi"], environment), whileServing: false },
  { ...queryCommand(["get_trace_mask", "gtmk"], ({ api }) => ({ tracemask: api.traceMask })), whileServing: false },
  queryCommand(["hash"], hash),
  queryCommand(["initial_configuration", "icfg"], ({ options }) => ({
    initial_configuration: options.initialConfiguration,
  })),
  queryCommand(["is_read_only", "isro"], ({ api }) => ({ read_only: api.server().readOnly })),
  queryCommand(["last_snapshot", "lsnp"], lastSnapshot),
  queryCommand(["leader", "lead"], leader),
  // The metrics matter most while no client is served.
  { ...queryCommand(["monitor", "mntr"], monitor), whileServing: false },
  { ...queryCommand(["observer_connection_stat_reset", "orst"], () => ({})), changes: true },
  queryCommand(["observers", "obsr"], observers),
  queryCommand(["ruok"], () => ({})),
  queryCommand(["server_stats", "srvr"], ({ api }) => serverStats(api)),
  { ...queryCommand(["set_trace_mask", "stmk"], setTraceMask), whileServing: false, changes: true },
  { ...queryCommand(["stat_reset", "srst"], resetStatistics), changes: true },
  queryCommand(["stats", "stat"], ({ api }) => ({ ...serverStats(api), ...connections(api, briefConnection) })),
  { ...queryCommand(["system_properties", "sysp"], systemProperties), whileServing: false },
  queryCommand(["voting_view"], votingView),
  treeQuery(["watches", "wchc"], watches),
  treeQuery(["watches_by_path", "wchp"], watchesByPath),
  queryCommand(["watch_summary", "wchs"], watchSummary),
  { ...queryCommand(["zabstate"], zabState), whileServing: false },
];

function resetConnections({ api }: Asked): Answer {
  api.resetConnections();
  return {};
}

function resetStatistics({ api }: Asked): Answer {
  api.resetStatistics();
  return {};
}

function configuration({ api }: Asked): Answer {
  const facts = api.configuration();
  return {
    client_port: facts.clientPort,
    data_dir: facts.dataFolder,
    data_log_dir: facts.logFolder,
    tick_time: facts.tickTimeMs,
    max_client_cnxns: facts.maxClientConnections,
    min_session_timeout: facts.minSessionTimeoutMs,
    max_session_timeout: facts.maxSessionTimeoutMs,
    server_id: facts.serverId,
    client_port_listen_backlog: facts.listenBacklog,
  };
}

function connections(api: AdminApi, toJson: (facts: ConnectionFacts) => JsonObject): JsonObject {
  return {
    connections: new List(mapped(api.connections(), toJson, ({ secure }) => !secure)),
    secure_connections: new List(mapped(api.connections(), toJson, ({ secure }) => secure)),
  };
}

function briefConnection({ address, port, interest, outstanding, received, sent }: ConnectionFacts): JsonObject {
  return {
    remote_socket_address: addressText(address, port),
    interest_ops: interest,
    outstanding_requests: outstanding,
    packets_received: received,
    packets_sent: sent,
  };
}

function connection(facts: ConnectionFacts): JsonObject {
  const { session, openedMs } = facts;
  if (session === undefined) return briefConnection(facts);
  return {
    ...briefConnection(facts),
    session_id: session.id,
    last_operation: session.lastOperation,
    established: openedMs,
    session_timeout: session.timeoutMs,
    last_cxid: session.lastXid,
    last_zxid: session.lastZxid,
    last_response_time: Math.floor(session.lastResponseMs),
    last_latency: Math.floor(session.lastLatencyMs),
    min_latency: Math.floor(session.minLatencyMs),
    avg_latency: Math.floor(session.averageLatencyMs),
    max_latency: Math.floor(session.maxLatencyMs),
  };
}

function dirs({ api }: Asked): Answer {
  const { stateBytes, logBytes } = api.server();
  return { datadir_size: stateBytes, logdir_size: logBytes };
}

function dump({ api }: Asked): Answer {
  return {
    expiry_time_to_session_ids: new Pairs(mapped(api.expiries(), ([atMs, ids]) => [`${atMs}`, ids] as const)),
    session_id_to_ephemeral_paths: new Pairs(
      mapped(
        api.sessions(),
        ({ id, ephemerals }) => [`${id}`, new List(ephemerals)] as const,
        ({ ephemerals }) => ephemerals.size > 0,
      ),
    ),
  };
}

function environment({ api }: Asked): Answer {
  return Object.fromEntries(api.environment());
}

function hash({ api }: Asked): Answer {
  const digests = mapped(api.digests(), ({ zxid, digest }) => ({ zxid, digest, digestVersion: DIGEST_VERSION }));
  return { digests: new List(digests) };
}

/** The version of the way in which a digest is made. Source: ZooKeeper 3.9, DigestCalculator. */
const DIGEST_VERSION = 2;

/** A state commit is Rookery's equivalent of ZooKeeper's snapshot. The time is in seconds. */
function lastSnapshot({ api }: Asked): Answer {
  const { zxid, atMs } = api.lastSnapshot();
  return { zxid: zxid.toString(16), timestamp: Math.floor(atMs / 1000) };
}

function leader({ api }: Asked): Answer {
  const { ensemble } = api.configuration();
  const { leader, mode } = api.server();
  if (ensemble === undefined || leader === undefined) return new Refusal("server is not initialized");
  const member = memberAt(ensemble, leader);
  return { is_leader: mode === "leader", leader_id: member?.id ?? leader, leader_ip: member?.host ?? "" };
}

function monitor({ api }: Asked): Answer {
  const answer: { [key: string]: Json } = {};
  for (const metric of api.metrics()) {
    for (const [key, value] of valuesOf(metric)) answer[key] = jsonOf(value);
  }
  return answer;
}

function observers({ api }: Asked): Answer {
  const facts = [...api.learners()].filter(({ voter }) => !voter);
  const configuration = api.configuration();
  return {
    synced_observers: facts.filter(({ synced }) => synced).length,
    observers: facts.map((learner) => observer(learner, configuration)),
  };
}

/** ZooKeeper also counts the packets of each observer. Those fields are missing here. */
function observer({ sid, behind, lastZxid }: LearnerFacts, { ensemble }: ConfigurationFacts): JsonObject {
  const member = ensemble === undefined ? undefined : memberAt(ensemble, sid);
  return {
    remote_socket_address: member === undefined ? "" : addressText(member.host, member.peerPort),
    sid: member?.id ?? sid,
    queued_packets: behind,
    last_zxid: lastZxid,
  };
}

function serverStats(api: AdminApi): JsonObject {
  const facts = api.server();
  const response = sizes(facts.responseBytes);
  return {
    version: facts.version,
    read_only: facts.readOnly,
    server_stats: {
      packets_sent: facts.packetsSent,
      packets_received: facts.packetsReceived,
      fsync_threshold_exceed_count: facts.slowFlushes,
      client_response_stats: response,
      data_dir_size: facts.stateBytes,
      log_dir_size: facts.logBytes,
      provider_null: false,
      last_processed_zxid: facts.zxid,
      outstanding_requests: facts.outstanding,
      server_state: facts.mode,
      avg_latency: new Decimal(facts.latencyMs.average),
      max_latency: Math.ceil(facts.latencyMs.max),
      min_latency: Math.floor(facts.latencyMs.min),
      num_alive_client_connections: facts.connections,
      uptime: facts.uptimeMs,
      auth_failed_count: facts.authFailures,
      non_mtlsremote_conn_count: 0,
      non_mtlslocal_conn_count: 0,
    },
    client_response: response,
    ...(facts.proposalBytes === undefined ? {} : { proposal_stats: sizes(facts.proposalBytes) }),
    node_count: facts.znodes,
  };
}

function sizes({ last, min, max }: Sizes): JsonObject {
  return { last_buffer_size: last, min_buffer_size: min, max_buffer_size: max };
}

function setTraceMask({ api, query }: Asked): Answer {
  const given = query.get("traceMask");
  if (given === null) return new Refusal("setTraceMask requires long traceMask argument");
  if (!/^[+-]?\d{1,19}$/.test(given) || BigInt.asIntN(64, BigInt(given)) !== BigInt(given))
    return new Refusal(`setTraceMask requires long traceMask argument, got ${given}`);
  api.traceMask = BigInt(given);
  return { tracemask: api.traceMask };
}

/** Uses Java's property names where they have a meaning here, because scripts look for those. */
function systemProperties({ api }: Asked): Answer {
  return Object.fromEntries(api.environment().filter(([key]) => /^(java|os|user)\./.test(key)));
}

function votingView({ api }: Asked): Answer {
  const { ensemble } = api.configuration();
  const voters = (ensemble?.members ?? []).filter(({ role }) => role === "participant");
  const view = voters.map((member): readonly [string, Json] => [
    `${member.id ?? member.sid}`,
    {
      server_addresses: addressTexts(member, "peerPort"),
      election_addresses: addressTexts(member, "electionPort"),
      client_address: clientAddress(member.clientHost, member.clientPort),
      learner_type: member.role,
    },
  ]);
  return { current_config: Object.fromEntries(view) };
}

function clientAddress(host: string | undefined, port: number | undefined): string {
  return port === undefined ? "" : addressText(host ?? "0.0.0.0", port);
}

function watches({ api }: Asked): Answer {
  return {
    session_id_to_watched_paths: new Pairs(mapped(api.watchers(), ([id, paths]) => [`${id}`, paths] as const)),
  };
}

function watchesByPath({ api }: Asked): Answer {
  return {
    path_to_session_ids: new Pairs(mapped(api.watchedPaths(), ([path, ids]) => [path, new List(ids)] as const)),
  };
}

function watchSummary({ api }: Asked): Answer {
  const { watchers, paths, total } = api.watchSummary();
  return { num_connections: watchers, num_paths: paths, num_total_watches: total };
}

function zabState({ api }: Asked): Answer {
  const { ensemble, clientPort } = api.configuration();
  const facts = api.server();
  const self = ensemble === undefined ? undefined : memberAt(ensemble, facts.sid);
  if (self === undefined) return { voting: false, zabstate: "" };
  return {
    myid: self.id ?? self.sid,
    is_leader: facts.mode === "leader",
    quorum_address: multipleAddress(self, "peerPort"),
    election_address: multipleAddress(self, "electionPort"),
    client_address: addressText(self.clientHost ?? "0.0.0.0", self.clientPort ?? clientPort),
    voting: self.role === "participant",
    last_zxid: `0x${facts.zxid.toString(16)}`,
    zab_epoch: facts.zxid >> 32n,
    zab_counter: facts.zxid & 0xffffffffn,
    zabstate: facts.phase ?? "",
  };
}

function* mapped<T, R>(items: Iterable<T>, map: (item: T) => R, where: (item: T) => boolean = all): Generator<R> {
  for (const item of items) {
    if (where(item)) yield map(item);
  }
}

function all(): boolean {
  return true;
}
