# Tests of alerts.yaml: promtool test rules alerts-test.yaml
# Each test has instances whose names begin with "fires" and with "quiet". Exactly the first kind must have the alert at the end.
# A value stands for one minute, and "5x9" is ten times 5. Time begins at 0.
rule_files:
  - alerts.yaml
evaluation_interval: 1m
tests:
  - name: TidemarkDown
    interval: 1m
    input_series:
      - series: 'up{instance="fires",job="tidemark"}'
        values: 0x10
      - series: 'up{instance="quiet",job="tidemark"}'
        values: 1x10
      - series: 'up{instance="quiet-restart",job="tidemark"}'
        values: 1x6 0x3
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkDown",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkWalWaits
    interval: 1m
    input_series:
      - series: 'tidemark_wal_oldest_waiting_seconds{instance="fires",cluster="c"}'
        values: 0+60x20
      - series: 'tidemark_wal_oldest_waiting_seconds{instance="quiet",cluster="c"}'
        values: 30x20
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkWalWaits",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkPrimaryDoesNotArchive
    interval: 1m
    input_series:
      - series: 'tidemark_wal_archiver_running{instance="fires",cluster="c"}'
        values: 0x15
      - series: 'tidemark_wal_archiver_running{instance="quiet",cluster="c"}'
        values: 1x15
      - series: 'tidemark_wal_archiver_running{instance="quiet-restart",cluster="c"}'
        values: 1x12 0 1 1
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkPrimaryDoesNotArchive",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkSlotFillsWal
    interval: 1m
    input_series:
      - series: 'tidemark_wal_slot_retained_bytes{instance="fires",cluster="c",slot="tidemark"}'
        values: 3000x20
      - series: 'tidemark_wal_slot_retained_bytes{instance="fires",cluster="c",slot="standby"}'
        values: 0x20
      - series: 'tidemark_wal_slot_retained_bytes{instance="quiet",cluster="c",slot="tidemark"}'
        values: 1000x20
      - series: 'tidemark_wal_disk_free_bytes{instance="fires",cluster="c"}'
        values: 10000x20
      - series: 'tidemark_wal_disk_free_bytes{instance="quiet",cluster="c"}'
        values: 10000x20
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkSlotFillsWal",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkReceiverStopped
    interval: 1m
    input_series:
      - series: 'tidemark_receive_streaming{instance="fires",cluster="c"}'
        values: 0x5
      - series: 'tidemark_receive_streaming{instance="quiet",cluster="c"}'
        values: 1x5
      - series: 'tidemark_receive_streaming{instance="quiet-failover",cluster="c"}'
        values: 1x3 0 1
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkReceiverStopped",alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkWalDiskFillsUp
    interval: 1m
    input_series:
      - series: 'tidemark_wal_disk_lasts_seconds{instance="fires",cluster="c"}'
        values: 3600x5
      - series: 'tidemark_wal_disk_lasts_seconds{instance="quiet-archiving",cluster="c"}'
        values: 3600x5
      - series: 'tidemark_wal_disk_lasts_seconds{instance="quiet-large",cluster="c"}'
        values: 90000x5
      - series: 'tidemark_wal_oldest_waiting_seconds{instance="fires",cluster="c"}'
        values: 400x5
      - series: 'tidemark_wal_oldest_waiting_seconds{instance="quiet-archiving",cluster="c"}'
        values: 0x5
      - series: 'tidemark_wal_oldest_waiting_seconds{instance="quiet-large",cluster="c"}'
        values: 400x5
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkWalDiskFillsUp",alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkWalUnreadable
    interval: 1m
    input_series:
      - series: 'tidemark_wal_readable{instance="fires",cluster="c"}'
        values: 0x15
      - series: 'tidemark_wal_readable{instance="quiet",cluster="c"}'
        values: 1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkWalUnreadable",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkContentConflicts
    interval: 1m
    input_series:
      - series: 'tidemark_archive_errors_total{instance="fires",cluster="c",repository="r",kind="integrity"}'
        values: 0x80 1x9
      - series: 'tidemark_archive_errors_total{instance="quiet",cluster="c",repository="r",kind="integrity"}'
        values: 0x90
      - series: 'tidemark_archive_errors_total{instance="quiet-long-ago",cluster="c",repository="r",kind="integrity"}'
        values: 0x5 1x84
      - series: 'tidemark_archive_errors_total{instance="quiet",cluster="c",repository="r",kind="store"}'
        values: 0+1x90
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkContentConflicts",alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkRepositoryFails
    interval: 1m
    input_series:
      - series: 'tidemark_archive_errors_total{instance="fires",cluster="c",repository="r",kind="store"}'
        values: 0+1x20
      - series: 'tidemark_archive_errors_total{instance="quiet-once",cluster="c",repository="r",kind="store"}'
        values: 0x10 1x9
      - series: 'tidemark_archive_errors_total{instance="quiet-skipped",cluster="c",repository="r",kind="skipped"}'
        values: 0+1x20
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkRepositoryFails",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkNoBackup
    interval: 1m
    input_series:
      - series: 'tidemark_backups{instance="fires",cluster="c",repository="r"}'
        values: 0x65
      - series: 'tidemark_backups{instance="quiet",cluster="c",repository="r"}'
        values: 2x65
      - series: 'tidemark_backups{instance="quiet-new",cluster="c",repository="r"}'
        values: 0x30 1x34
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkNoBackup",alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkBackupOld
    interval: 1m
    input_series:
      - series: 'tidemark_backup_last_timestamp_seconds{instance="fires",cluster="c",repository="r"}'
        values: 0x120
      - series: 'tidemark_backup_last_timestamp_seconds{instance="quiet",cluster="c",repository="r"}'
        values: 0x50 3000x49 6000x19
      - series: 'tidemark_backup_max_age_seconds{instance="fires",cluster="c"}'
        values: 3600x120
      - series: 'tidemark_backup_max_age_seconds{instance="quiet",cluster="c"}'
        values: 3600x120
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkBackupOld",alertstate="firing"})
        eval_time: 120m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkScheduledBackupFailed
    interval: 1m
    input_series:
      - series: 'tidemark_schedule_success{instance="fires",cluster="c"}'
        values: 0x130
      - series: 'tidemark_schedule_success{instance="quiet",cluster="c"}'
        values: 1x130
      - series: 'tidemark_schedule_success{instance="quiet-taken-by-another-node",cluster="c"}'
        values: 0x30 1x99
      - series: 'tidemark_schedule_success{instance="quiet-waiting",cluster="c"}'
        values: 0x130
      - series: 'tidemark_schedule_waiting{instance="fires",cluster="c"}'
        values: 0x130
      - series: 'tidemark_schedule_waiting{instance="quiet",cluster="c"}'
        values: 0x130
      - series: 'tidemark_schedule_waiting{instance="quiet-taken-by-another-node",cluster="c"}'
        values: 0x130
      - series: 'tidemark_schedule_waiting{instance="quiet-waiting",cluster="c"}'
        values: 1x130
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkScheduledBackupFailed",alertstate="firing"})
        eval_time: 130m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkScheduledJobFailed
    interval: 1m
    input_series:
      - series: 'tidemark_job_success{instance="fires",cluster="c",command="verify"}'
        values: 0x130
      - series: 'tidemark_job_success{instance="quiet",cluster="c",command="verify"}'
        values: 0x60 1x69
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkScheduledJobFailed",alertstate="firing"})
        eval_time: 130m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkWalMissing
    interval: 1m
    input_series:
      - series: 'tidemark_wal_gaps{instance="fires",cluster="c",repository="r"}'
        values: 1x20
      - series: 'tidemark_wal_gaps{instance="quiet",cluster="c",repository="r"}'
        values: 0x20
      - series: 'tidemark_wal_gaps{instance="quiet-filled",cluster="c",repository="r"}'
        values: 0x5 1x5 0x8
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkWalMissing",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkProductionUncertain
    interval: 1m
    input_series:
      - series: 'tidemark_production_uncertain{instance="fires",cluster="c",repository="r"}'
        values: 1x20
      - series: 'tidemark_production_uncertain{instance="quiet",cluster="c",repository="r"}'
        values: 0x20
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkProductionUncertain",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkRecoverableOld
    interval: 1m
    input_series:
      - series: 'tidemark_wal_complete_until_timestamp_seconds{instance="fires",cluster="c",repository="r"}'
        values: 0x90
      - series: 'tidemark_wal_complete_until_timestamp_seconds{instance="quiet",cluster="c",repository="r"}'
        values: 0+60x90
      - series: 'tidemark_wal_complete_until_timestamp_seconds{instance="quiet-idle",cluster="c",repository="r"}'
        values: 0x90
      - series: 'tidemark_wal_written_bytes_total{instance="fires",cluster="c"}'
        values: 0+16777216x90
      - series: 'tidemark_wal_written_bytes_total{instance="quiet",cluster="c"}'
        values: 0+16777216x90
      - series: 'tidemark_wal_written_bytes_total{instance="quiet-idle",cluster="c"}'
        values: 0x90
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkRecoverableOld",alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkRepositoryBehind
    interval: 1m
    input_series:
      - series: 'tidemark_repository_behind_segments{instance="fires",cluster="c",repository="r"}'
        values: 21+1x35
      - series: 'tidemark_repository_behind_segments{instance="quiet",cluster="c",repository="r"}'
        values: 3x35
      - series: 'tidemark_repository_behind_segments{instance="quiet-catches-up",cluster="c",repository="r"}'
        values: 40-1x35
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkRepositoryBehind",alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkRepositoryFillsUp
    interval: 1m
    input_series:
      - series: 'tidemark_repository_free_bytes{instance="fires",cluster="c",repository="r"}'
        values: 1000000-1000x120
      - series: 'tidemark_repository_free_bytes{instance="quiet",cluster="c",repository="r"}'
        values: 1000000-10x120
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkRepositoryFillsUp",alertstate="firing"})
        eval_time: 120m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkSurveyFails
    interval: 1m
    input_series:
      - series: 'tidemark_survey_success{instance="fires",cluster="c",repository="r"}'
        values: 0x35
      - series: 'tidemark_survey_success{instance="quiet",cluster="c",repository="r"}'
        values: 0x10 1x24
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkSurveyFails",alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkCertificateExpires
    interval: 1m
    input_series:
      - series: 'tidemark_expiry_timestamp_seconds{instance="fires",what="client certificate",name="kms"}'
        values: 600000x65
      - series: 'tidemark_expiry_timestamp_seconds{instance="quiet",what="client certificate",name="kms"}'
        values: 9000000x65
      - series: 'tidemark_expiry_timestamp_seconds{instance="quiet",what="token",name="vault"}'
        values: 7200x65
      - series: 'tidemark_expiry_timestamp_seconds{instance="quiet",what="pg_tde client certificate",name="c/kms"}'
        values: 600000x65
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkCertificateExpires",alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkPgTdeCertificateExpires
    interval: 1m
    input_series:
      - series: 'tidemark_expiry_timestamp_seconds{instance="fires",what="pg_tde client certificate",name="c/kms"}'
        values: 2505600x65
      - series: 'tidemark_expiry_timestamp_seconds{instance="quiet",what="pg_tde client certificate",name="c/kms"}'
        values: 2678400x65
      - series: 'tidemark_expiry_timestamp_seconds{instance="quiet",what="client certificate",name="kms"}'
        values: 2505600x65
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkPgTdeCertificateExpires",alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkTokenExpires
    interval: 1m
    input_series:
      - series: 'tidemark_expiry_timestamp_seconds{instance="fires",what="token",name="vault"}'
        values: 3600x59 7200x59
      - series: 'tidemark_expiry_timestamp_seconds{instance="quiet-one-hour-renewed",what="token",name="vault"}'
        values: 3600x39 6000x39 8400x39
      - series: 'tidemark_expiry_timestamp_seconds{instance="quiet-15-minutes-renewed",what="token",name="vault"}'
        values: 900x9 1500x9 2100x9 2700x9 3300x9 3900x9 4500x9 5100x9 5700x9 6300x9 6900x9 7500x9
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkTokenExpires",alertstate="firing"})
        eval_time: 119m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkRepositoryDamaged
    interval: 1m
    input_series:
      - series: 'tidemark_damaged_objects{instance="fires",cluster="c",repository="r"}'
        values: 1x10
      - series: 'tidemark_damaged_objects{instance="quiet",cluster="c",repository="r"}'
        values: 0x10
      - series: 'tidemark_damaged_objects{instance="quiet-repaired",cluster="c",repository="r"}'
        values: 1x6 0x3
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkRepositoryDamaged",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkRehearsalFailed
    interval: 1m
    input_series:
      - series: 'tidemark_rehearsal_success{instance="fires",cluster="c",repository="r"}'
        values: 0x20
      - series: 'tidemark_rehearsal_success{instance="quiet",cluster="c",repository="r"}'
        values: 1x20
      - series: 'tidemark_rehearsal_success{instance="quiet-passed-again",cluster="c",repository="r"}'
        values: 0x16 1x3
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkRehearsalFailed",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkRehearsalOld
    interval: 1m
    input_series:
      - series: 'tidemark_rehearsal_last_timestamp_seconds{instance="fires-scheduled",cluster="c",repository="r"}'
        values: -200000x370
      - series: 'tidemark_rehearsal_last_timestamp_seconds{instance="fires-by-hand",cluster="c",repository="r"}'
        values: -4000000x370
      - series: 'tidemark_rehearsal_last_timestamp_seconds{instance="quiet-scheduled",cluster="c",repository="r"}'
        values: -50000x370
      - series: 'tidemark_rehearsal_last_timestamp_seconds{instance="quiet-by-hand",cluster="c",repository="r"}'
        values: -200000x370
      - series: 'tidemark_job_expected_since_timestamp_seconds{instance="fires-scheduled",cluster="c",command="rehearse"}'
        values: -100000x370
      - series: 'tidemark_job_expected_since_timestamp_seconds{instance="quiet-scheduled",cluster="c",command="rehearse"}'
        values: -100000x370
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkRehearsalOld",alertstate="firing"})
        eval_time: 370m
        exp_samples:
          - { labels: '{instance="fires-scheduled"}', value: 1 }
          - { labels: '{instance="fires-by-hand"}', value: 1 }

  - name: TidemarkKeyUnavailable
    interval: 1m
    input_series:
      - series: 'tidemark_finding{instance="fires",cluster="c",name="key-unavailable"}'
        values: 1x15
      - series: 'tidemark_finding{instance="quiet",cluster="c",name="key-unavailable"}'
        values: -1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkKeyUnavailable",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkWalGivenUp
    interval: 1m
    input_series:
      - series: 'tidemark_finding{instance="fires",cluster="c",name="wal-given-up"}'
        values: 1x15
      - series: 'tidemark_finding{instance="quiet",cluster="c",name="wal-given-up"}'
        values: -1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkWalGivenUp",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkWalUnencrypted
    interval: 1m
    input_series:
      - series: 'tidemark_finding{instance="fires",cluster="c",name="wal-unencrypted"}'
        values: 1x15
      - series: 'tidemark_finding{instance="quiet",cluster="c",name="wal-unencrypted"}'
        values: -1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkWalUnencrypted",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkPromotionWaits
    interval: 1m
    input_series:
      - series: 'tidemark_finding{instance="fires",cluster="c",name="promotion-waits"}'
        values: 1x15
      - series: 'tidemark_finding{instance="quiet",cluster="c",name="promotion-waits"}'
        values: -1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkPromotionWaits",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkFillingStuck
    interval: 1m
    input_series:
      - series: 'tidemark_finding{instance="fires",cluster="c",name="filling-stuck"}'
        values: 1x15
      - series: 'tidemark_finding{instance="quiet",cluster="c",name="filling-stuck"}'
        values: -1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkFillingStuck",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkRpoMissed
    interval: 1m
    input_series:
      - series: 'tidemark_finding{instance="fires",cluster="c",name="rpo-missed"}'
        values: 1x15
      - series: 'tidemark_finding{instance="quiet",cluster="c",name="rpo-missed"}'
        values: -1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkRpoMissed",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }

  - name: TidemarkFinding
    interval: 1m
    input_series:
      - series: 'tidemark_finding{instance="fires",cluster="c",name="rto-missed"}'
        values: 1x15
      - series: 'tidemark_finding{instance="quiet",cluster="c",name="rto-missed"}'
        values: -1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkFinding",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="fires"}', value: 1 }
