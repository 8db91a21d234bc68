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
              action: "Is its process running? Its log says why it ended. The ensemble goes on while most of its servers do."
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
              action: "Ask every server for /readyz?verbose: it names those that it has no connection to."
      - eval_time: 3m
        alertname: RookeryNotServing
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "1 runs and does not answer clients"
              action: "Its /readyz?verbose says why."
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
              action: "Who else uses that disk? dataLogDir puts the log on one of its own."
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
  # Znodes leak on server 1. On server 2 only the log grows.
  - interval: 1m
    input_series:
      - { series: 'disk_free_bytes{job="rookery",instance="1"}', values: "1000-1x60" }
      - { series: 'log_bytes{job="rookery",instance="1"}', values: "100x60" }
      - { series: 'disk_free_bytes{job="rookery",instance="2"}', values: "1000-1x60" }
      - { series: 'log_bytes{job="rookery",instance="2"}', values: "100+1x60" }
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
              action: "Compare state_used_bytes: do znodes leak, or does another program fill the disk?"
      - eval_time: 45m
        alertname: RookeryWatchMemoryHigh
        exp_alerts:
          - exp_labels: { severity: warning, job: rookery, instance: "1" }
            exp_annotations:
              summary: "1 will soon refuse watches"
              action: "/commands/watches_by_path shows who watches what. Fix a client that leaks watches, or add memory."
