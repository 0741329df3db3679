{{/* The values of each repository by the name of its section, as JSON. With --reuse-values, keys can be missing. */}}
{{- define "tamada.repositories" -}}
{{- $second := merge (deepCopy (.Values.backup.second | default dict)) (dict "s3" dict "path" "" "existingClaim" "") -}}
{{- dict "backup" .Values.backup "restore" .Values.restore "second" $second | toJson -}}
{{- end }}

{{/* The following templates take the name of a section and its values. */}}

{{/* The result is empty if the section names no repository. */}}
{{- define "tamada.repository" -}}
{{- $values := last . -}}
{{- if $values.s3.bucket -}}
s3://{{ clean (printf "%s/%s" $values.s3.bucket $values.path) }}
{{- else if ($values.azure).container -}}
azure://{{ clean (printf "%s/%s/%s" $values.azure.account $values.azure.container $values.path) }}
{{- else if $values.existingClaim -}}
{{ clean (printf "/mnt/%s/%s" (first .) $values.path) }}
{{- end -}}
{{- end }}

{{- define "tamada.repositoryEnv" -}}
{{- $section := first . }}
{{- $values := last . }}
{{- with include "tamada.repository" . }}
{{- $prefix := get (dict "backup" "TAMADA_BACKUP" "second" "TAMADA_BACKUP_SECOND" "restore" "RESTORE") $section }}
{{- $files := printf "/etc/tamada/%s/" $section }}
{{- $variables := dict (ternary "FROM" "REPOSITORY" (eq $section "restore")) . "CLUSTER" $values.cluster "AT" $values.at }}
{{- $_ := set $variables "PASSPHRASE_FILE" (and $values.encrypted (print $files "PASSPHRASE")) }}
{{- if $values.s3.bucket }}
{{- $_ := merge $variables (dict "S3_ENDPOINT" $values.s3.endpoint "S3_REGION" $values.s3.region "S3_URI_STYLE" $values.s3.uriStyle) }}
{{- if eq ($values.s3.keyType | default "shared") "shared" }}
{{- $_ := merge $variables (dict "S3_KEY_FILE" (print $files "S3_KEY") "S3_SECRET_FILE" (print $files "S3_SECRET")) }}
{{- else }}
{{- $_ := set $variables "S3_KEY_TYPE" $values.s3.keyType }}
{{- end }}
{{- $_ := set $variables "S3_CA_FILE" (and $values.s3.privateCa (print $files "ca.crt")) }}
{{- else if ($values.azure).container }}
{{- $azure := $values.azure }}
{{- $_ := merge $variables (dict "AZURE_ENDPOINT" $azure.endpoint "AZURE_URI_STYLE" $azure.uriStyle "AZURE_KEY_TYPE" $azure.keyType) }}
{{- $_ := set $variables "AZURE_KEY_FILE" (and (ne ($azure.keyType | default "shared") "auto") (print $files "AZURE_KEY")) }}
{{- $_ := set $variables "AZURE_CA_FILE" (and $azure.privateCa (print $files "ca.crt")) }}
{{- end }}
{{- range $name, $value := $variables }}
{{- if $value }}
- {name: {{ $prefix }}_{{ $name }}, value: {{ quote $value }}}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "tamada.validateRepository" -}}
{{- $section := first . }}
{{- $values := last . }}
{{- if and $values.s3.bucket $values.existingClaim }}
{{- fail (printf "%s: found both s3.bucket and existingClaim, expected one of them" $section) }}
{{- end }}
{{- $azure := $values.azure | default dict }}
{{- if and $azure.container (or $values.s3.bucket $values.existingClaim) }}
{{- fail (printf "%s: found azure.container together with s3.bucket or existingClaim, expected one of them" $section) }}
{{- end }}
{{- if ne (empty $azure.account) (empty $azure.container) }}
{{- fail (printf "%s.azure: found only one of account and container, expected both" $section) }}
{{- end }}
{{- if and (not (include "tamada.repository" .)) (or $values.path $values.s3.endpoint $azure.endpoint $values.existingSecret $values.cluster $values.at) }}
{{- fail (printf "%s: found no repository, expected s3.bucket, azure.container or existingClaim, because other values of this section are set" $section) }}
{{- end }}
{{- $needsS3Keys := and $values.s3.bucket (eq ($values.s3.keyType | default "shared") "shared") }}
{{- $needsAzureKey := and $azure.container (ne ($azure.keyType | default "shared") "auto") }}
{{- $needsCa := or (and $values.s3.bucket $values.s3.privateCa) (and $azure.container $azure.privateCa) }}
{{- if and (or $needsS3Keys $needsAzureKey $needsCa $values.encrypted) (not $values.existingSecret) }}
{{- fail (printf "%s.existingSecret: found nothing, expected a Secret with the keys S3_KEY and S3_SECRET for S3, AZURE_KEY for Azure, ca.crt for a private CA, and PASSPHRASE for encryption" $section) }}
{{- end }}
{{- end }}
