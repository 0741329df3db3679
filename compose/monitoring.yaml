# Prometheus with Tamada's alerts on http://localhost:9090, and the dashboard on https://localhost:8008/ui (http without
# TLS_ENABLED):
#
#   docker compose -f compose/three-node.yaml -f compose/monitoring.yaml up --build --detach
services:
  prometheus:
    build: ../monitoring
    environment: {TLS_ENABLED: "${TLS_ENABLED:-false}"}
    volumes: ["../monitoring:/monitoring:ro", "prometheus:/var/lib/prometheus"]
    ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
    restart: unless-stopped

  node1:
    ports: ["127.0.0.1:${DASHBOARD_PORT:-8008}:${PATRONI_API_PORT:-8008}"]

volumes: {prometheus: }
