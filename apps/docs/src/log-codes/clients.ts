/** Messages about refused writes and clients, certificates and the audit log. */
import type { Topic } from "./topic.ts";

export const CLIENTS: readonly Topic[] = [
  {
    heading: "Writes are refused or slow",
    messages: [
      {
        code: "WRITES_SUSPENDED",
        text: "out of disk space",
        meaning:
          "Free disk space is below `diskReserveBytes` (64 MiB). Writes fail with SYSTEMERROR, while deletes and reads still work.",
        action: "Delete znodes, or free disk space.",
      },
      {
        code: "LARGEST_SUBTREES",
        text: "deletes are still accepted",
        meaning: "The disk is full, and the line lists the largest subtrees.",
        action: "Delete the znodes that nobody needs.",
      },
      {
        code: "DISK_SPACE_CHANGED",
        text: "disk space in …: …",
        meaning: "The disk space level is `ok`, `low` or `none`.",
        action: "Free disk space, unless the level is `ok`.",
      },
      {
        code: "SAVED_SNAPSHOT_REMOVED",
        text: "removed an old snapshot to free disk space for the data",
        meaning: "The file was in `snapshots`, in the data directory.",
        action: "Free disk space, and keep snapshots on another disk.",
      },
      {
        code: "SAVED_SNAPSHOTS_UNREADABLE",
        text: "cannot check the snapshots directory",
        meaning: "The directory `snapshots` cannot be read.",
        action: "Correct the directory's owner and permissions.",
      },
      {
        code: "DISK_SPACE_UNKNOWN",
        text: "cannot read the free disk space of …",
        meaning: "The file system does not report its free space.",
        action: "Check the disk.",
      },
      {
        code: "COPY_SPACE_MISSING",
        text: "… has too little disk space to reserve a copy of the state",
        meaning:
          "A data directory of an earlier release is on btrfs without [space for a copy](capacity.md#disk-space). If the disk fills, deletes can fail too.",
        action: "Provide `neededBytes` of free space, and restart the server.",
      },
      {
        code: "RUN_WRITE_FAILED",
        text: "cannot write a sorted run",
        meaning: "No data is lost, but writes to a large tree are slower.",
        action: "Check the disk, its free inodes, and the limit of open files.",
      },
      {
        code: "LOG_FILE_VANISHED",
        text: "another program has removed …",
        meaning: "The server makes the file again.",
        action: "Exclude `log/` from cleanup jobs.",
      },
      {
        code: "LOG_SEGMENT_LOST",
        text: "another program has removed entries of the log at …",
        meaning: "Lagging followers need a snapshot.",
        action: "Exclude `log/` from cleanup jobs.",
      },
      {
        code: "COPY_ON_WRITE_DISK",
        text: "… is on a copy-on-write file system",
        meaning: "On btrfs or ZFS, the server refuses writes earlier when the disk fills up.",
        action: "Give the server its own disk.",
      },
      {
        code: "SERVER_UNHEALTHY",
        text: "this server is unhealthy and should not lead: …",
        meaning: "The server's disk is full, hung or slow.",
        action: "Repair the disk. Another server leads meanwhile.",
      },
      {
        code: "SLOW_FSYNC",
        text: "slow fsync delayed clients (fsync.warningthresholdms)",
        meaning: "A flush took longer than `fsync.warningthresholdms`.",
        action: "Use a faster disk, or give the transaction log its own disk with `dataLogDir`.",
      },
      {
        code: "LOG_MOVE_FAILED",
        text: "cannot move the log to …",
        meaning: "The transaction log cannot be moved to `dataLogDir`. The line has the cause.",
        action: "Fix the cause, and restart the server.",
      },
      {
        code: "MAIN_THREAD_SATURATED",
        text: "the main thread is saturated while cores are idle",
        meaning: "High CPU usage on one core limits the throughput.",
        action: "Set [`ioThreads`](capacity.md#cpu-cores-and-io-threads) to the value in the line.",
      },
      {
        code: "IO_THREADS_UNSUPPORTED",
        text: "ignoring ioThreads",
        meaning: "This Node cannot transfer sockets between threads, so the main thread serves them.",
        action: "Use Node 24.24 or newer, or remove the setting.",
      },
      {
        code: "PROCESS_PAUSED",
        text: "the process was paused and served no requests",
        meaning: "No request was answered for `pauseMs` milliseconds.",
        action: "Look for swapping, a paused machine, or too little CPU time.",
      },
      {
        code: "LOG_ENTRY_TOO_LARGE",
        text: "request rejected: too large for a log entry",
        meaning: "The request exceeds the maximum size of a log entry.",
        action: "Write smaller values.",
      },
      {
        code: "QUOTA_EXCEEDED",
        text: "a write was refused by a quota",
        meaning: "`enforceQuota` is on, and a hard limit is reached.",
        action: "Run `rookery shell listquota PATH`. Then delete znodes, or raise the quota.",
      },
      {
        code: "SEQUENCE_HALF_USED",
        text: "a parent znode has used more than half of its sequence numbers",
        meaning: "`path` has had over 2³⁰ children. `left` numbers remain.",
        action: "Stop the applications that use the parent, delete the parent, and create it again.",
      },
      {
        code: "SEQUENCE_EXHAUSTED",
        text: "sequential create rejected: the parent has no sequence numbers left",
        meaning: "`path` has had 2,147,483,647 children. Clients get BADARGUMENTS.",
        action: "Stop the applications that use the parent, delete the parent, and create it again.",
      },
      {
        code: "SOFT_QUOTA_EXCEEDED",
        text: "a soft quota is exceeded",
        meaning: "The write was applied nevertheless.",
        action: "Run `rookery shell listquota PATH` to see the quota and its use.",
      },
    ],
  },
  {
    heading: "Clients are refused",
    intro: "The most common cause is too many connections from one address.",
    messages: [
      {
        code: "CONNECTION_LIMIT_REACHED",
        text: "connection refused: … is reached",
        meaning: "One address has reached `maxClientCnxns`, or all clients together have reached `maxCnxns`.",
        action: "Find the client that leaks connections, or raise the limit.",
      },
      {
        code: "FILE_DESCRIPTORS_EXHAUSTED",
        text: "out of file descriptors",
        meaning: "The open file limit (`ulimit -n`) is reached, except for a reserve for storage.",
        action: "Raise `ulimit -n`.",
      },
      {
        code: "CLIENT_ACCEPT_FAILED",
        text: "cannot accept a connection on the client port",
        meaning: "The operating system cannot accept connections.",
        action: "Raise `ulimit -n`.",
      },
      {
        code: "REQUEST_TOO_LARGE",
        text: "a request is longer than jute.maxbuffer",
        meaning: "The server has closed the client's connection.",
        action: "Raise `jute.maxbuffer` on all servers and clients, or send smaller requests.",
      },
      {
        code: "CLIENT_LIMIT_REACHED",
        text: "a client has reached a limit: …",
        meaning: "A request or a connection was refused. `address`, `session` and `users` name the client.",
        action: "Fix that client, or raise [the limit](resource-limits.md).",
      },
      {
        code: "WATCH_HOLDER_EVICTED",
        text: "the memory for watches is exhausted: closed the connection that holds the most",
        meaning: "Another client needed [memory for a watch](capacity.md#watch-leaks). The session lives on.",
        action: "Fix the watch leak of the client that is named, or add memory.",
      },
      {
        code: "WATCHES_NOT_RESTORED",
        text: "ending a session whose watches could not be restored for a session timeout",
        meaning:
          "The client kept reconnecting, and its watches never fit into memory. Its ephemeral znodes are deleted.",
        action: "Fix the watch leak of the client that is named, or add memory.",
      },
      {
        code: "LIMITS_INVALID",
        text: "invalid run-time limits are ignored",
        meaning:
          "`/zookeeper/config/limits` was edited directly, or by a later release. Its valid entries still apply.",
        action:
          "Read `problems`. Any [change of the limits](limits.md#rate-limits-and-quotas-per-client) drops the invalid entries.",
      },
      {
        code: "REQUEST_STUCK",
        text: "connection closed: a request was not answered in time",
        meaning:
          "The request waited for a minute, and for two session timeouts. A disk hangs or is full, or Rookery has a bug.",
        action: "Check `rookery status`. If the servers are healthy, report the bug with the log.",
      },
      {
        code: "SLOW_CLIENT_CLOSED",
        text: "connection closed: …",
        meaning:
          "A client has read nothing for its session timeout while others needed the memory, or its events come faster than it reads them.",
        action: "Check that client and its network. The message names the limit.",
      },
      {
        code: "KERBEROS_RC4",
        text: "Kerberos uses RC4, which is weak",
        meaning: "The keytab has no other key, or `user` presented an RC4 ticket.",
        action: "Give `principal` AES keys, and export the keytab again.",
      },
      {
        text: "cannot authenticate to …",
        meaning:
          "This server got no Kerberos ticket for a peer, or the peer refused it. The rest of the line has the cause.",
        action: "Check the settings for [SASL between servers](authentication.md#sasl-between-servers).",
      },
      {
        code: "CLIENT_TLS_REJECTED",
        text: "rejected a client's TLS connection",
        meaning: "`reason` says what is wrong with the client's certificate.",
        action: "Check the certificate and the settings for [TLS](security.md#tls-and-mtls-for-clients).",
      },
      {
        code: "SASL_FAILED",
        text: "SASL authentication failed",
        meaning: "The name, password or ticket is wrong. `reason` says which.",
        action: "Correct the client's [credentials](authentication.md).",
      },
      {
        code: "AUTH_PROVIDER_FAILED",
        text: "an authentication provider failed",
        meaning: "Your provider threw an error, or took too long.",
        action: "Fix [the provider](authentication.md#custom-authentication-providers).",
      },
      {
        code: "CLIENT_WRONG_ENSEMBLE",
        text: "connection closed: the client expects another ensemble name",
        meaning: "The name that the client expects is not this ensemble's `ensembleAuthName`.",
        action: "Correct the client's connect string.",
      },
      {
        code: "FOUR_LETTER_WORD_FAILED",
        text: "a four-letter word failed",
        meaning: "Rookery has a bug.",
        action: "Report the bug.",
      },
    ],
  },
  {
    heading: "Certificates and ports",
    messages: [
      {
        code: "CERTIFICATE_EXPIRING",
        text: "this server's certificate …",
        meaning: "The certificate expires within 14 days, or has expired.",
        action: "Renew the certificate. With `client.certReload`, no restart is needed.",
      },
      {
        code: "CA_CERTIFICATE_EXPIRING",
        text: "a CA or trusted certificate …",
        meaning: "`subject` expires within 28 days, or has expired. `count` says how many do.",
        action: "Renew the certificate in the [trust store](security.md#trust-stores-and-ca-certificates).",
      },
      {
        code: "CRL_EXPIRING",
        text: "a CRL …",
        meaning: "A CRL in `file` expires within 14 days. After that, all certificates of its CA are refused.",
        action: "Fetch a new CRL.",
      },
      {
        text: "cannot determine whether … is revoked (ocsp)",
        meaning: "The OCSP responder gave no valid response, and there is no CRL to fall back on.",
        action: "Fix the responder, or configure [CRLs](security.md#certificate-revocation-crl-and-ocsp).",
      },
      {
        code: "CIPHER_SUITES_UNSUPPORTED",
        text: "ignoring cipher suites that Node's OpenSSL does not support",
        meaning: "The other suites of `ssl.ciphersuites` are in use.",
        action: "Correct or remove those in `suites`.",
      },
      {
        code: "CERTIFICATE_RELOAD_FAILED",
        text: "cannot reload the certificates",
        meaning: "The old certificates stay in use. `reason` says what is wrong with the new files.",
        action: "Correct the files.",
      },
      {
        code: "TRUST_STORE_MISSING",
        text: "…: set ssl.trustStore.location, or ssl.clientAuth=none",
        meaning: "Clients must present a certificate, but no CA is trusted.",
        action: "Configure a trust store, or set `ssl.clientAuth=none`.",
      },
      {
        code: "SECURE_PORT_CLOSED",
        text: "secureClientPort stays closed",
        meaning: "The settings name a TLS port but no key store, so the server serves only the plaintext port.",
        action: "Set `ssl.keyStore.location`, or remove `secureClientPort`.",
      },
      {
        code: "PEER_PORT_EXPOSED",
        text: "the peer port is on a public address without authentication",
        meaning: "The peer port requires neither a certificate nor SASL authentication.",
        action: "Enable [TLS between servers](security.md#tls-between-servers).",
      },
      {
        code: "HTTP_TLS_REJECTED",
        text: "rejected a TLS connection to the admin or metrics port",
        meaning: "`reason` says what is wrong with the caller's certificate.",
        action: "Present a certificate that the trust store accepts, or none.",
      },
      {
        code: "HTTP_PORT_UNAVAILABLE",
        text: "cannot bind port … (…); continuing without it",
        meaning: "The admin port or the metrics port is in use.",
        action: "Choose another port with `admin.serverPort` or `metricsProvider.httpPort`.",
      },
    ],
  },
  {
    heading: "The audit log",
    messages: [
      {
        code: "LOG_ROTATION_FAILED",
        text: "cannot rotate the log file",
        meaning:
          "There is no disk space for a copy of `rotatedLogFile`, or `error` has another cause. No line is lost.",
        action: "Free disk space. The server retries every 10 s.",
      },
      {
        code: "AUDIT_WRITE_FAILED",
        text: "cannot write the audit log",
        meaning:
          "The audit log's disk is full, or the new file belongs to another user. The server buffers up to 8 MiB of lines.",
        action: "Free disk space, or correct `create` in logrotate's rule.",
      },
      {
        code: "AUDIT_LOG_OVERFLOW",
        text: "the audit log's destination is too slow",
        meaning: "The disk or the reader of standard error is slow. Lost lines are counted.",
        action: "Use a faster disk.",
      },
      {
        code: "AUDIT_LINES_DROPPED",
        text: "audit log lines were dropped",
        meaning: "`lost` is the number of dropped lines. The audit log continues.",
        action: "No action is needed.",
      },
    ],
  },
];
