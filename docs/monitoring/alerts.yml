# Alerts for Prometheus. One job is expected to have the servers of one group, so that two active ones in it are a mistake.
groups:
  - name: understudy
    rules:
      - alert: UnderstudyUnreachable
        expr: up{job="understudy"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped: check that the server is running and reachable"
      - alert: UnderstudyNobodyActive
        expr: count by (job, database) (understudy_epoch) unless count by (job, database) (understudy_role{role="active"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.database }} cannot be written: no server is active; run understudy status on each host"
      - alert: UnderstudyTwoActive
        expr: count by (job, database) (understudy_role{role="active"} and on (instance, database) understudy_epoch) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} servers are active for {{ $labels.database }}: see understudy status on each"
      - alert: UnderstudyNoBackupInSync
        expr: understudy_backups_in_sync == 0 and on (instance, database) understudy_role{role="active"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Losing {{ $labels.instance }} now would lose or stop writes to {{ $labels.database }}: no backup is in sync; run understudy status"
      # A server that is not meant to fail over, such as a single one, has never been ready.
      - alert: UnderstudyFailoverNotReady
        expr: understudy_failover_ready == 0 and max_over_time(understudy_failover_ready[7d]) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} may not survive the loss of a server: run understudy check on {{ $labels.instance }}"
      - alert: UnderstudyArchiveBackupOverdue
        expr: understudy_archive_backup_age_seconds > understudy_archive_backup_max_age_seconds
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has made no good backup of {{ $labels.database }} for {{ $value | humanizeDuration }}: run understudy status"
      - alert: UnderstudyFailed
        expr: understudy_finding_severity == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.database }} has failed on {{ $labels.instance }} ({{ $labels.subject }}{{ with $labels.name }} {{ . }}{{ end }}): run understudy status on that host"
      - alert: UnderstudyDegraded
        expr: understudy_finding_severity == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} is degraded on {{ $labels.instance }} ({{ $labels.subject }}{{ with $labels.name }} {{ . }}{{ end }}): run understudy status on that host"
      - alert: UnderstudyWritesPutAside
        expr: understudy_discarded_files > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has discarded writes to {{ $labels.database }}: review them with understudy replay, then remove the file"
      - alert: UnderstudyNotReady
        expr: understudy_ready == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready to serve {{ $labels.database }}: run understudy status on that host"
      - alert: UnderstudyBackupLags
        expr: understudy_follower_lag_seconds > 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.server }} is {{ $value | humanizeDuration }} behind in replicating {{ $labels.database }}: check its disk and network"
      - alert: UnderstudyFileFailed
        expr: understudy_file_failed == 1
        labels: {severity: critical}
        annotations:
          summary: "The file of {{ $labels.database }} on {{ $labels.instance }} has a storage error: run understudy status on that host"
      - alert: UnderstudyFailover
        expr: increase(understudy_promotions_total[10m]) > 0 and on (instance, database) understudy_role{role="active"}
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} has become active for {{ $labels.database }}"
      - alert: UnderstudyFlapping
        expr: max by (job, database) (increase(understudy_promotions_total[1h])) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} changed its active server {{ $value | humanize }} times within an hour: run understudy history"
      - alert: UnderstudySlow
        expr: histogram_quantile(0.99, sum by (le, instance, database) (rate(understudy_reply_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 transaction latency of {{ $labels.database }} is {{ $value | humanizeDuration }}: run understudy top"
      - alert: UnderstudyQueueFills
        expr: understudy_queue_bytes / understudy_queue_limit_bytes > 0.8 or understudy_queue_items / understudy_queue_limit_items > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.queue }} on {{ $labels.instance }}: {{ $value | humanizePercentage }} of the limit; run understudy clients"
      - alert: UnderstudyCertificateExpires
        expr: understudy_certificate_expiry_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}: renew it"
