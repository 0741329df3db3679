# Three nodes that find each other, a proxy for clients, and a location API as a hosting platform has one.
#
#   cp compose/.env.example compose/.env      # and fill in the secrets
#   docker compose -f compose/three-node.yaml up --build --detach
#   docker compose -f compose/three-node.yaml up --detach --scale node=2   # two more; and back with node=0
#   psql -h localhost -p 5432 -U postgres     # the primary; port 5433 has the standbys
name: tamada

x-environment: &environment
  APP_NAME: ${APP_NAME:-my-postgres}
  POSTGRES_SUPERUSER_PASSWORD: ${POSTGRES_SUPERUSER_PASSWORD:?see compose/.env.example}
  POSTGRES_REPLICATION_PASSWORD: ${POSTGRES_REPLICATION_PASSWORD:?see compose/.env.example}
  CLUSTER_SECRET: ${CLUSTER_SECRET:?see compose/.env.example}
  POSTGRES_PORT: ${POSTGRES_PORT:-5432}
  PATRONI_API_PORT: ${PATRONI_API_PORT:-8008}
  ETCD_CLIENT_PORT: ${ETCD_CLIENT_PORT:-2379}
  ETCD_PEER_PORT: ${ETCD_PEER_PORT:-2380}
  LOCATION_API_URLS: http://locations:8080
  MIN_NODES: ${MIN_NODES:-3}
  POOLING_ENABLED: ${POOLING_ENABLED:-${PROXY_TO_POOLERS:-}}
  # The nodes share this machine, so each is tuned for a part of its memory.
  TAMADA_TUNING_MEMORY: ${TAMADA_TUNING_MEMORY:-2GB}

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
  environment: *environment
  # Whoever has this name is a node: for the location API and the proxy.
  networks: {default: {aliases: [node]}}
  # A fast shutdown writes a checkpoint and hands over first.
  stop_grace_period: 60s
  restart: unless-stopped
  depends_on: [locations]

services:
  # Each with a volume that outlives its container: `down` and `up` bring the cluster back as it was.
  node1: {<<: *node, volumes: ["node1:/var/lib/postgresql"]}
  node2: {<<: *node, volumes: ["node2:/var/lib/postgresql"]}
  node3: {<<: *node, volumes: ["node3:/var/lib/postgresql"]}

  # As many more as `--scale node=N` says. They have nothing that lasts, so each leaves the cluster when it is stopped.
  node:
    <<: *node
    scale: 0
    environment: {<<: *environment, LEAVE_ON_STOP: "true", PGDATA: /srv/node/data}
    # In the place of the volume that the image asks for, which would stay behind with a copy of the data.
    tmpfs: [/var/lib/postgresql]

  locations:
    image: tamada
    entrypoint: [tamada, location-api, --app, "${APP_NAME:-my-postgres}", --resolve, node]
    healthcheck: {disable: true}
    restart: unless-stopped

  proxy:
    image: tamada
    entrypoint: [haproxy, -db, -f, /etc/haproxy/tamada.cfg]
    environment:
      POSTGRES_PORT: ${POSTGRES_PORT:-5432}
      PATRONI_API_PORT: ${PATRONI_API_PORT:-8008}
      PROXY_TO_POOLERS: ${PROXY_TO_POOLERS:-false}
    volumes: ["./haproxy.cfg:/etc/haproxy/tamada.cfg:ro"]
    ports: ["${PRIMARY_PORT:-5432}:5000", "${STANDBY_PORT:-5433}:5001"]
    healthcheck: {disable: true}
    restart: unless-stopped
    depends_on: [node1, node2, node3]

volumes: {node1: , node2: , node3: }
