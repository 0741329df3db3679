{{- $name := include "tamada.name" . }}
{{- $password := "" }}
{{- if not .Values.auth.existingSecret }}
{{- $stored := dig "data" dict (lookup "v1" "Secret" .Release.Namespace (include "tamada.clusterSecret" .)) }}
{{- if and (not $stored) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) }}
{{- fail (printf "found the volume data-%s-0 without the Secret %s-cluster, expected both or neither. Restore the Secret, name it in auth.existingSecret, or delete the volumes." $name $name) }}
{{- end }}
{{- $password = toString .Values.auth.password | default (get $stored "DB_PASSWORD" | b64dec) | default (randAlphaNum 32) }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "tamada.metadata" (list . "-cluster") | nindent 2 }}
  annotations:
    # The volumes survive the release, and need these passwords.
    helm.sh/resource-policy: keep
data:
  {{- range list "CLUSTER_SECRET" "POSTGRES_SUPERUSER_PASSWORD" "POSTGRES_REPLICATION_PASSWORD" }}
  {{ . }}: {{ get $stored . | default (randAlphaNum 40 | b64enc) | quote }}
  {{- end }}
  DB_PASSWORD: {{ b64enc $password | quote }}
---
{{- end }}
{{- $login := include "tamada.owner" . }}
{{- if $password }}
{{- $login = printf "%s:%s" $login (urlquery $password | replace "+" "%20") }}
{{- end }}
{{- $host := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $readHost := printf "%s-ro.%s.svc" $name .Release.Namespace }}
{{- $url := "postgresql://%s@%s:%d/%s?sslmode=require" }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "tamada.metadata" (list . "-app") | nindent 2 }}
data:
  DATABASE_URL: {{ printf $url $login $host (int .Values.service.port) .Values.database.name | b64enc | quote }}
  DATABASE_READ_ONLY_URL: {{ printf $url $login $readHost (int .Values.readOnlyService.port) .Values.database.name | b64enc | quote }}
  DB_HOST: {{ b64enc $host | quote }}
  DB_PORT: {{ toString .Values.service.port | b64enc | quote }}
  DB_NAME: {{ b64enc .Values.database.name | quote }}
  DB_USER: {{ include "tamada.owner" . | b64enc | quote }}
  DB_SSLMODE: {{ b64enc "require" | quote }}
  {{- with $password }}
  DB_PASSWORD: {{ b64enc . | quote }}
  {{- end }}
