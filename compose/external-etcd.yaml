# Three etcd, three PostgreSQL and three HAProxy, each a service of its own: for platforms that deploy them one by one.
#
#   cp compose/.env.example compose/.env      # and fill in the secrets
#   docker compose -f compose/external-etcd.yaml up --build --detach
#   psql -h localhost -p 5432 -U postgres     # any of the three proxies: 5432, 5442, 5452
name: tamada-external-etcd

x-etcd: &etcd
  image: tamada
  environment:
    ETCDCTL_API: "3"
  healthcheck: {disable: true}
  restart: unless-stopped

x-node: &node
  image: tamada
  build:
    context: ..
    dockerfile: docker/Dockerfile
    args:
      PROGRAM: ${TAMADA_PROGRAM:-source}
      PG_MAJOR: ${PG_MAJOR:-17}
      PG_PREVIOUS: ${PG_PREVIOUS:-}
      LOCALES: ${IMAGE_LOCALES:-}
      PACKAGES: ${IMAGE_PACKAGES:-}
  env_file: node-variables.txt
  stop_grace_period: 60s
  restart: unless-stopped
  depends_on: [etcd-1, etcd-2, etcd-3]

x-environment: &environment
  APP_NAME: ${APP_NAME:-my-postgres}
  POSTGRES_SUPERUSER_PASSWORD: ${POSTGRES_SUPERUSER_PASSWORD:?see compose/.env.example}
  POSTGRES_REPLICATION_PASSWORD: ${POSTGRES_REPLICATION_PASSWORD:?see compose/.env.example}
  CLUSTER_SECRET: ${CLUSTER_SECRET:?see compose/.env.example}
  TAMADA_TUNING_MEMORY: ${TAMADA_TUNING_MEMORY:-2GB}
  ETCD_HOSTS: etcd-1:2379,etcd-2:2379,etcd-3:2379

x-proxy: &proxy
  image: tamada
  entrypoint:
    - sh
    - -c
    - >-
      tamada config haproxy --resolve --bind 0.0.0.0 --write-port 5000 --read-port 5001
      --runtime-socket /tmp/haproxy.sock
      --member postgres-1=postgres-1:5432,8008 --member postgres-2=postgres-2:5432,8008
      --member postgres-3=postgres-3:5432,8008 > /tmp/haproxy.cfg && exec haproxy -db -f /tmp/haproxy.cfg
  healthcheck: {disable: true}
  restart: unless-stopped
  depends_on: [postgres-1, postgres-2, postgres-3]

services:
  etcd-1:
    <<: *etcd
    entrypoint: &member [sh, -c, 'exec etcd --name "$$NAME" --data-dir /var/lib/postgresql/etcd
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$$NAME:2379"
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "http://$$NAME:2380"
      --initial-cluster etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
      --auto-compaction-retention 1h']
    environment: {NAME: etcd-1}
    volumes: ["etcd-1:/var/lib/postgresql"]
  etcd-2:
    <<: *etcd
    entrypoint: *member
    environment: {NAME: etcd-2}
    volumes: ["etcd-2:/var/lib/postgresql"]
  etcd-3:
    <<: *etcd
    entrypoint: *member
    environment: {NAME: etcd-3}
    volumes: ["etcd-3:/var/lib/postgresql"]

  postgres-1:
    <<: *node
    environment: {<<: *environment, NODE_NAME: postgres-1, NODE_HOST: postgres-1}
    volumes: ["postgres-1:/var/lib/postgresql"]
  postgres-2:
    <<: *node
    environment: {<<: *environment, NODE_NAME: postgres-2, NODE_HOST: postgres-2}
    volumes: ["postgres-2:/var/lib/postgresql"]
  postgres-3:
    <<: *node
    environment: {<<: *environment, NODE_NAME: postgres-3, NODE_HOST: postgres-3}
    volumes: ["postgres-3:/var/lib/postgresql"]

  haproxy-1:
    <<: *proxy
    ports: ["${PRIMARY_PORT:-5432}:5000", "${STANDBY_PORT:-5433}:5001"]
  haproxy-2:
    <<: *proxy
    ports: ["${PRIMARY_PORT_2:-5442}:5000", "${STANDBY_PORT_2:-5443}:5001"]
  haproxy-3:
    <<: *proxy
    ports: ["${PRIMARY_PORT_3:-5452}:5000", "${STANDBY_PORT_3:-5453}:5001"]

volumes:
  etcd-1:
  etcd-2:
  etcd-3:
  postgres-1:
  postgres-2:
  postgres-3:
