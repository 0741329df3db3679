# Every place that has certificates has them, and members may change one another's state.
scope: "12-main"
name: pg1

restapi:
  listen: '*:8008'
  connect_address: pg1.example.org:8008
  certfile: /etc/patroni/tls/pg1.crt
  keyfile: /etc/patroni/tls/pg1.key
  cafile: /etc/patroni/tls/ca.crt
  verify_client: optional
  allowlist:
  - 10.0.0.0/8
  - monitor.example.org
  allowlist_include_members: true
  http_extra_headers:
    'X-Frame-Options': 'SAMEORIGIN'
    'X-XSS-Protection': '1; mode=block'
  https_extra_headers:
    'Strict-Transport-Security': 'max-age=31536000; includeSubDomains'
  request_queue_size: 5

ctl:
  insecure: false
  certfile: /etc/patroni/tls/pg1.crt
  keyfile: /etc/patroni/tls/pg1.key
  cacert: /etc/patroni/tls/ca.crt

etcd3:
  hosts:
  - etcd1.example.org:2379
  - etcd2.example.org:2379
  - etcd3.example.org:2379
  protocol: https
  cacert: /etc/patroni/tls/ca.crt
  cert: /etc/patroni/tls/pg1.crt
  key: /etc/patroni/tls/pg1.key
  username: patroni
  password: hush

bootstrap:
  dcs:
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    failsafe_mode: true
    synchronous_mode: quorum
    member_slots_ttl: 30min
    slots:
      permanent_logical_slot_name:
        type: logical
        database: my_db
        plugin: test_decoding
      permanent_physical_slot_name:
        type: physical
        cluster_type: primary
    ignore_slots:
      - name: ignored_logical_slot_name
        type: logical
        database: my_db
        plugin: test_decoding
      - type: physical
    postgresql:
      use_pg_rewind: true
      pg_hba:
      - hostssl replication replicator all scram-sha-256
      - hostssl all all all scram-sha-256
      pg_ident:
      - mapname1 systemname1 pguser1
      parameters:
        ssl: "on"
        ssl_cert_file: /etc/patroni/tls/pg1.crt
        ssl_key_file: /etc/patroni/tls/pg1.key
  initdb: [encoding: UTF8, data-checksums]

postgresql:
  listen: "*:5432"
  connect_address: pg1.example.org:5432
  data_dir: /var/lib/postgresql/data
  pg_ctl_timeout: 60
  authentication:
    replication: &tls
      username: replicator
      password: rep
      sslmode: verify-ca
      sslrootcert: /etc/patroni/tls/ca.crt
      sslcert: /etc/patroni/tls/pg1.crt
      sslkey: /etc/patroni/tls/pg1.key
    superuser:
      <<: *tls
      username: postgres
    rewind:
      <<: *tls
      username: rewind_user
  callbacks:
    on_reload: /usr/local/bin/tell
    on_restart: /usr/local/bin/tell
    on_role_change: /usr/local/bin/tell
    on_start: /usr/local/bin/tell
    on_stop: /usr/local/bin/tell
  pre_promote: /usr/local/bin/fence
  before_stop: /usr/local/bin/farewell

tags:
  failover_priority: 2
  sync_priority: 2
