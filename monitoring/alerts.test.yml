# To run these tests: promtool test rules alerts.test.yml
# Each alert has one set of series that fires it, and a similar set that does not.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'patroni_primary{scope="s",name="a"}', values: 0+0x200}
      - {series: 'patroni_standby_leader{scope="s",name="a"}', values: 0+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: NoLeader
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: s has no primary
              runbook_url: monitoring/runbooks/NoLeader.md
  - interval: 1m
    input_series:
      - {series: 'patroni_primary{scope="s",name="a"}', values: 0+0x200}
      - {series: 'patroni_standby_leader{scope="s",name="a"}', values: 1+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: NoLeader, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'patroni_primary{scope="s",name="a"}', values: 1+0x200}
      - {series: 'patroni_primary{scope="s",name="b"}', values: 1+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: TwoPrimaries
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: s has more than one primary (possible split brain)
              runbook_url: monitoring/runbooks/TwoPrimaries.md
  - interval: 1m
    input_series:
      - {series: 'patroni_primary{scope="s",name="a"}', values: 1+0x200}
      - {series: 'patroni_primary{scope="s",name="b"}', values: 0+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: TwoPrimaries, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'patroni_postgres_running{scope="s",name="a"}', values: 1+0x150 stale}
      - {series: 'patroni_postgres_running{scope="s",name="b"}', values: 1+0x150 stale}
    alert_rule_test:
      - eval_time: 3h
        alertname: ClusterUnhealthy
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: s has fewer than two running PostgreSQL servers
              runbook_url: monitoring/runbooks/ClusterUnhealthy.md
  - interval: 1m
    input_series:
      - {series: 'patroni_postgres_running{scope="s",name="a"}', values: 1+0x200}
      - {series: 'patroni_postgres_running{scope="s",name="b"}', values: 1+0x200}
    alert_rule_test: [{eval_time: 3h, alertname: ClusterUnhealthy, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_failover_candidates{scope="s",name="a"}', values: 0+0x200}
      - {series: 'tamada_members{scope="s",name="a"}', values: 3+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: NoFailoverCandidate
        exp_alerts:
          - exp_labels: {severity: warning, scope: s}
            exp_annotations:
              summary: No standby of s is eligible for promotion
              runbook_url: monitoring/runbooks/NoFailoverCandidate.md
  - interval: 1m
    input_series:
      - {series: 'tamada_failover_candidates{scope="s",name="a"}', values: 0+0x200}
      - {series: 'tamada_members{scope="s",name="a"}', values: 1+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: NoFailoverCandidate, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'postgresql_replication_lag_bytes{scope="s",name="a",node="b"}', values: -1+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: ReplicationBroken
        exp_alerts:
          - exp_labels: {severity: critical, scope: s, node: b}
            exp_annotations:
              summary: b is not replicating
              runbook_url: monitoring/runbooks/ReplicationBroken.md
  - interval: 1m
    input_series:
      - {series: 'postgresql_replication_lag_bytes{scope="s",name="a",node="b"}', values: 0+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: ReplicationBroken, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'postgresql_replication_lag_bytes{scope="s",name="a",node="b"}', values: 200000000+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: ReplicationLagHigh
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, node: b}
            exp_annotations:
              summary: b has a replication lag of more than 100 MB
              runbook_url: monitoring/runbooks/ReplicationLagHigh.md
  - interval: 1m
    input_series:
      - {series: 'postgresql_replication_lag_bytes{scope="s",name="a",node="b"}', values: 90000000+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: ReplicationLagHigh, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'patroni_failover_count{scope="s",name="a"}', values: 0+0x175 1+0x25}
    alert_rule_test:
      - eval_time: 3h
        alertname: FailoverOccurred
        exp_alerts:
          - exp_labels: {severity: info, scope: s}
            exp_annotations:
              summary: s has failed over
              runbook_url: monitoring/runbooks/FailoverOccurred.md
  - interval: 1m
    input_series:
      - {series: 'patroni_failover_count{scope="s",name="a"}', values: 4+0x200}
    alert_rule_test: [{eval_time: 3h, alertname: FailoverOccurred, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'patroni_failover_count{scope="s",name="a"}', values: 0+0x170 1+1x30}
    alert_rule_test:
      - eval_time: 3h
        alertname: FailoverFlapping
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: s has failed over more than three times in an hour
              runbook_url: monitoring/runbooks/FailoverFlapping.md
  - interval: 1m
    input_series:
      - {series: 'patroni_failover_count{scope="s",name="a"}', values: 0+0x170 3+0x30}
    alert_rule_test: [{eval_time: 3h, alertname: FailoverFlapping, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'patroni_dcs_last_seen{scope="s",name="a"}', values: 0+0x200}
    alert_rule_test:
      - eval_time: 3h
        alertname: etcdQuorumLost
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: No agent of s can reach etcd
              runbook_url: monitoring/runbooks/etcdQuorumLost.md
  - interval: 1m
    input_series:
      - {series: 'patroni_dcs_last_seen{scope="s",name="a"}', values: 0+0x200}
      - {series: 'patroni_dcs_last_seen{scope="s",name="b"}', values: 0+60x200}
    alert_rule_test: [{eval_time: 3h, alertname: etcdQuorumLost, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_sync_members{scope="s",name="a"}', values: 0+0x200}
      - {series: 'tamada_sync_members_wanted{scope="s",name="a"}', values: 1+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: SyncStandbyMissing
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: s has too few synchronous standbys
              runbook_url: monitoring/runbooks/SyncStandbyMissing.md
  - interval: 1m
    input_series:
      - {series: 'tamada_sync_members{scope="s",name="a"}', values: 2+0x200}
      - {series: 'tamada_sync_members_wanted{scope="s",name="a"}', values: 1+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: SyncStandbyMissing, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_guard_ready{scope="s",name="a"}', values: 0+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: GuardMissing
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: Neither the guard nor a watchdog would fence a if its agent failed
              runbook_url: monitoring/runbooks/GuardMissing.md
  - interval: 1m
    input_series:
      - {series: 'tamada_guard_ready{scope="s",name="a"}', values: 0+0x200}
      - {series: 'tamada_watchdog_ready{scope="s",name="a"}', values: 1+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: GuardMissing, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_storage_takes_writes{scope="s",name="a"}', values: 0+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: StorageFailing
        exp_alerts:
          - exp_labels: {severity: critical, scope: s, name: a}
            exp_annotations:
              summary: The disk of a is not accepting writes
              runbook_url: monitoring/runbooks/StorageFailing.md
  - interval: 1m
    input_series:
      - {series: 'tamada_storage_takes_writes{scope="s",name="a"}', values: 1+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: StorageFailing, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_disk_free_bytes{scope="s",name="a"}', values: 1000-1x200}
    alert_rule_test:
      - eval_time: 3h
        alertname: DiskFillsSoon
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: The disk of a is predicted to be full within a day
              runbook_url: monitoring/runbooks/DiskFillsSoon.md
  - interval: 1m
    input_series:
      - {series: 'tamada_disk_free_bytes{scope="s",name="a"}', values: 9000-1x200}
    alert_rule_test: [{eval_time: 3h, alertname: DiskFillsSoon, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_slot_retained_bytes{scope="s",name="a",slot="x"}', values: 6+0x200}
      - {series: 'tamada_disk_free_bytes{scope="s",name="a"}', values: 10+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: SlotRetainsWal
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: A replication slot on a retains a large amount of WAL
              runbook_url: monitoring/runbooks/SlotRetainsWal.md
  - interval: 1m
    input_series:
      - {series: 'tamada_slot_retained_bytes{scope="s",name="a",slot="x"}', values: 4+0x200}
      - {series: 'tamada_disk_free_bytes{scope="s",name="a"}', values: 10+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: SlotRetainsWal, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'patroni_is_paused{scope="s",name="a"}', values: 1+0x200}
    alert_rule_test:
      - eval_time: 3h
        alertname: PausedTooLong
        exp_alerts:
          - exp_labels: {severity: warning, scope: s}
            exp_annotations:
              summary: s has been paused for two hours
              runbook_url: monitoring/runbooks/PausedTooLong.md
  - interval: 1m
    input_series:
      - {series: 'patroni_is_paused{scope="s",name="a"}', values: 0+0x200}
    alert_rule_test: [{eval_time: 3h, alertname: PausedTooLong, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_webhook_deliveries_total{scope="s",name="a",webhook="w",result="failed"}', values: 0+1x200}
    alert_rule_test:
      - eval_time: 3h
        alertname: WebhookFailing
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, webhook: w}
            exp_annotations:
              summary: The webhook w is not accepting events
              runbook_url: monitoring/runbooks/WebhookFailing.md
  - interval: 1m
    input_series:
      - {series: 'tamada_webhook_deliveries_total{scope="s",name="a",webhook="w",result="failed"}', values: 3+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: WebhookFailing, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_webhook_dropped_events_total{scope="s",name="a",webhook="w",reason="refused"}', values: 0+0x20 1+0x200}
    alert_rule_test:
      - eval_time: 30m
        alertname: WebhookDroppedEvents
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, webhook: w}
            exp_annotations:
              summary: Events for the webhook w were dropped
              runbook_url: monitoring/runbooks/WebhookDroppedEvents.md
      - {eval_time: 3h, alertname: WebhookDroppedEvents, exp_alerts: []}

  - interval: 1m
    input_series:
      - {series: 'haproxy_backend_active_servers{proxy="primary"}', values: 0+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: HAProxyBackendDown
        exp_alerts:
          - exp_labels: {severity: critical, proxy: primary}
            exp_annotations:
              summary: HAProxy has no primary to route writes to
              runbook_url: monitoring/runbooks/HAProxyBackendDown.md
  - interval: 1m
    input_series:
      - {series: 'haproxy_backend_active_servers{proxy="primary"}', values: 1+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: HAProxyBackendDown, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'haproxy_backend_connect_time_average_seconds{proxy="primary"}', values: 0.2+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: HAProxyHighLatency
        exp_alerts:
          - exp_labels: {severity: warning, proxy: primary}
            exp_annotations:
              summary: HAProxy takes more than 100 ms to connect to PostgreSQL
              runbook_url: monitoring/runbooks/HAProxyHighLatency.md
  - interval: 1m
    input_series:
      - {series: 'haproxy_backend_connect_time_average_seconds{proxy="primary"}', values: 0.05+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: HAProxyHighLatency, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'pgbouncer_pools_client_waiting_connections{database="d"}', values: 11+0x200}
    alert_rule_test:
      - eval_time: 15m
        alertname: PgBouncerPoolExhausted
        exp_alerts:
          - exp_labels: {severity: warning, database: d}
            exp_annotations:
              summary: More than ten clients are waiting in PgBouncer for a connection to d
              runbook_url: monitoring/runbooks/PgBouncerPoolExhausted.md
  - interval: 1m
    input_series:
      - {series: 'pgbouncer_pools_client_waiting_connections{database="d"}', values: 10+0x200}
    alert_rule_test: [{eval_time: 15m, alertname: PgBouncerPoolExhausted, exp_alerts: []}]

  # The leader changes just before the evaluation.
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_archive_failing{scope="s",name="a"}', values: 1+0x26 stale}
      - {series: 'tamada_backup_archive_failing{scope="s",name="b"}', values: _x29 1+0x20}
    alert_rule_test:
      - eval_time: 30m
        alertname: WalArchivingFailing
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: s cannot archive WAL
              runbook_url: monitoring/runbooks/WalArchivingFailing.md
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_archive_failing{scope="s",name="a"}', values: 1+0x20 0+0x20}
    alert_rule_test: [{eval_time: 30m, alertname: WalArchivingFailing, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_backup_archive_lag_seconds{scope="s",name="a"}', values: 301+0x30}
      - {series: 'tamada_backup_archive_failing{scope="s",name="a"}', values: 0+0x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: WalArchivingLagHigh
        exp_alerts:
          - exp_labels: {severity: warning, scope: s}
            exp_annotations:
              summary: The WAL archive of s is more than five minutes behind
              runbook_url: monitoring/runbooks/WalArchivingLagHigh.md
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_archive_lag_seconds{scope="s",name="a"}', values: 300+0x30}
      - {series: 'tamada_backup_archive_failing{scope="s",name="a"}', values: 0+0x30}
    alert_rule_test: [{eval_time: 30m, alertname: WalArchivingLagHigh, exp_alerts: []}]
  # WalArchivingFailing reports this case.
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_archive_lag_seconds{scope="s",name="a"}', values: 900+0x30}
      - {series: 'tamada_backup_archive_failing{scope="s",name="a"}', values: 1+0x30}
    alert_rule_test: [{eval_time: 30m, alertname: WalArchivingLagHigh, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_backup_wal_discarded{scope="s",name="a"}', values: 0+0x29 1}
    alert_rule_test:
      - eval_time: 30m
        alertname: WalDiscarded
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: s has discarded WAL that was not archived
              runbook_url: monitoring/runbooks/WalDiscarded.md
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_wal_discarded{scope="s",name="a"}', values: 1+0x29 0}
    alert_rule_test: [{eval_time: 30m, alertname: WalDiscarded, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_backup_second_healthy{scope="s",name="a"}', values: 0+0x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: SecondRepositoryFailing
        exp_alerts:
          - exp_labels: {severity: warning, scope: s}
            exp_annotations:
              summary: The second backup repository of s is not up to date
              runbook_url: monitoring/runbooks/SecondRepositoryFailing.md
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_second_healthy{scope="s",name="a"}', values: 1+0x25 0+0x5}
    alert_rule_test: [{eval_time: 30m, alertname: SecondRepositoryFailing, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_region_streaming{scope="s",name="a"}', values: 0+0x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: RegionNotStreaming
        exp_alerts:
          - exp_labels: {severity: warning, scope: s}
            exp_annotations:
              summary: The standby region of s is not keeping up
              runbook_url: monitoring/runbooks/RegionNotStreaming.md
  - interval: 1m
    input_series:
      - {series: 'tamada_region_streaming{scope="s",name="a"}', values: 1+0x25 0+0x5}
    alert_rule_test: [{eval_time: 30m, alertname: RegionNotStreaming, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_backup_recoverable{scope="s",name="a"}', values: 0+0x26 stale}
      - {series: 'tamada_backup_recoverable{scope="s",name="b"}', values: _x29 0+0x20}
      - {series: 'tamada_backup_repository_readable{scope="s",name="a"}', values: 1+0x26 stale}
      - {series: 'tamada_backup_repository_readable{scope="s",name="b"}', values: _x29 1+0x20}
    alert_rule_test:
      - eval_time: 30m
        alertname: BackupNotRecoverable
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: The present state of s cannot be restored from its backups
              runbook_url: monitoring/runbooks/BackupNotRecoverable.md
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_recoverable{scope="s",name="a"}', values: 1+0x30}
      - {series: 'tamada_backup_repository_readable{scope="s",name="a"}', values: 1+0x30}
    alert_rule_test: [{eval_time: 30m, alertname: BackupNotRecoverable, exp_alerts: []}]
  # BackupRepositoryUnreadable reports this case.
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_recoverable{scope="s",name="a"}', values: 0+0x30}
      - {series: 'tamada_backup_repository_readable{scope="s",name="a"}', values: 0+0x30}
    alert_rule_test: [{eval_time: 30m, alertname: BackupNotRecoverable, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_backup_configured{scope="s",name="a"}', values: 1+0x30}
      - {series: 'tamada_backup_repository_readable{scope="s",name="a"}', values: 0+0x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: BackupRepositoryUnreadable
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: The backup repository of s cannot be read
              runbook_url: monitoring/runbooks/BackupRepositoryUnreadable.md
  # The leader exports no metrics of backups, for example because it runs an older release.
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_configured{scope="s",name="a"}', values: 1+0x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: BackupRepositoryUnreadable
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: The backup repository of s cannot be read
              runbook_url: monitoring/runbooks/BackupRepositoryUnreadable.md
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_configured{scope="s",name="a"}', values: 1+0x30}
      - {series: 'tamada_backup_configured{scope="s",name="b"}', values: 1+0x30}
      - {series: 'tamada_backup_repository_readable{scope="s",name="a"}', values: 1+0x30}
    alert_rule_test: [{eval_time: 30m, alertname: BackupRepositoryUnreadable, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_backup_due_timestamp_seconds{scope="s",name="a"}', values: -9000+0x26 stale}
      - {series: 'tamada_backup_due_timestamp_seconds{scope="s",name="b"}', values: _x29 -9000+0x20}
      - {series: 'tamada_backup_last_full_duration_seconds{scope="s",name="a"}', values: 600+0x26 stale}
      - {series: 'tamada_backup_last_full_duration_seconds{scope="s",name="b"}', values: _x29 600+0x20}
    alert_rule_test:
      - eval_time: 30m
        alertname: BackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, scope: s}
            exp_annotations:
              summary: A scheduled backup of s is overdue
              runbook_url: monitoring/runbooks/BackupOverdue.md
  # A backup of this database takes an hour, so it may still be running.
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_due_timestamp_seconds{scope="s",name="a"}', values: -9000+0x30}
      - {series: 'tamada_backup_last_full_duration_seconds{scope="s",name="a"}', values: 3600+0x30}
    alert_rule_test: [{eval_time: 30m, alertname: BackupOverdue, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_backup_proof_succeeded{scope="s",name="a"}', values: 0+0x26 stale}
      - {series: 'tamada_backup_proof_succeeded{scope="s",name="b"}', values: _x29 0+0x20}
    alert_rule_test:
      - eval_time: 30m
        alertname: BackupProofFailed
        exp_alerts:
          - exp_labels: {severity: critical, scope: s}
            exp_annotations:
              summary: The last test restore of s has failed
              runbook_url: monitoring/runbooks/BackupProofFailed.md
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_proof_succeeded{scope="s",name="a"}', values: 0+0x29 1}
    alert_rule_test: [{eval_time: 30m, alertname: BackupProofFailed, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_backup_proof_due_timestamp_seconds{scope="s",name="a"}', values: -86400+0x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: BackupProofOverdue
        exp_alerts:
          - exp_labels: {severity: warning, scope: s}
            exp_annotations:
              summary: A scheduled test restore of s is overdue
              runbook_url: monitoring/runbooks/BackupProofOverdue.md
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_proof_due_timestamp_seconds{scope="s",name="a"}', values: -80000+0x30}
    alert_rule_test: [{eval_time: 30m, alertname: BackupProofOverdue, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_durable_operations_stuck{scope="s",name="a"}', values: 1+0x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: OperationStuck
        exp_alerts:
          - exp_labels: {severity: warning, scope: s}
            exp_annotations:
              summary: A durable operation in s is stuck
              runbook_url: monitoring/runbooks/OperationStuck.md
  - interval: 1m
    input_series:
      - {series: 'tamada_durable_operations_stuck{scope="s",name="a"}', values: 0+0x20 1+0x20}
    alert_rule_test: [{eval_time: 30m, alertname: OperationStuck, exp_alerts: []}]

  # A cluster without a repository fires none of the alerts about backups.
  - interval: 1m
    input_series:
      - {series: 'tamada_backup_configured{scope="s",name="a"}', values: 0+0x30}
    promql_expr_test: [{expr: ALERTS, eval_time: 30m, exp_samples: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_wraparound_age{scope="s",name="a",counter="xid"}', values: 450000000+0x70}
      - {series: 'tamada_wraparound_warning_age{scope="s",name="a",counter="xid"}', values: 400000000+0x70}
    alert_rule_test:
      - eval_time: 35m
        alertname: WraparoundAgeHigh
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a, counter: xid}
            exp_annotations:
              summary: Autovacuum does not keep up with the xid age of s
              runbook_url: monitoring/runbooks/WraparoundAgeHigh.md
  - interval: 1m
    input_series:
      - {series: 'tamada_wraparound_age{scope="s",name="a",counter="xid"}', values: 250000000+0x70}
      - {series: 'tamada_wraparound_warning_age{scope="s",name="a",counter="xid"}', values: 400000000+0x70}
    alert_rule_test: [{eval_time: 35m, alertname: WraparoundAgeHigh, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_wraparound_age{scope="s",name="a",counter="xid"}', values: 1600000000+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: WraparoundImminent
        exp_alerts:
          - exp_labels: {severity: critical, scope: s, name: a, counter: xid}
            exp_annotations:
              summary: The xid age of s is near the wraparound limit
              runbook_url: monitoring/runbooks/WraparoundImminent.md
  - interval: 1m
    input_series:
      - {series: 'tamada_wraparound_age{scope="s",name="a",counter="xid"}', values: 1400000000+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: WraparoundImminent, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_multixact_members_used_ratio{scope="s",name="a"}', values: 0.65+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: MultixactMembersHigh
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: The space for multixact members of s is running out
              runbook_url: monitoring/runbooks/MultixactMembersHigh.md
  - interval: 1m
    input_series:
      - {series: 'tamada_multixact_members_used_ratio{scope="s",name="a"}', values: 0.5+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: MultixactMembersHigh, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_vacuum_horizon_age{scope="s",name="a",holder="slot"}', values: 120000000+0x70}
      - {series: 'tamada_wraparound_warning_age{scope="s",name="a",counter="xid"}', values: 400000000+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: VacuumHorizonHeld
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: A transaction, a slot or a standby holds back VACUUM in s
              runbook_url: monitoring/runbooks/VacuumHorizonHeld.md
  - interval: 1m
    input_series:
      - {series: 'tamada_vacuum_horizon_age{scope="s",name="a",holder="slot"}', values: 80000000+0x70}
      - {series: 'tamada_wraparound_warning_age{scope="s",name="a",counter="xid"}', values: 400000000+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: VacuumHorizonHeld, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_disk_until_full_seconds{scope="s",name="a",filesystem="data"}', values: 3600+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: DiskFullImminent
        exp_alerts:
          - exp_labels: {severity: critical, scope: s, name: a, filesystem: data}
            exp_annotations:
              summary: The disk of a is predicted to be full within two hours
              runbook_url: monitoring/runbooks/DiskFullImminent.md
  - interval: 1m
    input_series:
      - {series: 'tamada_disk_until_full_seconds{scope="s",name="a",filesystem="data"}', values: 90000x15 3600x20}
    alert_rule_test: [{eval_time: 20m, alertname: DiskFullImminent, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_sequence_used_ratio{scope="s",name="a"}', values: 0.8+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: SequenceNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: A sequence in s has used 75% of its range
              runbook_url: monitoring/runbooks/SequenceNearLimit.md
  - interval: 1m
    input_series:
      - {series: 'tamada_sequence_used_ratio{scope="s",name="a"}', values: 0.7+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: SequenceNearLimit, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_sequence_used_ratio{scope="s",name="a"}', values: 0.95+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: SequenceAlmostExhausted
        exp_alerts:
          - exp_labels: {severity: critical, scope: s, name: a}
            exp_annotations:
              summary: A sequence in s has used 90% of its range
              runbook_url: monitoring/runbooks/SequenceAlmostExhausted.md
  - interval: 1m
    input_series:
      - {series: 'tamada_sequence_used_ratio{scope="s",name="a"}', values: 0.8+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: SequenceAlmostExhausted, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_checksum_failures_total{scope="s",name="a"}', values: 1+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: ChecksumFailures
        exp_alerts:
          - exp_labels: {severity: critical, scope: s, name: a}
            exp_annotations:
              summary: PostgreSQL on a has read damaged pages
              runbook_url: monitoring/runbooks/ChecksumFailures.md
  - interval: 1m
    input_series:
      - {series: 'tamada_checksum_failures_total{scope="s",name="a"}', values: 0+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: ChecksumFailures, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_collation_outdated_databases{scope="s",name="a"}', values: 2+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: CollationVersionOutdated
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: Indexes in s were built with another version of a collation
              runbook_url: monitoring/runbooks/CollationVersionOutdated.md
  - interval: 1m
    input_series:
      - {series: 'tamada_collation_outdated_databases{scope="s",name="a"}', values: 0+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: CollationVersionOutdated, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_collation_differs_from_leader{scope="s",name="a"}', values: 1+0x70}
    alert_rule_test:
      - eval_time: 65m
        alertname: CollationVersionsDiffer
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: a has other collation versions than the leader
              runbook_url: monitoring/runbooks/CollationVersionsDiffer.md
  - interval: 1m
    input_series:
      - {series: 'tamada_collation_differs_from_leader{scope="s",name="a"}', values: 0+0x70}
    alert_rule_test: [{eval_time: 65m, alertname: CollationVersionsDiffer, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_standby_lag_seconds{scope="s",name="a",node="b",in_service="true"}', values: 90+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: ReplicationDelayHigh
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, node: b}
            exp_annotations:
              summary: b has a replication lag of more than a minute
              runbook_url: monitoring/runbooks/ReplicationDelayHigh.md
  - interval: 1m
    input_series:
      - {series: 'tamada_standby_lag_seconds{scope="s",name="a",node="b",in_service="true"}', values: 30+0x70}
      - {series: 'tamada_standby_lag_seconds{scope="s",name="a",node="c",in_service="false"}', values: 3600+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: ReplicationDelayHigh, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{scope="s",name="a"}', values: 0+0x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: etcdNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, scope: s, name: a}
            exp_annotations:
              summary: The etcd member of a has no leader
              runbook_url: monitoring/runbooks/etcdNoLeader.md
  - interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{scope="s",name="a"}', values: 1+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: etcdNoLeader, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{scope="s",name="a"}', values: 0+1x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: etcdLeaderChangesHigh
        exp_alerts:
          - exp_labels: {severity: warning, scope: s}
            exp_annotations:
              summary: The etcd of s changes its leader frequently
              runbook_url: monitoring/runbooks/etcdLeaderChangesHigh.md
  - interval: 1m
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{scope="s",name="a"}', values: 1x10 2 3 4x20}
    alert_rule_test: [{eval_time: 20m, alertname: etcdLeaderChangesHigh, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{scope="s",name="a",le="0.256"}', values: 0+90x70}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{scope="s",name="a",le="0.512"}', values: 0+90x70}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{scope="s",name="a",le="1.024"}', values: 0+100x70}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{scope="s",name="a",le="+Inf"}', values: 0+100x70}
    alert_rule_test:
      - eval_time: 20m
        alertname: etcdFsyncSlow
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: The etcd member of a flushes its WAL slowly
              runbook_url: monitoring/runbooks/etcdFsyncSlow.md
  - interval: 1m
    input_series:
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{scope="s",name="a",le="0.256"}', values: 0+100x70}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{scope="s",name="a",le="0.512"}', values: 0+100x70}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{scope="s",name="a",le="1.024"}', values: 0+100x70}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{scope="s",name="a",le="+Inf"}', values: 0+100x70}
    alert_rule_test: [{eval_time: 20m, alertname: etcdFsyncSlow, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'etcd_server_proposals_committed_total{scope="s",name="a"}', values: 0+1x70}
      - {series: 'etcd_server_proposals_committed_total{scope="s",name="b"}', values: 0+1000x30}
    alert_rule_test:
      - eval_time: 20m
        alertname: etcdMemberBehind
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: The etcd member of a is falling behind
              runbook_url: monitoring/runbooks/etcdMemberBehind.md
  - interval: 1m
    input_series:
      - {series: 'etcd_server_proposals_committed_total{scope="s",name="a"}', values: 0+999x30}
      - {series: 'etcd_server_proposals_committed_total{scope="s",name="b"}', values: 0+1000x30}
    alert_rule_test: [{eval_time: 20m, alertname: etcdMemberBehind, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_health_check_failing{scope="s",name="a"}', values: 0+0x1450}
      - {series: 'tamada_health_unchecked_databases{scope="s",name="a"}', values: 3+0x1450}
    alert_rule_test:
      - eval_time: 1445m
        alertname: HealthChecksIncomplete
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, name: a}
            exp_annotations:
              summary: The health checks on a are incomplete
              runbook_url: monitoring/runbooks/HealthChecksIncomplete.md
  - interval: 1m
    input_series:
      - {series: 'tamada_health_check_failing{scope="s",name="a"}', values: 0+0x1450}
      - {series: 'tamada_health_unchecked_databases{scope="s",name="a"}', values: 3+0x70}
    alert_rule_test: [{eval_time: 20m, alertname: HealthChecksIncomplete, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_postgres_binaries_replaced{scope="s",name="a"}', values: 1+0x70}
    alert_rule_test:
      - eval_time: 65m
        alertname: BinariesReplaced
        exp_alerts:
          - exp_labels: {severity: info, scope: s, name: a}
            exp_annotations:
              summary: PostgreSQL on a runs binaries that a package update has replaced
              runbook_url: monitoring/runbooks/BinariesReplaced.md
  - interval: 1m
    input_series:
      - {series: 'tamada_postgres_binaries_replaced{scope="s",name="a"}', values: 1x50 0x50}
    alert_rule_test: [{eval_time: 65m, alertname: BinariesReplaced, exp_alerts: []}]
