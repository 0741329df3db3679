{{/* These checks need several values, or the live objects, so the schema cannot make them. */}}
{{- $name := include "tamada.name" . }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,43}[a-z0-9])?$" $name) }}
{{- fail (printf "name: found %q, expected at most 45 lowercase letters, digits and hyphens, beginning with a letter. Set fullnameOverride." $name) }}
{{- end }}
{{- $taken := dict }}
{{- range $database := include "tamada.databases" . | fromJsonArray }}
{{- range $key, $value := pick . "name" "owner" }}
{{- if regexMatch "^(postgres|template[01]|pgbouncer|replicator|public|none|pg_.*|tamada_pooler)$" $value }}
{{- fail (printf "%s.%s: found the reserved name %q, expected the name of the application" $database.path $key $value) }}
{{- end }}
{{- end }}
{{- range $kind, $value := dict "name" .name "owner" .owner "Secret" (print $name .suffix) }}
{{- with get $taken (print $kind "/" $value) }}
{{- fail (printf "%s: found the %s %q, which %s has too, expected another one for each application" $database.path $kind $value .) }}
{{- end }}
{{- $_ := set $taken (print $kind "/" $value) $database.path }}
{{- end }}
{{- if and .password $.Values.auth.existingSecret }}
{{- fail (printf "%s: found both password and %s, expected one of them" (trimSuffix ".password" .passwordPath) (ternary "existingSecret" "auth.existingSecret" (eq .path "database"))) }}
{{- end }}
{{- if ne .password (trim .password | replace "\n" "") }}
{{- fail (printf "%s: found a line break or surrounding white space, expected one line" .passwordPath) }}
{{- end }}
{{- end }}
{{- if and (eq .Values.replication "strict") (eq (int .Values.replicas) 1) }}
{{- fail "replication: found strict with one pod, where no commit would finish, expected another mode or more replicas" }}
{{- end }}
{{- if hasKey (dig "tamada" "pooling" dict .Values.config) "enabled" }}
{{- fail "config: found tamada.pooling.enabled, expected the value pooling.enabled, which also changes the services" }}
{{- end }}

{{- if and (.Values.serviceAccount).annotations (not .Values.serviceAccount.create) }}
{{- fail "serviceAccount.annotations: found annotations without a service account to create, expected serviceAccount.create: true" }}
{{- end }}

{{- $backup := .Values.backup }}
{{- $restore := .Values.restore }}
{{- include "tamada.validateRepository" (list "backup" $backup) }}
{{- include "tamada.validateRepository" (list "restore" $restore) }}
{{- $second := (include "tamada.repositories" . | fromJson).second }}
{{- include "tamada.validateRepository" (list "backup.second" $second) }}
{{- with include "tamada.repository" (list "backup" $second) }}
{{- $first := include "tamada.repository" (list "backup" $backup) }}
{{- if not $first }}
{{- fail "backup.second: found a second repository without a first one, expected backup.s3.bucket, backup.azure.container or backup.existingClaim" }}
{{- end }}
{{- if and (eq . $first) (eq $second.existingClaim $backup.existingClaim) (eq ($second.s3.endpoint | default "") $backup.s3.endpoint) }}
{{- fail "backup.second: found the first repository, expected another place" }}
{{- end }}
{{- end }}
{{- with include "tamada.repository" (list "backup" $restore) }}
{{- if not $restore.cluster }}
{{- fail "restore.cluster: found nothing, expected the name of the release that has taken the backups" }}
{{- end }}
{{- $source := . }}
{{- range $section, $values := dict "backup" $backup "backup.second" $second }}
{{- if and (eq $source (include "tamada.repository" (list "backup" $values))) (eq $restore.existingClaim $values.existingClaim) (eq $restore.cluster $name) }}
{{- fail (printf "%s.path: found the archive that is being restored, expected another path or another release name, because two clusters must never write to one archive" $section) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The hook scaling-check asks the cluster itself. This check gives the same answer sooner, where Helm can look up objects. */}}
{{- range $ordinal := list 2 1 }}
{{- if ge $ordinal (int $.Values.replicas) }}
{{- $pod := printf "%s-%d" $name $ordinal }}
{{- range dig "status" "containerStatuses" list (lookup "v1" "Pod" $.Release.Namespace $pod) }}
{{- if and .ready (eq .name "tamada") }}
{{- fail (printf "replicas: found %d, but %s is still an etcd member. First run: kubectl exec -n %s %s -- tamada node remove" (int $.Values.replicas) $pod $.Release.Namespace $pod) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
