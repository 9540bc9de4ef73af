# What becomes an alert, and what does not; for "promtool test rules".
rule_files: [ALERTS]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - {series: 'understudy_epoch{job="understudy",instance="a",database="D"}', values: '1x20'}
      - {series: 'understudy_epoch{job="understudy",instance="b",database="D"}', values: '1x20'}
      - {series: 'understudy_role{job="understudy",instance="a",database="D",role="active"}', values: '1x6 stale'}
      - {series: 'understudy_role{job="understudy",instance="b",database="D",role="backup"}', values: '1x10 stale'}
      - {series: 'understudy_role{job="understudy",instance="b",database="D",role="active"}', values: '_x11 1x9'}
      - {series: 'understudy_backups_in_sync{job="understudy",instance="a",database="D"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 2m, alertname: UnderstudyNobodyActive}
      - eval_time: 5m
        alertname: UnderstudyNobodyActive
        exp_alerts:
          - exp_labels: {severity: critical, job: understudy, database: D}
            exp_annotations: {summary: "D cannot be written: no server is active; run understudy status on each host"}
      - {eval_time: 9m, alertname: UnderstudyNobodyActive}
      - {eval_time: 9m, alertname: UnderstudyTwoActive}
  - interval: 30s
    input_series:
      - {series: 'understudy_epoch{job="understudy",instance="a",database="D"}', values: '1x20'}
      - {series: 'understudy_epoch{job="understudy",instance="b",database="D"}', values: '2x20'}
      - {series: 'understudy_role{job="understudy",instance="a",database="D",role="active"}', values: '1x20'}
      - {series: 'understudy_role{job="understudy",instance="b",database="D",role="active"}', values: '1x20'}
      - {series: 'understudy_backups_in_sync{job="understudy",instance="a",database="D"}', values: '0x20'}
      - {series: 'understudy_role{job="understudy",instance="a",database="Open_vSwitch",role="active"}', values: '1x20'}
      - {series: 'understudy_role{job="understudy",instance="b",database="Open_vSwitch",role="active"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 2m
        alertname: UnderstudyTwoActive
        exp_alerts:
          - exp_labels: {severity: critical, job: understudy, database: D}
            exp_annotations: {summary: "2 servers are active for D: see understudy status on each"}
      - eval_time: 8m
        alertname: UnderstudyNoBackupInSync
        exp_alerts:
          - exp_labels: {severity: warning, job: understudy, instance: a, database: D}
            exp_annotations: {summary: "Losing a now would lose or stop writes to D: no backup is in sync; run understudy status"}
  - interval: 30s
    input_series:
      - {series: 'understudy_finding_severity{job="understudy",instance="a",database="D",subject="file"}', values: '2x20'}
      - {series: 'understudy_finding_severity{job="understudy",instance="a",database="D",subject="remote",name="ptcp:6641"}', values: '1x20'}
      - {series: 'understudy_finding_severity{job="understudy",instance="b",database="D",subject="sync"}', values: '1x4 stale'}
      - {series: 'understudy_finding_severity{job="understudy",instance="b",database="D",subject="discarded"}', values: '0x20'}
      - {series: 'understudy_discarded_files{job="understudy",instance="a",database="D"}', values: '0x20'}
      - {series: 'understudy_discarded_files{job="understudy",instance="b",database="D"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 8m
        alertname: UnderstudyFailed
        exp_alerts:
          - exp_labels: {severity: critical, job: understudy, instance: a, database: D, subject: file}
            exp_annotations: {summary: "D has failed on a (file): run understudy status on that host"}
      - eval_time: 8m
        alertname: UnderstudyDegraded
        exp_alerts:
          - exp_labels: {severity: warning, job: understudy, instance: a, database: D, subject: remote, name: "ptcp:6641"}
            exp_annotations: {summary: "D is degraded on a (remote ptcp:6641): run understudy status on that host"}
      - eval_time: 1m
        alertname: UnderstudyWritesPutAside
        exp_alerts:
          - exp_labels: {severity: warning, job: understudy, instance: b, database: D}
            exp_annotations: {summary: "b has discarded writes to D: review them with understudy replay, then remove the file"}
  - interval: 1m
    input_series:
      - {series: 'understudy_failover_ready{job="understudy",instance="a",database="D"}', values: '1x4 0x20'}
      - {series: 'understudy_failover_ready{job="understudy",instance="restarted",database="D"}', values: '1x10 0x3 1x10'}
      - {series: 'understudy_failover_ready{job="understudy",instance="single",database="D"}', values: '0x24'}
      - {series: 'understudy_archive_backup_age_seconds{job="understudy",instance="a",database="D"}', values: '3000+60x24'}
      - {series: 'understudy_archive_backup_max_age_seconds{job="understudy",instance="a",database="D"}', values: '3600x24'}
    alert_rule_test:
      - eval_time: 20m
        alertname: UnderstudyFailoverNotReady
        exp_alerts:
          - exp_labels: {severity: warning, job: understudy, instance: a, database: D}
            exp_annotations: {summary: "D may not survive the loss of a server: run understudy check on a"}
      - {eval_time: 10m, alertname: UnderstudyArchiveBackupOverdue}
      - eval_time: 20m
        alertname: UnderstudyArchiveBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, job: understudy, instance: a, database: D}
            exp_annotations: {summary: "a has made no good backup of D for 1h 10m 0s: run understudy status"}
