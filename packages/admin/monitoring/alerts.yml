# Alerts for Prometheus: name this file in rule_files. They expect the scrape job to be called rookery.
# Checked by `promtool check rules` and, with alerts.test.yml, by `promtool test rules`.
groups:
  - name: rookery
    rules:
      - alert: RookeryServerDown
        expr: up{job="rookery"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          action: "Check that the process is running, and read the end of its log. The ensemble keeps working while a majority of its voters is up."

      - alert: RookeryNoLeader
        expr: sum by (job) (leads{job="rookery"}) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "No server leads, so nothing can be written"
          action: "Request /readyz?verbose from each server. The answer names the servers that it cannot reach."

      # A server that misses some of its peers may see too low a tolerance, but none sees too high a one.
      - alert: RookeryFailureToleranceLow
        expr: max by (job) (failure_tolerance{job="rookery"}) < min by (job) (failure_tolerance_configured{job="rookery"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The ensemble survives fewer failures than it should: {{ $value }}"
          action: "Run rookery status on each server, which names the broken link or the server that is not ready. Stop no server until the tolerance is back."

      - alert: RookeryCertificateExpiring
        expr: certificate_renewal_timestamp_seconds{job="rookery"} < time()
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A certificate or CRL of {{ $labels.instance }} expires soon, or has expired"
          action: "Renew the certificate, its CA or the CRL that the server's log names. Then restart the server, unless it reloads its certificates."

      - alert: RookeryNotServing
        expr: serving{job="rookery"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} runs and does not answer clients"
          action: "Request /readyz?verbose from the server to see the reason."

      - alert: RookeryDiskSlow
        expr: increase(slow_flush_count{job="rookery"}[5m]) > 0 or flushing_ms{job="rookery"} > 1000
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} takes long to make writes durable"
          action: "Look for other programs that use the disk. dataLogDir gives the transaction log its own disk."

      - alert: RookeryDiskFull
        expr: disk_low{job="rookery"} == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses writes: its disk is nearly full, or a file of its state is lost"
          action: "rookery status reports which. After STATE_FILE_LOST, follow the advice in the log, since a restart can lose the data. Otherwise free disk space, or delete znodes: the server's log names the largest subtrees."

      # The log grows up to its limit and gives way when the disk fills, so its space counts as free.
      - alert: RookeryDiskFilling
        # One large load bends the trend of six hours, too. It has left the shorter window before the alert would fire.
        expr: predict_linear((disk_free_bytes{job="rookery"} + log_bytes{job="rookery"})[6h:1m], 86400) < 0 and predict_linear((disk_free_bytes{job="rookery"} + log_bytes{job="rookery"})[20m:1m], 86400) < 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day"
          action: "If state_used_bytes grows too, look for leaking znodes. Otherwise another program is filling the disk."

      # With one disk both metrics are equal, and RookeryDiskFilling covers it.
      - alert: RookeryLogDiskFilling
        expr: predict_linear((log_disk_free_bytes{job="rookery"} + log_bytes{job="rookery"})[6h:1m], 86400) < 0 and predict_linear((log_disk_free_bytes{job="rookery"} + log_bytes{job="rookery"})[20m:1m], 86400) < 0 and log_disk_free_bytes{job="rookery"} != disk_free_bytes{job="rookery"}
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The log disk of {{ $labels.instance }} will be full within a day"
          action: "The log's own growth does not count. Find the other program that writes to the disk of dataLogDir."

      - alert: RookeryWatchMemoryHigh
        expr: watch_memory_bytes{job="rookery"} > 0.8 * watch_memory_bytes_max{job="rookery"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will soon refuse watches"
          action: "/commands/watches_by_path shows who watches what. Fix a client that leaks watches, or add memory."

      # The clients of a failed server move to the others. A path that they share with others costs less than this assumes.
      - alert: RookeryNoFailoverHeadroom
        expr: >-
          label_replace(sum by (job) (watch_memory_bytes{job="rookery"})
            > 0.85 * (sum by (job) (watch_memory_bytes_max{job="rookery"}) - max by (job) (watch_memory_bytes_max{job="rookery"}) > 0),
            "resource", "watch memory", "", "")
          or label_replace(sum by (job) (open_file_descriptor_count{job="rookery"})
            > 0.85 * (sum by (job) (max_file_descriptor_count{job="rookery"}) - max by (job) (max_file_descriptor_count{job="rookery"}) > 0),
            "resource", "file descriptors", "", "")
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "If one server fails, the others may run out of {{ $labels.resource }}"
          action: "Raise that limit on all servers, or add an observer, before the next restart."

      # A counter appears with its first refusal, which increase() would miss.
      - alert: RookeryClientsRefused
        expr: >-
          increase(refusals{job="rookery",key=~"watchBytesMax|watchEviction|watchLockout|longReplyBytesMax|multiReadBytes|unreadBytesMax|outputBytesMax"}[5m]) > 0
          or (refusals{job="rookery",key=~"watchBytesMax|watchEviction|watchLockout|longReplyBytesMax|multiReadBytes|unreadBytesMax|outputBytesMax"} > 0
            unless last_over_time(refusals{job="rookery"}[1h] offset 5m))
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses or disconnects clients at a memory limit: {{ $labels.key }}"
          action: "Its log names the clients. Fix one that leaks watches or does not read its replies, or add memory."

      - alert: RookeryMemoryHigh
        expr: process_memory_bytes{job="rookery"} > 0.9 * process_memory_bytes_max{job="rookery"} or heap_memory_bytes{job="rookery"} > 0.85 * heap_memory_bytes_max{job="rookery"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is close to its memory limit"
          action: "The console's Capacity page shows memory by consumer. Lower that consumer's limit, or add memory."

      - alert: RookeryUnreadRepliesHigh
        expr: unread_memory_bytes{job="rookery"} > 0.5 * unread_memory_bytes_max{job="rookery"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Clients of {{ $labels.instance }} do not read their replies, and may soon be disconnected"
          action: "/commands/connections shows the clients. Look for a stalled client or a slow network."

      # A compaction begins when three quarters of the file are free.
      - alert: RookeryStateNotCompacted
        expr: state_free_bytes{job="rookery"} > 4 * state_used_bytes{job="rookery"} and state_free_bytes{job="rookery"} > 2^30
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Most of the state file of {{ $labels.instance }} is free pages"
          action: "Run rookery compact, which reports why it fails. A compaction needs disk space for a copy of the data."

      - alert: RookerySequenceCounterHigh
        expr: max_sequence_counter{job="rookery"} > 2^30
        labels: { severity: warning }
        annotations:
          summary: "A parent znode has used half of its sequence numbers"
          action: "The leader's log names the parent. Delete it and create it again before the counter reaches 2147483647."

      - alert: RookeryBehind
        expr: behind_ms{job="rookery"} > 10000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is behind the leader"
          action: "The server's clients read stale data. Check its disk and its CPU usage."

      - alert: RookeryWritesSlow
        expr: rate(updatelatency_sum{job="rookery"}[5m]) / rate(updatelatency_count{job="rookery"}[5m]) > 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A write takes {{ $value | humanize }} ms on {{ $labels.instance }}"
          action: "Compare fsynctime with ack_latency, to tell a slow disk from a slow network between the servers."

      - alert: RookeryStoodStill
        expr: increase(jvm_pause_time_ms_sum{job="rookery"}[5m]) > 3000
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} was paused for {{ $value | humanize }} ms within five minutes"
          action: "Look for swapping, a paused machine, or too little CPU time."

      - alert: RookeryManyElections
        expr: increase(looking_count{job="rookery"}[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has sought a leader {{ $value | humanize }} times in a quarter of an hour"
          action: "Look at the network between the servers, and for servers that were paused."

      - alert: RookeryConnectionsRefused
        expr: increase(connection_rejected{job="rookery"}[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has refused connections"
          action: "Its log names the limit: maxClientCnxns, maxCnxns or connection_throttle_tokens."

      - alert: RookeryFilesRunOut
        expr: open_file_descriptor_count{job="rookery"} / max_file_descriptor_count{job="rookery"} > 0.85
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has nearly as many files and connections open as it may"
          action: "Raise ulimit -n, or LimitNOFILE= of the systemd unit."

      # Only for ensembles on which a backup has run, even if it failed. The Helm chart sets its own limit.
      - alert: RookeryBackupOld
        expr: time() - (max by (job) (last_backup_timestamp_seconds{job="rookery"}) > 0) > 26 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "No backup of {{ $labels.job }} has succeeded recently"
          action: "Read the output of rookery backup. In Kubernetes: kubectl logs POD -c backup."

      # Another server's next backup may still close the gap, and this server's next one finds that out.
      - alert: RookeryBackupGap
        expr: time() - max by (job) (last_backup_gap_timestamp_seconds{job="rookery"}) < 24 * 3600
        for: 25m
        labels: { severity: warning }
        annotations:
          summary: "The backups of {{ $labels.job }} cannot restore some points in time of the last day"
          action: "rookery verify lists the gaps. Back up more often, or raise logBytesMax and give the log its disk space."
