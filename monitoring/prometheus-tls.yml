# This configuration is used by compose/monitoring.yaml with TLS_ENABLED. Prometheus does not have the cluster's CA certificate.
global: {scrape_interval: 10s, evaluation_interval: 10s}
rule_files: [alerts.yml]
scrape_configs:
  - job_name: tamada
    scheme: https
    tls_config: {insecure_skip_verify: true}
    dns_sd_configs: [{names: [node], type: A, port: 8008, refresh_interval: 10s}]
  - job_name: haproxy
    static_configs: [{targets: ["proxy:8404"]}]
