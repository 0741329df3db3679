{{- /* Below three pods, the hook is also needed where Helm cannot look up the present size, and for a later rollback. */}}
{{- $present := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "tamada.name" .)) | int | max 3 }}
{{- if lt (int .Values.replicas) $present }}
{{ include "tamada.hookJob" (list . "scaling-check" "pre-upgrade,pre-rollback") }}
          command: [sh, -c, {{ .Files.Get "files/check-scaling.sh" | quote }}, check-scaling]
          args: [{{ include "tamada.name" . | quote }}, {{ include "tamada.podDomain" . }}, {{ quote .Values.replicas }}, {{ sub $present 1 | quote }}]
{{- end }}
