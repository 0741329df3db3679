{{- $name := include "tamada.name" . }}
{{- $repositories := include "tamada.repositories" . | fromJson }}
{{- /* A pod does not start if two of its volumes name the same claim, so each claim gets the name of its first section. */}}
{{- $volumes := dict }}
{{- range $section, $values := $repositories }}
{{- $_ := merge $volumes (dict $values.existingClaim $section) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "tamada.metadata" (list . "") | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-pods
  # No pod can become ready before a majority of the etcd members is running.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "tamada.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "tamada.selector" . | fromYaml) .Values.podLabels | toJson }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "tamada.podSpec" . | nindent 6 }}
      {{- $account := .Values.serviceAccount | default dict }}
      {{- if or $account.create $account.name }}
      serviceAccountName: {{ $account.name | default $name | quote }}
      {{- end }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      priorityClassName: {{ quote .Values.priorityClassName }}
      topologySpreadConstraints: {{ toJson .Values.topologySpreadConstraints }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (hasKey .Values.affinity "podAntiAffinity") }}
        {{- $pods := dict "matchLabels" (include "tamada.selector" . | fromYaml) | toJson }}
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {{ $pods }}}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {{ $pods }}}}
            - {weight: 50, podAffinityTerm: {topologyKey: topology.kubernetes.io/zone, labelSelector: {{ $pods }}}}
        {{- end }}
      containers:
        - name: tamada
          {{- include "tamada.container" . | nindent 10 }}
          command: [sh, /etc/tamada/release/start.sh, {{ quote .Values.postgresql.version }}]
          resources: {{ toJson .Values.resources }}
          env:
            {{- include "tamada.identityEnv" . | nindent 12 }}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NODE_HOST, value: "$(NODE_NAME).{{ include "tamada.podDomain" . }}"}
            - {name: LOCATION_DNS, value: {{ include "tamada.podDomain" . }}}
            {{- if .Values.zonesAsSites }}
            - {name: PATRONI_SITE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
            {{- end }}
            - {name: HAPROXY, value: "true"}
            - {name: CLUSTER_CONFIG_FILE, value: /etc/tamada/release/config.json}
            - {name: POSTGRES_DB, value: {{ quote .Values.database.name }}}
            - {name: POSTGRES_USER, value: {{ include "tamada.owner" . | quote }}}
            - {name: POSTGRES_PASSWORD_FILE, value: /etc/tamada/release/password}
            - {name: TAMADA_KUBERNETES_RELEASE_DIRECTORY, value: /etc/tamada/release}
            - {name: TAMADA_KUBERNETES_POOLED, value: {{ quote .Values.pooling.enabled }}}
            {{- if and ((.Values.resources).requests).memory (not ((.Values.resources).limits).memory) }}
            - {name: POD_MEMORY_REQUEST_MB, valueFrom: {resourceFieldRef: {resource: requests.memory, divisor: 1Mi}}}
            {{- end }}
            {{- range $section, $values := $repositories }}
            {{- include "tamada.repositoryEnv" (list $section $values) | indent 12 }}
            {{- end }}
            {{- with $account.awsRoleArn }}
            - {name: AWS_ROLE_ARN, value: {{ quote . }}}
            - {name: AWS_WEB_IDENTITY_TOKEN_FILE, value: /etc/tamada/aws/token}
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: read-write, containerPort: {{ ternary 6432 5000 .Values.pooling.enabled }}}
            - {name: read-only, containerPort: {{ ternary 6433 5001 .Values.pooling.enabled }}}
            - {name: postgresql, containerPort: 5432}
            - {name: api, containerPort: 8008}
            - {name: haproxy, containerPort: 8404}
          {{- /* A node that has left the cluster runs no REST API. */}}
          {{- $alive := list "sh" "-c" "test -e /var/lib/postgresql/leave || curl -fsS -m 4 -o /dev/null --noproxy '*' http://127.0.0.1:8008/liveness" }}
          startupProbe:
            exec: {command: {{ toJson $alive }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            exec: {command: {{ toJson $alive }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 30
          readinessProbe:
            httpGet: {scheme: HTTPS, port: api, path: /v1/pod/readiness}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop: {exec: {command: [tamada, drain]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql}
            - {name: release, mountPath: /etc/tamada/release}
            - {name: secrets, mountPath: /etc/tamada/secrets}
            - {name: initdb, mountPath: /docker-entrypoint-initdb.d}
            - {name: run, mountPath: /run}
            - {name: tmp, mountPath: /tmp}
            - {name: shm, mountPath: /dev/shm}
            {{- range $section, $values := $repositories }}
            {{- if $values.existingClaim }}
            - {name: {{ get $volumes $values.existingClaim }}, mountPath: /mnt/{{ $section }}, readOnly: {{ eq $section "restore" }}}
            {{- end }}
            {{- if $values.existingSecret }}
            - {name: {{ $section }}-secret, mountPath: /etc/tamada/{{ $section }}}
            {{- end }}
            {{- end }}
            {{- if $account.awsRoleArn }}
            - {name: aws-token, mountPath: /etc/tamada/aws, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- include "tamada.identityVolume" . | nindent 8 }}
        - name: release
          projected:
            defaultMode: 288
            sources:
              - configMap: {name: {{ $name }}-release}
              - secret: {name: {{ include "tamada.clusterSecret" . | quote }}, items: [{key: DB_PASSWORD, path: password}]}
        - {name: initdb, configMap: {name: {{ $name }}-initdb}}
        - {name: run, emptyDir: {medium: Memory}}
        - {name: tmp, emptyDir: {}}
        - {name: shm, emptyDir: {medium: Memory}}
        {{- range $section, $values := $repositories }}
        {{- if and $values.existingClaim (eq $section (get $volumes $values.existingClaim)) }}
        - {name: {{ $section }}, persistentVolumeClaim: {claimName: {{ quote $values.existingClaim }}}}
        {{- end }}
        {{- with $values.existingSecret }}
        - {name: {{ $section }}-secret, secret: {secretName: {{ quote . }}, defaultMode: 288}}
        {{- end }}
        {{- end }}
        {{- if $account.awsRoleArn }}
        - {name: aws-token, projected: {sources: [{serviceAccountToken: {audience: sts.amazonaws.com, path: token}}]}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ quote .Values.storage.size }}}}
