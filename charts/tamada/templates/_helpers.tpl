{{/* The name of the cluster and of its StatefulSet. A subchart must not take the names of its parent's objects. */}}
{{- define "tamada.name" -}}
{{- .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) .Chart.IsRoot) -}}
{{- end }}

{{- define "tamada.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "tamada.podDomain" -}}
{{ include "tamada.name" . }}-pods.{{ include "tamada.domain" . }}
{{- end }}

{{- define "tamada.owner" -}}
{{ .Values.database.owner | default .Values.database.name }}
{{- end }}

{{/*
Lists all databases as JSON, beginning with the value `database`. `suffix` ends the name of the application's Secret, `key` is
the key of the password in the cluster's Secret, and `path` and `passwordPath` name the values in messages.
*/}}
{{- define "tamada.databases" -}}
{{- $first := dict "owner" (include "tamada.owner" .) "password" (toString .Values.auth.password) "suffix" "-app" "key" "DB_PASSWORD" "path" "database" "passwordPath" "auth.password" }}
{{- $all := list (merge $first (pick .Values.database "name" "extensions")) }}
{{- range $index, $item := .Values.extraDatabases }}
{{- $path := printf "extraDatabases[%d]" $index }}
{{- $database := dict "name" .name "owner" (.owner | default .name) "extensions" (.extensions | default list) "password" (.password | default "") }}
{{- $names := dict "suffix" (print "-app-" (lower .name | replace "_" "-")) "key" (print "DB_PASSWORD_" .name) "path" $path "passwordPath" (print $path ".password") }}
{{- $all = append $all (merge $database $names) }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{- define "tamada.clusterSecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-cluster" (include "tamada.name" .)) }}
{{- end }}

{{/* These labels select all pods of the release, including those of hooks. */}}
{{- define "tamada.instanceLabels" -}}
app.kubernetes.io/name: tamada
app.kubernetes.io/instance: {{ include "tamada.name" . | quote }}
{{- end }}

{{- define "tamada.selector" -}}
{{ include "tamada.instanceLabels" . }}
app.kubernetes.io/component: database
{{- end }}

{{/* Takes the root context and a suffix for the name. Further labels can follow. */}}
{{- define "tamada.metadata" -}}
{{- $ := first . -}}
name: {{ print (include "tamada.name" $) (last .) | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "tamada.instanceLabels" $ | nindent 2 }}
  app.kubernetes.io/version: {{ $.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $.Release.Service }}
{{- end }}

{{/* The fields that all pods share. Service links would set variables such as POSTGRES_PORT. */}}
{{- define "tamada.podSpec" -}}
automountServiceAccountToken: false
enableServiceLinks: false
dnsConfig: {options: [{name: ndots, value: "3"}]}
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "tamada.container" -}}
{{- $version := toString .Values.postgresql.version -}}
{{- $tag := .Values.image.tag | default (print .Chart.AppVersion (ternary "" (print "-pg" $version) (eq $version "17"))) -}}
image: {{ printf "%s:%v" .Values.image.repository $tag | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{ toJson .Values.securityContext }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{- define "tamada.hookContainer" -}}
{{ include "tamada.container" . }}
resources: {requests: {cpu: 50m, memory: 128Mi}, limits: {memory: 384Mi}}
{{- end }}

{{/* The variables with which a container proves that it belongs to the cluster. */}}
{{- define "tamada.identityEnv" -}}
- {name: APP_NAME, value: {{ include "tamada.name" . | quote }}}
- {name: TLS_ENABLED, value: "true"}
{{- range list "CLUSTER_SECRET" "POSTGRES_SUPERUSER_PASSWORD" "POSTGRES_REPLICATION_PASSWORD" }}
- {name: {{ . }}_FILE, value: /etc/tamada/secrets/{{ . }}}
{{- end }}
{{- end }}

{{- define "tamada.identityVolume" -}}
- {name: secrets, secret: {secretName: {{ include "tamada.clusterSecret" . | quote }}, defaultMode: 288}}
{{- end }}

{{/* A hook's Job, up to the fields of its container. Takes the root context, the hook's name and its events. */}}
{{- define "tamada.hookJob" -}}
{{- $ := first . -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "tamada.metadata" (list $ (print "-" (index . 1))) | nindent 2 }}
  annotations:
    helm.sh/hook: {{ last . }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "tamada.instanceLabels" $ | nindent 8 }}
    spec:
      {{- include "tamada.podSpec" $ | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: {{ index . 1 }}
          {{- include "tamada.hookContainer" $ | nindent 10 }}
{{- end }}
