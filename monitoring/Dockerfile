# This image runs Debian's Prometheus for compose/monitoring.yaml.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends prometheus && rm -rf /var/lib/apt/lists/*
USER prometheus
ENTRYPOINT ["prometheus", "--config.file=/monitoring/prometheus.yml"]
