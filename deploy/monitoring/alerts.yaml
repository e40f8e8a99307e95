# Alerts for Prometheus: add this file to rule_files. docs/operate/monitoring.md explains each metric. A "critical" alert needs somebody at once,
# because otherwise data will be lost or the server will stop. A "warning" can wait until the morning.
groups:
  - name: tidemark
    rules:
      - alert: TidemarkDown
        expr: up{job="tidemark"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Tidemark on {{ $labels.instance }} does not answer"
          description: >-
            The process that serves the figures does not run, or Prometheus cannot reach it. PostgreSQL goes on archiving without it, only slower;
            but no other alert of Tidemark can fire for this host.
          action: >-
            On the host: `systemctl status tidemark`, then `tidemark daemon status`. `tidemark check` says whether archiving works.

      - alert: TidemarkWalWaits
        expr: tidemark_wal_oldest_waiting_seconds > 600
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "WAL of {{ $labels.cluster }} has waited {{ $value | humanizeDuration }} to be archived"
          description: >-
            PostgreSQL keeps each WAL segment until it is archived. As long as this goes on, what was committed since is in no repository, and
            pg_wal grows.
          action: >-
            `tidemark daemon status` shows the last error of each repository, `tidemark check` what to do about it. If the figure grows while
            there is no error, is archive_command set, and does the server run?

      # If Tidemark cannot see the server's processes, as in another container, TidemarkRecoverableOld fires instead when WAL is written.
      - alert: TidemarkPrimaryDoesNotArchive
        expr: tidemark_wal_archiver_running == 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The primary of {{ $labels.cluster }} on {{ $labels.instance }} does not archive at all"
          description: >-
            archive_mode is off, as in a restored copy that has become production. PostgreSQL removes its WAL, and what is committed now cannot
            be restored.
          action: >-
            `tidemark check` names the settings. Restart the server with them, then run `tidemark backup`.

      - alert: TidemarkWalDiskFillsUp
        expr: tidemark_wal_disk_lasts_seconds < 14400 and on(cluster, instance) tidemark_wal_oldest_waiting_seconds > 300
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The disk of pg_wal of {{ $labels.cluster }} is full in {{ $value | humanizeDuration }}"
          description: >-
            Archiving does not keep up, and the server writes WAL. When the disk is full PostgreSQL stops, and does not start again before there
            is room.
          action: >-
            First make room or enlarge the disk; never delete anything in pg_wal by hand. Then find out why archiving stands: `tidemark daemon
            status`.

      - alert: TidemarkSlotFillsWal
        expr: tidemark_wal_slot_retained_bytes > ignoring (slot) group_left () tidemark_wal_disk_free_bytes / 4
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Replication slot {{ $labels.slot }} of {{ $labels.cluster }} keeps {{ $value | humanize1024 }}B of WAL"
          description: >-
            PostgreSQL keeps all WAL that the slot's receiver or standby has not confirmed. That is more than a quarter of the free space of pg_wal.
          action: >-
            Start what reads the slot, or drop the slot with pg_drop_replication_slot(). max_slot_wal_keep_size sets a limit.

      - alert: TidemarkReceiverStopped
        expr: tidemark_receive_streaming == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The WAL of {{ $labels.cluster }} is not streamed"
          description: >-
            A lost server would cost the commits of its last segment. If the receiver is synchronous, all commits hang.
          action: >-
            The log of the service says why, under the code TM-RCV-002.

      - alert: TidemarkWalUnreadable
        expr: tidemark_wal_readable == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Tidemark cannot read pg_wal of {{ $labels.cluster }}"
          description: >-
            Nobody knows how much WAL waits. The data directory is gone or moved, its disk hangs, or Tidemark runs as another user than the server.
          action: >-
            `tidemark daemon status` has the message; compare it with cluster.{{ $labels.cluster }}.data-directory in the configuration.

      - alert: TidemarkContentConflicts
        expr: sum by (cluster, repository, instance) (increase(tidemark_archive_errors_total{kind="integrity"}[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: "Repository {{ $labels.repository }} refuses WAL of {{ $labels.cluster }}: damaged, or other content is stored already"
          description: >-
            Mostly two servers archive under one name after a failover, or a server was set back in time. Nothing is overwritten, and the refused
            files are kept beside the others.
          action: >-
            `tidemark daemon status` names the file, `tidemark info` shows which server wrote what; docs/recover/branches.md says how to go on.

      - alert: TidemarkRepositoryFails
        expr: >-
          sum by (cluster, repository, kind, instance) (increase(tidemark_archive_errors_total{kind!="integrity",kind!="skipped"}[15m])) > 3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Repository {{ $labels.repository }} does not take files of {{ $labels.cluster }} ({{ $labels.kind }})"
          description: >-
            Each file is tried again until the repository has it. Where the repository is required, WAL waits in pg_wal meanwhile.
          action: >-
            `tidemark daemon status` has the last message. The usual reasons: its disk is full, credentials have expired, the network is away, the key
            server does not answer.

      - alert: TidemarkNoBackup
        expr: tidemark_backups == 0
        for: 1h
        labels:
          severity: critical
        annotations:
          summary: "Repository {{ $labels.repository }} has no backup of {{ $labels.cluster }} that a restore could begin with"
          description: >-
            WAL alone brings nothing back.
          action: >-
            Run `tidemark backup`. If there are backups, `tidemark info` shows which WAL they lack.

      # The limit is the setting cluster.<name>.backup.max-age or, without it, follows from the schedule.
      - alert: TidemarkBackupOld
        expr: time() - tidemark_backup_last_timestamp_seconds > on(cluster, instance) group_left() tidemark_backup_max_age_seconds
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The last backup of {{ $labels.cluster }} in {{ $labels.repository }} is {{ $value | humanizeDuration }} old"
          description: >-
            A restore has to replay all WAL since then, which takes long, and one damaged segment on the way ends it.
          action: >-
            See why the scheduled backup did not run or failed, and run `tidemark backup`.

      # Another node's backup may take longer than two hours. If it never ends, TidemarkBackupOld fires.
      - alert: TidemarkScheduledBackupFailed
        expr: tidemark_schedule_success == 0 unless on(cluster, instance) tidemark_schedule_waiting == 1
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: "The scheduled backup of {{ $labels.cluster }} fails"
          description: >-
            The service tries again at least once an hour, and has had no good backup for two hours.
          action: >-
            `tidemark daemon status` says why.

      - alert: TidemarkScheduledJobFailed
        expr: tidemark_job_success == 0
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: "The scheduled `tidemark {{ $labels.command }}` of {{ $labels.cluster }} fails"
          description: >-
            Its last run has found a problem, or could not be done. In the second case the service tries again at least once an hour.
          action: >-
            `tidemark daemon status` says why.

      - alert: TidemarkWalMissing
        expr: tidemark_wal_gaps > 0
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "WAL of {{ $labels.cluster }} is missing in {{ $labels.repository }}"
          description: >-
            Newer WAL is stored after the gap, but no restore from this repository gets there: it ends where the gap begins.
          action: >-
            `tidemark info` names the missing segments. `tidemark copy --to {{ $labels.repository }}` brings them if another repository has them;
            otherwise run `tidemark backup` now, so that newer moments can be restored again.

      - alert: TidemarkRehearsalFailed
        expr: tidemark_rehearsal_success == 0
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "The last rehearsal of a restore of {{ $labels.cluster }} from {{ $labels.repository }} has failed"
          description: >-
            The restore did not reach its target, or the copy did not pass its checks. A real restore may fail in the same way.
          action: >-
            `tidemark info` says why. `tidemark rehearse --repository {{ $labels.repository }} --keep` tries again and keeps the copy with its
            log. A rehearsal that passes ends this alert.

      # With a schedule, it fires when a whole turn was missed. Without one, it fires 35 days after the last rehearsal, if there ever was one.
      - alert: TidemarkRehearsalOld
        expr: >-
          max by (cluster, instance) (tidemark_rehearsal_last_timestamp_seconds)
            < on(cluster, instance) tidemark_job_expected_since_timestamp_seconds{command="rehearse"}
          or (time() - max by (cluster, instance) (tidemark_rehearsal_last_timestamp_seconds) > 3024000
            unless on(cluster) tidemark_job_running{command="rehearse"})
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "No restore of {{ $labels.cluster }} has been rehearsed for too long"
          description: >-
            Nothing shows that the present backups give a server that works.
          action: >-
            Run `tidemark rehearse`. `tidemark daemon status` says why the scheduled one did not run; the service's log says if it could
            record nothing.

      - alert: TidemarkRepositoryDamaged
        expr: tidemark_damaged_objects > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Backups or WAL of {{ $labels.cluster }} are damaged in {{ $labels.repository }}"
          description: >-
            An object that a kept backup or a recovery needs is corrupt or missing. Some backups or times cannot be restored from this repository.
          action: >-
            Run `tidemark backup` now. `tidemark verify` says what is lost, and `tidemark verify --repair` takes the objects from another repository.

      - alert: TidemarkProductionUncertain
        expr: tidemark_production_uncertain == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.repository }} does not show which server of {{ $labels.cluster }} is production"
          description: >-
            Two systems or two timelines were in use side by side, as after an upgrade that was rolled back. A restore would ask which one is meant.
          action: >-
            Run `tidemark check`. It names both, and the command that decides.

      - alert: TidemarkRecoverableOld
        expr: >-
          time() - tidemark_wal_complete_until_timestamp_seconds > 3600
          and on(cluster, instance) increase(tidemark_wal_written_bytes_total[1h]) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }} can be restored from {{ $labels.repository }} only to {{ $value | humanizeDuration }} ago"
          description: >-
            The server writes, and what it wrote since then would be lost with it, unless another repository has it.
          action: >-
            Look at the other alerts of this cluster first: WAL that waits or is missing is the usual reason. On a quiet server,
            archive_timeout bounds how long a segment may stay open.

      - alert: TidemarkRepositoryBehind
        expr: tidemark_repository_behind_segments > 20
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Repository {{ $labels.repository }} is {{ $value }} segments of {{ $labels.cluster }} behind another one"
          description: >-
            An optional repository catches up by itself once it can be reached. Until then it is not a full replacement for the others.
          action: >-
            `tidemark daemon status` says why it is behind. `tidemark copy --to {{ $labels.repository }}` brings at once what it lacks.

      - alert: TidemarkRepositoryFillsUp
        expr: predict_linear(tidemark_repository_free_bytes[6h], 259200) < 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The disk of repository {{ $labels.repository }} will be full within three days"
          description: >-
            When it is, archiving stops, and after it the server, as soon as pg_wal is full too.
          action: >-
            Enlarge the disk, or remove what is not needed there.

      - alert: TidemarkSurveyFails
        expr: tidemark_survey_success == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Tidemark cannot look into repository {{ $labels.repository }} of {{ $labels.cluster }}"
          description: >-
            What is said about backups and about the moments that can be restored is as old as the last look.
          action: >-
            `tidemark daemon status` has the message, `tidemark check` the advice.

      - alert: TidemarkCertificateExpires
        expr: tidemark_expiry_timestamp_seconds{what!="token",what!~"pg_tde .*"} - time() < 1209600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.what }} of {{ $labels.name }} expires in {{ $value | humanizeDuration }}"
          description: >-
            Afterwards the key server or the repository cannot be used: archiving stops, and no restore gets its keys.
          action: >-
            Renew it in its file. Files that change are read again, nothing has to be restarted.

      - alert: TidemarkPgTdeCertificateExpires
        expr: tidemark_expiry_timestamp_seconds{what=~"pg_tde .*"} - time() < 2592000
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.what }} of {{ $labels.name }} expires in {{ $value | humanizeDuration }}"
          description: >-
            A running server has its keys in memory and goes on. After its next restart it may not get them, and then it does not start.
          action: >-
            Renew the certificate on each node, or at the key server. `tidemark check` names the file.

      # A token that lasts only minutes is fine as long as somebody renews it.
      - alert: TidemarkTokenExpires
        expr: >-
          tidemark_expiry_timestamp_seconds{what="token"} - time() < 900
          and tidemark_expiry_timestamp_seconds - tidemark_expiry_timestamp_seconds offset 15m < 60
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The Vault token of {{ $labels.name }} expires in {{ $value | humanizeDuration }}"
          description: >-
            Nobody has renewed it. Without it no key is available, and archiving stops.
          action: >-
            `vault token renew`, or write a new token into its file. Is the agent well that renews it?

      - alert: TidemarkKeyUnavailable
        expr: tidemark_finding{name="key-unavailable"} > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "A key of cluster {{ $labels.cluster }} cannot be fetched"
          description: >-
            Backups and restores need it, and a server with pg_tde does not start without its key.
          action: >-
            Restart no server with pg_tde now. `tidemark check` names the key server and the cause.

      - alert: TidemarkWalGivenUp
        expr: tidemark_finding{name="wal-given-up"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "WAL of cluster {{ $labels.cluster }} was given up"
          description: >-
            No commit since then can be restored.
          action: >-
            Run `tidemark backup` as soon as archiving works.

      - alert: TidemarkWalUnencrypted
        expr: tidemark_finding{name="wal-unencrypted"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Cluster {{ $labels.cluster }} writes unencrypted WAL"
          description: >-
            pg_tde should encrypt it, but new rows are plain text in pg_wal. Archiving continues.
          action: >-
            `tidemark check` names the cause and the repair.

      - alert: TidemarkPromotionWaits
        expr: tidemark_finding{name="promotion-waits"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A promotion in cluster {{ $labels.cluster }} waits"
          description: >-
            The standby may lack commits. It becomes a primary as soon as it has them.
          action: >-
            Its log says why. Restart it before you promote another server, or finish with `tidemark promote`.

      - alert: TidemarkFillingStuck
        expr: tidemark_finding{name="filling-stuck"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The instant recovery of cluster {{ $labels.cluster }} cannot go on"
          description: >-
            Reads of pages that are not restored yet wait or fail.
          action: >-
            `tidemark filling` says why, and what to do.

      - alert: TidemarkRpoMissed
        expr: tidemark_finding{name="rpo-missed"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Cluster {{ $labels.cluster }} misses its RPO"
          description: >-
            A commit is older than the RPO, and no required repository has it.
          action: >-
            Run `tidemark check`. If archiving works, lower archive_timeout or stream the WAL.

      - alert: TidemarkFinding
        expr: tidemark_finding{name=~"rto-missed|sheet-old|bad-blocks|repository-full|old-wal-missing|wal-old|wal-still-encrypted|wal-key-stuck|upgrade-unencrypted|wal-stored-twice|conflicting-wal|timeline-unreachable"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Cluster {{ $labels.cluster }} has the finding {{ $labels.name }} {{ $labels.subject }}"
          description: >-
            This alert stands for the findings that have no alert of their own.
          action: >-
            `tidemark daemon status` shows the finding, and the command that helps.
