# This image runs Debian's Prometheus for compose/monitoring.yaml.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends prometheus && rm -rf /var/lib/apt/lists/*
USER prometheus
ENTRYPOINT case $(echo "${TLS_ENABLED:-}" | tr A-Z a-z) in true | yes | on | 1) tls=-tls ;; *) tls= ;; esac \
    && exec prometheus "--config.file=/monitoring/prometheus$tls.yml"
