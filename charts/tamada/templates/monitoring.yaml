{{- if .Values.monitoring.enabled }}
{{- $job := printf "%s/%s" .Release.Namespace (include "tamada.name" .) }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "tamada.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "tamada.selector" . | nindent 6 }}
  podMetricsEndpoints:
    # Only the pods have the CA certificate.
    - port: api
      scheme: https
      tlsConfig: {insecureSkipVerify: true}
      {{- with .Values.monitoring.tokenSecret }}
      authorization: {credentials: {name: {{ quote . }}, key: token}}
      {{- end }}
      relabelings: [{action: replace, targetLabel: job, replacement: {{ quote $job }}}]
    - port: haproxy
      relabelings: [{action: replace, targetLabel: job, replacement: {{ quote $job }}}]
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "tamada.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
    {{- /* Each release has its own copy of the rules, which must see only the metrics of that release. */}}
    {{- $metric := "\\b(patroni|tamada|postgresql|haproxy|pgbouncer|etcd)_\\w+" }}
    {{- $needStandby := list "ClusterUnhealthy" "SyncStandbyMissing" }}
    {{- range (.Files.Get "files/alerts.yml" | fromYaml).groups }}
    - name: {{ .name }}
      rules:
        {{- range .rules }}
        {{- if or (gt (int $.Values.replicas) 1) (not (has .alert $needStandby)) }}
        {{- $_ := set .labels "namespace" $.Release.Namespace }}
        - {{ set . "expr" (regexReplaceAll $metric .expr (printf "${0}{job=%q}" $job) | replace "}{" ",") | toRawJson }}
        {{- end }}
        {{- end }}
    {{- end }}
{{- end }}
{{- end }}
