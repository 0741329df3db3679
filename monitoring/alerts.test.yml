# To run these tests: promtool test rules alerts.test.yml
# Each alert has one set of series that fires it, and a similar set that does not.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'patroni_primary{scope="s",name="a"}', values: 0+0x200}
      - {series: 'patroni_standby_leader{scope="s",name="a"}', values: 0+0x200}
    alert_rule_test:
      - eval_time: 3h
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
    alert_rule_test: [{eval_time: 3h, alertname: NoLeader, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'patroni_primary{scope="s",name="a"}', values: 1+0x200}
      - {series: 'patroni_primary{scope="s",name="b"}', values: 1+0x200}
    alert_rule_test:
      - eval_time: 3h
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
    alert_rule_test: [{eval_time: 3h, alertname: TwoPrimaries, exp_alerts: []}]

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
      - eval_time: 3h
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
    alert_rule_test: [{eval_time: 3h, alertname: NoFailoverCandidate, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'postgresql_replication_lag_bytes{scope="s",name="a",node="b"}', values: -1+0x200}
    alert_rule_test:
      - eval_time: 3h
        alertname: ReplicationBroken
        exp_alerts:
          - exp_labels: {severity: critical, scope: s, node: b}
            exp_annotations:
              summary: b is not replicating
              runbook_url: monitoring/runbooks/ReplicationBroken.md
  - interval: 1m
    input_series:
      - {series: 'postgresql_replication_lag_bytes{scope="s",name="a",node="b"}', values: 0+0x200}
    alert_rule_test: [{eval_time: 3h, alertname: ReplicationBroken, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'postgresql_replication_lag_bytes{scope="s",name="a",node="b"}', values: 200000000+0x200}
    alert_rule_test:
      - eval_time: 3h
        alertname: ReplicationLagHigh
        exp_alerts:
          - exp_labels: {severity: warning, scope: s, node: b}
            exp_annotations:
              summary: b has a replication lag of more than 100 MB
              runbook_url: monitoring/runbooks/ReplicationLagHigh.md
  - interval: 1m
    input_series:
      - {series: 'postgresql_replication_lag_bytes{scope="s",name="a",node="b"}', values: 90000000+0x200}
    alert_rule_test: [{eval_time: 3h, alertname: ReplicationLagHigh, exp_alerts: []}]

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
      - eval_time: 3h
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
    alert_rule_test: [{eval_time: 3h, alertname: SyncStandbyMissing, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_guard_ready{scope="s",name="a"}', values: 0+0x200}
    alert_rule_test:
      - eval_time: 3h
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
    alert_rule_test: [{eval_time: 3h, alertname: GuardMissing, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'tamada_storage_takes_writes{scope="s",name="a"}', values: 0+0x200}
    alert_rule_test:
      - eval_time: 3h
        alertname: StorageFailing
        exp_alerts:
          - exp_labels: {severity: critical, scope: s, name: a}
            exp_annotations:
              summary: The disk of a is not accepting writes
              runbook_url: monitoring/runbooks/StorageFailing.md
  - interval: 1m
    input_series:
      - {series: 'tamada_storage_takes_writes{scope="s",name="a"}', values: 1+0x200}
    alert_rule_test: [{eval_time: 3h, alertname: StorageFailing, exp_alerts: []}]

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
      - eval_time: 3h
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
    alert_rule_test: [{eval_time: 3h, alertname: SlotRetainsWal, exp_alerts: []}]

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
    alert_rule_test: [{eval_time: 3h, alertname: WebhookFailing, exp_alerts: []}]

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
      - eval_time: 3h
        alertname: HAProxyBackendDown
        exp_alerts:
          - exp_labels: {severity: critical, proxy: primary}
            exp_annotations:
              summary: HAProxy has no primary to route writes to
              runbook_url: monitoring/runbooks/HAProxyBackendDown.md
  - interval: 1m
    input_series:
      - {series: 'haproxy_backend_active_servers{proxy="primary"}', values: 1+0x200}
    alert_rule_test: [{eval_time: 3h, alertname: HAProxyBackendDown, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'haproxy_backend_connect_time_average_seconds{proxy="primary"}', values: 0.2+0x200}
    alert_rule_test:
      - eval_time: 3h
        alertname: HAProxyHighLatency
        exp_alerts:
          - exp_labels: {severity: warning, proxy: primary}
            exp_annotations:
              summary: HAProxy takes more than 100 ms to connect to PostgreSQL
              runbook_url: monitoring/runbooks/HAProxyHighLatency.md
  - interval: 1m
    input_series:
      - {series: 'haproxy_backend_connect_time_average_seconds{proxy="primary"}', values: 0.05+0x200}
    alert_rule_test: [{eval_time: 3h, alertname: HAProxyHighLatency, exp_alerts: []}]

  - interval: 1m
    input_series:
      - {series: 'pgbouncer_pools_client_waiting_connections{database="d"}', values: 11+0x200}
    alert_rule_test:
      - eval_time: 3h
        alertname: PgBouncerPoolExhausted
        exp_alerts:
          - exp_labels: {severity: warning, database: d}
            exp_annotations:
              summary: More than ten clients are waiting in PgBouncer for a connection to d
              runbook_url: monitoring/runbooks/PgBouncerPoolExhausted.md
  - interval: 1m
    input_series:
      - {series: 'pgbouncer_pools_client_waiting_connections{database="d"}', values: 10+0x200}
    alert_rule_test: [{eval_time: 3h, alertname: PgBouncerPoolExhausted, exp_alerts: []}]
