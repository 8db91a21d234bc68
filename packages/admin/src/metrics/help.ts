/**
 * Explains metrics that are read from the member's parts. Counters bring their explanation with them. The rest have ZooKeeper's names for
 * parts that this server does not have, and are always 0.
 */
export const HELP: Readonly<Record<string, string>> = {
  ack_latency: "From sending an entry to a follower until that has it on its disk, in milliseconds, by server.",
  approximate_data_size: "Data of all znodes and their paths, in bytes.",
  avg_latency: "From a request to its reply, in milliseconds, since the start or the last reset.",
  behind_ms: "How long this server's data has been behind what the leader had committed, in milliseconds.",
  connection_drop_probability: "Share of new connections that the connection throttle refuses by chance.",
  max_sequence_counter:
    "On the leader: the highest sequence counter of the parents in use. At 2147483647, sequential creates are refused.",
  disk_low: "1 while writes are refused for want of room on the disk.",
  ephemerals_count: "Ephemeral znodes.",
  fit: "1 while the disk takes writes in time and the data follows the leader's.",
  flushing_ms: "How long the flush under way has taken, in milliseconds.",
  format: "The format that data and messages may have, by which releases know whether they can read them.",
  global_sessions: "Sessions of the whole ensemble.",
  leader_uptime: "How long this server has led, in milliseconds.",
  learner_handler_qp_size: "Entries in a message to a follower, by server.",
  learner_handler_qp_time_ms: "How long the newest entry waited to be sent to a follower, in milliseconds, by server.",
  leads: "1 while this server leads.",
  max_file_descriptor_count: "Files and connections that the system allows.",
  num_alive_connections: "Connections of clients.",
  open_file_descriptor_count: "Open files and connections.",
  outstanding_requests: "Requests that are not answered yet.",
  quorum_size: "Servers that vote.",
  serving: "1 while this server answers clients.",
  synced_followers: "Followers that are level with this leader.",
  takeover_behind_ms: "How long ago the copy last had all that ZooKeeper's server had applied, in milliseconds.",
  takeover_behind_transactions: "Transactions that ZooKeeper's server has applied and the copy has not.",
  takeover_digests_compared: "Transactions behind which the copy had ZooKeeper's digest.",
  takeover_following: "1 while there is a copy of ZooKeeper's server. 0 while its data is read.",
  uptime: "How long the server has run, in milliseconds.",
  watch_count: "Watches.",
  znode_count: "Znodes.",
};
