# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  # One server of three is down.
  - interval: 15s
    input_series:
      - { series: 'up{job="rookery",instance="1"}', values: "1x20" }
      - { series: 'up{job="rookery",instance="3"}', values: "1x3 0x20" }
      - { series: 'leads{job="rookery",instance="1"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 1m, alertname: RookeryServerDown }
      - eval_time: 3m
        alertname: RookeryServerDown
        exp_alerts:
          - exp_labels: { severity: critical, job: rookery, instance: "3" }
            exp_annotations:
              summary: "3 does not answer"
              action: "Check that the process is running, and read the end of its log. The ensemble keeps working while a majority of its voters is up."
      - { eval_time: 3m, alertname: RookeryNoLeader }
  # The others are down: the last one has no quorum.
  - interval: 15s
    input_series:
      - { series: 'leads{job="rookery",instance="1"}', values: "1x3 0x20" }
      - { series: 'serving{job="rookery",instance="1"}', values: "1x3 0x20" }
    alert_rule_test:
      - { eval_time: 45s, alertname: RookeryNoLeader }
      - eval_time: 3m
        alertname: RookeryNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: rookery }
            exp_annotations:
              summary: "No server leads, so nothing can be written"
              action: "Request /readyz?verbose from each server. The answer names the servers that it cannot reach."
      - eval_time: 3m
        alertname: RookeryNotServing
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "1 runs and does not answer clients"
              action: "Request /readyz?verbose from the server to see the reason."
  # A restart takes two minutes. Later, a link between two followers breaks permanently.
  - interval: 1m
    input_series:
      - { series: 'failure_tolerance{job="rookery",instance="1"}', values: "1 0 0 1x12 0x20" }
      - { series: 'failure_tolerance{job="rookery",instance="2"}', values: "0x40" }
      - { series: 'failure_tolerance_configured{job="rookery",instance="1"}', values: "1x40" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RookeryFailureToleranceLow }
      - { eval_time: 14m, alertname: RookeryFailureToleranceLow }
      - eval_time: 30m
        alertname: RookeryFailureToleranceLow
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery }
            exp_annotations:
              summary: "The ensemble survives fewer failures than it should: 0"
              action: "Run rookery status on each server, which names the broken link or the server that is not ready. Stop no server until the tolerance is back."
  # A certificate lives for a day, and nobody renews it.
  - interval: 1m
    input_series:
      - { series: 'certificate_expiry_timestamp_seconds{job="rookery",instance="1"}', values: "86400x1300" }
      - { series: 'certificate_renewal_timestamp_seconds{job="rookery",instance="1"}', values: "72000x1300" }
    alert_rule_test:
      - { eval_time: 19h, alertname: RookeryCertificateExpiring }
      - eval_time: 21h
        alertname: RookeryCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "A certificate or CRL of 1 expires soon, or has expired"
              action: "Renew the certificate, its CA or the CRL that the server's log names. Then restart the server, unless it reloads its certificates."
  # A disk becomes slow.
  - interval: 15s
    input_series:
      - { series: 'slow_flush_count{job="rookery",instance="1"}', values: "0x8 1 2 3 3x20" }
    alert_rule_test:
      - { eval_time: 1m, alertname: RookeryDiskSlow }
      - eval_time: 3m
        alertname: RookeryDiskSlow
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "The disk of 1 takes long to make writes durable"
              action: "Look for other programs that use the disk. dataLogDir gives the transaction log its own disk."
  # One server was backed up in the first second, and the other never.
  - interval: 4m
    input_series:
      - { series: 'last_backup_timestamp_seconds{job="rookery",instance="1"}', values: "0x5 1x420" }
      - { series: 'last_backup_timestamp_seconds{job="rookery",instance="2"}', values: "0x425" }
    alert_rule_test:
      - { eval_time: 25h, alertname: RookeryBackupOld }
      - eval_time: 27h
        alertname: RookeryBackupOld
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery }
            exp_annotations:
              summary: "No backup of rookery has succeeded recently"
              action: "Read the output of rookery backup. In Kubernetes: kubectl logs POD -c backup."
  # After two days, one backup finds a gap that is closed 20 minutes later. Two hours later a gap stays.
  - interval: 4m
    input_series:
      - {
          series: 'last_backup_gap_timestamp_seconds{job="rookery",instance="1"}',
          values: "0x719 172800x4 0x24 180000x400",
        }
      - { series: 'last_backup_gap_timestamp_seconds{job="rookery",instance="2"}', values: "0x1150" }
    alert_rule_test:
      - { eval_time: 47h, alertname: RookeryBackupGap }
      - { eval_time: 48h19m, alertname: RookeryBackupGap }
      - { eval_time: 48h30m, alertname: RookeryBackupGap }
      - eval_time: 50h30m
        alertname: RookeryBackupGap
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery }
            exp_annotations:
              summary: "The backups of rookery cannot restore some points in time of the last day"
              action: "rookery verify lists the gaps. Back up more often, or raise logBytesMax and give the log its disk space."
      - { eval_time: 75h, alertname: RookeryBackupGap }
  # Znodes leak on server 1. On server 2 only the log grows. Server 3 is new, and gets one load of 300 MB.
  - interval: 1m
    input_series:
      - { series: 'disk_free_bytes{job="rookery",instance="1"}', values: "1000-1x60" }
      - { series: 'log_bytes{job="rookery",instance="1"}', values: "100x60" }
      - { series: 'disk_free_bytes{job="rookery",instance="2"}', values: "1000-1x60" }
      - { series: 'log_bytes{job="rookery",instance="2"}', values: "100+1x60" }
      - { series: 'disk_free_bytes{job="rookery",instance="3"}', values: "10e9x10 9.7e9x50" }
      - { series: 'log_bytes{job="rookery",instance="3"}', values: "128e6x60" }
      - { series: 'watch_memory_bytes{job="rookery",instance="1"}', values: "50+1x60" }
      - { series: 'watch_memory_bytes_max{job="rookery",instance="1"}', values: "100x60" }
    alert_rule_test:
      - { eval_time: 20m, alertname: RookeryWatchMemoryHigh }
      - eval_time: 45m
        alertname: RookeryDiskFilling
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "The disk of 1 will be full within a day"
              action: "If state_used_bytes grows too, look for leaking znodes. Otherwise another program is filling the disk."
      - eval_time: 45m
        alertname: RookeryWatchMemoryHigh
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "1 will soon refuse watches"
              action: "/commands/watches_by_path shows who watches what. Fix a client that leaks watches, or add memory."
  # Another program fills the log disk of server 1. On that of server 2 only the log grows. Server 3 has one disk.
  - interval: 1m
    input_series:
      - { series: 'disk_free_bytes{job="rookery",instance="1"}', values: "1e9x60" }
      - { series: 'log_disk_free_bytes{job="rookery",instance="1"}', values: "1000-1x60" }
      - { series: 'log_bytes{job="rookery",instance="1"}', values: "100x60" }
      - { series: 'disk_free_bytes{job="rookery",instance="2"}', values: "1e9x60" }
      - { series: 'log_disk_free_bytes{job="rookery",instance="2"}', values: "1000-1x60" }
      - { series: 'log_bytes{job="rookery",instance="2"}', values: "100+1x60" }
      - { series: 'disk_free_bytes{job="rookery",instance="3"}', values: "1000-1x60" }
      - { series: 'log_disk_free_bytes{job="rookery",instance="3"}', values: "1000-1x60" }
      - { series: 'log_bytes{job="rookery",instance="3"}', values: "100x60" }
    alert_rule_test:
      - eval_time: 45m
        alertname: RookeryLogDiskFilling
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "The log disk of 1 will be full within a day"
              action: "The log's own growth does not count. Find the other program that writes to the disk of dataLogDir."
  # Server 1 nears every limit, server 2 only that of its heap, and server 3 none.
  - interval: 1m
    input_series:
      - { series: 'process_memory_bytes{job="rookery",instance="1"}', values: "95x80" }
      - { series: 'process_memory_bytes{job="rookery",instance="2"}', values: "50x80" }
      - { series: 'process_memory_bytes{job="rookery",instance="3"}', values: "50x80" }
      - { series: 'process_memory_bytes_max{job="rookery",instance="1"}', values: "100x80" }
      - { series: 'process_memory_bytes_max{job="rookery",instance="2"}', values: "100x80" }
      - { series: 'process_memory_bytes_max{job="rookery",instance="3"}', values: "100x80" }
      - { series: 'heap_memory_bytes{job="rookery",instance="1"}', values: "50x80" }
      - { series: 'heap_memory_bytes{job="rookery",instance="2"}', values: "90x80" }
      - { series: 'heap_memory_bytes{job="rookery",instance="3"}', values: "50x80" }
      - { series: 'heap_memory_bytes_max{job="rookery",instance="1"}', values: "100x80" }
      - { series: 'heap_memory_bytes_max{job="rookery",instance="2"}', values: "100x80" }
      - { series: 'heap_memory_bytes_max{job="rookery",instance="3"}', values: "100x80" }
      - { series: 'unread_memory_bytes{job="rookery",instance="1"}', values: "60x80" }
      - { series: 'unread_memory_bytes{job="rookery",instance="3"}', values: "40x80" }
      - { series: 'unread_memory_bytes_max{job="rookery",instance="1"}', values: "100x80" }
      - { series: 'unread_memory_bytes_max{job="rookery",instance="3"}', values: "100x80" }
      - { series: 'state_free_bytes{job="rookery",instance="1"}', values: "5e9x80" }
      - { series: 'state_free_bytes{job="rookery",instance="3"}', values: "5e8x80" }
      - { series: 'state_used_bytes{job="rookery",instance="1"}', values: "1e9x80" }
      - { series: 'state_used_bytes{job="rookery",instance="3"}', values: "1e6x80" }
      - { series: 'max_sequence_counter{job="rookery",instance="1"}', values: "11e8x80" }
      - { series: 'max_sequence_counter{job="rookery",instance="3"}', values: "1e9x80" }
    alert_rule_test:
      - eval_time: 70m
        alertname: RookeryMemoryHigh
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "1 is close to its memory limit"
              action: "The console's Capacity page shows memory by consumer. Lower that consumer's limit, or add memory."
          - exp_labels: { severity: warning, job: rookery, instance: "2" }
            exp_annotations:
              summary: "2 is close to its memory limit"
              action: "The console's Capacity page shows memory by consumer. Lower that consumer's limit, or add memory."
      - eval_time: 70m
        alertname: RookeryUnreadRepliesHigh
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "Clients of 1 do not read their replies, and may soon be disconnected"
              action: "/commands/connections shows the clients. Look for a stalled client or a slow network."
      - eval_time: 70m
        alertname: RookeryStateNotCompacted
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "Most of the state file of 1 is free pages"
              action: "Run rookery compact, which reports why it fails. A compaction needs disk space for a copy of the data."
      - eval_time: 70m
        alertname: RookerySequenceCounterHigh
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "A parent znode has used half of its sequence numbers"
              action: "The leader's log names the parent. Delete it and create it again before the counter reaches 2147483647."
  # Each of three servers has enough watch memory, but from the 20th minute on, two would not have enough for all.
  - interval: 1m
    input_series:
      - { series: 'watch_memory_bytes{job="rookery",instance="1"}', values: "50x19 60x20" }
      - { series: 'watch_memory_bytes{job="rookery",instance="2"}', values: "50x19 60x20" }
      - { series: 'watch_memory_bytes{job="rookery",instance="3"}', values: "50x19 60x20" }
      - { series: 'watch_memory_bytes_max{job="rookery",instance="1"}', values: "100x40" }
      - { series: 'watch_memory_bytes_max{job="rookery",instance="2"}', values: "100x40" }
      - { series: 'watch_memory_bytes_max{job="rookery",instance="3"}', values: "100x40" }
      # Only one server reports its file descriptors, as a standalone server would.
      - { series: 'open_file_descriptor_count{job="rookery",instance="1"}', values: "50x40" }
      - { series: 'max_file_descriptor_count{job="rookery",instance="1"}', values: "100x40" }
      - { series: 'refusals{job="rookery",instance="1",key="watchEviction"}', values: "_x10 1x19 2x10" }
      - { series: 'refusals{job="rookery",instance="1",key="requestsPerSecond"}', values: "0+1x40" }
    alert_rule_test:
      - { eval_time: 19m, alertname: RookeryNoFailoverHeadroom }
      - eval_time: 35m
        alertname: RookeryNoFailoverHeadroom
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, resource: watch memory }
            exp_annotations:
              summary: "If one server fails, the others may run out of watch memory"
              action: "Raise that limit on all servers, or add an observer, before the next restart."
      - { eval_time: 25m, alertname: RookeryClientsRefused }
      - eval_time: 12m
        alertname: RookeryClientsRefused
        exp_alerts: &refused
          - exp_labels: { severity: warning, job: rookery, instance: "1", key: watchEviction }
            exp_annotations:
              summary: "1 refuses or disconnects clients at a memory limit: watchEviction"
              action: "Its log names the clients. Fix one that leaks watches or does not read its replies, or add memory."
      - { eval_time: 32m, alertname: RookeryClientsRefused, exp_alerts: *refused }
  # Server 1 is just beyond the threshold of each remaining alert, and server 2 is just within it.
  - interval: 1m
    input_series:
      - { series: 'disk_low{job="rookery",instance="1"}', values: "1x20" }
      - { series: 'disk_low{job="rookery",instance="2"}', values: "0x20" }
      - { series: 'behind_ms{job="rookery",instance="1"}', values: "11000x20" }
      - { series: 'behind_ms{job="rookery",instance="2"}', values: "9000x20" }
      - { series: 'updatelatency_sum{job="rookery",instance="1"}', values: "0+1100x20" }
      - { series: 'updatelatency_count{job="rookery",instance="1"}', values: "0+10x20" }
      - { series: 'updatelatency_sum{job="rookery",instance="2"}', values: "0+900x20" }
      - { series: 'updatelatency_count{job="rookery",instance="2"}', values: "0+10x20" }
      - { series: 'jvm_pause_time_ms_sum{job="rookery",instance="1"}', values: "0+700x20" }
      - { series: 'jvm_pause_time_ms_sum{job="rookery",instance="2"}', values: "0+500x20" }
      - { series: 'looking_count{job="rookery",instance="1"}', values: "1x10 2 3 4 5x10" }
      - { series: 'looking_count{job="rookery",instance="2"}', values: "1x10 2 3x10" }
      - { series: 'connection_rejected{job="rookery",instance="1"}', values: "7x17 8x3" }
      - { series: 'connection_rejected{job="rookery",instance="2"}', values: "7x20" }
      - { series: 'open_file_descriptor_count{job="rookery",instance="1"}', values: "860x20" }
      - { series: 'max_file_descriptor_count{job="rookery",instance="1"}', values: "1000x20" }
      - { series: 'open_file_descriptor_count{job="rookery",instance="2"}', values: "840x20" }
      - { series: 'max_file_descriptor_count{job="rookery",instance="2"}', values: "1000x20" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",instance!=""})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RookeryBehind",instance="1"}', value: 1 }
          - { labels: '{alertname="RookeryConnectionsRefused",instance="1"}', value: 1 }
          - { labels: '{alertname="RookeryDiskFull",instance="1"}', value: 1 }
          - { labels: '{alertname="RookeryFilesRunOut",instance="1"}', value: 1 }
          - { labels: '{alertname="RookeryManyElections",instance="1"}', value: 1 }
          - { labels: '{alertname="RookeryStoodStill",instance="1"}', value: 1 }
          - { labels: '{alertname="RookeryWritesSlow",instance="1"}', value: 1 }
