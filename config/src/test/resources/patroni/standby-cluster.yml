# A cluster that follows another one, restored by a method of its own.
scope: dr
name: dr1
restapi: {listen: "0.0.0.0:8008", connect_address: "10.9.0.1:8008"}
etcd3: {srv: example.org, srv_suffix: dr}
bootstrap:
  method: wal_e
  wal_e:
    command: /opt/restore --from base
    keep_existing_recovery_conf: false
    no_params: false
    recovery_conf:
      recovery_target_action: promote
      recovery_target_timeline: latest
      restore_command: envdir /etc/wal-e.d/env wal-e wal-fetch "%f" "%p"
  dcs:
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    standby_cluster:
      host: 1.2.3.4
      port: 5432
      primary_slot_name: patroni
      create_replica_methods:
      - basebackup
      restore_command: cp /archive/%f %p
      archive_cleanup_command: pg_archivecleanup /archive %r
      recovery_min_apply_delay: 5min
  post_init: /usr/local/bin/setup_cluster.sh
postgresql:
  listen: 0.0.0.0:5432
  connect_address: 10.9.0.1:5432
  data_dir: /data
  authentication:
    replication: {username: replicator, password: rep}
    superuser: {username: postgres, password: sup}
  create_replica_methods: [wal_e, basebackup]
  wal_e:
    command: patroni_wale_restore
    no_leader: 1
    envdir: /etc/wal-e.d/env
    use_iam: 1
  basebackup:
    - verbose
    - max-rate: '100M'
    - waldir: "/pg-wal-mount/external-waldir"
tags: {replicatefrom: dr2, clonefrom: true}
