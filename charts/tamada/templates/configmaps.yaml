{{- define "tamada.config" -}}
{{- $name := include "tamada.name" . -}}
synchronous_mode: {{ get (dict "" true "asynchronous" false "synchronous" true "strict" true "quorum" "quorum") .Values.replication }}
synchronous_mode_strict: {{ eq .Values.replication "strict" }}
postgresql:
  parameters: {{ toJson .Values.postgresql.parameters }}
tamada:
  client_address: {{ $name }}.{{ .Release.Namespace }}.svc:{{ .Values.service.port }}
  client_read_address: {{ $name }}-ro.{{ .Release.Namespace }}.svc:{{ .Values.readOnlyService.port }}
  tls_names:
    {{- range list $name (print $name "-ro") }}
    - {{ quote . }}
    - {{ . }}.{{ $.Release.Namespace }}
    - {{ . }}.{{ $.Release.Namespace }}.svc
    - {{ . }}.{{ include "tamada.domain" $ }}
    {{- end }}
    {{- range .Values.tls.extraNames }}
    - {{ quote . }}
    {{- end }}
  databases:
    {{- range include "tamada.databases" . | fromJsonArray }}
    - name: {{ quote .name }}
      owner: {{ quote .owner }}
      extensions: {{ toJson .extensions }}
    {{- end }}
  pooling:
    pool_mode: {{ .Values.pooling.mode }}
    default_pool_size: {{ int .Values.pooling.poolSize }}
    max_client_conn: {{ int .Values.pooling.maxClients }}
  backup:
    schedule: {{ quote .Values.backup.schedule }}
    retention: {{ quote .Values.backup.retention }}
    {{- $second := .Values.backup.second | default dict }}
    {{- if or $second.schedule $second.retention }}
    second:
      {{- range $key, $value := pick $second "schedule" "retention" }}
      {{- with $value }}
      {{ $key }}: {{ quote . }}
      {{- end }}
      {{- end }}
    {{- end }}
{{- end -}}
# The agents apply changes of these files without a restart.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tamada.metadata" (list . "-release") | nindent 2 }}
data:
  replicas: {{ quote .Values.replicas }}
  owner: {{ include "tamada.owner" . | quote }}
  {{- with include "tamada.databases" . | fromJsonArray | rest }}
  extra-databases: |
    {{- range . }}
    {{ .name }} {{ .owner }} /etc/tamada/secrets/{{ .key }}
    {{- end }}
  {{- end }}
  config.json: {{ mergeOverwrite (include "tamada.config" . | fromYaml) (deepCopy .Values.config) | toRawJson | quote }}
  {{- if not (or .Values.replication (hasKey .Values.config "synchronous_mode")) }}
  default-mode: ""
  {{- end }}
  start.sh: |
    {{- .Files.Get "files/start.sh" | nindent 4 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tamada.metadata" (list . "-initdb") | nindent 2 }}
data:
  0-extensions.sql: |
    -- The extensions must exist before the other scripts run, and before the application connects.
    {{- range .Values.database.extensions }}
    CREATE EXTENSION IF NOT EXISTS "{{ . }}" CASCADE;
    {{- end }}
  {{- range $file, $text := .Values.database.initScripts }}
  {{ quote $file }}: {{ toJson $text }}
  {{- end }}
