/**
 * What a member counts and measures, by kind. Each line has the name that `mntr`, the admin port and Prometheus show,
 * and its explanation. A new line is all that a new counter needs: `Stats.metrics` then has it, and `srst` resets it.
 * Source of the names: ZooKeeper, ServerMetrics.
 */
export const MEASURES = {
  /** Counters that reports show as gauges, as ZooKeeper does. */
  gauge: {
    packets_received: "Requests.",
    packets_sent: "Replies and events.",
    auth_failed_count: "Authentications that were refused.",
    slow_flush_count: "Flushes of the log that took longer than fsync.warningthresholdms.",
    disks_replaced: "Servers whose lost disk was replaced by another one.",
  },
  counter: {
    snapshot_error_count: "Snapshots for the admin port that failed.",
    insecure_admin_count: "Connections without TLS to an admin port with admin.portUnification.",
    snapshot_rate_limited_count: "Snapshots for the admin port that were asked for too soon after another.",
    restore_error_count: "Restores over the admin port that failed.",
    restore_rate_limited_count: "Restores over the admin port that came too soon after another.",
    commit_count: "Transactions that this server committed as the leader.",
    learner_commit_received_count: "Transactions that the leader reported to this server as committed.",
    learner_proposal_received_count: "Entries that came from a leader.",
    proposal_count: "Transactions that this server proposed as the leader.",
    looking_count: "Elections that this server took part in.",
    diff_count: "Servers that this leader brought in line with entries.",
    snap_count: "Servers that this leader brought in line with a snapshot.",
    connection_request_count: "Sessions that were asked for, new or old.",
    connection_rejected: "Connections refused because maxClientCnxns, maxCnxns or the connection throttle was reached.",
    connection_drop_count: "Connections that the server closed.",
    connection_revalidate_count: "Clients that came back with a session.",
    revalidate_count: "Sessions that came back to another server, which asked this leader whether they live.",
    cnxn_closed_without_zk_server_running: "Connections closed because this server had no leader, or lagged.",
    bytes_received_count: "Bytes of requests.",
    response_bytes: "Bytes of replies, without their length prefixes.",
    watch_bytes: "Bytes of events, without their length prefixes.",
    sessionless_connections_expired: "Connections closed because they opened no session in time.",
    stale_sessions_expired: "Sessions that ended because nothing was heard of their clients.",
    throttled_ops: "Requests refused because of a limit or a full disk.",
    request_throttle_wait_count: "Requests that the request throttle let wait.",
    stale_requests: "Requests that were handled although their client may have given up.",
    stale_requests_dropped: "Requests dropped because their client was gone or had given up.",
    large_requests_rejected: "Connections closed because large requests held more than largeRequestMaxBytes.",
    digest_mismatches_count: "Times in which the state was not the leader's.",
    ensemble_auth_success: "Clients that named this ensemble as the one they mean.",
    ensemble_auth_fail: "Clients that named another ensemble.",
    ensemble_auth_skip: "Clients whose ensemble name was empty, or was not checked.",
    unsuccessful_handshake: "TLS connections whose handshake failed.",
    tls_handshake_exceeded: "Connections closed because too many TLS handshakes were under way.",
    ttl_node_created_count: "TTL znodes that were created.",
    ttl_node_deleted_count: "TTL znodes that this leader deleted.",
  },
  /** Count, sum, minimum and maximum. */
  summary: {
    sync_processor_batch_size: "Transactions that were applied in one run.",
    sync_processor_queue_size: "Entries that were not durable yet, at the end of each flush of the log.",
    inflight_snap_count: "Snapshots that this leader was sending, each time it began one.",
    inflight_diff_count: "Servers that were joining this leader, each time it began to send one the entries it lacked.",
    compaction_time: "How long a compaction of the state's file took, in milliseconds.",
    restore_time: "How long a restore over the admin port took, in milliseconds.",
    follower_sync_time: "From finding a leader to serving clients as its follower, in milliseconds.",
    observer_sync_time: "From finding a leader to serving clients as its observer, in milliseconds.",
    election_time: "How long this server was without a leader, in milliseconds.",
    unavailable_time: "How long this server was without a leader, in milliseconds.",
    leader_unavailable_time: "How long this server was without a leader before it led, in milliseconds.",
    connection_token_deficit: "Tokens that the connection throttle lacked, at each new connection.",
  },
  /** Summaries of which Prometheus gets the median, too. */
  median: {
    fsynctime: "How long the log took to make writes durable, in milliseconds.",
    snapshottime: "How long a state commit took, in milliseconds. It stands for a snapshot of ZooKeeper's.",
  },
  /** Summaries with percentiles. */
  latency: {
    readlatency: "From a read to its reply, in milliseconds.",
    updatelatency: "From a write to its reply, in milliseconds.",
    proposal_latency: "From a proposal to its application on the leader, in milliseconds.",
    propagation_latency:
      "From the leader's decision to its application here, in milliseconds. Clocks must agree for it to mean something.",
    quorum_ack_latency:
      "On the leader, from sending an entry to announcing its commit, in milliseconds. A sample of the entries.",
    proposal_ack_creation_latency:
      "On a follower, from receiving an entry to acknowledging it, in milliseconds. A sample of the entries.",
    commit_propagation_latency:
      "On a follower, from receiving an entry to learning of its commit, in milliseconds. A sample of the entries.",
    sync_processor_queue_flush_time_ms: "Like fsynctime, with percentiles.",
    jvm_pause_time_ms: "Times in which the process was paused, in milliseconds.",
    request_throttle_queue_time_ms: "How long requests waited in the request throttle, in milliseconds.",
  },
} as const;
