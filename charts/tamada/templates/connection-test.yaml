apiVersion: v1
kind: Pod
metadata:
  {{- include "tamada.metadata" (list . "-test") | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "tamada.podSpec" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: test
      {{- include "tamada.hookContainer" . | nindent 6 }}
      # Only a primary can assign a transaction ID. The commit also waits for the synchronous standby.
      command:
        - sh
        - -ec
        - |
          # The services get their endpoints shortly after the pods have become ready.
          timeout 30 sh -c 'until pg_isready -qd "$DATABASE_URL" && pg_isready -qd "$DATABASE_READ_ONLY_URL"; do sleep 1; done' || true
          psql "$DATABASE_URL" -c "SELECT pg_current_xact_id(), pg_logical_emit_message(true, 'helm test', '')"
          psql "$DATABASE_READ_ONLY_URL" -c "SELECT pg_is_in_recovery()"
      envFrom: [{secretRef: {name: {{ include "tamada.name" . }}-app}}]
      {{- with .Values.auth.existingSecret }}
      env: [{name: PGPASSWORD, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: DB_PASSWORD}}}]
      {{- end }}
