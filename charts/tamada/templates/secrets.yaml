{{- /*
A Secret with passwords is not part of a revision, because a rollback would bring retired passwords back. A hook writes it if
it is missing or has to change.

Without a connection to Kubernetes, as in `helm template`, each rendering has other passwords. The Secret is then an ordinary
object, and is immutable, so that Kubernetes refuses the next rendering instead of locking the pods out of their cluster.

This template takes the root context, the suffix of the name, and the data.
*/}}
{{- define "tamada.passwordSecret" }}
{{- $ := first . }}
{{- $isConnected := lookup "v1" "Secret" $.Release.Namespace "" }}
{{- $live := lookup "v1" "Secret" $.Release.Namespace (print (include "tamada.name" $) (index . 1)) }}
{{- $isKept := dig "metadata" "annotations" "helm.sh/resource-policy" "" $live }}
{{- if not (and $isKept (deepEqual (last .) $live.data)) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "tamada.metadata" (initial .) | nindent 2 }}
  annotations:
    # The volumes survive the release, and need these passwords.
    helm.sh/resource-policy: keep
    {{- if $isConnected }}
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation
    meta.helm.sh/release-name: {{ quote $.Release.Name }}
    meta.helm.sh/release-namespace: {{ quote $.Release.Namespace }}
    {{- end }}
{{- if not $isConnected }}
immutable: true
{{- end }}
data: {{ toJson (last .) }}
{{- end }}
{{- end }}

{{- $name := include "tamada.name" . }}
{{- $databases := include "tamada.databases" . | fromJsonArray }}
{{- if not .Values.auth.existingSecret }}
{{- $cluster := deepCopy (dig "data" dict (lookup "v1" "Secret" .Release.Namespace (include "tamada.clusterSecret" .))) }}
{{- if and (not $cluster) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) }}
{{- fail (printf "found the volume data-%s-0 without the Secret %s-cluster, expected both or neither. Restore the Secret, name it in auth.existingSecret, or delete the volumes. After an interrupted upgrade, `helm get hooks` prints the Secret." $name $name) }}
{{- end }}
{{- range list "CLUSTER_SECRET" "POSTGRES_SUPERUSER_PASSWORD" "POSTGRES_REPLICATION_PASSWORD" }}
{{- $_ := set $cluster . (get $cluster . | default (randAlphaNum 40 | b64enc)) }}
{{- end }}
{{- range $databases }}
{{- $_ := set . "password" (.password | default (get $cluster .key | b64dec) | default (randAlphaNum 32)) }}
{{- $_ := set $cluster .key (b64enc .password) }}
{{- end }}
{{- include "tamada.passwordSecret" (list . "-cluster" $cluster) }}
{{- end }}

{{- $host := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $readHost := printf "%s-ro.%s.svc" $name .Release.Namespace }}
{{- $url := "postgresql://%s@%s:%d/%s?sslmode=require" }}
{{- range $databases }}
{{- $login := .owner }}
{{- $app := dict "DB_USER" $login "DB_NAME" .name "DB_SSLMODE" "require" }}
{{- if .password }}
{{- $login = printf "%s:%s" $login (urlquery .password | replace "+" "%20") }}
{{- $_ := set $app "DB_PASSWORD" .password }}
{{- end }}
{{- $_ := set $app "DB_HOST" $host }}
{{- $_ := set $app "DB_PORT" (toString $.Values.service.port) }}
{{- $_ := set $app "DATABASE_URL" (printf $url $login $host (int $.Values.service.port) .name) }}
{{- $_ := set $app "DATABASE_READ_ONLY_URL" (printf $url $login $readHost (int $.Values.readOnlyService.port) .name) }}
{{- range $key, $value := $app }}
{{- $_ := set $app $key (b64enc $value) }}
{{- end }}
{{- if .password }}
{{- include "tamada.passwordSecret" (list $ .suffix $app) }}
{{- else }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "tamada.metadata" (list $ .suffix) | nindent 2 }}
data: {{ toJson $app }}
{{- end }}
{{- end }}
