# A cluster that starts with one node, and that `tamada expand` and `tamada shrink` resize. Use this file through
# growing.sh, which passes its arguments to `docker compose` and adds a service for each present node.
#
#   cp compose/.env.example compose/.env      # and fill in the secrets
#   compose/growing.sh up --build --detach
#   compose/growing.sh serve                  # in a second terminal; creates and deletes the containers
#   compose/growing.sh exec node1 tamada expand ha
#   psql -h localhost -p 5432 -U postgres     # the primary; port 5433 has the standbys
services:
  # The template of the nodes. growing.sh gives each node a name and a volume.
  node:
    scale: 0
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
    environment:
      APP_NAME: ${APP_NAME:-my-postgres}
      POSTGRES_SUPERUSER_PASSWORD: ${POSTGRES_SUPERUSER_PASSWORD:?see compose/.env.example}
      POSTGRES_REPLICATION_PASSWORD: ${POSTGRES_REPLICATION_PASSWORD:?see compose/.env.example}
      CLUSTER_SECRET: ${CLUSTER_SECRET:?see compose/.env.example}
      TAMADA_TUNING_MEMORY: ${TAMADA_TUNING_MEMORY:-2GB}
      POSTGRES_PORT: ${POSTGRES_PORT:-5432}
      PATRONI_API_PORT: ${PATRONI_API_PORT:-8008}
      ETCD_CLIENT_PORT: ${ETCD_CLIENT_PORT:-2379}
      ETCD_PEER_PORT: ${ETCD_PEER_PORT:-2380}
      LOCATION_DNS: node
      TAMADA_PROVISIONER: sh /provisioner/request.sh
    # A node can only create files in the directory of the requests. It has no access to Docker.
    volumes:
      - ./growing/request.sh:/provisioner/request.sh:ro
      - ${GROWING_STATE:?run compose/growing.sh instead of docker compose}/requests:/provisioner/requests
      - ${GROWING_STATE}/replies:/provisioner/replies:ro
    # The nodes and the proxy find all nodes under this name.
    networks: {default: {aliases: [node]}}
    stop_grace_period: 60s
    restart: unless-stopped

  # The addresses for clients on the host. They are the same at every stage, whichever nodes exist.
  proxy:
    image: tamada
    entrypoint: [haproxy, -db, -f, /etc/haproxy/tamada.cfg, -f, /etc/haproxy/growing.cfg]
    environment:
      POSTGRES_PORT: ${POSTGRES_PORT:-5432}
      PATRONI_API_PORT: ${PATRONI_API_PORT:-8008}
    volumes: ["./haproxy.cfg:/etc/haproxy/tamada.cfg:ro", "./growing/haproxy.cfg:/etc/haproxy/growing.cfg:ro"]
    ports:
      - ${PRIMARY_PORT:-5432}:5000
      - ${STANDBY_PORT:-5433}:5001
      - ${POOLER_PORT:-6432}:6432
      - 127.0.0.1:${DASHBOARD_PORT:-8008}:8008
    healthcheck: {disable: true}
    restart: unless-stopped
