{{- if lt (int .Values.replicas) 3 }}
{{ include "tamada.hookJob" (list . "scaling-check" "pre-upgrade,pre-rollback") }}
          command: [sh, -c, {{ .Files.Get "files/check-scaling.sh" | quote }}, check-scaling]
          args: [{{ include "tamada.name" . | quote }}, {{ include "tamada.podDomain" . }}, {{ quote .Values.replicas }}]
{{- end }}
