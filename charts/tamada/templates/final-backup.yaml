{{- if and .Values.backup.onUninstall (include "tamada.repository" (list "backup" .Values.backup)) }}
{{ include "tamada.hookJob" (list . "final-backup" "pre-delete") }}
          command: [sh, -c, {{ .Files.Get "files/final-backup.sh" | quote }}]
          env:
            {{- include "tamada.identityEnv" . | nindent 12 }}
            - name: LOCATIONS
              value: "{{ range until (int (min .Values.replicas 3)) }}{{ include "tamada.name" $ }}-{{ . }}.{{ include "tamada.podDomain" $ }} {{ end }}"
          volumeMounts:
            - {name: secrets, mountPath: /etc/tamada/secrets}
            - {name: work, mountPath: /var/lib/postgresql}
            - {name: tmp, mountPath: /tmp}
      volumes:
        {{- include "tamada.identityVolume" . | nindent 8 }}
        - {name: work, emptyDir: {medium: Memory}}
        - {name: tmp, emptyDir: {}}
{{- end }}
