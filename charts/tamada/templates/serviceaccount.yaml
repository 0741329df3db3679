{{- if (.Values.serviceAccount).create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- $metadata := include "tamada.metadata" (list . "") | fromYaml }}
  {{- $_ := set $metadata "name" (.Values.serviceAccount.name | default $metadata.name) }}
  {{- $_ := set $metadata "annotations" (.Values.serviceAccount.annotations | default dict) }}
  {{- toYaml $metadata | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
