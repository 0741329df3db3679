# Alerting rules for Prometheus. Set the external label tamada_runbooks to the URL at which you publish the runbooks.
groups:
  - name: tamada
    rules:
      - alert: NoLeader
        expr: max by (scope) (patroni_primary + patroni_standby_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.scope }} has no primary"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/NoLeader.md'
      - alert: TwoPrimaries
        expr: count by (scope) (patroni_primary == 1) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.scope }} has more than one primary (possible split brain)"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/TwoPrimaries.md'
      - alert: ClusterUnhealthy
        expr: sum by (scope) (patroni_postgres_running) < 2 or 0 * max by (scope) (max_over_time(patroni_postgres_running[1h])) unless on (scope) patroni_postgres_running
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.scope }} has fewer than two running PostgreSQL servers"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/ClusterUnhealthy.md'
      - alert: NoFailoverCandidate
        expr: max by (scope) (tamada_failover_candidates) == 0 and max by (scope) (tamada_members) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No standby of {{ $labels.scope }} is eligible for promotion"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/NoFailoverCandidate.md'
      - alert: ReplicationBroken
        expr: min by (scope, node) (postgresql_replication_lag_bytes) < 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} is not replicating"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/ReplicationBroken.md'
      - alert: ReplicationLagHigh
        expr: max by (scope, node) (postgresql_replication_lag_bytes) > 100e6
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has a replication lag of more than 100 MB"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/ReplicationLagHigh.md'
      - alert: FailoverOccurred
        expr: max by (scope) (patroni_failover_count) > min by (scope) (min_over_time(patroni_failover_count[10m]))
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.scope }} has failed over"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/FailoverOccurred.md'
      - alert: FailoverFlapping
        expr: max by (scope) (patroni_failover_count) - min by (scope) (min_over_time(patroni_failover_count[1h])) > 3
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.scope }} has failed over more than three times in an hour"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/FailoverFlapping.md'
      - alert: etcdQuorumLost
        expr: min by (scope) (time() - patroni_dcs_last_seen) > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No agent of {{ $labels.scope }} can reach etcd"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/etcdQuorumLost.md'
      - alert: SyncStandbyMissing
        expr: max by (scope) (tamada_sync_members) < max by (scope) (tamada_sync_members_wanted)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.scope }} has too few synchronous standbys"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/SyncStandbyMissing.md'
      - alert: GuardMissing
        expr: tamada_guard_ready == 0 unless tamada_watchdog_ready == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Neither the guard nor a watchdog would fence {{ $labels.name }} if its agent failed"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/GuardMissing.md'
      - alert: StorageFailing
        expr: tamada_storage_takes_writes == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.name }} is not accepting writes"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/StorageFailing.md'
      - alert: DiskFillsSoon
        expr: predict_linear(tamada_disk_free_bytes[1h], 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.name }} is predicted to be full within a day"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/DiskFillsSoon.md'
      - alert: SlotRetainsWal
        expr: max by (scope, name) (tamada_slot_retained_bytes) > min by (scope, name) (tamada_disk_free_bytes) / 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A replication slot on {{ $labels.name }} retains a large amount of WAL"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/SlotRetainsWal.md'
      - alert: PausedTooLong
        expr: max by (scope) (patroni_is_paused) == 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.scope }} has been paused for two hours"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/PausedTooLong.md'
      - alert: WebhookFailing
        expr: sum by (scope, webhook) (rate(tamada_webhook_deliveries_total{result="failed"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The webhook {{ $labels.webhook }} is not accepting events"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/WebhookFailing.md'
      - alert: WebhookDroppedEvents
        expr: sum by (scope, webhook) (increase(tamada_webhook_dropped_events_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Events for the webhook {{ $labels.webhook }} were dropped"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/WebhookDroppedEvents.md'
      - alert: HAProxyBackendDown
        expr: haproxy_backend_active_servers{proxy=~".*primary"} == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "HAProxy has no primary to route writes to"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/HAProxyBackendDown.md'
      - alert: HAProxyHighLatency
        expr: haproxy_backend_connect_time_average_seconds > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "HAProxy takes more than 100 ms to connect to PostgreSQL"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/HAProxyHighLatency.md'
      - alert: PgBouncerPoolExhausted
        expr: pgbouncer_pools_client_waiting > 10 or pgbouncer_pools_client_waiting_connections > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "More than ten clients are waiting in PgBouncer for a connection to {{ $labels.database }}"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/PgBouncerPoolExhausted.md'
      # Only the leader exports most metrics of backups. last_over_time keeps an alert firing while the leader changes.
      - alert: WalArchivingFailing
        expr: max by (scope) (last_over_time(tamada_backup_archive_failing[5m])) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.scope }} cannot archive WAL"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/WalArchivingFailing.md'
      - alert: WalArchivingLagHigh
        expr: max by (scope) (last_over_time(tamada_backup_archive_lag_seconds[5m])) > 300 unless max by (scope) (last_over_time(tamada_backup_archive_failing[5m])) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The WAL archive of {{ $labels.scope }} is more than five minutes behind"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/WalArchivingLagHigh.md'
      - alert: WalDiscarded
        expr: max by (scope) (last_over_time(tamada_backup_wal_discarded[5m])) == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.scope }} has discarded WAL that was not archived"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/WalDiscarded.md'
      - alert: SecondRepositoryFailing
        expr: min by (scope) (last_over_time(tamada_backup_second_healthy[5m])) == 0 or time() - max by (scope) (last_over_time(tamada_backup_second_due_timestamp_seconds[5m])) > 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The second backup repository of {{ $labels.scope }} is not up to date"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/SecondRepositoryFailing.md'
      - alert: RegionNotStreaming
        expr: max by (scope) (last_over_time(tamada_region_streaming[5m])) == 0 or max by (scope) (last_over_time(tamada_region_lag_bytes[5m])) > 1073741824
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The standby region of {{ $labels.scope }} is not keeping up"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/RegionNotStreaming.md'
      - alert: BackupNotRecoverable
        expr: min by (scope) (last_over_time(tamada_backup_recoverable[5m])) == 0 and max by (scope) (last_over_time(tamada_backup_repository_readable[5m])) == 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "The present state of {{ $labels.scope }} cannot be restored from its backups"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/BackupNotRecoverable.md'
      - alert: BackupRepositoryUnreadable
        expr: max by (scope) (tamada_backup_configured) == 1 unless max by (scope) (tamada_backup_repository_readable) == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The backup repository of {{ $labels.scope }} cannot be read"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/BackupRepositoryUnreadable.md'
      - alert: BackupOverdue
        expr: time() - max by (scope) (last_over_time(tamada_backup_due_timestamp_seconds[5m])) > 7200 + 2 * max by (scope) (last_over_time(tamada_backup_last_full_duration_seconds[5m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A scheduled backup of {{ $labels.scope }} is overdue"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/BackupOverdue.md'
      - alert: BackupProofFailed
        expr: min by (scope) (last_over_time(tamada_backup_proof_succeeded[5m])) == 0
        labels: {severity: critical}
        annotations:
          summary: "The last test restore of {{ $labels.scope }} has failed"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/BackupProofFailed.md'
      - alert: BackupProofOverdue
        expr: time() - max by (scope) (last_over_time(tamada_backup_proof_due_timestamp_seconds[5m])) > 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A scheduled test restore of {{ $labels.scope }} is overdue"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/BackupProofOverdue.md'
      - alert: OperationStuck
        expr: max by (scope) (tamada_durable_operations_stuck) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A durable operation in {{ $labels.scope }} is stuck"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/OperationStuck.md'
      - alert: WraparoundAgeHigh
        expr: tamada_wraparound_age > tamada_wraparound_warning_age
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Autovacuum does not keep up with the {{ $labels.counter }} age of {{ $labels.scope }}"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/WraparoundAgeHigh.md'
      - alert: WraparoundImminent
        expr: tamada_wraparound_age > 1.5e9
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.counter }} age of {{ $labels.scope }} is near the wraparound limit"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/WraparoundImminent.md'
      - alert: MultixactMembersHigh
        expr: tamada_multixact_members_used_ratio > 0.6
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The space for multixact members of {{ $labels.scope }} is running out"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/MultixactMembersHigh.md'
      - alert: VacuumHorizonHeld
        expr: max by (scope, name) (tamada_vacuum_horizon_age) > max by (scope, name) (tamada_wraparound_warning_age{counter="xid"}) / 4
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A transaction, a slot or a standby holds back VACUUM in {{ $labels.scope }}"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/VacuumHorizonHeld.md'
      - alert: DiskFullImminent
        expr: max_over_time(tamada_disk_until_full_seconds[10m]) < 7200
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.name }} is predicted to be full within two hours"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/DiskFullImminent.md'
      - alert: SequenceNearLimit
        expr: tamada_sequence_used_ratio >= 0.75 < 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A sequence in {{ $labels.scope }} has used 75% of its range"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/SequenceNearLimit.md'
      - alert: SequenceAlmostExhausted
        expr: tamada_sequence_used_ratio >= 0.9
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A sequence in {{ $labels.scope }} has used 90% of its range"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/SequenceAlmostExhausted.md'
      - alert: ChecksumFailures
        expr: tamada_checksum_failures_total > 0
        labels: {severity: critical}
        annotations:
          summary: "PostgreSQL on {{ $labels.name }} has read damaged pages"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/ChecksumFailures.md'
      - alert: CollationVersionOutdated
        expr: tamada_collation_outdated_databases > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Indexes in {{ $labels.scope }} were built with another version of a collation"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/CollationVersionOutdated.md'
      - alert: CollationVersionsDiffer
        expr: tamada_collation_differs_from_leader == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} has other collation versions than the leader"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/CollationVersionsDiffer.md'
      - alert: ReplicationDelayHigh
        expr: max by (scope, node) (tamada_standby_lag_seconds{in_service="true"}) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has a replication lag of more than a minute"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/ReplicationDelayHigh.md'
      - alert: etcdNoLeader
        expr: etcd_server_has_leader{scope!=""} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The etcd member of {{ $labels.name }} has no leader"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/etcdNoLeader.md'
      - alert: etcdLeaderChangesHigh
        expr: max by (scope) (increase(etcd_server_leader_changes_seen_total{scope!=""}[15m])) > 3.5
        labels: {severity: warning}
        annotations:
          summary: "The etcd of {{ $labels.scope }} changes its leader frequently"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/etcdLeaderChangesHigh.md'
      - alert: etcdFsyncSlow
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{scope!=""}[15m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The etcd member of {{ $labels.name }} flushes its WAL slowly"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/etcdFsyncSlow.md'
      - alert: etcdMemberBehind
        expr: max by (scope) (etcd_server_proposals_committed_total{scope!=""}) - on (scope) group_right etcd_server_proposals_committed_total > 5000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The etcd member of {{ $labels.name }} is falling behind"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/etcdMemberBehind.md'
      - alert: HealthChecksIncomplete
        expr: tamada_health_check_failing == 1 or tamada_health_unchecked_databases > 0
        for: 24h
        labels: {severity: warning}
        annotations:
          summary: "The health checks on {{ $labels.name }} are incomplete"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/HealthChecksIncomplete.md'
      - alert: BinariesReplaced
        expr: tamada_postgres_binaries_replaced == 1
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "PostgreSQL on {{ $labels.name }} runs binaries that a package update has replaced"
          runbook_url: '{{ or $externalLabels.tamada_runbooks "monitoring/runbooks" }}/BinariesReplaced.md'
